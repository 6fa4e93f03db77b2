#pragma once
// A student who works on a shipped lesson through the `ordeal` program, and the trials that every lesson must
// pass.

#include "tests/support/program.h"
#include "tools/learn/course.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::test {

[[nodiscard]] const learn::Syllabus& shipped_syllabus();

/// Runs `ordeal learn ARGUMENTS`.
Finished ordeal_learn(std::vector<std::string> arguments);

class TrialStudent {
 public:
  /// Starts the lesson in `course`, or in a temporary folder if that is empty.
  TrialStudent(const std::string& name, std::uint32_t lesson, const std::string& course = "");

  /// Copies a folder of the lesson, such as "solution", over the student's files.
  void adopt(const std::string& folder) const;
  void write(const std::string& name, const std::string& text) const;
  [[nodiscard]] std::string read(const std::string& name) const;
  /// Replaces a text that the file must contain.
  void edit(const std::string& name, const std::string& before, const std::string& after) const;

  /// `ordeal learn ACTION` for this student's lesson.
  [[nodiscard]] std::vector<std::string> command(const std::string& action) const;
  [[nodiscard]] Finished run(const std::string& action) const;

  [[nodiscard]] const std::string& course() const { return course_; }
  [[nodiscard]] const learn::Work& work() const { return work_; }

 private:
  TemporaryDirectory temporary_;
  std::string course_;
  learn::Work work_;
};

/// The starting files, with the predictions filled in, fail a step that has points.
void expect_start_to_fail(std::uint32_t lesson);
/// The students are checked at the same time.
void expect_solution_to_pass(std::uint32_t lesson, const std::vector<std::string>& names);
/// Each folder in wrong/ gets the advice of its own name. There are at least two.
void expect_advice_for_wrong_answers(std::uint32_t lesson);

}  // namespace ordeal::test
