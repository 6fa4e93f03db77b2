#include "controller/learn/grade.h"

#include "controller/learn/check.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

/// Sorted, without hidden folders and the one that the zip program of macOS adds.
std::vector<fs::path> folders_in(const fs::path& folder) {
  std::vector<fs::path> folders = os::list_folder(folder);
  std::error_code ignored;
  std::erase_if(folders, [&](const fs::path& one) {
    return one.filename() == "__MACOSX" || !fs::is_directory(one, ignored);
  });
  return folders;
}

fs::path course_below(const fs::path& folder, int levels) {
  if (is_course(folder)) return folder;
  if (levels == 0) return {};
  for (const fs::path& inner : folders_in(folder)) {
    // A link could lead to the work of another student.
    if (std::error_code ignored; fs::is_symlink(inner, ignored)) continue;
    if (fs::path course = course_below(inner, levels - 1); !course.empty()) return course;
  }
  return {};
}

Result<Student> identify(const Submission& submission, const GradeOptions& options) {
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

}  // namespace

Result<std::vector<Submission>> find_submissions(const fs::path& folder) {
  std::error_code error;
  const fs::path whole = fs::canonical(folder, error);
  if (error) return invalid_argument(os::path_error("read", folder, error.value()).message);
  if (is_course(whole)) return std::vector<Submission>{{whole.filename(), folder}};
  std::vector<Submission> submissions;
  for (const fs::path& inner : folders_in(folder))
    submissions.push_back({inner.filename(), course_below(inner, 3)});
  if (std::all_of(submissions.begin(), submissions.end(),
                  [](const Submission& one) { return one.course.empty(); })) {
    return Error{
        ErrorCode::kNotFound,
        fmt::format("Found no student.yaml in or below {}. Name a course folder, or a folder with one "
                    "folder for each student.",
                    folder.string())};
  }
  return submissions;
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

Grade grade_student(const Syllabus& syllabus, const Submission& submission, const GradeOptions& options) {
  const Result<Student> student = identify(submission, options);
  Grade grade{submission.label, student.ok() ? student->name : "", {}, {}};
  std::optional<StepResult> refusal;
  if (!student.ok()) {
    grade.notes.push_back(student.error().message);
    refusal = failed("unreadable", student.error().message);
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

void note_shared_names(std::vector<Grade>& grades) {
  for (Grade& grade : grades) {
    for (const Grade& other : grades) {
      if (&other != &grade && !grade.student.empty() && other.student == grade.student)
        grade.notes.push_back(
            fmt::format("{} has the same student name, and so the same seeds.", other.submission));
    }
  }
}

}  // namespace ordeal::learn
