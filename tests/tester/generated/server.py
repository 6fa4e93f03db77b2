"""One node of a generated store. settings.json chooses its architecture, its habits and at most one bug.

Usage: server.py HOST DATA ID EVERYBODY
"""
import itertools
import json
import os
import resource
import signal
import socket
import sys
import threading
import time

from log import Log
from notes import PORT, SETTINGS, ask, fail, is_in_history, note, ok

HOST, DATA, ID, HOSTS = sys.argv[1], sys.argv[2], int(sys.argv[3]), sys.argv[4].split(",")
ARCHITECTURE, BUG, OUTSIDE = SETTINGS["architecture"], SETTINGS["bug"], SETTINGS["outside"]
STARTED = time.monotonic()
RESTARTED = os.path.exists(f"{OUTSIDE}/started-{ID}")
STUCK = ID == SETTINGS["victim"] and (BUG == "never-joins" or BUG == "never-rejoins" and RESTARTED)
WARM_UP = SETTINGS["restart_seconds"] if RESTARTED else SETTINGS["start_seconds"][ID - 1]

lock = threading.Lock()
writes = itertools.count(1)
cache = {}
if ARCHITECTURE == "failover":
    log = Log(OUTSIDE + "/log", "shared", syncs=False)
else:
    # Without a power loss the page cache is durable, and a sync would only wait for a busy disk.
    log = Log(DATA + "/log", ID, syncs=SETTINGS["loses_power"] and BUG != "never-syncs")


def acts(bug, condition=True):
    """Whether this bug strikes now. A store whose bug never struck counts as correct."""
    if BUG == bug and condition:
        note("acted")
    return BUG == bug and condition


def refuse(manner, word):
    if manner == "hang":
        threading.Event().wait()
    return fail(word) if manner == "fail" else None


def crash(how):
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))
    if how == "abort":
        os.abort()
    os._exit(how)


def begin_outage():
    """The outage is a setting of the whole cluster, and happens once."""
    now = time.monotonic()
    try:
        os.symlink(str(now), OUTSIDE + "/outage")
    except FileExistsError:
        return
    note("acted")
    note("outage", at=now, seconds=SETTINGS["outage_seconds"])


def is_in_outage():
    try:
        return time.monotonic() < float(os.readlink(OUTSIDE + "/outage")) + SETTINGS["outage_seconds"]
    except FileNotFoundError:
        return False


def forget():
    if acts("forgets"):
        log.append([{"drop": list(log.records)[-SETTINGS["nth"]:]}])


def commit(answer, changes, count):
    """`count` numbers this node's writes from 1. It is 0 for a write outside the history."""
    due = count == SETTINGS["nth"]
    if acts("drops-a-write", due):
        return answer
    # The ids sort by time, which decides between concurrent writes to replicas.
    name = f"{time.monotonic_ns():020}-{ID}"
    log.append([{"id": name, "changes": changes * (2 if acts("applies-twice", due) else 1)}])
    if name not in log.records:
        return fail(SETTINGS["standby_word"])
    if acts("loses-an-old-key", due):
        oldest = next(key for key in log.keys if is_in_history({"f": "read", "key": key}))
        log.append([{"drop": sorted({change[0] for change in log.keys[oldest]})}])
    if acts("repeats-an-id", due):
        return ok(answer["value"] - 1)
    return fail(SETTINGS["word"]) if acts("fails-but-applies", due) else answer


def execute(op):
    with lock:
        if ARCHITECTURE == "failover":
            log.catch_up()
            if log.leader != ID:
                return fail(SETTINGS["standby_word"])
        answer, changes = log.evaluate(op)
        count = next(writes) if changes and is_in_history(op) else 0
        if count == SETTINGS["nth"] and SETTINGS["trigger"] == "write":
            begin_outage()
        if acts("crashes", count == SETTINGS["nth"]):
            note("crash", node=ID)
            crash(SETTINGS["exit"])
        if changes and os.path.exists(DATA + "/read-only"):
            return fail(SETTINGS["word"])
        if not (is_in_outage() and (changes or BUG == "stops-serving")):
            return commit(answer, changes, count) if changes else answer
    return refuse(SETTINGS["outage_manner"], SETTINGS["outage_word"])


def route(op):
    if ARCHITECTURE == "forwarding" and ID != 1:
        return ask(HOSTS[0], {**op, "forwarded": True}, op["timeout_ms"] / 1000)
    answer = execute(op)
    if op["f"] == "generate" and answer and answer["type"] == "ok" and ARCHITECTURE in ("shards", "gossip"):
        return ok(f"{ID}-{answer['value']}")
    return answer


def read_through_cache(op):
    until, answer = cache.get(op["key"], (0, None))
    if acts("stale-reads", time.monotonic() < until):
        return answer
    answer = route(op)
    if answer and answer["type"] == "ok":
        cache[op["key"]] = time.monotonic() + SETTINGS["cache_seconds"], answer
    return answer


def answer_peer(request):
    with lock:
        if request["f"] == "pull":
            names = log.arrivals[request["since"] if request["started"] == STARTED else 0:]
            records = [log.records[name] for name in names if name in log.records]
            return ok({"started": STARTED, "since": len(log.arrivals), "records": records})
        if ARCHITECTURE == "failover":
            log.catch_up()
        return ok(log.term if log.leader == ID and ARCHITECTURE not in ("gossip", "shards") else None)


def handle(op):
    """Returns the answer, or None to close the connection without one."""
    if STUCK or time.monotonic() < STARTED + WARM_UP:
        return refuse(SETTINGS["warm_up_manner"], SETTINGS["word"])
    if op["f"] in ("status", "pull"):
        return answer_peer(op)
    if os.path.exists(DATA + "/maintenance"):
        return fail(SETTINGS["word"])
    if BUG == "stale-reads" and ID == SETTINGS["victim"] and op["f"] == "read" and "forwarded" not in op:
        return read_through_cache(op)
    return route(op)


def watch_leader():
    """Sends heartbeats. A standby takes over when they fail, in the order that the settings give."""
    heard = time.monotonic()
    patience = 0.3 + 0.15 * SETTINGS["succession"].index(ID)
    while True:
        time.sleep(0.15)
        term, leader = log.term, log.leader
        if leader == ID or ask(HOSTS[leader - 1], {"f": "status"}, 0.3)["type"] == "ok":
            heard = time.monotonic()
        if ARCHITECTURE != "failover":
            continue
        with lock:
            log.catch_up()
            if log.term != term:
                heard = time.monotonic()
            elif time.monotonic() > heard + patience:
                log.append([{"leader": ID}])
                if log.leader == ID:
                    forget()


def pull_from(host):
    position = {"started": None, "since": 0}
    while True:
        time.sleep(SETTINGS["gossip_seconds"])
        answer = ask(host, {"f": "pull", **position}, 0.4)
        if answer["type"] != "ok":
            continue
        position = answer["value"]
        with lock:
            fresh = [record for record in position.pop("records") if record["id"] not in log.records]
            has_enough = ID == SETTINGS["victim"] and len(log.records) >= SETTINGS["nth"]
            if fresh and not acts("diverges", has_enough):
                log.append(fresh)


def converse(connection):
    with connection:
        try:
            line = connection.makefile("rb").readline()
            answer = handle(json.loads(line)) if line.endswith(b"\n") else None
            if answer:
                connection.sendall(json.dumps(answer).encode() + b"\n")
        except ConnectionError:
            pass  # The client has given up.


def on_term(*_):
    if acts("crashes-on-term", ID == SETTINGS["victim"]):
        note("crash-on-term", node=ID)
        crash("abort")
    os._exit(0)


def spawn(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


def plant_bugs_of_the_start():
    if STUCK:
        note("acted")
        note("stuck", node=ID)
    if RESTARTED:
        acts("never-syncs")
    if RESTARTED and ID == SETTINGS["victim"]:
        if ARCHITECTURE != "failover":
            forget()
        if SETTINGS["trigger"] == "restart":
            begin_outage()


def main():
    if SETTINGS["handles_term"] or BUG == "crashes-on-term":
        signal.signal(signal.SIGTERM, on_term)
    open(f"{OUTSIDE}/started-{ID}", "w").close()
    note("start", node=ID)
    plant_bugs_of_the_start()
    if SETTINGS["listens_late"]:
        time.sleep(WARM_UP)
    listener = socket.create_server((HOST, PORT), backlog=256)
    if ARCHITECTURE in ("forwarding", "failover") and not STUCK:
        spawn(watch_leader)
    for host in HOSTS if ARCHITECTURE == "gossip" and not STUCK else []:
        if host != HOST:
            spawn(pull_from, host)
    while True:
        spawn(converse, listener.accept()[0])


main()
