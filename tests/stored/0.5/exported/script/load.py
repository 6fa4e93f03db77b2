"""Sends the run's operations again at their times, and then says whether the bug showed.

reproduce.sh starts it in /mnt. load.json names the client program and the symptom to look for.
"""
from __future__ import annotations

import contextlib
import json
import math
import os
import queue
import secrets
import select
import subprocess
import sys
import threading
import time
from collections import deque
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from typing import Any, Callable, NoReturn

import symptoms
from symptoms import Op

HERE = Path(__file__).resolve().parent
SETTINGS = json.loads((HERE / "load.json").read_text())
NODES: dict[str, str] = SETTINGS["nodes"]
TIMEOUT = SETTINGS["timeout_ms"] / 1000
ENVIRONMENT = {**os.environ, **SETTINGS["environment"], "PYTHONUNBUFFERED": "1"}
NOT_SHOWN, SHOWN, CANNOT_TELL = 0, 10, 125
history: list[Op] = []


class Client:
    """A client program, which reads one operation a line and prints its outcome."""

    def __init__(self, number: int) -> None:
        self.number = number
        self.failures = 0
        self.program: subprocess.Popen[bytes] | None = None

    def ask(self, op: Op, timeout: float = TIMEOUT) -> Op:
        request = {"id": 1, "key": None, "value": None, "process": self.number, "nodes": NODES,
                   "workload": SETTINGS["workload"], "timeout_ms": int(timeout * 1000), **op}
        request.pop("at_ms", None)
        began = time.monotonic()
        answer = self.perform(request, timeout)
        if answer.get("type") == "info":
            self.number += 1000
        return {**op, "began": began, "ended": time.monotonic(), "type": answer.get("type"),
                "node": answer.get("node") or op["node"], "error": answer.get("error"),
                "result": symptoms.with_numbers(answer.get("value"))}

    def perform(self, request: Op, timeout: float) -> Op:
        if self.program is None:
            timeout += SETTINGS["start_ms"] / 1000  # Many programs may start at once.
            self.program = subprocess.Popen(SETTINGS["client"], cwd="system", env=ENVIRONMENT,
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.program.stdin and self.program.stdout
        try:
            os.write(self.program.stdin.fileno(), json.dumps(request).encode() + b"\n")
            if not select.select([self.program.stdout], [], [], timeout + 6)[0]:
                raise TimeoutError("no answer")
            return dict(json.loads(self.program.stdout.readline()))
        except (OSError, ValueError, TypeError) as error:
            self.program.kill()
            self.program = None
            self.failures += 1
            return {"type": "info", "error": f"the client program failed: {error}"}


class Commands(Client):
    """The commands `setup`, `write` and `read`, in place of a client program."""
    probe = ""

    def run(self, name: str, node: str, mark: str) -> subprocess.CompletedProcess[bytes]:
        variables = {f"{each.upper()}_ADDRESS": address for each, address in NODES.items()}
        variables.update(MARK=mark, ADDRESS=NODES[node], URL=SETTINGS["url"].replace("ADDRESS", NODES[node]))
        return subprocess.run(["timeout", str(TIMEOUT), *SETTINGS["commands"].get(name, ["true"])],
                              cwd="system", env={**ENVIRONMENT, **variables}, input=b"", capture_output=True)

    def read(self, node: str) -> Op:
        """A new write shows that `read` works again, and how often it prints a mark."""
        def count(mark: str) -> int:
            return self.run("read", node, mark).stdout.lower().count(mark.encode())

        if not self.probe:
            self.run("setup", node, secrets.token_hex(7))
            mark = secrets.token_hex(7)
            self.probe = mark if self.run("write", node, mark).returncode == 0 else ""
        echoes = count(secrets.token_hex(7))
        once = count(self.probe) - echoes if self.probe else 0
        if once <= 0:
            return {"type": "info", "error": "a new write cannot be read"}
        marks = [op["value"] for op in history if op["f"] == "write" and op["value"]]
        return {"type": "ok", "value": [each for each in marks for _ in range(echoes, count(each), once)]}

    def perform(self, request: Op, timeout: float) -> Op:
        if request["f"] == "read":
            return self.read(request["node"])
        if request["f"] not in ("setup", "write"):
            return {"type": "fail", "error": "unsupported"}
        done = self.run(request["f"], request["node"], request["value"] or secrets.token_hex(7))
        return {"type": "info" if done.returncode else "ok", "error": done.stderr.decode(errors="replace")}


def end(code: int, words: str) -> NoReturn:
    Path("answers.jsonl").write_text("".join(json.dumps(op) + "\n" for op in list(history)))
    print(f"RESULT: {words}.", flush=True)
    os._exit(code)  # Other threads may still wait for an answer.


def lasting(problem: Callable[[], str], milliseconds: int) -> str:
    """The problem, if a look that begins after this long still finds it."""
    limit = time.monotonic() + milliseconds / 1000
    while True:
        is_last = time.monotonic() > limit
        found = problem()
        if is_last or not found:
            return found
        time.sleep(0.3)


def set_up(client: Client) -> None:
    def refusal(op: Op, nodes: list[str]) -> str:
        if exited := symptoms.crash(None):
            end(CANNOT_TELL, f"cannot tell, because {exited} before the load. See its log")
        for node in nodes:
            answer = client.ask({**op, "node": node}, max(TIMEOUT, 10))
            if symptoms.is_served(answer) or answer["error"] == "unsupported":
                return ""
        return f"{op['f']} failed with {answer['error']!r}"

    steps = [({"f": f}, list(NODES)) for f in SETTINGS["set_up"]]
    for op, nodes in steps + [(op, [op["node"]]) for op in SETTINGS["pings"]]:
        if problem := lasting(lambda: refusal(op, nodes), SETTINGS["start_ms"]):
            # Which nodes serve may depend on the leader.
            if refusal(op, list(NODES)):
                end(CANNOT_TELL, f"cannot tell, because the system did not start: {problem}")


def watch_leader(client: Client) -> None:
    while True:
        terms = {node: client.ask({"f": "status", "node": node}, 0.5)["result"] for node in NODES}
        leaders = [(term, node) for node, term in terms.items() if isinstance(term, int)]
        Path("leader.new").write_text(max(leaders)[1] if leaders else "")
        os.replace("leader.new", "leader")
        time.sleep(0.3)


class Load:
    """Its clock is that of the run, in seconds. The function `at` of cluster.sh moves it."""

    def __init__(self, clients: list[Client]) -> None:
        self.operations = deque(map(json.loads, (HERE / "operations.jsonl").read_text().splitlines()))
        self.pool = ThreadPoolExecutor(len(clients))
        self.sent: list[Future[None]] = []
        self.idle: queue.Queue[Client] = queue.Queue()
        self.origin = 0.0
        self.first_fault = math.inf
        # This starts their programs.
        list(self.pool.map(lambda client: client.ask({"f": "status", "node": "n1"}), clients))
        for client in clients:
            self.idle.put(client)

    def left_until(self, moment: float) -> float:
        return max(self.origin + moment - time.monotonic(), 0)

    def send(self, op: Op, client: Client) -> None:
        history.append(client.ask(op))
        self.idle.put(client)

    def advance(self, until: float) -> None:
        """It stops early when the script says its next line."""
        while self.operations and (at := self.operations[0]["at_ms"] / 1000) < until:
            if select.select([sys.stdin], [], [], self.left_until(at))[0]:
                return
            op = self.operations.popleft()
            # A fault may keep all clients waiting, which must not delay its heal.
            patience = None if self.first_fault == math.inf else self.left_until(min(at + 1, until))
            with contextlib.suppress(queue.Empty):
                self.sent.append(self.pool.submit(self.send, op, self.idle.get(timeout=patience)))

    def play(self) -> None:
        reached = 0.0
        os.write(3, b"\n")
        while True:
            line = input()
            self.origin = time.monotonic() - reached
            if line == "end":
                break
            reached, hold = (int(word) / 1000 for word in line.split())
            self.advance(reached)
            time.sleep(self.left_until(reached))
            self.origin = time.monotonic() - reached
            self.first_fault = min(self.first_fault, time.monotonic())
            os.write(3, b"\n")
            self.advance(hold)
        self.advance(math.inf)
        for future in self.sent:
            future.result()


def read_finally(client: Client, check: Callable[[list[Op]], str]) -> str:
    """Reads each key at each node, until the check passes or the time to recover is over."""
    is_list = SETTINGS["workload"] == "list-append"
    keys = {op["key"] for op in symptoms.single_steps(history)}
    unread = "cannot tell, because some keys could not be read in the end"

    def read(key: Any, node: str) -> Op:
        op: Op = {"f": "txn", "value": [["r", key, None]]} if is_list else {"f": "read", "key": key}
        return client.ask({**op, "node": node, "final": True})

    def problem() -> str:
        history[:] = [op for op in history if "final" not in op]
        history.extend([read(key, node) for key in keys for node in SETTINGS["serving"]])
        steps = symptoms.single_steps(history)
        missed = keys - {op["key"] for op in symptoms.reads(steps) if "final" in op}
        return check(steps) or (unread if missed else "")

    found = check(symptoms.single_steps(history)) or lasting(problem, SETTINGS["recovery_ms"])
    return end(CANNOT_TELL, unread) if found == unread else found


def look_for_outage(client: Client, baseline: list[Op], is_total: bool) -> str:
    if not baseline:
        end(CANNOT_TELL, "cannot tell, because nothing was served before the first fault")
    samples = {(op["f"], op["node"]): {name: op[name] for name in ("f", "key", "value")} for op in baseline}

    def problem() -> str:
        client.failures = 0
        after = [client.ask({**op, "node": node}) for op in samples.values() for node in SETTINGS["serving"]]
        return symptoms.outage(baseline, after, is_total)

    found = lasting(problem, SETTINGS["recovery_ms"])
    if found and client.failures:
        end(CANNOT_TELL, "cannot tell, because the client program failed")
    return found


def look(client: Client, baseline: list[Op]) -> str:
    symptom = SETTINGS["symptom"]
    if symptom == "crash":
        lasting(lambda: "" if symptoms.crash(SETTINGS["exit_code"]) else "no crash yet", 3000)
        return symptoms.crash(SETTINGS["exit_code"])
    if symptom in ("outage", "partial-outage"):
        return look_for_outage(client, baseline, is_total=symptom == "outage")
    if symptom == "repeated-id":
        return symptoms.repeated_id(history)
    if symptom not in symptoms.OF_DATA:
        end(CANNOT_TELL, "cannot tell, because the script has no check for this anomaly. See answers.jsonl")
    return read_finally(client, symptoms.OF_DATA[symptom])


def main() -> None:
    kind = Commands if SETTINGS["commands"] else Client
    examiner, watcher, *clients = [kind(number) for number in range(SETTINGS["clients"] + 2)]
    set_up(examiner)
    if SETTINGS["has_leader"]:
        threading.Thread(target=watch_leader, args=[watcher], daemon=True).start()
    load = Load(clients)
    load.play()
    served = [op for op in history if symptoms.is_served(op)]
    print(f"{len(served)} of {len(history)} operations were served.", flush=True)
    if found := look(examiner, [op for op in served if op["ended"] < load.first_fault]):
        end(SHOWN, f"the bug showed: {found}")
    if not served:
        end(CANNOT_TELL, "cannot tell, because no operation was served")
    end(NOT_SHOWN, "the bug did not show")


if __name__ == "__main__":
    main()
