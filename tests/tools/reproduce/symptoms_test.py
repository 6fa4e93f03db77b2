"""The checks of an export's script see each anomaly, and accept the correct history that is most like it."""
import sys
import unittest
from pathlib import Path

import test_main

sys.path.insert(0, str(Path(__file__).parents[3] / "tools/reproduce/script"))
import symptoms  # noqa: E402


def op(f, value, began, ended, outcome="ok", **more):
    return {"f": f, "key": "k", "value": value, "result": value, "began": began, "ended": ended,
            "type": outcome, "node": "n1", "error": None, **more}


class Symptoms(unittest.TestCase):
    def test_only_an_acknowledged_write_can_be_lost(self):
        final = op("read", [], 5, 6, final=True)
        self.assertIn("lacks 1", symptoms.lost([op("add", 7, 1, 2), final]))
        for add in op("add", 7, 1, 2, "info"), op("add", 7, 1, 2, "fail"), op("add", 7, 1, 2, key="other"):
            self.assertEqual(symptoms.lost([add, final]), "")

    def test_a_stale_read_is_not_a_loss(self):
        history = [op("add", 7, 1, 2), op("read", [], 3, 4), op("read", [7], 5, 6, final=True)]
        self.assertEqual(symptoms.lost(history), "")
        self.assertIn("lacks 1", symptoms.missing(history))
        self.assertEqual(symptoms.missing([op("add", 7, 1, 4), op("read", [], 3, 5)]), "")

    def test_an_append_of_a_transaction_can_be_lost(self):
        for elements, is_lost in ([7], False), (None, True):
            history = [op("txn", [["append", "l", 7]], 1, 2),
                       op("txn", [["r", "l", elements]], 3, 4, final=True)]
            self.assertEqual(bool(symptoms.lost(symptoms.single_steps(history))), is_lost)

    def test_a_duplicate_needs_more_copies_than_writes(self):
        history = [op("add", 7, 1, 2), op("read", [7, 7], 5, 6)]
        self.assertIn("2 copies", symptoms.duplicated(history))
        self.assertEqual(symptoms.duplicated([*history, op("add", 7, 3, 4, "info")]), "")

    def test_an_old_value_is_wrong_only_if_no_order_explains_it(self):
        rest = [op("cas", [None, 2], 3, 4), op("read", 1, 5, 6)]
        self.assertIn("returned 1 after 2", symptoms.overwritten([op("write", 1, 1, 2), *rest]))
        for write in op("write", 1, 1, 2, "info"), op("write", 1, 1, 3.5):
            self.assertEqual(symptoms.overwritten([write, *rest]), "")

    def test_a_sum_may_include_unknown_additions(self):
        adds = [op("add", 5, 1, 2), op("add", 2, 1, 2, "info"), op("add", 9, 1, 2, "fail")]
        wrong = [total for total in (4, 5, 7, 8) if symptoms.miscounted([*adds, op("read", total, 3, 4)])]
        self.assertEqual(wrong, [4, 8])

    def test_only_answers_repeat_an_id(self):
        self.assertIn("2 times", symptoms.repeated_id([op("generate", 1, 1, 2)] * 2))
        self.assertEqual(symptoms.repeated_id([op("generate", None, 1, 2, "info")] * 2), "")

    def test_a_failover_is_not_an_outage(self):
        first, second = op("add", 1, 1, 2), op("add", 1, 1, 2, node="n2")
        self.assertEqual(symptoms.outage([first], [second], False), "")
        self.assertIn("only 1", symptoms.outage([first, second], [second], False))
        self.assertEqual(symptoms.outage([first, second], [second], True), "")
        self.assertIn("no request", symptoms.outage([first], [op("add", 1, 3, 4, "info")], True))


if __name__ == "__main__":
    test_main.main()
