"""Every stored run opens whole, and keeps its verdict."""
import html
import json
import re
import subprocess

import test_main
from release import (BAD_ARGUMENTS, ORDEAL, RELEASES, STORED, OnCopy, get, plain_values, read_json,
                     violations)

# Today's check must repeat these members of verdict.json. Sentences may be reworded, and members added.
KEPT = re.compile(r"\.(verdict|exit_code|without_known|length_ns|(operations|faults)\.\w+|vacuous_codes\.\d+"
                  r"|rounds\.\d+\.(?!(why|fault)$).*)$")


def kept_values(verdict):
    for one in verdict.get("rounds", []):
        # The order of a round's anomalies has no meaning.
        one["anomalies"].sort(key=lambda anomaly: anomaly["code"])
    return {path: one for path, one in plain_values(verdict).items() if KEPT.match(path)}


def page_text(file):
    return html.unescape(re.sub("<[^>]*>", "", file.read_text()))


class Checked(OnCopy):
    def check(self, run, *flags):
        """Returns the stored verdict, and the one that today's program gives."""
        old = read_json(self.folder / run / "verdict.json")
        finished = self.ordeal("check", run, *flags, "--json", exit_code=old["exit_code"])
        (result,) = json.loads(finished.stdout)["results"]
        return old, result["details"]


class EveryRun(Checked):
    def setUp(self):
        super().setUp()
        # This includes controls, and the runs inside searches, shards and shrunk runs.
        self.runs = [file.parent for file in self.each("**/verdict.json", 48)]

    def test_the_walk_finds_every_history_and_every_release(self):
        self.assertCountEqual([file.parent for file in self.each("**/history.jsonl", 1)], self.runs)
        self.assertGreaterEqual(len(RELEASES), 7)
        stores = {run.parents[1] for run in self.runs}
        self.assertLessEqual({release.relative_to(STORED) / "store" for release in RELEASES}, stores)

    def test_it_keeps_its_verdict_its_findings_and_its_rounds(self):
        for run in self.runs:
            with self.subTest(str(run)):
                findings = read_json(self.top / run / "verdict.json")["findings"]
                has_program = any(one["checker"] == "invariant" for one in findings)
                old, new = self.check(run, *(["--system", run / "system"] if has_program else []))
                self.assert_values_kept(kept_values(old), kept_values(new))
                for member in "rounds", "vacuous":
                    if member in old:
                        self.assertEqual(len(new[member]), len(old[member]), member)
                self.assertLessEqual({(one["checker"], one["verdict"]) for one in old["findings"]},
                                     {(one["checker"], one["verdict"]) for one in new["findings"]})
                # Releases before 0.4 stored no code for an anomaly.
                has_codes = "vacuous_codes" in old
                found = {(checker, code if has_codes else None) for checker, code in violations(new)}
                self.assertEqual(found, violations(old))

    def test_it_is_served_with_its_verdict_and_its_files(self):
        urls = {}
        for run in self.runs:
            if run.name == "control":
                continue  # Its files are served as those of the run around it.
            store = run.parents[1]
            if store not in urls:
                urls[store] = self.serve(store)
            with self.subTest(str(run)):
                self.assert_served(urls[store], self.top / store, run.relative_to(store))

    def assert_served(self, url, store, run):
        stored = read_json(store / run / "verdict.json")
        self.assertIn(f"/runs/{run}/", get(url))
        page = get(f"{url}runs/{run}/")
        for text in f">{stored['verdict']}<", stored.get("headline") or "", *stored["vacuous"]:
            self.assertIn(text, html.unescape(page))
        links = set(re.findall('href="/(runs/[^"]*)"', page))
        self.assertTrue(links)
        for link in *links, "metrics":
            get(url + html.unescape(link))
        listed = get(url + "files").splitlines()
        for file in (store / run).rglob("*"):
            name = file.relative_to(store)
            is_left_out = any(part == "saved-data" or part.startswith(".") for part in name.parts)
            if file.is_file() and not is_left_out:
                self.assertIn(str(name), listed)
                self.assertEqual(get(f"{url}files/{name}"), file.read_text())

    def test_its_certificate_is_accepted(self):
        for certificate in self.each("*/certificates/*.cert", 5):
            with self.subTest(str(certificate)):
                run = self.top / certificate.parents[1] / "store" / certificate.stem / "latest"
                history = run / "history.jsonl"
                verified = subprocess.run([ORDEAL.with_name("ordeal-verify"), history, certificate],
                                          cwd=self.top, capture_output=True, text=True, timeout=200)
                self.assertEqual(verified.returncode, 0, verified.stdout + verified.stderr)
                self.ordeal("check", history, exit_code=read_json(run / "verdict.json")["exit_code"])


class KindsOfRun(Checked):
    def test_a_history_keeps_its_verdict_without_its_folder(self):
        self.ordeal("check", "0.2/store/crdt/latest/history.jsonl", "--model", "crdt-set")
        self.ordeal("check", "0.2/store/lock/latest/history.jsonl", "--model", "lock-harm", exit_code=1)

    def test_a_new_report_gives_the_stored_headline_or_reasons(self):
        for run, *flags in (["store/vacuous"], ["shards/sim/1"], ["shards/run/1", "--system", "0.3/flights"]):
            with self.subTest(run):
                old, _ = self.check(f"0.3/{run}/latest", *flags, "--report", "new.html")
                for text in old["vacuous"] or [old["headline"]]:
                    self.assertTrue(text in page_text(self.top / "new.html"), text)

    def test_an_application_that_did_not_recover_stays_invalid_with_its_folder(self):
        for name in "unhealthy", "looping":
            with self.subTest(name):
                old, new = self.check(f"0.4/f5a45a16/store/{name}/latest", "--system", "0.4/f5a45a16/kiosk")
                self.assertEqual(violations(new), violations(old))

    def test_a_known_symptom_still_gives_exit_code_0_beside_its_control(self):
        _, new = self.check("0.5/store/known/latest")
        self.assertEqual((new["verdict"], new["without_known"], new["exit_code"]), ("invalid", "valid", 0))
        self.assertIn(("control", "valid"), [(one["checker"], one["verdict"]) for one in new["findings"]])

    def test_a_new_report_draws_the_race(self):
        self.check("0.5/store/wallet/latest", "--report", "new.html")
        self.assertRegex((self.top / "new.html").read_text(), "Held:.*INSERT INTO users.*Released:")


class Tour(OnCopy):
    release = "0.5"

    def test_its_runs_compare_as_they_did(self):
        old = read_json(self.folder / "expected/tour.json")["results"][-1]["details"]
        finished = self.ordeal("compare", *(run["folder"] for run in old["runs"]), "--json")
        new = json.loads(finished.stdout)["results"][-1]["details"]
        self.assert_values_kept(plain_values(old), plain_values(new))


class Guest(OnCopy):
    release = "0.4/ba5029ff"

    def replay(self):
        """The image is too large to keep. With another QEMU, a replay ends after it has read the run."""
        qemu = self.folder / "qemu-system-x86_64"
        qemu.write_text("#!/bin/sh\necho another build\n")
        qemu.chmod(0o755)
        return subprocess.run([ORDEAL, "replay", "store/guest/latest"], cwd=self.folder, timeout=200,
                              env={"PATH": str(self.folder), "HOME": str(self.folder)},
                              stdin=subprocess.DEVNULL, capture_output=True, text=True)

    def test_the_recording_is_accepted(self):
        finished = self.replay()
        self.assertEqual(finished.returncode, 255, finished.stderr)
        recorded = read_json(self.folder / "store/guest/latest/vm.json")["qemu"]
        self.assertIn(recorded, " ".join(finished.stderr.split()))

    def test_a_changed_system_is_refused_before_that(self):
        (self.folder / "store/guest/latest/system/wire.py").write_text("")
        finished = self.replay()
        self.assertEqual(finished.returncode, BAD_ARGUMENTS, finished.stderr)
        self.assertIn("wire.py", finished.stderr)


if __name__ == "__main__":
    test_main.main()
