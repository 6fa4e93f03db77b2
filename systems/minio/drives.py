"""A node that could be taken down for maintenance has reached all other drives."""
import http.client

from ordeal_clients import s3
from ordeal_clients.base import Op, Refused, seconds_of


class Client(s3.Client):
    CURL_LOGIN = "$MINIO_ROOT_USER:$MINIO_ROOT_PASSWORD"

    def on_ready(self, op: Op) -> None:
        for host in op["nodes"].values():
            connection = http.client.HTTPConnection(host, self.port, timeout=seconds_of(op))
            connection.request("GET", "/minio/health/cluster?maintenance=true")
            if (status := connection.getresponse().status) != 200:
                raise Refused(f"{host} has not reached all drives: {status}")
