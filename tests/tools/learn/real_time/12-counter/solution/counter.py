from node import Body, Node


class Counter(Node):
    def start(self) -> None:
        # Each total has one writer and only grows, so the larger of two copies is the newer.
        self.totals = {sign: dict.fromkeys([self.name, *self.peers], 0) for sign in ("plus", "minus")}
        self.every(0.2, self.gossip)

    def on_add(self, request: Body) -> None:
        delta = request["delta"]
        self.totals["plus" if delta > 0 else "minus"][self.name] += abs(delta)
        self.note(str(self.totals))
        self.reply(request)

    def on_read(self, request: Body) -> None:
        self.reply(request, value=sum(self.totals["plus"].values()) - sum(self.totals["minus"].values()))

    def gossip(self) -> None:
        for peer in self.peers:
            self.send(peer, {"type": "merge", "totals": self.totals})

    def on_merge(self, message: Body) -> None:
        for sign, totals in message["totals"].items():
            for name, total in totals.items():
                if total > self.totals[sign][name]:
                    self.totals[sign][name] = total
                    self.note(str(self.totals))


if __name__ == "__main__":
    Counter().run()
