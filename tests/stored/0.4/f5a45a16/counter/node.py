"""Messages, timers and a disk for a node. It runs in real time, and in Ordeal's virtual time.

Everything runs on one thread, so a handler must never wait. Keep all state in the node's attributes. Take the
time from `time.monotonic()`, and random numbers from `random`. In virtual time, this file controls both.
"""

import copy
import json
import os
import random
import select
import sys
import time
from typing import Any, Callable, Optional

Body = dict[str, Any]
CALLS_KEPT = 10_000


class Node:
    """A message of type `x` goes to the method `on_x`. It gets the body, with the sender added as `src`."""

    def __init__(self) -> None:
        self.name = ""
        self.peers: list[str] = []  # all other nodes
        self.disk: Body = {}  # what `write` had stored when the node started
        self._last_id = 0
        self._calls: dict[int, Callable[[Body], None]] = {}
        self._timers: dict[str, tuple[int, Callable[[], None]]] = {}

    def start(self) -> None:
        """Runs at each start, as soon as `name`, `peers` and `disk` are known."""

    def send(self, dest: str, body: Body) -> None:
        _host.print({"src": self.name, "dest": dest, "body": body})

    def reply(self, request: Body, **members: Any) -> None:
        """The reply's type is the request's with `_ok`, unless you give another."""
        body = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
        self.send(request["src"], body | members)

    def call(self, dest: str, body: Body, on_reply: Callable[[Body], None]) -> None:
        """Sends a request and returns. `on_reply` runs for each reply: late, twice or never."""
        self._last_id += 1
        self._calls[self._last_id] = on_reply
        self._calls.pop(self._last_id - CALLS_KEPT, None)
        self.send(dest, body | {"msg_id": self._last_id})

    def set_timer(self, name: str, seconds: float, action: Callable[[], None]) -> None:
        """Runs `action` once. It replaces any timer of this name."""
        self._timers[name] = (_host.now_ms() + round(seconds * 1000), action)

    def cancel_timer(self, name: str) -> None:
        self._timers.pop(name, None)

    def every(self, seconds: float, action: Callable[[], None]) -> None:
        """For regular work. To wait for a deadline, use `set_timer`, which makes for much shorter traces."""
        def repeat() -> None:
            Node.set_timer(self, name, seconds, repeat)
            action()

        name = getattr(action, "__name__", "periodic")
        while name in self._timers:
            name += "'"
        Node.set_timer(self, name, seconds, repeat)

    def write(self, key: str, value: Any) -> None:
        """Stores any JSON, or deletes the key with None. A crash may lose it until `sync` has returned."""
        _host.write(key, value)

    def sync(self) -> None:
        _host.sync()

    def note(self, text: str) -> None:
        """Logs a line, which the player shows beside this node."""
        if _host.logs:
            print(text, file=sys.stderr, flush=True)

    def debug_state(self) -> Any:
        """What the player shows: by default, your attributes whose names do not start with an underscore."""
        hidden = ("name", "peers", "disk")
        return {key: value for key, value in vars(self).items() if key[0] != "_" and key not in hidden}

    def on_init(self, request: Body) -> None:
        self.name = request["node_id"]
        self.peers = [name for name in request["node_ids"] if name != self.name]
        self.disk = _host.load(request)
        # A reply can outlive a restart, and must not fit a request of the next life.
        self._last_id = random.getrandbits(40)
        self.start()
        self.reply(request, **({"virtual_time": True} if "seed" in request else {}))

    def run(self) -> None:
        pristine = copy.deepcopy(vars(self), {id(self): self})
        partial = b""
        while True:
            timer = self._next_timer()
            wait = max(self._timers[timer][0] - _host.now_ms(), 0) / 1000 if timer is not None else None
            if isinstance(_host, VirtualHost) or select.select([0], [], [], wait)[0]:
                data = os.read(0, 1 << 16)
                if not data:
                    return
                *lines, partial = (partial + data).split(b"\n")
                for message in map(json.loads, lines):
                    if "now" in message:
                        self._take_virtual_input(message, pristine)
                    else:
                        self._receive(message)
            if not isinstance(_host, VirtualHost):
                self._fire_timer()

    def _take_virtual_input(self, message: Body, pristine: Body) -> None:
        global _host
        body = message.get("body", {})
        if body.get("type") == "init":
            _host = VirtualHost(body)
            vars(self).clear()
            vars(self).update(copy.deepcopy(pristine, {id(self): self}))
        assert isinstance(_host, VirtualHost)
        _host.now = message["now"]
        if "timer" in message:
            self._fire_timer()
        else:
            self._receive(message)
        timer = self._next_timer()
        done: Body = {"done": True, "timer": None if timer is None else self._timers[timer][0]}
        if _host.logs:
            done.update(timer_name=timer, state=_as_json(self.debug_state()))
        _host.print(done)
        _host.flush()

    def _next_timer(self) -> Optional[str]:
        return min(self._timers, key=lambda name: self._timers[name][0]) if self._timers else None

    def _fire_timer(self) -> None:
        timer = self._next_timer()
        if timer is not None and self._timers[timer][0] <= _host.now_ms():
            self._timers.pop(timer)[1]()

    def _receive(self, message: Body) -> None:
        body = message["body"] | {"src": message["src"]}
        if "in_reply_to" not in body:
            getattr(self, "on_" + body["type"])(body)
        elif body["in_reply_to"] in self._calls:
            self._calls[body["in_reply_to"]](body)


class RealHost:
    """The disk is one file in the folder ORDEAL_DATA. Without that variable, nothing is stored."""

    logs = True

    def __init__(self) -> None:
        folder = os.environ.get("ORDEAL_DATA")
        self.file = os.path.join(folder, "disk.json") if folder else ""
        self.stored: Body = {}

    def now_ms(self) -> int:
        return int(time.monotonic() * 1000)

    def print(self, line: Body) -> None:
        print(json.dumps(line), flush=True)

    def load(self, init: Body) -> Body:
        if os.path.exists(self.file):
            with open(self.file) as file:
                self.stored = json.load(file)
        return copy.deepcopy(self.stored)

    def write(self, key: str, value: Any) -> None:
        self.stored[key] = json.loads(json.dumps(value))
        if value is None:
            del self.stored[key]

    def sync(self) -> None:
        if self.file:
            with open(self.file + ".new", "w") as file:
                file.write(json.dumps(self.stored))
                file.flush()
                os.fsync(file.fileno())
            os.replace(self.file + ".new", self.file)  # A kill leaves the old file or the new one.


class VirtualHost(RealHost):
    """One life of the node in virtual time. See virtual-time.md."""

    def __init__(self, init: Body) -> None:
        self.logs = init["debug"]
        self.now = 0
        self.lines: list[str] = []
        random.seed(init["seed"])
        time.monotonic = lambda: self.now / 1000

    def now_ms(self) -> int:
        return self.now

    def print(self, line: Body) -> None:
        self.lines.append(json.dumps(line) + "\n")

    def flush(self) -> None:
        sys.stdout.write("".join(self.lines))
        sys.stdout.flush()
        self.lines.clear()

    def load(self, init: Body) -> Body:
        return dict(init["disk"])

    def write(self, key: str, value: Any) -> None:
        self.print({"write": key, "value": value})

    def sync(self) -> None:
        self.print({"sync": True})


def _as_json(value: Any, depth: int = 8) -> Any:
    if value is None or isinstance(value, (bool, int, str)):
        return value
    if isinstance(value, float):
        return round(value, 3) if abs(value) < 1e300 else str(value)
    if depth == 0 or callable(value) or isinstance(value, Node):
        return "..."
    if isinstance(value, dict):
        return {str(key): _as_json(item, depth - 1) for key, item in value.items()}
    if isinstance(value, (list, tuple, set, frozenset)):
        items = [_as_json(item, depth - 1) for item in value]
        return items if isinstance(value, (list, tuple)) else sorted(items, key=str)
    is_plain = hasattr(value, "__dict__") and type(value).__str__ is object.__str__
    return _as_json(vars(value), depth - 1) if is_plain else str(value)


_host = RealHost()
