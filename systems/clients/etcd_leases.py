"""The workload `leases` on etcd. The ID of a lease follows from its key, so that any client can renew it."""
import hashlib
import math
from typing import Optional

from . import etcd
from .base import Op, Refused, ServerError


def lease_of(op: Op) -> int:
    return int(hashlib.sha256(op["key"].encode()).hexdigest()[:15], 16)


class Client(etcd.Client):
    def on_leases_grant(self, op: Op) -> int:
        granted = self.ask(op, "lease/grant", {"ID": lease_of(op), "TTL": math.ceil(op["value"] / 1000)})
        self.ask(op, "kv/put", {**etcd.put(op["key"], 1), "lease": lease_of(op)})
        return int(granted["TTL"]) * 1000

    def on_leases_renew(self, op: Op) -> Optional[int]:
        reply = self.ask(op, "lease/keepalive", {"ID": lease_of(op)})
        if "result" not in reply:
            raise RuntimeError(reply["error"]["message"])
        return int(reply["result"].get("TTL", 0)) * 1000 or None

    def on_leases_revoke(self, op: Op) -> None:
        try:
            self.ask(op, "lease/revoke", {"ID": lease_of(op)})
        except ServerError as error:
            if error.is_among(["lease not found"]):
                raise Refused("mismatch") from error
            raise
