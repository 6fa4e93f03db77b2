"""A system with `commands`, on a small local server. The variable ORDEAL names the program."""
import json
import os
import runpy
import subprocess
import tempfile
import unittest
from pathlib import Path

import test_main

disagreements = runpy.run_path(Path(__file__).parents[2] / "support/check_again.py")["disagreements"]

# POST stores a line. GET / lists all, GET /latest the last 20, and GET /WORD finds one. With the argument
# `forgets`, a start empties the store. With `breaks`, GET /check fails from the second start on. With
# `stalls`, no line of a second start shows.
SERVER = """
import http.server, os, socketserver, sys
restarted = os.path.exists("lines")
log = open("lines", "w" if sys.argv[1] == "forgets" else "a", buffering=1)
old = len(open("lines").readlines())
class Handler(http.server.BaseHTTPRequestHandler):
    def reply(self, status, lines=()):
        self.send_response(status)
        self.end_headers()
        self.wfile.write("".join(lines).encode())
    def do_POST(self):
        log.write(self.rfile.read(int(self.headers["Content-Length"])).decode() + "\\n")
        self.reply(200)
    def do_GET(self):
        lines = open("lines").readlines()
        if self.path == "/check":
            return self.reply(500 if restarted and sys.argv[1] == "breaks" else 200)
        if restarted and sys.argv[1] == "stalls":
            lines = lines[:old]
        found = {"/": lines, "/latest": lines[-20:], "/first": lines[:12]}.get(self.path)
        found = found or [line for line in lines if self.path[1:] in line]
        self.reply(200 if found or self.path == "/" else 404, found)
socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer(("", 8080), Handler).serve_forever()
"""
WRITE = 'curl -fsS "$URL" -d "$MARK"'
READ = 'curl -fsS "$URL"'
KILL = [{"at": "1s", "for": "300ms", "fault": "kill"}]
PAUSE = [{"at": "1s", "for": "300ms", "fault": "pause"}]
LONG_KILL = [{"at": "500ms", "for": "1500ms", "fault": "kill"}]


class Commands(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.top = Path(folder.name)
        (self.top / "toy").mkdir()
        (self.top / "toy/server.py").write_text(SERVER)

    def run_toy(self, expected, commands, *says, mode="keeps", events=KILL, flags=(), **keys):
        system = {"version": 1, "name": "toy", "nodes": 1, "options": {"port": 8080}, "commands": commands,
                  "node": {"processes": {"web": ["/usr/bin/python3", "-S", "{{folder}}/server.py", mode]}},
                  "plan": {"time_limit": "3s", "expect": {"recovery": "3s", "operations": 3},
                           "faults": {"events": events}}, **keys}
        (self.top / "toy/system.yaml").write_text(json.dumps(system))
        command = [os.environ["ORDEAL"], "run", "--system", "toy", "--verbose", *flags]
        done = subprocess.run(command, cwd=self.top,
                              env={**os.environ, "UNDECLARED": "1", "TOY_TOKEN": "quince-0815"}, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, expected, done.stdout)
        for text in says:
            self.assertIn(text, " ".join(done.stdout.split()))
        self.assertEqual(disagreements(self.top / "store"), [], done.stdout)

    def stored(self, name):
        return (self.top / "store/latest" / name).read_text()


class Short(Commands):
    def test_no_program_of_a_command_empties_the_assertions_of_another(self):
        broken = {"antithesis_assert": {"id": "paid", "message": "paid", "assert_type": "always", "hit": True,
                                        "must_hit": True, "condition": False, "display_type": "Always"}}
        (self.top / "toy/lines").write_text(json.dumps(broken) + '\n{"antithesis_assert": 1}\n{"antith\n')
        (self.top / "toy/suite").write_text("""mkdir once || exit 0
while read -r line; do printf %s "$line" > "$ANTITHESIS_SDK_LOCAL_OUTPUT"; done < lines""")
        self.run_toy(1, {"test": READ + " && sh suite"}, 'broke "paid"', "damaged lines")
        self.assertEqual(self.stored("nodes/commands/assertions.jsonl").count("assertions unread"), 1)

    def test_commands_share_a_private_folder_and_get_only_declared_variables(self):
        (self.top / "beside").touch()
        commands = {"setup": 'test -e ../beside; test -z "$UNDECLARED"; echo "cookie-$TOY_TOKEN" > jar',
                    "write": f'grep -q cookie-quince jar; test "$N1_ADDRESS" = "$ADDRESS"; {WRITE}',
                    "read": READ, "footprint": {"read": 1}}
        self.run_toy(0, commands, "acknowledged writes left 1 in the output of `read`",
                     options={"port": 8080, "token": {"secret": True, "env": "TOY_TOKEN"}})
        self.assertEqual(list(self.top.rglob("jar")), [])

    def test_a_test_that_fails_after_a_heal_is_invalid(self):
        self.run_toy(1, {"test": 'echo "<b>suite</b>"; curl -fsS "$URL/check"'}, "Failed test",
                     "1 round: 1 failed", "because --no-control was given", mode="breaks",
                     flags=["--no-control"])
        self.assertFalse((self.top / "store/latest/control").exists())
        self.assertIn("&lt;b&gt;suite", self.stored("report.html"))

    def test_a_suite_that_a_fault_cuts_short_may_leave_data(self):
        # The third run is the first of the load. It lasts until the server is gone, or until it is ended.
        suite = ("mkdir alice; echo >> runs; "
                 'while test $(wc -l < runs) = 3; do curl -fsS "$URL/check"; done; rmdir alice')
        self.run_toy(2, {"test": suite}, "this also happens without faults", "may have left data")
        self.assertIn("File exists", self.stored("control/history.jsonl"))

    def test_a_broken_invariant_fails_the_first_round_after_which_it_is_broken(self):
        check = 'curl -fs "$URL/check" || echo "<b>drift</b>"'
        events = [{"round": number, "at": "0s", "for": "300ms", "fault": kind}
                  for number, kind in enumerate(("pause", "kill", "pause"), 1)]
        plan = {"time_limit": "90s", "expect": {"recovery": "9s", "operations": 3},
                "faults": {"events": events}}
        self.run_toy(1, {"prepare": "mkdir once", "write": WRITE, "read": READ, "footprint": {"read": 1},
                         "check": check}, "Broken invariant", "still printed: <b>drift</b>", mode="breaks",
                     plan=plan)
        rounds = json.loads(self.stored("verdict.json"))["rounds"]
        self.assertEqual([each["outcome"] for each in rounds], ["passed", "failed", "inconclusive"])
        self.assertNotIn("<b>drift", self.stored("report.html"))

    def test_an_invariant_that_breaks_in_one_run_of_three_has_not_recovered(self):
        check = 'echo >> runs; test $(($(wc -l < runs) % 3)) != 0 || curl -fs "$URL/check" || echo drift'
        self.run_toy(1, {"write": WRITE, "read": READ, "footprint": {"read": 1}, "check": check},
                     "still printed: drift", mode="breaks")

    def test_a_single_failed_read_is_repeated(self):
        read = 'echo >> reads; test $(($(wc -l < reads) % 7)) != 0; curl -fsS "$URL/$MARK"'
        self.run_toy(0, {"write": WRITE, "read": read, "footprint": {"read": 1}})

    def test_the_error_for_a_missing_mark_may_have_a_time(self):
        read = 'curl -fs "$URL/$MARK" || { echo "$(date +%s.%N) not found on web-$$" >&2; exit 3; }'
        self.run_toy(0, {"write": WRITE, "read": read, "footprint": {"read": 1}})

    def test_a_refused_read_is_no_missing_mark(self):
        # After the heal, two of three reads are refused.
        read = f"echo >> reads; test $(wc -l < setups) -le 2 || test $(($(wc -l < reads) % 3)) = 0; {READ}"
        self.run_toy(0, {"setup": "echo >> setups", "write": WRITE, "read": read, "footprint": {"read": 1}})
        counts = [json.loads(line)["value"]["places"]["read"]
                  for line in self.stored("history.jsonl").splitlines() if '"mark-count"' in line]
        self.assertTrue(all(runs[0][1] >= 8 and runs[0][2] == 1 for runs in counts), counts)

    def test_a_missing_or_endless_command_is_refused(self):
        self.run_toy(254, {"write": "no-such-program", "read": READ}, "no-such-program: not found")
        self.run_toy(254, {"write": WRITE, "read": "yes"}, "`read` printed more than 64 MiB")

    def test_wrong_keys_are_refused(self):
        self.run_toy(254, {"write": WRITE}, "toy has no `read` command")
        self.run_toy(254, {"write": ["curl", "$URL"], "read": READ}, "runs without a shell")
        self.run_toy(254, {"read": READ}, "lacks `write` or `test`")
        self.run_toy(254, {"write": WRITE, "raed": READ}, "Did you mean 'read'")
        self.run_toy(254, {"write": WRITE, "read": READ}, "client does not apply", client=["true"])
        self.run_toy(254, {"write": WRITE, "read": READ, "footprint": {"read": -1}},
                     "commands.footprint.read must be a non-negative whole number")


class Long(Commands):
    def test_a_check_that_cannot_be_made_accuses_nobody(self):
        self.run_toy(2, {"write": WRITE, "read": READ, "footprint": {"read": 1},
                         "check": 'curl -fsS "$URL/check"'}, "`check` could not be made", mode="breaks")

    def test_an_invariant_that_is_unsteady_without_faults_accuses_nobody(self):
        check = "echo >> runs; test $(($(wc -l < runs) % 3)) != 0 || echo busy"
        self.run_toy(0, {"write": WRITE, "read": READ, "footprint": {"read": 1}, "check": check},
                     "whether `check` holds in every run")

    def test_lost_writes_are_found_by_a_read_of_all(self):
        self.run_toy(1, {"write": WRITE, "read": READ}, "Lost write", "1 round: 1 failed", mode="forgets")

    def test_work_that_stalls_fails_its_round(self):
        self.run_toy(1, {"write": WRITE, "read": READ}, "did not recover, so all nodes are restarted",
                     "work-not-recovered", mode="stalls",
                     plan={"time_limit": "20s", "expect": {"recovery": "3s"},
                           "faults": {"random": {"kinds": ["kill"], "gap": ["1s", "1s"],
                                                 "duration": ["1s", "1s"]}}})

    def test_a_read_of_one_mark_may_fail_for_a_lost_write(self):
        commands = {"write": WRITE, "read": 'curl -fsS "$URL/$MARK"'}
        self.run_toy(1, commands, "Lost write", mode="forgets")
        self.run_toy(0, commands)

    def test_a_read_may_repeat_the_mark_that_it_was_asked_for(self):
        commands = {"write": WRITE, "read": 'echo "results for $MARK"; curl -sS "$URL/$MARK"'}
        self.run_toy(1, commands, "Lost write", "has 1 mark missing in", mode="forgets")

    def test_a_page_of_the_latest_writes_proves_nothing(self):
        self.run_toy(2, {"write": WRITE, "read": 'curl -fsS "$URL/latest"'}, "marks left every location")

    def test_such_a_page_is_not_accused_if_it_fills_up_only_during_a_fault(self):
        events = [{"at": "0s", "for": "2500ms", "fault": "cpu"}]
        self.run_toy(2, {"write": WRITE, "read": 'curl -fsS "$URL/latest"'}, "marks left every location",
                     events=events)

    def test_a_first_page_accuses_nobody(self):
        self.run_toy(2, {"write": WRITE, "read": 'curl -fsS "$URL/first"'}, "only a first page",
                     events=[{"at": "2500ms", "for": "200ms", "fault": "kill"}])

    def test_a_first_page_that_fills_after_a_fault_accuses_nobody(self):
        self.run_toy(2, {"write": WRITE, "read": f"{READ} > page; head -n 24 page"},
                     "this also happens without faults", "only a first page")

    def test_an_error_in_a_reply_is_shown_beside_the_usual_one(self):
        write = (f'case $MARK in *15) echo \'{{"error": "busy"}}\' ;; *) {WRITE}; echo stored ;; esac')
        self.run_toy(2, {"write": write, "read": READ}, '{"error": "busy"}', "the usual one is stored",
                     events=PAUSE)

    def test_a_new_reply_is_a_success_only_if_it_is_listed_as_acknowledged(self):
        reply = '{"state": "queued"}'
        write = f"case $MARK in *15) echo '{reply}' ;; *) {WRITE}; echo stored ;; esac"
        commands = {"write": write, "read": READ, "footprint": {"read": 1}}
        self.run_toy(2, commands, reply, events=PAUSE)
        self.run_toy(1, {**commands, "acknowledged": ["queued"]}, reply, events=PAUSE)

    def test_a_write_that_cannot_fail_accuses_nobody(self):
        self.run_toy(2, {"write": f"{WRITE} | cat", "read": READ}, "while its node was dead",
                     events=LONG_KILL)

    def test_work_that_comes_after_the_baseline_accuses_nobody(self):
        read = f"{READ}; test $(wc -l < setups) -le 2 || {READ}"
        self.run_toy(2, {"setup": "echo >> setups", "write": WRITE, "read": read},
                     "but each had 2 in the end")

    def test_a_slow_count_is_not_taken_for_restless_marks(self):
        # Two slow reads of the first eight marks outlast the 14 s in which those must come to rest.
        read = (f"{READ} > page; cat page; test $(wc -l < page) -ge 8 || exit 0; "
                "echo >> reads; test $(wc -l < reads) -gt 2 || sleep 8")
        self.run_toy(0, {"write": WRITE, "read": read}, "each write leaves 1")

    def test_restless_marks_are_vacuous(self):
        self.run_toy(2, {"write": WRITE, "read": f"{READ} >> all; cat all"}, "never stood still")

    def test_a_test_that_does_not_use_the_system_is_vacuous(self):
        self.run_toy(2, {"test": "true"}, "while every entry node was dead", events=LONG_KILL)

    def test_a_write_that_stores_no_mark_is_vacuous(self):
        self.run_toy(2, {"write": "true", "read": READ}, "verdict: vacuous", "no mark of the first writes")

    def test_a_footprint_that_no_write_has_is_vacuous(self):
        self.run_toy(2, {"write": WRITE, "read": READ, "footprint": {"read": 2}}, "`footprint` says 2 in")

    def test_setup_runs_after_each_heal(self):
        commands = {"setup": f"echo >> {self.top}/setups", "write": WRITE, "read": READ}
        # After a kill, the final check would restart the node and log in again.
        self.run_toy(0, commands, events=PAUSE)
        self.assertEqual((self.top / "setups").read_text(), "\n" * 3)

    def test_a_setup_that_fails_after_a_heal_keeps_the_old_login(self):
        setup = f"echo >> {self.top}/setups; test $(wc -l < {self.top}/setups) -le 2 > token; echo a > token"
        self.run_toy(2, {"setup": setup, "write": f"test -s token; {WRITE}", "read": READ},
                     "`setup` passed before the first fault", "availability: valid", flags=["--no-control"])

    def test_a_setup_that_cannot_be_repeated_is_vacuous(self):
        self.run_toy(2, {"setup": "mkdir once", "write": WRITE, "read": READ}, "make it safe to repeat")

    def test_a_write_that_hangs_or_fails_is_named(self):
        self.run_toy(254, {"write": "sleep 999", "read": READ}, "`write` did not end in time",
                     start_timeout="4s")
        self.run_toy(254, {"write": 'curl -fsS "$URL/absent"', "read": READ}, "returned error: 404",
                     start_timeout="4s")

    def test_a_test_may_fail_during_a_fault(self):
        self.run_toy(0, {"test": 'curl -fsS "$URL/check"'}, "also in the end", events=LONG_KILL)
        self.assertIn("failed during a fault", self.stored("report.html"))

    def test_a_test_that_cannot_be_repeated_is_vacuous(self):
        self.run_toy(2, {"test": "mkdir once"}, "verdict: vacuous", "not twice in a row", start_timeout="4s")


if __name__ == "__main__":
    test_main.main()
