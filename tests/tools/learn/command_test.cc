// `ordeal learn` as students and teachers use it.

#include "checkers/formats/json_text.h"
#include "tests/tools/learn/lesson_trial.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>

namespace ordeal::test {
namespace {

namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

/// A course of one lesson, whose first step runs the student's shell script.
class ScriptCourse {
 public:
  explicit ScriptCourse(int seconds, const std::string& shell = "sh") {
    const fs::path lesson = fs::path(root_.path()) / "lessons/1-script";
    fs::create_directories(lesson / "start");
    fs::copy(shipped_syllabus().find(7).value()->folder / "given", lesson / "given");
    (void)root_.write("lessons/1-script/lesson.md", "# Script\n");
    (void)root_.write("lessons/1-script/start/answers.yaml", "sum: 2\n");
    (void)root_.write("lessons/1-script/lesson.yaml",
                      R"(version: 1
title: Script
steps:
  - title: Program
    agrees: {command: [)" +
                          shell +
                          R"(, mine.sh], files: [mine.sh], plan: plan.yaml, model: set-full, histories: 12}
    seconds: )" + std::to_string(seconds) +
                          R"(
  - {title: Sum, answers: {expect: {sum: 2}}}
  - {title: Again, answers: {expect: {sum: 3}}}
  - {title: Later, answers: {expect: {sum: 2}}, needs_previous: true}
)");
    EXPECT_EQ(
        ordeal_learn({"start", "--name", "Ada", "--course", path("course"), "--lessons", path("lessons")})
            .exit_code,
        0);
  }

  [[nodiscard]] std::string path(const std::string& name) const { return root_.path() + "/" + name; }
  [[nodiscard]] Finished grade(const std::string& script) const {
    (void)root_.write("course/01/mine.sh", script);
    return ordeal_learn({"grade", path("course"), "--lessons", path("lessons")});
  }

 private:
  TemporaryDirectory root_;
};

TEST(LearnStart, KeepsEditedFilesAndRestoresMissingOnes) {
  const TrialStudent student("Ada", 3);
  const std::string history = student.read("run.jsonl");
  student.write("answers.yaml", "my work");
  student.write("lesson.md", "my notes");
  fs::remove(student.work().folder / "run.jsonl");
  EXPECT_EQ(student.run("start").exit_code, 0);
  EXPECT_EQ(student.read("answers.yaml"), "my work");
  EXPECT_EQ(student.read("lesson.md"), "my notes");
  EXPECT_EQ(student.read("run.jsonl"), history);
}

TEST(LearnStart, GivesEachStudentAnotherRunAndRefusesASecondName) {
  const TrialStudent ada("Ada", 3);
  const TrialStudent bo("Bo", 3);
  EXPECT_NE(ada.read("run.jsonl"), bo.read("run.jsonl"));
  const Finished renamed = ordeal_learn({"start", "3", "--course", ada.course(), "--name", "Bo"});
  EXPECT_EQ(renamed.exit_code, 254);
  EXPECT_THAT(renamed.err, HasSubstr("belongs to 'Ada'"));
}

TEST(LearnCheck, RevealsTheReportOnlyAfterTheLessonIsPassed) {
  const TrialStudent student("Ada", 3);
  EXPECT_THAT(student.read("run.html"),
              AllOf(HasSubstr("hides its verdict"), Not(HasSubstr("Stale read of")),
                    Not(HasSubstr("cannot come next")), Not(HasSubstr("Planted bug"))));
  EXPECT_EQ(student.run("check").exit_code, 1);
  EXPECT_EQ(student.read("feedback/run.html"), "");
  student.adopt("solution");
  EXPECT_EQ(student.run("check").exit_code, 0);
  EXPECT_THAT(student.read("feedback/run.html"), HasSubstr("Stale read of"));
  EXPECT_THAT(ordeal_learn({"--course", student.course()}).out, HasSubstr("3  passed"));
}

TEST(LearnCheck, ReadsFilesAsWindowsSavesThem) {
  const TrialStudent student("Ada", 1);
  student.adopt("solution");
  for (const char* name : {"answers.yaml", "mine.jsonl"}) {
    std::string text = "\xef\xbb\xbf";
    for (const char c : student.read(name)) text += c == '\n' ? std::string("\r\n") : std::string(1, c);
    student.write(name, text.substr(0, text.size() - 2));
  }
  student.edit("answers.yaml", "p2 p1 p3", "[P2, 1, p3]");
  const Finished checked = student.run("check");
  EXPECT_EQ(checked.exit_code, 0) << checked.out;
}

TEST(LearnCheck, NamesTheLineOfAnAnswerThatIsNotAChoice) {
  const TrialStudent student("Ada", 4);
  student.write("answers.yaml", "\nprediction: maybe\n");
  EXPECT_THAT(student.run("check").out,
              HasSubstr("answers.yaml:2: prediction is 'maybe'. Write one of: yes, no."));
}

TEST(LearnCheck, RefusesAPlanWithAnotherPlantedBug) {
  const TrialStudent student("Ada", 4);
  student.adopt("solution");
  student.edit("plan.yaml", "[R22]", "[R22, R5]");
  EXPECT_THAT(student.run("check").out, HasSubstr("`plants` belongs to the lesson"));
}

TEST(LearnCheck, UsesTheLessonsOwnHistories) {
  const TrialStudent student("Ada", 2);
  student.adopt("wrong/timeout-fails");
  student.write("correct.jsonl", "");
  EXPECT_THAT(student.run("check").out, HasSubstr("correct.jsonl is invalid"));
}

TEST(LearnCheck, RefusesALinkToTheSolution) {
  const TrialStudent student("Ada", 2);
  fs::remove(student.work().folder / "answers.yaml");
  fs::create_symlink(student.work().lesson->folder / "solution/answers.yaml",
                     student.work().folder / "answers.yaml");
  EXPECT_THAT(student.run("check").out, HasSubstr("not a link"));
}

TEST(LearnHint, WarnsBeforeItShowsTheSolutionOfOneStep) {
  const TrialStudent student("Ada", 1);
  EXPECT_THAT(student.run("hint").out, AllOf(HasSubstr("Hint 1"), Not(HasSubstr("Hint 2"))));
  EXPECT_THAT(student.run("hint").out,
              AllOf(HasSubstr("you will see the solution"), Not(HasSubstr("b: invalid"))));
  EXPECT_THAT(student.run("hint").out, AllOf(HasSubstr("b: invalid"), Not(HasSubstr("order_c"))));
}

TEST(LearnGrade, GradesAClassAndIgnoresClaimedProgress) {
  const TemporaryDirectory root;
  const TrialStudent ada("Ada", 2, root.path() + "/ada/handed-in/course");
  ada.adopt("solution");
  const TrialStudent bo("Bo", 2, root.path() + "/bo");
  (void)root.write("bo/progress.yaml", "started: [{lesson: 2, steps_passed: 9}]\n");
  const TrialStudent copy("Bo", 2, root.path() + "/cy");
  fs::create_directory(root.path() + "/di");
  const Finished graded = ordeal_learn({"grade", root.path(), "--format", "csv", "--only", "1,2"});
  EXPECT_EQ(graded.exit_code, 0) << graded.err;
  EXPECT_THAT(graded.out, AllOf(HasSubstr("submission,student,points,points_max,lesson_1,lesson_2,notes\n"),
                                HasSubstr("\"ada\",\"Ada\",4,11,0,4,\"\"\n"),
                                HasSubstr("\"bo\",\"Bo\",0,11,0,0,\"cy has the same student name"),
                                HasSubstr("\"di\",\"\",0,11,0,0,\"The submission has no student.yaml")));
  EXPECT_EQ(ordeal_learn({"grade", root.path(), "--format", "gradescope"}).exit_code, 254);
}

TEST(LearnGrade, SurvivesYamlThatContainsItself) {
  const TemporaryDirectory root;
  const TrialStudent ada("Ada", 2, root.path() + "/ada");
  ada.write("answers.yaml", "timed_out: &a [*a]\n");
  const TrialStudent bo("Bo", 2, root.path() + "/bo");
  (void)root.write("bo/student.yaml", "name: &a [*a]\n");
  TrialStudent("Cy", 2, root.path() + "/cy").adopt("solution");
  const Finished graded = ordeal_learn({"grade", root.path(), "--only", "2"});
  EXPECT_EQ(graded.exit_code, 0) << graded.err;
  EXPECT_THAT(graded.out, HasSubstr("cy (Cy): 4 of 4 points"));
}

TEST(LearnGrade, WritesAResultForGradescopeEvenOfAnEmptySubmission) {
  const TemporaryDirectory root;
  const std::string results = root.path() + "/results.json";
  EXPECT_EQ(ordeal_learn({"grade", root.path(), "--format", "gradescope", "--output", results}).exit_code, 0);
  EXPECT_EQ(*parse_json(read_file(results))->find("score"), Value(0));
}

TEST(LearnGrade, SaltChangesTheSeedsOfPlansAndNotOfSamples) {
  const TrialStudent facts("Ada", 3);
  facts.adopt("solution");
  EXPECT_THAT(ordeal_learn({"grade", facts.course(), "--only", "3", "--salt", "x"}).out,
              HasSubstr("5 of 5 points"));
  const TrialStudent plans("Ada", 5);
  const std::string seed = "from seed " + std::to_string(plans.work().seed);
  EXPECT_THAT(ordeal_learn({"grade", plans.course(), "--only", "5"}).out, HasSubstr(seed));
  EXPECT_THAT(ordeal_learn({"grade", plans.course(), "--only", "5", "--salt", "x"}).out,
              AllOf(HasSubstr("from seed "), Not(HasSubstr(seed))));
}

TEST(LearnGrade, AProgramThatHangsLosesOnlyItsStep) {
  // With its outputs closed, only the limit of the whole step can end it.
  EXPECT_THAT(ScriptCourse(1).grade("exec tail -f /dev/null >/dev/null 2>&1").out,
              AllOf(HasSubstr("stopped after 1 s"), HasSubstr("1 of 4 points"),
                    HasSubstr("only after the one before")));
}

TEST(LearnGrade, AProgramThatFloodsLosesOnlyItsStep) {
  EXPECT_THAT(ScriptCourse(60).grade("yes valid | head -c 30000000").out,
              AllOf(HasSubstr("more than 1 MiB"), HasSubstr("1 of 4 points")));
}

TEST(LearnGrade, EndsAChildThatLeftItsSession) {
  const ScriptCourse course(60);
  const std::string file = course.path("pid");
  EXPECT_THAT(course.grade("setsid tail -f /dev/null >/dev/null 2>&1 & echo $! > " + file).out,
              HasSubstr("1 of 4 points"));
  EXPECT_EQ(::kill(std::stoi(read_file(file)), 0), -1);
}

TEST(LearnGrade, DoesNotBlameTheStudentForAMissingInterpreter) {
  const Finished graded = ScriptCourse(60, "no-such-shell").grade("");
  EXPECT_EQ(graded.exit_code, 2);
  EXPECT_THAT(graded.out, HasSubstr("Step 1.1 could not run on this machine"));
}

}  // namespace
}  // namespace ordeal::test
