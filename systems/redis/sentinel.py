"""Asks the Sentinel of the requested node who the master is."""
import contextlib
from typing import Any, Optional

from ordeal_clients import redis
from ordeal_clients.base import Op, Refused, ServerError

SENTINEL_PORT = 26379
node_by_name: dict[str, str] = {}


def as_map(words: list[str]) -> dict[str, str]:
    return dict(zip(words[::2], words[1::2]))


class Client(redis.Client):
    def ask_sentinel(self, op: Op, node: str, question: str) -> Any:
        return self.call(op, op["nodes"][node], SENTINEL_PORT, "sentinel", question, "ordeal")

    def node_called(self, op: Op, host: str) -> str:
        """On Kubernetes, the master goes by a DNS name that only pods resolve. Each node knows its own."""
        for node, address in op["nodes"].items():
            if address == host:
                return node
        for node in op["nodes"]:
            if host not in node_by_name and node not in node_by_name.values():
                with contextlib.suppress(OSError, Refused, ServerError):
                    node_by_name[self.ask_node(op, node, "config", "get", "replica-announce-ip")[1]] = node
        if host not in node_by_name:
            raise Refused(f"the master {host} is not among the nodes that answer")
        return node_by_name[host]

    def first_node_for(self, op: Op) -> str:
        try:
            host, _ = self.ask_sentinel(op, op["node"], "get-master-addr-by-name")
        except Exception as error:  # Nothing was asked of Redis itself yet.
            raise Refused(f"no master known: {error}") from error
        return self.node_called(op, host)

    def on_status(self, op: Op) -> Optional[int]:
        role = self.ask_node(op, op["node"], "role")[0]
        epoch = as_map(self.ask_sentinel(op, op["node"], "master"))["config-epoch"]
        return int(epoch) + 1 if role == "master" else None

    def on_ready(self, op: Op) -> None:
        """A Sentinel learns of the replicas from the master, which it asks only every ten seconds."""
        others = len(op["nodes"]) - 1
        for node in op["nodes"]:
            replicas = map(as_map, self.ask_sentinel(op, node, "replicas"))
            if sum(each["master-link-status"] == "ok" for each in replicas) < others:
                raise Refused(f"the Sentinel of {node} does not know every replica yet")
            if len(self.ask_sentinel(op, node, "sentinels")) < others:
                raise Refused(f"the Sentinel of {node} does not know the other Sentinels yet")
