"""Lists and changes the voters through one node: admin.py list|promote|remove KEYS HOST [NAME]."""
import json
import sys

from api import call

action, keys, host, *names = sys.argv[1:]
with open(keys) as file:
    token = json.load(file)["root_token"]
if action == "remove":
    status, reply = call(host, "POST", "sys/storage/raft/remove-peer", {"server_id": names[0]}, token, 5)
elif action == "promote":
    # An empty node joins by itself. Autopilot makes it a voter after this time without trouble.
    status, reply = call(host, "POST", "sys/storage/raft/autopilot/configuration",
                         {"server_stabilization_time": "1s"}, token)
else:
    status, reply = call(host, "GET", "sys/storage/raft/configuration", token=token)
if status not in (200, 204):
    sys.exit(f"{status} {reply}")
if action == "list":
    print(*(server["node_id"] for server in reply["data"]["config"]["servers"] if server["voter"]))
