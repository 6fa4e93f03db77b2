"""Can run a read-only transaction on the requested node, although that may be a standby."""
from ordeal_clients import postgresql
from ordeal_clients.base import Op


class Client(postgresql.Client):
    SETTINGS = {"reads": ["primary", "nearest"]}

    def nodes_for(self, op: Op) -> list[str]:
        only_reads = op["f"] == "txn" and all(step[0] in ("r", "rp", "scan") for step in op["value"])
        if self.settings["reads"] == "nearest" and only_reads and not op.get("final"):
            return [op["node"]]
        return super().nodes_for(op)
