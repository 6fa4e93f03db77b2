"""Waits for a standby that Patroni would let take over."""
import urllib.request

from ordeal_clients import postgresql
from ordeal_clients.base import Op, Refused


def is_synchronous_standby(host: str) -> bool:
    try:
        return urllib.request.urlopen(f"http://{host}:8008/synchronous", timeout=1).status == 200
    except OSError:
        return False


class Client(postgresql.Client):
    SETTINGS = {"synchronous": ["true", "false"]}

    def on_ready(self, op: Op) -> None:
        super().on_ready(op)
        hosts = op["nodes"].values()
        if self.settings["synchronous"] == "true" and not any(map(is_synchronous_standby, hosts)):
            raise Refused("no standby is synchronous yet")
