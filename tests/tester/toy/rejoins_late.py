"""n1 has the data, and the others forward to it. After a restart, they refuse everything for MODE seconds."""
import time

from client import ask
from wire import ID, LOG, MODE, RESTARTED, fail, serve, store

open(LOG, "a").close()
back = time.monotonic() + (float(MODE) if RESTARTED else 0)


def answer(op):
    if ID == "1":
        return store(op)
    return fail("waiting for a snapshot") if time.monotonic() < back else ask({**op, "node": "n1"})


serve(answer)
