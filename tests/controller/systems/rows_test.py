"""Runs the workload queries against a table in a file, with and without planted bugs.

The environment variable ORDEAL is the path of the program under test.
"""
import test_main
from folders_test import FolderTest

TABLE = """def step(rows, op, f, key, value):
    if f in ("rp", "scan"):
        found = [[int(k), row] for k, row in rows.items() if key[1] <= row[-1] <= key[2]]
        return [f, key, found[1:] if (BUG, f) == ("index", "rp") and op.get("final") else found]
    if f == "r":
        return [f, key, rows.get(str(key))]
    earlier = [] if f == "insert" else rows.pop(str(key))
    if f != "delete":
        rows[str(key)] = earlier + [value]
    return [f, key, value, earlier]
def perform(op):
    if op["f"] != "txn":
        return {"type": "ok"} if op["f"] == "alter" else {"type": "fail", "error": "unsupported"}
    with open("rows-" + op["key_prefix"], "a+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        rows = {} if BUG == "loss" and op.get("final") else json.loads(file.read() or "{}")
        try:
            done = [step(rows, op, *each) for each in op["value"]]
        except KeyError:
            return {"type": "fail", "error": "mismatch"}
        file.truncate(0)
        json.dump(rows, file)
        return {"type": "ok", "value": done}
"""


class Rows(FolderTest):
    def run_with(self, bug, model, code, *phrases):
        plan = {"workload": {"name": "queries", "alter_every": 20},
                "expect": {"operations": 1, "recovery": "1s"}}
        self.describe(f"BUG = {bug!r}\n{TABLE}", plan, workloads={"queries": model})
        self.finish(self.start_run("--no-control"), code, *phrases)

    def test_a_correct_table_is_strictly_serializable(self):
        self.run_with("", "strict-serializable", 0)

    def test_the_final_reads_compare_the_index_with_the_table(self):
        self.run_with("index", "read-committed", 1, "Index mismatch")

    def test_lost_rows_are_found_although_the_level_allows_stale_reads(self):
        self.run_with("loss", "read-committed", 1, "Lost write")


if __name__ == "__main__":
    test_main.main()
