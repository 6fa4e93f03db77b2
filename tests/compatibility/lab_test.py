"""A lab that a student solved with 0.4 keeps its points."""
import json

import test_main
from release import RELEASE_0_4, read_json
from results_test import Compared, fields, members, plain_values


class Lab(Compared):
    release = RELEASE_0_4

    def test_the_shipped_lab_gives_the_old_grades(self):
        old = read_json(self.release / "grades/gradescope.json")
        graded = self.ordeal("learn", "grade", "course", "--only", "11", "--format", "gradescope").stdout
        new = json.loads(graded)
        self.assertEqual(fields(members(old)) - fields(members(new)), set())
        scores = {path: one for path, one in plain_values(old).items() if not path.endswith(".output")}
        self.assert_values_kept(scores, plain_values(new))

    def test_the_student_continues(self):
        solved = (self.folder / "course/11/broadcast.py").read_text()
        self.assertRegex(self.ordeal("learn").stdout, r"(?m)^ *11 +passed ")
        for number in "11", "12":
            self.ordeal("learn", "start", number)
        self.assertEqual((self.folder / "course/11/broadcast.py").read_text(), solved)
        self.assertTrue((self.folder / "course/12/counter.py").exists())


if __name__ == "__main__":
    test_main.main()
