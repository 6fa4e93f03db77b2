"""What 0.3 and 0.4 stored is still reported, and what they printed for programs keeps its fields."""
import csv
import html
import json
import re
import shutil
from xml.etree import ElementTree

import test_main
from release import RELEASE, RELEASE_0_4, OnCopy, get, read_json, rows

BUILD = "0.1.0 8772543b"
BAD_ARGUMENTS = 254
# What a reader takes from a result. Times, paths and the checkers' longer explanations may change.
FINDINGS = re.compile(r"\.(format|command|name|seed|verdict|exit_code|summary|headline|checker|vacuous"
                      r"|(violation|operations|faults)\.\w+|details\.(seeds|failed|unknown))(\.\d+)?$")
# The members of these depend on what happened in a run. The stored runs cover them.
BY_CHANCE = re.compile(r"\.findings\.\d+\.(details|witnesses)\.")


def members(value, path=""):
    """Maps paths such as .results.0.verdict to their values."""
    found = {path: value}
    inner = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for name, member in inner:
        found.update(members(member, f"{path}.{name}"))
    return found


def plain_values(value):
    return {path: one for path, one in members(value).items() if not isinstance(one, (dict, list))}


def with_short_times(value):
    """A sentence of an earlier release says 10.000000s for 10.000 s."""
    return re.sub(r"\b(\d+\.\d{3})\d{3}s\b", r"\1 s", value) if isinstance(value, str) else value


def fields(found):
    """Pairs of a path, with * for each index, and a type. A member that is null has only its path."""
    pairs = set()
    for path, value in found.items():
        path = re.sub(r"\.\d+\b", ".*", path)
        pairs.add((path, ""))
        if value is not None:
            pairs.add((path, "float" if type(value) is int else type(value).__name__))
    return pairs


def xml_fields(element, path=""):
    path += "/" + element.tag
    found = {path, *(f"{path}@{name}" for name in element.attrib)}
    if (element.text or "").strip():
        found.add(path + "/text()")
    return found.union(*(xml_fields(child, path) for child in element))


def xml_outcomes(root):
    """Of the results. The cases of a run's rounds are an addition, in a class of their own."""
    return [(case.get("name"), [child.tag for child in case if child.tag in ("failure", "error")])
            for case in root.iter("testcase") if not case.get("classname").endswith(".rounds")]


class Compared(OnCopy):
    def assert_values_kept(self, old, new):
        self.assertTrue(old)
        found = {path: new.get(path, "is missing") for path in old}
        self.assertEqual({path: (old[path], now) for path, now in found.items() if now != old[path]}, {})

    def assert_xml_kept(self, old_file, new_file, same_cases=True):
        old, new = (ElementTree.parse(file).getroot() for file in (old_file, new_file))
        self.assertEqual(xml_fields(old) - xml_fields(new), set())
        if same_cases:
            self.assertEqual(xml_outcomes(new), xml_outcomes(old))

    def assert_output(self, name, finished, same_findings=True, reworded=(), worded=with_short_times):
        old = read_json(self.release / "outputs" / f"{name}.json")
        self.assertEqual(finished.returncode, old["exit_code"], finished.stderr)
        new = json.loads(finished.stdout)
        wanted = {path: one for path, one in members(old).items()
                  if same_findings or not BY_CHANCE.search(path)}
        self.assertEqual(fields(wanted) - fields(members(new)), set())
        self.assert_xml_kept(self.release / "outputs" / f"{name}.xml", self.folder / f"{name}.xml",
                             same_findings)
        if same_findings:
            findings = {path: worded(one) for path, one in plain_values(old).items()
                        if FINDINGS.search(path) and path not in reworded}
            self.assert_values_kept(findings, plain_values(new))

    def assert_served(self, url, store, run):
        stored = read_json(store / run / "verdict.json")
        self.assertIn(f"/runs/{run}/", get(url))
        page = html.unescape(get(f"{url}runs/{run}/"))
        for text in f">{stored['verdict']}<", stored.get("headline") or "", *stored["vacuous"]:
            self.assertIn(text, page)
        listed = get(url + "files").splitlines()
        for file in filter(lambda path: path.is_file(), (store / run).rglob("*")):
            self.assertIn(str(file.relative_to(store)), listed)
            self.assertEqual(get(f"{url}files/{file.relative_to(store)}"), file.read_text())


class Outputs(Compared):
    def commands(self, kind, count):
        chosen = {name: command for its_kind, name, *command in rows("outputs.txt") if its_kind == kind}
        self.assertEqual(len(chosen), count)
        return chosen.items()

    def report(self, name, command):
        return self.ordeal(*command, "--json", "--junit", f"{name}.xml", exit_code=None)

    def test_stored_runs_are_checked_with_the_same_findings(self):
        for release in "0.1", "0.2":
            shutil.copytree(RELEASE.parent / release / "store", self.folder.parent / release / "store",
                            symlinks=True)
        for name, command in self.commands("stored", 9):
            with self.subTest(name):
                self.assert_output(name, self.report(name, command))

    def test_new_runs_have_the_old_fields(self):
        for name, command in self.commands("new", 6):
            with self.subTest(name):
                self.assert_output(name, self.report(name, command), same_findings=False)

    def test_shards_are_merged_with_the_same_findings(self):
        for name, command in self.commands("merged", 4):
            with self.subTest(name):
                finished = self.report(name, command)
                # A merge checks nothing again, so it quotes the stored sentences.
                self.assert_output(name, finished, worded=lambda stored: stored)
                self.assertIn(f"written by Ordeal {BUILD}", finished.stderr)

    def test_the_failure_in_old_shards_keeps_its_run_and_is_not_shrunk(self):
        merge = "merge", "shards/sim/1", "shards/sim/2", "--store", "merged"
        report = json.loads(self.ordeal(*merge, "--json", exit_code=1).stdout)["results"][-1]["report"]
        stored = [page.read_text() for page in RELEASE.glob("shards/sim/*/latest/report.html")]
        self.assertIn((self.folder / report).read_text(), stored)
        self.ordeal(*merge, "--shrink", "small.yaml", exit_code=BAD_ARGUMENTS)


class Runs(Compared):
    def test_every_run_is_served_with_its_verdict_and_its_files(self):
        runs = []
        for store in "store", "shards/sim/1", "shards/run/1", "shards/run/2":
            url = self.serve(store)
            for verdict in (RELEASE / store).glob("*/2*/verdict.json"):
                runs.append(verdict.parent.relative_to(RELEASE / store))
                with self.subTest(runs[-1]):
                    self.assert_served(url, RELEASE / store, runs[-1])
        self.assertEqual(len(runs), 16)

    def test_a_new_report_gives_the_stored_headline_or_reasons(self):
        for run, *flags in (("store/vacuous",), ("shards/sim/1",), ("shards/run/1", "--system", "flights")):
            with self.subTest(run):
                stored = read_json(RELEASE / run / "latest/verdict.json")
                self.ordeal("check", f"{run}/latest", *flags, "--report", "new.html",
                            exit_code=stored["exit_code"])
                page = html.unescape(re.sub("<[^>]*>", "", (self.folder / "new.html").read_text()))
                for text in stored["vacuous"] or [stored["headline"]]:
                    self.assertTrue(text in page, text)


class Experiments(Compared):
    def stored_folder(self, name):
        folder, = (RELEASE / "store/experiments" / name).iterdir()
        return folder.relative_to(RELEASE)

    def test_results_of_another_build_are_decided_again_from_their_runs(self):
        """own-claims/far-node.yaml is the experiment inputs/far-node.yaml, worded as a claim."""
        folders = [self.stored_folder(name) for name in ("far-node", "seats-are-kept")]
        for folder in folders:
            (self.folder / folder / "result.json").unlink()
            (self.folder / folder / "report.html").unlink()
        report = "claims", "report", "--folder", "own-claims"
        self.assertIn("add --other-builds", self.ordeal(*report, exit_code=254).stderr)
        self.ordeal(*report, "--other-builds")
        index = (self.folder / "store/experiments/index.html").read_text()
        for folder in folders:
            with self.subTest(folder):
                old, new = (read_json(root / folder / "result.json") for root in (RELEASE, self.folder))
                figures = {path: one for path, one in plain_values(old).items()
                           if path.startswith(".environments.") and ".findings." not in path}
                self.assert_values_kept(figures, plain_values(new))
                self.assertTrue("</span>Yes</p>" in (self.folder / folder / "report.html").read_text())
                self.assertIn(f"{folder.parent.name}/{folder.name}/report.html", index)

    def test_an_experiment_of_another_build_is_judged_on_request(self):
        folder = self.stored_folder("far-node")
        judge = "experiment", "inputs/far-node.yaml", "--env", "sim", "--judge", "--json"
        self.assertIn("add --other-builds", self.ordeal(*judge[:-1], exit_code=2).stdout)
        result = json.loads(self.ordeal(*judge, "--other-builds").stdout)["results"][0]
        self.assertEqual((result["verdict"], result["report"]), ("supported", f"{folder}/report.html"))

    def test_a_new_run_keeps_the_old_results_and_names_them(self):
        folder = self.stored_folder("far-node")
        finished = self.ordeal("experiment", "inputs/far-node.yaml", "--jobs", "1", "--json")
        report = json.loads(finished.stdout)["results"][0]["report"]
        self.assertTrue(folder.name in report + (self.folder / report).read_text())
        for file in (RELEASE / folder).rglob("*.*"):
            self.assertEqual((self.folder / file.relative_to(RELEASE)).read_text(), file.read_text())

    def test_claims_are_shipped_under_their_names_and_their_old_files_are_read(self):
        names = {file.stem for file in RELEASE.glob("claims/*.yaml")}
        self.assertEqual(len(names), 45)
        for flags in (), ("--folder", "claims"):
            listed = re.findall(r"^ +([a-z0-9-]+): ", self.ordeal("claims", "list", *flags).stdout, re.M)
            self.assertEqual(names - set(listed), set(), flags)


class Lessons(Compared):
    def grade(self, form, *flags):
        return self.ordeal("learn", "grade", "course", "--only", "1,2,4", "--format", form, *flags).stdout

    def test_lessons_keep_their_numbers_and_their_old_files_are_read(self):
        files = list(RELEASE.glob("lessons/*/lesson.yaml"))
        self.assertEqual(len(files), 10)
        for flags in (), ("--lessons", "lessons"):
            listed = self.ordeal("learn", "--course", "new", *flags).stdout
            for file in files:
                title = re.search("^title: (.*)", file.read_text(), re.M)[1]
                self.assertRegex(listed, rf"(?m)^ *{int(file.parent.name[:2])} +{re.escape(title)}$")

    def test_a_student_continues(self):
        self.assertIn("Lesson 4", self.ordeal("learn", "check").stdout)
        self.ordeal("learn", "check", "2", exit_code=1)
        self.assertIn("Hint 2: ", self.ordeal("learn", "hint", "2").stdout)
        shutil.copy(RELEASE / "lessons/02-unknown-outcomes/solution/answers.yaml", self.folder / "course/02")
        self.ordeal("learn", "check", "2")

    def test_the_shipped_lessons_give_the_old_points(self):
        old = csv.DictReader((RELEASE / "grades/grades.csv").read_text().splitlines())
        (new,) = csv.DictReader(self.grade("csv").splitlines())
        # The teacher is told that the course was begun with another version.
        self.assertRegex(new["notes"], r"^Started with Ordeal 0\.1\.0 [^;]*$")
        self.assert_values_kept(plain_values(list(old)), plain_values([{**new, "notes": ""}]))

    def test_a_copy_of_the_lessons_gives_the_old_grades(self):
        old = read_json(RELEASE / "grades/gradescope.json")
        new = json.loads(self.grade("gradescope", "--lessons", "lessons"))
        self.assertEqual(fields(members(old)) - fields(members(new)), set())
        scores = {path: one for path, one in plain_values(old).items() if not path.endswith(".output")}
        self.assert_values_kept(scores, plain_values(new))
        self.grade("junit", "--lessons", "lessons", "--output", "junit.xml")
        self.assert_xml_kept(RELEASE / "grades/junit.xml", self.folder / "junit.xml")


class Release04(Compared):
    release = RELEASE_0_4

    def test_stored_runs_are_checked_with_the_same_findings(self):
        commands = rows("outputs.txt", self.release)
        self.assertEqual(len(commands), 3)
        for name, *command in commands:
            with self.subTest(name):
                finished = self.ordeal(*command, "--json", "--junit", f"{name}.xml", exit_code=None)
                self.assert_output(name, finished)

    def test_claims_are_shipped_under_their_names_and_their_old_files_are_read(self):
        names = {file.stem for file in self.release.glob("claims/*.yaml")}
        self.assertEqual(len(names), 18)
        for flags in (), ("--folder", "claims"):
            listed = re.findall(r"^ +([a-z0-9-]+): ", self.ordeal("claims", "list", *flags).stdout, re.M)
            self.assertEqual(names - set(listed), set(), flags)

    def test_published_results_still_count(self):
        listed = self.ordeal("claims", "list", "--folder", "claims").stdout
        for name in "byzantine-survives-fewer-crashes", "collapse-needs-no-fault":
            self.assertRegex(listed, rf"{name}: .*\n    (Yes|No|It depends).* This agrees with the episode")

    def test_lessons_keep_their_numbers_and_their_old_files_are_read(self):
        files = list(self.release.glob("lessons/*/lesson.yaml"))
        self.assertEqual(len(files), 8)
        for flags in (), ("--lessons", "lessons"):
            listed = self.ordeal("learn", "--course", "new", *flags).stdout
            for file in files:
                title = re.search('^title: "?([^"\n]*)', file.read_text(), re.M)[1]
                self.assertRegex(listed, rf"(?m)^ *{int(file.parent.name[:2])} +{re.escape(title)}$")


class HiddenCommands(OnCopy):
    """Manifests and system files name these commands, although the help does not list them."""

    def test_they_exist_and_refuse_to_work_outside_a_run(self):
        for command in "holder", "http-system", "job-store", "shard-pod":
            self.assertIn(f"ordeal {command}: ", self.ordeal(command, exit_code=BAD_ARGUMENTS).stderr)

    def test_a_pod_tells_an_older_command_that_their_builds_differ(self):
        orders = "0.1.0 (older)", ".", "store", "2", "1,2", "ordeal", "sim", "--seeds=1..4"
        refusal = self.ordeal("shard-pod", *orders, exit_code=BAD_ARGUMENTS).stderr
        self.assertRegex(refusal, r"image has Ordeal .* 0\.1\.0 \(older\)")


if __name__ == "__main__":
    test_main.main()
