#include "tools/cli/learn_command.h"

#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/results/output_file.h"
#include "tools/cli/numbers.h"
#include "tools/learn/grade_formats.h"
#include "tools/learn/handout.h"
#include "tools/learn/trials.h"
#include "tools/learn/unpack.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>

#include <algorithm>
#include <map>
#include <set>

namespace ordeal::cli {
namespace {

/// That of the folder `start`.
constexpr const char* kFirstLanguage = "python";

CLI::App* add_learn_action(CLI::App& command, LearnCommandOptions& options, const std::string& name,
                           const std::string& text) {
  CLI::App* action = command.add_subcommand(name, text);
  action->callback([&options, name] { options.action = name; });
  add_text(*action, "--lessons", "FOLDER", options.lessons,
           "Use the lessons in this folder. Default: your course's, or the included lessons.");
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

void add_salt_option(CLI::App& action, LearnCommandOptions& options) {
  action.add_option(
      "--salt", options.salt,
      "Run plans and programs with other seeds, derived from this text. Default: the student's own seeds.");
}

void add_test_action(CLI::App& command, LearnCommandOptions& options) {
  CLI::App* test = add_learn_action(command, options, "test",
                                    "Test lessons against their starters, solutions and wrong answers.");
  add_text(*test, "--only", "LESSONS", options.only, "Test only these lessons, such as 1-3,7. Default: all.")
      ->delimiter(',')
      ->allow_extra_args(false);
  add_text(*test, "--language", "NAME", options.language,
           "Test only this language of the labs, such as python or go. Default: all.");
  add_salt_option(*test, options);
  add_number(*test, "--jobs", {1, 256}, options.jobs, "Test N answers at once. Default: 1.");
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
  add_text(
      *grade, "--only", "LESSONS", options.only,
      "Grade only these lessons, such as 1-3,7. Default: all, except optional ones that nobody has started.")
      ->delimiter(',')
      ->allow_extra_args(false);
  add_salt_option(*grade, options);
  grade->add_flag("--require-virtual-time", options.needs_virtual_time,
                  "Fail a lab's program that runs only in real time. Default: test it in a few short runs.");
  add_number(*grade, "--jobs", {1, 256}, options.jobs, "Grade N students at once. Default: 1.");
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
  for (learn::Lesson& lesson : syllabus->lessons) lesson.needs_virtual_time |= options.needs_virtual_time;
  if (options.only.empty()) drop_unstarted_optional_lessons(*syllabus, *submissions);

  int code = kExitValid;
  std::size_t count = 0;
  const auto graded = [&](const learn::Grade& grade) {
    const auto skipped = [](const learn::StepGrade& step) {
      return step.result.outcome == learn::Outcome::kCannotRun;
    };
    if (std::any_of(grade.steps.begin(), grade.steps.end(), skipped)) code = kExitUnknown;
    if (submissions->size() > 1)
      fmt::print(stderr, "Graded {} of {}: {}\n", ++count, submissions->size(),
                 learn::printable_line(grade.submission));
  };
  Result<std::vector<learn::Grade>> grades = learn::grade_class(
      *syllabus, *submissions, {*only, options.salt, options.name, options.version}, options.jobs, graded);
  if (!grades.ok()) return grades.error();
  learn::note_copies(*grades);
  const std::string text = learn::print_grades(*grades, options.format);
  if (options.output.empty()) {
    fmt::print("{}", text);
  } else if (Status written = report::write_output_file(options.output, text); !written.ok()) {
    return written.error();
  }
  if (code != kExitValid)
    fmt::print(stderr,
               "Some steps could not run on this machine, or were inconclusive. They got no points.\n");
  return code;
}

Result<std::vector<learn::Trial>> trials_to_run(const LearnCommandOptions& options,
                                                const learn::Syllabus& syllabus) {
  const Result<std::vector<std::uint32_t>> only = lessons_to_grade(options.only, syllabus);
  if (!only.ok()) return only.error();
  const Result<std::string> language = choose_language(syllabus, options.language);
  if (!language.ok()) return language.error();
  std::vector<learn::Trial> trials;
  for (const learn::Lesson& lesson : syllabus.lessons) {
    if (!only->empty() && std::ranges::count(*only, lesson.number) == 0) continue;
    const Result<std::vector<learn::Trial>> own = learn::trials_of(lesson);
    if (!own.ok()) return own.error();
    for (const learn::Trial& trial : *own) {
      if (options.language.empty() || trial.language == *language) trials.push_back(trial);
    }
  }
  if (trials.empty())
    return invalid_argument("These lessons have no starter in that language. Remove --language.");
  return trials;
}

Result<int> learn_test(const LearnCommandOptions& options) {
  const Result<learn::Syllabus> syllabus =
      learn::load_syllabus(options.lessons.empty() ? campaign::shipped_lessons() : options.lessons);
  if (!syllabus.ok()) return syllabus.error();
  const Result<std::vector<learn::Trial>> trials = trials_to_run(options, *syllabus);
  if (!trials.ok()) return trials.error();
  learn::ScratchFolders scratch;
  const Result<std::filesystem::path> folder = scratch.make();
  if (!folder.ok()) return folder.error();
  std::map<int, std::size_t> counts;  // by exit code
  const auto run = [&](std::size_t i) {
    const learn::TrialResult result =
        learn::run_trial(*syllabus, (*trials)[i], *folder / std::to_string(i), options.salt);
    return static_cast<char>(result.is_expected ? kExitValid
                             : result.could_run ? kExitInvalid
                                                : kExitUnknown) +
           result.text;
  };
  const auto print = [&](std::size_t i, const std::string& text) {
    ++counts[text.front()];
    const char* word = text.front() == kExitValid     ? "ok"
                       : text.front() == kExitInvalid ? "UNEXPECTED"
                                                      : "CANNOT RUN";
    fmt::print("{:<10}  {} {}", word, learn::printable_line((*trials)[i].title()),
               learn::explain(learn::passed(text.substr(1)), 14).substr(14));
    std::fflush(stdout);
  };
  if (const Status status = learn::run_side_by_side(trials->size(), options.jobs, run, print); !status.ok())
    return status.error();
  fmt::print("{} of {} are as expected.\n", counts[kExitValid], trials->size());
  return counts[kExitInvalid] > 0 ? kExitInvalid : counts[kExitUnknown] > 0 ? kExitUnknown : kExitValid;
}

}  // namespace

Result<std::string> choose_language(const learn::Syllabus& syllabus, const std::string& name) {
  std::set<std::string> known = {kFirstLanguage};
  for (const learn::Lesson& lesson : syllabus.lessons) {
    for (std::string& language : learn::languages_of(lesson)) known.insert(std::move(language));
  }
  const std::string lower = ascii_lower(name);
  if (name.empty() || known.contains(lower)) return lower == kFirstLanguage ? "" : lower;
  return invalid_argument(
      fmt::format("No lab has a starter in '{}'. Choose {}. For any other language, start with "
                  "one of these and replace its files.",
                  name, fmt::join(known, " or ")));
}

void add_learn_options(CLI::App& command, LearnCommandOptions& options) {
  command.require_subcommand(0, 1);
  command.footer(
      "Without a subcommand, `ordeal learn` lists the lessons and your progress.\n"
      "Exit codes: 0 done, 1 a step is unfinished or a test fails, 2 a step cannot run here or is "
      "inconclusive, 254 bad arguments. `ordeal learn grade` exits with 0 whatever the scores.");
  add_course_option(command, options);
  add_text(command, "--lessons", "FOLDER", options.lessons,
           "Use the lessons in this folder. Default: your course's, or the included lessons.");
  CLI::App* start = add_student_action(command, options, "start",
                                       "Show a lesson and copy its files. Never overwrites your work.",
                                       "the first that you have not passed.");
  add_text(*start, "--language", "NAME", options.language,
           "Get the starters of the labs in python or go. Default: your last choice, or python.");
  start
      ->add_option("--name", options.name,
                   "Set your name, which determines your seeds. Default: your login name.")
      ->type_name("NAME")
      ->check(not_empty());
  const std::string current = "the one whose folder you are in, or the one that you started last.";
  add_salt_option(
      *add_student_action(command, options, "check", "Check your work and say what is missing.", current),
      options);
  add_student_action(command, options, "hint", "Show the next hint. The last one is the solution.", current);
  add_grade_action(command, options);
  add_test_action(command, options);
  add_learn_action(command, options, "handout", "Copy the lessons without their solutions.")
      ->add_option("folder", options.handout, "Create this folder.")
      ->required()
      ->check(not_empty());
}

int learn_command(const LearnCommandOptions& options) {
  const Result<int> code = options.action == "grade"     ? learn_grade(options)
                           : options.action == "test"    ? learn_test(options)
                           : options.action == "handout" ? learn_handout(options)
                                                         : learn_as_student(options);
  if (code.ok()) return *code;
  fmt::print(stderr, "{}",
             campaign::with_manual_paths(
                 fmt::format("ordeal learn: {}\n", learn::printable_text(code.error().message))));
  return exit_code_of(code.error(), Stage::kBeforeRun);
}

}  // namespace ordeal::cli
