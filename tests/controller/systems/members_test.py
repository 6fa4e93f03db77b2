"""Lasting changes of a cluster: other members, and upgrades. The toy keeps both in files."""

import json
import re

import test_main
from folders_test import FolderTest

COMMANDS = {"list": "ls members", "add": "touch members/{{member_name}}",
            "remove": "rm -f members/{{member_name}}"}
# A node that joins must start empty, and must be told of the members and itself.
START = "test ! -e used && touch used && echo {{name}} {{state}} {{all}} >> {{folder}}/starts"
NODE = {"before_first_start": [{"run": START}], "processes": {"db": ["sleep", "infinity"]}}


def events(*changes):
    listed = [{"round": number, "at": "0s", "for": "100ms", "fault": "members", "shape": shape, "target": to}
              for number, (shape, to) in enumerate(changes, 1)]
    return {"time_limit": "60s", "faults": {"events": listed}, "expect": {"operations": 1}}


class Members(FolderTest):
    def describe_cluster(self, plan, start_timeout="4s", **commands):
        for name in "n1", "n2", "n3":
            self.write("members/" + name, "")
        self.describe(plan=plan, nodes=3, node=NODE, options={"state": ["new", "joins"]},
                      lists={"all": {"each": "{{name}}"}}, start_timeout=start_timeout,
                      members={**COMMANDS, "join_options": {"state": "joins"}, **commands})

    def test_a_removed_node_joins_again_with_an_empty_folder(self):
        self.describe_cluster(events(("remove", "n1"), ("add", "n1")) | {"spares": 1}, start_timeout="30s")
        self.finish(self.start_run(), 0, "members replace n1 by n4", "members add n1")
        starts = (self.stored / "system/starts").read_text().splitlines()
        self.assertEqual(sorted(starts[:3]), [f"n{n} new n1,n2,n3" for n in (1, 2, 3)])
        self.assertEqual(starts[3:], ["n4 joins n1,n2,n3,n4", "n1 joins n1,n2,n3,n4"])
        absences = re.search(r'"absences":(\[.*?\])', (self.stored / "report.html").read_text())
        self.assertEqual([each["node"] for each in json.loads(absences[1])], [1, 4])

    def test_a_change_that_is_refused_is_no_error(self):
        self.describe_cluster(events(("add", "n4"), ("remove", "n1")), remove="echo not now; exit 1")
        self.finish(self.start_run(), 0, "unknown outcome: remove n1", "exit code 1: not now",
                    "the data on n1")

    def test_the_repetition_of_an_open_change_fulfils_only_an_event_that_asks_for_it(self):
        repeats = [("remove", "n1,n2"), ("add", "n5"), ("remove", "one"), ("remove", "n1")]
        self.describe_cluster(events(("add", "n4"), ("remove", "n1"), *repeats), remove="false")
        self.finish(self.start_run(), 2)
        missed = re.findall(r"did not occur: members (\S+): an earlier change",
                            (self.stored / "verdict.json").read_text())
        self.assertEqual(set(missed), {"n1,n2", "n5"})

    def test_members_that_disagree_in_the_end_are_invalid(self):
        plan = events(("add", "n4")) | {"expect": {"operations": 1, "recovery": "6s"}}
        self.describe_cluster(plan, list="[ {{name}} = n3 ] && echo n1,n2,n3 || ls members")
        self.finish(self.start_run(), 1, "n2 lists n1, n2, n3 and n4; n3 lists n1, n2 and n3")

    def test_a_broken_command_accuses_nobody(self):
        for commands, words in (({"list": "echo ID: 7"}, "printed 'ID:', which is not a node"),
                                ({"list": "echo n1 n2"}, "n1 lists n1 and n2 as the members"),
                                ({"list": "false | cat"}, "printed no member"),
                                ({"add": "true && ./absent"}, "Correct it in system.yaml"),
                                ({"add": "false"}, "members was never verified")):
            with self.subTest(commands):
                self.describe_cluster(events(("add", "n4")), **commands)
                self.assertIn(words, " ".join(self.finish(self.start_run(), 2).split()))
        self.describe_cluster(events(("add", "n4")), remove=["absent-program"])
        self.finish(self.start_run("--dry-run"), 254, "members.remove")

    def test_a_fault_that_wipes_a_node_is_refused_beside_it(self):
        plan = events(("add", "n4"))
        plan["faults"]["events"].append({"round": 2, "at": "0s", "for": "1s", "fault": "renew"})
        steps = [{"node": action} for action in ("kill", "wipe", "start")]
        self.describe(plan=plan, nodes=3, members=COMMANDS, faults={"renew": {"inject": steps}})
        self.finish(self.start_run(), 254, "renew wipes its node")

    def test_the_fault_needs_the_key(self):
        self.describe(plan=events(("remove", "one")), nodes=3)
        self.finish(self.start_run(), 254, "lacks the key `members`")


class Upgrades(FolderTest):
    # The new version leaves a mark, and the client answers as that version would.
    UPGRADE = {"inject": [{"node": "kill"}, {"run": "touch new-{{name}}"}, {"node": "start"}],
               "permanent": True}
    REFUSES = """def change(op, answer):
    return {"type": "fail", "error": "broken"} if os.path.exists("new-" + op["node"]) else answer"""

    def test_a_node_that_refuses_all_after_its_upgrade_is_invalid(self):
        faults = {"events": [{"at": "1s", "for": "100ms", "fault": "upgrade", "target": "n2"}]}
        self.describe(self.REFUSES, nodes=2, faults={"upgrade": self.UPGRADE},
                      plan={"time_limit": "3s", "faults": faults, "expect": {"recovery": "1s"}})
        self.finish(self.start_run(), 1, "n2")

    def test_its_round_names_it_although_verify_fails(self):
        random = {"kinds": ["upgrade"], "gap": ["100ms", "100ms"], "duration": ["100ms", "100ms"]}
        upgrade = {**self.UPGRADE, "verify": "! test -e new-n1 || exit 127; exit 1"}
        self.describe(self.REFUSES, faults={"upgrade": upgrade},
                      plan={"time_limit": "20s", "faults": {"random": random}, "expect": {"recovery": "1s"}})
        output = self.finish(self.start_run(), 1, "round 1 (upgrade n1): did not recover")
        self.assertNotIn("no fault took effect", output)


if __name__ == "__main__":
    test_main.main()
