"""The client of S3's API. A register is an object, and a set is a prefix with an object for each element."""
import contextlib
import hashlib
import hmac
import http.client
import re
import shlex
import time
from typing import Optional
from urllib.parse import quote

from . import base
from .base import Op, Refused, ServerError, connecting, seconds_of


def texts_in(document: str, tag: str) -> list[str]:
    return re.findall(f"<{tag}>(.*?)</{tag}>", document, re.S)


class Client(base.Client):
    PORT = 9000
    # It has no FAILURES. A write without a quorum gets 503, and still spreads from the nodes that it reached.
    LOGIN_ERRORS = ("InvalidAccessKeyId", "SignatureDoesNotMatch", "AccessDenied", "InvalidBucketName",
                    "AuthorizationHeaderMalformed", "BucketAlreadyExists")
    SETTINGS = {"region": "us-east-1", "object_bytes": 0}
    CURL_LOGIN = "$AWS_ACCESS_KEY_ID:$AWS_SECRET_ACCESS_KEY"

    def signed(self, host: str, method: str, path: str, query: str, body: str) -> dict[str, str]:
        """The headers of AWS's Signature Version 4."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        digest = hashlib.sha256(body.encode()).hexdigest()
        headers = {"host": f"{host}:{self.port}", "x-amz-content-sha256": digest, "x-amz-date": now}
        names, scope = ";".join(headers), f"{now[:8]}/{self.settings['region']}/s3/aws4_request"
        lines = [method, path, query, *(f"{name}:{text}" for name, text in headers.items()), ""]
        request = hashlib.sha256("\n".join([*lines, names, digest]).encode()).hexdigest()
        key = ("AWS4" + self.password).encode()
        for part in *scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{request}":
            key = hmac.digest(key, part.encode(), "sha256")
        signature = f"Credential={self.user}/{scope},SignedHeaders={names},Signature={key.hex()}"
        return {**headers, "Authorization": "AWS4-HMAC-SHA256 " + signature}

    def ask(self, op: Op, method: str, name: str = "", query: str = "", body: str = "") -> str:
        """Without the name of an object, the request is for the bucket."""
        host = op["nodes"][op["node"]]
        path = "/" + quote(self.database or "ordeal", safe="") + (name and "/" + quote(name))
        target = path + (query and "?" + query)
        with contextlib.closing(http.client.HTTPConnection(host, self.port, timeout=seconds_of(op))) as link:
            with connecting():
                link.connect()
            words = ["--aws-sigv4", f"aws:amz:{self.settings['region']}:s3", "-H",
                     "x-amz-content-sha256:UNSIGNED-PAYLOAD", "-X", method,
                     f"http://{host}:{self.port}{target}", *(["-d", body.strip()] if body else [])]
            self.calls.append({"command": f'curl -sS -m 9 -u "{self.CURL_LOGIN}" {shlex.join(words)}'})
            link.request(method, target, body, self.signed(host, method, path, query, body))
            response = link.getresponse()
            text = response.read().decode()
        self.note_reply(f"{response.status} {text.strip()}")
        if response.status not in (200, 204):
            code = "".join(texts_in(text, "Code")[:1])
            raise ServerError(code, " ".join([str(response.status), code, *texts_in(text, "Message")[:1]]))
        return text

    def on_setup(self, op: Op) -> None:
        # To create a bucket that exists needs a further permission, and may reset who has access to it.
        with contextlib.suppress(ServerError):
            self.ask(op, "HEAD")
            return
        try:
            self.ask(op, "PUT")
        except ServerError as error:
            if error.code != "BucketAlreadyOwnedByYou":
                raise

    def on_ready(self, op: Op) -> None:
        for node in op.get("entries", op["nodes"]):
            self.ask({**op, "node": node}, "PUT", "ordeal-ready", body="x")

    def on_read(self, op: Op) -> Optional[int]:
        try:
            return int(self.ask(op, "GET", f"ordeal-{op['key']}"))
        except ServerError as error:
            if error.code != "NoSuchKey":
                raise
        return None

    def on_write(self, op: Op) -> None:
        if op["value"] is None:
            self.ask(op, "DELETE", f"ordeal-{op['key']}")
        else:
            body = str(op["value"]).ljust(self.settings["object_bytes"])
            self.ask(op, "PUT", f"ordeal-{op['key']}", body=body)

    def on_set_add(self, op: Op) -> None:
        self.ask(op, "PUT", f"ordeal-{op['key']}/{op['value']}", body="x")

    def on_set_read(self, op: Op) -> list[int]:
        prefix = quote(f"ordeal-{op['key']}/", safe="")
        listing = self.ask(op, "GET", query=f"list-type=2&prefix={prefix}")
        if texts_in(listing, "IsTruncated") != ["false"]:
            raise Refused("the listing is incomplete. Lower elements_per_key to 1000")
        return [int(name.rpartition("/")[2]) for name in texts_in(listing, "Key")]
