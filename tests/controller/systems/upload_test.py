"""What the guides' CI jobs upload has no secret, and still shows what happened.

The environment variable ORDEAL is the path of the program under test. Further flags for `ordeal run`, such as
`--env docker`, may be given in UPLOAD_FLAGS, and an image for the nodes in UPLOAD_IMAGE.
"""
import base64
import json
import os
import re
import shutil
import stat
import zlib

import test_main
from folders_test import FolderTest

PLACES = ["dotenv", "variable", "declared", "bearer", "url", "json", "reply", "flag", "key", "option", "job",
          "constant"]
SECRET = {place: f"{place}-0815-quince" for place in PLACES}
# A restart loses its notes. It then logs each secret without a name, which would give it away.
SERVER = """
import http.server, json, os, socketserver, sys
SIGNING_KEY = "%(constant)s"
notes, here = [], os.path.dirname(__file__)
if os.path.exists("started"):
    texts = [open(f"{here}/{name}").read() for name in ("app.ini", "mail.json", "tls.key")]
    dotenv = open(here + "/.env").read().split("=")[1] if os.path.exists(here + "/.env") else ""
    print("ERROR unclean start with", SIGNING_KEY, texts[0].split(":")[2].split("@")[0],
          json.loads(texts[1])["apiToken"], texts[2].split()[3], sys.argv[1].split("=")[1], dotenv.strip(),
          *map(os.environ.get, ["DB_PASSWORD", "ADMIN", "API", "DEPLOY_TOKEN"]), flush=True)
open("started", "w").write(SIGNING_KEY)
class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        note = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        notes.append(note)
        text = json.dumps({"access_token": "ylper"[::-1] + "-0815-quince"}) if note else " ".join(notes)
        print("answered", text[:60], "for", self.headers["Authorization"], flush=True)
        self.wfile.write(b"HTTP/1.0 200 OK\\r\\n\\r\\n" + text.encode())
    do_POST = do_GET
socketserver.TCPServer.allow_reuse_address = True
socketserver.TCPServer(("", 8080), Handler).serve_forever()
""" % SECRET
FILES = {"server.py": SERVER, ".env": "STRIPE_SECRET=%(dotenv)s\n" % SECRET,
         "app.ini": "url = postgres://app:%(url)s@db/app\n" % SECRET,
         "mail.json": json.dumps({"apiToken": SECRET["json"]}),
         "tls.key": "-----BEGIN PRIVATE KEY-----\n%(key)s\n-----END PRIVATE KEY-----\n" % SECRET}
NOTES = {
    "version": 1, "name": "notes", "nodes": 1,
    "options": {"port": 8080, "api_key": "none", "admin": {"secret": True, "env": "ADMIN_PASSWORD"}},
    "commands": {"write": 'curl -fsS -H "Authorization: Bearer %(bearer)s" "$URL" -d "$MARK"' % SECRET,
                 "read": 'curl -fsS "$URL"', "footprint": {"read": 1}},
    "node": {"environment": {"DB_PASSWORD": SECRET["variable"], "ADMIN": "{{admin}}", "API": "{{api_key}}"},
             "processes": {"web": ["/usr/bin/python3", "-BS", "{{folder}}/server.py",
                                   "--smtp-pass=" + SECRET["flag"]]}},
    "plan": {"time_limit": "2s", "expect": {"recovery": "5s", "operations": 3},
             "faults": {"events": [{"at": "1s", "for": "300ms", "fault": "kill"}]}}}
REPEAT = ["run", "--plan", "upload/latest/plan.executed.yaml", "--store", "again"]


def text_of(file):
    """A search in a report would miss what it has compressed."""
    text = file.read_bytes().decode("latin-1")
    for packed in re.findall(r'"packed": ?("[^"]*")', text):
        text += zlib.decompress(base64.b64decode(json.loads(packed)), -15).decode("latin-1")
    return text


class UploadTest(FolderTest):
    def upload(self):
        """Copies the store as the guides do, following its links."""
        return shutil.copytree(self.top / "store", self.top / "upload",
                               ignore=shutil.ignore_patterns(".private", ".work"))

    def assert_clean(self, output, *paths):
        files = [file for path in paths for file in [path, *path.rglob("*")] if file.is_file()]
        texts = {str(file): text_of(file) for file in files}
        leaks = {name: re.findall(r"\w+-0815-quince", text) for name, text in {**texts, "": output}.items()}
        self.assertEqual({name: set(found) for name, found in leaks.items() if found}, {})


class Upload(UploadTest):
    def run_notes(self, declares=True):
        for name, text in FILES.items():
            self.write(name, text)
        options = NOTES["options"] if declares else {**NOTES["options"], "admin": "nobody"}
        image = {"image": os.environ["UPLOAD_IMAGE"]} if "UPLOAD_IMAGE" in os.environ else {}
        self.write("system.yaml", json.dumps({**NOTES, "options": options, "node": NOTES["node"] | image}))
        self.environment |= {"ADMIN_PASSWORD": SECRET["declared"], "DEPLOY_TOKEN": SECRET["job"]}
        run = self.start("run", "--system", "toy", "--set", "api_key=" + SECRET["option"],
                         "--junit", "junit.xml", "--summary", "summary.md",
                         *os.environ.get("UPLOAD_FLAGS", "").split())
        masked = "unclean start with *** *** *** *** *** ***"
        # The terminal does not quote the output of a pod.
        output = self.finish(run, 1, *([] if image else [masked]))
        self.assertIn(masked, "".join(map(text_of, (self.stored / "nodes").rglob("*.log"))))
        return output

    def test_no_secret_is_uploaded_or_exported(self):
        output = self.run_notes()
        output += self.finish(self.start("export", "store/latest", "-o", "export", "--with=commands",
                                         "--with=logs", "--with=replies"), 0)
        others = [self.top / name for name in ("export", "junit.xml", "summary.md")]
        self.assert_clean(output, self.upload(), *others)
        self.finish(self.start("check", "upload/latest"), 1)
        kept = [file for file in (self.top / "store").rglob("*") if file.is_file()]
        self.assertEqual([file for file in kept if SECRET["declared"] in text_of(file)], [])

    def test_its_owner_repeats_a_run_and_others_are_told_what_to_supply(self):
        self.assert_clean(self.run_notes(declares=False), self.upload())
        private = self.stored / ".private"
        self.assertEqual(stat.S_IMODE(private.stat().st_mode), 0o700)
        self.assertEqual((private / "system/tls.key").read_text(), FILES["tls.key"])
        if "UPLOAD_FLAGS" in os.environ:
            return
        self.assertEqual((private / "saved-data/n1/started").read_text(), SECRET["constant"])
        self.finish(self.start(*REPEAT), 254, "--system", "server.py", "tls.key")
        self.finish(self.start(*REPEAT, "--system", "toy"), 254, "--set api_key=VALUE")
        shutil.copytree(private / "system", self.top / "upload/latest/.private/system")
        self.finish(self.start(*REPEAT), 254, "--set api_key=VALUE")
        shutil.rmtree(self.folder)
        self.finish(self.start("run", "--plan", "store/latest/plan.executed.yaml"), 1, "Lost write")
        self.assertIn(SECRET["option"], (private / "plan.executed.yaml").read_text())


class WithoutKnownSecrets(UploadTest):
    def test_what_the_programs_write_is_masked_too(self):
        self.write("issue.py", """import os, sys
text = '{"access_token": "%s"}' % "ecniuq-5180-ylper"[::-1]
for folder in sys.argv[1:]:
    open(os.path.join(folder, "session.json"), "w").write(text)
print(text, flush=True)""")
        command = "python3 {{folder}}/issue.py {{folder}} {{shared}}; exec sleep infinity"
        self.describe(node={"processes": {"db": ["sh", "-c", command]}})
        self.assert_clean(self.finish(self.start_run(), 0), self.upload())
        for name in "system/session.json", "system-shared/session.json", "nodes/n1/db.log":
            self.assertIn("access_token", (self.stored / name).read_text())


class Search(UploadTest):
    def test_a_search_keeps_its_options_apart(self):
        self.describe(options={"admin": "none"},
                      client=["python3", "-S", "client.py", "--password", "{{admin}}"])
        search = ["search", "--system", "toy", "--set", "admin=" + SECRET["option"], "--for=3s", "--jobs=1"]
        output = "".join(self.start(*search).communicate(timeout=200)[0] for _ in range(2))
        self.assertNotIn("another search", output)
        self.assertTrue(list((self.top / "store").rglob(".private/0*.json")), output)
        self.assert_clean(output, self.upload())


class Experiment(UploadTest):
    def test_an_experiment_refuses_to_store_a_credential(self):
        self.describe(options={"api_key": "none"})
        self.write("speed.yaml", json.dumps({"version": 1, "name": "speed", "question": "Is it fast?",
                                             "plan": {"system": ".", "time_limit": "1s"},
                                             "checks": [{"measure": "p50", "most": "1s"}]}))
        run = self.start("experiment", "toy/speed.yaml", "--set", "api_key=" + SECRET["option"])
        self.assert_clean(self.finish(run, 254, "seems to be a credential"), self.top / "store")


class Verdicts(FolderTest):
    def test_a_forbidden_line_is_found_behind_its_mask(self):
        self.write(".env", "DB_PASSWORD=%(dotenv)s\n" % SECRET)
        self.describe(node={"forbidden_lines": ["0815"],
                            "processes": {"db": ["sh", "-c", "cut -d= -f2 {{folder}}/.env; exec sleep 99"]}})
        self.assertNotIn("quince", self.finish(self.start_run(), 1, "says: ***"))
        self.finish(self.start("check", "store/latest"), 1)

    def test_secrets_that_are_keys_of_the_load_change_no_verdict(self):
        """Two registers have different values, which would be a violation if their masks were equal."""
        keys = [SECRET["dotenv"], SECRET["declared"]]
        self.write(".env", f"DB_PASSWORD={keys[0]}\n")
        self.environment["TOY_PASSWORD"] = keys[1]
        self.write("generate.py", f"""import json, os
for i in range(int(os.environ["ORDEAL_COUNT"])):
    print(json.dumps({{"f": "write" if i % 4 < 2 else "read", "key": {keys}[i % 2], "value": i}}))
print(json.dumps({{"f": "read", "key": "{keys[0]}", "final": True}}))""")
        workload = {"generate": ["python3", "-S", "generate.py"], "model": "register"}
        lie = 'change = lambda op, was: {**was, "value": -1} if op["id"] > 20 and op["f"] == "read" else was'
        for code, exit_code in ("", 0), (lie, 1):
            self.describe(code, {"workload": {"name": "pairs"}}, workloads={"pairs": workload},
                          options={"password": {"secret": True, "env": "TOY_PASSWORD"}})
            self.finish(self.start_run(), exit_code)
            self.assertNotIn("quince", (self.stored / "history.jsonl").read_text())
            self.finish(self.start("check", "store/latest"), exit_code)


if __name__ == "__main__":
    test_main.main()
