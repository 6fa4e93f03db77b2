"""The client program of a generated store. It notes each operation, and the answer that Ordeal got."""
import json
import sys
import time

from notes import SETTINGS, ask, fail, is_in_history, note, ok


def nodes_to_ask(op):
    names = sorted(op["nodes"])
    if SETTINGS["architecture"] == "shards" and op["f"] != "generate":
        return [names[sum(op["key"].encode()) % len(names)]]
    return [op["node"]] + [name for name in names if name != op["node"] and SETTINGS["finds_leader"]]


def send(op):
    deadline = time.monotonic() + op["timeout_ms"] / 1000
    for node in nodes_to_ask(op):
        answer = ask(op["nodes"][node], op, deadline - time.monotonic())
        if answer["type"] != "fail" or answer["error"] == "mismatch":
            break
    return answer if node == op["node"] else {**answer, "node": node}


def send_and_note(op):
    if not is_in_history(op):
        return send(op)
    name = time.monotonic_ns()
    note("request", name=name, f=op["f"], key=op["key"], value=op["value"], final=op.get("final"))
    answer = send(op)
    note("answer", name=name, type=answer["type"], value=answer.get("value"))
    return answer


def perform_own(op):
    """The workload of orders.py is a set for each shelf."""
    shelf = "ordeal-probe" if op["f"] == "ping" else op["value"]["shelf"]
    if op["f"] == "order":
        answer = send_and_note({**op, "f": "add", "key": shelf, "value": op["value"]["item"]})
        return {**answer, "value": op["value"]}
    answer = send_and_note({**op, "f": "read", "key": shelf, "value": None})
    return {**answer, "value": {"shelf": shelf, "items": answer.get("value")}}


def perform(op):
    if op["f"] in SETTINGS["unsupported"]:
        return fail("unsupported")
    if op["f"] == "setup":
        return ok()
    if op["f"] == "status":
        return ask(op["nodes"][op["node"]], op, op["timeout_ms"] / 1000)
    return perform_own(op) if SETTINGS["workload"] == "orders" else send_and_note(op)


for request in map(json.loads, sys.stdin):
    print(json.dumps({"id": request["id"], **perform({"key": None, "value": None, **request})}), flush=True)
