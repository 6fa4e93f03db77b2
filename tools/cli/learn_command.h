#pragma once
// `ordeal learn`: the course. Flags and printing; tools/learn does the work.

#include "common/result.h"
#include "tools/learn/lesson.h"

#include <CLI/CLI.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::cli {

struct LearnCommandOptions {
  std::string action;        ///< start, check, hint, grade, test or handout; empty: the overview
  std::uint32_t lesson = 0;  ///< 0: the current one
  std::string course;        ///< empty: found from the working directory
  std::string lessons;       ///< empty: those that the course was started with, or the shipped ones
  std::string name;
  std::string version;  ///< of this program
  std::string handout;  ///< the folder to create

  std::string language;

  // Of grade and test.
  std::string submissions;
  std::string format = "text";
  std::string output;
  std::string salt;  ///< also of check
  std::uint32_t jobs = 1;
  bool needs_virtual_time = false;
  std::vector<std::string> only;  ///< numbers and ranges
};

void add_learn_options(CLI::App& command, LearnCommandOptions& options);

/// 0: done, and for `check` passed. 1: `check` found a step that is not passed. 2: a step cannot run here.
[[nodiscard]] int learn_command(const LearnCommandOptions& options);

/// The Work::language for the value of --language.
[[nodiscard]] Result<std::string> choose_language(const learn::Syllabus& syllabus, const std::string& name);

/// What a student types: `ordeal learn`, and its `start`, `check` and `hint`. Gives the exit code.
[[nodiscard]] Result<int> learn_as_student(const LearnCommandOptions& options);

}  // namespace ordeal::cli
