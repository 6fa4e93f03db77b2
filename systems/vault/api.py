"""One call of Vault's HTTP API."""
import http.client
import json
from typing import Any


def call(host: str, method: str, path: str, body: Any = None, token: str = "",
         seconds: float = 2) -> tuple[int, dict]:
    connection = http.client.HTTPConnection(host, 8200, timeout=seconds)
    try:
        connection.request(method, "/v1/" + path, body and json.dumps(body), {"X-Vault-Token": token})
        reply = connection.getresponse()
        return reply.status, json.loads(reply.read() or "{}")
    finally:
        connection.close()
