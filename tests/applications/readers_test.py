"""Each reader on its real server, through `ordeal command-client`. ORDEAL names the program.

Postgres, Sqlite and Redis need `with docker`, MariaDb needs `real/with`, and the others `documents/with`.
"""

import json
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
        settings = Path(folder.name) / "settings.json"
        settings.write_text(json.dumps({"mark_prefix": MARK[:7], "scratch": folder.name, "containers": [
            {"component": "db", "node": "n1", "exec": self.exec}]}))
        self.client = self.enterContext(subprocess.Popen(
            [ORDEAL, "command-client", settings], text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE))

    def inside(self, command, text=""):
        subprocess.run([*self.exec, "sh", "-c", command], input=text, text=True, check=True,
                       stdout=subprocess.DEVNULL)

    def count(self, **request):
        """Returns the rows of the first write at each place that has any."""
        value = {"last": 2, "all_tables": True, "all_rows": True, "surveys": True, **request}
        print(json.dumps({"id": 1, "f": "count-marks", "timeout_ms": 200000, "value": value}),
              file=self.client.stdin, flush=True)
        answer = json.loads(self.client.stdout.readline())
        self.assertEqual(answer["type"], "ok", answer)
        self.answer = answer["value"]
        return {place: runs[0][2] for place, runs in self.answer["places"].items() if runs[0][2]}

    def values(self, place):
        return {column: runs[0][2] for column, runs in self.answer["values"][place].items()}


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


class Sqlite(Store):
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
    client_program = "mariadb -h 127.0.0.1 -uroot -ppw app --default-character-set=utf8mb4 --binary-mode"
    own = "create table own (a text, u uuid) with system versioning; insert into own values (@m, uuid());"

    def test_all_kinds_of_tables(self):
        self.start("mariadb -h 127.0.0.1 -uu -pp app || mysql -h 127.0.0.1 -uu -pp app", *self.image)
        self.inside(self.client_program.replace("-h 127.0.0.1 ", ""), rf"""set @m = '{MARK}'; {self.own}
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
            db.sessions.createIndex({at: 1}, {expireAfterSeconds: 99}); db.sessions.insertOne({a: m});
            db.createView('view', 'orders', []); db.getSiblingDB('other').ids.insertOne({a: m});""")
        ones = ["orders", "db/app.ids", "db/other.ids", "keys", 'a"); quit(); //', "capped", "sessions"]
        self.assertEqual(self.count(), {**dict.fromkeys(ones, 1), "lists": 2})
        self.assertEqual(self.values("orders"),
                         {"_id": "not null", "name": "$MARK", "paid": "true", "at": "not null", "n": "7"})
        self.assertEqual([place for place, kind in self.answer["kinds"].items() if kind == "expiring"],
                         ["capped", "sessions"])
        self.evaluate("db.dropDatabase()")
        self.assertEqual(self.count(places=["orders"], all_tables=False), {})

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
