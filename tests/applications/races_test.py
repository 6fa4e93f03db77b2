"""`ordeal races`. ORDEAL names the program.

Short and Long need PostgreSQL on this machine, and Counter needs Redis.
Run Pods in `with k8s`, and the others in `real/with`.
"""

import glob
import json
import shutil
import subprocess

import chart_test
import test_main
from footprints_test import HERE, Application
from shop import ROOT, disagreements

LESSON = ROOT / "lessons/19-races"


class Races(Application):
    system = "races"

    def play(self, expected, *flags):
        """Gives the symptom and the table of each finding that counts, by request."""
        done = self.ordeal("races", "--system", self.system, *flags)
        self.said = " ".join(done.stdout.split())
        self.assertEqual(done.returncode, expected, done.stdout)
        if expected > 2:
            return None
        self.assertEqual(disagreements(self.folder / "store"), [], done.stdout)
        checks = json.loads(self.stored("verdict.json"))["findings"]
        return {(each["round"].split()[0], each["code"], each["table"])
                for check in checks if check["checker"] == "races"
                for each in check["details"]["races"] if each["code"] != "differs"}


class Wallet(Races):
    source = LESSON / "start"
    system = "."

    def setUp(self):
        driver = subprocess.run(["/usr/bin/python3", "-c", "import psycopg2"], capture_output=True)
        if driver.returncode != 0 or not glob.glob("/usr/lib/postgresql/*/bin/postgres"):
            self.skipTest("PostgreSQL or python3-psycopg2 is missing")
        if subprocess.run(["unshare", "--map-user=nobody", "true"], capture_output=True).returncode != 0:
            self.skipTest("this machine allows no user namespaces")
        super().setUp()

    def edit(self, old, new):
        file = self.folder / "system.yaml"
        self.assertIn(old, file.read_text())
        file.write_text(file.read_text().replace(old, new))


class Short(Wallet):
    def test_a_race_is_found_and_drawn_beside_a_known_retry(self):
        self.edit("commands:",
                  "known: [{round: top-up *, symptom: duplicate, reason: <i>later</i>}]\ncommands:")
        found = self.play(1, "--only", "sign-up double-click at INSERT*",
                          "--only", "top-up lose-reply at COMMIT")
        self.assertEqual(found, {("sign-up", "duplicated", "users"), ("top-up", "duplicated", "payments")})
        self.assertIn("2 failed (1 known)", self.said)
        page = self.stored("report.html")
        self.assertRegex(page, "SELECT . FROM users.*Held:.*INSERT INTO users.*COMMIT.*Released:")
        self.assertNotIn("<i>later", page)
        self.assertIn('- {round: "sign-up *", symptom: "duplicate"', self.said)
        refused = self.ordeal("export", "store/latest")
        self.assertEqual(refused.returncode, 254, refused.stdout)
        self.assertIn("cannot be shrunk or exported", " ".join(refused.stdout.split()))

    def test_bad_requests_are_refused_before_the_start(self):
        self.play(254, "--only", "sing-up *")
        self.assertIn("Did you mean 'sign-up'?", self.said)
        self.assertEqual(self.ordeal("search", "--system", ".").returncode, 254)
        self.edit("    top-up:", "    Top Up:")
        self.play(254)
        self.assertIn("needs another name", self.said)


class Long(Wallet):
    def test_known_races_give_exit_code_0(self):
        self.edit("commands:", "known: [{round: sign-up *, symptom: duplicate, reason: later}]\ncommands:")
        self.assertEqual(self.play(0, "--skip", "top-up *"), {("sign-up", "duplicated", "users")})

    def test_requests_that_cannot_be_tested_are_not_accused(self):
        shutil.copy(LESSON / "solution/wallet.py", self.folder)
        self.edit("  requests:\n", """  requests:
    once: curl -fsS "$URL/sign-up" -d same
    nothing: curl -fsS "$URL/audit"
    growing: echo >> count; for n in $(seq "$(wc -l < count)"); do curl -fsS "$URL/top-up" -d "$MARK$n"; done
""")
        self.assertEqual(self.play(2, "--skip", "top-up *"), set())
        for words in ("`once`, because it cannot be repeated", "`nothing`, because it changes nothing",
                      "never the same"):
            self.assertIn(words, self.said)

    def test_a_name_that_matches_no_round_proves_nothing(self):
        self.play(2, "--only", "sign-up double-click at INSERT user")
        self.assertIn("Did you mean 'sign-up double-click at INSERT users'?", self.said)

    def test_a_stored_function_may_write(self):
        wallet = self.folder / "wallet.py"
        wallet.write_text(wallet.read_text() + """
TABLES += "CREATE FUNCTION pay(text) RETURNS void LANGUAGE sql "
TABLES += "AS 'INSERT INTO payments VALUES (DEFAULT, $1, 0)'"


def top_up(connect, reference):
    with connect() as db:
        db.autocommit = True
        try:
            db.cursor().execute("SELECT pay(%s)", [reference])
        except psycopg2.OperationalError:
            return top_up(connect, reference)
    return True
""")
        self.assertEqual(self.play(1, "--only", "top-up lose-reply *"),
                         {("top-up", "duplicated", "payments")})

    def test_a_payment_races_with_the_delete_of_its_user(self):
        server, wallet = self.folder / "server.py", self.folder / "wallet.py"
        server.write_text(server.read_text().replace('{"/sign-up"', '{"/leave": wallet.leave, "/sign-up"'))
        wallet.write_text(wallet.read_text() + """

def top_up(connect, login):
    with connect() as db, db, db.cursor() as sql:
        sql.execute("SELECT 1 FROM users WHERE login = %s -- FOR SHARE", [login])
        if not sql.fetchone():
            return False
        sql.execute("INSERT INTO payments (reference, amount) VALUES (%s, 0)", [login])
    return True


def leave(connect, login):
    with connect() as db, db, db.cursor() as sql:
        sql.execute("DELETE FROM users WHERE login = %s", [login])
        sql.execute("DELETE FROM payments WHERE reference = %s", [login])
    return True
""")
        self.edit("  requests:\n", """  requests:
    pay:
      before: curl -fsS "$URL/sign-up" -d "$MARK" && echo "$MARK"
      run: curl -fsS "$URL/top-up" -d "$BEFORE"
      against: curl -fsS "$URL/leave" -d "$BEFORE"
""")
        self.assertEqual(self.play(1, "--only", "pay *"), {("pay", "leftover", "payments")})
        self.assertIn("requests of `pay` added 1 row to payments instead of 0", self.said)
        self.assertNotIn("double-click", self.stored("verdict.json"))
        wallet.write_text(wallet.read_text().replace("-- FOR", "FOR"))
        self.assertEqual(self.play(0, "--only", "pay *"), set())

    def test_a_long_statement_is_held(self):
        wallet = self.folder / "wallet.py"
        wallet.write_text(wallet.read_text().replace('"INSERT INTO u', '" " * 20000 + "INSERT INTO u'))
        self.assertEqual(self.play(1, "--only", "sign-up double-click at INSERT users"),
                         {("sign-up", "duplicated", "users")})

    def test_encrypted_calls_are_held_and_named_as_not_checked(self):
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=db",
                        "-keyout", "key", "-out", "cert"], cwd=self.folder, check=True, capture_output=True)
        self.edit('-k, "",', f'-k, "", -l, -c, "ssl_key_file={self.folder}/key", '
                             f'-c, "ssl_cert_file={self.folder}/cert",')
        server = self.folder / "server.py"
        server.write_text(server.read_text().replace('"disable"', '"require"'))
        self.assertEqual(self.play(1, "--only", "sign-up double-click at an encrypted call #4"),
                         {("sign-up", "duplicated", "users")})
        self.assertIn("calls of `sign-up`, because they are encrypted", self.said)

    def test_the_lesson(self):
        done = self.ordeal("learn", "test", "--only", "19")
        self.assertEqual(done.returncode, 0, done.stdout)


class Counter(Races):
    source = HERE / "counter"
    system = "."

    def setUp(self):
        if not shutil.which("redis-server"):
            self.skipTest("Redis is missing")
        super().setUp()

    def test_a_call_in_a_pipeline_is_held_after_those_before_it(self):
        self.assertEqual(self.play(1, "--only", "pipelined two-users at DECR*"),
                         {("pipelined", "lost-update", "read")})

    def test_a_round_on_a_shared_connection_is_not_checked(self):
        self.play(2, "--only", "shared two-users at SET*")
        self.assertIn("`shared two-users at SET count`, because the second request waited behind", self.said)

    def test_a_request_that_waits_for_a_lock_is_checked(self):
        self.assertEqual(self.play(0, "--only", "locked two-users at SET*"), set())
        self.assertNotIn("same connection", self.said)


class Till(Races):
    source = HERE / "till"

    def play_mode(self, expected, mode, **commands):
        (self.folder / "races").mkdir(exist_ok=True)
        (self.folder / "races/system.yaml").write_text(json.dumps({
            "version": 1, "name": "till", "entry": ["web"], "options": {"port": 8080},
            "compose": {"path": "../compose.yaml", "profiles": [mode], "set": {"MODE": mode}},
            "commands": {"write": 'curl -fsS "$URL" -d "$MARK"', **commands}}))
        return self.play(expected, "--time-limit", "1s")

    def test_sqlite_and_a_redis_that_holds_data(self):
        self.assertEqual(self.play_mode(1, "counters", footprint={"cache/sold": 1}),
                         {("write", "lost-update", "accounts"), ("write", "lost-update", "cache/sold")})

    def test_a_cache_and_workers_that_sign_their_jobs_are_not_accused(self):
        self.assertEqual(self.play_mode(0, "jobs"), set())
        self.assertIn("cache/order:*, because that may be a cache", self.said)


class Pods(Races):
    source = LESSON / "start"

    def test_the_wallet_behind_a_service(self):
        def objects(name, port, replicas, container, **pod):
            labels = {"app": name}
            template = {"metadata": {"labels": labels},
                        "spec": {"containers": [{"name": name, **container}], **pod}}
            return [{"apiVersion": "v1", "kind": "Service", "metadata": {"name": name},
                     "spec": {"selector": labels, "ports": [{"port": port}]}},
                    {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name},
                     "spec": {"replicas": replicas, "selector": {"matchLabels": labels},
                              "template": template}}]
        chart_test.setUpModule()
        code = {name: (self.folder / name).read_text() for name in ("server.py", "wallet.py")}
        web = {"image": "shop.local/shop:1", "command": ["python3", "-B", "/code/server.py", "db"],
               "volumeMounts": [{"name": "code", "mountPath": "/code"}]}
        manifests = [{"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "code"}, "data": code},
                     *objects("db", 5432, 1, {"image": "shop.local/postgres:15"}),
                     *objects("web", 8080, 2, web, volumes=[{"name": "code", "configMap": {"name": "code"}}])]
        (self.folder / "wallet.yaml").write_text("\n---\n".join(map(json.dumps, manifests)))
        commands = (self.folder / "system.yaml").read_text().partition("commands:")[2].partition("  read:")[0]
        (self.folder / "races").mkdir()
        (self.folder / "races/system.yaml").write_text(
            "version: 1\nname: wallet\nmanifests: ../wallet.yaml\nentry: [web]\noptions: {port: 8080}\n"
            "commands:" + commands)
        found = self.play(1, "--image", chart_test.IMAGE,
                          "--only", "sign-up * at INSERT*", "--only", "top-up lose*")
        self.assertEqual(found, {("sign-up", "duplicated", "users"), ("top-up", "duplicated", "payments")})


class Forms(Races):
    source = HERE / "real/forms"
    system = "forms"

    def check_database(self, image):
        self.assertEqual(self.play(0, "--set", f"db={image}"), set())
        self.assertEqual(self.play(1, "--set", f"db={image}", "--set", "broken=yes"),
                         {("unique-index", "duplicated", "users"), ("row-lock", "lost-update", "stock"),
                          ("optimistic", "lost-update", "stock"), ("atomic", "lost-update", "stock"),
                          ("serializable", "duplicated", "bookings"), ("retried", "duplicated", "bookings")})

    def test_postgres(self):
        self.check_database("postgres:15")

    def test_mariadb(self):
        self.check_database("mariadb:10.11")


class WordPress(Races):
    source = HERE / "real/wordpress"

    def test_its_races_and_doubled_retries(self):
        self.assertEqual(self.play(1, "--time-limit", "1s"),
                         {("comment", "duplicated", "wp_comments"), ("comment", "lost-update", "wp_posts"),
                          ("post", "wrong-value", "wp_posts"), ("post", "lost-update", "wp_term_taxonomy"),
                          ("post", "duplicated", "wp_posts"), ("tag", "duplicated", "wp_terms"),
                          ("tag", "duplicated", "wp_term_taxonomy")})


class Redmine(Races):
    source = HERE / "real/redmine"

    def test_four_requests_have_a_race_and_optimistic_locking_has_none(self):
        self.assertEqual({request for request, _, _ in self.play(1, "--time-limit", "1s")},
                         {"log-time", "user", "version", "watch"})


if __name__ == "__main__":
    test_main.main()
