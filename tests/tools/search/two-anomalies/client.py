import json
import socket
import sys

for line in sys.stdin:
    op = json.loads(line)
    answer = {"type": "fail", "error": "unsupported"}
    if op["f"] in ("add", "read"):
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as port:
            try:
                port.settimeout(op["timeout_ms"] / 1000)
                port.connect((op["nodes"][op["node"]], 7300))
                port.send(line.encode())
                answer = {"type": "ok", "value": json.loads(port.recv(65535))}
            except OSError as problem:
                answer = {"type": "info", "error": str(problem)}
    print(json.dumps({"id": op["id"], **answer}), flush=True)
