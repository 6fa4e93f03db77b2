"""The example shop from its chart. Run it in `with k8s`, with the program in the variable ORDEAL."""

import json
import shutil
import subprocess
import tempfile

import test_main
from projects_test import BRIEF, SERVER
from shop import NO_FAULTS, ORDEAL, ROOT, LongShop, Shop, shell, wait_for

IMAGE = "k8s-lab.local/ordeal:test"
OWN = ("kubectl", "--namespace=own")
ORDERS = ("exec", "db-0", "--", "psql", "-U", "postgres", "-c", "table orders")


def setUpModule():
    with tempfile.TemporaryDirectory() as folder:
        archive = f"{folder}/ordeal.tar"
        shell(ORDEAL, "image", "--tag", IMAGE, "--output", archive)
        shell("bash", "-c", 'source "$0" && load_image "$1"', ROOT / "tests/k8s/lab/lab.sh", archive)


class Long(LongShop, Shop):
    source = "chart"
    flags = ["--image", IMAGE]
    database = "db-0"  # The pods of a StatefulSet count from 0.

    def leftovers(self):
        def names(kind):
            return shell("kubectl", "get", kind, "--no-headers", "--output=wide").splitlines()
        wait_for(lambda: not any("Terminating" in line for line in names("namespaces")), "a namespace to go")
        return [line for line in names("namespaces") if line.startswith("ordeal-")]

    def set_mode(self, mode):
        (self.folder / "chart/values.yaml").write_text(f"mode: {mode}\n")

    def outside_address(self):
        return "10.231.0.254"

    def load_image(self, archive):
        shell("bash", "-c", 'source "$1" && load_image "$2"', "-", ROOT / "tests/k8s/lab/lab.sh", archive)

    def add_caller(self, script, image="shop.local/shop:1"):
        container = f"{{name: caller, image: '{image}', command: [sh, -c, '{script}']}}"
        (self.folder / "chart/templates/caller.yaml").write_text(
            "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: caller}\n"
            "spec:\n  selector: {matchLabels: {app: caller}}\n"
            f"  template: {{metadata: {{labels: {{app: caller}}}}, spec: {{containers: [{container}]}}}}\n")

    def start_own_copy(self):
        self.addCleanup(shell, "kubectl", "delete", "namespace", "own")
        shell("helm", "install", "shop", "chart", "--namespace=own", "--create-namespace", "--wait",
              cwd=self.folder)
        wait_for(lambda: subprocess.run([*OWN, *ORDERS], capture_output=True).returncode == 0, "the table")
        return ["-l", "app.kubernetes.io/instance=shop", "--namespace=own"]

    def own_copy_state(self):
        columns = "--output=custom-columns=:metadata.uid,:status.containerStatuses[*].containerID"
        return shell(*OWN, "get", "pods,persistentvolumeclaims", columns), shell(*OWN, *ORDERS)

    def test_copy_leaves_the_namespace_and_the_claim_that_the_project_states(self):
        def named(kind, name, **rest):
            return {"apiVersion": "apps/v1" if kind == "Deployment" else "v1", "kind": kind,
                    "metadata": {"name": name, "namespace": "own"}, **rest}

        def served(name, script, **pod):
            container = {"name": name, "image": "shop.local/shop:1",
                         "env": [{"name": "SERVER", "value": SERVER}],
                         "command": ["sh", "-ec", f'{script} exec python3 -c "$SERVER"'],
                         "volumeMounts": [{"name": "data", "mountPath": "/data"}] if pod else []}
            labels = {"app": name}
            template = {"metadata": {"labels": labels}, "spec": {"containers": [container], **pod}}
            return [named("Service", name, spec={"selector": labels, "ports": [{"port": 8080}]}),
                    named("Deployment", name,
                          spec={"selector": {"matchLabels": labels}, "template": template})]

        def apply(*objects):
            shell("kubectl", "apply", "--filename=-", input=json.dumps({"apiVersion": "v1", "kind": "List",
                                                                        "items": objects}))

        def own_state():
            return (shell(*OWN, "get", "deployments,services,persistentvolumeclaims",
                          "--output=custom-columns=:metadata.uid,:metadata.generation"),
                    shell(*OWN, "exec", "deploy/web", "--", "sh", "-c", "ls /data; cat /data/rows"))

        volumes = [{"name": "data", "persistentVolumeClaim": {"claimName": "kept"}}]
        shell("kubectl", "create", "namespace", "own")
        self.addCleanup(shell, "kubectl", "delete", "namespace", "own")
        apply(named("PersistentVolumeClaim", "kept",
                    spec={"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}),
              *served("web", "echo mine > /data/rows;", volumes=volumes, terminationGracePeriodSeconds=0))
        shell(*OWN, "rollout", "status", "deploy/web")
        before = own_state()
        script = ("test ! -e /data/rows; echo copy > /data/rows; (wget -q pay.test || true) & "
                  "CALLS='http://rows.own.svc:8080 http://api.mail.test:8080'")
        objects = [{"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": "own"}},
                   *served("web", script, volumes=volumes), *served("rows", ""), *served("mail", "")]
        (self.folder / "app.json").write_text(json.dumps({"kind": "List", "items": objects}))
        shutil.rmtree(self.system.parent)
        self.ordeal(0, "init", "shop", "--from", "app.json")
        self.system.write_text(self.system.read_text() + "stand_ins: {mail: api.mail.test}\n")
        said = " ".join(self.run_shop(0, BRIEF).split())
        self.assertIn("tried to reach: pay.test (web)", said)
        self.assertEqual(self.components()["web"]["connects_to"], ["mail", "rows"])
        self.assertEqual(own_state(), before)
        self.assertEqual(before[1], "rows\nmine\n")

    def test_a_search_in_two_pods_outlives_one(self):
        self.use_orders_client()
        command = [ORDEAL, "search", "--system", "shop", "--for", "8m", "--env", "k8s", "--parallel", "2",
                   "--image", IMAGE, "--client-image", "shop.local/shop:1", "--requests", "cpu=20m"]
        with subprocess.Popen(command, cwd=self.folder, text=True, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as search:
            try:
                records = "store/search/*/*/runs/*.json"
                wait_for(lambda: search.poll() is not None or list(self.folder.glob(records)), "a record")
                shell("kubectl", "delete", "pod", "--selector=batch.kubernetes.io/job-completion-index=0",
                      "--wait=false")
                said = search.communicate(timeout=1500)[0]
            finally:
                search.kill()
        print(said)
        self.assertEqual(search.returncode, 1, said)
        self.assertRegex(said, r"(?m)^\d\. .* to a lost write")
        self.assertEqual(len(list(self.folder.glob("store/search/*/*/report.html"))), 1)
        self.assertEqual(self.leftovers(), [])

    def test_marks_are_counted_in_the_database(self):
        with self.system.open("a") as system:
            system.write('commands:\n  write: curl -fsS -X POST "$URL/orders/$MARK/1"\n')
        self.assertIn("acknowledged writes left 1 in orders", self.run_shop(0, NO_FAULTS))

    def test_delete_pod_needs_no_agent(self):
        attach = self.start_own_copy()
        shell("kubectl", "label", "namespace", "own", "pod-security.kubernetes.io/enforce=baseline")
        self.flags = attach
        self.run_shop(0, "version: 1\ntime_limit: 20s\n"
                         "faults: {events: [{at: 2s, for: 1s, fault: delete-pod, target: web-1}]}\n")
        self.assertNotIn("ephemeralContainers", shell(*OWN, "get", "pods", "--output=json"))


if __name__ == "__main__":
    test_main.main()
