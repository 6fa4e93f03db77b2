"""n1 serves, and the other nodes report a role but hang up on requests. Wrong: n1 counts every 20th addition
twice, and drops every 20th message."""
import collections
import itertools

from wire import ID, fail, lock, ok, serve

changes = itertools.count(1)
sums = collections.Counter()
queues = collections.defaultdict(collections.deque)


def answer(op):
    f, key = op["f"], op.get("key")
    if f == "status":
        return ok({"role": "leader" if ID == "1" else "follower"})
    if ID != "1":
        raise ConnectionError
    with lock:
        if f == "read":
            return ok(sums[key])
        if f == "dequeue":
            return ok(queues[key].popleft() if queues[key] else None)
        if f not in ("add", "enqueue"):
            return fail("unsupported")
        slips = next(changes) % 20 == 0
        if f == "add":
            sums[key] += op["value"] * (2 if slips else 1)
        elif not slips:
            queues[key].append(op["value"])
        return ok(op["value"])


serve(answer)
