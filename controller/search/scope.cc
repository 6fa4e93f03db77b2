#include "controller/search/scope.h"

#include "controller/plan/lock_rules.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/traits.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace ordeal::search {
namespace {

constexpr std::size_t kBasesMax = 64;

/// Rare file calls need many writes, but a client that waits long misses the next round.
void fit_load(const campaign::PlanOptions& options, Plan& plan) {
  constexpr std::uint32_t kRate = 200;
  const bool may_rise = !plan.load.open && !has_own_workload(plan) && !uses_locks(plan);
  if (!options.rate && (may_rise || plan.load.rate == 0 || plan.load.rate > kRate)) plan.load.rate = kRate;
  WorkloadPlan& workload = plan.workload;
  if (workload.name == "register" && static_cast<RegisterOptions&>(workload) == RegisterOptions()) {
    std::swap(workload.read_weight, workload.write_weight);
    // The next write hides that one was lost, but the last write of a key stays to be read.
    workload.operations_per_key = 60;
  }
  if (!options.concurrency) plan.load.concurrency = std::min(plan.load.concurrency, 2 * plan.nodes);
  if (plan.client.operation_timeout != ClientPlan().operation_timeout) return;
  plan.client.operation_timeout = seconds(1);
  plan.client.attempt_timeout = std::min(plan.client.attempt_timeout, milliseconds(500));
}

std::vector<campaign::PlanOptions> variants_of(const campaign::PlanOptions& given,
                                               const env::SearchScope& scope) {
  std::vector<campaign::PlanOptions> variants = {given};
  const auto multiply = [&](const std::vector<std::string>& values, const auto& set) {
    std::vector<campaign::PlanOptions> more;
    for (const campaign::PlanOptions& variant : variants) {
      for (const std::string& value : values) set(more.emplace_back(variant), value);
    }
    if (!more.empty()) variants = std::move(more);
  };
  for (const auto& [name, values] : scope.options) {
    const std::string prefix = name + "=";
    if (std::ranges::none_of(given.settings,
                             [&](const std::string& each) { return each.starts_with(prefix); }))
      multiply(values,
               [&](auto& variant, const std::string& value) { variant.settings.push_back(prefix + value); });
  }
  if (!given.workload)
    multiply(scope.workloads, [](auto& variant, const std::string& name) { variant.workload = name; });
  return variants;
}

Repertoire repertoire_of(const Plan& base, const env::SearchScope& scope, const env::FaultSupport& support,
                         std::vector<std::string>& notes) {
  Repertoire repertoire{base.nodes, support.file_calls.ok(), {}};
  RandomFaults random = *default_plan().random_faults;
  random.targets = {"leader", "leader", "follower", "one", "minority", "majority", "all"};
  std::vector<std::string> kinds;
  for (const FaultTraits& kind : fault_table()) {
    // They need a choice of requests or names, and a stored search must go on with the faults that it had.
    if (!kind.shares_its_name()) kinds.emplace_back(kind.name);
  }
  for (const auto& [name, target] : scope.own_faults) {
    kinds.push_back(name);
    if (!target.empty() || fault_traits(name).shares_its_name()) random.own_targets[name] = target;
  }
  std::vector<std::string> impossible;
  for (const std::string& kind : kinds) {
    bool applies = false;
    for (const FaultRequest& request : fitting_requests(random, kind, base.nodes)) {
      const Plan plan = lay_out(base, {make_round("", {{Duration(), seconds(1), request}}, seconds(1))});
      if (!check_plan(plan).ok()) continue;
      applies = !fault_traits(kind).is_only_for_attached_pods();
      if (!support.find_problem(plan)) repertoire.requests.push_back(request);
    }
    if (applies && !repertoire.has(kind)) impossible.push_back(kind);
  }
  if (!impossible.empty())
    notes.push_back(fmt::format("these faults cannot be injected here: {}", fmt::join(impossible, ", ")));
  if (!scope.stopping_faults.empty())
    notes.push_back(fmt::format("these faults stop a node in steps, and need a plan: {}",
                                fmt::join(scope.stopping_faults, ", ")));
  if (!repertoire.file_calls)
    notes.push_back("no crashes at file calls, because " + support.file_calls.error().message);
  return repertoire;
}

std::string description_in(const std::filesystem::path& folder) {
  std::error_code ignored;
  return folder / (std::filesystem::exists(folder / "system.yaml", ignored) ? "system.yaml" : "system.yml");
}

/// To accept a problem in `search.known` must not begin a new search. The identity begins with system.yaml.
std::string without_search_key(const std::string& identity) {
  std::string kept;
  std::istringstream lines(identity);
  bool is_inside = false;
  for (std::string line; std::getline(lines, line);) {
    if (line.empty() || line == "\r" || line.starts_with('#')) continue;
    is_inside = line.starts_with("search:") || (is_inside && line.starts_with(' '));
    if (!is_inside) kept += line + '\n';
  }
  return kept;
}

Result<campaign::CampaignOptions> load_run(const campaign::MadePlan& made, const env::Place& place) {
  campaign::CampaignOptions run;
  run.plan = made.plan;
  run.system = made.system;
  run.place = &place;
  if (Status loaded = campaign::load_system(run); !loaded.ok()) return loaded.error();
  return run;
}

}  // namespace

Result<Setting> find_setting(campaign::PlanOptions options, const env::Place& place) {
  options.any_workload = true;
  options.nemesis = "none";
  const Result<campaign::MadePlan> usual = campaign::make_plan(options);
  if (!usual.ok()) return usual.error();
  const Result<campaign::CampaignOptions> first = load_run(*usual, place);
  if (!first.ok()) return first.error();
  const Result<env::FaultSupport> support = campaign::ask_faults(*first);
  if (!support.ok()) return support.error();
  Result<std::string> identity = campaign::system_identity(*usual, campaign::runs_local_programs(*first),
                                                           description_in(usual->plan.system.folder));
  if (!identity.ok()) return identity.error();
  *identity = without_search_key(*identity);
  const env::SearchScope declared = first->system->search_scope();
  const std::vector<campaign::PlanOptions> variants = variants_of(options, declared);
  if (variants.size() > kBasesMax)
    return invalid_argument(
        fmt::format("search.options and the workloads give {} combinations; allowed: {}. List fewer values",
                    variants.size(), kBasesMax));
  Setting setting;
  setting.name = first->system->name(usual->plan);
  for (const campaign::PlanOptions& variant : variants) {
    Result<campaign::MadePlan> made = campaign::make_plan(variant);
    if (!made.ok()) return made.error();
    fit_load(variant, made->plan);
    made->plan = lay_out(made->plan, {});
    made->plan.name = "search";
    made->plan.seed.reset();
    Result<campaign::CampaignOptions> run = load_run(*made, place);
    if (!run.ok()) return run.error();
    run->watches_file_calls = support->file_calls.ok();
    setting.runs.push_back(*std::move(run));
    setting.scope.bases.push_back(made->plan);
    *identity += fmt::format("{}\n", Job{0, true, made->plan, {}}.key());
  }
  setting.scope.repertoire = repertoire_of(setting.scope.bases.front(), declared, *support, setting.notes);
  if (setting.scope.repertoire.requests.empty())
    return Error{ErrorCode::kUnsupported, "no fault can be injected here. Run `ordeal doctor`"};
  setting.scope.known = declared.known;
  setting.identity = *identity + std::string(place.name);
  return setting;
}

}  // namespace ordeal::search
