"""It is slow for a second from its first write on. Wrong: after a restart it refuses everything."""
import time

from wire import RESTARTED, fail, serve, store

warm_at = None


def answer(op):
    global warm_at
    if RESTARTED:
        return fail("stuck")
    if warm_at is None and op["f"] == "add" and "try-" not in op["key"]:
        warm_at = time.monotonic() + 1
    if warm_at is not None and time.monotonic() < warm_at:
        time.sleep(0.3)
    return store(op)


serve(answer)
