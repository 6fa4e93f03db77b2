#pragma once
// Grades a student, or a class, by running all of their work again.

#include "common/result.h"
#include "controller/learn/step.h"

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::learn {

struct Submission {
  std::string label;             ///< the name of the folder that the student handed in
  std::filesystem::path course;  ///< empty: that folder has no course
};

/// `folder` is a course, or has one folder for each student, with their course at most three levels down.
[[nodiscard]] Result<std::vector<Submission>> find_submissions(const std::filesystem::path& folder);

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

  [[nodiscard]] std::uint64_t points() const;
  [[nodiscard]] std::uint64_t points_max() const;
};

/// A submission that cannot be read gets no points and a note. Requires: no other thread.
[[nodiscard]] Grade grade_student(const Syllabus& syllabus, const Submission& submission,
                                  const GradeOptions& options);

/// Adds a note to submissions with the same student name, since they have the same seeds.
void note_shared_names(std::vector<Grade>& grades);

}  // namespace ordeal::learn
