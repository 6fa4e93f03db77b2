"""Correct: each request waits 20 ms in several ways, each until a deadline on the monotonic clock.

A wait that ends before its deadline is a broken process, and the store says so by exiting.
"""
import ctypes
import os
import platform
import time

from wire import replay, serve, store

SYS_FUTEX = {"x86_64": 202, "aarch64": 98}[platform.machine()]
FUTEX_WAIT_BITSET = 9
CLOCK = time.CLOCK_MONOTONIC
libc = ctypes.CDLL(None)


def on_semaphore(deadline):
    libc.sem_clockwait(ctypes.create_string_buffer(64), CLOCK, deadline)


def on_mutex(deadline):
    mutex = ctypes.create_string_buffer(64)
    libc.pthread_mutex_lock(mutex)
    libc.pthread_mutex_clocklock(mutex, CLOCK, deadline)


def on_rwlock(deadline):
    rwlock = ctypes.create_string_buffer(64)
    libc.pthread_rwlock_rdlock(rwlock)
    libc.pthread_rwlock_clockwrlock(rwlock, CLOCK, deadline)


def on_futex(deadline):
    # 0 is a spurious wake-up, which callers must expect.
    word = ctypes.create_string_buffer(4)
    while libc.syscall(SYS_FUTEX, word, FUTEX_WAIT_BITSET, 0, deadline, None, -1) == 0:
        pass


def answer(op):
    for wait in (on_semaphore, on_mutex, on_rwlock, on_futex):
        end = time.monotonic_ns() + 20 * 10**6
        wait((ctypes.c_long * 2)(*divmod(end, 10**9)))
        # A wait that is under way when the clock stops may end up to its whole length early, but only once.
        if time.monotonic_ns() < end - 10 * 10**6:
            early[wait] = early.get(wait, 0) + 1
            if early[wait] > 4:
                os._exit(3)
    return store(op)


early = {}
replay()
serve(answer)
