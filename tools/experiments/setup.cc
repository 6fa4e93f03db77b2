#include "tools/experiments/setup.h"

#include "common/duration.h"
#include "common/user_text.h"
#include "controller/plan/sim_section.h"
#include "controller/plan/system_kind.h"
#include "node/protocols/catalog.h"
#include "tools/experiments/words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>
#include <cstring>
#include <set>
#include <utility>

namespace ordeal::experiments {
namespace {

Tree written_plan(const Variant& variant) {
  return read_tree(variant.text, "").value();
}

Tree whole_plan(const Experiment& experiment, std::size_t number) {
  const Variant& variant = experiment.plans[number];
  Plan plan = variant.plan;
  const Tree written = written_plan(variant);
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  if (plan.maelstrom) {
    plan.maelstrom->bin = written.at("maelstrom").at("bin").text;
  } else if (system_kind(plan).has_folder) {
    const Tree& system = written.at("system");
    plan.system.folder = system.is_map() ? system.at("folder").text : system.text;
  } else if (protocol != nullptr) {
    for (const CoreSetting& setting : protocol->settings) {
      if (!setting.usual.empty()) plan.node_flags.emplace(setting.name, setting.usual);
    }
  }
  const bool is_built_in = !plan.maelstrom && !system_kind(plan).has_folder;
  const std::string sim =
      is_built_in && experiment.simulated_rounds > 0 ? print_sim_section(std::exchange(plan.sim, {})) : "";
  Tree whole = read_tree(print_plan(plan) + sim, "").value();
  const bool has_no_clients = whole.at("maelstrom").at("workload").text == "none";
  std::erase_if(whole.items, [&](const Tree& part) {
    return part.key == "name" || part.key == "stop_at_violation" ||
           (!part.is_scalar() && part.items.empty()) || (part.key == "protocol" && !is_built_in) ||
           (has_no_clients && (part.key == "load" || part.key == "client"));
  });
  return whole;
}

/// On one line.
std::string flow_yaml(const Tree& tree) {
  if (tree.is_null()) return "~";
  const auto is_plain = [](unsigned char c) { return std::isalnum(c) != 0 || std::strchr("-=./_", c); };
  if (tree.is_scalar())
    return tree.plain || (!tree.text.empty() && std::ranges::all_of(tree.text, is_plain))
               ? tree.text
               : fmt::format("{:?}", tree.text);
  std::vector<std::string> parts;
  parts.reserve(tree.items.size());
  for (const Tree& item : tree.items)
    parts.push_back((tree.is_map() ? item.key + ": " : "") + flow_yaml(item));
  return fmt::format("{}{}{}", tree.is_map() ? '{' : '[', fmt::join(parts, ", "), tree.is_map() ? '}' : ']');
}

/// Adds the changes, as an experiment file writes them, that turn `from` into `to`.
void add_changes(const Tree& from, const Tree& to, const std::string& path,
                 std::vector<std::string>& changes) {
  const auto below = [&](const std::string& key) { return path.empty() ? key : path + "." + key; };
  if (from.is_map() && to.is_map()) {
    for (const Tree& item : to.items) add_changes(from.at(item.key), item, below(item.key), changes);
    for (const Tree& item : from.items) {
      if (to.find(item.key) == nullptr) changes.push_back(below(item.key) + ": ~");
    }
  } else if (from.is_list() && to.is_list() && from.items.size() == to.items.size()) {
    for (std::size_t i = 0; i < to.items.size(); ++i)
      add_changes(from.items[i], to.items[i], below(std::to_string(i)), changes);
  } else if (flow_yaml(from) != flow_yaml(to)) {
    changes.push_back(fmt::format("{}: {}", path, flow_yaml(to)));
  }
}

std::string other_plans(const Tree& first, const Experiment& experiment, std::string_view heading) {
  std::string lines;
  for (std::size_t plan = 0; plan < experiment.plans.size(); ++plan) {
    std::vector<std::string> changes;
    add_changes(first, whole_plan(experiment, plan), "", changes);
    if (changes.empty()) continue;
    const Trial& trial = *std::ranges::find_if(
        experiment.trials, [&](const Trial& each) { return each.plan == plan || each.baseline == plan; });
    const bool is_control = experiment.rules[trial.rule].control;
    const std::string cell = is_control ? "control" : experiment.cells[trial.cell].label();
    const std::string role = trial.plan == plan ? cell : cell.empty() ? "baseline" : cell + ", baseline";
    lines += fmt::format("#   {}{{{}}}\n", role.empty() ? "" : terminal_text(role, 200) + ": ",
                         fmt::join(changes, ", "));
  }
  return lines.empty() ? "" : fmt::format("# {}:\n{}", heading, lines);
}

/// As a check is written.
std::string measure_yaml(const Measure& measure) {
  const bool is_own = measure.kind->source == Source::kSamples;
  const std::string percentile = measure.percentile > 0 ? fmt::format("p{}", measure.percentile) : "";
  std::vector<std::string> nodes(measure.nodes.size());
  std::ranges::transform(measure.nodes, nodes.begin(), node_name);
  const auto list = [](const std::vector<std::string>& items) {
    return items.empty() ? "" : fmt::format("[{}]", fmt::join(items, ", "));
  };
  std::string text =
      fmt::format("{{measure: {}", is_own || percentile.empty() ? measure.kind->name : percentile);
  const auto add = [&](std::string_view key, const std::string& value) {
    if (!value.empty()) text += fmt::format(", {}: {}", key, terminal_text(value, 200));
  };
  add(is_own ? "name" : "counter", measure.counter);
  add("of", is_own ? measure.statistic + percentile : "");
  add("checker", measure.checker);
  add("f", list(measure.f));
  add("node", list(nodes));
  add("from", measure.from == Duration() ? "" : print_duration(measure.from));
  add("to", measure.to ? print_duration(*measure.to) : "");
  return text + "}";
}

/// Those that are not in `shown` yet.
std::string measure_lines(const Experiment& experiment, std::set<std::string>& shown) {
  std::string lines;
  for (const Rule& rule : experiment.rules) {
    if (shown.insert(rule.measure.key()).second)
      lines +=
          fmt::format("#   {}: {}\n", terminal_text(measure_words(rule), 200), measure_yaml(rule.measure));
  }
  return lines;
}

}  // namespace

std::string setup_text(const Experiment& experiment, const Experiment* rival) {
  const Tree first = whole_plan(experiment, 0);
  const std::string cell = experiment.cells[experiment.trials.front().cell].label();
  std::string text = cell.empty() ? "" : fmt::format("# The plan for {}:\n", terminal_text(cell, 200));
  for (const Tree& part : first.items) text += fmt::format("{}: {}\n", part.key, flow_yaml(part));
  text += other_plans(first, experiment, "The other plans change this");
  if (rival != nullptr) text += other_plans(first, *rival, "Those of the other setting change this");
  std::set<std::string> shown;
  text += "# What is measured:\n" + measure_lines(experiment, shown);
  return rival == nullptr ? text : text + measure_lines(*rival, shown);
}

std::string program_of(const Experiment& experiment) {
  return written_plan(experiment.plans.front()).at("maelstrom").at("bin").text;
}

}  // namespace ordeal::experiments
