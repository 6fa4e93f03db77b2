"""Rewrites its file every 20 changes. Mode `plain` renames a copy, and `in-place` empties the file first."""
import os

from wire import DATA, LOG, MODE, append_and_sync, replay, serve, store

changes = 0


def sync(path):
    file = os.open(path, os.O_RDONLY)
    os.fsync(file)
    os.close(file)


def keep(record):
    global changes
    append_and_sync(record)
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


if MODE != "forgetful":
    replay()
serve(lambda op: store(op, keep))
