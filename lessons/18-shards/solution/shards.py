from node import Body, Node


class Store(Node):
    def start(self) -> None:
        # A shard has `values` at its owner, and at the node that is still sending it to that owner.
        first = {"epoch": 0, "owner": "n1"}
        self.shards: list[Body] = [
            self.disk.get(f"shard {number}", first | {"values": {} if self.name == "n1" else None})
            for number in (0, 1)]
        for number in 0, 1:
            self.hand_over(number)

    def save(self, number: int) -> None:
        self.write(f"shard {number}", self.shards[number])
        self.sync()

    def on_read(self, request: Body) -> None:
        number = request["key"] % 2
        shard = self.shards[number]
        if shard["owner"] != self.name:
            self.reply(request, type="error", code=11)
            for peer in self.peers:
                self.send(peer, {"type": "want", "shard": number})
            return
        result = apply(shard["values"], request)
        if not result:
            self.save(number)
        self.reply(request, **result)

    on_write = on_cas = on_read

    def on_want(self, message: Body) -> None:
        shard = self.shards[message["shard"]]
        if shard["owner"] == self.name:
            shard.update(epoch=shard["epoch"] + 1, owner=message["src"])
            self.save(message["shard"])
            self.hand_over(message["shard"])

    def hand_over(self, number: int) -> None:
        shard = self.shards[number]
        if shard["owner"] == self.name or shard["values"] is None:
            return
        epoch = shard["epoch"]

        def forget(_reply: Body) -> None:
            if self.shards[number]["epoch"] == epoch:
                self.shards[number]["values"] = None
                self.save(number)

        body = {"type": "install", "shard": number, "epoch": epoch, "values": shard["values"]}
        self.call(shard["owner"], body, forget)
        self.set_timer(f"shard {number}", 0.3, lambda: self.hand_over(number))

    def on_install(self, request: Body) -> None:
        number = request["shard"]
        if request["epoch"] > self.shards[number]["epoch"]:
            self.shards[number] = {"epoch": request["epoch"], "owner": self.name, "values": request["values"]}
            self.save(request["shard"])
        self.reply(request)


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
