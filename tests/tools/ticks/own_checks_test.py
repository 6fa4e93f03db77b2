"""A user's own workloads, checks and measures, in searches and in experiments."""
import json
import re
import shutil

import test_main
from own_node import ROOT, NodeTest

STACK = """from node import Node
class Stack(Node):
    def start(self):
        self.items = self.disk.get("items", [])
    def save(self):
        self.write("items", self.items)
        self.sync()
    def on_push(self, request):
        self.items.append(request["value"])
        self.save()
        self.reply(request)
    def on_pop(self, request):
        if not self.items:
            return self.reply(request, type="error", code=22, text="empty")
        item = self.items.pop()
        self.save()
        self.reply(request, value=item)
    def on_size(self, request):
        self.reply(request, value=len(self.items))
Stack().run()
"""
PROGRAMS = {
    "ops.py": """import json, os, random
random.seed(os.environ["ORDEAL_SEED"])
for n in range(int(os.environ["ORDEAL_COUNT"])):
    print(json.dumps(random.choice([{"f": "push", "value": {"id": n}}, {"f": "pop"}])))
print('{"f": "size", "final": true}')
""",
    "model.py": """import json, sys
print('{"initial": [], "reads": ["size"], "errors": ["empty"]}', flush=True)
for op in map(json.loads, sys.stdin):
    state, result = op["state"], op.get("result")
    legal = {"push": True, "pop": state[-1:] == [result], "size": len(state) == result}[op["f"]]
    legal = {"ok": legal, "info": True, "fail": not state}[op["type"]]
    after = {"push": state + [op["value"]], "pop": state[:-1], "size": state}[op["f"]]
    print(json.dumps({"legal": legal, "state": after}), flush=True)
""",
    "check.py": """import json, sys
sizes = [op["value"] for op in map(json.loads, sys.stdin) if op.get("final") and op["type"] == "ok"]
print(json.dumps({"verdict": "valid" if min(sizes) >= 0 else "invalid", "reason": "A size is negative."}))
""",
    "rules.py": """import json, sys
outputs = [[next(iter(line)) for line in turn["output"]] for turn in map(json.loads, sys.stdin)]
early = any(kinds[:2] == ["write", "src"] for kinds in outputs)
print(json.dumps({"verdict": "invalid" if early else "valid", "reason": "It replied before a sync."}))
"""}
SYNCED_SURVIVES = """import json, sys
written, synced, lost = [], [], False
for turn in map(json.loads, sys.stdin):
    body = turn["input"].get("body", {})
    if body.get("type") == "init":
        written = body["disk"].get("items", [])
        lost = lost or written != synced
    for line in turn["output"]:
        written = line["value"] if "write" in line else written
        synced = written if "sync" in line else synced
print(json.dumps({"verdict": "invalid" if lost else "valid", "reason": "A synced write is lost."}))
"""
SCHEDULE = "version: 1\nworkload: stack\nnodes: 1\nnemesis: [kill]\nsteps:\n"
CRASH_AFTER_PUSH = SCHEDULE + "- {invoke: push, node: n1, value: 1}\n- {crash: n1}\n"
CRASH_IN_PUSH = SCHEDULE + "- {invoke: push, node: n1, value: 1, crash_after: 1}\n"
MODEL, CHECK = "model: [python3, model.py]", "check: [python3, check.py]"
SEARCH = "--workload stack --nodes 1 --nemesis kill --seeds 1..3 --jobs 1"
PLAN = "version: 1\nnodes: 1\ntime_limit: 1s\nload: {rate: 40}\nmaelstrom: {bin: ., workload: stack}\n"


class OwnWorkload(NodeTest):
    def stack(self, checks, old="", new="", more=""):
        self.write(STACK.replace(old, new))
        (self.folder / "program.yaml").write_text(
            "run: python3 -B main.py\n"
            "workloads: {stack: {generate: [python3, ops.py], %s}}\n%s" % (checks, more))
        for name, text in (PROGRAMS | {"plan.yaml": PLAN}).items():
            (self.folder / name).write_text(text)

    def test_a_model_finds_a_wrong_pop_which_shrinks_and_replays(self):
        self.stack(MODEL, ".pop()", ".pop(0)")
        self.assertIn("shrunk to 3 steps", self.sim(SEARCH + " --shrink small.yaml", 1))
        self.assertIn('value: {"id":', (self.folder / "small.yaml").read_text())
        self.sim("--plan small.yaml", 1)
        self.ordeal("sim", "--plan", "plan.yaml", code=1)
        self.stack(f"{MODEL}, {CHECK}")
        self.sim("--plan small.yaml", 0)
        self.ordeal("sim", "--plan", "plan.yaml", code=0)

    def test_a_stored_run_keeps_its_verdict_when_it_is_checked_again(self):
        for code, size in (0, "len(self.items)"), (1, "-1"):
            self.stack(CHECK, "len(self.items)", size)
            for words in ["--plan", "plan.yaml"], ["--bin", ".", "--workload", "stack", "--nodes", 1]:
                self.ordeal("sim", *words, code=code)
                self.ordeal("check", "store/latest", code=code)

    def test_a_check_sees_the_final_operations(self):
        self.stack(CHECK, "len(self.items)", "-1")
        self.assertIn("A size is negative", self.sim("--workload stack --nodes 1", 1))
        self.assertIn("A size is negative", self.ordeal("sim", "--plan", "plan.yaml", code=1))

    def test_a_final_operation_must_succeed(self):
        self.stack(MODEL, "value=len(self.items)", 'type="error", code=11')
        self.assertIn("no node served the final size", self.sim("--workload stack --nodes 1", 1))
        self.assertIn("no node served the final size", self.ordeal("sim", "--plan", "plan.yaml", code=2))

    def test_a_failure_of_the_model_answers_a_final_operation(self):
        self.stack(CHECK.replace("check.py", "rules.py"), "value=len(self.items)", 'type="error", code=22')
        (self.folder / "rules.py").write_text(
            "import sys; sys.stdin.read(); print('{\"verdict\": \"valid\"}')")
        self.assertIn("systematic search", self.sim(SEARCH, 0))

    def test_a_load_that_is_refused_or_runs_out_is_vacuous(self):
        self.stack(CHECK, "Stack().run()", "Stack.on_push = Stack.on_pop = lambda self, request: "
                                           'self.reply(request, type="error", code=11)\nStack().run()')
        for words in SEARCH, "--workload stack --nodes 1":
            self.assertIn("no operation of the load succeeded", self.sim(words, 2))
        self.stack(CHECK)
        (self.folder / "ops.py").write_text(PROGRAMS["ops.py"].replace('os.environ["ORDEAL_COUNT"]', "2"))
        self.assertIn("ran out", self.sim("--workload stack --nodes 1", 2))

    def test_invariants_do_not_see_a_sync_that_a_crash_prevented(self):
        self.stack(CHECK, "self.save()\n        self.reply(request)",
                   'self.write("items", self.items)\n        self.reply(request)\n        self.sync()',
                   "invariants: [python3, rules.py]")
        (self.folder / "rules.py").write_text(SYNCED_SURVIVES)
        (self.folder / "crash.yaml").write_text(CRASH_AFTER_PUSH)
        self.sim("--plan crash.yaml", 0)
        (self.folder / "plan.yaml").write_text(
            PLAN.replace("1s", "3s") + "faults: {events: [{at: 1s, for: 1s, fault: kill, target: n1}]}\n")
        self.assertIn("verdict: valid", self.ordeal("sim", "--plan", "plan.yaml", code=0))

    def test_a_measure_does_not_move_a_crash(self):
        self.stack(MODEL, "self.save()\n        self.reply(request)",
                   'self.measure("pushes", 1)\n        self.reply(request)\n        self.save()')
        (self.folder / "crash.yaml").write_text(CRASH_IN_PUSH)
        self.sim("--plan crash.yaml", 1)

    def test_a_timed_run_checks_determinism_with_any_seed(self):
        self.stack(CHECK, "value=len(self.items)", "value=__import__('os').getpid()")
        self.assertIn("differently", self.ordeal("sim", "--plan", "plan.yaml", "--seed", 2, code=1))

    def test_an_experiment_tells_of_violations_that_it_does_not_measure(self):
        self.stack(MODEL, ".pop()", ".pop(0)")
        (self.folder / "e.yaml").write_text(
            "{version: 1, name: e, question: Q, environments: [sim], runs: 6, plan: plan.yaml,"
            " checks: [{measure: p50, f: push, most: 1s}]}")
        self.assertIn("of 6 runs (simulator) had a violation", self.ordeal("experiment", "e.yaml", code=0))

    def test_invariants_see_writes_and_messages_in_order(self):
        rules = "invariants: [python3, rules.py]"
        self.stack(CHECK, more=rules)
        self.sim("--workload stack --nodes 1", 0)
        self.stack(CHECK, "self.sync()", "", rules)
        self.assertIn("before a sync", self.sim("--workload stack --nodes 1", 1))
        self.assertIn("before a sync", self.ordeal("sim", "--plan", "plan.yaml", code=1))
        (self.folder / "rules.py").write_text("oops")
        self.assertIn("NameError", self.sim("--workload stack --nodes 1", 2))

    def test_the_systematic_search_runs_an_own_workload(self):
        self.stack(CHECK)
        out = self.sim("--workload stack --nodes 1 --nemesis kill --seed 50 --no-store", 0)
        self.assertGreater(int(re.search(r"(\d+) steps in", out)[1]), 25_000)

    def test_mistakes_are_explained(self):
        for checks, words, told in [("", "", "program.yaml:2: workloads.stack lacks 'check'"),
                                    ("model: stack", "", "your own model as a list"),
                                    (CHECK, "--workload stak", "stack or none")]:
            self.stack(checks)
            self.assertIn(told, self.sim(words, 254))
        (self.folder / "ops.py").write_text("print('push')")
        self.assertIn("`push` as line 1", self.sim("--workload stack", 254))
        self.assertIn("`push` as line 1", self.sim(SEARCH, 254))


RELAY = """from node import Node
class Relay(Node):
    def on_echo(self, request):
        self.call(self.peers[0], {"type": "ask"}, lambda _: self.reply(request, echo=request["echo"]))
        self.measure("number", int(self.name[1]))
    def on_ask(self, request):
        self.set_timer(str(request["msg_id"]), 0.005, lambda: self.reply(request))
Relay().run()
"""
TWO = "nodes: 2, time_limit: 2s, load: {rate: 20}, maelstrom: {bin: ., workload: echo, latency: 10ms}"


class Experiments(NodeTest):
    def experiment(self, checks, code, plan=TWO, more="", *flags):
        (self.folder / "question.yaml").write_text(
            f"version: 1\nname: q\nquestion: Is it so?\nruns: 6\nplan: {{{plan}}}\n"
            f"checks: [{checks}]\n{more}")
        return self.ordeal("experiment", "question.yaml", "--jobs", 1, *flags, code=code)

    def test_the_guides_failure_detector(self):
        self.write("")
        shutil.copytree(ROOT / "docs/examples/failure-detector", self.folder, dirs_exist_ok=True)
        self.assertIn("verdict: depends", self.ordeal("experiment", "question.yaml", "--jobs", 1, code=1))

    def test_measures_are_exact_and_an_edit_is_measured_anew(self):
        self.write(RELAY)
        exact = [("p50", "25ms"), ("p100", "25ms"), ("own, name: number, of: max", 2), ("invalid", 0),
                 ("own, name: number, of: p1", 1), ("own, name: number, node: n2, from: 1s", 2)]
        checks = ", ".join("{measure: %s, least: %s, most: %s}" % (name, it, it) for name, it in exact)
        self.experiment(checks + ", {measure: messages, least: 40, most: 120}", 0)
        self.write(RELAY.replace("0.005", "0.006"))
        self.assertIn("26", self.experiment(checks + ", {measure: messages, least: 40, most: 120}", 1))

    def test_faults_and_an_open_loop_in_one_stored_run(self):
        self.write(RELAY)
        # Only a kill or a pause excuses an echo that is never answered.
        for fault, code in ("kill", 0), ("partition, shape: isolate-one", 1), ("pause", 0):
            (self.folder / "plan.yaml").write_text("{version: 1, %s, faults: {events: [%s]}}" % (
                TWO.replace("rate: 20", "rate: 100, mode: open"),
                "{at: 500ms, for: 1s, target: n2, fault: %s}" % fault))
            out = self.ordeal("sim", "--plan", "plan.yaml", code=code)
            self.assertRegex(out, r"number: \d+ values from 1 to 2")
            history = map(json.loads, (self.folder / "store/latest/history.jsonl").read_text().splitlines())
            served = [op["time"] / 1e9 for op in history if op["type"] == "ok"]
            self.assertEqual([time for time in served if 0.52 < time < 1.5], [], fault)
            self.assertTrue(min(served) < 0.5 and max(served) > 1.6, fault)
        self.ordeal("player", "store/latest", "--from", 1, code=0)
        self.ordeal("check", "store/latest", code=0)

    def test_a_merge_does_not_start_the_program(self):
        self.write(RELAY)
        self.experiment("{measure: p50, most: 25ms}", 0, TWO, "", "--shard", "1/2", "--store", "store/a")
        self.experiment("{measure: p50, most: 25ms}", 0, TWO, "", "--shard", "2/2", "--store", "store/b")
        (self.folder / "main.py").write_text("open('started', 'w')")
        self.assertIn("supported", self.ordeal("merge", "store/a", "store/b", "--store", "store/all", code=0))
        self.assertFalse((self.folder / "started").exists())

    def test_what_would_falsify_a_measure_is_refused(self):
        check = "{measure: own, name: number, most: 5}"
        for old, new, told in [("int(self.name[1])", "1 / 0", "ZeroDivisionError"),
                               ("int(self.name[1])", "-1", "at least 0"),
                               ("int(self.name[1])", '__import__("os").getpid()', "differently"),
                               ('echo=request["echo"]', "", 'lacks "echo"')]:
            self.write(RELAY.replace(old, new))
            self.assertIn(told, self.experiment(check, 254))
        self.write(RELAY)
        self.assertIn("no node reported it", self.experiment(check.replace("number", "numbr"), 2))
        for plan, more, told in [(TWO + ", sim: {delay: [1ms, 2ms]}", "", "maelstrom.latency"),
                                 (TWO + ", faults: {random: {kinds: [clock], targets: [one]}}", "",
                                  "support only"),
                                 (TWO.replace("echo", "ecko"), "", "'ecko'"),
                                 (TWO.replace("bin: .", "bin: absent"), "", "does not exist"),
                                 (TWO, "environments: [real]", "[sim]"),
                                 ("nodes: 3", "", "only your own nodes")]:
            self.assertIn(told, self.experiment(check, 254, plan, more))


if __name__ == "__main__":
    test_main.main()
