"""The shipped overlays and a user's overlay render against k8s/.

Needs kubectl, but no cluster. ORDEAL is the path of the program under test.
"""
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

import test_main

HERE = pathlib.Path(__file__).resolve().parent
MANIFESTS = HERE.parents[1] / "k8s"
# The flag that each folder adds to the controller's command.
OVERLAYS = {
    "small": "--nodes=3",
    "large": "--nodes=7",
    "multipaxos": "--protocol=multipaxos",
    "crdt": "--protocol=crdt",
    "redlock": "--protocol=redlock",
}
COMPONENTS = {
    "three-nodes": "--nodes=3",
    "seven-nodes": "--nodes=7",
    "multipaxos": "--protocol=multipaxos",
    "crdt": "--protocol=crdt",
    "redlock": "--protocol=redlock",
    "no-volumes": "--env=k8s",
}


def pod_of(workload):
    return workload["spec"]["template"]["spec"]


def by_name(items):
    return {item["name"]: item for item in items}


@unittest.skipUnless(shutil.which("kubectl"), "kubectl is not installed")
class Rendering(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(
            self.enterContext(tempfile.TemporaryDirectory())
        )
        shutil.copytree(MANIFESTS, self.folder / "k8s")
        shutil.copytree(HERE / "user_overlay", self.folder / "user")

    def kubectl(self, *arguments, text=None):
        # Some builds of kubectl ask the server for its version first.
        # This address cannot be dialled.
        config = self.folder / "kubeconfig"
        config.write_text(
            json.dumps(
                {
                    "current-context": "none",
                    "contexts": [
                        {"name": "none", "context": {"cluster": "none"}}
                    ],
                    "clusters": [
                        {"name": "none", "cluster": {"server": "none://none"}}
                    ],
                }
            )
        )
        finished = subprocess.run(
            ["kubectl", *arguments],
            input=text,
            capture_output=True,
            text=True,
            timeout=100,
            env={
                **os.environ,
                "KUBECONFIG": str(config),
                "HOME": str(self.folder),
            },
        )
        self.assertEqual(finished.returncode, 0, finished.stderr)
        return finished.stdout

    def render(self, overlay):
        """Maps KIND/NAME to the object. `annotate` converts YAML to JSON."""
        text = self.kubectl("kustomize", self.folder / overlay)
        lines = self.kubectl(
            "annotate",
            "--local",
            "-f",
            "-",
            "-o",
            r'jsonpath={@}{"\n"}',
            "unused-",
            text=text,
        )
        return {
            f"{one['kind']}/{one['metadata']['name']}": one
            for one in map(json.loads, lines.splitlines())
        }


class Overlays(Rendering):
    def assert_controller(self, objects, *flags):
        """The controller gets these flags, and accepts its whole command."""
        controller = pod_of(objects["Job/ordeal"])["containers"][0]
        self.assertEqual(controller["name"], "controller")
        self.assertLessEqual(
            {"--statefulset=ordeal", "--store=/store", *flags},
            set(controller["args"]),
        )
        command = [
            os.environ["ORDEAL"],
            *controller["command"][1:],
            *controller["args"],
            "--not-a-flag",
        ]
        finished = subprocess.run(
            command, capture_output=True, text=True, timeout=100
        )
        self.assertIn(
            "argument was not expected: --not-a-flag\n", finished.stderr
        )

    def test_a_users_overlay(self):
        objects = self.render("user")
        self.assertLessEqual(
            {
                "Secret/ordeal",
                "Service/ordeal",
                "ServiceAccount/ordeal",
                "Role/ordeal",
                "RoleBinding/ordeal",
            },
            set(objects),
        )
        self.assert_controller(
            objects,
            "--nodes=7",
            "--protocol=multipaxos",
            "--plan=/plan/plan.yaml",
        )
        job, nodes = pod_of(objects["Job/ordeal"]), pod_of(
            objects["StatefulSet/ordeal"]
        )
        browse = objects["Pod/ordeal-browse"]["spec"]
        # A patch for a renamed container would add one without an image.
        for pod in job, nodes, browse:
            for container in pod["containers"] + pod.get("initContainers", []):
                self.assertEqual(
                    container.get("image"), "example/ordeal:1", container
                )
        self.assertEqual(
            by_name(nodes["initContainers"])["agent"]["resources"]["limits"][
                "memory"
            ],
            "128Mi",
        )
        self.assertEqual(
            by_name(nodes["containers"])["node"]["resources"]["limits"][
                "memory"
            ],
            "1Gi",
        )
        self.assertEqual(
            by_name(by_name(nodes["containers"])["node"]["volumeMounts"])[
                "data"
            ]["mountPath"],
            "/data",
        )
        claim = objects["StatefulSet/ordeal"]["spec"]["volumeClaimTemplates"][
            0
        ]
        self.assertEqual(
            (claim["metadata"]["name"], claim["spec"]["storageClassName"]),
            ("data", "fast"),
        )
        for pod in job, browse:
            self.assertEqual(
                by_name(pod["volumes"])["store"]["persistentVolumeClaim"][
                    "claimName"
                ],
                "ordeal-store",
            )
            self.assertEqual(
                by_name(pod["containers"][0]["volumeMounts"])["store"][
                    "mountPath"
                ],
                "/store",
            )

    def test_selectors_stay_because_kubernetes_cannot_change_them(self):
        nodes = self.render("k8s/base")["StatefulSet/ordeal"]["spec"]
        labels = {"app.kubernetes.io/component": "node", "app.kubernetes.io/name": "ordeal"}
        self.assertEqual(
            (nodes["selector"], nodes["serviceName"], nodes["podManagementPolicy"]),
            ({"matchLabels": labels}, "ordeal", "Parallel"),
        )

    def test_every_overlay(self):
        for name, flag in OVERLAYS.items():
            with self.subTest(name):
                self.assert_controller(
                    self.render("k8s/overlays/" + name), flag
                )

    def test_every_component(self):
        for name, flag in COMPONENTS.items():
            with self.subTest(name):
                overlay = {
                    "resources": ["../k8s/base"],
                    "components": ["../k8s/components/" + name],
                }
                (self.folder / "user/kustomization.yaml").write_text(
                    json.dumps(overlay)
                )
                objects = self.render("user")
                self.assert_controller(objects, flag)
                self.assertEqual(
                    "volumeClaimTemplates"
                    in objects["StatefulSet/ordeal"]["spec"],
                    name != "no-volumes",
                )


if __name__ == "__main__":
    test_main.main()
