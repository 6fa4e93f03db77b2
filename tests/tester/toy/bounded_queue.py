"""A correct queue that holds at most MODE messages."""
import collections

from wire import MODE, fail, lock, ok, serve

queues = collections.defaultdict(collections.deque)


def answer(op):
    with lock:
        queue = queues[op.get("key")]
        if op["f"] == "dequeue":
            return ok(queue.popleft() if queue else None)
        if op["f"] != "enqueue":
            return fail("unsupported")
        if sum(map(len, queues.values())) >= int(MODE):
            return fail("queue full")
        queue.append(op["value"])
        return ok(op["value"])


serve(answer)
