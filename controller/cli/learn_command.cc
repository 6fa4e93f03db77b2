#include "controller/cli/learn_command.h"

#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/cli/learn_grade.h"
#include "controller/cli/learn_student.h"
#include "controller/cli/numbers.h"
#include "controller/learn/grade_formats.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

namespace ordeal::cli {
namespace {

CLI::App* add_learn_action(CLI::App& command, LearnCommandOptions& options, const std::string& name,
                           const std::string& text) {
  CLI::App* action = command.add_subcommand(name, text);
  action->callback([&options, name] { options.action = name; });
  action
      ->add_option("--lessons", options.lessons,
                   "Use the lessons in this folder. Default: the included lessons.")
      ->type_name("FOLDER")
      ->check(not_empty());
  return action;
}

void add_course_option(CLI::App& command, LearnCommandOptions& options) {
  command
      .add_option("--course", options.course,
                  "Keep your work in this folder. Default: the course that you are in, or ./course.")
      ->type_name("FOLDER")
      ->check(not_empty());
}

CLI::App* add_student_action(CLI::App& command, LearnCommandOptions& options, const std::string& name,
                             const std::string& text, const std::string& default_lesson) {
  CLI::App* action = add_learn_action(command, options, name, text);
  action->add_option("lesson", options.lesson, "Use the lesson with this number. Default: " + default_lesson)
      ->check(whole_number(1, 1'000'000));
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
  grade
      ->add_option("--format", options.format,
                   fmt::format("Write the grades in this format: {}. Default: text.",
                               fmt::join(learn::grade_formats(), ", ")))
      ->type_name("FORMAT")
      ->check(one_of(learn::grade_formats()));
  grade->add_option("--output", options.output, "Write the grades to this file. Default: standard output.")
      ->type_name("FILE")
      ->check(not_empty());
  grade->add_option("--only", options.only, "Grade only these lessons, such as 1,2,3. Default: all.")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(whole_number(1, 1'000'000));
  grade->add_option(
      "--salt", options.salt,
      "Run plans and programs with other seeds, derived from this text. Default: the students' own seeds.");
  grade
      ->add_option("--name", options.name,
                   "Grade a single submission under this name. Default: the name in its student.yaml.")
      ->type_name("NAME")
      ->check(not_empty());
}

}  // namespace

void add_learn_options(CLI::App& command, LearnCommandOptions& options) {
  command.require_subcommand(0, 1);
  command.footer(
      "Without a subcommand, `ordeal learn` lists the lessons and your progress.\n"
      "Exit codes: 0 done, 1 a step is unfinished, 2 a step cannot run on this machine, 254 bad arguments.");
  add_course_option(command, options);
  command
      .add_option("--lessons", options.lessons,
                  "Use the lessons in this folder. Default: the included lessons.")
      ->type_name("FOLDER")
      ->check(not_empty());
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
  fmt::print(
      stderr, "{}",
      with_manual_paths(fmt::format("ordeal learn: {}\n", learn::printable_text(code.error().message))));
  const ErrorCode cause = code.error().code;
  return cause == ErrorCode::kInvalidArgument || cause == ErrorCode::kNotFound ? kExitArguments
                                                                               : kExitInternal;
}

}  // namespace ordeal::cli
