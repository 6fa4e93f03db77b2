"""A bank in memory. Mode `plain`: a restart forgets every transfer. Mode `conflicts`: no transfer ever
commits."""
from wire import MODE, fail, lock, ok, serve, state


def answer(op):
    with lock:
        if op["f"] == "read":
            return ok([state.get(account, 100) for account in op["value"] or []])
        if op["f"] != "transfer":
            return fail("unsupported")
        source, target, amount = (op["value"][name] for name in ("from", "to", "amount"))
        if MODE == "conflicts":
            return fail("could not serialize")
        if state.get(source, 100) < amount:
            return fail("mismatch")
        state[source] = state.get(source, 100) - amount
        state[target] = state.get(target, 100) + amount
        return ok()


serve(answer)
