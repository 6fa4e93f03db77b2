#include "tools/cli/list_command.h"

#include "checkers/driver/models.h"
#include "checkers/formats/formats.h"
#include "checkers/formats/output_formats.h"
#include "common/check.h"
#include "common/node_event.h"
#include "controller/campaign/exit_code.h"
#include "controller/campaign/shipped_files.h"
#include "controller/systems/builtin/builtin_system.h"
#include "nemesis/faults/catalog.h"
#include "nemesis/faults/traits.h"
#include "node/protocols/catalog.h"
#include "tools/cli/commands.h"
#include "tools/cli/numbers.h"
#include "workloads/catalog.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <map>

namespace ordeal::cli {
namespace {

template <class Info>
std::string table(const std::vector<Info>& infos) {
  std::string text;
  for (const Info& info : infos) text += fmt::format("{:<18} {}\n", info.name, info.text);
  return text;
}

std::string bugs() {
  std::string text =
      "Planted bugs are off by default. Switch one on with --plant ID, or with `plants` in a plan.\n\n";
  for (const Plant& plant : env::all_plants()) {
    text += fmt::format("{:<4} {}: {}\n", plant.id, plant.protocol, plant.text);
    text += fmt::format("       trigger:   {}\n       caught by: {}\n       origin:    {}\n", plant.needs,
                        plant.caught_by, plant.origin);
  }
  return text;
}

std::string_view runs_words(FaultRuns runs) {
  switch (runs) {
    case FaultRuns::kEverywhere:
      return "everywhere";
    case FaultRuns::kInSimulator:
      return "in the simulator";
    case FaultRuns::kOnRealNodes:
    case FaultRuns::kOnPods:
      return "on real nodes";
    case FaultRuns::kNowhere:
      break;
  }
  return "nowhere";
}

/// A line with the shapes that run only `where`, unless that is true of the whole kind.
std::string limited_shapes(const FaultTraits& fault, FaultRuns where) {
  std::vector<std::string_view> names;
  for (const ShapeTraits& shape : fault.shapes) {
    if (shape.runs == where) names.push_back(shape.name);
  }
  if (names.empty() || names.size() == fault.shapes.size()) return "";
  return fmt::format("{:<31} only {}: {}\n", "", runs_words(where), fmt::join(names, ", "));
}

std::string faults() {
  std::string text =
      "Kinds of faults, where they run, and their shapes. See docs/reference/faults.md.\n"
      "On real nodes, partition and packets also take `to`: an address, a host, service/NAME or clients.\n"
      "On real nodes, a partition with `reject: true` refuses packets instead of dropping them.\n\n";
  for (const FaultTraits& fault : fault_table()) {
    text += fmt::format("{:<12} {:<18} {}\n", fault.name, runs_words(fault.shapes.front().runs),
                        fmt::join(find_fault(fault.name)->shapes(), ", "));
    text += limited_shapes(fault, FaultRuns::kOnRealNodes) + limited_shapes(fault, FaultRuns::kInSimulator);
  }
  return text;
}

std::string protocols() {
  std::string text;
  for (const ProtocolRow* row : protocol_rows()) {
    text += fmt::format("{:<18} {}{}\n", row->name, row->example ? "an example: " : "", row->text);
    text += fmt::format("{:<18} guarantee: {}\n", "", row->promise);
    text += fmt::format("{:<18} default workload: {}, checked by {}\n", "", row->workload, row->model);
    for (const CoreSetting& setting : row->settings)
      text += fmt::format("{:<18} --{}: {}\n{:<22} default: {}; allowed: {}\n", "", setting.name,
                          setting.help, "", setting.usual, allowed_values(setting));
  }
  return text;
}

std::string node_events() {
  std::string text =
      "Events that can trigger a fault, and where they work. See `when` in docs/formats/plan.md.\n\n";
  for (const NodeEventTraits& kind : node_event_kinds())
    text += fmt::format("{:<20} {}\n", kind.name,
                        is_held_call(kind.kind) ? "on real nodes"
                        : kind.on_real_nodes    ? "everywhere"
                                                : "in the simulator");
  std::map<std::string_view, std::vector<std::string_view>> protocols_of;
  for (const ProtocolRow* protocol : protocol_rows()) {
    for (const CoveragePoint& point : protocol->coverage) protocols_of[point.event].push_back(protocol->name);
  }
  for (const auto& [event, protocols] : protocols_of)
    text += fmt::format("{:<20} in the simulator, with {}\n", event, fmt::join(protocols, " or "));
  return text;
}

std::string workloads() {
  std::string text;
  for (const WorkloadKind* kind : workload_kinds()) {
    text += fmt::format("{:<18} {}\n", kind->name, kind->text);
    text += fmt::format("{:<18} operations: {}\n", "", kind->asks);
  }
  return text;
}

struct ListTopic {
  std::string_view text;
  std::string (*print)();
};

const std::map<std::string, ListTopic>& topic_table() {
  static const std::map<std::string, ListTopic> all = {
      {"bugs", {"Planted bugs of the built-in protocols, for --plant", bugs}},
      {"events", {"Events of a node that can trigger a fault in a plan", node_events}},
      {"faults", {"Kinds of faults and their shapes, for --nemesis and plans", faults}},
      {"formats", {"History formats that Ordeal reads, for --format", [] { return table(list_formats()); }}},
      {"models", {"Consistency models, for --model", [] { return table(list_models()); }}},
      {"output-formats",
       {"History formats that Ordeal writes, for `ordeal convert --to`",
        [] { return table(list_output_formats()); }}},
      {"plans", {"Included plans, for --plan", campaign::shipped_plans_text}},
      {"protocols", {"Built-in protocols and their settings, for --protocol", protocols}},
      {"systems", {"Included external systems, for --system", campaign::shipped_systems_text}},
      {"workloads", {"Workloads and their operations, for --workload", workloads}},
  };
  return all;
}

std::string topics_text() {
  std::string text = "Run `ordeal list TOPIC` with one of these topics.\n\n";
  for (const auto& [name, topic] : topic_table()) text += fmt::format("{:<18} {}\n", name, topic.text);
  return text;
}

}  // namespace

std::vector<std::string> list_topics() {
  std::vector<std::string> topics;
  for (const auto& [name, topic] : topic_table()) topics.push_back(name);
  return topics;
}

std::string list_text(const std::string& topic) {
  const auto it = topic_table().find(topic);
  ORDEAL_CHECK(it != topic_table().end());
  return campaign::with_manual_paths(it->second.print());
}

void add_list_command(CLI::App& app, std::function<int()>& chosen) {
  CLI::App& command = *app.add_subcommand("list", "List the available faults, models, workloads and more.");
  const auto topic = std::make_shared<std::string>();
  command.add_option("topic", *topic, "List the entries of this topic. Default: list the topics.")
      ->check(one_of(list_topics()));
  command.footer(fmt::format("Topics: {}", fmt::join(list_topics(), ", ")));
  command.callback([topic, &chosen] {
    chosen = [topic] {
      fmt::print("{}", topic->empty() ? topics_text() : list_text(*topic));
      return kExitValid;
    };
  });
}

}  // namespace ordeal::cli
