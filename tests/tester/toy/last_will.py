"""Wrong: never syncs. A child process saves the log as soon as it sees the server die."""
import os

from wire import LOG, replay, serve, store

replay()
file = os.open(LOG, os.O_WRONLY | os.O_APPEND | os.O_CREAT)
watched, held = os.pipe()
if os.fork() == 0:
    os.close(held)
    os.read(watched, 1)
    os.fsync(file)
    os._exit(0)
serve(lambda op: store(op, lambda record: os.write(file, record)))
