"""Asks one node about the members, or to change them.

Usage: admin.py list HOST | admin.py add|remove HOST MEMBER_HOST
"""
import sys
import time

from client import Json, call

TIMEOUT_S = 0.5


def ask(host: str, f: str, value: str | None = None) -> Json:
    answer = call(host, time.monotonic() + TIMEOUT_S, f, value=value)
    if answer["type"] != "ok":
        sys.exit(f"{host}: {answer['error']}")
    return answer


def main(command: str, host: str, member: str = "") -> None:
    if command == "list":
        print(*ask(host, "status")["members"] or sys.exit(f"{host} has not joined yet"))
    elif command == "add":
        ask(host, "add", ask(member, "status")["identity"])
    else:
        ask(host, "remove", member)


if __name__ == "__main__":
    main(*sys.argv[1:])
