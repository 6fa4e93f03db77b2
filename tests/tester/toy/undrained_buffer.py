"""Each write takes a place in a buffer, and a thread frees the places again.
Wrong: a restart does not start that thread, so a few writes succeed, and all later ones wait for ever."""
import threading
import time

from wire import RESTARTED, replay, serve, store

places = threading.Semaphore(3)


def drain():
    while True:
        time.sleep(0.005)
        places.release()


def answer(op):
    if op["f"] == "add":
        places.acquire()
    return store(op)


replay()
if not RESTARTED:
    threading.Thread(target=drain, daemon=True).start()
serve(answer)
