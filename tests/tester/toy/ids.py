"""Ids. `wide`: correct, 128-bit numbers. `unsigned`: correct, 64 bits with the highest set. `clock`:
wrong, the time in ms."""
import itertools
import time

from wire import MODE, fail, lock, ok, serve

count = itertools.count()


def answer(op):
    if op["f"] != "generate":
        return fail("unsupported")
    with lock:
        time.sleep(0.002)
        if MODE == "clock":
            return ok(time.time_ns() // 10**6)
        return ok({"wide": 7 << 100, "unsigned": 1 << 63}[MODE] + next(count))


serve(answer)
