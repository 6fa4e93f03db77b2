"""A node serves only while it takes the cluster to be up. No node leads, because each owns some keys."""
from ordeal_clients import redis
from ordeal_clients.base import Op, Refused


class Client(redis.Client):
    PROGRAM = "valkey-cli"

    def on_status(self, op: Op) -> None:
        if "cluster_state:ok" not in self.ask_node(op, op["node"], "CLUSTER", "INFO"):
            raise Refused(f"{op['node']} says that the cluster is down")

    def on_ready(self, op: Op) -> None:
        for node in op["nodes"]:
            self.on_status({**op, "node": node})
