"""What the programs of a generated system share: its settings, its notes, and requests over TCP."""
import json
import os
import socket
import time

with open(os.path.join(os.path.dirname(os.path.abspath(__file__)), "settings.json")) as settings_file:
    SETTINGS = json.load(settings_file)
PORT = 7070
# The notes are outside the data folders, so no fault touches them.
NOTES = os.open(SETTINGS["outside"] + "/notes.jsonl", os.O_WRONLY | os.O_APPEND | os.O_CREAT)


def line_of(record):
    """The first newline ends a line that a killed writer left unfinished."""
    return b"\n" + json.dumps(record).encode() + b"\n"


def note(what, **members):
    os.write(NOTES, line_of({"what": what, "at": time.monotonic(), **members}))


def ok(value=None):
    return {"type": "ok", "value": value}


def fail(error):
    return {"type": "fail", "error": error}


def keys_of(op):
    return [step[1] for step in op["value"]] if op["f"] == "txn" else [op.get("key") or "ordeal-probe"]


def is_in_history(op):
    return not any("try-" in key or "ordeal-probe" in key for key in keys_of(op))


def ask(host, request, seconds):
    deadline = time.monotonic() + seconds
    with socket.socket() as connection:
        try:
            connection.settimeout(max(seconds, 0.001))
            connection.connect((host, PORT))
        except OSError as error:
            return fail(f"cannot connect: {error}")
        try:
            connection.settimeout(max(deadline - time.monotonic(), 0.001))
            connection.sendall(json.dumps(request).encode() + b"\n")
            return json.loads(connection.makefile("rb").readline())
        except (OSError, ValueError) as error:
            return {"type": "info", "error": str(error)}
