"""After a restart it answers reads, and takes no write for MODE seconds."""
import time

from wire import MODE, RESTARTED, fail, replay, serve, store

replay()
writable = time.monotonic() + (float(MODE) if RESTARTED else 0)
serve(lambda op: fail("read-only") if op["f"] in ("write", "add") and time.monotonic() < writable
      else store(op))
