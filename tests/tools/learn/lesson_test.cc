#include "tools/learn/lesson.h"

#include "tests/support/program.h"
#include "tools/learn/step.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::learn {
namespace {

using ::testing::HasSubstr;

/// The error of a lesson with this one step, which stands on line 4.
std::string error_of_step(const std::string& step) {
  const test::TemporaryDirectory root;
  std::filesystem::create_directory(root.path() + "/01-a");
  (void)root.write("01-a/lesson.md", "# A\n");
  (void)root.write("01-a/lesson.yaml", "version: 1\ntitle: A\nsteps:\n  - " + step);
  const Result<Syllabus> syllabus = load_syllabus(root.path());
  return syllabus.ok() ? "" : syllabus.error().message;
}

TEST(Lesson, ReadsAStep) {
  EXPECT_EQ(error_of_step("{title: T, answers: {expect: {a: 1}}}"), "");
}

TEST(Lesson, NamesTheLineAndTheKeyOfAMistake) {
  EXPECT_THAT(error_of_step("{title: T, answer: {}}"),
              HasSubstr("lesson.yaml:4: steps[0].answer is not a known key"));
  EXPECT_THAT(error_of_step("{title: T}"), HasSubstr("needs exactly one of"));
  EXPECT_THAT(error_of_step("{title: T, points: -1, answers: {expect: {a: 1}}}"),
              HasSubstr("must be a whole number"));
  EXPECT_THAT(error_of_step("{title: T, order: {answer: a, history: h.jsonl}}"), HasSubstr("not in start/"));
  EXPECT_THAT(error_of_step("{title: T, holds: {plan: ../p.yaml}}"), HasSubstr("without a folder"));
  EXPECT_THAT(error_of_step("{title: T, verdict: {expect: [{history: h, model: x, is: valid}]}}"),
              HasSubstr("is not a model"));
}

TEST(Lesson, RefusesAStepThatAnyWorkWouldPass) {
  EXPECT_THAT(error_of_step("{title: T, answers: {expect: {}}}"), HasSubstr("at least one answer"));
  EXPECT_THAT(error_of_step("{title: T, separates: {plan: p.yaml, plant: R5, found_min: 0}}"),
              HasSubstr("at least 1"));
  EXPECT_THAT(error_of_step("{title: T, points: 1, predict: {answer: a, choices: [x]}}"),
              HasSubstr("to a prediction"));
}

TEST(Lesson, IgnoresAKnownKeyWithoutAValue) {
  EXPECT_EQ(error_of_step("{title: T, points: ~, holds: ~, predict: {answer: a, choices: x, outcome: ~}}"),
            "");
  EXPECT_THAT(error_of_step("{title: ~, answers: {expect: {a: 1}}}"),
              HasSubstr(":4: steps[0].title is missing"));
  EXPECT_THAT(error_of_step("{title: T, pints: ~, answers: {expect: {a: 1}}}"), HasSubstr("not a known key"));
}

TEST(Lesson, TakesOnlyPlainDigitsAsANumber) {
  for (const std::string points : {"+1", "0x1", "1_0", "1000001", "''", "[1]"}) {
    EXPECT_THAT(error_of_step("{title: T, points: " + points + ", answers: {expect: {a: 1}}}"),
                HasSubstr("must be a whole number"))
        << points;
  }
}

TEST(Lesson, FindsASampleThatIsWrittenAfterItsStep) {
  const test::TemporaryDirectory root;
  std::filesystem::create_directories(root.path() + "/01-a/given");
  (void)root.write("01-a/lesson.md", "# A\n");
  (void)root.write("01-a/given/p.yaml", "version: 1\n");
  (void)root.write(
      "01-a/lesson.yaml",
      "version: 1\ntitle: A\n"
      "steps: [{title: T, verdict: {part_of: s, expect: [{history: h, model: register, is: valid}]}}]\n"
      "samples: [{name: s, plan: p.yaml}]\n");
  const Result<Syllabus> syllabus = load_syllabus(root.path());
  EXPECT_TRUE(syllabus.ok()) << syllabus.error().message;
}

TEST(Lesson, RefusesAFolderWithoutLessons) {
  const test::TemporaryDirectory root;
  EXPECT_THAT(load_syllabus(root.path()).error().message, HasSubstr("Found no lessons"));
}

TEST(Answers, AreComparedAsValues) {
  const Variables variables{{"run.node", {"n5"}}, {"run.missed", {"1-2", "3-4"}}};
  for (const char* node : {"N5", "n5", "5"}) EXPECT_TRUE(is_among(node, {"{{run.node}}"}, variables));
  EXPECT_FALSE(is_among("n55", {"{{run.node}}"}, variables));
  EXPECT_TRUE(is_among("3-4", {"{{run.missed}}"}, variables));
  EXPECT_FALSE(is_among("1-2 3-4", {"{{run.missed}}"}, variables));
}

}  // namespace
}  // namespace ordeal::learn
