from node import Body, Node


class Broadcast(Node):
    """This node keeps its numbers to itself. See `send`, `call` and `every` in node.py."""

    def start(self) -> None:
        self.known: set[int] = set()

    def on_topology(self, request: Body) -> None:
        self.reply(request)

    def on_broadcast(self, request: Body) -> None:
        self.known.add(request["message"])
        self.reply(request)

    def on_read(self, request: Body) -> None:
        self.reply(request, messages=sorted(self.known))


if __name__ == "__main__":
    Broadcast().run()
