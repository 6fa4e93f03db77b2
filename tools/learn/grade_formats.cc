#include "tools/learn/grade_formats.h"

#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/text_parts.h"
#include "controller/report/encode.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <sstream>

namespace ordeal::learn {
namespace {

std::string step_number(const StepGrade& step) {
  return fmt::format("{}.{}", step.lesson, step.step);
}

std::string notes_of(const Grade& grade) {
  std::vector<std::string> notes = grade.notes;
  for (const StepGrade& step : grade.steps) {
    if (step.result.outcome == Outcome::kCannotRun)
      notes.push_back(fmt::format(
          "Step {} {}.", step_number(step),
          step.result.problem == kInconclusive ? "is inconclusive" : "could not run on this machine"));
    // A slip in a file can cost the points for right work.
    if (const std::string& why = step.result.message;
        step.result.problem == "unreadable" && step.points_max > 0)
      notes.push_back(
          fmt::format("Step {} was not judged ({}).", step_number(step), why.substr(0, why.find('\n'))));
  }
  return printable_line(fmt::format("{}", fmt::join(notes, " ")));
}

std::string grades_as_text(const std::vector<Grade>& grades) {
  std::string out;
  for (const Grade& grade : grades) {
    out +=
        fmt::format("{}{} ({}): {} of {} points\n", out.empty() ? "" : "\n", printable_line(grade.submission),
                    grade.student.empty() ? "no name" : printable_line(grade.student), grade.points(),
                    grade.points_max());
    if (const std::string notes = notes_of(grade); !notes.empty()) out += fmt::format("  Note: {}\n", notes);
    for (const StepGrade& step : grade.steps) {
      const std::string score =
          step.points_max == 0 ? "-" : fmt::format("{}/{}", step.points(), step.points_max);
      out += fmt::format("  {:<5} {:<4} {}\n{}", step_number(step), score, printable(step.title),
                         explain(step.result, 13));
    }
  }
  return out;
}

std::string xml_text(const std::string& text) {
  // An attribute would lose its line feeds.
  return replace_all(report::escape_html(text), "\n", "&#10;");
}

std::string junit_suite(const Grade& grade) {
  std::map<Outcome, std::size_t> counts;
  std::size_t tests = 0;
  std::string cases;
  for (const StepGrade& step : grade.steps) {
    if (step.points_max == 0) continue;
    ++tests;
    ++counts[step.result.outcome];
    cases += fmt::format(R"(    <testcase classname="{}" name="{} {}">)", xml_text(grade.submission),
                         step_number(step), xml_text(step.title));
    if (step.result.outcome != Outcome::kPassed) {
      cases +=
          fmt::format(R"(<{} message="{}"/>)", step.result.outcome == Outcome::kFailed ? "failure" : "error",
                      xml_text(explain(step.result, 0)));
    }
    cases += "</testcase>\n";
  }
  return fmt::format(
      "  <testsuite name=\"{}\" tests=\"{}\" failures=\"{}\" errors=\"{}\">\n{}"
      "    <system-out>{}: {} of {} points. {}</system-out>\n  </testsuite>\n",
      xml_text(grade.submission), tests, counts[Outcome::kFailed], counts[Outcome::kCannotRun], cases,
      xml_text(grade.student), grade.points(), grade.points_max(), xml_text(notes_of(grade)));
}

std::string grades_as_junit(const std::vector<Grade>& grades) {
  std::string out = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n";
  for (const Grade& grade : grades) out += junit_suite(grade);
  return out + "</testsuites>\n";
}

std::string csv_field(const std::string& text) {
  const std::string plain = printable_line(text);
  // A spreadsheet would run a name that begins like a formula, also after it has trimmed spaces.
  std::string out = plain.find_first_of("=+-@ ") == 0 ? "\"'" : "\"";
  for (const char c : plain) out.append(c == '"' ? 2 : 1, c);
  return out + "\"";
}

std::string grades_as_csv(const std::vector<Grade>& grades) {
  std::string out;
  for (const Grade& grade : grades) {
    std::map<std::uint32_t, std::uint64_t> points;
    for (const StepGrade& step : grade.steps) points[step.lesson] += step.points();
    if (out.empty()) {
      out = "submission,student,points,points_max";
      for (const auto& lesson : points) out += fmt::format(",lesson_{}", lesson.first);
      out += ",notes\n";
    }
    out += fmt::format("{},{},{},{}", csv_field(grade.submission), csv_field(grade.student), grade.points(),
                       grade.points_max());
    for (const auto& lesson : points) out += fmt::format(",{}", lesson.second);
    out += fmt::format(",{}\n", csv_field(notes_of(grade)));
  }
  return out;
}

std::string grades_as_gradescope(const std::vector<Grade>& grades) {
  ORDEAL_CHECK(grades.size() == 1);
  const Grade& grade = grades.front();
  Value::List tests;
  for (const StepGrade& step : grade.steps) {
    tests.emplace_back(Value::Map{{"name", printable(step.title)},
                                  {"number", step_number(step)},
                                  {"score", static_cast<std::int64_t>(step.points())},
                                  {"max_score", static_cast<std::int64_t>(step.points_max)},
                                  {"status", step.result.outcome == Outcome::kPassed ? "passed" : "failed"},
                                  {"output", explain(step.result, 0)}});
  }
  return print_json(Value::Map{{"score", static_cast<std::int64_t>(grade.points())},
                               {"output", notes_of(grade)},
                               // Some of the other formats render HTML.
                               {"output_format", "text"},
                               {"test_output_format", "text"},
                               {"tests", std::move(tests)}}) +
         "\n";
}

struct GradeFormat {
  std::string_view name;
  std::string (*print)(const std::vector<Grade>& grades);
};

constexpr std::array kGradeFormats = {
    GradeFormat{"text", grades_as_text}, GradeFormat{"junit", grades_as_junit},
    GradeFormat{"csv", grades_as_csv}, GradeFormat{"gradescope", grades_as_gradescope}};

}  // namespace

std::vector<std::string> grade_formats() {
  std::vector<std::string> names;
  names.reserve(kGradeFormats.size());
  for (const GradeFormat& format : kGradeFormats) names.emplace_back(format.name);
  return names;
}

std::string print_grades(const std::vector<Grade>& grades, std::string_view format) {
  const auto* row = std::ranges::find(kGradeFormats, format, &GradeFormat::name);
  ORDEAL_CHECK(row != kGradeFormats.end());
  return row->print(grades);
}

std::string printable_line(std::string_view text) {
  std::string out = printable(text);
  std::replace_if(
      out.begin(), out.end(), [](char c) { return c == '\n' || c == '\t'; }, ' ');
  return out;
}

std::string printable_text(std::string text) {
  std::erase(text, '\r');
  return printable(text);
}

std::string explain(const StepResult& result, std::size_t indent) {
  std::istringstream in(
      printable_text(result.message + (result.hint.empty() ? "" : "\nHint: " + result.hint)));
  std::string out;
  for (std::string line; std::getline(in, line);) {
    if (!line.empty()) out += fmt::format("{:{}}{}\n", "", indent, line);
  }
  return out;
}

}  // namespace ordeal::learn
