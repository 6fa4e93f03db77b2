#pragma once
// Grades a student, or a class, by running all of their work again.

#include "common/result.h"
#include "tools/learn/origins.h"
#include "tools/learn/step.h"
#include "tools/learn/submissions.h"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::learn {

struct GradeOptions {
  std::vector<std::uint32_t> lessons;  ///< empty: all
  std::string salt;
  std::string name;     ///< in place of the one in student.yaml; empty: that one
  std::string version;  ///< of this program
};

struct StepGrade {
  std::uint32_t lesson = 0;
  std::size_t step = 0;  ///< from 1
  std::string title;
  std::uint64_t points_max = 0;
  StepResult result;

  [[nodiscard]] std::uint64_t points() const { return result.outcome == Outcome::kPassed ? points_max : 0; }
};

struct Grade {
  std::string submission;
  std::string student;
  std::vector<std::string> notes;  ///< for the teacher
  std::vector<StepGrade> steps;    ///< the same steps for every student
  Origins origins = {};

  [[nodiscard]] std::uint64_t points() const;
  [[nodiscard]] std::uint64_t points_max() const;
};

/// Grades `jobs` students at a time, and tells `graded` of each. A submission that cannot be read gets no
/// points and a note. Requires: no other thread.
[[nodiscard]] Result<std::vector<Grade>> grade_class(const Syllabus& syllabus,
                                                     const std::vector<Submission>& submissions,
                                                     const GradeOptions& options, std::size_t jobs,
                                                     const std::function<void(const Grade&)>& graded);

/// Adds a note to submissions with the same student name, and to those with files from other seeds.
void note_copies(std::vector<Grade>& grades);

}  // namespace ordeal::learn
