"""Wrong: appends with fwrite and fflush, and never syncs."""
import ctypes

from wire import LOG, replay, serve, store

libc = ctypes.CDLL(None)
libc.fopen.restype = ctypes.c_void_p
replay()
stream = ctypes.c_void_p(libc.fopen(LOG.encode(), b"a"))


def keep(record):
    libc.fwrite(record, 1, len(record), stream)
    libc.fflush(stream)


serve(lambda op: store(op, keep))
