"""Correct: each record is written with RWF_DSYNC, so it is on the disk before it is acknowledged."""
import json
import os

from wire import LOG, append_and_sync, replay, serve, state, store

replay()
file = os.open(LOG, os.O_WRONLY | os.O_CREAT)


def keep(record):
    end = os.fstat(file).st_size
    if end == 0 or json.loads(record)[1] not in state:  # a heading before the first record of a key
        append_and_sync(b"# new key\n")
        end = os.fstat(file).st_size
    os.pwritev(file, [record], end, os.RWF_DSYNC)


serve(lambda op: store(op, keep))
