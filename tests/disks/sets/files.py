"""Keeps sets in files. The styles `log` and `rename` are correct, and each of the others has one bug.

A word after a plus names a habit that is not a bug, as in rename+timer.
"""
import ctypes
import json
import os
import signal
import sys
import threading

from kit import serve

ip, folder, style = sys.argv[1:]
os.chdir(folder)
style, _, habit = style.partition("+")
libc = ctypes.CDLL(None, use_errno=True)
if habit.endswith("ring"):
    has_ring = libc.syscall(425, 4, ctypes.create_string_buffer(120)) >= 0
    if habit == "needs-ring" and not has_ring:
        sys.exit("no io_uring")
if habit.endswith("timer"):
    libc.fopen.restype = ctypes.c_void_p
    signal.signal(signal.SIGALRM, lambda *_: None)
    signal.setitimer(signal.ITIMER_REAL, 0.0002, 0.0002)
    for _ in range(300 if habit == "timer" else 0):
        os.mkdir("scratch")
        os.rmdir("scratch")
    while habit == "stdio-timer" and os.path.exists("state"):
        if not (stream := libc.fopen(b"scratch", b"w")):
            print(os.strerror(ctypes.get_errno()), flush=True)
            os._exit(1)
        libc.fclose(ctypes.c_void_p(stream))
    signal.setitimer(signal.ITIMER_REAL, 0)
lock = threading.Lock()
items = []
if style.startswith("log"):
    log = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
    good = 0
    for line in open("log", "rb"):
        try:
            items.append(json.loads(line[:line.index(b"\n")])[:2])
            good += len(line)
        except ValueError:
            if style == "log-strict-tail":  # Bug: half a record that nobody was promised keeps it down.
                sys.exit("cannot replay the log")
            break
    os.ftruncate(log, good)
    os.fsync(log)
elif style.startswith("create"):
    texts = [open(name).read() for name in os.listdir() if name.startswith("item")]
    items = [json.loads(text) for text in texts if text.endswith("]")]
elif os.path.exists("state"):
    items = json.loads(open("state").read() or "[]")


def sync_folder():
    fd = os.open(".", os.O_RDONLY)
    try:
        os.fsync(fd)
    finally:
        os.close(fd)


def put(name, text, sync=True):
    fd = os.open(name, os.O_WRONLY | os.O_CREAT | os.O_TRUNC)
    try:
        if os.write(fd, text.encode()) < len(text):
            raise OSError("short write")
        if sync:
            os.fsync(fd)
    finally:
        os.close(fd)


def append(item):
    record, size = json.dumps(item + ["." * 5000]).encode() + b"\n", os.fstat(log).st_size
    try:
        while record:
            record = record[os.write(log, record):]
        os.fsync(log)
    except OSError:
        if style == "log-syncs-again":  # Bug: the second sync has nothing left to write.
            return os.fsync(log)
        if style != "log-no-rollback":  # Bug: the written part stays, and replay stops there.
            try:
                os.ftruncate(log, size)
            except OSError:
                os._exit(1)
        raise


def save(item):
    if style.startswith("log"):
        append(item)
    elif style == "create-no-folder-sync":  # Bug: POSIX does not promise that the name survives.
        put("item-%s-%s" % tuple(item), json.dumps(item))
    elif style == "overwrite":  # Bug: the old state is gone before the new one is there.
        put("state", json.dumps(items + [item]))
    else:
        put("state.tmp", json.dumps(items + [item]), style != "rename-no-file-sync")
        os.rename("state.tmp", "state")
        if style != "rename-no-folder-sync":
            sync_folder()


def answer(f, key, value):
    with lock:
        if f == "read":
            return {"value": [v for k, v in items if k == key]}
        save([key, value])
        items.append([key, value])


sync_folder()
serve(ip, answer)
