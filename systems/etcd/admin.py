"""Administers etcd: list HOST, remove, add or is-out HOST HOSTS [once], and runs HOST PROGRAM."""
import itertools
import json
import subprocess
import sys
import time
import urllib.error
import urllib.request

OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))
PATIENCE_SECONDS = 20
action, host, *arguments = sys.argv[1:]
peer_url = f"http://{host}:2380"


def ask(address: str, path: str, **body: object) -> dict:
    with OPENER.open(f"http://{address}:2379/v3/{path}", json.dumps(body).encode(), 2) as reply:
        return json.load(reply)


def act(other: str) -> bool:
    """Through another member. It is safe to repeat after an error."""
    members = ask(other, "cluster/member/list")["members"]
    member = next((each for each in members if peer_url in each["peerURLs"]), None)
    if action == "is-out":  # A member has no name until it has started.
        return member is None or "name" not in member
    if action == "remove" and member:
        ask(other, "cluster/member/remove", ID=member["ID"])
    if action == "add" and not member:
        ask(other, "cluster/member/add", peerURLs=[peer_url])
    return True


if action == "list":
    print(*(member["peerURLs"][0] for member in ask(host, "cluster/member/list")["members"]))
    sys.exit()

if arguments[1:] == ["once"]:
    try:
        sys.exit(not act(arguments[0]))
    except urllib.error.HTTPError as refusal:
        sys.exit(refusal.read().decode())

if action == "runs":
    wanted = subprocess.run([*arguments, "--version"], capture_output=True, text=True).stdout.split()[2]
    sys.exit(ask(host, "maintenance/status")["version"] != wanted)

deadline = time.monotonic() + PATIENCE_SECONDS
# etcd refuses a change until all members have been connected for five seconds.
for other in itertools.cycle(each for each in arguments[0].split(",") if each != host):
    try:
        sys.exit(not act(other))
    except OSError as problem:
        if time.monotonic() > deadline:
            print(f"{action} failed at {other}: {problem}")
            break
        time.sleep(0.5)
sys.exit(2)
