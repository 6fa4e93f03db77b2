#include "controller/cli/learn_grade.h"

#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/cli/output_file.h"
#include "controller/learn/grade_formats.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::cli {
namespace {

Result<std::vector<learn::Submission>> submissions_to_grade(const LearnCommandOptions& options) {
  Result<std::vector<learn::Submission>> found = learn::find_submissions(options.submissions);
  if (options.format != "gradescope" && options.name.empty()) return found;
  // One student is meant. Gradescope needs a result even if they handed in the wrong files.
  if (!found.ok() && found.error().code == ErrorCode::kNotFound)
    return std::vector<learn::Submission>{{"submission", {}}};
  if (!found.ok()) return found;
  std::erase_if(*found, [](const learn::Submission& one) { return one.course.empty(); });
  if (found->size() == 1) return found;
  return invalid_argument(fmt::format(
      "{} is for one student, but {} has {} courses. Name one student's folder.",
      options.name.empty() ? "--format gradescope" : "--name", options.submissions, found->size()));
}

}  // namespace

Result<int> learn_grade(const LearnCommandOptions& options) {
  const Result<learn::Syllabus> syllabus =
      learn::load_syllabus(options.lessons.empty() ? shipped_lessons() : options.lessons);
  if (!syllabus.ok()) return syllabus.error();
  for (const std::uint32_t number : options.only) {
    if (const Result<const learn::Lesson*> lesson = syllabus->find(number); !lesson.ok())
      return lesson.error();
  }
  if (!options.output.empty()) {
    // Before the grading, which can take long.
    if (Status usable = check_output_file("--output", options.output, {}); !usable.ok())
      return usable.error();
  }
  const Result<std::vector<learn::Submission>> submissions = submissions_to_grade(options);
  if (!submissions.ok()) return submissions.error();

  std::vector<learn::Grade> grades;
  int code = kExitValid;
  for (const learn::Submission& submission : *submissions) {
    const learn::Grade& grade = grades.emplace_back(learn::grade_student(
        *syllabus, submission, {options.only, options.salt, options.name, options.version}));
    const auto skipped = [](const learn::StepGrade& step) {
      return step.result.outcome == learn::Outcome::kCannotRun;
    };
    if (std::any_of(grade.steps.begin(), grade.steps.end(), skipped)) code = kExitUnknown;
    if (submissions->size() > 1) {
      fmt::print(stderr, "Graded {} of {}: {}\n", grades.size(), submissions->size(),
                 learn::printable_line(submission.label));
    }
  }
  learn::note_shared_names(grades);
  const std::string text = learn::print_grades(grades, options.format);
  if (options.output.empty()) {
    fmt::print("{}", text);
  } else if (Status written = write_output_file(options.output, text); !written.ok()) {
    return written.error();
  }
  if (code != kExitValid)
    fmt::print(stderr, "Some steps could not run on this machine. They got no points.\n");
  return code;
}

}  // namespace ordeal::cli
