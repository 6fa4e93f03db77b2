"""Lists and changes the voters through one node: admin.py list|promote|remove KEYS HOST [MEMBER_HOST]."""
import json
import sys
from typing import Any

from api import call

action, keys, host, *members = sys.argv[1:]
with open(keys) as file:
    token = json.load(file)["root_token"]


def ask(method: str, path: str, body: dict[str, str] | None = None) -> Any:
    status, reply = call(host, method, "sys/storage/raft/" + path, body, token, 5)
    if status not in (200, 204):
        sys.exit(f"{status} {reply}")
    return reply


if action == "promote":
    # An empty node joins by itself. Autopilot makes it a voter after this time without trouble.
    ask("POST", "autopilot/configuration", {"server_stabilization_time": "1s"})
else:
    for server in ask("GET", "configuration")["data"]["config"]["servers"]:
        if action == "list" and server["voter"]:
            print(server["address"])
        if action == "remove" and server["address"] == f"{members[0]}:8201":
            ask("POST", "remove-peer", {"server_id": server["node_id"]})
