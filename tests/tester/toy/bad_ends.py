"""A journal that is correct but for how it ends. MODE says how.

Correct: exit-1-on-term. Wrong: segv-on-term, quits (with 0, after 20 writes), no-restart (only n2).
"""
import os
import signal

from wire import ID, LOG, MODE, RESTARTED, append_and_sync, replay, serve, store

if MODE == "no-restart" and ID == "2" and RESTARTED:
    os._exit(7)
signal.signal(signal.SIGTERM,
              lambda *_: signal.raise_signal(signal.SIGSEGV) if MODE == "segv-on-term" else os._exit(1))
open(LOG, "a").close()
replay()
records = []


def keep(record):
    records.append(record)
    if MODE == "quits" and len(records) > 20:
        os._exit(0)
    append_and_sync(record)


serve(lambda op: store(op, keep))
