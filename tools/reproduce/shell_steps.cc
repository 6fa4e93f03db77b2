#include "tools/reproduce/shell_steps.h"

#include "checkers/detail_members.h"
#include "common/shell_word.h"
#include "common/text_parts.h"
#include "controller/campaign/request_log.h"
#include "controller/env/addresses.h"
#include "controller/report/encode.h"
#include "controller/report/headline/deciding_write.h"
#include "controller/report/headline/subject.h"
#include "controller/report/node_names.h"
#include "controller/run/commands/command_terms.h"
#include "controller/systems/external/own_parts.h"
#include "controller/timeline/wording.h"
#include "tools/reproduce/redactor.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace ordeal::reproduce {
namespace {

using report::FaultRecord;

constexpr std::size_t kReplyCharactersMax = 400;

std::string address_of(NodeId node) {
  return env::plan_endpoints(std::clamp(node.value(), 1U, env::kNodesMax)).back().ipv4;
}

std::string data_of(NodeId node) {
  return fmt::format("{}/data/{}/system", kRunRoot, node_name(node));
}

/// The commands as they are, and the rest as comments.
std::string calls_text(const Scenario& scenario, std::int64_t position, bool is_step = true) {
  std::string text;
  if (!scenario.calls.contains(position) || scenario.calls.at(position).as_list() == nullptr) return text;
  for (const Value& call : *scenario.calls.at(position).as_list()) {
    const std::string command = detail_text(call, "command");
    text += comment(detail_text(call, "request"), "  ") + (command.empty() ? ""
                                                           : is_step       ? printable(command) + "\n"
                                                                           : comment(command, "  "));
    if (is_step) text += comment(report::clip(detail_text(call, "reply"), kReplyCharactersMax), "  -> ");
  }
  for (std::uint32_t n = 1; n <= scenario.run.info.nodes; ++n) {
    const std::string name = node_name(NodeId(n));
    text =
        replace_all(std::move(text), fmt::format("{{{{{}}}}}", name),
                    scenario.has_processes() ? address_of(NodeId(n))
                                             : report::with_node_names(name, scenario.run.info.node_names));
  }
  return text;
}

bool has_commands(std::string_view script) {
  return std::ranges::any_of(split_at(script, "\n"),
                             [](std::string_view line) { return !line.empty() && line[0] != '#'; });
}

class StepWriter {
 public:
  explicit StepWriter(const Scenario& scenario)
      : scenario_(scenario), run_(scenario.run), faults_(scenario.faults()) {}

  std::string write() && {
    for (const FaultRecord* fault : faults_) add_fault(*fault);
    for (const std::size_t invoke : run_.verdict.headline.operations) {
      if (report::is_operation(run_.history, invoke))
        add_operation(invoke, report::completion_of(run_.history, invoke));
    }
    // Of an outage, the last refusal.
    const std::int64_t last =
        scenario_.calls.empty() ? campaign::kSetUpCalls : scenario_.calls.rbegin()->first;
    const auto position = static_cast<std::size_t>(last);
    if (run_.verdict.headline.operations.empty() && position < run_.history.size() &&
        run_.history.type(position) != OpType::kOk)
      steps_.emplace(run_.history.time(position),
                     comment("This request was not served:") + calls_text(scenario_, last));
    if (run_.is_told_by_write()) add_look();
    if (run_.verdict.headline.checker == "availability")
      steps_.emplace(run_.verdict.length, comment("The run ended here."));
    std::string text;
    Duration before = steps_.empty() ? Duration() : steps_.begin()->first;
    for (const auto& [at, step] : steps_) {
      if (at - before >= milliseconds(50))
        text += fmt::format("sleep {:.1f}\n", (at - std::exchange(before, at)).seconds() + 0.04);
      text += step;
    }
    return text;
  }

 private:
  [[nodiscard]] std::string named(const std::string& text) const {
    return report::with_node_names(text, run_.info.node_names);
  }

  void add_look() {
    const std::size_t write = run_.verdict.headline.offending.value_or(SIZE_MAX);
    if (write >= run_.history.size()) return;
    const SystemDescription* system = scenario_.system;
    const bool has_read = system != nullptr && system->commands && system->commands->lines.contains("read") &&
                          scenario_.calls.contains(campaign::kSetUpCalls);
    const Value value = run_.history.op(write).value;
    const std::string mark = value.as_string() == nullptr ? to_text(value) : *value.as_string();
    steps_.emplace(run_.shown_at(),
                   comment(fmt::format("Now look for {}, as the first lines of this text say.", mark)) +
                       (has_read ? fmt::format("read_mark {}\n", shell_word(mark)) : ""));
  }

  void add_operation(std::size_t invoke, std::optional<std::size_t> end) {
    const Op asked = run_.history.op(invoke);
    const Op answered = run_.history.op(end.value_or(invoke));
    const NodeId node = answered.node == kNoNode ? asked.node : answered.node;
    const bool is_wrong = invoke == run_.verdict.headline.offending;
    const bool is_deciding = invoke == report::deciding_write(run_.history, run_.verdict.headline);
    const Duration until = end ? answered.time : run_.shown_at();
    const bool meets_fault = std::ranges::any_of(faults_, [&](const FaultRecord* fault) {
      const auto is_within = [&](Duration time) { return time > asked.time && time < until; };
      return is_within(fault->asked) || is_within(fault->stop_asked.value_or(Duration()));
    });
    std::string calls = calls_text(scenario_, answered.index);
    if (has_commands(calls) && meets_fault) calls = fmt::format("{{\n{}}} &\n", calls);
    steps_.emplace(
        asked.time,
        comment(fmt::format("{:.2f} s{}: {}{}{}{}", asked.time.seconds(),
                            node == kNoNode ? "" : named(", at " + node_name(node)),
                            asked.key.is_nil() ? "" : fmt::format("key {}, ", report::value_words(asked.key)),
                            report::operation_words(asked, end ? &answered : nullptr),
                            meets_fault ? ". It stays open during the next steps" : "",
                            !is_wrong ? (is_deciding ? ". THIS IS THE WRITE IN QUESTION." : "")
                            : run_.is_told_by_write() ? ". THIS ONE GOES WRONG LATER."
                                                      : ". THIS ONE IS WRONG.")) +
            calls);
    if (meets_fault) steps_.emplace(until + seconds(1), comment("The open request has ended by now."));
  }

  [[nodiscard]] std::pair<std::string, std::string> compose_commands(const FaultRecord& fault) const {
    std::set<std::string> services;
    for (const report::ComponentInfo& component : run_.info.components) {
      if (std::ranges::find_first_of(component.nodes, fault.nodes) != component.nodes.end())
        services.insert(shell_word(component.name));
    }
    // A kill is not a power loss, and would suggest that the bug is gone.
    if (!fault.shape_traits().takes_node_down() || fault.traits().loses_unsynced || services.empty())
      return {};
    const bool pauses = fault.shape_traits().effect == FaultEffect::kPauses;
    const auto command = [&](const char* verb) {
      return fmt::format("docker compose {} {}\n", verb, fmt::join(services, " "));
    };
    return {command(pauses                                        ? "pause"
                    : fault.traits().kind == FaultKind::kShutdown ? "stop"
                                                                  : "kill"),
            command(pauses ? "unpause" : "start")};
  }

  void add_fault(const FaultRecord& fault) {
    const auto [start, heal] =
        run_.info.environment == "docker" ? compose_commands(fault) : std::pair<std::string, std::string>();
    steps_.emplace(fault.asked,
                   comment(fmt::format(
                       "{:.2f} s: {}.{}", fault.asked.seconds(), scenario_.fault_words(fault),
                       start.empty() && !scenario_.has_script() ? " These steps cannot inject it." : "")) +
                       start);
    if (fault.stop_asked && *fault.stop_asked <= run_.shown_at())
      steps_.emplace(
          *fault.stop_asked,
          comment(named(fmt::format("{:.2f} s: end of {} {}.", fault.stop_asked->seconds(), fault.kind,
                                    report::describe_targets(fault, run_.info.nodes)))) +
              heal);
  }

  const Scenario& scenario_;
  const FailedRun& run_;
  const std::vector<const FaultRecord*> faults_;
  std::multimap<Duration, std::string> steps_;
};

}  // namespace

bool Scenario::has_processes() const {
  return system != nullptr && !system->source && !run.is_attached() && !system->all_processes().empty() &&
         run.info.nodes > 0;
}

std::vector<const FaultRecord*> Scenario::faults() const {
  std::vector<const FaultRecord*> all;
  for (const FaultRecord& fault : run.faults) {
    if (fault.asked <= run.shown_at()) all.push_back(&fault);
  }
  const std::vector<std::size_t>& operations = run.verdict.headline.operations;
  const Duration first = operations.empty() || operations.front() >= run.history.size()
                             ? run.shown_at()
                             : run.history.time(operations.front());
  // A write may be lost long before a read shows that.
  const auto guilty = std::ranges::find_if(
      all, [&](const FaultRecord* fault) { return fault->to(run.verdict.length) >= first; });
  const std::size_t last = all.size() - std::min(all.size(), faults_max);
  const std::size_t begin = std::min(static_cast<std::size_t>(guilty - all.begin()), last);
  return {all.begin() + static_cast<std::ptrdiff_t>(begin),
          all.begin() + static_cast<std::ptrdiff_t>(std::min(begin + faults_max, all.size()))};
}

std::string Scenario::fault_words(const FaultRecord& fault) const {
  std::string words = fmt::format("{} {}", fault.kind, report::describe_targets(fault, run.info.nodes));
  for (const auto& [name, value] : *run.requests.at(fault.id).as_map()) {
    if (name.ends_with("-ns"))
      words += fmt::format(", {} {}", name.substr(0, name.size() - 3),
                           report::length_words(Duration(detail_number(run.requests.at(fault.id), name))));
    if (name.ends_with("-percent") || name == "rate-ppm" || name == "files" || name == "calls" ||
        name == "status")
      words += fmt::format(", {} {}", name, to_text(value));
  }
  if (fault.call.find("call") != nullptr)
    words += fmt::format(", just before its call: {} {}{}", detail_text(fault.call, "call"),
                         detail_text(fault.call, "file"), detail_text(fault.call, "peer"));
  if (fault.traits().loses_unsynced) words += ". The node also loses all that it has not synced";
  if (const NodeId leader = run.leader_at(fault.asked); leader != kNoNode)
    words += fmt::format(". {} was the leader", node_name(leader));
  return report::with_node_names(words, run.info.node_names);
}

bool Scenario::has_script() const {
  if (!has_processes()) return false;
  if (system->commands) return counts_marks(run.plan);
  return !system->client.empty() && system->client.front() != env::kOwnProgram && run.info.workload != "lock";
}

std::vector<NodeWords> Scenario::nodes() const {
  std::vector<NodeWords> all;
  for (NodeId node(1); node.value() <= run.info.nodes; ++node)
    all.push_back({node_name(node), node.value(), address_of(node), address_of(node), data_of(node),
                   fmt::format("{}/system", kRunRoot)});
  return all;
}

Words Scenario::options() const {
  Words chosen(run.plan.system.options.begin(), run.plan.system.options.end());
  for (const SystemOption& option : system->options) {
    if (option.secret) chosen[option.name] = option.optional ? "" : kRedacted;
  }
  return chosen;
}

Words Scenario::words_of(NodeId node) const {
  return words_at(*system, nodes(), std::clamp(node.value(), 1U, run.info.nodes) - 1, options());
}

std::string comment(std::string_view text, std::string_view indent) {
  std::string lines;
  for (const std::string_view line : split_at(text, "\r\n"))
    lines += fmt::format("# {}{}\n", indent, printable(line));
  return lines;
}

std::string steps_script(const Scenario& scenario) {
  const FailedRun& run = scenario.run;
  // Other requests could overwrite what shows a wrong answer, but an outage may need them.
  const bool is_outage = run.verdict.headline.checker == "availability";
  std::set<std::string> kinds;
  for (const std::size_t invoke : run.verdict.headline.operations) {
    if (!is_outage && report::is_operation(run.history, invoke)) kinds.insert(run.history.f_text(invoke));
  }
  std::string samples;
  for (const auto& [position, calls] : scenario.calls) {
    const auto at = static_cast<std::size_t>(position);
    if (at >= run.history.size() || run.history.type(at) != OpType::kOk ||
        !kinds.insert(run.history.f_text(at)).second)
      continue;
    samples += calls_text(scenario, position, is_outage);
  }
  const std::string set_up = calls_text(scenario, campaign::kSetUpCalls);
  if (!is_outage || !has_commands(samples))
    return set_up + (samples.empty() ? "" : comment("The load also had requests such as these:") + samples) +
           StepWriter(scenario).write();
  return set_up + fmt::format(
                      "load() {{\n{}}}\nwhile sleep 0.1; do load; done > /dev/null 2>&1 &\nsleep 2\n{}"
                      "# These were served before the first fault:\nload\n",
                      samples, StepWriter(scenario).write());
}

}  // namespace ordeal::reproduce
