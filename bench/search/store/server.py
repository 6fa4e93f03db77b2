"""Runs a node in one thread. Clients and peers send lines of JSON over TCP, each to a port of their own.

usage: server.py NAME NAME=HOST,... DATA BUGS FOLDER EVIDENCE
"""
import json
import os
import select
import socket
import sys
import time
from contextlib import suppress
from functools import partial

from bugs import Bugs
from disk import Disk, DiskError
from link import Link, keep_alive
from node import Node
from state import Message
from storage import Storage

CLIENT_PORT, PEER_PORT = 7070, 7071
TICK_S = 0.02
EXIT_DISK_ERROR = 75  # system.yaml restarts the node after this exit code.


class Port:
    """A listening socket, and the connections that it has accepted."""

    def __init__(self, host: str, port: int) -> None:
        self.listener = socket.create_server((host, port))
        self.listener.setblocking(False)
        keep_alive(self.listener, idle_s=10)
        self.connections: dict[socket.socket, bytes] = {}  # The incomplete line of each.

    def accept(self) -> dict[socket.socket, str]:
        """Returns the new connections, with the hosts that they come from."""
        accepted = {}
        with suppress(BlockingIOError, ConnectionError):
            while True:
                connection, (host, _) = self.listener.accept()
                connection.setblocking(False)
                self.connections[connection], accepted[connection] = b"", host
        return accepted

    def receive(self, connection: socket.socket) -> list[Message]:
        try:
            data = connection.recv(16384)
        except BlockingIOError:
            return []
        except OSError:
            data = b""
        *lines, self.connections[connection] = (self.connections[connection] + data).split(b"\n")
        if not data:
            del self.connections[connection]
            connection.close()
        return [json.loads(line) for line in lines]


def encode(message: Message) -> bytes:
    return json.dumps(message).encode() + b"\n"


def reply(client: socket.socket, answer: Message) -> None:
    with suppress(OSError):  # Ignored: the client has left, or will time out.
        client.sendall(encode(answer))


class Server:
    def __init__(self, name: str, hosts: dict[str, str], storage: Storage) -> None:
        peers = [peer for peer in hosts if peer != name]
        self.node = Node(name, peers, storage, self._transmit, time.time)
        self.clients, self.peers = Port(hosts[name], CLIENT_PORT), Port(hosts[name], PEER_PORT)
        self.links = {peer: Link((hosts[peer], PEER_PORT)) for peer in peers}

    def run(self) -> None:
        before = time.time()
        while True:
            self._serve(self._wait())
            now = time.time()
            # This is the wall clock, so that every clock fault takes effect. The bounds absorb its jumps.
            elapsed_s, before = min(max(now - before, 0), 5 * TICK_S), now
            for link in self.links.values():
                link.tick(elapsed_s)
            self.node.tick(elapsed_s)

    def _wait(self) -> list[socket.socket]:
        """Returns the connections that may have something to read."""
        outgoing = {link.connection: link for link in self.links.values() if link.connection}
        incoming = [self.clients.listener, *self.clients.connections,
                    self.peers.listener, *self.peers.connections]
        ready: list[socket.socket] = select.select([*incoming, *outgoing], [], [], TICK_S)[0]
        for connection in outgoing.keys() & ready:
            outgoing[connection].close()  # A peer never writes to it, so this is its end.
        if self.clients.listener in ready:
            ready += self.clients.accept()
        if self.peers.listener in ready:
            accepted = self.peers.accept()
            ready += accepted
            for link in self.links.values():
                if link.address[0] in accepted.values():
                    link.on_peer_seen()
        return ready

    def _serve(self, ready: list[socket.socket]) -> None:
        for connection in ready:
            if connection in self.clients.connections:
                for request in self.clients.receive(connection):
                    self.node.on_request(request, partial(reply, connection))
        for connection in ready:
            if connection in self.peers.connections:
                for message in self.peers.receive(connection):
                    self.node.on_message(message)

    def _transmit(self, peer: str, message: Message) -> None:
        self.links[peer].send(encode(message))


if __name__ == "__main__":
    own_name, members, folder, bug_names, shared, evidence_name = sys.argv[1:]
    evidence = os.path.join(shared, evidence_name)
    all_hosts = dict(member.split("=") for member in members.split(","))
    try:
        Server(own_name, all_hosts, Storage(Disk(folder), Bugs(bug_names, evidence))).run()
    except DiskError as error:
        # After a failed call, only recovery can tell what the files hold.
        with suppress(OSError):
            print(f"Stopping after a disk error: {error}", flush=True)
        sys.exit(EXIT_DISK_ERROR)
