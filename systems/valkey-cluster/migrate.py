"""`move` gives half of a node's longest range of slots to another node. `moved` says whether that is done."""
import pathlib
import random
import sys

from ordeal_clients.base import ServerError
from ordeal_clients.redis import Connection

DECLINED = 75

action, ip, data = sys.argv[1:]
marker = pathlib.Path(data, "moving")
if action == "moved" and not marker.exists():
    sys.exit(1)
server = Connection(ip, 6379, 2)
ranges = server.ask("CLUSTER", "SLOTS")
own = [(first, last) for first, last, owner in ranges if owner[0] == ip]
if action == "moved":
    sys.exit(any(first <= int(marker.read_text()) <= last for first, last in own))
others = [owner[2] for _, _, owner in ranges if owner[0] != ip]
if not own or not others:
    sys.exit(DECLINED)
first, last = max(own, key=lambda span: span[1] - span[0])
try:
    server.ask("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", first, (first + last) // 2,
               "NODE", random.choice(others))
except ServerError as refusal:
    print(refusal)
    sys.exit(DECLINED)
marker.write_text(str(first))
