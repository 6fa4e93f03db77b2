"""Wrong: counters that lose their last 15 additions at a restart."""
from wire import ok, replay, serve, state, store

replay()
for additions in state.values():
    del additions[-15:]


def answer(op):
    reply = store(op)
    return ok(sum(reply["value"] or [])) if op["f"] == "read" else reply


serve(answer)
