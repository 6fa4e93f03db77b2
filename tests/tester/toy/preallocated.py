"""Wrong: writes into a log of fixed size, and never syncs."""
import os

from wire import LOG, replay, serve, store

replay()
file = os.open(LOG, os.O_RDWR | os.O_CREAT)
os.ftruncate(file, 1 << 20)
os.fsync(file)
os.lseek(file, os.read(file, 1 << 20).index(b"\0"), os.SEEK_SET)
serve(lambda op: store(op, lambda record: os.write(file, record)))
