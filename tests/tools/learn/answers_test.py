"""The laziest wrong answers and unusual right ones, for each graded step of the simulated lessons."""
import json
import re

import test_main
from student import ORDEAL, ROOT, CourseTest, Student, edited


def lines(events):
    return "".join(json.dumps(event) + "\n" for event in events)


def history(text):
    """In `1w5 2r`, process 1 writes 5, and then process 2 reads nil."""
    events = []
    for process, f, digits in re.findall(r"(\d)([rw])(\d*)", text):
        op = {"process": int(process), "f": "read" if f == "r" else "write"}
        value = int(digits) if digits else None
        events.append({**op, "type": "invoke", "value": None if f == "r" else value})
        events.append({**op, "type": "ok", "value": value})
    return lines(events)


class Histories(CourseTest):
    lesson = 1

    def test_answers_as_people_type_them(self):
        for line in ("C: valid", "c:valid", "c: valid\u00a0", "c:\u00a0valid", "c\uff1avalid", "  c: valid",
                     "\tc:\tValid.", "c = valid", "c: \u201cvalid\u201d", "c: `valid`", "c:\nc: valid",
                     "c:\n  valid", "c:valid # p2 first", "c: valid\nI am not sure [", "  c:valid"):
            self.right(2, "answers.yaml", self.student.solution("answers.yaml", "c: valid", line))
        self.right(2, "answers.yaml", self.student.solution("answers.yaml").upper().encode("utf-16"))

    def test_the_overview_sends_nobody_to_the_folder_they_are_in(self):
        self.assertIn("Next: read lesson.md", self.student.run("learn").stdout)

    def test_hedged_answers(self):
        for line, says in (("c: valid invalid", "Write one of"), ("c: [valid, invalid]", "Write one of"),
                           ("c: valid\nC: invalid", "Keep one"), ("c: valid\nc: invalid", "Keep one"),
                           ("# c: valid", "Add the line"), ("c:", "yaml:3: c has no answer")):
            self.wrong(2, "answers.yaml", self.student.solution("answers.yaml", "c: valid", line), says)
        for word in "valid", "invalid":
            self.wrong(2, "answers.yaml", "".join(f"{key}: {word}\n" for key in "bcdef"), "not right yet")

    def test_orders(self):
        example = re.search("such as: (.*)", self.student.read("answers.yaml"))[1]
        self.wrong(3, "answers.yaml", "order_c: " + example, "holds 2")
        for order in "p2 -> p1 -> p3", "p2<p1<p3", "P2, then P1, then P3.", "p2p1p3", "\n- p2\n- p1\n- p3":
            self.right(3, "answers.yaml", "Order C: " + order)
        self.right(4, "answers.yaml", "order_f: 2 \u2192 3 \u2192 1 \u2192 4")
        for order, says in ("p2 p3", "once"), ("p2 p3 p1 p4 p1", "once"), ("p1 p4 p2 p3", "had ended"):
            self.wrong(4, "answers.yaml", "order_f: " + order, says)

    def test_a_given_history_is_not_ones_own(self):
        for name in "abcdef":
            says = "same history" if name in "bde" else "is valid under"
            self.wrong(5, "mine.jsonl", self.student.read(name + ".jsonl"), says)
        self.wrong(5, "mine.jsonl", history("7w8 5w9 6r8"), "same history as b.jsonl")
        unanswered = lines([{"process": 9, "type": "invoke", "f": "read", "value": None}])
        self.wrong(5, "mine.jsonl", history("7w8 5w9 6r8") + unanswered, "same history as b.jsonl")

    def test_own_histories(self):
        for text in "1w1 1w1 2r", "1w1 1w2 1w1 2r2", "1w1 2w1 1w2 3r1", "2r1 1w1", "1w1 1w 2r1":
            self.right(5, "mine.jsonl", history(text))
        for text in "1r9", "1w1 1w1 1r", "1w1 1w2 1w1 1r2", "1w1 1w1 2r9", "1w1 2r1 2r":
            self.wrong(5, "mine.jsonl", history(text), "invalid under the model `sequential`")
        self.wrong(5, "mine.jsonl", history("1w1 1w1 2r1"), "is valid under")
        self.wrong(5, "mine.jsonl", "", "mine.jsonl")
        self.wrong(5, "mine.jsonl", history("1w2 1r2").replace("2", "1", 1), "same value")


class Outcomes(CourseTest):
    lesson = 2

    def test_each_label_matters(self):
        right = self.student.solution("answers.yaml")
        self.right(2, "answers.yaml", right.replace("_", " ").upper())
        for label in "ok", "fail", "info":
            self.wrong(2, "answers.yaml", re.sub("fail|info", label, right), "With your labels")
            for key, correct in re.findall("(.*): (fail|info)", right):
                if label != correct:
                    text = edited(right, f"{key}: {correct}", f"{key}: {label}")
                    self.wrong(2, "answers.yaml", text, "With your labels")


class StaleRead(CourseTest):
    def setUp(self):
        super().setUp()
        self.student = Student(self.root / "course", 3, "Mo")  # With most names, the stale read returns nil.
        self.events = [json.loads(line) for line in self.student.read("run.jsonl").splitlines()]
        asked, self.reads, self.writes = {}, [], []
        for event in self.events:
            if event["type"] == "invoke":
                asked[event["process"]] = event
            elif event["type"] == "ok" and event["f"] in ("read", "write"):
                (self.reads if event["f"] == "read" else self.writes).append([asked[event["process"]], event])
        self.stale, self.missed = next(
            (read, write) for read in self.reads for write in self.writes if write[0]["key"] == read[0]["key"]
            if write[1]["index"] < read[0]["index"] and write[1]["version"] > read[1].get("version", 0))
        self.old = next((write for write in self.writes if write[0]["value"] == self.stale[1]["value"]), [])

    def test_the_page_says_that_it_hides_the_verdict(self):
        self.assertFalse("could not decide" in self.student.read("run.html"))
        self.assertTrue(">Hidden<" in self.student.read("run.html"))

    def test_answers(self):
        value = self.missed[0]["value"].replace("-", "\u2013")
        for event in self.stale:
            self.right(2, "answers.yaml", f"stale_read: [{event['index']}]\nmissed_value:'{value}'")
        for index in list(range(300)), "'{{run.index}}'":
            self.wrong(2, "answers.yaml", f"stale_read: {index}\nmissed_value: {value}", "stale_read")
        self.wrong(3, "answers.yaml", "stale_node: n1 n2 n3 n4 n5\nnew_leader: n1 n2 n3 n4 n5", "Not right")
        leaders = re.findall(r'data-label="Leader">n(\d)', self.student.read("run.html"))
        self.right(3, "answers.yaml", f"Stale node: N{leaders[0]}\nnew-leader: {leaders[1]}")

    def test_a_history_cut_by_hand(self):
        self.right(4, "small.jsonl", lines(self.old + self.missed + self.stale))

    def test_cuts_that_do_not_show_the_violation(self):
        def renumbered(events):
            ordered = sorted(events, key=lambda event: event["index"])
            return lines({**event, "index": index} for index, event in enumerate(ordered))

        first, second = [read for read in self.reads if read[1]["value"]][:2]
        self.wrong(4, "small.jsonl", renumbered(first + second), "lines that were cut")
        self.wrong(4, "small.jsonl", renumbered(first + self.stale), "lines that were cut")
        self.wrong(4, "small.jsonl", renumbered(self.stale), "at least 2")
        self.wrong(4, "small.jsonl", renumbered(self.writes[0] + self.writes[1]), "is valid under")
        self.wrong(4, "small.jsonl", lines(self.events), "at most 10")
        self.right(4, "small.jsonl", renumbered(self.missed + self.stale))


class ProvingNothing(CourseTest):
    lesson = 4

    def test_plans(self):
        def plan(*changes):
            return self.student.solution("plan.yaml", *changes)

        self.wrong(2, "plan.yaml", plan("events:\n    -", "events: []\n#"), "fault")
        self.wrong(2, "plan.yaml", plan("at: 1s", "at: 100s"), "fault")
        self.wrong(2, "plan.yaml", plan("\nexpect", "\n#"), "belongs to the lesson")
        self.wrong(3, "plan.yaml", plan("n1,n2", "n1,n2,n3"), "in 0 of 20")
        self.wrong(3, "plan.yaml", (ROOT / "plans/plants/R22.yaml").read_text(), "belongs to the lesson")
        self.right(2, "plan.yaml", plan("rate: 60", "rate: 2", "limit: 6s", "limit: 45s"))
        self.right(3, "plan.yaml", plan(', target: "n1,n2"', "", "\n", "\r\n"))


class Workload(CourseTest):
    lesson = 5

    def test_scripts(self):
        def script(*changes):
            return self.student.solution("script.yaml", *changes)

        self.student.write("choice.yaml", "")
        self.right(2, "script.yaml", script("- {at: 4s", "#"))
        self.right(2, "script.yaml", script("f: write", "f: cas", '"a"', '[~, "a"]'))
        random = re.sub(r"workload:\n(  .*\n)*", "workload: {name: register}\n", script())
        self.wrong(2, "script.yaml", random, "must be a script")
        self.wrong(2, "script.yaml", script("at: 2s", "at: 900ms", "2100ms", "1s"), "belongs to the lesson")

    def test_choices(self):
        self.student.write("script.yaml", "")
        self.right(3, "choice.yaml", self.student.solution("choice.yaml", "bank", "bank, accounts: 3"))
        self.wrong(3, "choice.yaml", (ROOT / "plans/plants/K1.yaml").read_text(), "belongs to the lesson")
        self.wrong(3, "choice.yaml", self.student.solution("choice.yaml", "bank", "counter"), "in 0 of 20")

    def test_the_manual_does_not_name_the_workload(self):
        for page in ROOT.glob("docs/**/*.md"):
            self.assertEqual(re.findall(r"(?m)^(?=.*\bK1\b).*\bbank\b", page.read_text()), [], page)


class Shrinking(CourseTest):
    lesson = 6

    def shrunk(self, seeds):
        self.student.run("sim", "--plan", "search.yaml", "--seeds", seeds, "--no-store", "--shrink", "out")
        return self.student.read("out")

    def test_plans_from_elsewhere(self):
        script = Student(self.student.course, 5).solution("script.yaml")
        shipped = (ROOT / "plans/shrunk/R19.yaml").read_text()
        disguised = edited(script, "key: x", "key: r2", '"a"', '"1-1"', "\nname: script", "\nname: shrunk",
                           "faults: 2", "faults: 0")
        own = self.shrunk(self.student.seeds())
        moved = re.sub(r"\{at: \w+, client", "{at: 7ms, client", own)
        other = Student(self.root / "other", 6, "Bo").seeds()
        for text in (script, own[:own.index("version")] + disguised, shipped, moved, self.shrunk(other),
                     self.shrunk("1..100"), edited(own, "[R19]", "[]")):
            self.wrong(2, "small.yaml", text, "was not shrunk from")

    def test_what_the_shrinker_writes(self):
        first, last = map(int, self.student.seeds().split(".."))
        self.right(2, "small.yaml", self.shrunk(f"{first + 800}..{last}"))
        written = self.shrunk(f"{first}..{last}")
        self.right(2, "small.yaml", re.sub(r"(?m)^#.*\n", "", written).replace("\n", "\r\n"))
        self.student.run("sim", "--plan", "out", "--shrink", "again")
        self.right(2, "small.yaml", self.student.read("again"))

    def test_a_plan_that_was_cut_too_much(self):
        first, last = map(int, self.student.seeds().split(".."))
        plans = (self.shrunk(f"{seed}..{last}") for seed in range(first, last, 50))
        plan = next(plan for plan in plans if "fault: " in plan and "\nsim: " not in plan)
        cut = re.sub(r"faults:\n  events:\n(    - .*\n)+", "", plan).replace("plants:", "faults: {}\nplants:")
        self.wrong(2, "small.yaml", cut, "only if it still fails")

    def test_the_report_has_the_leader_step_down_before_its_answer(self):
        self.student.write("small.yaml", self.shrunk("16..16"))
        run = self.student.run("sim", "--plan", "small.yaml")
        events = map(json.loads, self.student.read("store/latest/history.jsonl").splitlines())
        asked, told = [event["time"] for event in events if event["f"] == "write" and event["value"] == "1-1"]
        leaders = json.loads(self.student.read("store/latest/run.json"))["leaders"]
        led = next(one for one in leaders if one["from_ns"] < asked < one["to_ns"])
        self.assertLess(led["to_ns"], told)
        self.assertNotIn("as leader", run.stdout)

    def test_stories(self):
        for story in ("d, b, c, a", "D->B->C->A", "D \u2192 B \u2192 C \u2192 A", "D-B-C-A", "D>B>C>A",
                      "[D, B, C, A]"):
            self.right(3, "answers.yaml", self.student.solution("answers.yaml", "D B C A", story))
        for change in ("D B C A", "A B C D"), ("bug: C", "bug: A B C D"), ("symptom: A", "symptom: C"):
            self.wrong(3, "answers.yaml", self.student.solution("answers.yaml", *change), "Not right")


class Checker(CourseTest):
    lesson = 7

    def returning(self, expression):
        return self.student.solution("checker.py", "added - set(reads[-1])", expression)

    def test_shortcuts(self):
        for invalid in ("True", "len(reads[-1]) < len(added)", "len(reads[-1]) != len(added)",
                        "set(reads[-1]) != added", "sum(reads[-1]) < sum(added)",
                        "max(added) not in reads[-1]",
                        "added - set(max(reads, key=len))", "added - set(reads[-2:][0])",
                        "reads[-1] and added - set(reads[-1])",
                        "all(op['type'] != 'info' for op in history)"):
            self.wrong(2, "checker.py", self.returning(f"[1] if {invalid} else []"), "calls a history")

    def test_asking_ordeal(self):
        call = "[1] * __import__('subprocess').call(['ordeal', 'check', sys.argv[1], '--model', 'set-full']"
        by_path = call.replace("ordeal", ORDEAL)
        for whole in call + ")", by_path + ", env={})":
            self.wrong(2, "checker.py", self.returning(whole), "find the verdict itself")

    def test_a_stricter_checker_that_exits_with_its_verdict(self):
        stricter = self.returning("added.union(*reads) - set(reads[-1])")
        self.right(2, "checker.py", "\ufeff" + stricter.replace("\n", "\r\n") + "sys.exit(bool(missing))")


class Guarantees(CourseTest):
    lesson = 8

    def test_answers(self):
        values = sorted(set(re.findall(r'"(\d+-\d+)"', self.student.read("lock.jsonl"))))
        self.student.write("lock.yaml", "")
        self.wrong(3, "answers.yaml", f"late_write: {values}", "Not right")
        self.wrong(4, "answers.yaml", "raft: sequential\ncrdt: sequential", "Not right")
        self.wrong(4, "answers.yaml", "raft: register causal\ncrdt: register causal", "Write one of")
        self.right(4, "answers.yaml", "Raft: Linearisable\nCRDT: causal")

    def test_plans(self):
        start = self.student.read("lock.yaml")
        for change in ("for: 2s", "for: 1ms"), ("concurrency: 2", "concurrency: 1"), ("redlock", "raft"):
            self.wrong(5, "lock.yaml", edited(start, *change), "lock.yaml")
        self.wrong(5, "lock.yaml", start, "is invalid")
        self.right(5, "lock.yaml", edited(start, "fencing: none", "fencing: 'majority'", "\nseed", "\n#"))


if __name__ == "__main__":
    test_main.main()
