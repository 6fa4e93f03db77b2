"""A journal that meets a disk error. MODE says what it does then.

Correct: reads-on (serves only reads for 2 s, and exits), slow-exit (serves nothing for 1.5 s, and exits).
Wrong: segfaults, nil-pointer (ends as a Go program does), exits-later (after 10 more writes).
"""
import itertools
import os
import signal
import threading

from wire import MODE, fail, replay, serve, store

PANIC = b"""panic: runtime error: invalid memory address or nil pointer dereference
[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x47e0b6]

goroutine 1 [running]:
main.main()
\t/src/main.go:9 +0x16
"""
broken = threading.Event()
later_writes = itertools.count(1)
turn = threading.Lock()


def give_up():
    if MODE == "segfaults":
        signal.raise_signal(signal.SIGSEGV)
    if MODE == "nil-pointer":
        os.write(2, PANIC)
        os._exit(2)
    broken.set()
    if MODE == "exits-later":
        return
    threading.Timer(2 if MODE == "reads-on" else 1.5, os._exit, [3]).start()


def answer(op):
    with turn:
        if broken.is_set() and MODE == "exits-later":
            result = store(op)
            if op["f"] == "add" and next(later_writes) == 10:
                os._exit(3)
            return result
        if broken.is_set() and (MODE, op["f"]) != ("reads-on", "read"):
            return fail("stopping after a disk error")
        try:
            return store(op)
        except OSError:
            give_up()
            raise


replay()
serve(answer)
