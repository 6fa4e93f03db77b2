#pragma once
// What each kind of step checks. These functions run the student's work in the calling process, without a
// limit. Use check_step (check.h), which isolates them.

#include "common/result.h"
#include "controller/plan/plan.h"
#include "tools/learn/course.h"
#include "tools/learn/variables.h"

#include <cstdint>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

namespace ordeal::learn {

enum class Outcome : std::uint8_t {
  kPassed,
  kFailed,
  kCannotRun,  ///< this machine, a limit or the lesson is at fault, not the student
};

struct StepResult {
  Outcome outcome = Outcome::kPassed;
  std::string problem = {};   ///< of a failure: a word that advice can match, such as `missed`
  std::string message = {};   ///< what is missing, without the answer. May quote the student's own text
  std::string evidence = {};  ///< for Advice::shows; never printed
  std::string hint = {};      ///< the advice that applies; set by check_step
};

[[nodiscard]] inline StepResult passed(std::string message = "") {
  return {.message = std::move(message)};
}
[[nodiscard]] inline StepResult failed(std::string problem, std::string message, std::string evidence = "") {
  return {Outcome::kFailed, std::move(problem), std::move(message), std::move(evidence)};
}
[[nodiscard]] inline StepResult cannot_run(std::string message) {
  return {.outcome = Outcome::kCannotRun, .message = std::move(message)};
}
/// The problem of a search that hit a limit before it found a failure.
inline constexpr const char* kInconclusive = "inconclusive";
[[nodiscard]] inline StepResult inconclusive(const std::string& why) {
  return {Outcome::kCannotRun, kInconclusive, "The search is inconclusive. " + why};
}

struct StepContext {
  const Work& work;
  const Variables& variables;
  std::filesystem::path scratch;  ///< an empty folder, removed after the step
  /// For files that help the student, such as a history that their program misjudged. Empty: keep nothing.
  std::filesystem::path keep;
};

/// An error means that a file of the student's is missing or malformed.
[[nodiscard]] Result<StepResult> run_step(const PredictStep& step, const StepContext& context);
[[nodiscard]] Result<StepResult> run_step(const AnswersStep& step, const StepContext& context);
[[nodiscard]] Result<StepResult> run_step(const OrderStep& step, const StepContext& context);
[[nodiscard]] Result<StepResult> run_step(const VerdictStep& step, const StepContext& context);
[[nodiscard]] Result<StepResult> run_step(const SweepStep& step, const StepContext& context);
[[nodiscard]] Result<StepResult> run_step(const AgreesStep& step, const StepContext& context);
[[nodiscard]] Result<StepResult> run_step(const RunsStep& step, const StepContext& context);
[[nodiscard]] Result<StepResult> run_step(const ScriptStep& step, const StepContext& context);
[[nodiscard]] Result<StepResult> run_step(const ClusterStep& step, const StepContext& context);
[[nodiscard]] Result<StepResult> run_step(const SearchStep& step, const StepContext& context);

/// The words of an answer in lower case. `N5`, `p5` and `5` are all "5".
[[nodiscard]] std::vector<std::string> answer_words(const std::string& text);
/// One entry of answers.yaml. The error says what to write, if it is empty or not among the choices.
[[nodiscard]] Result<std::string> read_answer(const Work& work, const std::string& key,
                                              const std::vector<std::string>& choices = {});
/// Whether the answer equals one of `accepted`, which may have variables.
[[nodiscard]] bool is_among(const std::string& answer, const std::vector<std::string>& accepted,
                            const Variables& variables);

/// A file of the student's, of at most 1 MiB. The error does not name the folder.
[[nodiscard]] Result<std::string> read_work_file(const Work& work, const std::string& name);
/// Fills `context.scratch` with the lesson's start/, and the student's `files` in place of the lesson's.
[[nodiscard]] Status assemble_files(const StepContext& context, const std::vector<std::string>& files);
/// A failure if the student changed a setting that the lesson supplies. Otherwise passed, and `plan` is its
/// text.
[[nodiscard]] Result<StepResult> read_edited_plan(const StudentPlan& source, const StepContext& context,
                                                  std::string& plan);

}  // namespace ordeal::learn
