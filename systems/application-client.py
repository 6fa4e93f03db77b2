"""An example of a client that checks that nothing is lost. Adapt the two requests to your application.

Ordeal adds numbers to sets, and reads the sets back. Map a number to something that you must not lose, such as
an order. A run is invalid if an acknowledged number is missing after the last fault.
"""

import http.client
import json
import sys
from typing import Any

PORT = int(sys.argv[1])


def request_for(op: dict[str, Any]) -> tuple[str, str]:
    if op["f"] == "add":
        return "POST", f"/orders/{op['key']}/{op['value']}"  # Change this: create one order.
    return "GET", f"/orders/{op['key']}"  # Change this: list the orders of this key as JSON, such as [1, 2].


def perform(op: dict[str, Any]) -> dict[str, Any]:
    if op["f"] not in ("add", "read"):
        return {"type": "fail", "error": "unsupported"}
    connection = http.client.HTTPConnection(op["nodes"][op["node"]], PORT, timeout=op["timeout_ms"] / 1000)
    try:
        connection.connect()
    except OSError as error:
        return {"type": "fail", "error": str(error)}  # Nothing was sent, so nothing happened.
    try:
        connection.request(*request_for(op))
        response = connection.getresponse()
        body = response.read()
        if not 200 <= response.status < 300:
            return {"type": "info", "error": f"HTTP status {response.status}"}  # It may have happened.
        return {"type": "ok", "value": json.loads(body) if op["f"] == "read" else op["value"]}
    except (OSError, ValueError, http.client.HTTPException) as error:
        return {"type": "info", "error": str(error)}
    finally:
        connection.close()


for line in sys.stdin:
    operation = json.loads(line)
    print(json.dumps({"id": operation["id"], **perform(operation)}), flush=True)
