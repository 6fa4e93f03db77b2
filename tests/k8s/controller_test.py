"""The controller works with the objects and the RBAC permissions of k8s/base.

Needs kubectl. A mock on loopback stands in for the API server. ORDEAL is the
path of the program under test.
"""
import base64
import http.server
import json
import os
import pathlib
import subprocess
import tempfile
import threading
import urllib.parse

import test_main
from overlays_test import Rendering, pod_of

STATEFUL_SET = "/apis/apps/v1/namespaces/team/statefulsets/ordeal"
SECRET = "/api/v1/namespaces/team/secrets/ordeal"


def role_allows(role, asked):
    resource = "/".join(
        filter(None, (asked["resource"], asked.get("subresource")))
    )
    return any(
        asked["group"] in rule["apiGroups"]
        and resource in rule["resources"]
        and asked["verb"] in rule["verbs"]
        and asked.get("name") in rule.get("resourceNames", [asked.get("name")])
        for rule in role["rules"]
    )


class ApiServer(http.server.BaseHTTPRequestHandler):
    """Grants the rights of the Role.

    It refuses to scale up, which ends the run before any pod is needed.
    """

    def answer(self):
        path = urllib.parse.urlparse(self.path).path
        body = json.loads(
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            or "null"
        )
        if self.command == "POST" and path.endswith(
            "/selfsubjectaccessreviews"
        ):
            asked = body["spec"]["resourceAttributes"]
            allowed = role_allows(self.server.objects["Role/ordeal"], asked)
            return 201, {"status": {"allowed": allowed}}
        if (self.command, path) == ("GET", STATEFUL_SET):
            return 200, self.server.objects["StatefulSet/ordeal"]
        if (self.command, path) == ("GET", "/api/v1/namespaces/team/pods"):
            return 200, {"metadata": {"resourceVersion": "1"}, "items": []}
        if self.command == "GET" and path.endswith("/networkpolicies"):
            return 200, {"items": []}
        self.server.changes.append((self.command, path, body))
        if (self.command, path) == ("PATCH", SECRET) or body == {
            "spec": {"replicas": 0}
        }:
            return 200, {}
        return 422, {"message": "the mock ends the run here"}

    def do_GET(self):
        status, body = self.answer()
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    do_POST = do_PATCH = do_PUT = do_DELETE = do_GET

    def log_message(self, *_):
        pass


class Base(Rendering):
    def setUp(self):
        super().setUp()
        self.objects = self.render("k8s/base")
        self.job = pod_of(self.objects["Job/ordeal"])
        self.nodes = pod_of(self.objects["StatefulSet/ordeal"])

    def run_job(self):
        """Returns the output of the Job's command and its write requests."""
        folder = self.enterContext(tempfile.TemporaryDirectory())
        server = self.enterContext(
            http.server.ThreadingHTTPServer(("127.0.0.1", 0), ApiServer)
        )
        server.objects, server.changes = self.objects, []
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.shutdown)
        url = f"http://127.0.0.1:{server.server_port}"
        config = pathlib.Path(folder, "kubeconfig")
        config.write_text(
            json.dumps(
                {
                    "current-context": "mock",
                    "contexts": [
                        {
                            "name": "mock",
                            "context": {
                                "cluster": "mock",
                                "user": "mock",
                                "namespace": "team",
                            },
                        }
                    ],
                    "clusters": [
                        {
                            "name": "mock",
                            "cluster": {"server": url},
                        }
                    ],
                    "users": [{"name": "mock", "user": {}}],
                }
            )
        )
        controller = self.job["containers"][0]
        arguments = [
            word.replace("=/store", f"={folder}/store")
            for word in controller["args"]
        ]
        finished = subprocess.run(
            [
                os.environ["ORDEAL"],
                *controller["command"][1:],
                *arguments,
                "--nodes=3",
                f"--kubeconfig={config}",
            ],
            capture_output=True,
            text=True,
            timeout=200,
        )
        return finished.stdout + finished.stderr, server.changes

    def test_the_controller_fills_the_secret_and_scales_the_stateful_set(self):
        output, changes = self.run_job()
        self.assertIn("the mock ends the run here", output)
        self.assertEqual(changes[0][:2], ("PATCH", SECRET))
        self.assertEqual(
            changes[1],
            ("PATCH", STATEFUL_SET + "/scale", {"spec": {"replicas": 3}}),
        )
        secret = {
            "/ordeal/bundle/" + key: base64.b64decode(text)
            for key, text in changes[0][2][0]["value"].items()
        }
        for container in self.nodes["initContainers"] + self.nodes["containers"]:
            mounts = tuple(
                mount["mountPath"] + "/" for mount in container["volumeMounts"]
            )
            for pod in "ordeal-0", "ordeal-1", "ordeal-2":
                orders = json.loads(
                    secret[container["command"][-1].replace("$(POD)", pod)]
                )
                self.assertEqual(
                    orders["command"][0], "ordeal-" + container["name"]
                )
                paths = [
                    word
                    for word in orders["command"] + [orders["wait_for"]]
                    if word.startswith("/")
                ]
                self.assertTrue(paths)
                self.assertEqual(
                    [path for path in paths if not path.startswith(mounts)], []
                )
        self.assertIn(
            b"ordeal-2.ordeal:", secret["/ordeal/bundle/ordeal-0.node"]
        )
        pod = self.objects["StatefulSet/ordeal"]["spec"]["template"]["metadata"]
        port = pod["annotations"]["prometheus.io/port"]
        self.assertIn(
            f':{port}"'.encode(), secret["/ordeal/bundle/ordeal-0.agent"]
        )

    def test_the_store_container_has_a_valid_command(self):
        command = [
            os.environ["ORDEAL"],
            *self.job["initContainers"][0]["command"][1:],
            "--not-a-flag",
        ]
        finished = subprocess.run(
            command, capture_output=True, text=True, timeout=100
        )
        self.assertIn(
            "argument was not expected: --not-a-flag\n", finished.stderr
        )


if __name__ == "__main__":
    test_main.main()
