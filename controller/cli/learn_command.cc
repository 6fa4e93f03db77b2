#include "controller/cli/learn_command.h"

#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/cli/numbers.h"
#include "controller/cli/output_file.h"
#include "controller/learn/grade_formats.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include <algorithm>

namespace ordeal::cli {
namespace {

CLI::App* add_learn_action(CLI::App& command, LearnCommandOptions& options, const std::string& name,
                           const std::string& text) {
  CLI::App* action = command.add_subcommand(name, text);
  action->callback([&options, name] { options.action = name; });
  add_text(*action, "--lessons", "FOLDER", options.lessons,
           "Use the lessons in this folder. Default: the included lessons.");
  return action;
}

void add_course_option(CLI::App& command, LearnCommandOptions& options) {
  add_text(command, "--course", "FOLDER", options.course,
           "Keep your work in this folder. Default: the course that you are in, or ./course.");
}

CLI::App* add_student_action(CLI::App& command, LearnCommandOptions& options, const std::string& name,
                             const std::string& text, const std::string& default_lesson) {
  CLI::App* action = add_learn_action(command, options, name, text);
  add_number(*action, "lesson", {1, 1'000'000}, options.lesson,
             "Use the lesson with this number. Default: " + default_lesson);
  add_course_option(*action, options);
  return action;
}

void add_grade_action(CLI::App& command, LearnCommandOptions& options) {
  CLI::App* grade =
      add_learn_action(command, options, "grade", "Run a student's or a class's work again and give points.");
  grade
      ->add_option("folder", options.submissions,
                   "Grade this course folder, or this folder with one course for each student.")
      ->required();
  add_value(*grade, "--format", "FORMAT", options.format,
            fmt::format("Write the grades in this format: {}. Default: text.",
                        fmt::join(learn::grade_formats(), ", ")))
      ->check(one_of(learn::grade_formats()));
  add_text(*grade, "--output", "FILE", options.output,
           "Write the grades to this file. Default: standard output.");
  add_number(*grade, "--only", {1, 1'000'000}, options.only,
             "Grade only these lessons, such as 1,2,3. Default: all.")
      ->delimiter(',')
      ->allow_extra_args(false);
  grade->add_option(
      "--salt", options.salt,
      "Run plans and programs with other seeds, derived from this text. Default: the students' own seeds.");
  add_text(*grade, "--name", "NAME", options.name,
           "Grade a single submission under this name. Default: the name in its student.yaml.");
}

}  // namespace

void add_learn_options(CLI::App& command, LearnCommandOptions& options) {
  command.require_subcommand(0, 1);
  command.footer(
      "Without a subcommand, `ordeal learn` lists the lessons and your progress.\n"
      "Exit codes: 0 done, 1 a step is unfinished, 2 a step cannot run on this machine, 254 bad arguments.");
  add_course_option(command, options);
  add_text(command, "--lessons", "FOLDER", options.lessons,
           "Use the lessons in this folder. Default: the included lessons.");
  add_student_action(command, options, "start",
                     "Show a lesson and copy its files. Never overwrites your work.",
                     "the first that you have not passed.")
      ->add_option("--name", options.name,
                   "Set your name, which determines your seeds. Default: your login name.")
      ->type_name("NAME")
      ->check(not_empty());
  const std::string current = "the one whose folder you are in, or the one that you started last.";
  add_student_action(command, options, "check", "Check your work and say what is missing.", current);
  add_student_action(command, options, "hint", "Show the next hint. The last one is the solution.", current);
  add_grade_action(command, options);
}

int learn_command(const LearnCommandOptions& options) {
  const Result<int> code = options.action == "grade" ? learn_grade(options) : learn_as_student(options);
  if (code.ok()) return *code;
  fmt::print(stderr, "{}",
             campaign::with_manual_paths(
                 fmt::format("ordeal learn: {}\n", learn::printable_text(code.error().message))));
  return exit_code_of(code.error(), Stage::kBeforeRun);
}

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
      learn::load_syllabus(options.lessons.empty() ? campaign::shipped_lessons() : options.lessons);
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
