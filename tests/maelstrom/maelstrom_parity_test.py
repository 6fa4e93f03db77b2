"""A node that Maelstrom passes also passes here. Whatever else is wrong with it fails only with --strict."""
import collections
import json
import re

import test_main
from maelstrom_test import ODD, Case

REGISTERS = "-w txn-rw-register --consistency-models"


class Warnings(Case):
    def warns(self, node, flags, *says):
        self.check(node, f"--node-count 1 {flags}", 0, *(f"warning: .*{text}" for text in says))
        self.check(node, f"--node-count 1 {flags} --strict", 1, "Analysis invalid!", *says)

    def test_default_for_a_missing_key(self):
        self.warns("zero", f"{REGISTERS} read-committed,strict-serializable", "missing key must return null")
        self.check("blank", f"{REGISTERS} PL-1", 0, 'read "" from key')

    def test_own_write(self):
        self.warns("forgetful", f"{REGISTERS} read-uncommitted --key-count 1", "although it had just written")

    def test_reply_without_its_writes(self):
        self.warns("reads-only", f"{REGISTERS} read-committed", "must repeat all")

    def test_empty_transactions_prove_nothing(self):
        self.check("no-steps", f"--node-count 1 {REGISTERS} read-committed", 2, "came back empty")

    def test_unknown_element(self):
        self.warns("padded", "-w broadcast", '"end", which was never added')

    def test_schemas(self):
        self.warns("loose", "-w broadcast", 'the member "neighbours"', '"msg_id" that is not an integer')

    def test_untidy_lines(self):
        self.warns("untidy", "-w echo", "text after a message", "an empty line")

    def test_committed_offsets(self):
        self.warns("invents", "-w kafka", "n0 listed 777777 as the committed offset")
        self.check("plain", "-w kafka --node-count 1 --key-count 1 --max-writes-per-key 9999 --rate 1000 "
                   "--time-limit 2 --strict", 1, "listed nothing .* acknowledged a commit")


class Models(Case):
    def test_what_each_model_forbids(self):
        """Puts histories into a stored run. Each transaction ends before the next begins."""
        strong = {"PL-SI", "PL-3", "PL-SS"}
        single = strong | {"PL-2+", "PL-2.99"}
        models = single | {"PL-2", "PL-CS", "prefix", "update-atomic", "linearizable"}
        self.check("primary.py", f"{REGISTERS} {','.join(sorted(models))} --strict", 0)
        header = [line for line in self.history() if "type" not in line]
        for text, forbidding in (
                ("wx1 rx-", strong | {"prefix", "update-atomic"}),
                ("rx- wx1, rx- wx2", single | {"PL-CS", "update-atomic"}),
                ("wx1 wy1, rx1 ry-", single),
                ("rx- wy1, ry- wx1", {"PL-2.99", "PL-3", "PL-SS"}),
                ("wx1, rx-", {"PL-SS"}),
                ("wx1 wx2, rx1", models - {"linearizable"})):
            for write in ("w", "append"):
                self.assertEqual(self.refuted(header, text, write) & models, forbidding, (text, write))
        # Elle does not order two blind writes of a register.
        self.assertEqual(self.refuted(header, "wx1, wx2, rx1", "w"), {"second-opinion"})

    def refuted(self, header, text, write):
        """A step is r or w, a key, and a digit or - for null."""
        def step(word, done):
            value = None if word[2] == "-" else int(word[2])
            if word[0] == "w":
                return [write, word[1], value]
            return ["r", word[1], (value if write == "w" else [value]) if done and value else None]
        lines = []
        for process, words in enumerate(text.split(",")):
            for kind in ("invoke", "ok"):
                lines.append({"index": len(lines), "time": len(lines), "process": process, "type": kind,
                              "f": "txn", "value": [step(word, kind == "ok") for word in words.split()]})
        (self.last / "history.jsonl").write_text("".join(json.dumps(line) + "\n" for line in header + lines))
        return set(re.findall(r"^(\S+): invalid", self.ordeal("check store/latest", 1), re.M)) - {"verdict"}


class Programs(Case):
    def test_linked_launcher_without_first_line(self):
        (self.folder / "app").mkdir()
        (self.folder / "app/node").symlink_to(ODD)
        launcher = self.folder / "app/launch"
        launcher.write_text('exec "${0%/*}/node" "$@"\n')
        launcher.chmod(0o755)
        (self.folder / "link").symlink_to(launcher)
        self.check("plain", "-w echo --bin ./link", 0)
        launcher.write_text("print(1)\n")
        self.check("plain", "-w echo --bin ./link", 1, "so /bin/sh ran it")

    def test_messages_are_rewritten_and_reach_a_node_that_waits_in_init(self):
        self.check("handshake", "-w echo --strict", 0)
        init, hello, *_ = (self.last / "node-logs/n0.log").read_text().splitlines()
        self.assertIn('"body":{"type":"init","node_id":"n0","node_ids":["n0","n1"],"msg_id":1}', init)
        self.assertEqual(re.sub(r'^{"id":\d,', "", hello),
                         r'"src":"n1","dest":"n0","body":{"z":{"k":1.50},"a":[[],{},[1e3,"\\"," \" }"]]}}')

    def test_a_limit_of_the_services_does_not_accuse_the_node(self):
        self.check("deep", "-w echo", 2, "Ordeal cannot store")


class Faults(Case):
    def test_kill_ends_an_open_request(self):
        self.check("stalls", "-w unique-ids --node-count 1 --nemesis kill --time-limit 4", 1, "Duplicate id")
        self.assertIn("the node was killed", [op.get("error") for op in self.history()])

    def test_kill_without_a_later_request(self):
        self.ordeal(self.plan("plain", "echo", "{at: 0s, for: 200ms, fault: kill, target: n2}", nodes=3), 2,
                    "No request succeeded on a node after its restart")

    def test_first_partition_starts_at_once(self):
        self.check("plain", "-w echo --nemesis partition", 0)
        self.assertRegex((self.last / "plan.yaml").read_text(), r"\bat: 0m?s")


class Explanations(Case):
    def test_a_counter_is_not_taken_for_the_element(self):
        cut = "{at: 200ms, for: 800ms, fault: partition, target: n1}"
        self.ordeal(self.plan("counted", "broadcast", cut, "final_wait: 1s"), 1,
                    r'the only message to n\d with \d+ in "item.value" was dropped')

    def test_a_key_is_called_a_key(self):
        self.check("plain", f"{REGISTERS} read-committed", 0)
        self.ordeal("check store/latest --model read-committed", 1, r"an impossible value from key \d")

    def test_a_node_that_answered_before_handles_the_type(self):
        output = self.check("stalls", "-w unique-ids --node-count 1 --availability total", 1,
                            "It answered 3 other requests of this type")
        self.assertNotIn("handles this type", output)


class Results(Case):
    def expect(self, *patterns):
        for pattern in patterns:
            self.assertRegex((self.folder / "store/current/results.edn").read_text(), pattern)

    def share(self, f):
        counts = collections.Counter(op["f"] for op in self.history() if op.get("type") == "invoke")
        return counts[f] / counts.total()

    def test_sets(self):
        self.check("plain", "-w broadcast", 1)
        last = max((op for op in self.history() if op.get("f") == "read" and op["type"] == "invoke"),
                   key=lambda op: op["index"])
        lost = [str(op["value"]) for op in self.history()
                if op.get("f") == "broadcast" and op["type"] == "ok" and op["node"] != last["node"]]
        self.expect(rf":lost \({' '.join(lost)}\)", f":lost-count {len(lost)},", r":stale \(\d",
                    r":never-read \(\)", ":duplicated-count 0")

    def test_ids(self):
        self.check("plain", "-w unique-ids", 1)
        self.expect(":duplicated {1 2, 2 2", ":duplicated-count [1-9]")

    def test_counter(self):
        self.check("sum", "-w g-counter --node-count 1 --rate 2000", 0)
        self.expect(r":final-reads \((\d+)\),\s+:acceptable \(\[\1 \1\]\)")
        self.assertAlmostEqual(self.share("add"), 1 / 3, delta=0.1)

    def test_transactions(self):
        self.check("forgetful", "-w txn-rw-register --key-count 1", 1)
        self.expect(r":anomaly-types \(.*:internal", r':internal \("internal: T\d+ read')

    def test_kafka(self):
        self.check("primary.py", "-w kafka --node-count 1 --rate 2000", 0)
        self.expect(r":bad-error-types \(\)")
        self.assertLess(self.share("assign"), 0.07)


if __name__ == "__main__":
    test_main.main(threads=4)
