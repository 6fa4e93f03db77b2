"""Runs a node in one thread. Peers exchange JSON datagrams, and clients send lines of JSON over TCP.

usage: server.py NAME NAME=HOST,... DATA BUGS EVIDENCE
"""
import json
import select
import socket
import sys
import time
from contextlib import suppress

from bugs import Bugs
from disk import Disk
from machine import Message
from node import Node
from storage import Storage

CLIENT_PORT, PEER_PORT = 7070, 7071
TICK_S = 0.02
DATAGRAMS_PER_TURN = 64


class Server:
    def __init__(self, name: str, hosts: dict[str, str], storage: Storage) -> None:
        self.hosts = hosts
        self.node = Node(name, [peer for peer in hosts if peer != name], storage, self._transmit)
        self.peers = socket.socket(type=socket.SOCK_DGRAM)
        self.peers.bind((hosts[name], PEER_PORT))
        self.peers.setblocking(False)
        self.listener = socket.create_server((hosts[name], CLIENT_PORT))
        self.listener.setblocking(False)
        self.clients: dict[socket.socket, bytes] = {}  # The incomplete line of each connection.

    def run(self) -> None:
        before = time.time()
        while True:
            ready = select.select([self.listener, self.peers, *self.clients], [], [], TICK_S)[0]
            if self.listener in ready:
                ready += self._accept()
            for client in ready:
                if client in self.clients:
                    self._serve(client)
            self._receive()
            now = time.time()
            # This is the wall clock, so that every clock fault takes effect. The bounds absorb its jumps.
            self.node.tick(min(max(now - before, 0), 5 * TICK_S))
            before = now

    def _accept(self) -> list[socket.socket]:
        accepted = []
        with suppress(BlockingIOError, ConnectionError):
            while True:
                client = self.listener.accept()[0]
                client.setblocking(False)
                self.clients[client] = b""
                accepted.append(client)
        return accepted

    def _serve(self, client: socket.socket) -> None:
        def reply(answer: Message) -> None:
            with suppress(OSError):  # Ignored: the client has left, or will time out.
                client.sendall(json.dumps(answer).encode() + b"\n")

        try:
            data = client.recv(65536)
        except BlockingIOError:
            return
        except OSError:
            data = b""
        *lines, self.clients[client] = (self.clients[client] + data).split(b"\n")
        for line in lines:
            self.node.on_request(json.loads(line), reply)
        if not data:
            del self.clients[client]
            client.close()

    def _receive(self) -> None:
        for _ in range(DATAGRAMS_PER_TURN):
            try:
                message = json.loads(self.peers.recv(65536))
            except BlockingIOError:
                return
            self.node.on_message(message)

    def _transmit(self, peer: str, message: Message) -> None:
        with suppress(OSError):  # Ignored: Raft tolerates lost messages.
            self.peers.sendto(json.dumps(message).encode(), (self.hosts[peer], PEER_PORT))


if __name__ == "__main__":
    own_name, members, folder, bug_names, evidence = sys.argv[1:]
    all_hosts = dict(member.split("=") for member in members.split(","))
    Server(own_name, all_hosts, Storage(Disk(folder), Bugs(bug_names, evidence))).run()
