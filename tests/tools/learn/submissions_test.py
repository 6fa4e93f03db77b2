"""`ordeal learn grade` on what students and learning platforms hand in."""
import csv
import io
import json
import pathlib
import shutil
import subprocess
import tarfile
import zipfile

import test_main
from student import ORDEAL, CourseTest, Student, ordeal


def zipped(files):
    out = io.BytesIO()
    with zipfile.ZipFile(out, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(name, content)
    return out.getvalue()


def tarred(files, mode="w:gz"):
    """A pair in place of a content is the type of an entry and the target of its link."""
    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode=mode) as archive:
        for name, content in files.items():
            entry = tarfile.TarInfo(name)
            if isinstance(content, tuple):
                (entry.type, entry.linkname), content = content, b""
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return out.getvalue()


class Installation(CourseTest):
    lesson = 9

    def test_a_missing_agent_is_not_the_fault_of_the_student(self):
        (self.root / "bin").mkdir()
        (self.root / "share").symlink_to(pathlib.Path(ORDEAL).parents[1] / "share")
        for name in ("answers.yaml", "client.py"):
            self.student.write(name, self.student.solution(name))
        done = subprocess.run([shutil.copy(ORDEAL, self.root / "bin"), "learn", "check", "9"],
                              cwd=self.student.folder, capture_output=True, text=True)
        self.assertIn("This machine cannot run real nodes", done.stdout + done.stderr)


class Grading(CourseTest):
    lesson = 2

    def setUp(self):
        super().setUp()
        self.inbox, self.scratch = self.root / "inbox", self.root / "scratch"
        self.inbox.mkdir()
        self.scratch.mkdir()

    def work(self, name, prefix="course/"):
        identity = (self.student.course / "student.yaml").read_text().replace("Ada", name)
        return {prefix + "student.yaml": identity.encode(),
                prefix + "02/answers.yaml": self.student.solution("answers.yaml").encode()}

    def hand_in(self, files):
        for name, content in files.items():
            (self.inbox / name).parent.mkdir(parents=True, exist_ok=True)
            (self.inbox / name).write_bytes(content)

    def grade(self, path="", only="2", form="csv"):
        self.graded = ordeal("learn", "grade", self.inbox / path, "--only", only, "--format", form,
                             TMPDIR=str(self.scratch), LC_ALL="C")
        self.assertEqual(self.graded.returncode, 0, self.graded.stderr)
        self.assertEqual(list(self.scratch.iterdir()), [])
        if form == "gradescope":
            return json.loads(self.graded.stdout)
        rows = csv.DictReader(self.graded.stdout.splitlines())
        return {row["submission"]: (int(row["points"]), row["notes"]) for row in rows}

    def test_archives_as_people_make_them(self):
        files = {
            "flat.zip": zipped(self.work("a", "")),
            "mac.zip": zipped({**self.work("b", "Zoë's work/course/"), **self.work("x", "__MACOSX/")}),
            "windows.ZIP": zipped({name.replace("/", "\\"): text for name, text in self.work("c").items()}),
            "code-page.zip": zipped(self.work("d", "Zo?s/")).replace(b"Zo?s", b"Zo\x89s"),
            "dot.tar.gz": tarred({**self.work("e", "./"), "./02/store/latest": (tarfile.SYMTYPE, "run")}),
            "deep.tgz": tarred(self.work("f", "home/李/uni/2/systems/course/")),
            "misnamed.tar.gz": tarred(self.work("g"), "w"),
            "dropbox.zip": zipped({"/": b"", **self.work("i")}),
            "small.tar.xz": tarred(self.work("j"), "w:xz"),
            "twice.zip": zipped({"course.tar.gz": tarred(self.work("h"))})}
        self.hand_in({**files, "essay.pdf": b""})
        self.assertEqual(self.grade(), {name: (4, "") for name in files})
        self.assertIn("not graded: essay.pdf", self.graded.stderr)
        for name in files:
            self.assertEqual(self.grade(name), {name: (4, "")})

    def test_what_a_build_has_made_costs_no_points(self):
        built = {"course/11/target/large": bytes(257 << 20), "course/11/.venv/a": b""}
        self.hand_in({"a.zip": zipped({**built, **self.work("a")})})
        points, notes = self.grade()["a.zip"]
        self.assertEqual(points, 4)
        self.assertIn("left out", notes)

    def test_several_students_at_once_get_the_same_grades(self):
        self.hand_in({f"{i}.zip": zipped(self.work(f"Student {i // 2}")) for i in range(5)})
        outputs = [ordeal("learn", "grade", self.inbox, "--only", 2, "--jobs", n).stdout for n in (1, 3)]
        self.assertEqual(outputs[0], outputs[1])
        self.assertIn("3.zip has the same student name", outputs[1])

    def test_a_class_in_one_archive(self):
        for wrapper in "", "export/":
            self.hand_in({"class.zip": zipped({
                wrapper + "Zoë_17_assignsubmission_file/course.zip": zipped(self.work("Zoë")),
                wrapper + "bo_18_course.tar.gz": tarred(self.work("Bo")),
                **self.work("Cy", wrapper + "submission_19/"), wrapper + "metadata.yml": b""})})
            labels = "Zoë_17_assignsubmission_file", "bo_18_course.tar.gz", "submission_19"
            for path in "class.zip", "":
                self.assertEqual(self.grade(path), {label: (4, "") for label in labels})

    def test_a_bad_archive_gets_a_row_and_a_note(self):
        huge = tarfile.TarInfo("huge")
        huge.size = 1 << 30
        folder = tarfile.TarInfo("folder")
        folder.type = tarfile.DIRTYPE
        cases = {"cut.zip": (zipped(self.work("a"))[:-30], "complete .zip"),
                 "cut.tgz": (tarred(self.work("a"))[:150], "complete .zip"),
                 "empty.zip": (b"", "complete .zip"),
                 "other.rar": (b"Rar!\x1a\x07\x00", "complete .zip"),
                 "up.zip": (zipped({"a/../../../escaped": b""}), "leads out"),
                 "root.tgz": (tarred({str(self.scratch / "escaped"): b""}), "leads out"),
                 "deep.zip": (zipped({"a/" * 40 + "b": b""}), "too long"),
                 "clash.zip": (zipped({"a": b"", "a/b": b""}), "clashes"),
                 "huge.tar": (huge.tobuf() + bytes(1024), "too many files or bytes"),
                 "many.tar": (folder.tobuf() * 50_001, "too many files or bytes")}
        self.hand_in({"good.zip": zipped(self.work("b")), **{name: case[0] for name, case in cases.items()}})
        rows = self.grade()
        self.assertEqual(rows["good.zip"], (4, ""))
        for name, (_, says) in cases.items():
            self.assertEqual(rows[name][0], 0)
            self.assertRegex(rows[name][1], f"{name} was not unpacked.*{says}")
        self.assertIn("was not unpacked", self.grade("cut.zip", form="gradescope")["output"])

    def test_links_are_left_out(self):
        self.student.write("answers.yaml", self.student.solution("answers.yaml"))
        for kind in tarfile.SYMTYPE, tarfile.LNKTYPE, tarfile.FIFOTYPE:
            self.hand_in({"a.tgz": tarred({
                **self.work("a"), "course/02/answers.yaml": (kind, str(self.student.folder / "answers.yaml")),
                "out": (tarfile.SYMTYPE, str(self.scratch)), "out/escaped": b""})})
            points, notes = self.grade()["a.tgz"]
            self.assertEqual(points, 0)
            self.assertIn("answers.yaml is not a regular file", notes)

    def test_a_killed_grader_leaves_no_files(self):
        self.hand_in({f"{number}.zip": zipped(self.work("a")) for number in range(100)})
        with subprocess.Popen([ORDEAL, "learn", "grade", self.inbox], env={"TMPDIR": self.scratch},
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE) as grader:
            self.assertIn(b"Graded 1 of", grader.stderr.readline())
            grader.kill()
            grader.communicate()  # The cleanup process holds the pipes until it is done.
        self.assertEqual(list(self.scratch.iterdir()), [])

    def test_two_courses_in_one_submission(self):
        self.hand_in({**self.work("a", "ada/course/"), "ada/backup.zip": zipped(self.work("a"))})
        self.assertEqual(self.grade(),
                         {"ada": (4, "The submission has 2 courses. Only ada/course was graded.")})
        self.assertEqual(self.grade("ada", form="gradescope")["score"], 4)

    def test_work_with_another_students_seeds(self):
        for lesson in 3, 4, 6:
            ada = Student(self.inbox / "ada", lesson)
            cy = Student(self.inbox / "cy", lesson, "Cy")
        ada.run("sim", "--plan", "search.yaml", "--seeds", ada.seeds(), "--shrink", "small.yaml")
        cy.write("small.yaml", ada.read("small.yaml"))
        cy.write("try.yaml", "seed: 42")
        shutil.copytree(ada.course, self.inbox / "bo")
        self.hand_in(self.work("Bo", "bo/"))
        rows = self.grade(only="3-6")
        self.assertNotRegex(rows["ada"][1], "Made with|another name")
        self.assertIn("seeds of ada (Ada): 03/run.jsonl, 04/plan.yaml, 06/", rows["bo"][1])
        self.assertIn("seeds of ada (Ada): 06/small.yaml.", rows["cy"][1])
        self.assertNotIn("try.yaml", rows["cy"][1])
        self.assertRegex(self.grade("bo", "3-4")["bo"][1], "another name.*03/run.jsonl, 04/plan.yaml")

    def test_a_slip_costs_one_step_and_gets_a_note(self):
        ada = Student(self.inbox / "ada", 1)
        ada.write("mine.jsonl", ada.solution("mine.jsonl"))
        ada.write("answers.yaml", ada.solution("answers.yaml", "c: valid", "c: [vaild"))
        points, notes = self.grade(only="1")["ada"]
        self.assertEqual(points, 4)
        self.assertIn("Step 1.2 was not judged (answers.yaml:3: c is", notes)

    def test_ranges_of_lessons(self):
        self.hand_in(self.work("a"))
        for only in "1-3,7", "7, 1..3", "1-2,2-3,07":
            self.grade(only=only)
            self.assertIn("max,lesson_1,lesson_2,lesson_3,lesson_7,notes", self.graded.stdout)
        for only in "3-1", "1-", "1-99", "0", "x", "1-2-3":
            self.assertEqual(ordeal("learn", "grade", self.inbox, "--only", only).returncode, 254, only)


if __name__ == "__main__":
    test_main.main()
