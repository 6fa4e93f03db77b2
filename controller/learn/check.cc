#include "controller/learn/check.h"

#include "controller/learn/isolate.h"
#include "controller/learn/start.h"
#include "os/files.h"

#include <fmt/format.h>

#include <sstream>

namespace ordeal::learn {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMessageBytesMax = 4000;
constexpr std::size_t kEvidenceBytesMax = 40'000;

/// The message comes last, since only it can contain any byte.
std::string pack_result(const StepResult& result) {
  std::string evidence = result.evidence.substr(0, kEvidenceBytesMax);
  std::erase(evidence, '\0');
  return fmt::format("{}{}{}{}{}{}", static_cast<char>(result.outcome), result.problem, '\0', evidence, '\0',
                     result.message.substr(0, kMessageBytesMax));
}

StepResult unpack_result(const std::string& text) {
  std::istringstream in(text);
  StepResult result{.outcome = static_cast<Outcome>(in.get())};
  std::getline(in, result.problem, '\0');
  std::getline(in, result.evidence, '\0');
  result.message.assign(std::istreambuf_iterator<char>(in), {});
  return result;
}

bool advice_applies(const Advice& advice, const StepResult& result, const Work& work,
                    const Variables& variables) {
  // A hint about the content would distract from a file that cannot be read.
  if (advice.problem.empty() ? result.problem == "unreadable" : advice.problem != result.problem)
    return false;
  if (result.evidence.find(advice.shows) == std::string::npos) return false;
  if (advice.answer.empty()) return true;
  const Result<std::string> answer = read_answer(work, advice.answer);
  return answer.ok() && is_among(*answer, {advice.is}, variables);
}

/// What a step reads of the student's work.
struct StepInputs {
  std::vector<std::string> answers;
  std::vector<std::string> files;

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
        std::holds_alternative<AgreesStep>(step.task) || std::holds_alternative<RunsStep>(step.task);
    if (std::error_code error; leave == Leave::kFeedback && has_feedback) {
      fs::create_directory(work.folder / "feedback", error);
      if (!error) context.keep = fs::absolute(work.folder / "feedback");
    }
    const Result<StepResult> result =
        std::visit([&](const auto& task) { return run_step(task, context); }, step.task);
    return pack_result(result.ok() ? *result : failed("unreadable", result.error().message));
  };
  const Result<std::string> packed = run_isolated(job, step.time_limit);
  StepResult result;
  if (packed.ok()) {
    result = unpack_result(*packed);
  } else if (packed.error().code == ErrorCode::kUnavailable) {
    result = failed(
        "timeout",
        fmt::format("This step was stopped after {} s. Look for an endless loop, or shorten your plan.",
                    step.time_limit.ms() / 1000));
  } else if (packed.error().code == ErrorCode::kIndeterminate) {
    result =
        failed("crash", "The check of this step crashed or was killed. Your work may need too much memory.");
  } else {
    result = cannot_run(packed.error().message);
  }
  if (result.outcome != Outcome::kFailed) return result;
  for (const Advice& advice : step.advice) {
    if (!advice_applies(advice, result, work, variables)) continue;
    result.advice = advice.name;
    result.hint = expand(advice.say, variables);
    break;
  }
  return result;
}

std::string solution_of(const Work& work, const Step& step, const Variables& variables) {
  StepInputs inputs;
  std::visit(inputs, step.task);
  Work solved = work;
  solved.folder = work.lesson->folder / "solution";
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
