"""Keeps registers in a log, with one short line for each write. The style `log-strict-tail` has a bug."""
import json
import os
import sys
import threading

from kit import serve

ip, folder, style = sys.argv[1:]
os.chdir(folder)
lock = threading.Lock()
values = {}
log = os.open("log", os.O_RDWR | os.O_CREAT | os.O_APPEND)
good = 0
for line in open("log", "rb"):
    try:
        values.update([json.loads(line[:line.index(b"\n")])])
        good += len(line)
    except ValueError:
        if style == "log-strict-tail":
            sys.exit("cannot replay the log")
        break
os.ftruncate(log, good)
os.fsync(log)
os.fsync(os.open(".", os.O_RDONLY))


def answer(f, key, value):
    with lock:
        if f == "write":
            os.write(log, json.dumps([key, value]).encode() + b"\n")
            os.fsync(log)
            values[key] = value
        return {"value": values.get(key)}


serve(ip, answer)
