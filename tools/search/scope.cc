#include "tools/search/scope.h"

#include "common/message_fault.h"
#include "common/shell_word.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"
#include "nemesis/faults/traits.h"
#include "tools/search/fault_roles.h"
#include "tools/search/known.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace ordeal::search {
namespace {

constexpr std::size_t kBasesMax = 64;
constexpr std::uint32_t kCrowdMax = 20;
constexpr std::uint32_t kLowRate = 40;
/// More than a sector, and no multiple of one.
constexpr std::uint32_t kLongValueSize = 700;

/// An application may queue what it cannot do at once, and the last reads would then miss it.
bool load_may_rise(const Plan& plan) {
  return plan.system.node_names.empty() && !plan.load.open && !has_own_workload(plan) && !uses_locks(plan);
}

/// Rare file calls need many writes, but the load takes most of the processors' time, which limits the runs.
/// A client that waits long misses the next round.
void fit_load(const campaign::PlanOptions& options, Plan& plan) {
  constexpr std::uint32_t kRate = 150;
  if (!options.rate && (load_may_rise(plan) || plan.load.rate == 0 || plan.load.rate > kRate))
    plan.load.rate = kRate;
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

/// Each fault with the shapes that random faults take, and with the directions that they leave to chance.
std::vector<FaultRequest> requests_of(const std::string& kind, const RandomFaults& random, const Plan& base) {
  std::vector<FaultRequest> requests = fitting_requests(random, kind, base.nodes);
  const auto add = [&](const char* shape, const std::string& to) {
    for (const std::string& target : random.targets) requests.push_back({kind, shape, target, {}, to});
  };
  const FaultKind built_in =
      random.own_targets.contains(kind) ? FaultKind::kUnknown : fault_traits(kind).kind;
  for (const char* shape : {"inbound", "outbound"}) {
    if (built_in == FaultKind::kPartition && base.system.roles.empty())
      requests.push_back({kind, shape, "leader"});
  }
  if (built_in == FaultKind::kRequest) {
    requests.clear();
    for (const char* shape : {"lose-reply", "delay", "hold"}) {
      add(shape, "");
      if (base.system.roles.empty()) add(shape, std::string(kToPeers));
    }
  }
  // Only an application looks up the names of its parts.
  if (built_in == FaultKind::kDns && base.system.node_names.empty()) requests.clear();
  return requests;
}

/// In an application, "a majority" or "one node" of all its containers means nothing.
std::vector<FaultRequest> at_roles(std::vector<FaultRequest> requests, const Plan& base) {
  if (base.system.roles.empty()) return requests;
  const std::vector<NodeId> entries = entry_nodes(base);
  std::vector<FaultRequest> aimed;
  for (FaultRequest& request : requests) {
    const bool is_of_clients =
        fault_traits(request.fault).kind == FaultKind::kRequest && !request.shape.empty();
    for (const auto& [role, nodes] : roles_in_use(base)) {
      const bool is_asked = std::ranges::find_first_of(nodes, entries) != nodes.end();
      if ((request.target == "one" || (request.target == "all" && nodes.size() > 1)) &&
          (is_asked || !is_of_clients))
        aimed.emplace_back(request).role = role;
    }
    const bool is_crash_of_all = request.target == "all" && part_of(request) == Part::kCrash;
    if (is_crash_of_all || (base.system.node_names.empty() && request.target != "one" && !is_of_clients))
      aimed.push_back(std::move(request));
  }
  return aimed;
}

void find_repertoire(const env::SearchScope& declared, Setting& setting) {
  Scope& scope = setting.scope;
  const Plan& base = scope.bases.front();
  RandomFaults random = *default_plan().random_faults;
  random.targets = {"leader", "follower", "one", "majority", "all"};
  // A search has few runs. These shapes mostly repeat another one, and `strict` fails only on some file
  // systems.
  random.left_out = {{"power", "strict"},  {"clock", "strobe"},        {"packets", "corrupt"},
                     {"gray", "slow-cpu"}, {"gray", "flaky-requests"}, {"dns", "not-found"}};
  std::set<std::string> kinds;
  for (const FaultTraits& kind : fault_table()) {
    // To replace a pod takes longer than a whole round of a search.
    if (!kind.is_only_for_pods()) kinds.emplace(kind.name);
  }
  if (!declared.has_members || base.system.is_attached) kinds.erase("members");
  for (const auto& [name, target] : declared.own_faults) {
    kinds.insert(name);
    if (!target.empty() || fault_traits(name).shares_its_name()) random.own_targets[name] = target;
  }
  std::vector<std::string> impossible;
  for (const std::string& kind : kinds) {
    bool applies = false;
    bool works = false;
    for (const FaultRequest& request : at_roles(requests_of(kind, random, base), base)) {
      FaultEvent event{Duration(), seconds(1), request};
      event.round = 1;
      const Job job{0, true, base, {{{event}}}};
      if (!check_plan(job.plan()).ok()) continue;
      applies = true;
      if (!scope.allows(job)) continue;
      works = true;
      scope.repertoire.requests.push_back(request);
    }
    if (applies && !works) impossible.push_back(kind);
  }
  if (!impossible.empty())
    setting.heading.notes.push_back(
        fmt::format("these faults cannot be injected here: {}", fmt::join(impossible, ", ")));
  if (!declared.stopping_faults.empty())
    setting.heading.notes.push_back(
        fmt::format("these faults need a plan: {}", fmt::join(declared.stopping_faults, ", ")));
}

/// Version 1 hashed this, so its searches go on in their folders.
std::uint64_t identity_of_load(Plan plan) {
  plan.time_limit = seconds(2);
  if (system_kind(plan).has_folder) plan.system.folder = "system";
  return stable_hash(print_plan(plan));
}

std::string description_in(const std::filesystem::path& folder) {
  std::error_code ignored;
  return folder / (std::filesystem::exists(folder / "system.yaml", ignored) ? "system.yaml" : "system.yml");
}

/// To accept a problem in `known` must not begin a new search. The identity begins with
/// system.yaml.
std::string without_search_key(const std::string& identity) {
  std::string kept;
  std::istringstream lines(identity);
  bool is_inside = false;
  for (std::string line; std::getline(lines, line);) {
    if (line.empty() || line == "\r" || line.starts_with('#')) continue;
    // The items of a list need no indentation.
    const bool goes_on = line.starts_with(' ') || line.starts_with("- ") || line.starts_with(']');
    is_inside = line.starts_with("search:") || line.starts_with("known:") || (is_inside && goes_on);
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
  if (!declared.known.empty()) return refuse_old_names(declared.known);
  const std::vector<campaign::PlanOptions> variants = variants_of(options, declared);
  if (variants.size() > kBasesMax)
    return invalid_argument(
        fmt::format("search.options and the workloads give {} combinations; allowed: {}. List fewer values",
                    variants.size(), kBasesMax));
  Setting setting;
  setting.heading.system = first->system->name(usual->plan);
  if (place.name != env::kDefaultPlace) setting.heading.flags = fmt::format(" --env {}", place.name);
  for (const std::string& flag : place.flags) setting.heading.flags += " " + shell_word(flag);
  for (const campaign::PlanOptions& variant : variants) {
    Result<campaign::MadePlan> made = campaign::make_plan(variant);
    if (!made.ok()) return made.error();
    if (plays_races(made->plan))
      return invalid_argument(
          "the search needs a load, and `requests` give none. Add `write` under `commands`, or run `ordeal "
          "races`");
    fit_load(variant, made->plan);
    made->plan = Job{0, true, made->plan, {}}.plan();
    made->plan.stop_at_violation = true;
    made->plan.name = "search";
    made->plan.seed.reset();
    Result<campaign::CampaignOptions> run = load_run(*made, place);
    if (!run.ok()) return run.error();
    run->watches_file_calls = support->file_calls.ok();
    setting.runs.push_back(*std::move(run));
    setting.scope.bases.push_back(made->plan);
    *identity += fmt::format("{}\n", identity_of_load(made->plan));
  }
  const bool is_copy = first->system->application() != nullptr;
  setting.scope.can_run = [support = *support,
                           check = is_copy ? nullptr : place.check_plan](const Plan& plan) {
    return !support.find_problem(plan) && (!check || check(plan).ok());
  };
  find_repertoire(declared, setting);
  if (!support->file_calls.ok())
    setting.heading.notes.push_back("no faults at file calls or sends, because " +
                                    support->file_calls.error().message);
  if (setting.scope.repertoire.requests.empty())
    return Error{ErrorCode::kUnsupported, "no fault can be injected here. Run `ordeal doctor`"};
  setting.scope.known = usual->plan.system.known;
  if (!options.concurrency && std::ranges::all_of(setting.scope.bases, load_may_rise))
    setting.scope.crowd = std::min(kCrowdMax, 6 * usual->plan.nodes);
  if (!options.rate && std::ranges::all_of(setting.scope.bases, load_may_rise))
    setting.scope.low_rate = kLowRate;
  setting.scope.may_be_patient = std::ranges::all_of(setting.scope.bases, load_may_rise);
  const auto cuts_writes = [](const FaultRequest& request) {
    return request.is(FaultShape::kPowerTorn) || request.is(FaultShape::kDiskShortWrite);
  };
  if (std::ranges::any_of(setting.scope.repertoire.requests, cuts_writes) && !has_own_workload(usual->plan) &&
      usual->plan.workload.value_size == 0)
    setting.scope.value_size = kLongValueSize;
  setting.identity = *identity + std::string(place.name);
  return setting;
}

}  // namespace ordeal::search
