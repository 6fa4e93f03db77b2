"""The clients in systems/ report `fail` only for what certainly did not happen. The databases are mocks."""
import contextlib
import io
import json
import pathlib
import runpy
import sys
import types
import unittest
from unittest import mock

SYSTEMS = pathlib.Path(__file__).resolve().parents[3] / "systems"


def outcome(system, arguments, f, value):
    request = {"id": 1, "f": f, "key": "r1", "value": value, "node": "n1", "nodes": {"n1": "db"},
               "timeout_ms": 1000}
    printed = io.StringIO()
    with mock.patch.object(sys, "stdin", io.StringIO(json.dumps(request))), \
            mock.patch.object(sys, "argv", ["client.py", *arguments]), contextlib.redirect_stdout(printed):
        runpy.run_path(str(SYSTEMS / system / "client.py"))
    answer = json.loads(printed.getvalue())
    return "mismatch" if (answer["type"], answer.get("error")) == ("fail", "mismatch") else answer["type"]


class Etcd(unittest.TestCase):
    def ask(self, status, body, f="write", value=5):
        with mock.patch("http.client.HTTPConnection") as connection:
            response = connection.return_value.getresponse.return_value
            response.status = status
            response.read.return_value = json.dumps(body).encode()
            return outcome("etcd", ["linearizable"], f, value)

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
        driver = mock.MagicMock()
        driver.extensions = types.SimpleNamespace(
            set_wait_callback=mock.Mock(), TransactionRollbackError=TransactionRollbackError)
        connection = driver.connect.return_value
        connection.info.host = "db"
        connection.notices = []
        connection.commit.side_effect = commit_error
        connection.cursor.return_value.fetchone.return_value = [7]
        connection.cursor.return_value.rowcount = int(f != "cas" or value[0] == 7)
        with mock.patch.dict(sys.modules, {"psycopg2": driver, "psycopg2.extensions": driver.extensions}):
            return outcome("postgresql", ["serializable", "true"], f, value)

    def test_a_primary_that_cannot_commit_reports_no_mismatch(self):
        self.assertEqual(self.ask("cas", [5, 6], TimeoutError("no answer in time")), "info")
        self.assertEqual(self.ask("cas", [5, 6]), "mismatch")
        self.assertEqual(self.ask("cas", [7, 8]), "ok")

    def test_only_a_certain_rollback_is_a_failure(self):
        for code, expected in ("40001", "fail"), ("40P01", "fail"), ("40003", "info"):
            self.assertEqual(self.ask("write", 5, TransactionRollbackError(code)), expected, code)


if __name__ == "__main__":
    unittest.main()
