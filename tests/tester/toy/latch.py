"""A lock server that syncs everything. Mode `plain` is correct; `anybody-releases` and `always-grants` are
wrong."""
import json
import time

from wire import LOG, MODE, RESTARTED, append_and_sync, fail, lock, ok, serve, state

if RESTARTED:
    state.update(json.loads(open(LOG).readlines()[-1]))


def decide(f, it, value, token, until):
    held = it["until"] > time.monotonic()
    if f == "acquire" and (not held or MODE == "always-grants"):
        it.update(owner=value, until=until, counter=it["counter"] + 1)
        return ok(it["counter"])
    if f == "extend" and held and it["owner"] == value:
        return ok(it.update(until=until))
    if f == "release" and (it["owner"] == value or MODE == "anybody-releases"):
        return ok(it.update(until=0))
    if f == "advance":
        return ok(it.update(counter=max(it["counter"], token)))
    if f == "read" and (token == 0 or token > it["highest"]):
        it.update(highest=max(token, it["highest"]))
        return ok(it["text"])
    if f == "write" and token in (0, it["highest"]):
        return ok(it.update(text=value))
    return {**fail("mismatch"), "value": it["highest"] if f in ("read", "write") else None}


def answer(op):
    if op["f"] in ("setup", "status"):
        return ok()
    with lock:
        it = state.setdefault(op["key"], dict(owner=None, until=0, counter=0, highest=0, text=None))
        outcome = decide(op["f"], it, op["value"], op["token"], time.monotonic() + op["ttl_ms"] / 1000)
        if outcome["type"] == "ok":
            append_and_sync(json.dumps(state).encode() + b"\n")
        return outcome


serve(answer)
