"""The wire protocol of Valkey."""
import socket
from typing import Any


class ServerError(Exception):
    pass


class Connection:
    def __init__(self, host: str, seconds: float) -> None:
        self.socket = socket.create_connection((host, 6379), seconds)
        self.lines = self.socket.makefile("rb")

    def ask(self, *words: object) -> Any:
        text = f"*{len(words)}\r\n" + "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)
        self.socket.sendall(text.encode())
        return self.reply()

    def reply(self) -> Any:
        line = self.lines.readline().decode()
        if not line.endswith("\r\n"):
            raise ConnectionResetError("the connection was closed")
        kind, rest = line[0], line[1:-2]
        if kind == "-":
            raise ServerError(rest)
        if kind in "$*" and rest == "-1":
            return None
        if kind == "*":
            return [self.reply() for _ in range(int(rest))]
        if kind != "$":
            return int(rest) if kind == ":" else rest
        text = self.lines.read(int(rest) + 2)
        if len(text) < int(rest) + 2:
            raise ConnectionResetError("the connection was closed within a reply")
        return text[:-2].decode()
