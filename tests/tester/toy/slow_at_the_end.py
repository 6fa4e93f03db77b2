"""Writes become slow shortly before a load of 3 s ends.
queued: correct. One writer takes 1.5 s for each write, also for those that their clients have abandoned.
refusing: wrong. Four writes succeed slowly, one after the other, and every later one is refused."""
import itertools
import threading
import time

from wire import MODE, fail, serve, store

writer = threading.Lock()
arrivals = []
late_writes = itertools.count(1)


def answer(op):
    if op["f"] != "add":
        return store(op)
    arrivals.append(time.monotonic())
    if len(arrivals) > 10 and arrivals[-1] > arrivals[9] + 2.3:
        if MODE == "refusing" and next(late_writes) > 4:
            return fail("read-only")
        with writer:
            time.sleep(1.5)
    return store(op)


serve(answer)
