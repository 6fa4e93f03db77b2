"""An API that logs each element, acknowledges it, and hands it to a queue.

correct             The log is the outbox: after a start, all of it is sent again.
acknowledges-first  The fifteenth write after a start is acknowledged a moment before its sync.
no-outbox           What was still to be sent is only in memory.

A read asks the queue, once all has been sent. With acknowledges-first, it asks the log.
"""
import itertools
import json
import os
import queue
import sys
import threading
import time

from kit import call, serve

role, ip, folder, peer, style = sys.argv[1:]
lock = threading.Lock()
log = open(folder + "/log", "a+")
log.seek(0)
rows = [json.loads(line) for line in log if line.endswith("\n")]
outbox = queue.Queue()
writes = itertools.count(1)


def sync_after(handler):
    handler.join()
    os.fsync(log)


def at_queue(f, key, value):
    with lock:
        if f == "read":
            return {"value": sorted({v for k, v in rows if k == key})}
        print(json.dumps([key, value]), file=log, flush=True)
        rows.append([key, value])
        # The first writes may be Ordeal's own probes, which are not in the history.
        if role == "api" and style == "acknowledges-first" and next(writes) == 15:
            threading.Thread(target=sync_after, args=[threading.current_thread()]).start()
        else:
            os.fsync(log)


def at_api(f, key, value):
    if f == "read" and style != "acknowledges-first":
        outbox.join()
        return call(peer, {"f": f, "key": key, "value": value}, 0.5, 7071)
    reply = at_queue(f, key, value)
    if f != "read":
        outbox.put([key, value])
    return reply


def relay():
    for key, value in iter(outbox.get, None):
        while True:
            try:
                call(peer, {"f": "add", "key": key, "value": value}, 0.5, 7071)
                break
            except (OSError, ValueError):
                time.sleep(0.05)
        outbox.task_done()


if role == "queue":
    serve(ip, at_queue, 7071)
for row in rows if style == "correct" else []:
    outbox.put(row)
threading.Thread(target=relay, daemon=True).start()
serve(ip, at_api)
