"""Values, invariants and commands inside a component. Run it in `with docker`. ORDEAL names the program."""

import json
import re

import test_main
from footprints_test import HERE, Application
from shop import NO_FAULTS, disagreements

WRITE = 'curl -fsS "$URL" -d "$MARK"'
DRIFT = {"in": "web", "run": ["python3", "/till.py", "drift"]}
MIGRATE = {"in": "web", "run": "python3 /till.py migrate"}


def kill(target):
    """The load is so dense that some write is always under way."""
    event = {"round": 1, "at": "0s", "for": "500ms", "fault": "kill", "target": target}
    return {"time_limit": "60s", "load": {"rate": 12}, "expect": {"operations": 3, "recovery": "5s"},
            "faults": {"events": [event]}}


class Till(Application):
    source = HERE / "till"

    def run_till(self, expected, *says, mode, plan=kill("web"), lines=(), fixed=False, flags=(), **commands):
        """`lines` are further lines of `commands`, as a run prints them."""
        settings = {"MODE": mode, "FIXED": "1" if fixed else "", "KEEPS": "yes" if fixed else "no"}
        system = {"version": 1, "name": "till", "entry": ["web"], "options": {"port": 8080},
                  "compose": {"path": "../compose.yaml", "profiles": [mode], "set": settings},
                  "start_timeout": commands.pop("start_timeout", "60s"), **({"plan": plan} if plan else {})}
        text = [f"{key}: {json.dumps(value)}" for key, value in system.items()] + ["commands:"]
        text += [f"  {key}: {json.dumps(value)}" for key, value in {"write": WRITE, **commands}.items()]
        (self.folder / "till").mkdir(exist_ok=True)
        (self.folder / "till/system.yaml").write_text("\n".join(text + [f"  {line}" for line in lines]))
        done = self.ordeal("run", "--system", "till", *flags)
        self.said = done.stdout
        self.assertEqual(done.returncode, expected, self.said)
        for words in says:
            self.assertIn(words, " ".join(self.said.split()))
        if expected <= 2:
            self.assertEqual(disagreements(self.folder / "store"), [], self.said)

    def printed(self, *keys):
        return re.findall(rf"^    ((?:{'|'.join(keys)}): .*)$", self.said, re.MULTILINE)

    def differences(self):
        return re.findall("^differs: .*", self.said, re.MULTILINE)

    def check_flaw(self, mode, difference, anomaly, target="web"):
        """It differs, is invalid by the printed rule, and is valid by that rule once it is fixed."""
        self.run_till(0, difference, mode=mode, plan=kill(target))
        self.assertRegex(self.said, r"kill \S+ .* differs: \d+ .*passed")
        rules, ignore = self.printed("values", "footprint"), self.printed("ignore")
        self.run_till(1, "1 round: 1 failed", mode=mode, plan=kill(target), lines=rules)
        self.assertEqual(json.loads(self.stored("verdict.json"))["findings"][0]["anomaly"], anomaly)
        self.run_till(0, mode=mode, plan=kill(target), lines=rules, fixed=True)
        self.assertNotIn("the footprint lacks that location", " ".join(self.said.split()))
        # While the cache is down, a request fails after it has stored its order.
        is_cut = [target == "cache" and "with an unknown outcome" in line for line in self.differences()]
        self.assertTrue(all(is_cut), self.differences())
        self.run_till(0, mode=mode, plan=kill(target), lines=ignore)
        self.assertEqual(self.differences(), [])


class Short(Till):
    def test_a_status_that_stays_differs(self):
        self.run_till(0, 'differs: in orders, st<b>atus is "due" instead of "paid"',
                      'values: {orders: {"st<b>atus": paid}}', "`check` held", mode="status",
                      prepare=MIGRATE, check={"in": "web", "run": 'test "$MODE" = status'})
        self.assertIn("st&lt;b&gt;atus is", self.stored("report.html"))


class Long(Till):
    def test_a_status_that_stays(self):
        self.check_flaw("status", 'st<b>atus is "due" instead of "paid"', "wrong-value")

    def test_a_row_that_stays(self):
        self.check_flaw("delete", "in tokens, the count is 1 instead of 0", "leftover")

    def test_a_second_store_that_forgets(self):
        self.check_flaw("stores", "in cache/orders, the count is 0 instead of 1", "half-done", target="cache")
        self.assert_not_stored("quince-3141")

    def test_a_balance_that_drifts(self):
        self.run_till(1, "Broken invariant", "drift", "1 round: 1 failed", mode="balance", check=DRIFT)
        self.run_till(0, "`check` held", mode="balance", check=DRIFT, fixed=True)

    def test_a_cache_attempts_and_signatures_are_valid(self):
        self.run_till(0, mode="jobs", plan=None)
        self.assertLessEqual(len(self.differences()), 2, self.said)

    def test_a_component_that_cannot_start_without_prepare(self):
        once = {"in": "web", "run": "mkdir /data/once"}
        steps = [MIGRATE, once, "mkdir once", {"in": "web", "run": "ls /data/once"}]
        self.run_till(0, mode="migrated", prepare=steps)

    def test_wrong_statements_are_refused(self):
        self.run_till(254, "not a column of orders", mode="status", values={"orders": {"nam": "x"}})
        self.run_till(2, "but a write left paid", mode="status", values={"orders": {"st<b>atus": "sent"}})
        self.run_till(254, "components that keep running are web", mode="status",
                      check={"in": "wbe", "run": "true"})

    def test_a_command_that_is_missing_hangs_or_never_stops_printing(self):
        for run, words in ((["no-such-program"], "Its image lacks that program"),
                           ("sleep 1000", "did not end in time"), ("yes", "printed more than 64 MiB")):
            with self.subTest(run):
                self.run_till(254, "`prepare` in web", words, mode="status", start_timeout="15s",
                              prepare={"in": "web", "run": run})
                self.run_till(2, "`check` in web", words, mode="status", check={"in": "web", "run": run})

    def test_a_command_that_ordeal_gives_up_on_is_ended_in_its_container(self):
        hang = "if mkdir /data/first; then setsid sleep 1000 & sleep 1000; fi"
        left = "for file in /proc/*/comm; do grep -sx sleep $file || true; done"
        self.run_till(0, "`check` held", mode="status", fixed=True, check={"in": "web", "run": left},
                      read={"in": "web", "run": "true"}, write={"in": "web", "run": f"""
                          case $MARK in *0000009) {hang};; esac; wget -qO- --post-data $MARK $URL"""},
                      plan={**kill("web"), "client": {"operation_timeout": "3s"}})

    def test_an_image_without_a_shell_is_named(self):
        compose = self.folder / "compose.yaml"
        compose.write_text(compose.read_text().replace("services:", """services:
  bare:
    build: {dockerfile_inline: "FROM shop.local/redis:7\\nRUN rm /bin/sh"}"""))
        self.run_till(0, "not checked: the data of bare: its image has no shell", mode="status", fixed=True,
                      check={"in": "bare", "run": ["true"]})


class Parse(Application):
    """It needs `documents/with`."""
    source = HERE / "documents/parse"

    def test_no_fault_is_valid(self):
        self.assertIn("1 in Order", self.run_system(0, NO_FAULTS)["why"])
        self.assert_not_stored("quince-2718")

    def test_writes_that_wait_for_no_journal_are_lost(self):
        # MongoDB syncs its journal every 100 ms, so one power loss may find no write to take.
        plan = {"version": 1, "time_limit": "44s", "load": {"rate": 40}, "faults": {"events": [
            {"at": f"{at}s", "for": "1s", "fault": "power", "shape": "strict", "target": "mongo"}
            for at in range(4, 44, 8)]}}
        self.assertGreater(self.run_system(1, json.dumps(plan))["details"]["lost"], 0, self.said)


if __name__ == "__main__":
    test_main.main()
