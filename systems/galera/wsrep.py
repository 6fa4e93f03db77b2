"""A node of Galera serves only once it is in sync with the cluster."""
from ordeal_clients import mysql
from ordeal_clients.base import Op, Refused


class Client(mysql.Client):
    def require_synced(self, op: Op, members: int) -> None:
        with self.transaction(op) as run:
            status = dict(run("show global status like %s", "wsrep%"))
        if status["wsrep_local_state_comment"] != "Synced" or int(status["wsrep_cluster_size"]) < members:
            raise Refused(f"{op['node']} has not joined the whole cluster")

    def on_status(self, op: Op) -> None:
        self.require_synced(op, 1)

    def on_ready(self, op: Op) -> None:
        for node in op["nodes"]:
            self.require_synced({**op, "node": node}, len(op["nodes"]))
