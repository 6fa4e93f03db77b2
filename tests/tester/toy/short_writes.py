"""Serves from memory, and ignores how much of a record was written.

Wrong: a restart replays the log only up to the first broken record.
Correct in mode `memory`, in which the log is only for people, and no restart reads it.
"""
import contextlib

from wire import MODE, replay, serve, store

if MODE != "memory":
    with contextlib.suppress(ValueError):
        replay()
serve(store)
