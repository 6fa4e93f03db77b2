"""Wrong: after a restart, MODE of eight requests hang."""
import random
import time

from wire import LOG, MODE, RESTARTED, replay, serve, store

open(LOG, "a").close()
replay()
slots = random.Random(1)
serve(lambda op: time.sleep(999) if RESTARTED and slots.randrange(8) < int(MODE) else store(op))
