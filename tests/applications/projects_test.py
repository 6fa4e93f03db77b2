"""Projects as others write them, with `ordeal init` and no edit of their files. Run it in `with docker`."""

import json
import os
import shutil
import tempfile
from pathlib import Path

import test_main
from shop import NO_FAULTS, Shop, shell

SERVER = '''
"""GET and POST call each of CALLS. A call that fails is repeated RETRIES times. GET prints the posts."""
import http.server, os, socketserver, sqlite3, time, urllib.request
ready = time.time() + int(os.environ.get("STARTS_FOR", 0))
inbox = []
def call(url, body):
    for left in range(int(os.environ.get("RETRIES", 0)), -1, -1):
        try:
            return urllib.request.urlopen(url, body or None, 1).read()
        except OSError:
            if left == 0:
                raise
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        status, text = int(os.environ.get("STATUS", 200)), "<p>The shop is starting up.</p>"
        try:
            if time.time() > ready:
                for url in os.environ.get("CALLS", "").split():
                    call(url, body)
                if body and not (self.path == "/once" and body in inbox):
                    inbox.append(body)
                if body and "ROWS" in os.environ:
                    with sqlite3.connect(os.environ["ROWS"]) as rows:
                        rows.execute("create table if not exists orders (body text)")
                        rows.execute("insert into orders values (?)", [body.decode()])
                if body and "FILES" in os.environ:
                    with open(f"{os.environ['FILES']}/{time.time_ns()}", "wb") as file:
                        file.write(body)
                text = "ok" if body else str(inbox)
        except OSError:
            status = 502
        self.wfile.write(f"HTTP/1.0 {status} X\\r\\nContent-Length: {len(text)}\\r\\n\\r\\n{text}".encode())
    do_POST = do_GET
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("", 8080), Handler).serve_forever()
'''
BRIEF = "version: 1\ntime_limit: 2s\nload: {concurrency: 2, rate: 10}\nexpect: {operations: 5}\n"
LOST_REPLIES = BRIEF.replace("2s", "5s") + (
    "faults: {events: [{at: 1s, for: 3s, fault: request, shape: lose-reply, share: 30%,\n"
    "                   target: web, to: mail}]}\n")


def server(ports=(), volumes=(), **environment):
    return {"image": "shop.local/shop:1", "command": ["python3", "/server.py"], "restart": "always",
            "volumes": ["./server.py:/server.py:ro", *volumes], "ports": list(ports),
            "environment": environment}


def script(text, **keys):
    return {"image": "shop.local/shop:1", "command": ["sh", "-c", text.replace("$", "$$")], **keys}


class Project(Shop):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)
        self.system = self.folder / "shop/system.yaml"
        (self.folder / "server.py").write_text(SERVER)

    def init(self, services, lines="", **top):
        (self.folder / "compose.yaml").write_text(json.dumps({"services": services, **top}))
        said = self.ordeal(0, "init", "shop", "--from", ".")
        self.system.write_text(self.system.read_text() + lines)
        return said

    def run_shop(self, expected, plan=None):
        return " ".join(super().run_shop(expected, plan).split())

    def init_mailer(self, path, **environment):
        self.init({"web": server(["8080:8080"], CALLS=f"http://api.mail.test:8080/{path}", RETRIES=1,
                                 **environment),
                   "mail": server()},
                  "stand_ins: {mail: api.mail.test}\ncommands:\n  write: curl -fsS $URL -d $MARK\n"
                  "  read: curl -fsS $MAIL_ADDRESS:8080\n")


class Short(Project):
    def test_copy_leaves_the_users_volume_alone_and_lists_outside_hosts(self):
        def in_own_volume(text):
            return shell("docker", "run", "--rm", "--network=none", "--user=0", "--volume=kept:/data",
                         "shop.local/shop:1", "sh", "-c", text)
        self.addCleanup(shell, "docker", "volume", "rm", "kept")
        in_own_volume("echo mine > /data/rows")
        web = server(["8080:8080"], ["kept:/data", "/dev/shm:/dev/shm"], CALLS="http://api.mail.test:8080")
        web |= {"user": "0", "cap_add": ["NET_ADMIN"], "labels": ["a=b"], "entrypoint": [
            "sh", "-ec", "test ! -e /data/rows; echo copy > /data/rows; touch /data/more /dev/shm/of-a-copy; "
            "(wget -q pay.test || true) & exec \"$$@\"", "-"]}
        said = self.init({"web": web, "mail": server(), "proxy": server(["80:80"], ["./e.sock:/e.sock"])},
                         "stand_ins: {mail: api.mail.test}\n", volumes={"kept": {"external": True}})
        self.assertIn("leaves out proxy, web:cap_add", said)
        said = self.run_shop(0, BRIEF)
        self.assertIn("tried to reach: pay.test (web). ", said)
        self.assertIn("replaces your volume kept", said)
        self.assertNotIn("labels", said)
        self.assertEqual(in_own_volume("ls /data; cat /data/rows"), "rows\nmine\n")
        self.assertFalse(Path("/dev/shm/of-a-copy").exists())


class Long(Project):
    def test_entry_that_reaches_nothing_is_vacuous_if_another_does(self):
        said = self.init({"page": server(["8080"]), "web": server(["8080"], CALLS="http://rows:8080"),
                          "rows": server()})
        self.assertIn("Other components that may take requests: page:8080", said)
        self.edit(self.system, 'entry: ["web"]', "entry: [page]")
        self.assertIn("write `entry: [web]`", self.run_shop(2, BRIEF))
        self.assertIn("wrong-entry", self.stored("verdict.json"))
        self.edit(self.system, "other_entries:", "#")
        self.assertIn("add `entry_confirmed: true`", self.run_shop(2, BRIEF))
        self.edit(self.system, "entry: [page]", "entry: [page]\nentry_confirmed: true")
        self.assertIn("write `entry: [web]`", self.run_shop(0, BRIEF))

    def test_entry_that_only_redirects_is_vacuous(self):
        self.init({"front": server(["8080:8080"], STATUS=308), "rows": script("sleep 999")})
        self.assertIn("Each answer was a redirect", self.run_shop(2, BRIEF))
        self.system.write_text(self.system.read_text() + "entry_confirmed: true\n")
        self.run_shop(0, BRIEF)

    def test_files_that_a_kill_takes_are_missing_also_without_a_shell(self):
        web = server(["8080:8080"], ROWS="/data/orders.db", FILES="/uploads")
        del web["image"]
        web |= {"build": {"dockerfile_inline": "FROM shop.local/shop:1\nUSER 0\nRUN rm /bin/sh"},
                "tmpfs": ["/uploads"]}
        self.init({"web": web}, "commands:\n  write: curl -fsS $URL -d $MARK\n")
        said = self.run_shop(1, BRIEF.replace("2s", "4s").replace("5}", "5, recovery: 4s}")
                             + "faults: {events: [{at: 2s, for: 1s, fault: kill, target: web}]}\n")
        self.assertIn("each write leaves 1 in orders, 1 in web/uploads", said)
        self.assertIn("Half-done write", said)

    def test_blind_retries_are_shown_to_send_twice(self):
        self.init_mailer("always")
        said = self.run_shop(0, LOST_REPLIES)
        self.assertRegex(said, r"the count is 2 instead of 1.*footprint: \{read: 1\}")
        self.assertIn("except for those that differ", self.stored("verdict.json"))
        self.system.write_text(self.system.read_text() + "  footprint: {read: 1}\n")
        self.run_shop(1, LOST_REPLIES)

    def test_doubled_mail_differs_beside_a_database(self):
        self.init_mailer("always", ROWS="/data/orders.db")
        said = self.run_shop(0, LOST_REPLIES.replace("5}", "5, recovery: 8s}"))
        self.assertIn("each write leaves 1 in orders", said)
        self.assertIn("the count is 2 instead of 1", said)

    def test_idempotent_mailer_passes_the_default_plan(self):
        self.init_mailer("once")
        said = self.run_shop(0)
        self.assertNotIn("differs", said)
        rounds = [each["fault"] for each in json.loads(self.stored("verdict.json"))["rounds"]]
        self.assertEqual(sum("status" in fault for fault in rounds), 2, rounds)
        self.assertEqual([fault for fault in rounds if "mail-1" in fault], [])

    def test_setup_with_compose_runs_once_in_the_copy(self):
        web = server(["8080"])
        web["entrypoint"] = ["sh", "-c", 'until test -e /tmp/schema; do sleep 0.1; done; exec "$$@"', "-"]
        self.init({"web": web}, "commands:\n  setup: docker compose run --rm web mkdir /tmp/schema\n"
                                "  write: curl -fsS $URL -d $MARK\n  read: curl -fsS $URL\n")
        self.assertIn("runs once, in the copy", self.run_shop(0, BRIEF))
        self.assertEqual(shell("docker", "ps", "--all", "--quiet"), "")

    def test_failing_preparation_is_quoted_at_once(self):
        self.init({"web": server(["8080"])}, "commands:\n  prepare: {in: web, run: 'if mkdir /tmp/tried; "
                                             "then echo no schema >&2; exit 3; fi'}\n")
        self.assertRegex(self.run_shop(0, BRIEF), "no schema.* Trying again")

    def test_root_without_a_page_is_enough_for_a_first_run(self):
        self.init({"web": server(["8080"], STATUS=404)})
        self.assertIn("An error page tests little", self.run_shop(0, BRIEF))

    def test_start_says_who_exits_and_who_waits(self):
        self.init({"web": server(["8080"]) | {"depends_on": {"rows": {"condition": "service_healthy"}}},
                   "rows": script("echo replaying the log; sleep 14; touch /tmp/up; sleep 999",
                                  healthcheck={"test": "test -e /tmp/up", "interval": "1s"}),
                   "helper": script("echo no licence key; exit 3", restart="always")})
        said = self.run_shop(0, BRIEF)
        self.assertRegex(said, r"helper-1 keeps exiting, \d+ times so far. Its log ends with: no licence key")
        self.assertRegex(said, r"web-1 waits for rows-1 to become healthy.* ends with: replaying the log")

    def test_program_that_must_be_process_one_ends_the_run(self):
        self.init({"web": script("echo can only run as pid 1; exit 100", restart="always", ports=["8080"])})
        self.assertIn("web-1 must be process 1", self.run_shop(254, BRIEF))

    def test_failed_start_names_the_outside_host_of_a_job(self):
        awaited = {"seed": {"condition": "service_completed_successfully"}}
        self.init({"web": server(["8080"]) | {"depends_on": awaited},
                   "seed": script("timeout 2 wget -q seeds.test; exit 1")})
        self.assertIn("tried in vain to reach seeds.test (seed)", self.run_shop(254, BRIEF))

    def test_starting_page_does_not_end_the_time_for_the_start(self):
        self.init({"web": server(["8080"], CALLS="http://rows:8080", STARTS_FOR=9), "rows": server()},
                  "start_timeout: 40s\ncommands:\n  write: curl -fsS $URL -d $MARK\n"
                  "  read: curl -fsS $ROWS_ADDRESS:8080\n")
        self.run_shop(0, BRIEF.replace("2s", "4s").replace("5}", "5, recovery: 4s}")
                      + "faults: {events: [{at: 2s, for: 1s, fault: kill, target: web}]}\n")

    def test_seeder_may_end_during_the_load_if_its_policy_says_so(self):
        self.init({"web": server(["8080"]), "seed": script("sleep 8", restart="on-failure")})
        plan = NO_FAULTS.replace("4s", "12s")
        self.assertIn("seed has exited with code 0, so it counts as a one-off job", self.run_shop(0, plan))
        self.edit(self.folder / "compose.yaml", '"always"', '"on-failure"')
        self.assertIn("exited with code 0 during the load", self.run_shop(2, plan))

    def test_build_gets_the_image_of_another_service_as_a_context(self):
        # Debian 12 has no buildx, so this `docker` stands in for its named contexts.
        wrapper = self.folder / "bin/docker"
        wrapper.parent.mkdir()
        wrapper.write_text('#!/bin/sh\nfor word; do shift\n'
                           'set -- "$@" "$(echo "$word" | sed "s,^--build-context=\\(.*\\)=docker-image://,'
                           '--build-arg=\\1=,")"; done\n'
                           f'exec {shutil.which("docker")} "$@"\n')
        wrapper.chmod(0o755)
        self.addCleanup(os.environ.__setitem__, "PATH", os.environ["PATH"])
        os.environ["PATH"] = f"{wrapper.parent}:{os.environ['PATH']}"
        (self.folder / "Base").write_text("FROM shop.local/shop:1\nCOPY server.py /built.py\n")
        (self.folder / "Dockerfile").write_text("ARG base\nFROM $base\n")
        self.init({"app": {"build": {"context": ".", "additional_contexts": {"base": "service:base"}},
                           "command": ["python3", "/built.py"], "ports": ["8080"]},
                   "base": {"build": {"context": ".", "dockerfile": "Base"}, "scale": 0}})
        self.run_shop(0, BRIEF)


if __name__ == "__main__":
    test_main.main()
