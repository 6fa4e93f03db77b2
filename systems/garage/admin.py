"""Garage's administration API. `admin.py HOST HOSTS CONFIGURATION` introduces a node to its peers."""
import functools
import http.client
import json
import pathlib
import sys
from typing import Any, Optional

KEY, SECRET = "GK" + "1" * 24, "2" * 64
calls: list[dict] = []


def send(host: str, port: int, method: str, path: str, body: Optional[str], headers: dict[str, str],
         seconds: float) -> tuple[int, str]:
    connection = http.client.HTTPConnection(host, port, timeout=seconds)
    calls.append({"request": f"{method} http://{host}:{port}{path} {(body or '').strip()}"})
    try:
        connection.request(method, path, body, headers)
        reply = connection.getresponse()
        text = reply.read().decode()
        calls[-1]["reply"] = f"{reply.status} {text.strip()[:2000]}"
        return reply.status, text
    finally:
        connection.close()


def call(host: str, name: str, body: Any = None) -> Any:
    status, text = send(host, 3903, "GET" if body is None else "POST", "/v2/" + name,
                        body and json.dumps(body), {"Authorization": "Bearer test"}, 5)
    if status not in (200, 409):  # An earlier try may have made it.
        raise RuntimeError(f"{status} {text[:300]}")
    return json.loads(text)


def id_of(host: str) -> str:
    return next(iter(call(host, "GetNodeInfo?node=self")["success"]))


def introduce(host: str, hosts: list[str], configuration: pathlib.Path) -> None:
    """A node gets its id at its first start, so `bootstrap_peers` can only be written now."""
    peers = [f"{id_of(other)}@{other}:3901" for other in hosts if other != host]
    if "bootstrap_peers" not in configuration.read_text():
        with configuration.open("a") as file:
            file.write(f"bootstrap_peers = {json.dumps(peers)}\n")
    if peers and not all(each["success"] for each in call(host, "ConnectClusterNodes", peers)):
        sys.exit("a peer cannot be reached yet")


@functools.cache
def sync_tables(host: str) -> None:
    """Garage does this every ten minutes. Until then, a write without a quorum may stay on one node."""
    call(host, "LaunchRepairOperation?node=*", {"repairType": "tables"})


def set_up(host: str, hosts: dict[str, str]) -> None:
    if call(host, "GetClusterLayout")["version"] == 0:
        roles = [{"id": id_of(each), "zone": name, "capacity": 10**9, "tags": []}
                 for name, each in hosts.items()]
        call(host, "UpdateClusterLayout", {"roles": roles})
        call(host, "ApplyClusterLayout", {"version": 1})
    call(host, "ImportKey", {"accessKeyId": KEY, "secretAccessKey": SECRET, "name": "test"})
    call(host, "CreateBucket", {"globalAlias": "test"})
    call(host, "AllowBucketKey", {"bucketId": call(host, "GetBucketInfo?globalAlias=test")["id"],
                                  "accessKeyId": KEY, "permissions": {"read": True, "write": True}})


if __name__ == "__main__":
    introduce(sys.argv[1], sys.argv[2].split(","), pathlib.Path(sys.argv[3]))
