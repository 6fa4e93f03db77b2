"""`ordeal maelstrom test` with the example nodes and with odd_node.py. ORDEAL is the program's path.

The runs mostly wait, so several tests run at a time. -k selects tests by a part of their name.
"""
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile
import time
import unittest
import unittest.mock
import xml.dom.minidom

import test_main

HERE = pathlib.Path(__file__).resolve().parent
EXAMPLES = HERE.parents[1] / "docs/examples/maelstrom"
ORDEAL = os.path.abspath(os.environ["ORDEAL"])
DOCUMENTED = set(re.findall("`([a-z0-9-]+)`", (HERE.parents[1] / "docs/formats/store.md").read_text()))
ODD = HERE / "odd_node.py"
# A version manager's wrapper around python3 can take longer than a whole run.
ENVIRONMENT = os.environ | {"PYTHONDONTWRITEBYTECODE": "1", "PYTHONUNBUFFERED": "",
                            "PATH": os.path.dirname(sys.executable) + ":" + os.environ["PATH"]}


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.last = self.folder / "store/latest"

    def ordeal(self, words, code, *says, program=ORDEAL):
        if words.startswith("check "):
            words += " --verbose"  # These tests look for the checkers' sentences.
        done = subprocess.run([program, *shlex.split(words)], cwd=self.folder, env=ENVIRONMENT, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=120)
        self.assertEqual(done.returncode, code, f"{words}\n{done.stdout}")
        for pattern in says:
            self.assertRegex(done.stdout, pattern)
        self.assertNotIn("\x1b", done.stdout)
        return done.stdout

    def check(self, node, flags, code, *says):
        """`node` is an example and its arguments, or a mode of odd_node.py."""
        program = EXAMPLES / node if ".py" in node else f"{ODD} {node}"
        usual = "--node-count 2 --time-limit 1 --rate 100 --final-wait 0.1 --seed 1"
        output = self.ordeal(f"maelstrom test {usual} --bin {program} {flags}", code, *says)
        if code in (1, 2):
            self.expect_documented_codes(json.loads((self.last / "verdict.json").read_text()))
        return output

    def expect_documented_codes(self, verdict):
        self.assertEqual(len(verdict["vacuous_codes"]), len(verdict["vacuous"]))
        anomalies = [found["anomaly"] for found in verdict["findings"] if found["verdict"] == "invalid"]
        for code in verdict["vacuous_codes"] + anomalies:
            self.assertIn(re.sub("-(process|realtime)$", "", code), DOCUMENTED)

    def received(self, node):
        """What odd_node.py read."""
        return [json.loads(line) for line in (self.last / f"node-logs/{node}.log").read_text().splitlines()]

    def journal(self):
        return [json.loads(line) for line in (self.last / "messages.jsonl").read_text().splitlines()[1:]]

    def history(self):
        return [json.loads(line) for line in (self.last / "history.jsonl").read_text().splitlines()]

    def plan(self, node, workload, events, more="", nodes=2):
        program, *args = node.split() if ".py" in node else (ODD, node)
        (self.folder / "plan.yaml").write_text(
            f"version: 1\nnodes: {nodes}\ntime_limit: 2s\nseed: 1\nload: {{concurrency: 2, rate: 50}}\n"
            f"maelstrom: {{bin: '{EXAMPLES / program}', args: {args}, workload: {workload}, {more}}}\n"
            f"faults: {{events: [{events}]}}\n")
        return "maelstrom test --plan plan.yaml"


class Workloads(Case):
    def test_echo(self):
        self.check("echo.py", "-w echo", 0, "verdict: valid")
        self.assertRegex((self.last / "results.edn").read_text(), r"\n :valid\? true}\n$")
        self.check("wrong", "-w echo", 1, r"Wrong echo: n0 was asked to echo \"Please echo \d+\"")
        self.assertRegex((self.last / "results.edn").read_text(), r"\n :valid\? false}\n$")
        for page in ("report.html", "messages.svg"):
            self.assertNotIn("[2J<script>", (self.last / page).read_text())
        xml.dom.minidom.parse(str(self.last / "messages.svg"))

    def test_echo_of_the_whole_body(self):
        self.check("nested", "-w echo --node-count 1", 1, "Wrong echo: .* and returned {.*msg_id")

    def test_unique_ids(self):
        self.check("echo.py", "-w unique-ids --availability total --nemesis partition", 0,
                   "the partition at .* stopped no message")
        self.check("wide", "-w unique-ids --node-count 1", 0, "all different")
        self.check("plain", "-w unique-ids", 1, r"Duplicate id: n0 returned 1 at .*, and n1 returned it")

    def test_broadcast(self):
        self.check("gossip.py", "-w broadcast --node-count 3 --nemesis partition --final-wait 3", 0,
                   "stable-latencies: median")
        self.check("plain", "-w broadcast", 1, r"Lost broadcast: n\d acknowledged message \d+ at",
                   "The nodes sent each other no messages")
        verdict = json.loads((self.last / "verdict.json").read_text())
        message = int(re.search(r"message (\d+)", verdict["headline"])[1])
        self.assertEqual(self.history()[verdict["violation"]["operations"][0]]["value"], message)
        self.assertRegex((self.last / "report.html").read_text().split("</article>")[0],
                         rf"broadcast {message}\b")
        self.ordeal("check store/latest", 1, f"the write of {message} was")

    def test_set(self):
        self.check("primary.py", "-w g-set", 0)
        self.check("primary.py local", "-w g-set", 1, "Lost element")

    def test_counters(self):
        for workload in ("g-counter", "pn-counter"):
            self.check("counter.py", f"-w {workload}", 0, "2 final reads")
            self.check("sum", f"-w {workload}", 1, r"Wrong sum: n\d returned -?\d+ in its final read")

    def test_lin_kv(self):
        self.check("primary.py", "--concurrency 2n --strict", 0, "linearizable: valid")
        self.check("primary.py local", "--concurrency 2n", 1, "linearizable: invalid", " of key 0 at ")
        self.assertNotRegex((self.last / "verdict.json").read_text(), r"\bp\d\b")

    def test_list_append(self):
        self.check("primary.py", "-w txn-list-append", 0, "strict-serializable: valid")
        self.check("primary.py local", "-w txn-list-append", 1, "strict-serializable: invalid")

    def test_registers(self):
        self.check("primary.py", "-w txn-rw-register", 0, "strict-serializable: valid")
        self.check("primary.py local", "-w txn-rw-register", 1, "strict-serializable: invalid")
        weak = "-w txn-rw-register --consistency-models read-uncommitted,read-committed"
        self.check("primary.py local", weak, 0, "This shows little")
        self.check("plain", f"{weak} --strict", 1, "read 12345 from key .*, which no transaction wrote",
                   "Anomaly garbage-read: ")

    def test_kafka(self):
        self.check("primary.py", "-w kafka --concurrency 2n --rate 500 --strict", 0,
                   "kafka-log-drained: valid")
        self.check("primary.py local", "-w kafka --concurrency 2n", 1, "kafka-log-drained: invalid",
                   "c[24] on n0")
        self.assertNotRegex((self.last / "verdict.json").read_text(), r"\bp\d\b")

    def test_kafka_client(self):
        flags = "-w kafka --node-count 1"
        self.check("plain", f"{flags} --rate 10000 --availability total --time-limit 2", 0)
        self.check("no-commit", flags, 2, "No commit_offsets succeeded. On n0, the commit_offsets .* busy")
        self.check("no-poll", flags, 2, "no final read was answered. On n0, the poll .* busy")

    def test_failed_final_read(self):
        flags = "-w broadcast --node-count 1 --concurrency 2"
        self.check("unread", flags, 0, "but --strict would not.*final read of n0")
        self.check("unread", f"{flags} --strict", 1, "Failed final read: On n0, the read .* busy")

    def test_second_opinion(self):
        self.check("twice", "-w broadcast --node-count 1", 0, "but --strict would not.*more than once")
        self.check("twice", "-w broadcast --node-count 1 --strict", 1)

    def test_marks(self):
        line = "-w broadcast --node-count 3 --topology line --latency 200 --final-wait 2"
        self.check("flood.py", f"{line} --max-msgs-per-op 2 --max-latency 60000", 0, "marks: valid")
        self.check("flood.py", "-w broadcast --node-count 4 --topology total --final-wait 2 "
                   "--max-msgs-per-op 2", 1, r"Missed mark: msgs-per-op [\d.]+ is not below 2")
        self.ordeal("check store/latest/history.jsonl", 1, "marks: invalid")


class Protocol(Case):
    def test_sends_only_what_maelstrom_sends(self):
        self.check("plain", "-w broadcast --node-count 1 --concurrency 2 --nemesis pause", 0)
        messages = self.received("n0")
        self.assertEqual(messages[0], {"id": 1, "src": "c0", "dest": "n0", "body": {
            "type": "init", "msg_id": 1, "node_id": "n0", "node_ids": ["n0"]}})
        self.assertEqual([each["body"]["type"] for each in messages].index("topology"), 1)
        history = self.history()
        invoked = [op for op in history if op.get("type") == "invoke" and op["process"] != "nemesis"]
        self.assertEqual([each["body"]["type"] for each in messages[2:]], [op["f"] for op in invoked])
        self.assertEqual(sum("final" in op for op in invoked), 2)

    def test_topologies(self):
        expected = {"grid": ["n4", "n2", "n0"], "line": ["n0", "n2"], "tree": ["n0", "n3", "n4"],
                    "tree3": ["n0", "n4"], "tree4": ["n0"], "total": ["n0", "n2", "n3", "n4"]}
        for topology, neighbours in expected.items():
            self.check("plain", f"-w broadcast --node-count 5 --rate 0 --topology {topology}", 2,
                       "sends no requests")
            self.assertEqual(self.received("n0")[1]["body"]["topology"]["n1"], neighbours)

    def test_logs(self):
        self.check("plain", "-w echo --log-stderr --log-net-send --log-net-recv", 0,
                   r'\nsend .*"init"', r'\nrecv .*"echo_ok"', r'\nn0: .*"echo"')

    def test_a_node_gets_no_credential_of_the_shell(self):
        variables = {"DEPLOY_TOKEN": "quince", "DATABASE": "postgres://app:quince@db/app",
                     "TOKEN_TTL": "pear"}
        with unittest.mock.patch.dict(ENVIRONMENT, variables):
            output = self.check("variables", "-w echo --log-stderr", 0, "pear")
        self.assertNotIn("quince", output)

    def test_names(self):
        flags = f"--bin {ODD} plain -w unique-ids --time-limit 1 --rate 50"
        self.ordeal(f"maelstrom test {flags} --nodes alpha,n1", 1, "alpha returned 1 .* and n1 returned")
        (self.folder / "maelstrom").symlink_to(ORDEAL)
        self.ordeal(f"test {flags} --no-ssh --username root", 1, program=self.folder / "maelstrom")
        self.assertEqual(self.received("n5")[0]["body"]["node_ids"], ["n1", "n2", "n3", "n4", "n5"])

    def test_services(self):
        self.check("services", "-w echo --node-count 1", 0)
        self.check("stale", "-w echo", 0)

    def test_peers_wait_for_init(self):
        self.check("early", "-w echo", 0)
        lines = [(line["what"], line["from"], line["to"], line["kind"]) for line in self.journal()]
        self.assertLess(lines.index(("sent", "n1", "c1", "init_ok")),
                        lines.index(("arrived", "n0", "n1", "hello")))

    def test_stored_run_repeats(self):
        # In a shorter run, the last fault is due so near the end that a busy machine injects it too late.
        self.check("plain", "-w echo --rate 7.5 --time-limit 4 --nemesis kill,pause", 0)
        first = (self.last / "plan.executed.yaml").read_text()
        self.ordeal("check store/latest/history.jsonl", 0, "echo: valid")
        self.ordeal("run --plan store/latest/plan.yaml", 254, "ordeal maelstrom test --plan")
        self.ordeal("maelstrom test --plan store/latest/plan.yaml", 0)
        self.assertEqual((self.last / "plan.executed.yaml").read_text(), first)


class Faults(Case):
    def test_partition_is_traced(self):
        cut = "{at: 0s, for: 2s, fault: partition, target: n1}"
        self.ordeal(self.plan("flood.py", "broadcast", cut, "final_wait: 100ms"), 1,
                    r'the only message to n\d with \d+ in "message" was dropped at .* \(partition\)')
        self.assertIn("dropped: partition", (self.last / "messages.svg").read_text())
        report = (self.last / "report.html").read_text()
        self.assertIn("dropped: partition", report)
        self.assertNotRegex(re.sub(r"<script.*?</script>|<pre.*?</pre>", "", report, flags=re.S), r"\bn2\b")

    def test_kill(self):
        kill = "{at: 1s, for: 200ms, fault: kill, target: all}"
        for mode, code, says in (("durable", 0, "Injected: kill n0"), ("plain", 1, "n0 was killed at")):
            self.ordeal(self.plan(mode, "broadcast", kill, "final_wait: 100ms", nodes=1), code, says)
            kinds = [message["body"]["type"] for message in self.received("n0")]
            self.assertEqual((kinds.count("init"), kinds.count("topology")), (2, 2))

    def test_pause_stops_the_node(self):
        self.ordeal(self.plan("plain", "echo", "{at: 0s, for: 1s, fault: pause, target: n1}"), 0)
        history = self.history()
        start = next(op for op in history if op.get("f") == "start-pause" and op["type"] == "ok")
        stop = next(op for op in history if op.get("f") == "stop-pause")
        during = [line["from"] for line in self.journal() if line["kind"] == "echo_ok"
                  and start["time"] + 100_000_000 < line["time"] < stop["time"]]
        self.assertNotIn("n1", during)

    def arrivals(self, fault):
        self.ordeal(self.plan("gossip.py", "broadcast", f"{{at: 0s, for: 2s, {fault}}}", "final_wait: 3s"), 0)
        return [line for line in self.journal() if line["from"][0] == line["to"][0] == "n"]

    def test_loss(self):
        lines = self.arrivals("fault: packets, shape: loss, share: 60, target: all")
        self.assertIn("message loss", [line.get("text") for line in lines])

    def test_duplicates(self):
        lines = self.arrivals("fault: packets, shape: duplicate, share: 100, target: all")
        arrived = [line["message"] for line in lines if line["what"] == "arrived"]
        self.assertGreater(len(arrived), len(set(arrived)))

    def test_one_way(self):
        lines = self.arrivals("fault: partition, shape: one-way, target: n1")
        self.assertEqual(len({line["from"] for line in lines if line["what"] == "lost"}), 1)

    def test_only_reorder_changes_the_order(self):
        for shape in ("delay", "reorder"):
            fault = f"{{at: 0s, for: 2s, fault: packets, shape: {shape}, jitter: 300ms, target: all}}"
            self.ordeal(self.plan("flood.py", "broadcast", fault, "final_wait: 2s"), 0)
            order = [line["message"] for line in self.journal()
                     if (line["what"], line["from"], line["to"]) == ("arrived", "n0", "n1")]
            self.assertEqual(order == sorted(order), shape == "delay")


class Mistakes(Case):
    def test_crash(self):
        self.check("crash", "-w echo --time-limit 600", 1, r"Crash: n\d exited with code 1 at",
                   "AssertionError: the node's last words")
        self.ordeal("check store/latest/history.jsonl", 1, "exited with code 1")

    def test_cause_of_a_crash(self):
        self.check("panic", "-w echo", 1, "Its log says: fatal error: concurrent map writes")
        self.assertIn("concurrent map writes", (self.last / "report.html").read_text())

    def test_reply_to_itself(self):
        self.check("unswapped", "-w echo --node-count 1 --init-timeout 3", 1, "sent a reply to itself. Swap")

    def test_strings_for_numbers(self):
        self.check("strings", "-w broadcast --node-count 1", 1, 'It has the string "0" in place')

    def test_message_never_polled(self):
        self.check("skips-first", "-w kafka --node-count 1", 1, "Lost message: n0 .* with offset 1 at")

    def test_no_flush(self):
        self.check("no-flush", "-w echo --node-count 1 --init-timeout 3", 1, "Output not flushed: n0")

    def test_no_line_feed(self):
        self.check("no-line-feed", "-w echo --init-timeout 3", 1, "printed this without a line feed")

    def test_input_not_read(self):
        self.ordeal("maelstrom test --bin sleep 100 --init-timeout 0.2", 1, "has not read the request")

    def test_log_on_standard_output(self):
        self.check("chatty", "-w echo", 0, "protocol error: n. printed a line that is not a JSON.*got a req")
        self.check("chatty", "-w echo --strict", 1, "Protocol error: ")

    def test_member_too_many(self):
        self.check("extra", "-w echo", 0, 'warning: .*Maelstrom refuses the member "colour"')
        self.check("extra", "-w echo --strict", 1, "Protocol error: ")

    def test_no_in_reply_to(self):
        self.check("unaddressed", "-w echo", 1, 'did not answer the echo .* without "in_reply_to"')

    def test_own_text_is_not_renamed(self):
        self.check("off-by-one", "-w echo --log-stderr", 0, 'does not exist.*"dest": "n2"', "sending to n2")
        self.assertIn("&quot;dest&quot;: &quot;n2&quot;", (self.last / "report.html").read_text())

    def test_unavailable(self):
        self.check("busy", "-w unique-ids --availability total", 1, "temporarily-unavailable: busy")

    def test_availability_is_unknown_when_the_run_did_not_wait(self):
        self.check("busy", "-w unique-ids --availability total", 1)
        self.ordeal("check store/latest", 1, "availability: invalid")
        history = self.last / "history.jsonl"
        last = json.loads(history.read_text().splitlines()[-1])
        mark = {"index": last["index"] + 1, "time": last["time"], "process": "nemesis", "type": "invoke",
                "f": "final-reads-interrupted", "key": None, "value": None}
        with history.open("a") as file:
            file.write(json.dumps(mark) + "\n")
        self.ordeal("check store/latest", 2, "availability: unknown")

    def test_floods(self):
        self.check("flood-messages", "-w echo --node-count 1 --time-limit 600", 1, "Message flood: .*n0")
        self.assertLess((self.last / "messages.jsonl").stat().st_size, 129 * 2**20)
        self.check("flood-line", "-w echo --time-limit 600", 1, "16 MiB without a line feed")
        self.check("flood-nonsense", "-w echo --node-count 1", 0, r"nonsense \(140000 times\)")
        self.check("flood-log", "-w echo --node-count 1", 0)
        self.assertLess((self.last / "node-logs/n0.log").stat().st_size, 65 * 2**20)

    def test_program_cannot_run(self):
        for text, mode, says in (("#!/bin/sh\n", 0o644, "chmod \\+x"), ("#!/bin/sh\r\n", 0o755, "Windows"),
                                 ("MZ\0\0", 0o755, "#!"), ("#!/no/ruby\n", 0o755, "/no/ruby")):
            (self.folder / "my node").write_text(text)
            (self.folder / "my node").chmod(mode)
            self.ordeal("maelstrom test --bin 'my node'", 254, says)
        self.ordeal("maelstrom test --bin ./nothing", 254, "does not exist")
        self.ordeal("maelstrom test -w echo", 254, "--bin is missing")

    def test_flags(self):
        for flags, says in (("-w brodcast", "Did you mean 'broadcast'"), ("--rate -1", "--rate is '-1'"),
                            ("--rate nan", "--rate"), ("--node-count 0", "--node-count is 0"),
                            ("--node-count 101", "1 to 100"), ("--nodes 3", "--node-count 3"),
                            ("--nodes a,../b", "--nodes has '../b'"), ("--nemesis clock", "one-way"),
                            ("--availability 2", "--availability must"), ("--latency soon", "--latency"),
                            ("--concurrency 0", "--concurrency is 0"), ("--challenge 7", "3d"),
                            ("--challenge 3d --latency 0", "sets --latency 100"),
                            ("--consistency-models strong", "read-committed")):
            self.ordeal(f"maelstrom test --bin {ODD} {flags}", 254, says)
        self.check("plain", "-w echo \u2013nemesis partition \u2014-rate \u2212\u2212seed \u2013w", 0,
                   "mean --nemesis", "mean --rate", "mean --seed", "mean -w")
        self.ordeal("run --env pipes", 254, "only Maelstrom nodes")

    def test_nothing_outlives_a_killed_run(self):
        pids = self.folder / "pids"
        pids.mkdir()
        wrapper = self.folder / "wrapper"
        wrapper.write_text(f"#!/bin/sh\n'{ODD}' pid '{pids}'\nexit 0\n")
        wrapper.chmod(0o755)
        with subprocess.Popen([ORDEAL, "maelstrom", "test", "--bin", wrapper], cwd=self.folder,
                              env=ENVIRONMENT, stdout=subprocess.DEVNULL) as run:
            self.await_that(lambda: len(list(pids.iterdir())) == 5)
            run.kill()
        self.await_that(lambda: not any(is_running(pid.name) for pid in pids.iterdir()))

    def await_that(self, condition):
        deadline = time.monotonic() + 30
        while not condition():
            self.assertLess(time.monotonic(), deadline)
            time.sleep(0.02)


def is_running(pid):
    try:
        return pathlib.Path("/proc", pid, "stat").read_text().rpartition(")")[2].split()[0] != "Z"
    except (FileNotFoundError, ProcessLookupError):
        return False


class StoredHistories(Case):
    """Histories in the form in which Maelstrom stores them."""

    def judge(self, model, code, operations, *says):
        """An operation is (f, argument, type, result), and may have more members after that."""
        lines = ['{:type :info, :f :start-partition, :value [:isolated {"n1" #{"n0"}}], :process :nemesis']
        for process, (f, argument, kind, result, *more) in enumerate(operations):
            lines += [f"{{:type :{step}, :f :{f}, :value {value}, :process {process} {' '.join(more)}"
                      for step, value in (("invoke", argument), (kind, result))]
        (self.folder / "history.edn").write_text(
            "".join(f"{line}, :time {index * 1000}, :index {index}}}\n" for index, line in enumerate(lines)))
        self.ordeal(f"check history.edn {model and '--model ' + model}", code, *says)

    def test_broadcast(self):
        sent = ("broadcast", 3, "ok", 3)
        self.judge("set-full", 0, [sent, ("read", "nil", "ok", "[3]", ":final? true")])
        self.judge("set-full", 1, [sent, ("read", "nil", "ok", "[]", ":final? true")], "lost")

    def test_echo(self):
        for text, code in (("a", 0), ("b", 1)):
            self.judge("echo", code, [("echo", '"a"', "ok", f'{{:type "echo_ok", :echo "{text}"}}')])

    def test_an_unanswered_echo_is_excused_when_the_run_did_not_wait(self):
        self.judge("echo", 1, [("echo", '"a"', "ok", '"a"'), ("echo", '"b"', "info", '"b"')], "unanswered")
        with (self.folder / "history.edn").open("a") as file:
            file.write("{:type :info, :f :final-reads-interrupted, :process :nemesis, :time 9000}\n")
        self.ordeal("check history.edn --model echo", 0)

    def test_other_workloads(self):
        for code, number in ((0, 1), (1, 2)):
            self.judge("unique-ids", code, [("generate", "nil", "ok", f'["n0" {n}]') for n in (2, number)])
            self.judge("cas-register --format edn-independent", code, [
                ("read", "[0 nil]", "fail", "[0 nil]", ':error [:key-does-not-exist "not found"]'),
                ("write", "[0 1]", "ok", "[0 1]"), ("cas", "[0 [3 4]]", "info", "[0 [3 4]]"),
                ("read", "[0 nil]", "ok", f"[0 {number}]")])
            self.judge("kafka-log-drained", code, [
                ("send", '[[:send "9" 1]]', "ok", '[[:send "9" [0 1]]]'), ("crash", "nil", "info", "nil"),
                ("assign", '["9"]', "ok", '["9"]', ":seek-to-beginning? true"),
                ("poll", "[[:poll]]", "ok", f'[[:poll {{"9" [[0 {number}]]}}]]')])
            self.judge("strict-serializable", code, [
                ("txn", "[[:append 9 1]]", "ok", "[[:append 9 1]]"),
                ("txn", "[[:r 9 nil]]", "ok", f"[[:r 9 [{number}]]]")])

    def test_counter(self):
        adds = [("add", 5, "ok", 5), ("add", -3, "info", -3), ("add", 1, "fail", 1), ("read", "nil", "ok", 9)]
        for total, code in ((5, 0), (2, 0), (3, 1), (6, 1)):
            self.judge("maelstrom-counter", code, adds + [("read", "nil", "ok", total, ":final? true")])
        self.judge("maelstrom-counter", 2, adds, "no final read")

    def test_weak_levels(self):
        def txn(steps, kind="ok"):
            return ("txn", re.sub(r":r (\d) \d", r":r \1 nil", steps), kind, steps)
        for name, weaker, operations in (
                ("G1a", 0, [txn("[[:w 1 1]]", "fail"), txn("[[:r 1 1]]")]),
                ("G1b", 0, [txn("[[:w 1 1] [:w 1 2]]"), txn("[[:r 1 1]]")]),
                ("G1c", 0, [txn("[[:w 1 1] [:r 2 1]]"), txn("[[:w 2 1] [:r 1 1]]")]),
                ("G0", 1, [txn("[[:w 1 1] [:r 2 1] [:w 2 2]]"), txn("[[:w 2 1] [:r 1 1] [:w 1 2]]")])):
            self.judge("maelstrom-read-committed", 1, operations, name)
            self.judge("maelstrom-read-uncommitted", weaker, operations)
        self.judge("maelstrom-read-committed", 0,
                   [txn("[[:w 1 1] [:r 1 1] [:w 1 2]]", "info"), txn("[[:r 1 2] [:w 1 3] [:r 1 3]]")])


if __name__ == "__main__":
    test_main.main(threads=4)
