"""Vault starts sealed, so this does the operator's work.

`init IP KEYS` initialises the cluster. `keep IP KEYS PAUSE` unseals a node whenever it is sealed.
"""
import contextlib
import http.client
import json
import pathlib
import sys
import time

from api import call

LOOK_EVERY = 0.3


def init(ip: str, keys: pathlib.Path) -> None:
    if keys.exists():
        return
    status, reply = call(ip, "PUT", "sys/init", {"secret_shares": 1, "secret_threshold": 1}, seconds=60)
    if status != 200:
        sys.exit(f"{status} {reply}")
    keys.with_suffix(".new").write_text(json.dumps(reply))
    keys.with_suffix(".new").rename(keys)


def keep_unsealed(ip: str, keys: pathlib.Path, pause: float) -> None:
    while True:
        wait = LOOK_EVERY
        with contextlib.suppress(OSError, http.client.HTTPException, KeyError, ValueError):
            if call(ip, "GET", "sys/seal-status")[1]["sealed"]:
                key = json.loads(keys.read_text())["keys"][0]
                # A joining node accepts the key, and stays sealed until it has the leader's data.
                if call(ip, "PUT", "sys/unseal", {"key": key}, seconds=30)[1]["sealed"]:
                    wait = pause
        time.sleep(wait)


if sys.argv[1] == "init":
    init(sys.argv[2], pathlib.Path(sys.argv[3]))
else:
    keep_unsealed(sys.argv[2], pathlib.Path(sys.argv[3]), float(sys.argv[4]))
