"""Requests and replies over the text protocol of NATS. Debian 12 has no Python library for it."""
import json
import socket
import time
import uuid
from typing import Any, Iterator, NamedTuple, Optional


class NobodyListens(Exception):
    """The server delivered the request to no subscriber."""


class Reply(NamedTuple):
    status: str
    headers: dict[str, str]
    body: bytes


class Link:
    def __init__(self, address: str, seconds: float) -> None:
        self.socket = socket.create_connection((address, 4222), seconds)
        self.lines, self.inbox = self.socket.makefile("rb"), uuid.uuid4().hex
        self.requests = 0
        self.allow(seconds)
        self.socket.sendall(b'CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\n'
                            + f"SUB {self.inbox}.* 1\r\n".encode())

    def allow(self, seconds: float) -> None:
        """Sets the time for all requests from now on."""
        self.deadline = time.monotonic() + seconds

    def ask(self, subject: str, body: Any = None, headers: Optional[dict[str, str]] = None) -> Reply:
        text = "" if body is None else json.dumps(body)
        self.socket.settimeout(max(0.001, self.deadline - time.monotonic()))
        self.requests += 1
        reply_to = f"{self.inbox}.{self.requests}"
        command = f"PUB {subject} {reply_to}"
        if headers:
            lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
            head = f"NATS/1.0\r\n{lines}\r\n"
            command, text = f"H{command} {len(head)}", head + text
        self.socket.sendall(f"{command} {len(text)}\r\n{text}\r\n".encode())
        # An old and a new leader may both answer a request.
        reply = next(message for words, message in self.messages() if words[1] == reply_to)
        if reply.status == "503":
            raise NobodyListens("no responders")
        return reply

    def messages(self) -> Iterator[tuple[list[str], Reply]]:
        """Each comes with the words of its first line: the verb, the subject, the subscription and more."""
        for line in self.lines:
            if line.startswith(b"PING"):
                self.socket.sendall(b"PONG\r\n")
            elif line.startswith((b"MSG", b"HMSG")):
                yield line.decode().split(), self.read_reply(line.split())
        raise ConnectionResetError("the server closed the connection")

    def read_reply(self, words: list[bytes]) -> Reply:
        message = self.lines.read(int(words[-1]) + 2)[:-2]
        header_bytes = int(words[-2]) if words[0] == b"HMSG" else 0
        first, *fields = message[:header_bytes].decode().split("\r\n")
        status = first[len("NATS/1.0 "):][:3]
        return Reply(status, dict(field.split(": ", 1) for field in fields if field), message[header_bytes:])
