"""The laziest wrong answers and unusual right ones, for the lessons that run real processes."""

import test_main
from student import ROOT, CourseTest, edited

UNKNOWN = "    except Exception as error:"
FORWARD = "        return ask(primary, request)\n"


class Client(CourseTest):
    lesson = 9

    def reporting(self, error, outcome):
        handler = f"    except {error}:\n        outcome = {{'type': {outcome}}}\n"
        return self.student.solution("client.py", UNKNOWN, handler + UNKNOWN)

    def test_a_broken_connection_proves_nothing(self):
        for error in "ConnectionResetError", "ValueError":
            self.wrong(2, "client.py", self.reporting(error, "'fail'"), "had ruled out")
        for error in "ConnectionResetError", "ValueError", "TimeoutError":
            hopeful = self.reporting(error, "'ok' if op['f'] == 'write' else 'fail'")
            self.wrong(2, "client.py", hopeful, "The run is invalid")

    def test_sending_a_write_again(self):
        put = '        return ask(op, {"do": "put", "key": op["key"], "value": op["value"]})\n'
        for error in "ConnectionResetError", "ValueError":
            retry = f"        try:\n    {put}        except {error}:\n    {put}"
            self.wrong(2, "client.py", self.student.solution("client.py", put, retry), "The run is invalid")

    def test_copied_clients(self):
        next_lesson = (ROOT / "lessons/10-fix-a-bug/start/client.py").read_text()
        self.wrong(2, "client.py", next_lesson, "needless `info`")
        self.wrong(2, "client.py", (ROOT / "systems/pantry/client.py").read_text(), "run")

    def test_a_read_that_does_not_ask(self):
        client = self.student.solution("client.py", 'ask(op, {"do": "get", "key": op["key"]})', "None")
        self.wrong(3, "client.py", client, "only after the one before")

    def test_a_read_without_an_answer_may_fail(self):
        self.right(3, "client.py", self.reporting("OSError", "'fail' if op['f'] == 'read' else 'info'"))


class Repair(CourseTest):
    lesson = 10

    def server(self, *changes):
        return self.student.solution("server.py", *changes)

    def test_faults(self):
        (self.student.folder / "server.py").unlink()
        plan = self.student.solution("plan.yaml")
        self.wrong(2, "plan.yaml", self.student.read("plan.yaml"), "at least 1")
        pause = edited(plan, "partition, shape: isolate-one, target: n3", "pause, target: n1", "1500", "200")
        self.wrong(2, "plan.yaml", pause, "did not appear")
        self.right(2, "plan.yaml", edited(plan, "n3", "n1"))

    def test_falling_back_to_the_copy(self):
        fallback = f"        try:\n    {FORWARD}        except OSError:\n            pass\n"
        self.wrong(3, "server.py", self.server(FORWARD, fallback), "when it cannot reach n1")

    def test_refusing_a_write_that_was_not_copied(self):
        server = edited(self.student.read("server.py"), "pass  #", "raise  #")
        # A follower that missed such a write is still behind after the heal, which may be what shows first.
        self.wrong(3, "server.py", server, "without an `ok`|on its way|whole again")

    def test_writing_only_while_all_followers_answer(self):
        check = ('        for host in everybody[1:] if request["do"] == "put" else []:\n'
                 '            ask(host, {"do": "get", "key": request["key"]})\n')
        server = edited(self.student.read("server.py"), "        log.write(", check + "        log.write(")
        self.wrong(3, "server.py", server, "The run is invalid")

    def test_only_pinging_the_primary(self):
        server = self.server(FORWARD, "        ask(primary, request)\n")
        # The kill, too, leaves a follower behind if it comes between a write and its copy.
        self.wrong(3, "server.py", server, "whole again|on its way|were killed")

    def test_forgetting(self):
        self.wrong(3, "server.py", self.server("os.path.exists(path)", "False"), "starts again")
        self.wrong(3, "server.py", self.server("log.flush()", "pass"), "starts again")

    def test_serving_too_little(self):
        self.wrong(3, "server.py", self.server("log.write(", "raise OSError("), "Hint: ")
        self.wrong(3, "server.py", "", "Hint: ")

    def test_followers_that_never_answer(self):
        self.right(3, "server.py", self.server(FORWARD, "        raise OSError\n"))

    def test_a_primary_that_copies_nothing(self):
        self.right(3, "server.py", self.server("everybody[1:]", "[]"))


if __name__ == "__main__":
    test_main.main()
