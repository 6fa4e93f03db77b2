#include "controller/plan/maelstrom_rules.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/plan/common_rules.h"
#include "controller/plan/system_kind.h"
#include "workloads/catalog.h"
#include "workloads/maelstrom_checks.h"
#include "workloads/options.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal {
namespace maelstrom_rules {
namespace {

std::string print_texts(const std::vector<std::string>& texts) {
  std::vector<std::string> quoted(texts.size());
  std::transform(texts.begin(), texts.end(), quoted.begin(), quoted_yaml);
  return fmt::format("[{}]", fmt::join(quoted, ", "));
}

/// Negative if it is not a number.
double read_fraction(const YamlNode& node, const std::string& path) {
  const std::string& text = yaml::read_text(node, path);
  return text == "total" ? 1 : to_number<double>(text).value_or(-1);
}

/// A name is also the name of a file, and stands unescaped in messages.
bool is_node_name(const std::string& name) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-";
  const bool of_client =
      name.starts_with('c') && name.find_first_not_of("0123456789", 1) == std::string::npos;
  const bool of_service = name.ends_with("-kv") || name == "lin-tso";
  return !name.empty() && name.size() <= 32 && name.find_first_not_of(kAllowed) == std::string::npos &&
         !of_client && !of_service;
}

Problem check_names(const Plan& plan) {
  const std::vector<std::string>& names = plan.maelstrom->node_names;
  for (const std::string& name : names) {
    if (is_node_name(name) && std::ranges::count(names, name) == 1) continue;
    return PlanProblem{
        "maelstrom.node_names",
        fmt::format("has '{}'. Names must differ from each other and from those of clients and "
                    "services, and consist of up to 32 letters, digits, _ and -",
                    terminal_text(name))};
  }
  return unless(names.empty() || names.size() == plan.nodes, "maelstrom.node_names",
                fmt::format("has {} names for {} nodes", names.size(), plan.nodes));
}

Problem check_models(const std::vector<std::string>& models) {
  const std::vector<std::string_view> known = maelstrom_model_names();
  for (const std::string& model : models) {
    if (Problem problem = check_name_known("maelstrom.consistency_models", model, known)) return problem;
  }
  return unless(!models.empty(), "maelstrom.consistency_models", "is empty");
}

/// In Maelstrom's order, which for a grid is below, above, right, left.
std::vector<std::size_t> neighbours_of(std::string_view topology, std::size_t node, std::size_t nodes) {
  std::vector<std::size_t> all;
  const auto add = [&](bool exists, std::size_t other) {
    if (exists && other < nodes) all.push_back(other);
  };
  if (topology == "total") {
    for (std::size_t other = 0; other < nodes; ++other) add(other != node, other);
  } else if (topology == "grid") {
    std::size_t side = 1;
    while (side * side < nodes) ++side;
    add(true, node + side);
    add(node >= side, node - side);
    add((node + 1) % side != 0, node + 1);
    add(node % side != 0, node - 1);
  } else {
    const std::size_t branches = topology == "line"   ? 1
                                 : topology == "tree" ? 2
                                                      : static_cast<std::size_t>(topology.back() - '0');
    add(node > 0, (node - 1) / branches);
    for (std::size_t child = 1; child <= branches; ++child) add(true, node * branches + child);
  }
  return all;
}

}  // namespace
}  // namespace maelstrom_rules

bool is_maelstrom_workload(std::string_view name) {
  return std::ranges::count(maelstrom_workload_names(), name) > 0;
}

bool may_be_own_workload(std::string_view name) {
  return is_declarable_name(name) && !is_maelstrom_workload(name) && find_workload(name) == nullptr;
}

std::vector<yaml::Field> maelstrom_fields(Plan& plan) {
  using namespace yaml;
  MaelstromPlan& section = plan.maelstrom.emplace();
  plan.workload.name = "lin-kv";
  return {text_field("bin", section.bin),
          texts_field("args", section.args),
          text_field("workload", plan.workload.name),
          texts_field("node_names", section.node_names),
          duration_field("rate_per", plan.load.per),
          text_field("topology", section.topology),
          duration_field("latency", section.latency),
          text_field("latency_dist", section.latency_dist),
          duration_field("init_timeout", section.init_timeout),
          duration_field("final_wait", section.final_wait),
          texts_field("consistency_models", section.workload.consistency_models),
          integer_field("key_count", section.workload.key_count),
          integer_field("max_txn_length", section.workload.max_txn_length),
          integer_field("max_writes_per_key", section.workload.max_writes_per_key),
          value_field("availability", section.workload.availability, maelstrom_rules::read_fraction),
          boolean_field("strict", section.workload.strict),
          integer_field("max_msgs_per_op", section.max_msgs_per_op),
          duration_field("max_median_latency", section.max_median_latency),
          duration_field("max_latency", section.max_latency),
          boolean_field("log_stderr", section.log_stderr),
          boolean_field("log_net_send", section.log_net_send),
          boolean_field("log_net_recv", section.log_net_recv)};
}

std::string print_maelstrom_section(const Plan& plan) {
  using maelstrom_rules::print_texts;
  const MaelstromPlan& section = *plan.maelstrom;
  std::string out = "maelstrom:\n";
  const auto add = [&](std::string_view key, const auto& value) {
    out += fmt::format("  {}: {}\n", key, value);
  };
  add("bin", quoted_yaml(section.bin));
  add("args", print_texts(section.args));
  add("workload", plan.workload.name);
  add("node_names", print_texts(section.node_names));
  add("rate_per", print_duration(plan.load.per));
  add("topology", section.topology);
  add("latency", print_duration(section.latency));
  add("latency_dist", section.latency_dist);
  add("init_timeout", print_duration(section.init_timeout));
  add("final_wait", print_duration(section.final_wait));
  add("consistency_models", print_texts(section.workload.consistency_models));
  add("key_count", section.workload.key_count);
  add("max_txn_length", section.workload.max_txn_length);
  add("max_writes_per_key", section.workload.max_writes_per_key);
  add("availability", section.workload.availability);
  add("strict", section.workload.strict);
  add("max_msgs_per_op", section.max_msgs_per_op);
  add("max_median_latency", print_duration(section.max_median_latency));
  add("max_latency", print_duration(section.max_latency));
  add("log_stderr", section.log_stderr);
  add("log_net_send", section.log_net_send);
  add("log_net_recv", section.log_net_recv);
  return out;
}

std::optional<PlanProblem> find_problem_of_maelstrom(const Plan& plan) {
  using namespace maelstrom_rules;
  const MaelstromPlan& section = *plan.maelstrom;
  const MaelstromWorkloadOptions& workload = section.workload;
  const auto is_text = [](const std::string& arg) { return arg.find('\0') == std::string::npos; };
  const bool marks_latency = section.max_median_latency != Duration() || section.max_latency != Duration();
  return first_problem({
      unless(!section.bin.empty(), "maelstrom.bin", "is missing. It names the program that runs a node"),
      unless(std::ranges::all_of(section.args, is_text), "maelstrom.args",
             "has a zero byte, which no argument can hold"),
      may_be_own_workload(plan.workload.name) || plan.workload.name == kNoWorkload
          ? Problem()
          : check_name_known("maelstrom.workload", plan.workload.name, maelstrom_workload_names()),
      check_name_known("maelstrom.topology", section.topology,
                       {"grid", "line", "total", "tree", "tree2", "tree3", "tree4"}),
      check_name_known("maelstrom.latency_dist", section.latency_dist,
                       {"constant", "uniform", "exponential"}),
      check_names(plan),
      check_models(workload.consistency_models),
      check_range("maelstrom.rate_per", plan.load.per, seconds(1), seconds(1000)),
      check_range("maelstrom.latency", section.latency, Duration(), seconds(60)),
      check_range("maelstrom.init_timeout", section.init_timeout, milliseconds(100), seconds(20)),
      check_range("maelstrom.final_wait", section.final_wait, Duration(), seconds(3600)),
      check_range("maelstrom.key_count", workload.key_count, 1, 10'000),
      check_range("maelstrom.max_txn_length", workload.max_txn_length, 1, 1000),
      check_range("maelstrom.max_writes_per_key", workload.max_writes_per_key, 1, 1'000'000'000),
      unless(workload.availability >= 0 && workload.availability <= 1, "maelstrom.availability",
             "must be total or a number from 0 to 1"),
      unless(!marks_latency || plan.workload.name == "broadcast" || plan.workload.name == "g-set",
             "maelstrom.max_latency", "applies only to the workloads broadcast and g-set"),
      unless(plan.system == SystemPlan(), "system", "cannot be combined with the section maelstrom"),
      unless(!plan.client.policy.is_used() && !plan.client.retry && plan.client.sticky, "client",
             "may set only operation_timeout for Maelstrom nodes"),
  });
}

std::optional<PlanProblem> find_problem_in_real_time(const Plan& plan) {
  if (plan.load.open) return PlanProblem{"load.mode", "must be closed for Maelstrom nodes in real time"};
  return check_name_known("maelstrom.workload", plan.workload.name, maelstrom_workload_names());
}

std::vector<std::string> maelstrom_node_ids(const Plan& plan) {
  std::vector<std::string> names = plan.maelstrom->node_names;
  while (names.size() < plan.nodes) names.push_back(fmt::format("n{}", names.size()));
  return names;
}

std::vector<std::string> maelstrom_node_names(const Plan& plan) {
  std::vector<std::string> names(plan.nodes);
  std::vector<std::string> others;
  for (std::string& name : maelstrom_node_ids(plan)) {
    const std::uint32_t number = parse_node_name(name).value();
    (number >= 1 && number <= plan.nodes ? names[number - 1] : others.emplace_back()) = std::move(name);
  }
  for (std::string& name : others) *std::ranges::find(names, std::string()) = std::move(name);
  return names;
}

NodeId maelstrom_node(const Plan& plan, std::size_t position) {
  const std::vector<std::string> names = maelstrom_node_names(plan);
  const auto found = std::ranges::find(names, maelstrom_node_ids(plan).at(position));
  return NodeId(static_cast<std::uint32_t>(found - names.begin()) + 1);
}

Value maelstrom_topology(const Plan& plan) {
  const std::vector<std::string> names = maelstrom_node_ids(plan);
  Value::Map topology;
  for (std::size_t i = 0; i < names.size(); ++i) {
    Value::List neighbours;
    for (const std::size_t other : maelstrom_rules::neighbours_of(plan.maelstrom->topology, i, names.size()))
      neighbours.emplace_back(names[other]);
    topology[names[i]] = std::move(neighbours);
  }
  return topology;
}

std::string maelstrom_client_name(const Plan& plan, ProcessId process) {
  return fmt::format("c{}", plan.nodes + process.value());
}

}  // namespace ordeal
