"""The clients in systems/ report `fail` only for what certainly did not happen. The databases are mocks."""
import contextlib
import importlib.util
import io
import json
import os
import pathlib
import runpy
import sys
import tempfile
import unittest
from unittest import mock

import test_main

SYSTEMS = pathlib.Path(__file__).resolve().parents[3] / "systems"


def run_included(module):
    """As in a run, where the package has another name."""
    spec = importlib.util.spec_from_file_location("ordeal_clients", SYSTEMS / "clients/__init__.py")
    folder = (SYSTEMS / module).parent
    with mock.patch.dict(sys.modules, ordeal_clients=importlib.util.module_from_spec(spec)), \
            mock.patch.object(sys, "path", [str(folder), *sys.path]), \
            mock.patch.object(sys, "argv", [*sys.argv, f"module={module and SYSTEMS / module}"]):
        runpy.run_module("ordeal_clients", run_name="__main__")


def answer_of(system, arguments, f, value, **members):
    """`system` is a folder with a client.py. For an included client it is the system's module, or empty."""
    request = {"id": 1, "f": f, "key": "r1", "value": value, "node": "n1", "nodes": {"n1": "db"},
               "workload": "register", "timeout_ms": 60000, **members}
    printed = io.StringIO()
    with mock.patch.object(sys, "stdin", io.StringIO(json.dumps(request))), \
            mock.patch.object(sys, "argv", ["client.py", *arguments]), contextlib.redirect_stdout(printed):
        if arguments and arguments[0].startswith("like="):
            run_included(system)
        else:
            runpy.run_path(str(SYSTEMS / system / "client.py"))
    return json.loads(printed.getvalue())


def outcome(*arguments, **members):
    answer = answer_of(*arguments, **members)
    return "mismatch" if (answer["type"], answer.get("error")) == ("fail", "mismatch") else answer["type"]


class IncludedClients(unittest.TestCase):
    def ask(self, arguments, reply=b"", f="write", value=5, module=""):
        self.server = mock.Mock(makefile=lambda _: io.BytesIO(reply))
        with mock.patch("socket.create_connection", return_value=self.server):
            return answer_of(module, ["like=redis", *arguments], f, value)

    def test_only_a_listed_error_is_a_failure(self):
        for failure, expected in (("", "info"), ("FENCED", "fail"), ("FENCE", "info"), ("epoch", "info"),
                                  ("old epoch", "fail")):
            answer = self.ask(["failure=" + failure], b"-FENCED an old epoch\r\n")
            self.assertEqual(answer["type"], expected, failure)

    def test_a_broken_connection_is_never_a_listed_error(self):
        self.assertEqual(self.ask(["failure=was closed"])["type"], "info")

    def test_a_wrong_configuration_ends_the_run(self):
        for argument, advice in (("settings.wiat=1", "unknown key 'wiat'; allowed: wait"),
                                 ("settings.wait=1.5", "must be a number"), ("port=70000", "1 to 65535")):
            answer = self.ask([argument], f="setup")
            self.assertTrue(answer["fatal"], argument)
            self.assertIn(advice, answer["error"])
        self.assertIn("does not exist", self.ask([], module="absent.py")["error"])
        self.assertIn("needs a class Client", self.ask([], module="garage/read_after_write.py")["error"])

    def test_a_missing_driver_ends_the_run(self):
        with mock.patch.dict(sys.modules, pymysql=None):
            answer = answer_of("", ["like=mysql"], "setup", None)
        self.assertTrue(answer["fatal"])
        self.assertIn("client.python", answer["error"])

    def test_the_password_is_in_no_answer(self):
        self.enterContext(mock.patch.dict(os.environ, ORDEAL_CLIENT_PASSWORD="abc"))
        for reply in b"+OK\r\n+PONG\r\n", b"-ERR unknown command 'AUTH', with args beginning with: 'abc'\r\n":
            self.assertNotIn("abc", json.dumps(self.ask([], reply, "setup")))
            self.assertIn(b"abc", self.server.sendall.call_args_list[0].args[0])

    def test_a_write_of_null_deletes_a_key_of_its_own(self):
        answer = self.ask([], b":1\r\n", value=None)
        self.assertEqual(answer["calls"][0]["command"], "redis-cli -h db -p 6379 DEL ordeal:r1")


class Etcd(unittest.TestCase):
    def ask(self, status, body, f="write", value=5):
        with mock.patch("http.client.HTTPConnection") as connection:
            response = connection.return_value.getresponse.return_value
            response.status = status
            response.read.return_value = json.dumps(body).encode()
            return outcome("", ["like=etcd"], f, value)

    def test_an_error_without_the_member_error_is_no_success(self):
        body = {"code": 14, "message": "etcdserver: request timed out"}
        for f, value in ("write", 5), ("read", None), ("cas", [5, 6]):
            self.assertEqual(self.ask(503, body, f, value), "info", f)

    def test_a_full_database_may_have_applied_the_write(self):
        reason = "etcdserver: mvcc: database space exceeded"
        self.assertEqual(self.ask(429, {"error": reason, "message": reason}), "info")

    def test_definite_answers_stay_definite(self):
        self.assertEqual(self.ask(429, {"message": "etcdserver: too many requests"}), "fail")
        self.assertEqual(self.ask(200, {"header": {}}), "ok")
        self.assertEqual(self.ask(200, {"header": {}}, "cas", [5, 6]), "mismatch")


class TransactionRollbackError(Exception):
    """The driver raises this for every SQLSTATE of class 40."""

    def __init__(self, pgcode):
        self.pgcode = pgcode


class Postgresql(unittest.TestCase):
    def ask(self, f, value, commit_error=None):
        """The key holds 7."""
        driver = mock.MagicMock(Error=TransactionRollbackError)
        connection = driver.connect.return_value
        connection.info.host = "db"
        connection.notices = []
        connection.commit.side_effect = commit_error
        connection.cursor.return_value.fetchall.return_value = [(7,)]
        connection.cursor.return_value.mogrify.return_value = b"a statement"
        with mock.patch.dict(sys.modules, {"psycopg2": driver, "psycopg2.extensions": driver.extensions}):
            return outcome("", ["like=postgresql", "settings.replication=streaming"], f, value)

    def test_a_primary_that_cannot_commit_reports_no_mismatch(self):
        self.assertEqual(self.ask("cas", [5, 6], TimeoutError("no answer in time")), "info")
        self.assertEqual(self.ask("cas", [5, 6]), "mismatch")
        self.assertEqual(self.ask("cas", [7, 8]), "ok")

    def test_only_a_certain_rollback_is_a_failure(self):
        for code, expected in ("40001", "fail"), ("40P01", "fail"), ("40003", "info"):
            self.assertEqual(self.ask("write", 5, TransactionRollbackError(code)), expected, code)


class DriverError(Exception):
    pass


class Mariadb(unittest.TestCase):
    def ask(self, statement_error=None, commit_error=None):
        driver = mock.MagicMock(Error=DriverError)
        self.connection = driver.connect.return_value
        self.connection.cursor.return_value.execute.side_effect = statement_error
        self.connection.cursor.return_value.mogrify.return_value = "a statement"
        self.connection.commit.side_effect = commit_error
        with mock.patch.dict(sys.modules, {"pymysql": driver}):
            return outcome("", ["like=mysql"], "add", 5, workload="set")

    def test_only_a_deadlock_makes_a_commit_a_failure(self):
        for code, expected in (1213, "fail"), (1180, "info"), (2013, "info"):
            self.assertEqual(self.ask(commit_error=DriverError(code, "")), expected, code)

    def test_several_servers_need_galera(self):
        two = {"n1": "a", "n2": "b"}
        driver = mock.MagicMock(Error=DriverError)
        driver.connect.return_value.cursor.return_value.mogrify.return_value = "a statement"
        with mock.patch.dict(sys.modules, {"pymysql": driver}):
            for module, expected in ("mariadb/one_server.py", "fail"), ("galera/wsrep.py", "ok"):
                self.assertEqual(outcome(module, ["like=mysql"], "setup", None, nodes=two), expected)

    def test_a_standby_sends_the_setup_to_the_next_node(self):
        driver = mock.MagicMock(Error=DriverError)
        driver.connect.side_effect = DriverError(1290, "the server is running with --read-only")
        with mock.patch.dict(sys.modules, {"pymysql": driver}):
            for database in [], ["database=shop"]:
                answer = answer_of("", ["like=mysql", *database], "setup", None)
                self.assertRegex(answer["error"], "^not_leader")

    def test_a_lock_wait_timeout_rolls_back_the_whole_transaction(self):
        self.assertEqual(self.ask(statement_error=DriverError(1205, "")), "fail")
        self.connection.rollback.assert_called_once()
        self.connection.commit.assert_not_called()


class Rabbitmq(unittest.TestCase):
    def ask(self, f, failing_call):
        driver = mock.MagicMock(AMQPError=DriverError)
        driver.exceptions.MessageNacked = DriverError
        channel = driver.Connection.return_value.channel.return_value
        channel.basic_get.return_value.body = "5"
        getattr(channel, failing_call).side_effect = DriverError()
        with mock.patch.dict(sys.modules, {"amqp": driver}):
            return outcome("rabbitmq", ["quorum"], f, 5)

    def test_a_message_without_a_confirm_may_be_in_the_queue(self):
        self.assertEqual(self.ask("enqueue", "queue_declare"), "fail")
        self.assertEqual(self.ask("enqueue", "basic_publish"), "info")

    def test_a_received_message_counts_without_its_acknowledgement(self):
        self.assertEqual(self.ask("dequeue", "basic_get"), "fail")
        self.assertEqual(self.ask("dequeue", "basic_ack"), "ok")


class Redis(unittest.TestCase):
    def test_a_write_that_too_few_replicas_have_is_not_undone(self):
        for waited, expected in (b":0", "info"), (b"-LOADING the dataset", "info"), (b":1", "ok"):
            replies = {26379: b"*2\r\n+db\r\n+6379\r\n", 6379: b"+OK\r\n%s\r\n" % waited}
            with mock.patch("socket.create_connection",
                            lambda address, _: mock.Mock(makefile=lambda _: io.BytesIO(replies[address[1]]))):
                arguments = ["like=redis", "settings.wait=1"]
                self.assertEqual(outcome("redis/sentinel.py", arguments, "write", 5), expected)


class Siblings(unittest.TestCase):
    """For clients that import files of their own folder."""

    def outcome(self, system, *arguments, **members):
        with mock.patch.object(sys, "path", [str(SYSTEMS / system), *sys.path]), \
                mock.patch.object(sys, "dont_write_bytecode", True), mock.patch.dict(sys.modules):
            return outcome(system, *arguments, **members)

    def serve_http(self, *replies):
        connection = self.enterContext(mock.patch("http.client.HTTPConnection")).return_value
        connection.getresponse.side_effect = [
            mock.Mock(status=status, read=lambda body=body: json.dumps(body).encode())
            for status, body in replies]


class Vault(Siblings):
    SEVEN = 200, {"data": {"data": {"v": 7}, "metadata": {"version": 3}}}

    def ask(self, f, value, *replies):
        self.serve_http(*replies)
        keys = self.enterContext(tempfile.NamedTemporaryFile("w", buffering=1))
        print('{"root_token": "t"}', file=keys)
        return self.outcome("vault", [keys.name], f, value)

    def test_an_error_of_the_server_may_come_after_the_commit(self):
        for status, expected in (500, "info"), (503, "info"), (307, "info"), (200, "ok"):
            self.assertEqual(self.ask("write", 5, (status, {})), expected, status)

    def test_only_another_value_is_a_mismatch(self):
        self.assertEqual(self.ask("cas", [5, 6], self.SEVEN), "mismatch")
        self.assertEqual(self.ask("cas", [7, 8], self.SEVEN, (400, {"errors": ["check-and-set"]})), "fail")
        self.assertEqual(self.ask("cas", [7, 8], self.SEVEN, (500, {})), "info")

    def test_a_missing_route_is_not_a_missing_secret(self):
        self.assertEqual(self.ask("read", None, (404, {"errors": []})), "ok")
        self.assertEqual(self.ask("read", None, (404, {"errors": ["no handler for route"]})), "fail")


class ObjectStores(Siblings):
    def test_an_upload_without_a_quorum_may_be_stored(self):
        for system, arguments in ("garage/layout.py", ["like=s3"]), ("seaweedfs", []):
            for status, expected in (503, "info"), (200, "ok"):
                self.serve_http((status, {}))
                self.assertEqual(self.outcome(system, arguments, "add", 5, workload="set"), expected, system)

    def test_seaweedfs_takes_only_a_missing_folder_for_an_empty_set(self):
        for status, path, expected in (200, "/r2", "ok"), (200, "/r1", "info"), (404, "", "info"):
            self.serve_http((404, {}), (status, {"Entries": [{"FullPath": path}]}))
            self.assertEqual(self.outcome("seaweedfs", [], "read", None), expected, path)

    def test_a_final_read_of_seaweedfs_needs_the_contents(self):
        for status, expected in (200, "ok"), (500, "info"):
            self.serve_http((200, {"Entries": [{"FullPath": "/r1/5"}]}), (status, 5))
            self.assertEqual(self.outcome("seaweedfs", [], "read", None, final=True), expected)

    def test_garage_must_list_what_it_has_acknowledged(self):
        check = runpy.run_path(str(SYSTEMS / "garage/read_after_write.py"))["check"]
        added, begun, listed = ({"index": 0, "process": 0, "key": "s", "f": f, "type": kind, "value": value}
                                for f, kind, value in [("add", "ok", 5), ("read", "invoke", None),
                                                       ("read", "ok", [])])
        self.assertEqual(check([added, begun, listed])["verdict"], "invalid")
        self.assertEqual(check([begun, added, listed])["verdict"], "valid")


class ValkeyCluster(unittest.TestCase):
    def test_only_a_refusal_is_a_failure(self):
        for reply, expected in ((b"-CLUSTERDOWN not served\r\n", "fail"), (b"-ERR other\r\n", "info"),
                                (b"", "info"), (b"-MOVED 1 db:6379\r\n+OK\r\n", "ok")):
            server = mock.Mock(makefile=lambda _: io.BytesIO(reply))
            with mock.patch("socket.create_connection", return_value=server):
                answer = outcome("valkey-cluster/cluster.py", ["like=redis"], "write", 5)
                self.assertEqual(answer, expected, reply)


class MembersWithDnsNames(unittest.TestCase):
    """On Kubernetes, a database names its members as pods do, while clients get addresses."""
    NAMES = {"10.0.0.1": "db-0.db", "10.0.0.2": "db-1.db"}

    def asked(self, system: str, *arguments: str) -> tuple[str, str]:
        answer = answer_of(system, arguments, "write", 5, nodes={"n1": "10.0.0.1", "n2": "10.0.0.2"})
        return answer["type"], answer.get("node")

    def test_redis_reaches_the_master_by_its_address(self) -> None:
        def connect(address: tuple[str, int], _seconds: float) -> mock.Mock:
            name = self.NAMES[address[0]].encode()
            replies = b"*2\r\n+replica-announce-ip\r\n+%s\r\n+OK\r\n" % name
            if address[1] == 26379:
                replies = b"*2\r\n+db-1.db\r\n+6379\r\n"
            return mock.Mock(makefile=lambda _mode: io.BytesIO(replies))

        with mock.patch("socket.create_connection", connect):
            self.assertEqual(self.asked("redis/sentinel.py", "like=redis"), ("ok", "n2"))

    def test_mongodb_reaches_the_primary_by_its_address(self) -> None:
        def connect(address: str, **_options: bool) -> mock.MagicMock:
            client = mock.MagicMock()
            client.admin.command.return_value = {"me": self.NAMES[address] + ":27017",
                                                 "primary": "db-1.db:27017"}
            return client

        driver = mock.MagicMock(MongoClient=connect)
        driver.errors.PyMongoError = TransactionRollbackError
        driver.monitoring.CommandListener = object
        modules = {name: driver for name in ("pymongo", "pymongo.read_concern", "pymongo.write_concern")}
        with mock.patch.dict(sys.modules, modules):
            self.assertEqual(self.asked("", "like=mongodb"), ("ok", "n2"))


if __name__ == "__main__":
    test_main.main()
