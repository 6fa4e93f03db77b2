"""Wrong: after it was stopped and continued it answers nothing for MODE seconds."""
import threading
import time

from wire import MODE, lock, serve, store

seen, back = time.monotonic(), 0


def tick():
    global seen, back
    with lock:
        now = time.monotonic()
        if now - seen > 1.5:
            back = now + float(MODE)
        seen = now


def watch():
    while True:
        tick()
        time.sleep(0.1)


def answer(op):
    tick()
    time.sleep(max(0, back - time.monotonic()))
    return store(op)


threading.Thread(target=watch, daemon=True).start()
serve(answer)
