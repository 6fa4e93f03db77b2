"""Correct. n2 owns the examiner's probe key, n1 owns all others, and each redirects what is not its own."""
import collections

from wire import ID, fail, lock, ok, serve

queues = collections.defaultdict(collections.deque)


def answer(op):
    if op["f"] not in ("enqueue", "dequeue"):
        return fail("unsupported")
    if ID != ("2" if "probe" in op["key"] else "1"):
        return fail("not_leader")
    with lock:
        queue = queues[op["key"]]
        if op["f"] == "dequeue":
            return ok(queue.popleft() if queue else None)
        queue.append(op["value"])
        return ok(op["value"])


serve(answer)
