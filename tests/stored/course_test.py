"""A student can continue a stored course, and it keeps its points."""
import csv
import json
import shutil

import test_main
from release import STORED, OnCopy, fields, members, plain_values, read_json

LESSONS = STORED.parents[1] / "lessons"


class Course(OnCopy):
    def grade(self, only, form, *flags):
        return self.ordeal("learn", "grade", "course", "--only", only, "--format", form, *flags).stdout

    def assert_scores_kept(self, only):
        old = read_json(self.folder / "grades/gradescope.json")
        new = json.loads(self.grade(only, "gradescope"))
        self.assertEqual(fields(members(old)) - fields(members(new)), set())
        scores = {path: one for path, one in plain_values(old).items() if not path.endswith(".output")}
        self.assert_values_kept(scores, plain_values(new))


class Lessons(Course):
    release = "0.3"

    def test_the_student_continues(self):
        self.assertIn("Lesson 4", self.ordeal("learn", "check").stdout)
        self.ordeal("learn", "check", "2", exit_code=1)
        self.assertIn("Hint 2: ", self.ordeal("learn", "hint", "2").stdout)
        shutil.copy(LESSONS / "02-unknown-outcomes/solution/answers.yaml", self.folder / "course/02")
        self.ordeal("learn", "check", "2")

    def test_the_points_are_the_same(self):
        old = csv.DictReader((self.folder / "grades/grades.csv").read_text().splitlines())
        (new,) = csv.DictReader(self.grade("1,2,4", "csv").splitlines())
        # The teacher is told that the course was begun with another version.
        self.assertRegex(new["notes"], r"^Started with Ordeal 0\.1\.0 [^;]*$")
        self.assert_values_kept(plain_values(list(old)), plain_values([{**new, "notes": ""}]))

    def test_the_grades_for_programs_are_the_same(self):
        self.assert_scores_kept("1,2,4")
        self.grade("1,2,4", "junit", "--output", "junit.xml")
        self.assert_xml_kept(self.folder / "grades/junit.xml", self.folder / "junit.xml")


class Lab(Course):
    release = "0.4"

    def test_the_grades_are_the_same(self):
        self.assert_scores_kept("11")

    def test_the_student_continues(self):
        solved = (self.folder / "course/11/broadcast.py").read_text()
        self.assertRegex(self.ordeal("learn").stdout, r"(?m)^ *11 +passed ")
        for number in "11", "12":
            self.ordeal("learn", "start", number)
        self.assertEqual((self.folder / "course/11/broadcast.py").read_text(), solved)
        self.assertTrue((self.folder / "course/12/counter.py").exists())


if __name__ == "__main__":
    test_main.main()
