"""An id is a file id that a master assigns. A set is a folder of the filer, with a file for each element."""
import http.client
import json
import sys
from typing import Any, Optional

MASTER, FILER = 9333, 8888
ENTRIES_MAX = 10000
COOKIE_DIGITS = 8
calls: list[dict] = []


def ask(op: dict, port: int, method: str, path: str, body: Optional[str] = None) -> Any:
    """None: the filer has no such file or folder."""
    connection = http.client.HTTPConnection(op["nodes"][op["node"]], port, timeout=op["timeout_ms"] / 1000)
    curl = f"curl -sS -m 9 -H Accept:application/json -X {method}" + (f" -d {body}" if body else "")
    calls.append({"command": f"{curl} 'http://{op['nodes'][op['node']]}:{port}{path}'"})
    try:
        connection.request(method, path, body, {"Accept": "application/json"})
        reply = connection.getresponse()
        text = reply.read().decode()
        calls[-1]["reply"] = f"{reply.status} {text[:2000]}"
    finally:
        connection.close()
    if reply.status == 404 and (port, method) == (FILER, "GET"):
        return None
    # The API says of no error that it has stored nothing.
    if reply.status not in (200, 201):
        raise RuntimeError(f"{reply.status} {text[:300]}")
    return json.loads(text)


def read_set(op: dict) -> list[int]:
    listing = ask(op, FILER, "GET", f"/{op['key']}/?limit={ENTRIES_MAX}")
    if listing is None:
        # A listing that fails gets 404 too. The set is empty only if its folder is missing from the root.
        root = ask(op, FILER, "GET", f"/?limit={ENTRIES_MAX}")
        if root is None or any(entry["FullPath"] == f"/{op['key']}" for entry in root["Entries"] or []):
            raise RuntimeError("the listing failed with 404")
        return []
    elements = [int(entry["FullPath"].rpartition("/")[2]) for entry in listing.get("Entries") or []]
    if len(elements) == ENTRIES_MAX:
        raise RuntimeError(f"the listing may be incomplete. Keep elements_per_key below {ENTRIES_MAX}")
    if not op.get("final"):
        return elements
    # The names are in the filer, but the contents are on the volume servers.
    return [element for element in elements if ask(op, FILER, "GET", f"/{op['key']}/{element}") == element]


def run(op: dict) -> Any:
    f, key, value = op["f"], op.get("key"), op.get("value")
    if f == "status":
        return 1 if ask(op, MASTER, "GET", "/cluster/status").get("IsLeader") else None
    if f == "generate":
        # The cookie is random, and would hide a repeated id.
        return ask(op, MASTER, "GET", "/dir/assign")["fid"][:-COOKIE_DIGITS]
    if f == "read":
        return read_set(op)
    if f == "add":
        ask(op, FILER, "PUT", f"/{key}/{value}?fsync=true", str(value))
    elif f == "ready":
        for node in op["nodes"]:
            ask({**op, "node": node}, FILER, "PUT", "/ready", "x")
    else:
        raise NotImplementedError("unsupported")
    return value


for line in sys.stdin:
    request = json.loads(line)
    try:
        answer = {"type": "ok", "value": run(request)}
    except (ConnectionRefusedError, NotImplementedError) as refusal:
        answer = {"type": "fail", "error": str(refusal)}
    except (OSError, http.client.HTTPException, RuntimeError, ValueError, KeyError) as problem:
        answer = {"type": "info", "error": str(problem)}
    print(json.dumps({"id": request["id"], "calls": calls, **answer}), flush=True)
    calls.clear()
