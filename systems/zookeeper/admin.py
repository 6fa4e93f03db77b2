"""Lists and changes the members through one server: list HOST, add HOST SERVER, or remove HOST ID."""
import re
import socket
import sys

PATIENCE_SECONDS = 3
action, host = sys.argv[1:3]

if action == "list":
    with socket.create_connection((host, 2181), PATIENCE_SECONDS) as connection:
        connection.sendall(b"conf")
        answer = connection.makefile().read()
    print(*re.findall(r"^server\.\d+=(.+):2888:", answer, re.MULTILINE) or sys.exit(answer))
else:
    # The import takes longer than all of `list`.
    from kazoo.client import KazooClient
    client = KazooClient(f"{host}:2181")
    client.start(PATIENCE_SECONDS)
    joining, leaving = (sys.argv[3], None) if action == "add" else (None, sys.argv[3])
    client.reconfig_async(joining, leaving, None, -1).get(timeout=PATIENCE_SECONDS)
