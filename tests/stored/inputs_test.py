"""Every stored plan, system folder and schedule is accepted."""
import re

import test_main
from release import BAD_ARGUMENTS, RELEASES, OnCopy


class PlansAndSystems(OnCopy):
    def assert_accepted(self, *arguments, needs_cluster):
        if needs_cluster:
            # Ordeal looks for the kubeconfig after it has checked the plan against the manifests.
            flags = "--dry-run", "--image", "ordeal", "--kubeconfig", "absent-file"
            finished = self.ordeal("run", *arguments, *flags, exit_code=BAD_ARGUMENTS)
            self.assertIn("absent-file", finished.stderr)
            return
        finished = self.ordeal("run", *arguments, "--dry-run", exit_code=None)
        # The words "not supported on real nodes" are a refusal on every machine.
        if "cannot be done here" in finished.stderr and "not supported on real nodes" not in finished.stderr:
            self.skipTest(" ".join(finished.stderr.split()))
        self.assertEqual(finished.returncode, 0, finished.stdout + finished.stderr)

    def has_key(self, system, key):
        return bool(re.search(f"(?m)^{key}:", (self.top / system / "system.yaml").read_text()))

    def test_every_plan(self):
        for plan in [*self.each("**/plans/*.yaml", len(RELEASES)), *self.each("**/problems/*.yaml", 8),
                     *self.each("**/shrunk/plan.yaml", 2)]:
            with self.subTest(str(plan)):
                system = re.search(r"(?m)^system: (?:\{folder: )?([./\w]+)", (self.top / plan).read_text())
                needs_cluster = system and self.has_key(plan.parent / system[1], "manifests")
                self.assert_accepted("--plan", plan, needs_cluster=needs_cluster)

    def test_every_system(self):
        for system in (file.parent for file in self.each("**/system.yaml", 40)):
            # A compose file needs Docker, so tests/applications/compose_test.py runs that system.
            if not self.has_key(system, "compose"):
                with self.subTest(str(system)):
                    self.assert_accepted("--system", system, needs_cluster=self.has_key(system, "manifests"))

    def test_a_wrong_plan_is_refused_before_the_missing_cluster(self):
        plan = self.top / "0.4/ba5029ff/release/plans/changes.yaml"
        plan.write_text(plan.read_text().replace("rollout, target: web", "rollout, target: nobody"))
        with self.assertRaisesRegex(AssertionError, "'nobody'"):
            self.assert_accepted("--plan", plan, needs_cluster=True)


class Schedules(OnCopy):
    release = "0.4/f5a45a16"

    def test_they_replay_with_the_same_findings(self):
        for name, schedule in (("every-step", "counter/every-step.yaml"), ("shrunk", "counter/shrunk.yaml"),
                               ("stored-schedule", "store/pn-counter/latest/schedule.yaml")):
            with self.subTest(name):
                finished = self.report("sim", "--bin", "counter", "--plan", schedule, "--no-store")
                self.assert_output(self.folder / "expected" / name, finished)

    def test_a_schedule_with_every_step_keeps_its_trace(self):
        finished = self.ordeal("sim", "--bin", "counter", "--plan", "counter/every-step.yaml", "--no-store")
        self.assertIn("trace cce91d181ba0816f", finished.stdout)


if __name__ == "__main__":
    test_main.main()
