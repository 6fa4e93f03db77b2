"""The debugger of `ordeal serve --bin`: its guards, and a branch in headless Chromium."""
import http.client
import json
import re
import subprocess
import sys
import unittest
from urllib.parse import urlsplit

import test_main
from own_node import FIGURE_8, ORDEAL, ROOT, NodeTest

sys.path.append(str(ROOT / "tests/controller/player"))
from browser import PROGRAM, Browser  # noqa: E402

ELECTED = """version: 1
invariants: raft
steps:
  - {timer: n1}
  - {deliver: request_vote, from: n1, to: n2}
  - {deliver: request_vote_ok, from: n2, to: n1}
"""
DISK = """from node import Node
class Log(Node):
    def start(self):
        self.log = [{"term": 0}] + self.disk.get("log", [])
        self.call("lin-tso", {"type": "ts"}, lambda _: None)
    def on_write(self, request):
        self.log.append({"term": 1, "op": {name: request[name] for name in ("type", "key", "value")}})
        self.write("log", self.log[1:])
        if request["value"] == 1:
            self.sync()
        self.write("<b>count", len(self.log) - 1)
        self.reply(request)
    def on_read(self, request):
        self.call("lin-kv", {"type": "read", "key": 0}, lambda _: self.reply(request, value=7))
Log().run()
"""
CRASHES = """version: 1
nodes: 2
steps:
  - {deliver: ts, from: n2, to: lin-tso}
  - {deliver: ts_ok, from: lin-tso, to: n2}
  - {invoke: write, node: n1, key: 0, value: 1}
  - {invoke: write, node: n1, key: 0, value: 2, at: 900ms}
  - {crash: n1}
  - {invoke: write, node: n2, key: 0, value: 1, crash_after: 1}
  - {invoke: read, node: n2, key: 0}
  - {deliver: read, from: n2, to: lin-kv}
  - {deliver: error, from: lin-kv, to: n2}
"""


class Player(NodeTest):
    @unittest.skipUnless(PROGRAM, "Chromium is not installed")
    def test_shows_disks_crashes_and_each_step_on_the_timeline(self):
        self.write(DISK)
        (self.folder / "crashes.yaml").write_text(CRASHES)
        out = self.sim("--plan crashes.yaml", 1)
        self.assertIn("n2 writes log, and crashes before it syncs, writes <b>count, sends write_ok to c", out)
        browser = Browser(self.folder / "profile")
        self.addCleanup(browser.close)
        browser.open((self.folder / "store/latest/player.html").as_uri() + "#step=4")
        browser.wait("document.querySelector('.card')")
        self.assertIn("<b>count 2", browser.text("[data-node=n1] .unsynced"))
        browser.press("ArrowRight")
        self.assertIn("n1 drops from its log #2 of term 1 (0=2)", browser.text("#story"))
        self.assertIn("value:2", browser.text("[data-node=n1] .forgotten"))
        self.assertRegex(browser.text("[data-node=n1] .disk"), r"log .*value:1}")
        self.assertNotIn("value:2", browser.text("[data-node=n1] .disk"))
        last = int(browser.text("#link").split()[-1])
        browser.click("#scrub", 7 / last)
        self.assertEqual(browser.text("#link"), f"step 7 of {last}")
        browser.press("v")
        self.assertIn("n2 receives error", browser.text("#story"))
        self.assertNotIn("on its own", browser.text("#story"))


class Debugger(NodeTest):
    def serve(self, *flags, lines=2):
        self.solve(14, FIGURE_8)
        (self.folder / "elected.yaml").write_text(ELECTED)
        command = [ORDEAL, "serve", "--bin", ".", "--plan", "elected.yaml", "--port", "0", *flags]
        server = subprocess.Popen(command, cwd=self.folder, stdout=subprocess.PIPE, text=True)
        self.addCleanup(server.communicate)
        self.addCleanup(server.terminate)
        return "".join(server.stdout.readline() for _ in range(lines))

    def open_debugger(self):
        self.url = urlsplit(re.search(r"debugger: (\S+)", self.serve())[1])

    def ask(self, method, path, body=None, **headers):
        connection = http.client.HTTPConnection(self.url.netloc)
        self.addCleanup(connection.close)
        connection.request(method, path, body, headers)
        response = connection.getresponse()
        return response.status, response.read().decode()

    def test_guards(self):
        self.open_debugger()
        path, own, body = self.url.path, f"http://{self.url.netloc}", "{after: 1, step: {crash: n1}}"
        guessed = re.sub(r"[0-9a-f]{32}", "0" * 32, path)
        self.assertEqual(self.ask("GET", guessed)[0], 403)
        self.assertEqual(self.ask("POST", guessed, body, Origin=own)[0], 403)
        self.assertEqual(self.ask("POST", path, body)[0], 403)
        self.assertEqual(self.ask("POST", path, body, Origin="http://other.example")[0], 403)
        self.assertEqual(self.ask("POST", path, body, Origin="http://a.example", Host="a.example")[0], 421)
        self.assertEqual(self.ask("POST", "/", body, Origin=own)[0], 405)
        self.assertEqual(self.ask("POST", path, "{after: 1, bin: other}", Origin=own)[0], 400)
        self.assertEqual(self.ask("POST", path, "{after: 0, step: {retry: 1, node: n1}}", Origin=own)[0], 409)
        self.assertEqual(self.ask("GET", path[:-1] + "1")[0], 404)
        self.assertEqual(self.ask("POST", path, body, Origin=own), (200, "1"))

    def test_branching_is_off_beyond_loopback(self):
        out = self.serve("--address", "0.0.0.0", lines=1)
        self.assertIn("branching is off", out)

    @unittest.skipUnless(PROGRAM, "Chromium is not installed")
    def test_branches_lead_to_figure_8_and_are_saved(self):
        self.open_debugger()
        browser = Browser(self.folder / "profile")
        self.addCleanup(browser.close)
        browser.open(self.url._replace(fragment="step=3").geturl())

        def choose(selector):
            browser.wait(f"document.querySelector({selector!r})")
            browser.events.clear()
            browser.evaluate(f"document.querySelector({selector!r}).click()")
            while "Page.loadEventFired" not in browser.events:
                browser.receive()
            browser.wait("document.querySelector('.card')")

        def branch(**step):
            choose(f"[data-step='{json.dumps(step, separators=(',', ':'))}']")

        def deliver(kind, source, target, number):
            branch(**{"deliver": kind, "from": source, "to": target, "number": number})

        choose("#send")
        self.assertIn("#1 term 1", browser.text("[data-node=n1] .entry"))
        self.assertEqual(browser.text("[data-node=n1] .role"), "leader")
        branch(timer="n3")
        branch(timer="n3")
        deliver("request_vote", "n3", "n1", 2)
        self.assertEqual(browser.text("[data-node=n1] .changed[data-name=term] b"), "2")
        branch(timer="n1")
        deliver("request_vote", "n1", "n2", 2)
        deliver("request_vote_ok", "n2", "n1", 2)
        for number in 1, 2:
            deliver("append_entries", "n1", "n2", number + 2)
            deliver("append_entries_ok", "n2", "n1", number)
        self.assertIn("acknowledged a write", browser.text("#caption"))
        status, saved = self.ask("GET", browser.evaluate("document.querySelector('#save').pathname"))
        self.assertEqual(status, 200)
        (self.folder / "saved.yaml").write_text(saved)
        self.assertIn("failed the check commit-rule", self.sim("--plan saved.yaml", 1))
        self.solve(14)
        self.sim("--plan saved.yaml", 0)


if __name__ == "__main__":
    test_main.main()
