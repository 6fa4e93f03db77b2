"""`--metrics` on real runs, and the dashboard's queries against a real Prometheus that scraped one.

Everything listens on loopback. ORDEAL is the path of the program under test.
"""
import collections
import json
import os
import pathlib
import re
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.error
import urllib.parse
import urllib.request
from typing import Any, Callable

import test_main

ORDEAL = os.path.abspath(os.environ["ORDEAL"])
DASHBOARD = pathlib.Path(__file__).resolve().parents[3] / "tools/serve/grafana/ordeal.json"
DIRECT = urllib.request.build_opener(urllib.request.ProxyHandler({}))
PLAN = """version: 1
name: scraped
nodes: 3
time_limit: 6s
load: {concurrency: 4, rate: 100}
expect: {operations: 10}
faults:
  events:
    - {at: 1s, for: 2s, fault: partition, shape: isolate-one, target: n1}
    - {at: 3500ms, for: 1500ms, fault: pause, target: n2}
"""
SHORT_RUN = ["run", "--nodes=1", "--nemesis=none", "--time-limit=1", "--rate=300", "--seed=1"]

Series = dict[str, list[float]]


def get(url: str) -> str:
    with DIRECT.open(url, timeout=60) as answer:
        return answer.read().decode()


def free_ports(count: int) -> list[int]:
    listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [listener.getsockname()[1] for listener in listeners]
    for listener in listeners:
        listener.close()
    return ports


class Case(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def start(self, *command: str, output: Any = subprocess.PIPE) -> "subprocess.Popen[str]":
        process = self.enterContext(
            subprocess.Popen(command, cwd=self.folder, stdout=output, stderr=subprocess.STDOUT, text=True))
        self.addCleanup(process.kill)
        return process

    def read_until(self, process: "subprocess.Popen[str]", pattern: str) -> str:
        assert process.stdout
        said = ""
        for line in process.stdout:
            said += line
            if found := re.search(pattern, line):
                return found.group()
        self.fail(f"it never said {pattern}:\n{said}")


class Flags(Case):
    def test_an_address_that_cannot_be_used_is_refused_before_the_run(self) -> None:
        taken = self.enterContext(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        refusals = {text: "allowed: a port" for text in ("", "x", "65536", "-1", ":80", "::1:80", "name:80")}
        for address, message in {**refusals, str(taken): "the port is in use"}.items():
            process = self.start(ORDEAL, *SHORT_RUN, "--metrics", address)
            self.assertIn(message, process.communicate()[0], address)
            self.assertEqual(process.returncode, 254, address)
        self.assertFalse((self.folder / "store").exists())

    def test_an_interrupt_ends_the_wait_and_keeps_the_exit_code(self) -> None:
        process = self.start(ORDEAL, *SHORT_RUN, "--metrics=0", "--metrics-wait=1h")
        url = self.read_until(process, r"http://127\.0\.0\.1:\d+/")
        self.read_until(process, "waiting up to 3600 s")
        with self.assertRaisesRegex(urllib.error.HTTPError, "404"):
            get(url + "latest")
        process.send_signal(signal.SIGINT)
        self.assertEqual(process.wait(), 0)
        self.assertRaisesRegex(urllib.error.URLError, "refused", get, url + "metrics")

    def test_a_server_that_was_scraped_outlasts_sigterm_until_the_verdict_is(self) -> None:
        server = self.start(ORDEAL, "serve", "--port=0", "--metrics-wait=1h")
        url = self.read_until(server, r"http://\S+/") + "metrics"
        self.assertNotIn("ordeal_run_", get(url))
        run = self.start(ORDEAL, *SHORT_RUN, "--metrics=0", "--metrics-wait=0.1")
        self.read_until(run, "^store:")
        server.terminate()
        said = run.communicate()[0]
        self.assertEqual(run.returncode, 0, said)
        self.assertRegex(get(url), r'ordeal_run_verdict\{.*"valid"\} 1')
        self.assertEqual(server.wait(), 0)


class Dashboard(Case):
    def ask(self, route: str, **parameters: Any) -> Any:
        return json.loads(get(f"{self.api}/{route}?{urllib.parse.urlencode(parameters)}"))["data"]

    def wait_for(self, query: str) -> None:
        deadline = time.monotonic() + 120
        while time.monotonic() < deadline and self.prometheus.poll() is None:
            try:
                if self.ask("query", query=query)["result"]:
                    return
            except urllib.error.URLError:
                pass  # It is starting.
            time.sleep(0.05)
        self.fail(f"Prometheus never had {query}:\n{(self.folder / 'prometheus.log').read_text()}")

    def scrape_a_run(self) -> None:
        metrics, served, web = free_ports(3)
        # Both the run and `ordeal serve` are scraped, and no panel may count the run twice. Each has one
        # scraper, because it ends as soon as any scraper has got the verdict.
        jobs = [{"job_name": name, "scrape_interval": "400ms",
                 "static_configs": [{"targets": [f"127.0.0.1:{port}"]}]}
                for name, port in (("run", metrics), ("serve", served))]
        server = self.start(ORDEAL, "serve", f"--port={served}", "--metrics-wait=1h")
        (self.folder / "prometheus.yml").write_text(json.dumps({"scrape_configs": jobs}))
        (self.folder / "plan.yaml").write_text(PLAN)
        self.api = f"http://127.0.0.1:{web}/api/v1"
        self.prometheus = self.start(
            "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=data",
            f"--web.listen-address=127.0.0.1:{web}",
            output=self.enterContext(open(self.folder / "prometheus.log", "w")))
        self.wait_for('up{job="serve"} == 1')
        self.began = time.time()
        run = self.start(ORDEAL, "run", "--plan=plan.yaml", "--seed=1", f"--metrics={metrics}",
                         "--metrics-wait=1h")
        said = run.communicate()[0]
        self.assertEqual(run.returncode, 0, said)
        server.terminate()
        self.assertEqual(server.wait(), 0)
        # The dashboard must still show the result when the controller has gone.
        self.wait_for("up == 0 and max_over_time(up[1h]) == 1 unless on () ordeal_run_info")
        self.ended = time.time()

    def read_history(self) -> None:
        run = (self.folder / "store/latest").resolve()
        self.run_id = f"{run.parent.name}/{run.name}"
        self.counts: collections.Counter[tuple[str, str]] = collections.Counter()
        self.latencies = collections.defaultdict(list)
        due = {}
        for op in map(json.loads, (run / "history.jsonl").read_text().splitlines()):
            if op["process"] == "nemesis":
                continue
            if op["type"] == "invoke":
                due[op["process"]] = op.get("intended", op["time"])
                continue
            self.counts[op["f"], op["type"]] += 1
            self.latencies[op["f"], op["type"]].append((op["time"] - due.pop(op["process"])) / 1e9)

    def evaluate(self, target: dict[str, Any], run: str) -> Series:
        """The values of each series by its legend, with the variables replaced as Grafana does it."""
        query = target["expr"].replace("$run", run).replace("$__range", "15m")
        query = query.replace("$__rate_interval", "2s")
        if target.get("instant"):
            result = self.ask("query", query=query, time=self.ended)["result"]
        else:
            span = {"start": self.began, "end": self.ended + 2, "step": 0.1}
            result = self.ask("query_range", query=query, **span)["result"]
        series = {}
        for one in result:
            legend = re.sub(r"{{(\w+)}}", lambda name: one["metric"][name[1]], target["legendFormat"])
            self.assertNotIn(legend, series)
            values = [value for _, value in one.get("values") or [one["value"]]]
            series[legend] = [float(value) for value in values if value != "NaN"]
        return series

    def check_verdict(self, series: Series) -> None:
        self.assertEqual(series, {f"{self.run_id}: valid": [1]})

    def check_operations(self, series: Series) -> None:
        self.assertEqual(series, {
            outcome: [sum(count for key, count in self.counts.items() if key[1] == outcome)]
            for outcome in ("ok", "fail", "info")})

    def check_faults_that_took_effect(self, series: Series) -> None:
        self.assertEqual(series, {"partition": [1], "pause": [1]})

    def check_phase(self, series: Series) -> None:
        self.assertLessEqual({"load", "done"}, set(series))
        self.assertNotIn("interrupted", series)

    def check_active_faults(self, series: Series) -> None:
        self.assertEqual({kind: (max(values), values[-1]) for kind, values in series.items()},
                         {"partition": (1, 0), "pause": (1, 0)})

    def assert_adds_up(self, rates: list[float], count: int) -> None:
        """The area under a rate is the count, except for what rate() estimates at both ends."""
        self.assertAlmostEqual(sum(rates) * 0.1, count, delta=0.35 * count + 5)

    def check_operation_rate(self, series: Series) -> None:
        self.assertLessEqual({" ".join(key) for key in self.counts}, set(series))
        for legend, rates in series.items():
            f, outcome = legend.split()
            self.assert_adds_up(rates, self.counts[f, outcome])

    def check_successful_operations(self, series: Series) -> None:
        share = sum(count for key, count in self.counts.items() if key[1] == "ok") / self.counts.total()
        # Prometheus may add the same rates in two orders, which round differently.
        self.assertTrue(0 <= min(series["ok"]) <= share <= max(series["ok"]) <= 1 + 1e-12, (share, series))

    def check_open_operations(self, series: Series) -> None:
        self.assertGreater(max(series["open"]), 0)  # The paused node answers nobody.
        self.assertEqual(series["open"][-1], 0)

    def check_latency_of_successful_operations(self, series: Series) -> None:
        for f in {f for f, outcome in self.counts if outcome == "ok"}:
            real, median, high = self.latencies[f, "ok"], series[f + " p50"], series[f + " p99"]
            self.assertTrue(median and all(one < other for one, other in zip(median, high)), f)
            # An estimate lies in the bucket of a real value, and no bucket spans more than a factor of 3.
            self.assertLessEqual(max(high), max(3 * max(real), 0.00025), f)
            self.assertGreaterEqual(max(high), sorted(real)[len(real) // 2] / 3, f)

    def check_latency_of_all_operations(self, series: Series) -> None:
        real = [latency for values in self.latencies.values() for latency in values]
        self.assertIn("+Inf", series)
        for bound, rates in series.items():
            self.assert_adds_up(rates, sum(latency <= float(bound) for latency in real))

    def check_histogram_exactly(self) -> None:
        buckets = self.ask("query", query="last_over_time(ordeal_run_operation_seconds_bucket[1h])")["result"]
        self.assertEqual({bucket["metric"]["job"] for bucket in buckets}, {"run", "serve"})
        for bucket in buckets:
            labels = bucket["metric"]
            real = self.latencies[labels["f"], labels["outcome"]]
            within = sum(one <= float(labels["le"]) for one in real)
            self.assertEqual(float(bucket["value"][1]), within, labels)

    def test_every_query_agrees_with_the_history(self) -> None:
        self.scrape_a_run()
        self.read_history()
        self.assertGreater(self.counts.total(), 50)
        self.check_histogram_exactly()
        dashboard = json.loads(DASHBOARD.read_text())
        (variable,) = (one for one in dashboard["templating"]["list"] if one["type"] == "query")
        match, label = re.findall(r"^label_values\((.*), (\w+)\)$", variable["query"])[0]
        self.assertEqual(self.ask(f"label/{label}/values", **{"match[]": match}), [self.run_id])
        (faults,) = dashboard["annotations"]["list"]
        self.assertEqual(set(self.evaluate({**faults, "legendFormat": faults["titleFormat"]}, self.run_id)),
                         {"partition", "pause"})
        for panel in dashboard["panels"]:
            with self.subTest(panel["title"]):
                # A panel without a check fails here.
                check: Callable[[Series], None] = getattr(
                    self, "check_" + panel["title"].lower().replace(" ", "_"))
                series: Series = {}
                for target in panel["targets"]:
                    chosen = self.evaluate(target, self.run_id)
                    self.assertTrue(chosen, target["expr"])
                    self.assertEqual(self.evaluate(target, variable["allValue"]).keys(), chosen.keys())
                    self.assertEqual(self.evaluate(target, "another/run"), {})
                    series |= chosen
                check(series)


if __name__ == "__main__":
    if "Dashboard" in sys.argv and shutil.which("prometheus") is None:
        print("skipped, because prometheus is not installed")
        sys.exit(77)
    test_main.main()
