"""Correct: refuses all requests while the file `locked` exists. A start renames `lock-at-start` to that."""
import os

from wire import DATA, fail, replay, serve, store

replay()
if os.path.exists(DATA + "/lock-at-start"):
    os.rename(DATA + "/lock-at-start", DATA + "/locked")
serve(lambda op: fail("locked") if os.path.exists(DATA + "/locked") else store(op))
