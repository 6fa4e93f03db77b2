#pragma once
// A student's course folder: student.yaml, progress.yaml, and a folder for each lesson that was started.

#include "common/result.h"
#include "tools/learn/lesson.h"

#include <cstdint>
#include <filesystem>
#include <map>
#include <optional>
#include <string>

namespace ordeal::learn {

struct Student {
  std::string name;
  std::string version;  ///< of the Ordeal that started the course. Simulated runs depend on it
};

[[nodiscard]] bool is_course(const std::filesystem::path& folder);
/// The course that `from` lies in, or else `from`/course, which may not exist yet.
[[nodiscard]] std::filesystem::path find_course(const std::filesystem::path& from);

[[nodiscard]] Result<Student> read_student(const std::filesystem::path& course);
/// Creates the folder too.
[[nodiscard]] Status write_student(const std::filesystem::path& course, const Student& student);

/// One student's work on one lesson. The lesson must outlive it.
struct Work {
  const Lesson* lesson = nullptr;
  std::filesystem::path folder;
  std::uint64_t seed = 0;        ///< of the samples
  std::uint64_t sweep_seed = 0;  ///< the first for plans and programs; equals `seed` unless there is a salt
  std::string language = {};     ///< of the starter; empty: the lesson's first

  /// The lesson's folder `start` or `solution`, or the one for the language, such as `start-go`.
  [[nodiscard]] std::filesystem::path part(const std::string& name) const;
};

[[nodiscard]] Work work_of(const Syllabus& syllabus, const Lesson& lesson,
                           const std::filesystem::path& course, const std::string& student,
                           const std::string& salt = "");

/// The further languages in which the lesson has a starter.
[[nodiscard]] std::vector<std::string> languages_of(const Lesson& lesson);

struct LessonProgress {
  std::uint64_t steps_passed = 0;  ///< in a row from the first, at the last check
  std::uint64_t hints_shown = 0;   ///< for the step after those
};

/// A convenience for the student. Grading never reads it.
struct Progress {
  std::string lessons;        ///< the folder that --lessons named; empty: the shipped lessons
  std::uint32_t current = 0;  ///< the lesson that was started last; 0: none
  std::map<std::uint32_t, LessonProgress> by_lesson;
  std::string language = {};  ///< that --language named
};

/// A missing or damaged file reads as no progress. The next check restores it.
[[nodiscard]] Progress read_progress(const std::filesystem::path& course);
[[nodiscard]] Status write_progress(const std::filesystem::path& course, const Progress& progress);

}  // namespace ordeal::learn
