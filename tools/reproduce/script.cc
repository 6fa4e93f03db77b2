#include "tools/reproduce/script.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/quantity.h"
#include "common/shell_word.h"
#include "common/text_parts.h"
#include "controller/report/encode.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/external/commands.h"
#include "controller/systems/external/included_clients.h"
#include "controller/systems/external/node_task.h"
#include "os/process.h"
#include "tools/reproduce/fault_commands.h"
#include "tools/reproduce/redactor.h"
#include "tools/reproduce/script_files.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::reproduce {
namespace {

/// The load goes on for this long after the violation or a stop, because the script's steps may be late.
constexpr Duration kLoadAfter = seconds(3);

std::vector<std::string> texts_of_list(const Value& list) {
  return detail_texts(Value::Map{{"list", list}}, "list");
}

std::string start_up_lines(const Value& task, const std::string& name, std::string_view when) {
  std::string text;
  for (const Value& step : detail_list(task, when))
    text += fmt::format("retry on_{} {}\n", name, report::command_words(texts_of_list(step)));
  return text;
}

std::string node_script(const Value& task, const std::string& name) {
  const std::string data = detail_text(task, "folder");
  const std::string user = shell_word(detail_text(task, "user"));
  const bool has_user = !detail_text(task, "user").empty();
  std::vector<std::string> environment = detail_texts(task, "environment");
  environment.insert(environment.begin(), {"env", "-C", data});
  std::string text = fmt::format(
      "\non_{0}() {{ inside {0} {1}{2} \"$@\"; }}\n", name,
      has_user ? fmt::format("setpriv --reuid {0} --regid \"$(id -g {0})\" --init-groups ", user) : "",
      report::command_words(environment));
  if (has_user) text += fmt::format("chown {} {}\n", user, data);
  for (const Value& file : detail_list(task, "files")) {
    const std::vector<std::string> parts = texts_of_list(file);
    text += fmt::format("write_file {} {} {} {}\n", name, shell_word(parts.at(0)),
                        parts.size() > 2 ? parts[2] : "644", shell_word(parts.at(1)));
  }
  text += fmt::format("{}start_{}() {{\n", start_up_lines(task, name, "before_first_start"), name);
  for (const Value& process : detail_list(task, "processes")) {
    std::vector<std::string> codes;
    for (const Value& code : detail_list(process, "restart")) codes.push_back(to_text(code));
    text += fmt::format("  serve {} '{}' \"$@\" {}\n", name, fmt::join(codes, " "),
                        report::command_words(detail_texts(process, "command")));
  }
  return text + fmt::format("}}\nstart_{}\n", name);
}

/// The check of script/symptoms.py that sees the run's violation. Empty: none does.
std::string symptom_of(const FailedRun& run) {
  const std::string anomaly = run.anomaly();
  const std::string& workload = run.info.workload;
  if (anomaly == "crashed") return "crash";
  if (anomaly == "recovery-too-long") return "outage";
  if (anomaly == "node-not-recovered" || anomaly == "kind-not-recovered") return "partial-outage";
  if (workload == "set" || workload == "list-append" || counts_marks(run.plan)) {
    if (anomaly == "duplicated" || anomaly == "duplicate-elements") return "duplicated";
    if (anomaly == "lost" || anomaly == "diverged" || run.verdict.headline.kind == "lost write")
      return "lost";
    if (anomaly == "stale") return "missing";
  }
  if (workload == "register" && anomaly == "non-linearizable") return "overwritten";
  if (workload == "counter" && anomaly == "out-of-bounds") return "miscounted";
  return workload == "unique-ids" && anomaly == "duplicated" ? "repeated-id" : "";
}

/// Of the first crash, as a shell reports it. Nil: it is not known.
Value crash_code(const FailedRun& run) {
  const Finding* finding = report::subject_of(run.verdict).finding;
  if (finding == nullptr || detail_list(finding->details, "crashes").empty()) return {};
  const std::string how = detail_text(detail_list(finding->details, "crashes").front(), "how");
  for (const std::string_view word : split_at(how, " ")) {
    if (const auto number = to_number<std::uint8_t>(word))
      return *number + (how.starts_with(os::kEndedBySignal) ? 128 : 0);
  }
  return {};
}

class ScriptWriter {
 public:
  explicit ScriptWriter(const Scenario& scenario)
      : scenario_(scenario),
        run_(scenario.run),
        system_(*scenario.system),
        faults_(report::faults_of(run_.history, /*with_restarts=*/true)),
        start_limit_(system_.start_timeout.value_or(std::max(seconds(60), run_.plan.expect_recovery))) {
    std::erase_if(faults_, [&](const report::FaultRecord& fault) {
      return !fault.began || fault.came_back || fault.asked > run_.shown_at() ||
             !run_.requests.contains(fault.id);
    });
  }

  Script write() && {
    script_.files = fixed_script_files();
    for (const auto& [path, text] : env::included_client_files(system_.included_client))
      script_.files["system/" + path] = text;
    script_.files["script/operations.jsonl"] = operations();
    script_.files["script/load.json"] = print_json(load_settings()) + "\n";
    const std::string steps = fault_steps();
    script_.files[kScriptFile] = fmt::format(
        "#!/usr/bin/env bash\n# Usage: sudo bash {} [--no-faults]\n"
        "# Exit codes: 10 the bug showed, 0 it did not, 125 the script cannot tell.\n"
        "source \"$(dirname \"$0\")/script/cluster.sh\" || exit 125\n{}\nstart_load\n{}\nfinish\n",
        kScriptFile, start_nodes(), steps);
    if (symptom_of(run_).empty())
      script_.limits.emplace("It has no check for this anomaly, so it only records the answers.");
    if (run_.info.environment == "vm")
      script_.limits.emplace("It cannot repeat the guest's order of threads.");
    if (!system_.image.empty() && run_.info.environment != "local")
      script_.limits.insert(
          fmt::format("It runs the programs of your machine, and not those of the image {}.", system_.image));
    script_.time_limit = (start_limit_ + run_.verdict.length + run_.plan.expect_recovery) * 5;
    return std::move(script_);
  }

 private:
  std::string operations() {
    std::string lines;
    for (const OperationRow& row : run_.history.operations()) {
      const Op op = run_.history.op(row.invoke);
      if (op.process == kNemesisProcess || op.time > run_.shown_at() + kLoadAfter) continue;
      const NodeId node = op.node == kNoNode && row.completed() ? run_.history.node(row.complete) : op.node;
      if (node == kNoNode) continue;
      Value::Map line{{"f", op.f}, {"key", op.key}, {"value", op.value}, {"node", node_name(node)}};
      serving_.insert(node_name(node));
      const bool is_baseline = row.completed() && run_.history.type(row.complete) == OpType::kOk &&
                               (faults_.empty() || op.time < faults_.front().asked);
      if (const Value ping = is_baseline ? ping_like(line) : Value(); !ping.is_nil())
        pings_.try_emplace(node, ping);
      line["at_ms"] = op.time.ms();
      lines += print_json(line) + "\n";
    }
    return lines;
  }

  /// An operation that shows whether a node serves, and that no check minds. Nil: there is none like it.
  [[nodiscard]] Value ping_like(Value::Map op) const {
    if (system_.commands) {
      op["value"] = Value();
    } else if (op["f"] == Value("txn")) {
      op["value"] = Value::List{Value(Value::List{"r", "ordeal-probe", Value()})};
    } else if (op["f"] != Value("read") && op["f"] != Value("generate") && op["f"] != Value("dequeue")) {
      return {};
    }
    return op;
  }

  [[nodiscard]] Value::Map client_settings() const {
    Words words = scenario_.words_of(NodeId(1));
    const auto filled = [&](const std::vector<std::string>& command) {
      const std::vector<std::string> all = fill_in_command(system_, command, words);
      return Value::List(all.begin(), all.end());
    };
    Value::Map commands;
    for (const SystemCommands own = system_.commands.value_or(SystemCommands());
         const auto& [name, line] : own.lines)
      commands[name] = filled(line);
    Value::Map environment;
    for (const SystemOption& option : system_.options) {
      if (!option.variable.empty()) environment[option.variable] = words[option.name];
    }
    if (!system_.client_password.empty())
      environment[env::kClientPasswordVariable] = fill_in(system_.client_password, words);
    const Result<bool> https = parse_boolean(words["https"]);
    return {{"client", system_.commands ? Value() : filled(system_.client)},
            {"commands", commands},
            {"environment", environment},
            {"url", fmt::format("{}://ADDRESS{}", https.ok() && *https ? "https" : "http",
                                words["port"].empty() ? "" : ":" + words["port"])}};
  }

  [[nodiscard]] Value load_settings() const {
    Value::Map nodes;
    for (const NodeWords& node : scenario_.nodes()) nodes[node.name] = node.host;
    Value::List pings;
    for (const auto& [node, ping] : pings_) pings.push_back(ping);
    Value::List set_up = {Value("setup")};
    if (system_.ready_check) set_up.emplace_back("ready");
    Value::Map settings = client_settings();
    settings.insert({{"nodes", nodes},
                     {"serving", Value::List(serving_.begin(), serving_.end())},
                     {"set_up", set_up},
                     {"pings", pings},
                     {"workload", run_.info.workload},
                     // The examiner had clients of its own.
                     {"clients", static_cast<std::int64_t>(run_.plan.load.concurrency) + run_.info.nodes},
                     {"has_leader", !run_.info.leaders.empty()},
                     {"timeout_ms", run_.plan.client.operation_timeout.ms()},
                     {"start_ms", start_limit_.ms()},
                     {"recovery_ms", run_.plan.expect_recovery.ms()},
                     {"symptom", symptom_of(run_)},
                     {"exit_code", crash_code(run_)}});
    return settings;
  }

  /// Nodes may change places only between faults, and only if the plan has not named them.
  [[nodiscard]] std::string follow_leader(const report::FaultRecord& fault) const {
    const auto pins_nodes = [&](const report::FaultRecord& other) {
      const std::string target = detail_text(run_.requests.at(other.id), "target");
      const bool is_named = parse_node_name(target.substr(0, target.find_first_of(",> "))) != kNoNode;
      return &other == &fault ? is_named || other.is_restart
                              : &other < &fault && other.stop_asked.value_or(fault.asked) >= fault.asked;
    };
    const NodeId leader = run_.leader_at(fault.asked);
    return leader == kNoNode || std::ranges::any_of(faults_, pins_nodes)
               ? ""
               : fmt::format("leader_was {}\n", node_name(leader));
  }

  std::string fault_steps() {
    const auto lines = [](const std::vector<std::string>& commands) {
      return commands.empty() ? "" : fmt::format("fault {}\n", fmt::join(commands, "\nfault "));
    };
    std::multimap<Duration, std::string> steps;
    for (const report::FaultRecord& fault : faults_) {
      const FaultCommands commands = commands_of(fault, faults_, scenario_);
      if (!commands.tool.empty()) tools_.insert(commands.tool);
      if (!commands.limit.empty()) script_.limits.insert(commands.limit);
      needs_disks_ = needs_disks_ || commands.needs_disk;
      script_.has_faults = script_.has_faults || !commands.inject.empty();
      // A stop should meet open requests, and one at a system call needs them.
      const Duration hold =
          fault.proven_from() + (fault.shape_traits().takes_node_down() ? kLoadAfter : Duration());
      steps.emplace(fault.asked, fmt::format("{}{}at {} {}\n{}{}", comment(scenario_.fault_words(fault)),
                                             comment(commands.limit), fault.asked.ms(), hold.ms(),
                                             follow_leader(fault), lines(commands.inject)));
      const Duration heal = fault.stop_asked.value_or(run_.shown_at());
      if (!commands.heal.empty())
        steps.emplace(heal,
                      fmt::format("at {} {}\n{}", heal.ms(), (fault.ended ? fault.ended->latest : heal).ms(),
                                  lines(commands.heal)));
    }
    std::string text;
    for (const auto& [at, step] : steps) text += "\n" + step;
    return text;
  }

  [[nodiscard]] std::string start_nodes() const {
    std::string text =
        fmt::format("need {}\nstart_seconds={}\ncreate_nodes n{{1..{}}}\n{}", fmt::join(tools_, " "),
                    start_limit_.ms() / 1000, run_.info.nodes, needs_disks_ ? "create_disks\n" : "");
    if (run_.info.environment != "local")
      text += "# In the run, the nodes had root file systems of their own.\nprotect_files\n";
    std::string after;
    for (const NodeWords& node : scenario_.nodes()) {
      const Value task =
          parse_json(
              env::NodeTask(system_, scenario_.nodes(), NodeId(node.id), scenario_.options(), "", {}).text())
              .value();
      text += node_script(task, node.name);
      after += start_up_lines(task, node.name, "after_first_start");
    }
    return text + after;
  }

  const Scenario& scenario_;
  const FailedRun& run_;
  const SystemDescription& system_;
  std::vector<report::FaultRecord> faults_;
  const Duration start_limit_;
  std::set<std::string> serving_;  ///< the nodes that the load asked
  std::map<NodeId, Value> pings_;
  std::set<std::string> tools_ = {"ip", "python3"};
  bool needs_disks_ = false;
  Script script_;
};

}  // namespace

Script make_script(const Scenario& scenario) {
  return ScriptWriter(scenario).write();
}

}  // namespace ordeal::reproduce
