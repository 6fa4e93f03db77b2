"""Rewrites its file every 20 changes. Mode `plain` renames a copy, and `in-place` empties the file first.

That is its only bug, so that a search has one problem to find. It survives short writes and torn records.
"""
import json
import os

from wire import DATA, LOG, MODE, RESTARTED, apply, serve, store

changes = 0


def sync(path):
    file = os.open(path, os.O_RDONLY)
    os.fsync(file)
    os.close(file)


def keep(record):
    global changes
    with open(LOG, "ab") as log:
        log.write(b"\n" + record)  # The newline ends a torn record.
        log.flush()
        os.fsync(log.fileno())
    sync(DATA)
    changes += 1
    if changes % 20 == 0:
        with open(LOG, "rb") as old:
            content = old.read()
        target = LOG if MODE == "in-place" else f"{DATA}/copy-{changes}"
        with open(target, "wb") as new:
            new.write(content)
        sync(target)
        os.rename(target, LOG)
        sync(DATA)


for line in open(LOG, "rb").read().split(b"\n")[:-1] if RESTARTED else []:
    if line.startswith(b"[") and line.endswith(b"]"):
        apply(*json.loads(line))
serve(lambda op: store(op, keep))
