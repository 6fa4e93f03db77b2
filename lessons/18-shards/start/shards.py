from node import Body, Node


class Store(Node):
    """Correct for a single node that never crashes. Split `values` into shards that have an owner."""

    def start(self) -> None:
        self.values: dict[str, int] = {}

    def on_read(self, request: Body) -> None:
        self.reply(request, **apply(self.values, request))

    on_write = on_cas = on_read


def apply(values: dict[str, int], request: Body) -> Body:
    """Performs a client's request, and returns the members of the reply."""
    key = str(request["key"])
    if request["type"] != "write" and key not in values:
        return {"type": "error", "code": 20}
    if request["type"] == "read":
        return {"value": values[key]}
    if request["type"] == "cas" and values[key] != request["from"]:
        return {"type": "error", "code": 22}
    values[key] = request["value" if request["type"] == "write" else "to"]
    return {}


if __name__ == "__main__":
    Store().run()
