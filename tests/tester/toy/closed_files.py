"""Never syncs, and closes its file after each write. Its data folder has a log of requests.

With the mode `outside`, the data is not in that folder.
"""
import json
import os

from wire import DATA, MODE, apply, serve, store

path = DATA + ("/../outside" if MODE == "outside" else "/file")
log = open(DATA + "/requests", "a", buffering=1)
if os.path.exists(path):
    with open(path, "rb") as stored:
        for line in stored.read().split(b"\n")[:-1]:
            apply(*json.loads(line))


def keep(record):
    with open(path, "ab") as data:
        data.write(record)


def answer(op):
    print("request", op["f"], file=log)
    return store(op, keep)


serve(answer)
