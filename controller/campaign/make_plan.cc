#include "controller/campaign/make_plan.h"

#include "common/user_text.h"
#include "common/yaml/document.h"
#include "controller/campaign/shipped_files.h"
#include "controller/cli/numbers.h"
#include "controller/plan/expectations.h"
#include "controller/plan/plan_rules.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/store/store.h"
#include "controller/systems/external/system_folder.h"
#include "controller/systems/external/system_plan.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <sstream>

namespace ordeal::cli {
namespace {

/// Until its description is read, which may say another number.
constexpr std::uint32_t kSystemNodes = 3;

Result<std::string> read_text(const std::string& path) {
  if (std::error_code ignored; std::filesystem::is_directory(path, ignored))
    return Error{ErrorCode::kNotFound, fmt::format("cannot read plan {}: it is a directory", path)};
  Result<std::string> text = os::read_file(path, YamlLimits().bytes, os::Pipes::kWait);
  if (text.ok()) return text;
  if (!text.error().message.starts_with("cannot read"))
    return invalid_argument("plan " + text.error().message);
  std::string message = text.error().message;  // "cannot read PATH: REASON"
  return Error{ErrorCode::kNotFound, message.insert(std::string_view("cannot read").size(), " plan")};
}

std::vector<std::string> split_commas(const std::string& text) {
  std::vector<std::string> parts;
  std::istringstream stream(text);
  for (std::string part; std::getline(stream >> std::ws, part, ',');) parts.push_back(part);
  return parts;
}

/// --nemesis none, or a list of kinds that replaces the plan's random ones.
void choose_nemesis(const std::string& text, Plan& plan) {
  plan.fault_events.clear();
  plan.standing_faults.clear();
  if (text == "none") {
    plan.random_faults.reset();
    return;
  }
  if (!plan.random_faults) plan.random_faults = default_plan().random_faults;
  plan.random_faults->kinds = split_commas(text);
}

Status choose_fencing(const PlanOptions& options, Plan& plan) {
  if (!options.fencing) return {};
  const auto* const name = std::find(kFencingNames.begin(), kFencingNames.end(), *options.fencing);
  if (name == kFencingNames.end())
    return invalid_argument(fmt::format(
        "--fencing is '{}'; allowed: {}{}", terminal_text(*options.fencing), fmt::join(kFencingNames, ", "),
        did_you_mean(*options.fencing, {kFencingNames.begin(), kFencingNames.end()})));
  plan.lock.fencing = static_cast<Fencing>(name - kFencingNames.begin());
  return {};
}

/// Each client of a closed loop needs room on some key, and there is no flag for the number of keys.
void adapt_keys(const PlanOptions& options, const std::string& given, Plan& plan) {
  if (!options.concurrency || (!given.empty() && plan_says(given, "workload.keys"))) return;
  const std::optional<PlanProblem> problem = find_problem(plan);
  const std::uint32_t per_key = plan.workload.concurrency_per_key;
  if (!problem || problem->path != "load.concurrency" || per_key == 0) return;
  plan.workload.keys = std::max(plan.workload.keys, (plan.load.concurrency + per_key - 1) / per_key);
}

/// Expectations that nobody wrote follow the flags: a shorter load owes less.
void adapt_expectations(const PlanOptions& options, const std::string& given, Plan& plan) {
  const auto written = [&](std::string_view path) { return !given.empty() && plan_says(given, path); };
  const Plan usual = given.empty() ? default_plan() : Plan();
  // How fast a system of another maker is, nobody here knows.
  const std::uint64_t most =
      system_kind(plan).has_known_speed ? usual.expect_operations : Plan().expect_operations;
  if (!written("expect.operations")) plan.expect_operations = operations_expected(plan, most);
  if (given.empty()) {
    plan.expect_faults = random_faults_expected(plan, usual.expect_faults);
  } else if (options.nemesis || !written("expect.faults")) {
    plan.expect_faults = faults_expected(plan);  // Those of the file are not asked for any more.
  }
}

/// A folder that a plan names is found from the plan's own, or it is one that comes with Ordeal.
std::string folder_in_plan(const std::string& named, const std::string& plan_file) {
  namespace fs = std::filesystem;
  const fs::path beside = fs::path(plan_file).parent_path() / named;
  return env::find_system_file(beside) ? beside.string() : find_system(named);
}

/// A plan's name has stricter rules than a folder's.
std::string plan_name_of_folder(const std::string& folder) {
  constexpr std::size_t kNameBytesMax = 64;
  std::string safe = report::directory_name(std::filesystem::path(folder).filename().string());
  safe.erase(0, safe.find_first_not_of("-."));
  return safe.empty() ? "system" : safe.substr(0, kNameBytesMax);
}

/// --system and --set, or what the plan says; the folder becomes absolute, since the run works elsewhere.
Status choose_system(const PlanOptions& options, Plan& plan) {
  if (!options.system.empty()) {
    plan.system = {options.system, {}};
  } else if (system_kind(plan).has_folder) {
    plan.system.folder = folder_in_plan(plan.system.folder, options.plan_file);
  }
  for (const std::string& setting : options.settings) {
    const std::size_t sign = setting.find('=');
    if (!system_kind(plan).has_folder)
      return Error{ErrorCode::kInvalidArgument,
                   "--set changes an option of an external system. Add --system, or remove --set"};
    if (sign == std::string::npos || sign == 0)
      return Error{ErrorCode::kInvalidArgument, fmt::format("--set {}: write NAME=VALUE", setting)};
    plan.system.options[setting.substr(0, sign)] = setting.substr(sign + 1);
  }
  if (!system_kind(plan).has_folder) return {};
  const std::filesystem::path folder = std::filesystem::absolute(plan.system.folder) / "";
  plan.system.folder = folder.lexically_normal().parent_path().string();
  if (options.plan_file.empty()) {
    plan.name = plan_name_of_folder(plan.system.folder);
    plan.nodes = kSystemNodes;
  }
  return {};
}

void add_load_options(CLI::App& command, PlanOptions& options) {
  command
      .add_option("--concurrency", options.concurrency,
                  "Run N clients. The number of keys grows to fit them, unless the plan sets workload.keys. "
                  "Default: 20.")
      ->check(whole_number(0, UINT32_MAX));
  command
      .add_option("--rate", options.rate,
                  "Send N operations per second across all clients. 0 means no limit. Default: 500.")
      ->check(whole_number(0, UINT32_MAX));
  command.add_flag("--open-loop", options.open_loop,
                   "Start operations as Poisson arrivals at --rate, without waiting for earlier ones. "
                   "Latency counts from the intended start.");
  command
      .add_option("--time-limit", options.time_limit,
                  "Run the load for this long, such as 90s or 5m. A bare number means seconds. Default: 60s.")
      ->type_name("TIME");
}

}  // namespace

void add_plan_options(CLI::App& command, PlanOptions& options) {
  command
      .add_option("--plan", options.plan_file,
                  "Use this plan file, or an included plan such as partition or plants/R5. See `ordeal list "
                  "plans`. Other flags override the plan.")
      ->type_name("PLAN")
      ->transform(find_plan);
  command
      .add_option("--name", options.name,
                  "Name the run and its folder in the store. Default: the plan's name.")
      ->type_name("NAME");
  command
      .add_option(
          "--protocol", options.protocol,
          fmt::format("Test this built-in protocol: {}. Default: {}.", protocol_names(), Plan().protocol))
      ->type_name("NAME");
  command
      .add_option("--system", options.system,
                  "Test an external system with `ordeal run`. Give a folder with a system.yaml, or an "
                  "included system such as etcd. See `ordeal list systems`.")
      ->type_name("SYSTEM")
      ->transform(find_system);
  command
      .add_option("--set", options.settings,
                  "Set an option of the external system, such as reads=serializable. May be repeated.")
      ->type_name("KEY=VALUE");
  command
      .add_option("--nodes", options.nodes,
                  "Start N nodes, from 1 to 25. Default: 5, or the external system's own number.")
      ->check(whole_number(0, UINT32_MAX));
  add_load_options(command, options);
  command.add_flag("--stop-at-violation", options.stop_at_violation, "End the load at the first violation.");
  command
      .add_option("--seed", options.seed,
                  "Seed all random choices. Default: a random seed, which is printed.")
      ->check(whole_number(0));
  command
      .add_option("--workload", options.workload,
                  "Run this workload. See `ordeal list workloads`. Default: register, or the protocol's own "
                  "workload.")
      ->type_name("NAME");
  command
      .add_option(
          "--fencing", options.fencing,
          "Choose the fencing tokens of the lock workload: none, naive or majority. Default: majority.")
      ->type_name("MODE");
  command
      .add_option("--nemesis", options.nemesis,
                  "Replace the plan's faults with random faults of these comma-separated kinds, or with "
                  "none. See `ordeal list faults`. Default: partition,kill,pause.")
      ->type_name("KINDS");
  command
      .add_option("--plant", options.plants,
                  "Switch on a planted bug, such as R5. See `ordeal list bugs`. May be repeated. The value "
                  "none switches off the plan's bugs.")
      ->type_name("ID");
}

Result<MadePlan> make_plan(const PlanOptions& options) {
  MadePlan made{.plan = default_plan(), .given = {}};
  Plan& plan = made.plan;
  const ProtocolRow* protocol = options.protocol ? find_protocol(*options.protocol) : nullptr;
  if (protocol != nullptr) plan = default_plan_of(*protocol);
  if (!options.plan_file.empty()) {
    Result<std::string> text = read_text(options.plan_file);
    if (!text.ok()) return text.error();
    Result<Plan> parsed = parse_plan(*text, options.plan_file);
    // The plan may name faults or a workload that only this system declares.
    if (!parsed.ok() && !options.system.empty())
      parsed = parse_plan_for(*text, options.plan_file, options.system);
    if (!parsed.ok()) return parsed.error();
    plan = *std::move(parsed);
    made.given = *std::move(text);
  }
  if (Status status = choose_system(options, plan); !status.ok()) return status.error();
  const Result<std::string> system_plan = env::apply_system_plan(made.given, options.nodes.value_or(0), plan);
  if (!system_plan.ok()) return system_plan.error();
  if (options.name) plan.name = *options.name;
  if (options.protocol) plan.protocol = *options.protocol;
  if (options.nodes) plan.nodes = *options.nodes;
  if (options.concurrency) plan.load.concurrency = *options.concurrency;
  if (options.rate) plan.load.rate = *options.rate;
  if (options.open_loop) plan.load.open = true;
  if (options.stop_at_violation) plan.stop_at_violation = true;
  if (options.workload) plan.workload.name = *options.workload;
  if (Status status = choose_fencing(options, plan); !status.ok()) return status.error();
  if (options.seed) plan.seed = *options.seed;
  if (options.nemesis) choose_nemesis(*options.nemesis, plan);
  const auto none = std::find(options.plants.begin(), options.plants.end(), "none");
  if (none != options.plants.end() && options.plants.size() > 1)
    return Error{ErrorCode::kInvalidArgument,
                 "--plant none cannot be combined with another --plant. Remove one of them"};
  if (none != options.plants.end()) {
    plan.plants.clear();
  } else if (!options.plants.empty()) {
    plan.plants = options.plants;
  }
  if (options.time_limit) {
    const Result<Duration> limit = parse_time_limit(*options.time_limit);
    if (!limit.ok()) return Error{limit.error().code, "--time-limit: " + limit.error().message};
    plan.time_limit = *limit;
  }
  adapt_expectations(options, made.given.empty() ? *system_plan : made.given, plan);
  adapt_keys(options, made.given, plan);
  if (Status status = check_plan(plan); !status.ok()) return status.error();
  return made;
}

}  // namespace ordeal::cli
