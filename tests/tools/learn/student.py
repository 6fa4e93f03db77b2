"""A student who works on the shipped lessons through the `ordeal` program."""
import json
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[3]
ORDEAL = os.path.abspath(os.environ.get("ORDEAL", ROOT / "build/dev/bin/ordeal"))


def ordeal(*arguments, folder=None, **variables):
    variables["PATH"] = os.path.dirname(ORDEAL) + ":" + os.environ["PATH"]
    return subprocess.run([ORDEAL, *map(str, arguments)], cwd=folder, env={**os.environ, **variables},
                          capture_output=True, encoding="utf-8", timeout=600)


def edited(text, *changes):
    for before, after in zip(changes[::2], changes[1::2]):
        assert before in text, before
        text = text.replace(before, after)
    return text


class Student:
    def __init__(self, course, lesson, name="Ada"):
        started = ordeal("learn", "start", lesson, "--course", course, "--name", name)
        assert started.returncode == 0, started.stderr
        self.course, self.lesson, self.folder = course, lesson, course / f"{lesson:02}"
        self.source = next(ROOT.glob(f"lessons/{lesson:02}-*"))

    def read(self, name):
        return (self.folder / name).read_text()

    def write(self, name, text):
        (self.folder / name).write_bytes(text if isinstance(text, bytes) else text.encode())

    def solution(self, name, *changes):
        return edited((self.source / "solution" / name).read_text().replace("{{seed}}", "1"), *changes)

    def run(self, *arguments):
        return ordeal(*arguments, folder=self.folder)

    def seeds(self):
        return re.search(r"--seeds (\d+000\.\.\d+)", self.read("lesson.md"))[1]

    def steps(self):
        graded = ordeal("learn", "grade", self.course, "--only", self.lesson, "--format", "gradescope")
        assert graded.returncode == 0, graded.stdout + graded.stderr
        return json.loads(graded.stdout)["tests"]


class CourseTest(unittest.TestCase):
    lesson = None

    def setUp(self):
        temporary = tempfile.TemporaryDirectory()
        self.addCleanup(temporary.cleanup)
        self.root = pathlib.Path(temporary.name)
        if self.lesson:
            self.student = Student(self.root / "course", self.lesson)

    def expect(self, status, step, name, text, says):
        self.student.write(name, text)
        result = self.student.steps()[step - 1]
        with self.subTest(step=step, says=says):
            self.assertEqual(result["status"], status, f"{text}\n{result['output']}")
            self.assertRegex(result["output"], says)

    def right(self, step, name, text):
        self.expect("passed", step, name, text, "^")

    def wrong(self, step, name, text, says):
        self.expect("failed", step, name, text, says)
