#!/usr/bin/env python3
"""n1 routes each session to one of the other nodes by a hash, and drops a server that does not answer."""
import bisect
import hashlib
import random

from node import Body
from parts import SETTINGS, Part, number


class Ring(Part):
    def start(self) -> None:
        self.salt = random.random()
        self.servers = list(self.peers)
        self.last: dict[int, str] = {}  # the server that has each session's state
        if self.name == "n1":
            self.place_servers()
            self.at_random(number("rate"), lambda: self.route(random.randrange(int(number("sessions")))))

    def hash(self, *parts: object) -> int:
        return int.from_bytes(hashlib.sha256(repr((self.salt, parts)).encode()).digest()[:8], "big")

    def place_servers(self) -> None:
        points = range(int(number("points_per_server")))
        self.ring = sorted((self.hash(server, point), server) for server in self.servers for point in points)

    def server_of(self, session: int) -> str:
        if SETTINGS["rule"] == "modulo":
            return self.servers[self.hash(session) % len(self.servers)]
        return self.ring[bisect.bisect(self.ring, (self.hash(session), "")) % len(self.ring)][1]

    def route(self, session: int) -> None:
        server, answered = self.server_of(session), False

        def answer(_: Body) -> None:
            nonlocal answered
            answered = True
            before, self.last[session] = self.last.get(session, server), server
            self.measure("rescued", int(before not in self.servers))
            self.measure("displaced", int(before in self.servers and before != server))

        def time_out() -> None:
            if answered:
                return
            if server in self.servers:
                self.servers.remove(server)
                self.place_servers()
            self.route(session)

        self.call(server, {"type": "get"}, answer)
        self.after(number("timeout_ms"), time_out)

    def on_get(self, request: Body) -> None:
        self.reply(request)


Ring().run()
