#include "controller/reproduce/shell_steps.h"

#include "checkers/detail_members.h"
#include "checkers/formats/json_text.h"
#include "common/text_parts.h"
#include "controller/campaign/guest/recording.h"
#include "controller/campaign/request_log.h"
#include "controller/env/addresses.h"
#include "controller/report/encode.h"
#include "controller/report/headline/subject.h"
#include "controller/report/node_names.h"
#include "controller/reproduce/redactor.h"
#include "controller/systems/external/node_task.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace ordeal::reproduce {
namespace {

using report::FaultRecord;
using report::shell_word;

constexpr std::size_t kReplyCharactersMax = 400;

std::string comment(std::string_view text, std::string_view indent = "") {
  std::string lines;
  for (const std::string_view line : split_at(text, "\r\n"))
    lines += fmt::format("# {}{}\n", indent, printable(line));
  return lines;
}

std::string address_of(NodeId node) {
  return env::plan_endpoints(std::clamp(node.value(), 1U, env::kNodesMax)).back().ipv4;
}

std::string data_of(NodeId node) {
  return fmt::format("{}/data/{}/system", kRunRoot, node_name(node));
}

std::string words_in(const Value& list) {
  return report::command_words(detail_texts(Value::Map{{"words", list}}, "words"));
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

Value task_of(const Scenario& scenario, NodeId node) {
  std::vector<NodeWords> nodes;
  for (std::uint32_t n = 1; n <= scenario.run.info.nodes; ++n)
    nodes.push_back({node_name(NodeId(n)), n, address_of(NodeId(n)), address_of(NodeId(n)),
                     data_of(NodeId(n)), fmt::format("{}/system", kRunRoot)});
  std::map<std::string, std::string> options(scenario.run.plan.system.options.begin(),
                                             scenario.run.plan.system.options.end());
  for (const SystemOption& option : scenario.system->options) {
    if (option.secret) options[option.name] = kRedacted;
  }
  return parse_json(
             env::NodeTask(*scenario.system, nodes, node, {options.begin(), options.end()}, "", {}).text())
      .value();
}

std::string node_script(const Value& task, const std::string& name, const std::vector<std::string>& common) {
  const std::string data = detail_text(task, "folder");
  const std::string user = shell_word(detail_text(task, "user"));
  const bool has_user = !detail_text(task, "user").empty();
  std::vector<std::string> own = detail_texts(task, "environment");
  std::erase_if(own, [&](const std::string& variable) { return std::ranges::count(common, variable) > 0; });
  own.insert(own.begin(), {"env", "-C", data});
  std::string text = fmt::format(
      "\n{0}() {{ ip netns exec {0} {1}{2} \"$@\"; }}\nmkdir -p {3}\n", name,
      has_user ? fmt::format("setpriv --reuid {0} --regid \"$(id -g {0})\" --init-groups ", user) : "",
      report::command_words(own), data);
  for (const Value& file : detail_list(task, "files")) {
    const std::vector<std::string> parts = detail_texts(Value::Map{{"file", file}}, "file");
    const std::string path = shell_word((std::filesystem::path(data) / parts.at(0)).string());
    text += fmt::format("printf %s '{}' | install -D -m {} /dev/stdin {}\n",
                        replace_all(printable(parts.at(1)), "'", R"('\'')"),
                        parts.size() > 2 ? parts[2] : "644", path);
  }
  if (has_user) text += fmt::format("chown -R {} {}\n", user, data);
  for (const Value& step : detail_list(task, "before_first_start"))
    text += fmt::format("until {} {}; do sleep 1; done\n", name, words_in(step));
  text += fmt::format("start_{}() {{\n", name);
  for (const Value& process : detail_list(task, "processes"))
    text += fmt::format("  {0} \"$@\" {1} >> {2}/{0}.log 2>&1 &\n", name, words_in(*process.find("command")),
                        kRunRoot);
  return text + fmt::format("}}\nstart_{}\n", name);
}

/// Flags with which strace does the same. Empty: it cannot.
std::string strace_flags(const FaultRecord& fault, const Value& asked) {
  static const std::map<std::string, std::string> calls = {
      {"read", "read,pread64"},    {"write", "write,pwrite64,writev"},
      {"sync", "fsync,fdatasync"}, {"resize", "ftruncate,fallocate"},
      {"create", "openat"},        {"rename", "/^rename"},
      {"unlink", "/^unlink"},      {"mkdir", "/^mkdir"}};
  static const std::map<std::string, std::pair<std::string, std::string>> shapes = {
      {"slow", {"sync", "delay_enter"}},
      {"sync-error", {"sync", "error=EIO"}},
      {"read-error", {"read", "error=EIO"}},
      {"error", {"write", "error=EIO"}},
      {"full", {"write", "error=ENOSPC"}}};
  const bool is_disk = fault.traits().kind == FaultKind::kDisk && shapes.contains(fault.shape);
  const std::string file = detail_text(fault.call, "file");
  const std::string call =
      file.empty() && is_disk ? shapes.at(fault.shape).first : detail_text(fault.call, "call");
  // Without a path, reads and writes of sockets would fail too.
  if (fault.nodes.size() != 1 || !calls.contains(call) || file.find('#') != std::string::npos ||
      (file.empty() && call != "sync") || (!is_disk && fault.shape_traits().effect != FaultEffect::kStops))
    return {};
  std::string effect = is_disk ? shapes.at(fault.shape).second : "signal=KILL";
  if (fault.shape == "slow") effect += fmt::format("={}ms", detail_number(asked, "delay-ns") / 1'000'000);
  if (detail_number(asked, "calls") == 1) effect += ":when=1";
  return fmt::format(
      "strace -f -qq -o /dev/null{} -e inject={}:{}",
      file.empty()
          ? ""
          : " -P " +
                shell_word(
                    (std::filesystem::path(data_of(fault.nodes.front())) / file).lexically_normal().string()),
      calls.at(call), effect);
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
    const bool has_read = system != nullptr && system->commands && system->commands->lines.contains("read");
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
    const Duration until = end ? answered.time : run_.shown_at();
    const bool meets_fault = std::ranges::any_of(faults_, [&](const FaultRecord* fault) {
      const auto is_within = [&](Duration time) { return time > asked.time && time < until; };
      return is_within(fault->asked) || is_within(fault->stop_asked.value_or(Duration()));
    });
    std::string calls = calls_text(scenario_, answered.index);
    // A node that was just started may need longer than it did in the run.
    if (has_commands(calls) && is_wrong && answered.type == OpType::kOk && asked.f == "read")
      calls = fmt::format("for _ in {{1..20}}; do {{\n{}}} && break; sleep 0.2; done\n", calls);
    if (has_commands(calls) && meets_fault) calls = fmt::format("{{\n{}}} &\n", calls);
    steps_.emplace(
        asked.time,
        comment(fmt::format("{:.2f} s{}: {}{}{}{}", asked.time.seconds(),
                            node == kNoNode ? "" : named(", at " + node_name(node)),
                            asked.key.is_nil() ? "" : fmt::format("key {}, ", report::value_words(asked.key)),
                            report::operation_words(asked, end ? &answered : nullptr),
                            meets_fault ? ". It stays open during the next steps" : "",
                            !is_wrong                 ? ""
                            : run_.is_told_by_write() ? ". THIS ONE GOES WRONG LATER."
                                                      : ". THIS ONE IS WRONG.")) +
            calls);
    if (meets_fault) steps_.emplace(until + seconds(1), comment("The open request has ended by now."));
  }

  [[nodiscard]] std::string fault_words(const FaultRecord& fault) const {
    std::string words = fmt::format("{} {}", fault.kind, report::describe_targets(fault, run_.info.nodes));
    for (const auto& [name, value] : *run_.requests.at(fault.id).as_map()) {
      if (name.ends_with("-ns"))
        words += fmt::format(", {} {}", name.substr(0, name.size() - 3),
                             report::length_words(Duration(detail_number(run_.requests.at(fault.id), name))));
      if (name.ends_with("-percent") || name == "rate-ppm" || name == "files" || name == "calls" ||
          name == "status")
        words += fmt::format(", {} {}", name, to_text(value));
    }
    if (fault.call.find("call") != nullptr)
      words += fmt::format(", just before its call: {} {}{}", detail_text(fault.call, "call"),
                           detail_text(fault.call, "file"), detail_text(fault.call, "peer"));
    if (fault.traits().loses_unsynced)
      words += ". The node also loses all that it has not synced, which a kill alone does not do";
    if (const NodeId leader = run_.leader_at(fault.asked); leader != kNoNode)
      words += fmt::format(". {} was the leader", node_name(leader));
    return named(words);
  }

  /// Whether it waits for a call that the node makes while it starts after `stop`.
  [[nodiscard]] bool meets_start(const FaultRecord& fault, const FaultRecord& stop) const {
    return !fault.call.is_nil() && stop.shape_traits().effect == FaultEffect::kStops &&
           stop.nodes == fault.nodes && stop.stop_asked && fault.asked >= *stop.stop_asked &&
           fault.asked < *stop.stop_asked + seconds(1);
  }

  [[nodiscard]] std::pair<std::string, std::string> process_commands(const FaultRecord& fault) const {
    const Value& asked = run_.requests.at(fault.id);
    const std::string tracer = strace_flags(fault, asked);
    const FaultEffect effect = fault.shape_traits().effect;
    std::string start;
    std::string heal;
    for (const Cut& cut : fault.cuts) {
      const std::string rule =
          fmt::format("INPUT -s {} -j {}\n", address_of(cut.from), fault.reject ? "REJECT" : "DROP");
      start += fmt::format("ip netns exec {} iptables -A {}", node_name(cut.to), rule);
      heal += fmt::format("ip netns exec {} iptables -D {}", node_name(cut.to), rule);
    }
    for (const NodeId node : fault.nodes) {
      const std::string pids = fmt::format("$(ip netns pids {})", node_name(node));
      const auto meets =
          std::ranges::find_if(faults_, [&](const FaultRecord* other) { return meets_start(*other, fault); });
      const bool is_traced_from_start =
          std::ranges::any_of(faults_, [&](const FaultRecord* stop) { return meets_start(fault, *stop); });
      if (!tracer.empty() && is_traced_from_start) {
        start += "# The start above has done that.\n";
      } else if (!tracer.empty()) {
        start += fmt::format("{} -p \"{}\" & tracer{}=$!\n", tracer, pids, fault.id);
        heal += fmt::format("kill $tracer{}\n", fault.id);
      } else if (fault.shape_traits().takes_node_down()) {
        start += fmt::format("kill -{} {}\n",
                             effect == FaultEffect::kPauses                ? "STOP"
                             : fault.traits().kind == FaultKind::kShutdown ? scenario_.system->stop
                                                                           : "KILL",
                             pids);
      }
      if (effect == FaultEffect::kPauses) heal += fmt::format("kill -CONT {}\n", pids);
      if (effect == FaultEffect::kStops)
        heal += fmt::format(
            "start_{}{}\n", node_name(node),
            meets == faults_.end() ? "" : " " + strace_flags(**meets, run_.requests.at((*meets)->id)));
    }
    return {start, heal};
  }

  [[nodiscard]] std::pair<std::string, std::string> compose_commands(const FaultRecord& fault) const {
    std::set<std::string> services;
    for (const report::ComponentInfo& component : run_.info.components) {
      if (std::ranges::find_first_of(component.nodes, fault.nodes) != component.nodes.end())
        services.insert(shell_word(component.name));
    }
    if (!fault.shape_traits().takes_node_down() || services.empty()) return {};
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
    const auto [start, heal] = scenario_.has_processes()           ? process_commands(fault)
                               : run_.info.environment == "docker" ? compose_commands(fault)
                                                                   : std::pair<std::string, std::string>();
    steps_.emplace(fault.asked,
                   comment(fmt::format("{:.2f} s: {}.{}", fault.asked.seconds(), fault_words(fault),
                                       start.empty() ? " This script cannot inject it." : "")) +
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

std::string start_script(const Scenario& scenario) {
  const FailedRun& run = scenario.run;
  std::string set_up = calls_text(scenario, campaign::kSetUpCalls);
  if (!scenario.has_processes()) return set_up;
  std::vector<Value> tasks;
  for (std::uint32_t n = 1; n <= run.info.nodes; ++n) tasks.push_back(task_of(scenario, NodeId(n)));
  // Outside its own namespaces, the script would mount over the reader's /mnt and /run.
  std::string text = fmt::format(
      "[ $$ = 1 ] || {{ echo 'Run this script with the unshare command above.'; exit 1; }}\n"
      "mount --bind \"$(mktemp -d -p /var/tmp)\" {0}; chmod 755 {0}; mount -t tmpfs none /run\n"
      "cp -r system {0}; mkdir -m 777 {0}/system-shared\n"
      "ip link add br0 up type bridge; ip address add 10.118.0.254/24 dev br0; ip link set lo up\n"
      "for i in $(seq {1}); do\n"
      "  ip netns add n$i; ip link add v$i up master br0 type veth peer name eth0 netns n$i\n"
      "  ip -n n$i address add 10.118.0.$i/24 dev eth0; ip -n n$i link set eth0 up; ip -n n$i link set lo "
      "up\n"
      "done\n",
      kRunRoot, run.info.nodes);
  std::vector<std::string> common = detail_texts(tasks.front(), "environment");
  std::erase_if(common, [&](const std::string& variable) {
    return variable.starts_with("PATH=") || std::ranges::any_of(tasks, [&](const Value& task) {
             const auto own = detail_texts(task, "environment");
             return std::ranges::count(own, variable) == 0;
           });
  });
  if (!common.empty()) text += fmt::format("export {}\n", report::command_words(common));
  std::string after;
  for (std::uint32_t n = 1; n <= run.info.nodes; ++n) {
    text += node_script(tasks[n - 1], node_name(NodeId(n)), common);
    for (const Value& step : detail_list(tasks[n - 1], "after_first_start"))
      after += fmt::format("until {} {}; do sleep 1; done\n", node_name(NodeId(n)), words_in(step));
  }
  // On this machine's clock, a guest's run includes its packing and its emulation.
  const Result<campaign::Recording> guest = campaign::read_recording(run.directory);
  const Duration whole =
      guest.ok() ? guest->ended_at : run.info.ended.value_or(run.info.started) - run.info.started;
  const Duration start = whole - run.verdict.length;
  return fmt::format("{}\n{}sleep {}  # Until the cluster serves.\n{}", text, after,
                     std::max<std::int64_t>(start.ms() / 1000, 5), set_up);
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
  if (!is_outage || !has_commands(samples))
    return (samples.empty() ? "" : comment("The load also had requests such as these:") + samples) +
           StepWriter(scenario).write();
  return fmt::format(
      "load() {{\n{}}}\nwhile sleep 0.1; do load; done > /dev/null 2>&1 &\nsleep 2\n{}"
      "# These were served before the first fault:\nload\n",
      samples, StepWriter(scenario).write());
}

}  // namespace ordeal::reproduce
