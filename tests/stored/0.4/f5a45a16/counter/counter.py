"""A counter that sends each addition to its peers only once."""
from node import Node


class Counter(Node):
    def start(self):
        self.value = self.disk.get("value", 0)
        self.every(2, self.sync)

    def on_add(self, request):
        self.on_added(request)
        for peer in self.peers:
            self.send(peer, {"type": "added", "delta": request["delta"]})
        self.reply(request)

    def on_added(self, message):
        self.value += message["delta"]
        self.write("value", self.value)

    def on_read(self, request):
        self.reply(request, value=self.value)


Counter().run()
