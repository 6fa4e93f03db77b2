from node import Body, Node


class Counter(Node):
    """Correct for a single node. Replace `value` with a state that nodes can merge."""

    def start(self) -> None:
        self.value = 0

    def on_add(self, request: Body) -> None:
        self.value += request["delta"]
        self.reply(request)

    def on_read(self, request: Body) -> None:
        self.reply(request, value=self.value)


if __name__ == "__main__":
    Counter().run()
