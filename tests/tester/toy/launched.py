"""A correct journal behind a launcher. MODE names the launcher.

threads: its main thread ends while another waits for the server.
deaf: it does not pass SIGTERM on. Its server keeps the records in memory until it gets that signal.
"""
import ctypes
import os
import signal
import subprocess
import sys
import threading

from wire import MODE, append_and_sync, lock, replay, serve, store

kept = []


def save_and_exit(*_):
    with lock:
        append_and_sync(b"".join(kept))
        os._exit(0)


def launch():
    os._exit(subprocess.call([sys.executable, "-BS", *sys.argv, "server"]))


if sys.argv[-1] == "server":
    replay()
    signal.signal(signal.SIGTERM, save_and_exit)
    serve(lambda op: store(op, kept.append if MODE == "deaf" else append_and_sync))
elif MODE == "threads":
    threading.Thread(target=launch).start()
    ctypes.CDLL(None).pthread_exit(None)
else:
    launch()
