"""Locks in a log. With the mode `expires`, a lock is free again at once, and its holder is not told.

With the mode `leases`, it is told. With the mode `stuck`, no lock is granted after a restart.
"""
import wire


def answer(op):
    if op["f"] not in ("acquire", "release"):
        return wire.ok() if op["f"] == "ping" else wire.fail("unsupported")
    acquires = op["f"] == "acquire"
    if wire.MODE == "leases":
        return wire.ok({"validity": 1} if acquires else None)
    if wire.MODE == "stuck" and wire.RESTARTED:
        return wire.fail("mismatch")
    with locks:
        if wire.state.get(op["key"]) != (None if acquires else op["value"]) and wire.MODE != "expires":
            return wire.fail("mismatch")
        return wire.store({**op, "f": "write", "value": op["value"] if acquires else None})


locks = wire.threading.Lock()
wire.replay()
wire.serve(answer)
