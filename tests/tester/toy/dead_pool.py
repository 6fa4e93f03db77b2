"""Wrong: after a restart, MODE of the eight connections in its pool are dead, and are never replaced."""
import random

from wire import LOG, MODE, RESTARTED, fail, replay, serve, store

open(LOG, "a").close()
replay()
slots = random.Random(1)
serve(lambda op: fail("connection is closed") if RESTARTED and slots.randrange(8) < int(MODE) else store(op))
