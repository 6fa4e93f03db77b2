"""Keeps its data in the data folder, and a log of requests outside it.

With the mode `swapped`, the data is outside that folder and is never synced, and the log is inside.
"""
import json
import os

from wire import DATA, MODE, apply, serve, store

inside, outside = DATA + "/file", DATA + "/../outside"
data = open(outside if MODE == "swapped" else inside, "ab+", buffering=0)
log = open(inside, "a", buffering=1) if MODE == "swapped" else open(outside, "a+", buffering=1)
data.seek(0)
for line in data.read().split(b"\n")[:-1]:
    apply(*json.loads(line))


def keep(record):
    data.write(record)
    if MODE != "swapped":
        os.fsync(data.fileno())


def answer(op):
    print("request", op["f"], file=log)
    return store(op, keep)


serve(answer)
