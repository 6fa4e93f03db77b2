"""Each program exports the metrics of metric_names.txt, with their types and labels."""
import contextlib
import json
import pathlib
import re
import subprocess
import sys
import tempfile
import urllib.error
import urllib.request

import test_main
from release import DIRECT, ENVIRONMENT, ORDEAL, OnCopy, get, read_json, read_until, rows

NAMES = pathlib.Path(__file__).with_name("metric_names.txt")
TOKEN = "t" * 32


def metrics_of(text):
    """Each metric as (name, type), and each label as (name, type, label)."""
    found = set()
    for line in text.splitlines():
        if line.startswith("# TYPE "):
            metric = tuple(line.split()[2:])
            found.add(metric)
        elif not line.startswith("#"):
            found.update((*metric, label) for label in re.findall(r'[{,](\w+)="', line))
    return found


def start(ready, *command):
    process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    read_until(process, ready)
    return process


def scrape_node():
    node = start("serves clients", ORDEAL.with_name("ordeal-node"), "--id=n1", "--cluster=kept",
                 "--data=data", "--plant=R5", "--listen=127.0.0.1:8000", "--peer-listen=127.0.0.1:8001",
                 "--peer=n1=127.0.0.1:8001/127.0.0.1:8000", "--peer=n2=127.0.0.2:8001/127.0.0.2:8000")
    text = get("http://127.0.0.1:8000/metrics")
    node.terminate()
    return text


def start_agent(number, prepare, *wrapper):
    """`prepare` is a shell command that runs first. The link called `wire` must exist after it."""
    script = f'{prepare} && ip address add 192.0.2.{number}/24 dev wire && ip link set wire up && exec "$@"'
    return start("listens on", *wrapper, "sh", "-c", script, "sh", ORDEAL.with_name("ordeal-agent"),
                 f"--node=n{number}", f"--listen=192.0.2.{number}:7000", f"--state=state-{number}",
                 "--token-file=token", "--pid-file=no-node", "--open-metrics", "--probe-port=7001",
                 "--peer=n1=192.0.2.1", "--peer=n2=192.0.2.2")


def ask_agent(method, path, **body):
    request = urllib.request.Request("http://192.0.2.1:7000" + path, json.dumps(body).encode(),
                                     {"Authorization": "Bearer " + TOKEN}, method=method)
    DIRECT.open(request, timeout=100).close()


def scrape_agent():
    """Most of an agent's metrics appear only once they have counted something."""
    pathlib.Path("token").write_text(TOKEN)
    agents = [start_agent(2, "ip link add wire type veth peer name wire netns 1", "unshare", "--net"),
              start_agent(1, "true")]
    get("http://192.0.2.2:7000/metrics")  # Once this is answered, the link carries probes too.
    ask_agent("POST", "/probe", kind="reach", count=1, timeout_ms=5000)
    ask_agent("PUT", "/faults/cut", kind="partition", drop_from=["n2"], ttl_ms=600000)
    with contextlib.suppress(urllib.error.HTTPError):  # There is no node to pause, so this counts as failed.
        ask_agent("PUT", "/faults/failed", kind="pause", ttl_ms=600000)
    text = get("http://192.0.2.1:7000/metrics")
    for agent in agents:
        agent.terminate()
    return text


def scrape_alone(program):
    """Starts the program in namespaces of its own. Its ports, firewall rules and processes end with them."""
    environment = {**ENVIRONMENT, "ORDEAL": str(ORDEAL), "PATH": ENVIRONMENT["PATH"] + ":/usr/sbin:/sbin"}
    with tempfile.TemporaryDirectory() as folder:
        return subprocess.check_output(
            ["unshare", "--map-root-user", "--net", "--pid", "--mount-proc", "--kill-child", sys.executable,
             "-B", __file__, "--scrape", program], cwd=folder, env=environment, text=True, timeout=200)


class Metrics(OnCopy):
    release = "0.3"

    def assert_metrics(self, source, text):
        listed = {(name, kind, *label) for sources, name, kind, *labels in rows(NAMES)
                  if source in sources.split(",") for label in [(), *zip(labels)]}
        self.assertTrue(listed)
        self.assertEqual(listed - metrics_of(text), set())

    def test_node(self):
        self.assert_metrics("node", scrape_alone("node"))

    def test_agent(self):
        self.assert_metrics("agent", scrape_alone("agent"))

    def test_a_run_with_its_own_workload_checker_and_fault_and_then_its_store(self):
        run = self.start("run", "inputs/seats.yaml", "--seed", "1", "--store", "new", "--metrics", "0")
        url = read_until(run, r"http://\S+/metrics")[0]
        read_until(run, "^waiting up to ")
        self.assert_metrics("run", get(url))
        self.assertEqual(run.wait(100), 0)
        verdict = read_json(self.folder / "new/latest/verdict.json")
        self.assertEqual((verdict["faults"]["verified"], verdict["faults"]["healed"]), (1, 1))
        self.assertRegex(json.dumps(verdict["findings"]), r"none of \d flights is overbooked")
        self.assert_metrics("serve", get(self.serve("new") + "metrics"))


if __name__ == "__main__":
    if sys.argv[1:2] == ["--scrape"]:
        subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
        print({"node": scrape_node, "agent": scrape_agent}[sys.argv[2]]())
    else:
        test_main.main()
