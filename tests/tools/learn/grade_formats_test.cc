#include "tools/learn/grade_formats.h"

#include "checkers/formats/json_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::learn {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;

std::vector<Grade> awkward_grades() {
  return {{"a,b",
           "=1+\"2\"",
           {},
           {{1, 1, "Guess", 0, passed()},
            {1, 2, "Read", 2, passed()},
            {2, 1, "Write", 3, failed("wrong", "<b>\x1b[2J\xff</b>")},
            {3, 1, "Run", 4, cannot_run("No namespaces.")}}}};
}

TEST(GradeFormats, TextHasNoControlCharacters) {
  EXPECT_THAT(print_grades(awkward_grades(), "text"),
              AllOf(HasSubstr("2 of 9 points"), HasSubstr(R"(<b>\x1b[2J\xff</b>)")));
}

TEST(GradeFormats, CsvQuotesNamesAndDisarmsFormulas) {
  EXPECT_THAT(print_grades(awkward_grades(), "csv"),
              HasSubstr(R"("a,b","'=1+""2""",2,9,2,0,0,"Step 3.1 could not run)"));
}

TEST(GradeFormats, ANameCannotAddALineOrHideAFormula) {
  const std::vector<Grade> grades = {{"a", "\t=1\nbo\xef\xbf\xbf", {}, {}}};
  EXPECT_THAT(print_grades(grades, "text"), HasSubstr("a ( =1 bo"));
  EXPECT_THAT(print_grades(grades, "csv"), HasSubstr("\"' =1 bo"));
  EXPECT_THAT(print_grades(grades, "junit"), HasSubstr("=1&#10;bo\xef\xbf\xbd:"));
}

TEST(GradeFormats, JunitTellsFailuresFromErrorsAndEscapesMarkup) {
  EXPECT_THAT(print_grades(awkward_grades(), "junit"),
              AllOf(HasSubstr(R"(tests="3" failures="1" errors="1")"),
                    HasSubstr(R"(<failure message="&lt;b&gt;\x1b[2J)"),
                    HasSubstr(R"(<error message="No namespaces.)")));
}

TEST(GradeFormats, GradescopeHasATestForEachStep) {
  const Value results = parse_json(print_grades(awkward_grades(), "gradescope")).value();
  EXPECT_EQ(*results.find("score"), Value(2));
  const Value& third = results.find("tests")->as_list()->at(2);
  EXPECT_EQ(*third.find("number"), Value("2.1"));
  EXPECT_EQ(*third.find("score"), Value(0));
  EXPECT_EQ(*third.find("max_score"), Value(3));
  EXPECT_NE(third.find("output")->as_string(), nullptr);
}

}  // namespace
}  // namespace ordeal::learn
