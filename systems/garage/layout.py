"""Makes the layout, the key and the bucket through Garage's administration API."""
from typing import Any

import admin
from ordeal_clients import s3
from ordeal_clients.base import Config, Op


class Client(s3.Client):
    def __init__(self, config: Config) -> None:
        super().__init__(config)
        self.user, self.password = admin.KEY, admin.SECRET
        admin.calls = self.calls

    def perform(self, op: Op) -> Any:
        if op.get("final"):
            admin.sync_tables(op["nodes"][op["node"]])
        return super().perform(op)

    def on_setup(self, op: Op) -> None:
        admin.set_up(op["nodes"][op["node"]], op["nodes"])
