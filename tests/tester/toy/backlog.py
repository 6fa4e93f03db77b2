"""Correct, but it serves only 20 requests a second, also those whose clients have left."""
import queue
import threading
import time

from wire import serve, store

waiting = queue.Queue()


def work():
    while True:
        op, reply = waiting.get()
        time.sleep(0.05)
        reply.put(store(op))


def answer(op):
    reply = queue.Queue()
    waiting.put((op, reply))
    return reply.get()


threading.Thread(target=work, daemon=True).start()
serve(answer)
