#include "controller/campaign/stored_run.h"

#include "checkers/driver/models.h"
#include "controller/maelstrom/conclusion.h"
#include "controller/plan/model_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/acknowledged_writes.h"
#include "controller/run/parts.h"
#include "controller/sim/settings.h"
#include "controller/sim/simulation.h"
#include "controller/store/run_json.h"
#include "controller/store/store.h"
#include "controller/systems/external/log_checker.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::campaign {
namespace {

namespace fs = std::filesystem;

bool was_simulated(const fs::path& run) {
  const Result<report::RunInfo> info = read_run_info(run);
  return info.ok() && info->environment == "sim";
}

/// Simulated machines may be too slow to recover in the time that the plan allows.
bool is_held_to_recovery(const fs::path& run, const Plan& plan) {
  if (!was_simulated(run)) return system_kind(plan).takes_extra_requests;
  const Result<sim::Settings> settings = sim::Settings::read(plan);
  return settings.ok() && sim::judges_recovery(plan, *settings);
}

/// For findings about the nodes' status, messages or logs. The history holds none of them, so they cannot be
/// judged again.
std::optional<Finding> stored_finding(const fs::path& run, std::string_view name) {
  const Result<report::VerdictRecord> record = read_verdict(run);
  if (!record.ok()) return std::nullopt;  // Ignored: vacuous_reasons reports a missing or damaged file.
  const auto found = std::ranges::find(record->findings, name, &Finding::checker);
  return found == record->findings.end() ? std::nullopt : std::optional(*found);
}

}  // namespace

Result<report::RunInfo> read_run_info(const fs::path& run) {
  const Result<std::string> text = os::read_file(run / report::file_names::kRunInfo);
  if (!text.ok()) return text.error();
  return report::parse_run_info(*text);
}

Result<report::VerdictRecord> read_verdict(const fs::path& run) {
  const Result<std::string> text = os::read_file(run / report::file_names::kVerdict);
  if (!text.ok()) return text.error();
  return report::parse_verdict(*text);
}

std::optional<Plan> executed_plan(const fs::path& run) {
  const Result<std::string> text = os::read_file(run / report::file_names::kPlanExecuted);
  if (!text.ok()) return std::nullopt;
  Result<Plan> plan = parse_plan(*text, report::file_names::kPlanExecuted);
  if (!plan.ok()) return std::nullopt;
  // A built-in workload is stored with its options, and the system's own of the same name has none.
  plan->system.replaces_workload = names_external_workload(*plan) && !plan_says(*text, "workload.keys");
  return *std::move(plan);
}

std::vector<VacuousReason> vacuous_reasons(const fs::path& run) {
  const fs::path file = run / report::file_names::kVerdict;
  const Result<std::string> text = os::read_file(file);
  if (!text.ok() && text.error().code == ErrorCode::kNotFound) {
    std::error_code ignored;  // Ignored: what cannot be asked about is no run.
    if (!fs::exists(run / report::file_names::kRunInfo, ignored)) return {};
    return {{"unfinished",
             "the run has no verdict, because it is still running or its controller was killed. Checking the "
             "history recorded so far"}};
  }
  if (!text.ok()) return {{"verdict-unreadable", text.error().message}};
  const Result<report::VerdictRecord> record = report::parse_verdict(*text);
  if (!record.ok())
    return {{"verdict-unreadable", fmt::format("{}: {}", file.string(), record.error().message)}};
  return record->vacuous;
}

std::vector<std::unique_ptr<Checker>> checkers_of_workload(const fs::path& run) {
  const std::optional<Plan> plan = executed_plan(run);
  if (!plan) return {};
  if (has_own_workload(*plan)) return make_own_workload_checkers(*plan);
  const auto workload = make_workload(*plan);
  if (!workload.ok()) return {};  // Ignored: parse_plan took it.
  return make_checkers(**workload, *plan);
}

std::string model_of_workload(const fs::path& run) {
  const auto checkers = checkers_of_workload(run);
  if (checkers.empty()) return {};
  const auto named = [&](const ModelInfo& model) { return model.name == checkers.front()->name(); };
  return std::ranges::any_of(list_models(), named) ? std::string(checkers.front()->name()) : std::string();
}

std::vector<Finding> judge_cluster(const fs::path& run, const HistoryTable& history) {
  std::vector<Finding> findings;
  const std::optional<Plan> plan = executed_plan(run);
  for (const std::string_view name :
       {std::string_view("replicas"), env::kLogCheckerName, maelstrom::kNodesFinding,
        maelstrom::kProtocolFinding, maelstrom::kMarksFinding}) {
    if (auto stored = stored_finding(run, name)) findings.push_back(*std::move(stored));
  }
  if (plan && stored_finding(run, kLostWritesChecker))
    findings.push_back(make_lost_writes_checker(*plan)->check(history, {}));
  if (plan && is_held_to_recovery(run, *plan))
    findings.push_back(make_recovery_checker(*plan)->check(history, {}));
  return findings;
}

}  // namespace ordeal::campaign
