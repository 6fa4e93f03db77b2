#include "tools/learn/grade.h"

#include "checkers/formats/json_text.h"
#include "common/json_fields.h"
#include "tools/learn/check.h"
#include "tools/learn/isolate.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

Result<Student> identify(const Submission& submission, const GradeOptions& options) {
  if (submission.course.empty() && !submission.notes.empty())
    return invalid_argument("No work could be read.");
  if (submission.course.empty())
    return invalid_argument("The submission has no student.yaml. Hand in the whole folder `course`.");
  Result<Student> student = read_student(submission.course);
  if (options.name.empty()) return student;
  return Student{options.name, student.ok() ? student->version : options.version};
}

/// `refusal` is the result of every step if there is nothing to check.
void grade_lesson(const Work& work, std::optional<StepResult> refusal, Grade& grade) {
  if (std::error_code ignored; !refusal && !fs::is_directory(work.folder, ignored))
    refusal = failed("not-started", "The lesson was not started.");
  if (!refusal) add_origins(work, grade.origins);
  const Result<Variables> variables = refusal ? Result<Variables>(Variables()) : variables_of(work);
  if (!variables.ok()) refusal = cannot_run(variables.error().message);
  std::size_t number = 0;
  for (const Step& step : work.lesson->steps) {
    const bool blocked = step.needs_previous && grade.steps.back().result.outcome == Outcome::kFailed;
    StepResult result = refusal   ? *refusal
                        : blocked ? failed("blocked", "This step counts only after the one before it.")
                                  : check_step(work, step, *variables, Leave::kNothing);
    grade.steps.push_back({work.lesson->number, ++number,
                           fmt::format("{}: {}", work.lesson->title, step.title), step.points,
                           std::move(result)});
  }
}

void note_foreign_files(Grade& grade, const std::vector<Grade>& grades) {
  std::map<std::string, std::set<std::string>> by_owner;
  std::set<std::string> unowned;
  for (const Origins::Foreign& foreign : grade.origins.foreign) {
    const auto owner = std::ranges::find_if(
        grades, [&](const Grade& other) { return other.origins.own.contains(foreign.mark); });
    if (owner != grades.end()) {
      by_owner[fmt::format("{} ({})", owner->submission, owner->student)].insert(foreign.file);
    } else if (foreign.generated) {
      unowned.insert(foreign.file);
    }
  }
  for (const auto& [owner, files] : by_owner)
    grade.notes.push_back(fmt::format("Made with the seeds of {}: {}.", owner, fmt::join(files, ", ")));
  if (!unowned.empty()) {
    grade.notes.push_back(fmt::format("Edited, or made under another name or by another build of Ordeal: {}.",
                                      fmt::join(unowned, ", ")));
  }
}

Grade grade_student(const Syllabus& syllabus, const Submission& submission, const GradeOptions& options) {
  const Result<Student> student = identify(submission, options);
  Grade grade{submission.label, student.ok() ? student->name : "", submission.notes, {}};
  std::optional<StepResult> refusal;
  if (!student.ok()) {
    grade.notes.push_back(student.error().message);
    refusal = failed("no-student", student.error().message);
  } else if (student->version != options.version) {
    grade.notes.push_back(
        fmt::format("Started with Ordeal {} and graded with {}. Answers about sample runs may not match.",
                    student->version, options.version));
  }
  for (const Lesson& lesson : syllabus.lessons) {
    const std::vector<std::uint32_t>& only = options.lessons;
    if (only.empty() || std::find(only.begin(), only.end(), lesson.number) != only.end())
      grade_lesson(work_of(syllabus, lesson, submission.course, grade.student, options.salt), refusal, grade);
  }
  return grade;
}

}  // namespace

// A grade travels as JSON from the process that made it.

static void json_fields(JsonFields& json, StepGrade& step) {
  json.field("lesson", step.lesson);
  json.field("step", step.step);
  json.field("title", step.title);
  json.field("points_max", step.points_max);
  if (const auto outcome = json.converted("outcome", static_cast<std::int64_t>(step.result.outcome)))
    step.result.outcome = static_cast<Outcome>(*outcome);
  json.field("problem", step.result.problem);
  json.field("message", step.result.message);
  json.field("hint", step.result.hint);
}

static void json_fields(JsonFields& json, Origins::Foreign& foreign) {
  json.field("file", foreign.file);
  json.field("mark", foreign.mark);
  json.field("generated", foreign.generated);
}

static void json_fields(JsonFields& json, Grade& grade) {
  json.field("submission", grade.submission);
  json.field("student", grade.student);
  json.field("notes", grade.notes);
  json.field("steps", grade.steps);
  if (const auto own = json.converted("own", std::vector(grade.origins.own.begin(), grade.origins.own.end())))
    grade.origins.own = {own->begin(), own->end()};
  json.field("foreign", grade.origins.foreign);
}

std::uint64_t Grade::points() const {
  std::uint64_t sum = 0;
  for (const StepGrade& step : steps) sum += step.points();
  return sum;
}

std::uint64_t Grade::points_max() const {
  std::uint64_t sum = 0;
  for (const StepGrade& step : steps) sum += step.points_max;
  return sum;
}

Result<std::vector<Grade>> grade_class(const Syllabus& syllabus, const std::vector<Submission>& submissions,
                                       const GradeOptions& options, std::size_t jobs,
                                       const std::function<void(const Grade&)>& graded) {
  std::vector<Grade> grades(submissions.size());
  const Status status = run_side_by_side(
      submissions.size(), jobs,
      [&](std::size_t i) {
        return print_json(JsonFields::write(grade_student(syllabus, submissions[i], options)));
      },
      [&](std::size_t i, const std::string& json) {
        grades[i] = JsonFields::read<Grade>(*parse_json(json).value().as_map()).value();
        graded(grades[i]);
      });
  return status.ok() ? Result(std::move(grades)) : status.error();
}

void note_copies(std::vector<Grade>& grades) {
  for (Grade& grade : grades) {
    note_foreign_files(grade, grades);
    for (const Grade& other : grades) {
      if (&other != &grade && !grade.student.empty() && other.student == grade.student)
        grade.notes.push_back(
            fmt::format("{} has the same student name, and so the same seeds.", other.submission));
    }
  }
}

}  // namespace ordeal::learn
