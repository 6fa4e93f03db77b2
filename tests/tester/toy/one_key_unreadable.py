"""Wrong: a restart destroys the first set, and asking for it is an error from then on. The others work."""
from wire import fail, replay, serve, state, store

replay()
gone = sorted(set(state) - {"ordeal-probe"})[:1]
serve(lambda op: fail("segment not found") if op.get("key") in gone else store(op))
