#include "common/yaml/document.h"
#include "os/files.h"
#include "tools/learn/sample.h"
#include "tools/learn/shrunk_plan.h"
#include "tools/learn/step.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>

namespace ordeal::learn {
namespace {

/// The path of the first setting that differs, unless it is one of `free`.
std::optional<std::string> find_change(const Value& given, const Value& edited, const std::string& path,
                                       const std::vector<std::string>& free) {
  if (given == edited || std::find(free.begin(), free.end(), path) != free.end()) return std::nullopt;
  if (given.as_map() == nullptr || edited.as_map() == nullptr) return path;
  std::set<std::string> keys;
  for (const Value* side : {&given, &edited}) {
    for (const auto& member : *side->as_map()) keys.insert(member.first);
  }
  const Value absent;
  for (const std::string& key : keys) {
    const Value* before = given.find(key);
    const Value* after = edited.find(key);
    if (auto change = find_change(before != nullptr ? *before : absent, after != nullptr ? *after : absent,
                                  path.empty() ? key : fmt::format("{}.{}", path, key), free))
      return change;
  }
  return std::nullopt;
}

std::optional<StepResult> find_excess(const SweepStep& step, const Plan& plan) {
  const std::string& file = step.plan.file;
  const auto repeats = [](const FaultEvent& event) { return event.every || event.rolling; };
  const bool listed =
      !plan.random_faults && std::none_of(plan.fault_events.begin(), plan.fault_events.end(), repeats);
  if (step.faults_max != 0 &&
      (!listed || plan.fault_events.size() + plan.standing_faults.size() > step.faults_max)) {
    return failed("too-many-faults",
                  fmt::format("{} may list at most {} faults, and none that is random or repeats.", file,
                              step.faults_max));
  }
  if (step.operations_max != 0 &&
      (plan.workload.name != "script" || plan.workload.operations.size() > step.operations_max)) {
    return failed("too-many-operations",
                  fmt::format("The workload of {} must be a script of at most {} operations.", file,
                              step.operations_max));
  }
  if (step.seeds == 0 && !plan.seed) return failed("no-seed", fmt::format("{} must name its `seed`.", file));
  return std::nullopt;
}

std::optional<StepResult> find_other_origin(const SweepStep& step, const Plan& plan,
                                            const std::string& plan_text, const StepContext& context) {
  if (step.shrunk_from.empty()) return std::nullopt;
  const Result<bool> traced = was_shrunk(context.work, step, context.variables, plan, plan_text);
  if (!traced.ok()) return cannot_run(traced.error().message);
  if (*traced) return std::nullopt;
  return failed("foreign",
                fmt::format("{} was not shrunk from {} with one of your seeds, which begin at {}. Hand in "
                            "the file that --shrink wrote, with its comments.",
                            step.plan.file, step.shrunk_from, context.work.seed));
}

/// Without a planted bug every run must be valid.
Result<StepResult> sweep_correct(const SweepStep& step, Plan plan, std::uint64_t first, std::uint64_t count) {
  plan.plants.clear();
  StepResult result = passed();
  const Status swept = sweep(plan, first, count, [&](const campaign::RunResult& run) {
    const report::VerdictRecord& record = run.verdict;
    if (record.verdict == report::RunVerdict::kValid) return true;
    const std::string which =
        fmt::format("With seed {}{}, the run is {}", run.info.seed,
                    step.plant.empty() ? "" : " and no planted bug", to_text(record.verdict));
    if (record.verdict == report::RunVerdict::kVacuous) {
      result = failed("vacuous", fmt::format("{}: {}.", which, fmt::join(texts_of(record.vacuous), "; ")));
    } else {
      result =
          failed(std::string(to_text(record.verdict)), fmt::format("{}.\n{}", which, record.headline.text));
    }
    return false;
  });
  if (!swept.ok()) return swept.error();
  return result;
}

Result<StepResult> sweep_planted(const SweepStep& step, Plan plan, std::uint64_t first, std::uint64_t count) {
  plan.plants = {step.plant};
  std::uint64_t tried = 0;
  std::uint64_t found = 0;
  const Status swept = sweep(plan, first, count, [&](const campaign::RunResult& run) {
    ++tried;
    if (run.verdict.verdict == report::RunVerdict::kInvalid) ++found;
    // A plan that finds nothing is tried to the end, to tell "never" from "too rarely".
    return found < step.found_min && (found == 0 || found + count - tried >= step.found_min);
  });
  if (!swept.ok()) return swept.error();
  if (found >= step.found_min)
    return passed(fmt::format("Your plan finds {}, and is valid without it.", step.plant));
  if (count == 1)
    return failed("missed", fmt::format("With seed {}, your plan does not find {}.", first, step.plant));
  return failed(
      found == 0 ? "missed" : "rare",
      fmt::format("Your plan found {} in {} of {} runs, from seed {} on. It must find it in {} of {}.",
                  step.plant, found, tried, first, step.found_min, count));
}

}  // namespace

Result<StepResult> read_edited_plan(const StudentPlan& source, const StepContext& context,
                                    std::string& plan) {
  const Result<std::string> text = read_work_file(context.work, source.file);
  if (!text.ok()) return text.error();
  if (const Result<Plan> parsed = parse_plan(*text, source.file); !parsed.ok()) return parsed.error();
  plan = *text;
  if (source.may_change.empty()) return passed();

  const std::filesystem::path original = context.work.lesson->folder / "start" / source.file;
  const Result<std::string> start = os::read_file(original);
  if (!start.ok()) return cannot_run(start.error().message);
  const Result<YamlNode> given = load_yaml_map(expand(*start, context.variables), original.string());
  if (!given.ok()) return cannot_run(given.error().message);
  const Result<YamlNode> edited = load_yaml_map(*text, source.file);
  if (!edited.ok()) return edited.error();
  std::vector<std::string> free = source.may_change;
  free.insert(free.end(), {"name", "seed"});  // The step chooses the seeds.
  const std::optional<std::string> change = find_change(yaml_value(*given), yaml_value(*edited), "", free);
  if (!change) return passed();
  return failed(
      "changed",
      fmt::format(
          "{}:{}: `{}` belongs to the lesson. Undo that change. You may change: {}.\nThe original is {}",
          source.file, find_in_yaml(*edited, *change).line, *change, fmt::join(source.may_change, ", "),
          original.string()),
      *change);
}

Result<StepResult> run_step(const SweepStep& step, const StepContext& context) {
  std::string text;
  Result<StepResult> result = read_edited_plan(step.plan, context, text);
  if (!result.ok() || result->outcome != Outcome::kPassed) return result;
  const Result<Plan> made = simulated_plan(text, step.plan.file);
  if (!made.ok()) return made.error();
  const Plan& plan = *made;
  if (auto excess = find_excess(step, plan)) return *std::move(excess);
  if (auto other = find_other_origin(step, plan, text, context)) return *std::move(other);
  const std::uint64_t first = step.seeds == 0 ? *plan.seed : context.work.sweep_seed;
  const std::uint64_t count = std::max<std::uint64_t>(step.seeds, 1);
  result = sweep_correct(step, plan, first, count);
  if (result.ok() && result->outcome == Outcome::kPassed && !step.plant.empty())
    result = sweep_planted(step, plan, first, count);
  if (result.ok()) result->evidence = print_plan(plan);
  return result;
}

}  // namespace ordeal::learn
