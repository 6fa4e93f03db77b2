"""The replicated state: registers, sets, and the client sessions that make a repeated write count once.

A session is named after the index of the entry that opened it. It holds the number and the answer of its
latest write. It expires by the leader's timestamps in the log, so all nodes agree on when.
See Ongaro's dissertation, section 6.3.
"""
import json
from copy import copy
from typing import Any

from storage import Storage

Message = dict[str, Any]
SESSION_S = 10


class State:
    def __init__(self, storage: Storage, snapshot: str | None = None) -> None:
        self.storage, self.bugs = storage, storage.bugs
        stored = json.loads(snapshot or storage.snapshot)
        self.values: dict[str, Any] = stored.get("values", {})
        self.sessions: dict[str, Message] = stored.get("sessions", {})
        self.executed: dict[str, Message] = {}  # The first answer to each write. It serves only as evidence.

    def dump(self) -> str:
        return json.dumps({"values": self.values, "sessions": self.sessions})

    def has_seen(self, command: Message) -> bool:
        session = self.sessions.get(command["session"])
        return session is not None and command["number"] <= session["number"]

    def apply(self, index: int, command: Message) -> Message:
        self.sessions = {name: session for name, session in self.sessions.items()
                         if command["time"] < session["time"] + SESSION_S}
        if command["f"] == "open":
            self.sessions[str(index)] = {"number": 0, "time": command["time"]}
            return {"type": "ok", "session": str(index)}
        session = self.sessions.get(command["session"])
        if session is None:
            return {"type": "fail", "error": "no_session"}
        if command["number"] > session["number"]:
            answer = self._execute(command, suspect="expired-session")
            session.update(number=command["number"], answer=answer, index=index, time=command["time"])
            return answer
        if command.get("is_new"):
            return self._execute(command, suspect="inherited-retry")
        if command["number"] == session["number"]:
            return self._recall(command, session)
        if "late-request" in self.bugs:
            return self._execute(command, suspect="late-request")
        return {"type": "info", "error": "superseded"}

    def _recall(self, command: Message, session: Message) -> Message:
        answer: Message = session["answer"]
        # With the bug, a snapshot discards the answers along with the log that it replaces.
        if "forgotten-answer" in self.bugs and session["index"] <= self.storage.snapshot_index:
            self.executed[command["id"]] = answer
            return self._execute(command, suspect="forgotten-answer")
        return answer

    def _execute(self, command: Message, suspect: str) -> Message:
        """`suspect` is the bug to blame if the write has run before, and running it again matters."""
        key, before = command["key"], copy(self.values.get(command["key"]))
        answer = self._change(command["f"], key, command["value"])
        if first := self.executed.get(command["id"]):
            if self.values.get(key) != before or (answer != first and suspect != "late-request"):
                self.bugs.record_damage(suspect)
        elif self.bugs.names:
            self.executed[command["id"]] = answer
        return answer

    def _change(self, f: str, key: str, value: Any) -> Message:
        if f == "add":
            self.values.setdefault(key, []).append(value)
        elif f == "write":
            self.values[key] = value
        elif self.values.get(key) == value[0]:
            self.values[key] = value[1]
        else:
            return {"type": "fail", "error": "mismatch"}
        return {"type": "ok"}
