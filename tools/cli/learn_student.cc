#include "tools/cli/learn_command.h"

#include "common/shell_word.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/report/encode.h"
#include "tools/learn/check.h"
#include "tools/learn/grade_formats.h"
#include "tools/learn/start.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

namespace ordeal::cli {
namespace {

/// The student's course, as the commands need it.
struct OpenCourse {
  std::filesystem::path folder;
  learn::Syllabus syllabus;
  learn::Student student;
  learn::Progress progress;
  std::string salt;

  [[nodiscard]] learn::Work work(const learn::Lesson& lesson) const {
    learn::Work work = learn::work_of(syllabus, lesson, folder, student.name, salt);
    work.language = progress.language;
    return work;
  }
  [[nodiscard]] bool has_passed(const learn::Lesson& lesson) const {
    const auto state = progress.by_lesson.find(lesson.number);
    return state != progress.by_lesson.end() && state->second.steps_passed >= lesson.steps.size();
  }
  [[nodiscard]] bool has_started(const learn::Lesson& lesson) const {
    std::error_code ignored;
    return learn::is_course(folder) && std::filesystem::is_directory(work(lesson).folder, ignored);
  }
  /// The first lesson after `number` that is not passed, or else the first of all. Null: all are passed.
  [[nodiscard]] const learn::Lesson* next(std::uint32_t number = 0) const {
    for (const learn::Lesson& lesson : syllabus.lessons) {
      if (lesson.number > number && !has_passed(lesson)) return &lesson;
    }
    return number == 0 ? nullptr : next();
  }
};

/// Quoted if a shell needs that, since students copy these paths into commands.
std::string path_from_here(const std::filesystem::path& path) {
  std::error_code error;
  const std::filesystem::path relative = std::filesystem::proximate(path, error);
  return shell_word((error ? path : relative).string());
}

std::string login_name() {
  const passwd* user = ::getpwuid(::getuid());
  return user != nullptr ? user->pw_name : "student";
}

Result<OpenCourse> open_course(const LearnCommandOptions& options) {
  OpenCourse course;
  course.folder = options.course.empty() ? learn::find_course(std::filesystem::current_path())
                                         : std::filesystem::absolute(options.course);
  course.progress = learn::read_progress(course.folder);
  std::string& lessons = course.progress.lessons;
  if (!options.lessons.empty()) lessons = std::filesystem::absolute(options.lessons);
  Result<learn::Syllabus> syllabus =
      learn::load_syllabus(lessons.empty() ? campaign::shipped_lessons() : lessons);
  if (!syllabus.ok()) return syllabus.error();
  course.syllabus = *std::move(syllabus);
  course.salt = options.salt;
  const Result<std::string> language = choose_language(course.syllabus, options.language);
  if (!language.ok()) return language.error();
  if (!options.language.empty()) course.progress.language = *language;
  course.student = {options.name.empty() ? login_name() : options.name, options.version};
  if (!learn::is_course(course.folder)) return course;
  Result<learn::Student> student = learn::read_student(course.folder);
  if (!student.ok()) return student.error();
  if (!options.name.empty() && options.name != student->name) {
    return invalid_argument(
        fmt::format("The course in {} belongs to '{}'. To use another name, start in another folder.",
                    course.folder.string(), student->name));
  }
  course.student = *std::move(student);
  return course;
}

void print_next_lesson(const OpenCourse& course, std::uint32_t after) {
  const learn::Lesson* lesson = course.next(after);
  if (lesson == nullptr) {
    fmt::print("You have passed every lesson. To see your points: ordeal learn grade {}\n",
               path_from_here(course.folder));
  } else if (!learn::is_course(course.folder)) {
    fmt::print("Begin with: ordeal learn start {} --name \"Your Name\"\n", lesson->number);
  } else if (course.has_started(*lesson)) {
    const std::string folder = path_from_here(course.work(*lesson).folder);
    fmt::print("Next: {}read lesson.md, and run: ordeal learn check\n",
               folder == "." ? "" : fmt::format("cd {}, ", folder));
  } else {
    fmt::print("Next: ordeal learn start {}\n", lesson->number);
  }
}

int print_overview(const OpenCourse& course) {
  for (const learn::Lesson& lesson : course.syllabus.lessons) {
    const char* state = course.has_passed(lesson) ? "passed" : course.has_started(lesson) ? "started" : "";
    fmt::print("{:>3}  {:<7}  {}\n", lesson.number, state, learn::printable_line(lesson.title));
  }
  fmt::print(
      "\n  ordeal learn start N   shows lesson N and copies its files\n"
      "  ordeal learn check     checks your work\n"
      "  ordeal learn hint      helps when you are stuck\n\n");
  print_next_lesson(course, 0);
  return kExitValid;
}

Result<const learn::Lesson*> choose_lesson(const OpenCourse& course, const LearnCommandOptions& options) {
  if (options.lesson != 0) return course.syllabus.find(options.lesson);
  if (options.action == "start") {
    if (const learn::Lesson* next = course.next()) return next;
    return invalid_argument("You have passed every lesson. To read one again, give its number.");
  }
  for (const learn::Lesson& lesson : course.syllabus.lessons) {
    if (path_from_here(course.work(lesson).folder) == ".") return &lesson;
  }
  if (course.progress.current != 0) return course.syllabus.find(course.progress.current);
  return invalid_argument(
      "No lesson has been started here. Go to your course folder, or run `ordeal learn start`.");
}

Result<int> start_for_student(const OpenCourse& course, const learn::Work& work,
                              const learn::Variables& variables) {
  if (!learn::is_course(course.folder)) {
    if (Status written = learn::write_student(course.folder, course.student); !written.ok())
      return written.error();
  }
  const Result<learn::Copied> copied = learn::start_lesson(work, variables);
  if (!copied.ok()) return copied.error();
  const Result<std::string> text = learn::lesson_text(work, variables);
  if (!text.ok()) return text.error();
  const std::string folder = path_from_here(work.folder);
  std::string out = fmt::format("{}\n----\nStudent: {}\n", *text, course.student.name);
  if (!copied->created.empty())
    out += fmt::format("Created in {}: {}\n", folder, fmt::join(copied->created, " "));
  if (!copied->kept.empty())
    out +=
        fmt::format("Kept as they were: {}\nTo get a fresh copy of a file, move it away and start again.\n",
                    fmt::join(copied->kept, " "));
  if (folder != ".") out += fmt::format("Go there first: cd {}\n", folder);
  fmt::print("{}Check your work after each step: ordeal learn check\n", learn::printable_text(out));
  return kExitValid;
}

Result<int> finish_lesson(const OpenCourse& course, const learn::Work& work,
                          const learn::Variables& variables) {
  fmt::print("\nLesson {} is passed.\n", work.lesson->number);
  for (const learn::Step& step : work.lesson->steps) {
    const auto* prediction = std::get_if<learn::PredictStep>(&step.task);
    if (prediction != nullptr && !prediction->outcome.empty())
      fmt::print("{}", learn::explain(learn::passed(learn::expand(prediction->outcome, variables)), 0));
  }
  const Result<std::vector<std::filesystem::path>> pages = learn::reveal_reports(work);
  if (!pages.ok()) return pages.error();
  for (const std::filesystem::path& page : *pages) fmt::print("Full report: {}\n", path_from_here(page));
  print_next_lesson(course, work.lesson->number);
  return kExitValid;
}

/// Stops at the first step that is not passed, since later steps build on it.
Result<int> check_for_student(OpenCourse& course, const learn::Work& work,
                              const learn::Variables& variables) {
  const learn::Lesson& lesson = *work.lesson;
  fmt::print("Lesson {}: {}\n", lesson.number, learn::printable_line(lesson.title));
  learn::Outcome outcome = learn::Outcome::kPassed;
  std::uint64_t steps_passed = 0;
  for (std::size_t i = 0; i < lesson.steps.size(); ++i) {
    const learn::Step& step = lesson.steps[i];
    fmt::print("  {}. {} ... ", i + 1, learn::printable_line(step.title));
    if (outcome != learn::Outcome::kPassed) {
      fmt::print("to do\n");
      continue;
    }
    const learn::StepResult result = learn::check_step(work, step, variables, learn::Leave::kFeedback);
    outcome = result.outcome;
    if (outcome == learn::Outcome::kPassed) ++steps_passed;
    // "passed" would suggest that a prediction is right.
    const char* done = std::holds_alternative<learn::PredictStep>(step.task) ? "recorded" : "passed";
    const char* word = outcome == learn::Outcome::kPassed       ? done
                       : outcome == learn::Outcome::kFailed     ? "NOT YET"
                       : result.problem == learn::kInconclusive ? "INCONCLUSIVE"
                                                                : "CANNOT RUN";
    fmt::print("{}\n{}", word, learn::explain(result, 5));
  }
  learn::LessonProgress& state = course.progress.by_lesson[lesson.number];
  if (state.steps_passed != steps_passed) state = {steps_passed, 0};
  if (outcome == learn::Outcome::kPassed) return finish_lesson(course, work, variables);
  if (outcome == learn::Outcome::kCannotRun) return kExitUnknown;
  fmt::print("\nStuck? Run: ordeal learn hint\n");
  return kExitInvalid;
}

int hint_for_student(OpenCourse& course, const learn::Work& work, const learn::Variables& variables) {
  const std::vector<learn::Step>& steps = work.lesson->steps;
  learn::LessonProgress& state = course.progress.by_lesson[work.lesson->number];
  std::size_t at = state.steps_passed;
  while (at < steps.size() && std::holds_alternative<learn::PredictStep>(steps[at].task)) ++at;
  if (at >= steps.size()) {
    fmt::print("No step of lesson {} needs a hint. Run: ordeal learn check\n", work.lesson->number);
    return kExitValid;
  }
  const learn::Step& step = steps[at];
  const std::string solution = learn::solution_of(work, step, variables);
  const std::uint64_t shown = ++state.hints_shown;
  std::string out = fmt::format("Lesson {}, step {}: {}\n", work.lesson->number, at + 1, step.title);
  for (std::size_t i = 0; i < std::min<std::size_t>(shown, step.hints.size()); ++i)
    out += fmt::format("Hint {}: {}\n", i + 1, learn::expand(step.hints[i], variables));
  if (shown < step.hints.size()) {
    out += "Ask again for the next hint.\n";
  } else if (solution.empty()) {
    out += "This step has no more hints.\n";
  } else {
    out += shown == step.hints.size() ? "If you ask again, you will see the solution.\n"
                                      : "Solution:\n" + solution;
  }
  fmt::print("{}", learn::printable_text(out));
  return kExitValid;
}

}  // namespace

Result<int> learn_as_student(const LearnCommandOptions& options) {
  Result<OpenCourse> course = open_course(options);
  if (!course.ok()) return course.error();
  if (options.action.empty()) return print_overview(*course);
  const Result<const learn::Lesson*> lesson = choose_lesson(*course, options);
  if (!lesson.ok()) return lesson.error();
  if (options.action != "start" && !course->has_started(**lesson)) {
    return invalid_argument(fmt::format("Lesson {0} has not been started in {1}. Run: ordeal learn start {0}",
                                        (*lesson)->number, course->folder.string()));
  }
  const learn::Work work = course->work(**lesson);
  const Result<learn::Variables> variables = learn::variables_of(work);
  if (!variables.ok()) return variables.error();
  Result<int> code = options.action == "start"   ? start_for_student(*course, work, *variables)
                     : options.action == "check" ? check_for_student(*course, work, *variables)
                                                 : Result<int>(hint_for_student(*course, work, *variables));
  if (!code.ok()) return code;
  // A check can take a minute. Keep what commands in other terminals have saved meanwhile.
  learn::Progress progress = learn::read_progress(course->folder);
  progress.lessons = course->progress.lessons;
  progress.language = course->progress.language;
  if (options.action == "start") progress.current = work.lesson->number;
  progress.by_lesson[work.lesson->number] = course->progress.by_lesson[work.lesson->number];
  if (Status saved = learn::write_progress(course->folder, progress); !saved.ok()) return saved.error();
  return code;
}

}  // namespace ordeal::cli
