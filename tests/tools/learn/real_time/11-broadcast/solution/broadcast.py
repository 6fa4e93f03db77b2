from node import Body, Node


class Broadcast(Node):
    def start(self) -> None:
        self.known: set[int] = set()
        self.confirmed: dict[str, set[int]] = {}  # what each neighbour is known to have
        self.every(0.2, self.gossip)

    def on_topology(self, request: Body) -> None:
        self.confirmed = {name: set() for name in request["topology"][self.name]}
        self.reply(request)

    def on_broadcast(self, request: Body) -> None:
        self.learn([request["message"]])
        self.reply(request)

    def on_gossip(self, request: Body) -> None:
        self.learn(request["messages"])
        self.reply(request)

    def on_read(self, request: Body) -> None:
        self.reply(request, messages=sorted(self.known))

    def learn(self, numbers: list[int]) -> None:
        self.known.update(numbers)
        self.note(f"knows {len(self.known)} numbers")

    def gossip(self) -> None:
        for name in self.confirmed:
            self.offer(name)

    def offer(self, name: str) -> None:
        news = sorted(self.known - self.confirmed[name])
        if news:
            self.call(name, {"type": "gossip", "messages": news}, lambda _: self.confirmed[name].update(news))


if __name__ == "__main__":
    Broadcast().run()
