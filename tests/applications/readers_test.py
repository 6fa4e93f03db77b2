"""Each reader on its real server, through `ordeal command-client`. ORDEAL names the program.

Postgres, Sqlite and Redis need `with docker`, MariaDb needs `real/with`, and the others `documents/with`.
"""

import json
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

import test_main
from shop import ORDEAL, wait_for

MARK = "mkabcde0000001"
OTHER = "mkabcde0000002"


class Store(unittest.TestCase):
    def start(self, ready, *arguments):
        """`ready` is a command that succeeds once the server is up."""
        self.container = subprocess.check_output(
            ["docker", "run", "--detach", "--network=none", f"--volume={Path(ORDEAL).parent}:/ordeal/bin:ro",
             *arguments], text=True).strip()
        self.addCleanup(subprocess.run, ["docker", "rm", "-fv", self.container], stdout=subprocess.DEVNULL)
        self.exec = ["docker", "exec", "-i", self.container]
        wait_for(lambda: subprocess.run([*self.exec, "sh", "-c", ready], stdin=subprocess.DEVNULL,
                                        capture_output=True).returncode == 0, "the server")
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.scratch = Path(folder.name)
        self.start_client()

    def start_client(self, **more):
        settings = self.scratch / "settings.json"
        settings.write_text(json.dumps({"mark_prefix": MARK[:7], "scratch": str(self.scratch), "containers": [
            {"component": "db", "node": "n1", "exec": self.exec}], **more}))
        self.client = self.enterContext(subprocess.Popen(
            [ORDEAL, "command-client", settings], text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE))

    def inside(self, command, text=""):
        subprocess.run([*self.exec, "sh", "-c", command], input=text, text=True, check=True,
                       stdout=subprocess.DEVNULL)

    def ask(self, f, **value):
        print(json.dumps({"id": 1, "f": f, "timeout_ms": 200000, "value": value}),
              file=self.client.stdin, flush=True)
        return json.loads(self.client.stdout.readline())

    def change_by(self, action):
        """Returns what `ordeal races` reads of a play."""
        self.assertNotIn("error", self.ask("begin-play", marks=[MARK, OTHER], idle=True)["value"])
        action()
        answer = self.ask("read-change")["value"]
        self.assertNotIn("error", answer)
        return answer["reading"]

    def count(self, **request):
        """Returns the rows of the first write at each place that has any."""
        value = {"last": 2, "all_tables": True, "all_rows": True, "surveys": True, **request}
        answer = self.ask("count-marks", **value)
        self.assertEqual(answer["type"], "ok", answer)
        self.answer = answer["value"]
        return {place: runs[0][2] for place, runs in self.answer["places"].items() if runs[0][2]}

    def values(self, place):
        return {column: runs[0][2] for column, runs in self.answer["values"][place].items()}

    def check_own_parents(self, execute):
        """Each write has a job of its own, and both have the same user."""
        execute(f"""create table jobs (id int primary key, state text, finished_at text);
            create table people (id int primary key, posts int);
            create table payloads (job int, person int, body text,
                foreign key (job) references jobs (id), foreign key (person) references people (id));
            insert into jobs values (1, 'done', '2027-01-01'), (2, 'open', null), (3, 'old', null);
            insert into people values (1, 2);
            insert into payloads values (1, 1, '{MARK}'), (2, 1, '{OTHER}');""")
        self.assertNotIn("jobs", self.count())
        self.assertEqual(self.values("payloads"), {"job": "not null", "person": "not null", "body": "$MARK",
                                                   "job.state": "done", "job.finished_at": "not null"})
        self.assertEqual(self.answer["values"]["payloads"]["job.finished_at"], [[1, 1, "not null"]])


class Postgres(Store):
    image = ["shop.local/postgres:15", "postgres"]

    def serve(self, *arguments, port=5432):
        self.psql = f"psql -h 127.0.0.1 -p {port} -U postgres -v ON_ERROR_STOP=1"
        self.start(f"{self.psql} -c 'select 1'", *arguments, *self.image, "-p", str(port))

    def test_all_kinds_of_tables_on_another_port_with_a_login_that_sees_less(self):
        self.serve("--env=POSTGRES_USER=app", port=5433)
        self.inside(self.psql, rf"""\set m '''{MARK}'''
            create role app login;
            create table plain as select upper(:m) a, 'paid' status, null::text note, now() at, 7 owner_id;
            create table jb as select jsonb_build_object('a', :m, 'b', '{{"c": true}}'::jsonb) a;
            create table by as select '\x00ff'::bytea || :m::bytea a;
            create table arr as select array[:m] a;
            create domain d as bytea; create table dom as select :m::d a;
            create table lob as select lo_from_bytea(0, :m) a;
            create table part (id int primary key, a text) partition by hash(id);
            create table p0 partition of part for values with (modulus 1, remainder 0);
            create table child (id int primary key, p int references part);
            create table grandchild (c int references child);
            insert into part values (1, :m), (2, '{OTHER}'); insert into child values (1, 1), (2, 2);
            insert into grandchild values (1), (1), (2);
            create table users (id int primary key, latest int references part);
            create table logins (u int references users);
            insert into users values (1, 1); insert into logins values (1);
            create table coll (a text collate "C", b text collate "POSIX"); insert into coll values (:m, 'x');
            create table hyper (a text); create table chunk () inherits (hyper);
            insert into chunk values (:m);
            create table secured as select :m::text a; alter table secured owner to app;
            alter table secured enable row level security, force row level security;
            create table "a""b \! id :x {{}}" as select :m::text "c'{{0}}";""")
        ones = ["plain", "jb", "by", "arr", "dom", "lob", "part", "child", "users", "coll", "hyper",
                "secured", 'a"b \\! id :x {}']
        self.assertEqual(self.count(), {**dict.fromkeys(ones, 1), "grandchild": 2})
        self.assertEqual(self.answer["kinds"], {"grandchild": "lenient"})
        self.assertEqual(self.values("plain"),
                         {"a": "$MARK", "status": "paid", "at": "not null", "owner_id": "not null"})
        self.assertEqual(self.values("jb"), {"a.a": "$MARK", "a.b.c": "true"})
        self.inside(self.psql, "alter role postgres nologin")
        self.assertEqual(self.count(), {})
        self.assertIn("row security", self.answer["unread"]["the table secured"])
        self.assertIn("may not read", self.answer["unread"]["the table plain"])

    def test_a_server_is_found_whatever_its_process_is_called(self):
        self.image = ["shop.local/postgres:15", ".postgres-wrapped"]
        folder = "/usr/lib/postgresql/15/bin"
        self.serve(f"--volume={folder}/postgres:{folder}/.postgres-wrapped")
        self.inside(self.psql, f"create table notes as select '{MARK}' a")
        self.assertEqual(self.count(), {"notes": 1})
        self.check_own_parents(lambda sql: self.inside(self.psql, sql))


class Sqlite(Store):
    def serve_volume(self):
        self.start("true", "--tmpfs=/uploads:mode=1777", "shop.local/shop:1", "sleep", "999")

    def test_the_state_of_a_write_may_be_in_a_parent(self):
        self.serve_volume()
        program = "import sqlite3, sys; sqlite3.connect('/data/app.db').executescript(sys.stdin.read())"
        self.check_own_parents(lambda sql: self.inside(f'python3 -c "{program}"', sql))

    def test_a_volume_is_a_store_only_if_a_file_has_a_mark(self):
        self.serve_volume()
        self.assertEqual((self.count(), self.answer["silent"]), ({}, ["db"]))
        self.inside(f"echo {MARK} > /uploads/17; touch /uploads/{MARK}.png")
        self.assertEqual((self.count(), self.answer["silent"]), ({"db/uploads": 2}, []))
        self.assertEqual(self.values("db/uploads"), {"file": "not null", "empty": "false | true"})
        self.inside("rm /uploads/*")
        self.assertEqual(self.count(places=["db/uploads"], all_tables=False), {})
        self.assertIn("db/uploads", self.answer["places"])

    def test_a_file_that_keeps_changing_and_a_backup_that_comes_later(self):
        program = f"""if True:
            import sqlite3, time
            def run(text):
                db = sqlite3.connect("/data/app.db")
                db.executescript(text)
                db.close()
            run('''pragma journal_mode = wal; create virtual table note using fts5(body);
                   create table note_copies as select '{MARK}' a; create table beat as select 0 n;
                   create table files as select zeroblob(20000000) body''')
            open("/data/ready", "w")
            while True:
                run("update beat set n = n + 1")
                time.sleep(0.2)"""
        self.start("test -e /data/ready", "shop.local/shop:1", "python3", "-c", program)
        self.assertEqual(self.count(), {"note_copies": 1})
        self.assertEqual(list(self.answer["unread"]), ["the table note"])
        self.inside("python3", """import sqlite3
sqlite3.connect("/data/app.db", timeout=30).execute("vacuum into '/data/backup.db'")""")
        self.assertEqual(self.count(), {"note_copies": 1, "db/backup.db.note_copies": 1})


class MariaDb(Store):
    image = ["--env=MYSQL_ROOT_PASSWORD=pw", "--env=MYSQL_DATABASE=app", "--env=MYSQL_USER=u",
             "--env=MYSQL_PASSWORD=p", "real.local/mariadb:10.11"]
    client_program = "mariadb -uroot -ppw app --default-character-set=utf8mb4 --binary-mode"
    own = "create table own (a text, u uuid) with system versioning; insert into own values (@m, uuid());"

    def test_all_kinds_of_tables(self):
        self.start("mariadb -h 127.0.0.1 -uu -pp app || mysql -h 127.0.0.1 -uu -pp app", *self.image)
        self.inside(self.client_program, rf"""set @m = '{MARK}'; {self.own}
            create table plain (id int auto_increment primary key, a text, s enum('paid'), b bit(1));
            create table child (id int primary key, p int, foreign key (p) references plain(id));
            create table grandchild (c int, foreign key (c) references child(id));
            insert into plain values (1, @m, 'paid', 1), (2, '{OTHER}', null, 0);
            insert into child values (1, 1), (2, 2); insert into grandchild values (1);
            create table js (a json); insert into js values (json_object('a', concat('😀', @m)));
            create table bl (a blob, b varchar(9) collate utf8mb4_bin, g point);
            insert into bl values (concat(x'00ff', cast(@m as binary)), 'x', point(1, 1));
            create table u16 (a text character set utf16); insert into u16 values (@m);
            create table part (i int, a text) partition by hash(i) partitions 2;
            insert into part values (1, @m);
            create table big (a longtext); insert into big values (concat(@m, repeat('x', 9000000)));
            create table `a``b \! id; {{}}` (`c'` text); insert into `a``b \! id; {{}}` values (@m);""")
        ones = ["own", "plain", "child", "grandchild", "js", "bl", "u16", "part", "big", "a`b \\! id; {}"]
        self.assertEqual(self.count(), dict.fromkeys(ones, 1))
        self.assertEqual(self.values("plain"), {"id": "not null", "a": "$MARK", "s": "paid", "b": "1"})
        self.assertEqual(self.values("u16"), {"a": "$MARK"})
        self.check_own_parents(lambda sql: self.inside(self.client_program, sql))

    def start_secondary(self, password):
        """As in Bitnami's charts, only one variable has a password."""
        self.start("mariadb -h 127.0.0.1 -uu -pp app", f"--env=MARIADB_MASTER_ROOT_PASSWORD={password}",
                   self.image[-1], "sh", "-c",
                   "MYSQL_ROOT_PASSWORD=pw MYSQL_DATABASE=app MYSQL_USER=u MYSQL_PASSWORD=p "
                   "exec docker-entrypoint.sh mariadbd")
        self.inside("mariadb -uroot -ppw app", f"""create table notes as select '{MARK}' a;
            delete from mysql.global_priv where user = 'root' and host != 'localhost'; flush privileges""")

    def test_a_secondary_has_the_password_of_its_primary(self):
        self.start_secondary("pw")
        self.assertEqual(self.count(), {"notes": 1})

    def test_a_refused_login_is_told_before_a_missing_socket(self):
        self.start_secondary("wrong")
        self.inside("rm /run/mysqld/mysqld.sock")
        self.assertRegex(str(self.ask("count-marks", last=2, all_tables=True)), "ERROR 1(045|130)")


class Redis(Store):
    image, name = "shop.local/redis:7", "redis"

    def test_all_kinds_of_keys_on_another_port_with_a_password(self):
        client = f"{self.name}-cli -p 6390 -a 'pw 1'"
        self.start(f"{client} ping", self.image, "sh", "-c", '"$0" "$@"; exit', f"{self.name}-server",
                   "--port", "6390", "--requirepass", "pw 1")
        self.inside(client, rf"""
            eval "for i = 1, 30000 do redis.call('set', 'old:' .. i, i) end" 0
            set order:{MARK} '{{"status": "paid"}}'
            hset job:17 name {MARK.upper()} attempts 1
            hset index 1 {MARK} 2 {MARK} 3 {OTHER}
            rpush "a\"b\n$(id)" {MARK} other
            sadd task-meta-0f8fad5b-d9cb-469f-a165-70867728950e {MARK}
            zadd ranks 1 {MARK}
            xadd events * name {MARK}
            select 3
            set binary "\x00\xff{MARK}"
        """)
        ones = ["order:*", "job:*", 'a"b\\n$(id)', "task-meta-*", "ranks", "events", "3/binary"]
        self.assertEqual(self.count(), {**{f"db/{name}": 1 for name in ones}, "db/index": 2})
        self.assertEqual(self.values("db/order:*"), {"value.status": "paid"})
        self.assertEqual(self.values("db/job:*"), {"name": "$MARK", "attempts": "1"})
        self.assertEqual(set(self.answer["kinds"].values()), {"soft"})
        self.inside(client, "config set requirepass unknown")
        self.assertEqual(self.count(), {})
        self.assertIn("NOAUTH", self.answer["unread"]["db"])

    def serve(self, script, ready="$cli ping"):
        names = f"server={self.name}-server cli={self.name}-cli; cd /tmp; "
        self.start(names + ready, self.image, "sh", "-c", names + script)

    def send(self, commands):
        self.inside(f"{self.name}-cli", commands)

    def statistic(self, pattern):
        info = subprocess.check_output([*self.exec, f"{self.name}-cli", "info", "all"], text=True)
        return int(re.search(pattern + r"(\d+)", info)[1])

    def check_key_is_read(self):
        self.start_client(footprint={"db/order:*": 1})
        reading = self.change_by(lambda: self.send(f"set order:1 {MARK}"))
        self.assertEqual(reading["change"]["db/order:*"]["added"], 1)
        self.assertEqual(self.count(), {"db/order:*": 1})
        self.assertEqual(self.answer["unread"], {})

    def test_a_sentinel_is_not_a_store(self):
        self.serve("touch s.conf; $server s.conf --sentinel & $server", "$cli ping && $cli -p 26379 ping")
        self.check_key_is_read()

    def test_a_cluster_is_read_from_its_primaries(self):
        self.serve("""$server --cluster-enabled yes --repl-diskless-sync-delay 0 &
                      mkdir replica; $server --cluster-enabled yes --port 6380 --dir replica""",
                   """$cli cluster addslotsrange 0 16383; $cli cluster meet 127.0.0.1 6380
                      $cli -p 6380 cluster replicate "$($cli cluster myid)"
                      $cli -p 6380 info | grep link_status:up && $cli cluster info | grep state:ok""")
        self.check_key_is_read()

    def test_a_cache_that_refuses_scripts_is_left_out_of_races(self):
        self.serve("$server")
        self.send(f"set a {MARK}\nacl setuser default -eval")
        self.assertIn("NOPERM", self.change_by(lambda: None)["left_out"]["db"])
        self.start_client(footprint={"db/a": 1})
        self.assertIn("NOPERM", self.ask("begin-play", marks=[MARK, OTHER], idle=True)["value"]["error"])

    def test_a_large_cache_is_read_in_short_scripts_and_stays_on_the_server(self):
        self.serve("$server")
        self.send("""eval "for i = 1, 2000 do redis.call('set', 'page:' .. i, ('x'):rep(25000)) end" 0""")
        self.assertEqual(self.count(), {})
        self.assertGreater(self.statistic("cmdstat_eval:calls="), 10)
        self.start_client(footprint={"db/stock:*": 1})
        self.send("set stock:1 5\nhset user:1 visits 1")
        reading = self.change_by(lambda: self.send("setrange page:7 0 y\ndecr stock:1\nhset user:1 visits 2"))
        self.assertEqual(reading["caches"], ["db/page:*", "db/user:*"])
        self.assertEqual(reading["change"]["db/stock:*"]["changes"], {"value": ["-1"]})
        self.assertLess(self.statistic("total_net_output_bytes:"), 2_000_000)


class Valkey(Redis):
    image, name = "documents.local/valkey:9", "valkey"


class Mongo(Store):
    image = ["documents.local/mongo:8"]
    shell = "mongosh --quiet"

    def evaluate(self, script):
        self.inside(f'{self.shell} app --eval "$(cat)"', f"var m = '{MARK}'; {script}")

    def test_all_kinds_of_documents(self):
        self.start(f"{self.shell} --eval 1", *self.image)
        self.evaluate("""
            db.orders.insertOne({name: m.toUpperCase(), paid: true, at: new Date(),
                                 n: NumberLong('7'), no: null});
            db.ids.insertOne({_id: m}); db.keys.insertOne({by: {[m]: 1}});
            db.lists.insertMany([{a: [[{b: ['x', m]}]]}, {a: {b: {c: {d: {e: {f: {g: {h: {i: m}}}}}}}}}]);
            db.getCollection('a"); quit(); //').insertOne({a: '@@done\\n' + m});
            db.createCollection('capped', {capped: true, size: 4096}); db.capped.insertOne({a: m});
            db.sessions.createIndex({at: 1}, {expireAfterSeconds: 999});
            db.sessions.insertOne({a: m, at: new Date()});
            db.createView('view', 'orders', []); db.getSiblingDB('other').ids.insertOne({a: m});""")
        ones = ["orders", "db/app.ids", "db/other.ids", "keys", 'a"); quit(); //', "capped", "sessions"]
        self.assertEqual(self.count(), {**dict.fromkeys(ones, 1), "lists": 2})
        self.assertEqual(self.values("orders"),
                         {"_id": "not null", "name": "$MARK", "paid": "true", "at": "not null", "n": "7"})
        self.assertEqual([place for place, kind in self.answer["kinds"].items() if kind == "expiring"],
                         ["capped", "sessions"])
        self.evaluate("db.dropDatabase()")
        self.assertEqual(self.count(places=["orders"], all_tables=False), {})

    def test_a_ttl_index_counts_only_for_the_documents_that_it_removes(self):
        self.start(f"{self.shell} --eval 1", *self.image)
        script = """
            var ttl = {expireAfterSeconds: 999}, at = new Date();
            for (var name of ['messages', 'sessions', 'tokens']) db[name].createIndex({at: 1}, ttl);
            for (var name of ['users', 'guests'])
              db[name].createIndex({at: 1}, {...ttl, partialFilterExpression: {guest: true}});
            db.messages.insertMany([{a: m}, {a: m, at: 'never'}, {a: 'other', at}]);
            db.sessions.insertOne({a: m, at}); db.tokens.insertOne({a: 'other', at});
            db.users.insertOne({a: m, at}); db.guests.insertOne({a: m, at, guest: true});"""
        reading = self.change_by(lambda: self.evaluate(script))
        self.assertEqual(list(reading["change"]), ["messages", "users"])
        self.assertEqual(reading["caches"], ["guests", "sessions", "tokens"])
        self.count()
        self.assertEqual(self.answer["kinds"], {"messages": "lenient", "users": "lenient",
                                                "sessions": "expiring", "guests": "expiring"})

    def test_old_documents_hide_no_mark(self):
        self.start(f"{self.shell} --eval 1", *self.image)
        add = """db.one.aggregate([{$project: {n: {$range: [0, %d]}}}, {$unwind: '$n'},
                 {$project: {_id: 0, text: 'x'.repeat(200)}}, {$merge: 'orders'}]).toArray();"""
        self.evaluate(f"db.one.insertOne({{}}); {add % 50000} db.orders.insertOne({{a: m}})")
        self.assertEqual(self.count(), {"orders": 1})
        self.evaluate(f"{add % 9000} db.orders.insertOne({{a: m}});"
                      "db.orders.updateOne({}, {$set: {b: m}})")
        recent = {"places": ["orders"], "all_tables": False, "all_rows": False, "surveys": False}
        self.assertEqual(self.count(**recent), {"orders": 2})
        self.assertEqual(self.count(), {"orders": 3})


if __name__ == "__main__":
    test_main.main()
