"""Refuses several servers, which would each have data of their own."""
from ordeal_clients import mysql
from ordeal_clients.base import Fatal, Op


class Client(mysql.Client):
    def on_setup(self, op: Op) -> None:
        if len(op["nodes"]) > 1:
            raise Fatal("MariaDB servers share no data. Use one node, or --system galera")
        super().on_setup(op)
