"""Wrong: after a restart it answers reads and never takes a write again."""
from wire import RESTARTED, fail, replay, serve, store

replay()
serve(lambda op: fail("read-only") if RESTARTED and op["f"] in ("write", "add") else store(op))
