"""A log that is appended to. Correct in mode `plain`; in mode `lazy` it never syncs."""
import os

from wire import LOG, MODE, append_and_sync, replay, serve, store

replay()
file = os.open(LOG, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
serve(lambda op: store(op, append_and_sync if MODE == "plain" else lambda record: os.write(file, record)))
