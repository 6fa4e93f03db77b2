"""Runs a command from a second thread, as npm or a JVM would.

It passes on SIGTERM, and ends as its child did.
"""
import os
import resource
import signal
import sys
import threading

children, ended_by = [], []


def run():
    children.append(os.posix_spawnp(sys.argv[1], sys.argv[1:], os.environ))
    code = os.waitstatus_to_exitcode(os.waitpid(children[0], 0)[1])
    if code < 0:
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
        ended_by.append(-code)
    else:
        os._exit(code)


def pass_on(number, _):
    try:
        os.kill(children[0], number)
    except (IndexError, ProcessLookupError):
        pass  # The child has not started yet, or has ended.


signal.signal(signal.SIGTERM, pass_on)
thread = threading.Thread(target=run)
thread.start()
thread.join()
signal.signal(signal.SIGTERM, signal.SIG_DFL)
os.kill(os.getpid(), ended_by[0])
