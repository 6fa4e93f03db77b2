#include "checkers/driver/load_history.h"
#include "checkers/formats/jsonl.h"
#include "os/capture.h"
#include "os/files.h"
#include "os/process.h"
#include "tools/learn/check.h"
#include "tools/learn/sample.h"
#include "tools/learn/step.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdlib>
#include <set>

namespace ordeal::learn {
namespace {

constexpr Duration kProgramTime = seconds(10);
constexpr std::size_t kProgramOutputMax = std::size_t{1} << 20;
constexpr const char* kShadowFolder = ".without";
constexpr const char* kJudgedFile = "history.jsonl";
constexpr const char* kMisjudgedFile = "misjudged.jsonl";

struct JudgedHistory {
  std::string lines;
  std::string verdict;
  std::string name = {};  ///< of a file in given/; empty: simulated
};

std::string last_lines(std::string text, int count) {
  text.erase(text.find_last_not_of(" \t\r\n") + 1);
  std::size_t from = text.size();
  for (; count > 0 && from != std::string::npos && from > 0; --count) from = text.rfind('\n', from - 1);
  if (from != std::string::npos && from > 0) text.erase(0, from + 1);
  return text.size() > 1000 ? text.substr(text.size() - 1000) : text;
}

/// A lesson's own histories cover the cases that its plan does not produce.
Status add_given_histories(const std::filesystem::path& folder, const std::string& model,
                           std::vector<JudgedHistory>& histories) {
  std::set<std::filesystem::path> files;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    if (at->path().extension() == ".jsonl") files.insert(at->path());
  }
  if (error) return os::path_error("read", folder, error.value());
  for (const std::filesystem::path& file : files) {
    const Result<LoadedHistory> loaded = load_history_file(file, {});
    if (!loaded.ok()) return loaded.error();
    const Result<Finding> finding = check_model(loaded->history, model);
    if (!finding.ok()) return finding.error();
    if (finding->verdict == Verdict::kUnknown)
      return invalid_argument(fmt::format("`{}` has no verdict on {}.", model, file.string()));
    histories.push_back({print_jsonl(loaded->history.to_history()), std::string(to_text(finding->verdict)),
                         file.filename().string()});
  }
  return {};
}

Result<std::vector<JudgedHistory>> make_histories(const AgreesStep& step, const Work& work) {
  const std::filesystem::path file = work.lesson->folder / "given" / step.plan;
  const Result<Plan> plan = read_plan_file(file, file);
  if (!plan.ok()) return plan.error();
  std::vector<JudgedHistory> histories;
  std::set<Verdict> verdicts;
  const Status swept = sweep(*plan, work.sweep_seed, step.histories, [&](const campaign::RunResult& run) {
    const Result<Finding> finding = check_model(run.history, step.model);
    if (!finding.ok() || finding->verdict == Verdict::kUnknown) return true;
    verdicts.insert(finding->verdict);
    histories.push_back({print_jsonl(run.history.to_history()), std::string(to_text(finding->verdict))});
    return true;
  });
  if (!swept.ok()) return swept.error();
  // Otherwise a program that always prints the same word would pass.
  if (verdicts.size() < 2)
    return invalid_argument(fmt::format("{} must give both valid and invalid histories.", file.string()));
  const auto simulated = std::ssize(histories);
  if (Status added = add_given_histories(file.parent_path(), step.model, histories); !added.ok())
    return added.error();
  // The given ones come first, because a short history is easier to debug with.
  std::rotate(histories.begin(), histories.begin() + simulated, histories.end());
  return histories;
}

/// Puts a script of each name first in this process's PATH. When it is called, it creates NAME.called.
Status shadow_programs(const std::vector<std::string>& names, const std::filesystem::path& folder) {
  if (Status made = os::make_folder(folder); !made.ok()) return made;
  for (const std::string& name : names) {
    Status written =
        os::replace_file(folder / name, "#!/bin/sh\n: >\"$0.called\"\nexit 127\n", os::Durable::kNo);
    if (!written.ok()) return written;
    std::error_code error;
    std::filesystem::permissions(folder / name, std::filesystem::perms::owner_all, error);
    if (error) return os::path_error("write", folder / name, error.value());
  }
  // NOLINTBEGIN(concurrency-mt-unsafe): the step's process has one thread
  const char* path = std::getenv("PATH");
  ::setenv("PATH", fmt::format("{}:{}", folder.string(), path != nullptr ? path : "/usr/bin:/bin").c_str(),
           1);
  // NOLINTEND(concurrency-mt-unsafe)
  return {};
}

StepResult judge_output(const os::Captured& run, const JudgedHistory& history, const std::string& model) {
  if (run.timed_out) {
    return failed("timeout",
                  fmt::format("Your program, or a process that it started, was still running after {} s.",
                              kProgramTime.ms() / 1000));
  }
  if (run.output.size() >= kProgramOutputMax) return failed("flood", "Your program printed more than 1 MiB.");
  const std::string said = last_lines(run.output, 1);
  if (said != "valid" && said != "invalid") {
    const std::string errors = last_lines(run.errors, 8);
    if (!errors.empty())
      return failed("no-verdict", "Your program printed no verdict. Its errors:\n" + errors, errors);
    return failed(
        "no-verdict",
        fmt::format("The last line of your output must be `valid` or `invalid`. It was '{}'.", said));
  }
  if (said == history.verdict) return passed();
  return failed(
      said == "valid" ? "missed" : "false-alarm",
      fmt::format("Your program calls a history {}, and `{}` calls it {}.", said, model, history.verdict),
      history.name);
}

}  // namespace

Status refuse_call_from_homework(const std::filesystem::path& history) {
  for (const std::filesystem::path& folder : {std::filesystem::path(), history.parent_path()}) {
    const std::filesystem::path shadow = folder / kShadowFolder / "ordeal";
    if (std::error_code ignored; !std::filesystem::exists(shadow, ignored)) continue;
    if (Status noted = os::replace_file(shadow.string() + ".called", "", os::Durable::kNo); !noted.ok())
      return noted;
    return invalid_argument("in this lesson, your program must find the verdict itself");
  }
  return {};
}

Result<StepResult> run_step(const AgreesStep& step, const StepContext& context) {
  if (Status assembled = assemble_files(context, step.files); !assembled.ok()) return assembled.error();
  const std::optional<std::string> program = os::find_program(step.command.front());
  if (!program) return cannot_run(fmt::format("This step needs {}. Install it.", step.command.front()));
  const Result<std::vector<JudgedHistory>> histories = make_histories(step, context.work);
  if (!histories.ok()) return cannot_run(histories.error().message);
  const std::filesystem::path shadows = context.scratch / kShadowFolder;
  if (Status made = shadow_programs(step.without, shadows); !made.ok())
    return cannot_run(made.error().message);
  os::SpawnOptions spawn{.name = step.command.front(), .program = *program, .command = step.command};
  spawn.command.emplace_back(kJudgedFile);
  spawn.folder = context.scratch;
  spawn.close_others = true;
  for (const JudgedHistory& history : *histories) {
    const Status written = os::replace_file(context.scratch / kJudgedFile, history.lines, os::Durable::kNo);
    if (!written.ok()) return written.error();
    const Result<os::Captured> run =
        os::capture(spawn, {.errors_apart = true, .limit = kProgramTime, .bytes_max = kProgramOutputMax});
    if (!run.ok()) return run.error();
    for (const std::string& name : step.without) {
      if (std::error_code ignored; std::filesystem::exists(shadows / (name + ".called"), ignored))
        return failed("delegates",
                      fmt::format("Your program calls `{}`. It must find the verdict itself.", name));
    }
    StepResult result = judge_output(*run, history, step.model);
    if (result.outcome == Outcome::kPassed) continue;
    if (!context.keep.empty() && os::replace_file(context.keep / kMisjudgedFile, history.lines).ok()) {
      result.message += fmt::format("\nTry it: {} {}/{}", fmt::join(step.command, " "),
                                    context.keep.filename().string(), kMisjudgedFile);
    }
    return result;
  }
  return passed(fmt::format("Your program agrees with `{}` on {} histories.", step.model, histories->size()));
}

}  // namespace ordeal::learn
