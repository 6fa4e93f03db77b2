#include "controller/cli/learn_command.h"

#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/cli/numbers.h"
#include "controller/learn/grade_formats.h"
#include "controller/learn/handout.h"
#include "controller/learn/unpack.h"
#include "controller/results/output_file.h"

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
                   "Grade this folder, .zip or .tar.gz. It has one course, or one for each student.")
      ->required();
  add_value(*grade, "--format", "FORMAT", options.format,
            fmt::format("Write the grades in this format: {}. Default: text.",
                        fmt::join(learn::grade_formats(), ", ")))
      ->check(one_of(learn::grade_formats()));
  add_text(*grade, "--output", "FILE", options.output,
           "Write the grades to this file. Default: standard output.");
  add_text(*grade, "--only", "LESSONS", options.only,
           "Grade only these lessons, such as 1-3,7. Default: all, except labs that nobody has started.")
      ->delimiter(',')
      ->allow_extra_args(false);
  grade->add_option(
      "--salt", options.salt,
      "Run plans and programs with other seeds, derived from this text. Default: the students' own seeds.");
  add_text(*grade, "--name", "NAME", options.name,
           "Grade a single submission under this name. Default: the name in its student.yaml.");
}

Result<int> learn_handout(const LearnCommandOptions& options) {
  const Status written = learn::write_handout(
      options.lessons.empty() ? campaign::shipped_lessons() : options.lessons, options.handout);
  if (!written.ok()) return written.error();
  fmt::print("Wrote the lessons to {}. Students name that folder with --lessons.\n",
             learn::printable_line(options.handout));
  return kExitValid;
}

/// So that a class which was not set the labs has the same maximum as in a course without them.
void drop_unstarted_optional_lessons(learn::Syllabus& syllabus,
                                     const std::vector<learn::Submission>& submissions) {
  const auto is_unused = [&](const learn::Lesson& lesson) {
    return lesson.optional && std::ranges::none_of(submissions, [&](const learn::Submission& one) {
             std::error_code ignored;
             return !one.course.empty() &&
                    std::filesystem::exists(learn::work_of(syllabus, lesson, one.course, "").folder, ignored);
           });
  };
  if (!std::ranges::all_of(syllabus.lessons, is_unused)) std::erase_if(syllabus.lessons, is_unused);
}

/// A range is written 1-3, or 1..3 like a range of seeds. Both ends must exist.
Result<std::vector<std::uint32_t>> lessons_to_grade(const std::vector<std::string>& only,
                                                    const learn::Syllabus& syllabus) {
  std::vector<std::uint32_t> numbers;
  for (std::string item : only) {
    item.erase(0, item.find_first_not_of(' '));
    if (const std::size_t dots = item.find(".."); dots != std::string::npos) item.replace(dots, 2, "-");
    const std::size_t dash = item.find('-');
    const auto first = learn::parse_small_number(item.substr(0, dash));
    const auto last = dash == std::string::npos ? first : learn::parse_small_number(item.substr(dash + 1));
    if (!first || !last || *last < *first)
      return invalid_argument(
          fmt::format("--only takes numbers and rising ranges, such as 1-3,7. It got '{}'.", item));
    for (const std::uint32_t end : {*first, *last}) {
      if (const Result<const learn::Lesson*> lesson = syllabus.find(end); !lesson.ok()) return lesson.error();
    }
    for (const learn::Lesson& lesson : syllabus.lessons) {
      if (lesson.number >= *first && lesson.number <= *last) numbers.push_back(lesson.number);
    }
  }
  return numbers;
}

Result<std::vector<learn::Submission>> submissions_to_grade(const LearnCommandOptions& options,
                                                            learn::ScratchFolders& scratch) {
  const Result<learn::Collected> collected = learn::find_submissions(options.submissions, scratch);
  if (!collected.ok()) return collected.error();
  if (!collected->ignored.empty()) {
    fmt::print(stderr, "These files are not folders or archives, and were not graded: {}\n",
               learn::printable_line(fmt::format("{}", fmt::join(collected->ignored, ", "))));
  }
  std::vector<learn::Submission> courses;
  std::vector<std::string> notes;
  for (const learn::Submission& one : collected->submissions) {
    if (!one.course.empty()) courses.push_back(one);
    notes.insert(notes.end(), one.notes.begin(), one.notes.end());
  }
  if (options.format != "gradescope" && options.name.empty()) {
    if (!courses.empty() || !notes.empty()) return collected->submissions;
    return Error{
        ErrorCode::kNotFound,
        fmt::format("Found no student.yaml in or below {}. Name a course folder, or a folder with one "
                    "folder or archive for each student.",
                    options.submissions)};
  }
  // One student is meant. Gradescope needs a result even if they handed in the wrong files.
  if (courses.empty()) courses.push_back({"submission", {}});
  // They may also have handed in their folder together with an archive of it.
  const auto is_packed = [&](const learn::Submission& one) {
    return learn::is_archive(std::filesystem::path(options.submissions) / one.label);
  };
  if (courses.size() == 2 && std::ranges::count_if(courses, is_packed) == 1) {
    std::erase_if(courses, is_packed);
    notes.push_back(fmt::format("Only {} was graded, and not the archive beside it.", courses.front().label));
  }
  courses.front().notes = notes;
  if (courses.size() == 1) return courses;
  return invalid_argument(fmt::format(
      "{} is for one student, but {} has {} courses. Name one student's folder.",
      options.name.empty() ? "--format gradescope" : "--name", options.submissions, courses.size()));
}

/// Gives the exit code. A low score is not an error.
Result<int> learn_grade(const LearnCommandOptions& options) {
  Result<learn::Syllabus> syllabus =
      learn::load_syllabus(options.lessons.empty() ? campaign::shipped_lessons() : options.lessons);
  if (!syllabus.ok()) return syllabus.error();
  const Result<std::vector<std::uint32_t>> only = lessons_to_grade(options.only, *syllabus);
  if (!only.ok()) return only.error();
  if (!options.output.empty()) {
    // Before the grading, which can take long.
    if (Status usable = report::check_output_file("--output", options.output, {}); !usable.ok())
      return usable.error();
  }
  learn::ScratchFolders scratch;
  const Result<std::vector<learn::Submission>> submissions = submissions_to_grade(options, scratch);
  if (!submissions.ok()) return submissions.error();
  if (options.only.empty()) drop_unstarted_optional_lessons(*syllabus, *submissions);

  std::vector<learn::Grade> grades;
  int code = kExitValid;
  for (const learn::Submission& submission : *submissions) {
    const learn::Grade& grade = grades.emplace_back(
        learn::grade_student(*syllabus, submission, {*only, options.salt, options.name, options.version}));
    const auto skipped = [](const learn::StepGrade& step) {
      return step.result.outcome == learn::Outcome::kCannotRun;
    };
    if (std::any_of(grade.steps.begin(), grade.steps.end(), skipped)) code = kExitUnknown;
    if (submissions->size() > 1) {
      fmt::print(stderr, "Graded {} of {}: {}\n", grades.size(), submissions->size(),
                 learn::printable_line(submission.label));
    }
  }
  learn::note_copies(grades);
  const std::string text = learn::print_grades(grades, options.format);
  if (options.output.empty()) {
    fmt::print("{}", text);
  } else if (Status written = report::write_output_file(options.output, text); !written.ok()) {
    return written.error();
  }
  if (code != kExitValid)
    fmt::print(stderr, "Some steps could not run on this machine. They got no points.\n");
  return code;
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
  add_learn_action(command, options, "handout", "Copy the lessons without their solutions.")
      ->add_option("folder", options.handout, "Create this folder.")
      ->required()
      ->check(not_empty());
}

int learn_command(const LearnCommandOptions& options) {
  const Result<int> code = options.action == "grade"     ? learn_grade(options)
                           : options.action == "handout" ? learn_handout(options)
                                                         : learn_as_student(options);
  if (code.ok()) return *code;
  fmt::print(stderr, "{}",
             campaign::with_manual_paths(
                 fmt::format("ordeal learn: {}\n", learn::printable_text(code.error().message))));
  return exit_code_of(code.error(), Stage::kBeforeRun);
}

}  // namespace ordeal::cli
