"""n1 has the data, and the others forward to it and have no files. Wrong in mode `forgets`: no replay."""
import os

from client import ask
from wire import ID, LOG, MODE, replay, serve, store


def keep(record):
    try:
        with open(LOG, "ab") as log:
            log.write(record)
            log.flush()
            os.fsync(log.fileno())
    except OSError:
        os._exit(3)


if os.path.exists(LOG):
    os.truncate(LOG, open(LOG, "rb").read().rfind(b"\n") + 1)
if MODE != "forgets":
    replay()
serve(lambda op: store(op, keep) if ID == "1" else ask({**op, "node": "n1"}))
