#include "tools/learn/check.h"

#include "os/files.h"
#include "tools/learn/isolate.h"
#include "tools/learn/start.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMessageBytesMax = 11'000;
constexpr std::size_t kHintBytesMax = 4000;

/// The evidence stays in the step's process. The message comes last, since it can contain any byte.
std::string pack_result(const StepResult& result) {
  return fmt::format("{}{}\n{}{}{}", static_cast<char>(result.outcome), result.problem,
                     result.hint.substr(0, kHintBytesMax), '\0', result.message.substr(0, kMessageBytesMax));
}

StepResult unpack_result(const std::string& text) {
  const std::size_t hint = text.find('\n', 1) + 1;
  const std::size_t end = text.find('\0', hint);
  return {.outcome = static_cast<Outcome>(text.front()),
          .problem = text.substr(1, hint - 2),
          .message = text.substr(end + 1),
          .hint = text.substr(hint, end - hint)};
}

StepResult with_advice(StepResult result, const Step& step, const Work& work, const Variables& variables) {
  // A hint about the content would distract from work that could not be judged.
  const bool judged =
      result.problem != "unreadable" && result.problem != "timeout" && result.problem != "crash";
  const auto applies = [&](const Advice& advice) {
    if (advice.problem.empty() ? !judged : advice.problem != result.problem) return false;
    if (result.evidence.find(advice.shows) == std::string::npos) return false;
    if (advice.answer.empty()) return true;
    if (!judged) return false;
    const Result<std::string> answer = read_answer(work, advice.answer);
    return answer.ok() && is_among(*answer, {advice.is}, variables);
  };
  if (result.outcome != Outcome::kFailed) return result;
  const auto advice = std::find_if(step.advice.begin(), step.advice.end(), applies);
  if (advice != step.advice.end()) result.hint = expand(advice->say, variables);
  return result;
}

/// What a step reads of the student's work.
struct StepInputs {
  std::vector<std::string> answers;
  std::vector<std::string> files;
  bool whole_folder = false;

  void operator()(const PredictStep& /*step*/) {}
  void operator()(const AnswersStep& step) {
    for (const auto& expected : step.expect) answers.push_back(expected.first);
  }
  void operator()(const OrderStep& step) { answers = {step.answer}; }
  void operator()(const VerdictStep& step) {
    for (const auto& label : step.labels) answers.push_back(label.second);
    for (const ExpectedVerdict& expected : step.expect) {
      if (answers.empty() && (files.empty() || files.back() != expected.history))
        files.push_back(expected.history);
    }
  }
  void operator()(const SweepStep& step) { files = {step.plan.file}; }
  void operator()(const AgreesStep& step) { files = step.files; }
  void operator()(const ScriptStep& /*step*/) { whole_folder = true; }
  void operator()(const ClusterStep& /*step*/) { whole_folder = true; }
  void operator()(const SearchStep& /*step*/) { whole_folder = true; }
  void operator()(const RunsStep& step) {
    files = step.files;
    if (!step.plan.may_change.empty()) files.push_back(step.plan.file);
  }
};

}  // namespace

Result<std::string> read_work_file(const Work& work, const std::string& name) {
  const fs::path file = work.folder / name;
  std::error_code ignored;
  const fs::file_status status = fs::symlink_status(file, ignored);
  if (!fs::exists(status))
    return invalid_argument(fmt::format("There is no {} in the lesson's folder yet.", name));
  // A link could lead to the solution on the teacher's machine.
  if (!fs::is_regular_file(status) || fs::is_symlink(work.folder, ignored))
    return invalid_argument(
        fmt::format("{} must be a regular file in the lesson's folder, not a link.", name));
  return os::read_file(file, 1 << 20);
}

Status assemble_files(const StepContext& context, const std::vector<std::string>& files) {
  const Result<Copied> copied =
      copy_missing(context.work.lesson->folder / "start", context.scratch, context.variables);
  if (!copied.ok()) return copied.error();
  for (const std::string& name : files) {
    const Result<std::string> text = read_work_file(context.work, name);
    if (!text.ok()) return text.error();
    if (Status written = os::replace_file(context.scratch / name, *text, os::Durable::kNo); !written.ok())
      return written;
  }
  return {};
}

StepResult check_step(const Work& work, const Step& step, const Variables& variables, Leave leave) {
  const auto job = [&](const fs::path& scratch) {
    StepContext context{work, variables, scratch, {}};
    const bool has_feedback =
        std::holds_alternative<AgreesStep>(step.task) || std::holds_alternative<RunsStep>(step.task) ||
        std::holds_alternative<ScriptStep>(step.task) || std::holds_alternative<ClusterStep>(step.task) ||
        std::holds_alternative<SearchStep>(step.task);
    if (std::error_code error; leave == Leave::kFeedback && has_feedback) {
      fs::create_directory(work.folder / "feedback", error);
      if (!error) context.keep = fs::absolute(work.folder / "feedback");
    }
    const Result<StepResult> result =
        std::visit([&](const auto& task) { return run_step(task, context); }, step.task);
    return pack_result(with_advice(result.ok() ? *result : failed("unreadable", result.error().message), step,
                                   work, variables));
  };
  const Result<std::string> packed = run_isolated(job, step.time_limit);
  if (packed.ok()) return unpack_result(*packed);
  StepResult result = cannot_run(packed.error().message);
  if (packed.error().code == ErrorCode::kUnavailable && std::holds_alternative<SearchStep>(step.task)) {
    // A node that hangs has failed long before, so this one is only slow.
    result = inconclusive(
        fmt::format("It was stopped after {} s of processor time or waiting. Make each step of your "
                    "program faster, or have the exercise's `seconds` raised.",
                    step.time_limit.ms() / 1000));
  } else if (packed.error().code == ErrorCode::kUnavailable) {
    result = failed(
        "timeout",
        fmt::format("This step was stopped after {} s. Look for an endless loop, or shorten your plan.",
                    step.time_limit.ms() / 1000));
  } else if (packed.error().code == ErrorCode::kIndeterminate) {
    result =
        failed("crash", "The check of this step crashed or was killed. Your work may need too much memory.");
  }
  return with_advice(std::move(result), step, work, variables);
}

std::string solution_of(const Work& work, const Step& step, const Variables& variables) {
  StepInputs inputs;
  std::visit(inputs, step.task);
  Work solved = work;
  solved.folder = work.part("solution");
  if (inputs.whole_folder) {
    for (const fs::path& file : os::list_folder(solved.folder)) inputs.files.push_back(file.filename());
  }
  std::string text;
  for (const std::string& key : inputs.answers) {
    if (const Result<std::string> answer = read_answer(solved, key); answer.ok())
      text += fmt::format("{}: {}\n", key, *answer);
  }
  for (const std::string& name : inputs.files) {
    if (const Result<std::string> file = read_work_file(solved, name); file.ok())
      text += fmt::format("--- {}\n{}", name, *file);
  }
  return expand(text, variables);
}

}  // namespace ordeal::learn
