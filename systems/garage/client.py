"""Uses Garage's S3 API. A set is a prefix with an object for each element. A register is an object."""
import hashlib
import hmac
import http.client
import json
import re
import sys
import time
from typing import Any, Optional

import admin

# Garage keeps an object of up to 3,072 bytes in its metadata, and a larger one in a block.
REGISTER_BYTES = 4000


def signed(host: str, method: str, path: str, query: str, body: str) -> dict[str, str]:
    """The headers of AWS's Signature Version 4."""
    now, digest = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256(body.encode()).hexdigest()
    headers = {"host": host + ":3900", "x-amz-content-sha256": digest, "x-amz-date": now}
    names, scope = ";".join(headers), f"{now[:8]}/test/s3/aws4_request"
    lines = [method, path, query, *(f"{name}:{text}" for name, text in headers.items()), "", names, digest]
    request = hashlib.sha256("\n".join(lines).encode()).hexdigest()
    key = ("AWS4" + admin.SECRET).encode()
    for part in *scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{request}":
        key = hmac.digest(key, part.encode(), "sha256")
    credentials = f"Credential={admin.KEY}/{scope},SignedHeaders={names},Signature={key.hex()}"
    return {**headers, "Authorization": "AWS4-HMAC-SHA256 " + credentials}


def s3(op: dict, method: str, path: str, query: str = "", body: str = "") -> Optional[str]:
    """None: there is no such object."""
    host = op["nodes"][op["node"]]
    status, text = admin.send(host, 3900, method, path + (query and "?" + query), body,
                              signed(host, method, path, query, body), op["timeout_ms"] / 1000)
    if status == 404 and "<Code>NoSuchKey</Code>" in text:
        return None
    # A write without a quorum gets 503, and still spreads from the nodes that it has reached.
    if status not in (200, 204):
        raise RuntimeError(" ".join([str(status), *re.findall("<Message>(.{0,200}?)</Message>", text, re.S)]))
    return text


def read_set(op: dict) -> list[int]:
    listing = s3(op, "GET", "/test", f"list-type=2&prefix={op['key']}%2F") or ""
    if "<IsTruncated>false</IsTruncated>" not in listing:
        raise RuntimeError("the listing is incomplete. Lower elements_per_key to 1000")
    return [int(number) for number in re.findall(r"/(\d+)</Key>", listing)]


def run(op: dict) -> Any:
    f, path, value = op["f"], f"/test/{op.get('key')}", op.get("value")
    if op.get("final"):
        admin.sync_tables(op["nodes"][op["node"]])
    if f == "setup":
        admin.set_up(op["nodes"][op["node"]], op["nodes"])
    elif f == "ready":
        for node in op["nodes"]:
            s3({**op, "node": node}, "PUT", "/test/ready", body="x")
    elif f == "add":
        s3(op, "PUT", f"{path}/{value}", body="x")
    elif f == "write" and value is None:
        s3(op, "DELETE", path)
    elif f == "write":
        s3(op, "PUT", path, body=str(value).ljust(REGISTER_BYTES))
    elif f == "read" and op["workload"] == "set":
        return read_set(op)
    elif f == "read":
        text = s3(op, "GET", path)
        return None if text is None else int(text)
    else:
        raise NotImplementedError("unsupported")
    return value


for line in sys.stdin:
    request = json.loads(line)
    try:
        answer = {"type": "ok", "value": run(request)}
    except (ConnectionRefusedError, NotImplementedError) as refusal:
        answer = {"type": "fail", "error": str(refusal)}
    except (OSError, http.client.HTTPException, RuntimeError, ValueError, KeyError) as problem:
        answer = {"type": "info", "error": str(problem)}
    print(json.dumps({"id": request["id"], "calls": admin.calls, **answer}), flush=True)
    admin.calls.clear()
