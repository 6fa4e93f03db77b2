"""For MODE seconds after a restart, asking for the set s1 is an error. The other sets work."""
import time

from wire import MODE, RESTARTED, fail, replay, serve, store

replay()
back = time.monotonic() + (float(MODE) if RESTARTED else 0)
serve(lambda op: fail("segment not found") if op.get("key") == "s1" and time.monotonic() < back
      else store(op))
