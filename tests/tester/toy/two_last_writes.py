"""Wrong: after a restart, one write succeeds, a second succeeds slowly, and every later one is refused."""
import itertools
import time

from wire import RESTARTED, fail, replay, serve, store

writes = itertools.count(1)


def answer(op):
    if RESTARTED and op["f"] == "add":
        number = next(writes)
        if number > 2:
            return fail("read-only")
        if number == 2:
            time.sleep(1)
    return store(op)


replay()
serve(answer)
