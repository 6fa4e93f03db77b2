#include "controller/plan/maelstrom_rules.h"

#include "common/user_text.h"
#include "controller/plan/common_rules.h"
#include "controller/plan/system_kind.h"
#include "workloads/catalog.h"
#include "workloads/maelstrom_checks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

namespace ordeal {
namespace maelstrom_rules {
namespace {

/// A single value counts as a list of one. Anything else becomes a text that no rule accepts.
void read_texts(OptionReader& reader, std::string_view name, std::vector<std::string>& into) {
  Value value;
  reader.value(name, value);
  if (value.is_nil()) return;
  into.clear();
  for (const Value& item : value.as_list() != nullptr ? *value.as_list() : Value::List(1, value))
    into.push_back(item.as_string() != nullptr ? *item.as_string() : std::string(1, '\0'));
}

std::string print_texts(const std::vector<std::string>& texts) {
  std::vector<std::string> quoted(texts.size());
  std::transform(texts.begin(), texts.end(), quoted.begin(), quoted_yaml);
  return fmt::format("[{}]", fmt::join(quoted, ", "));
}

/// Negative if it is not a number.
double read_fraction(const std::string& text) {
  if (text == "total") return 1;
  double fraction = -1;
  const char* end = text.data() + text.size();
  return std::from_chars(text.data(), end, fraction).ptr == end ? fraction : -1;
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

void read_maelstrom_section(OptionReader& reader, Plan& plan) {
  using namespace maelstrom_rules;
  MaelstromPlan& section = plan.maelstrom.emplace();
  reader.text("bin", section.bin);
  read_texts(reader, "args", section.args);
  plan.workload.name = "lin-kv";
  reader.text("workload", plan.workload.name);
  read_texts(reader, "node_names", section.node_names);
  reader.duration("rate_per", plan.load.per);
  reader.text("topology", section.topology);
  reader.duration("latency", section.latency);
  reader.text("latency_dist", section.latency_dist);
  reader.duration("init_timeout", section.init_timeout);
  reader.duration("final_wait", section.final_wait);
  read_texts(reader, "consistency_models", section.workload.consistency_models);
  reader.integer("key_count", section.workload.key_count);
  reader.integer("max_txn_length", section.workload.max_txn_length);
  reader.integer("max_writes_per_key", section.workload.max_writes_per_key);
  std::string availability = "0";
  reader.text("availability", availability);
  section.workload.availability = read_fraction(availability);
  reader.choice("strict", section.workload.strict, "true", "false");
  reader.integer("max_msgs_per_op", section.max_msgs_per_op);
  reader.duration("max_median_latency", section.max_median_latency);
  reader.duration("max_latency", section.max_latency);
  reader.choice("log_stderr", section.log_stderr, "true", "false");
  reader.choice("log_net_send", section.log_net_send, "true", "false");
  reader.choice("log_net_recv", section.log_net_recv, "true", "false");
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
      unless(std::ranges::all_of(section.args, is_text), "maelstrom.args", "must be a list of single values"),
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
