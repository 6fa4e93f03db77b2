"""Correct: a second thread commits, and a request waits up to 1 s for it, which takes 200 ms."""
import threading
import time

from wire import replay, serve, store


def answer(op):
    done, outcome = threading.Event(), []

    def commit():
        time.sleep(0.2)
        outcome.append(store(op))
        done.set()

    threading.Thread(target=commit).start()
    return outcome[0] if done.wait(1) else {"type": "info", "error": "no commit within 1 s"}


replay()
serve(answer)
