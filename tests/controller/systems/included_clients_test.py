"""Runs the systems of `ordeal init --like` against real servers.

The environment variable ORDEAL is the path of the program under test.
"""
import json
import re
import shutil

import test_main
from folders_test import PASSWORD, PLAN, FolderTest

SERVERS = {"etcd": "etcd", "mongodb": "mongod", "mysql": "mariadbd", "postgresql": "psql",
           "redis": "redis-server", "s3": "minio"}
# It adds an operation that forgets, so that the run has something to export.
FORGETFUL = """from ordeal_clients import redis
class Client(redis.Client):
    def on_set_add(self, op):
        if op["value"] % 5:
            super().on_set_add(op)
"""
SILENT = """from ordeal_clients import etcd
class Client(etcd.Client):
    def on_revisions_poll(self, op):
        return [None, []]
"""
DEAF_IN_THE_END = """from ordeal_clients import base, etcd
class Client(etcd.Client):
    def on_revisions_poll(self, op):
        if op["value"]:
            raise base.Refused("unavailable")
        return [None, []]
"""


class TemplateTest(FolderTest):
    def init(self, like, *changes):
        if not shutil.which(SERVERS[like]):
            self.skipTest(f"{SERVERS[like]} is not installed")
        self.finish(self.start("init", "toy", "--like", like), 0, "ordeal run --system toy")
        (self.top / "plan.yaml").write_text(json.dumps(PLAN))
        text = (self.folder / "system.yaml").read_text()
        for old, new in changes:
            self.assertIn(old, text)
            text = text.replace(old, new)
        self.write("system.yaml", text)
        return text

    def init_with_password(self, keys):
        self.environment["TOY_PASSWORD"] = PASSWORD
        self.init("redis", ("port: 6379", keys), ("--bind,", '--requirepass, "{{pw}}", --bind,'),
                  ("needs:", "options: {pw: {secret: true, env: TOY_PASSWORD}}\nneeds:"))

    def assert_nowhere(self, password, output, *folders):
        self.assertNotIn(password, output)
        for file in (file for folder in folders for file in (self.top / folder).rglob("*")):
            if file.is_file() and ".private" not in file.parts:
                self.assertNotIn(password.encode(), file.read_bytes(), file)


class Short(TemplateTest):
    def test_every_template_has_at_most_25_lines(self):
        for like in SERVERS:
            self.finish(self.start("init", like, "--like", like), 0)
            self.assertLessEqual(len((self.top / like / "system.yaml").read_text().splitlines()), 25, like)
        self.finish(self.start("init", "other", "--like", "postgres"), 254, "allowed: etcd, mongodb")

    def test_a_run_with_a_password_is_exported_with_its_client_and_without_the_password(self):
        self.init_with_password('password: "{{pw}}", module: forgetful.py')
        self.write("forgetful.py", FORGETFUL)
        output = self.finish(self.start_run("--workload", "set", "--no-control"), 1)
        output += self.finish(self.start("export", "store/latest", "--output", "out"), 0)
        self.assert_nowhere(PASSWORD, output, "store", "out")
        self.assertFalse((self.stored / "system/ordeal_clients").exists())
        for name in "forgetful.py", "ordeal_clients/redis.py", "ordeal_clients/__main__.py":
            self.assertTrue((self.top / "out/system" / name).exists(), name)

    def test_a_watch_that_never_shows_a_change_is_found_after_the_load(self):
        self.init("etcd", ("port: 2379", 'module: silent.py, settings: {compaction: "off"}'))
        self.write("silent.py", SILENT)
        workload = {"name": "revisions", "keys": 2, "watchers": 8, "watch": 1000}
        load = {"concurrency": 16, "rate": 300}
        (self.top / "plan.yaml").write_text(json.dumps({**PLAN, "workload": workload, "load": load}))
        self.finish(self.start_run("--no-control"), 1, "Stalled watch")
        unchecked = json.loads((self.stored / "verdict.json").read_text())["unchecked"]
        self.assertIn("compact", {each["code"]: each["text"] for each in unchecked}["operations-left-out"])


class Long(TemplateTest):
    def test_each_template_passes_each_of_its_workloads(self):
        self.top.chmod(0o755)  # Under root, the SQL servers run as other users.
        for like in SERVERS:
            with self.subTest(like):
                shutil.rmtree(self.folder, ignore_errors=True)
                workloads = re.search(r"^workloads: .(.*).$", self.init(like), re.M)[1]
                for entry in workloads.split(", "):
                    self.finish(self.start_run("--workload", entry.partition(":")[0]), 0)

    def test_a_run_whose_last_polls_all_fail_is_vacuous(self):
        self.init("etcd", ("port: 2379", 'module: deaf.py, settings: {compaction: "off"}'))
        self.write("deaf.py", DEAF_IN_THE_END)
        workload = {"name": "revisions", "keys": 2, "watchers": 8, "watch": 1000}
        load = {"concurrency": 16, "rate": 300}
        (self.top / "plan.yaml").write_text(json.dumps({**PLAN, "workload": workload, "load": load}))
        said = ("no last poll of a watch succeeded", "of the watches reached the last change")
        self.finish(self.start_run("--no-control"), 2, *said)
        self.finish(self.start("check", "store/latest"), 2, *said)
        events = map(json.loads, (self.stored / "history.jsonl").read_text().splitlines())
        polls = [op for op in events if (op["f"], op["type"]) == ("poll", "invoke")]
        asked = [op["process"] for op in polls if op["value"]]
        self.assertGreater(len(asked), len(set(asked)), "a last poll that fails is repeated")

    def test_a_wrong_password_ends_the_run(self):
        self.init_with_password("password: quince-1234")
        output = self.finish(self.start_run(), 254, "refuses the login", "client.password")
        self.assert_nowhere("quince-1234", output, "store")

    def test_a_wrong_port_is_named_while_the_run_waits(self):
        self.init("redis", ("port: 6379", "port: 6380"))
        process = self.start_run()
        self.read_until(process, ":6380 does not serve yet. If that lasts, check client.port")
        process.terminate()
        process.communicate(timeout=60)


if __name__ == "__main__":
    test_main.main()
