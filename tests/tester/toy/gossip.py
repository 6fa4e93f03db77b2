"""A correct counter: every node keeps the additions that it knows, and sends them all to the others every
MODE seconds."""
import json
import socket
import threading
import time

from wire import EVERYBODY, ID, MODE, fail, lock, ok, serve, state


def answer(op):
    with lock:
        if op["f"] == "merge":
            for key, additions in op["value"].items():
                state.setdefault(key, {}).update(additions)
        elif op["f"] == "add":
            additions = state.setdefault(op["key"], {})
            additions[f"{ID}-{len(additions)}"] = op["value"]
        elif op["f"] == "read":
            return ok(sum(state.get(op["key"], {}).values()))
        else:
            return fail("unsupported")
        return ok()


def tell():
    while True:
        time.sleep(float(MODE))
        with lock:
            line = json.dumps({"f": "merge", "value": state}).encode() + b"\n"
        for host in EVERYBODY.split(","):
            try:
                with socket.create_connection((host, 7070), 0.3) as other:
                    other.sendall(line)
            except OSError:
                pass


threading.Thread(target=tell, daemon=True).start()
serve(answer)
