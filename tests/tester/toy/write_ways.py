"""A log of records of 128 bytes. MODE says how a record is written before it is acknowledged.

Durable: o-dsync, raw-fdatasync, msync, sync-by-child, rename, range-and-flush.
Wrong: mmap, raw-write, range, elsewhere (which leaves only a pid file in the data folder).
"""
import ctypes
import json
import mmap
import os
import platform
import subprocess

from wire import DATA, MODE, apply, serve, store

SIZE = 128
WRITE_AND_WAIT = 7
SYS_PWRITE, SYS_FDATASYNC = {"x86_64": (18, 75), "aarch64": (68, 83)}[platform.machine()]
libc = ctypes.CDLL(None)
path = DATA + ("/../elsewhere" if MODE == "elsewhere" else "/records")
file = os.open(path, os.O_RDWR | os.O_CREAT | (os.O_DSYNC if MODE == "o-dsync" else 0))
records = [line + b"\n" for line in open(path, "rb").read().rstrip(b"\0").splitlines()]
for line in records:
    apply(*json.loads(line))
if MODE == "elsewhere":
    print(os.getpid(), file=open(DATA + "/pid", "w"), flush=True)
if MODE.startswith("range") and not records:
    os.pwrite(file, bytes(1 << 20), 0)
if MODE in ("mmap", "msync"):
    os.ftruncate(file, 1 << 20)
    memory = mmap.mmap(file, 0)
os.fsync(file)


def replace_all():
    with open(path + ".new", "wb") as new:
        new.write(b"".join(records))
        new.flush()
        os.fsync(new.fileno())
    os.rename(path + ".new", path)
    folder = os.open(DATA, os.O_RDONLY)
    os.fsync(folder)
    os.close(folder)


def keep(record):
    at, record = SIZE * len(records), record.rstrip().ljust(SIZE - 1) + b"\n"
    records.append(record)
    if MODE in ("mmap", "msync"):
        memory[at:at + SIZE] = record
    elif MODE == "raw-write":
        libc.syscall(SYS_PWRITE, file, record, ctypes.c_size_t(SIZE), ctypes.c_long(at))
    elif MODE == "rename":
        replace_all()
    else:
        os.pwrite(file, record, at)
    if MODE == "msync":
        memory.flush()
    elif MODE == "raw-fdatasync":
        libc.syscall(SYS_FDATASYNC, file)
    elif MODE == "sync-by-child":
        subprocess.run(["sync", path], check=True)
    elif MODE.startswith("range"):
        libc.sync_file_range(file, ctypes.c_long(0), ctypes.c_long(0), WRITE_AND_WAIT)
    if MODE == "range-and-flush":
        os.fdatasync(file)


serve(lambda op: store(op, keep))
