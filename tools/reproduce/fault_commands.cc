#include "tools/reproduce/fault_commands.h"

#include "checkers/detail_members.h"
#include "common/shell_word.h"
#include "common/text_parts.h"
#include "controller/report/encode.h"
#include "controller/systems/external/commands.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::reproduce {
namespace {

using report::FaultRecord;

/// The arguments of `trace` after the node. Empty: strace cannot do it.
std::string injection_of(const FaultRecord& fault, const Value& asked) {
  static const std::map<std::string, std::string> calls = {
      {"read", "read,pread64"},    {"write", "write,pwrite64,writev"},
      {"sync", "fsync,fdatasync"}, {"resize", "ftruncate,fallocate"},
      {"create", "openat"},        {"rename", "/^rename"},
      {"unlink", "/^unlink"},      {"mkdir", "/^mkdir"}};
  static const std::map<std::string, std::pair<std::string, std::string>> shapes = {
      {"slow", {"sync", "delay_enter"}},     {"slow-sync", {"sync", "delay_enter"}},
      {"sync-error", {"sync", "error=EIO"}}, {"read-error", {"read", "error=EIO"}},
      {"error", {"write", "error=EIO"}},     {"full", {"write", "error=ENOSPC"}}};
  const bool is_disk = fault.traits().kind != FaultKind::kClock && shapes.contains(fault.shape);
  const std::string file = replace_all(detail_text(fault.call, "file"), "#", "*");
  const std::string call =
      file.empty() && is_disk ? shapes.at(fault.shape).first : detail_text(fault.call, "call");
  const bool kills = fault.traits().kind == FaultKind::kKill && fault.nodes.size() == 1 && !file.empty();
  if (!calls.contains(call) || !(is_disk || kills)) return {};
  std::string effect = is_disk ? shapes.at(fault.shape).second : "signal=KILL";
  if (effect == "delay_enter") effect += fmt::format("={}ns", detail_number(asked, "delay-ns"));
  const std::int64_t share = detail_number(asked, "share-percent");
  if (const std::int64_t count = detail_number(asked, "calls"); count > 0) {
    effect += fmt::format(":when=1..{}", count);
  } else if (share > 0) {
    effect += fmt::format(":when=1+{}", 100 / share);
  }
  std::vector<std::string> words = file.empty() ? detail_texts(asked, "files") : std::vector{file};
  // Without a path, reads and writes of sockets would fail too.
  if (words.empty() && call != "sync") words = {"*"};
  words.insert(words.begin(), calls.at(call) + ":" + effect);
  return report::command_words(words);
}

/// Whether it waits for a call that the node makes while it starts after `stop`.
bool meets_start(const FaultRecord& fault, const FaultRecord& stop) {
  return !fault.call.is_nil() && stop.shape_traits().effect == FaultEffect::kStops &&
         stop.nodes == fault.nodes && stop.stop_asked && fault.asked >= *stop.stop_asked &&
         fault.asked < *stop.stop_asked + seconds(1);
}

class FaultWriter {
 public:
  FaultWriter(const FaultRecord& fault, const std::vector<FaultRecord>& all, const Scenario& scenario)
      : fault_(fault), all_(all), scenario_(scenario), asked_(scenario.run.requests.at(fault.id)) {
    for (const NodeId node : fault.nodes) nodes_ += " $" + node_name(node);
  }

  FaultCommands write() && {
    const FaultKind kind = fault_.traits().kind;
    const bool fills = fault_.is(FaultShape::kDiskFull) && fault_.call.is_nil() && !has("files") &&
                       !has("calls") && !has("share-percent");
    const std::string injection = injection_of(fault_, asked_);
    if (scenario_.system->faults.contains(fault_.kind)) {
      write_own(scenario_.system->faults.at(fault_.kind));
    } else if (!fault_.cuts.empty()) {
      if (fault_.reject) filter("-p tcp -j REJECT --reject-with tcp-reset");
      filter(fault_.reject ? "-j REJECT" : "-j DROP");
      if (!fault_.hosts.empty()) out_.limit = "Its partition spares the hosts outside the cluster.";
    } else if (!fault_.links.empty()) {
      write_packets();
    } else if (fills) {
      on_nodes(out_.inject, "fill_disk");
      on_nodes(out_.heal, "free_disk");
      out_.needs_disk = true;
    } else if (!injection.empty()) {
      write_traced(injection);
    } else if (kind == FaultKind::kKill || kind == FaultKind::kShutdown || kind == FaultKind::kPower) {
      write_stop(kind);
    } else if (kind == FaultKind::kPause && !nodes_.empty()) {
      out_.inject = {"signal STOP" + nodes_};
      out_.heal = {"signal CONT" + nodes_};
    } else if (kind == FaultKind::kCpu || fault_.is(FaultShape::kGraySlowCpu)) {
      on_nodes(out_.inject, "throttle", std::to_string(detail_number(asked_, "share-percent")));
      on_nodes(out_.heal, "unthrottle");
    }
    if (out_.inject.empty() && out_.heal.empty()) {
      out_.limit =
          fmt::format("It cannot inject the fault {}{}{}{}.", fault_.kind, fault_.shape.empty() ? "" : " ",
                      fault_.shape, fault_.remote.empty() ? "" : " towards " + fault_.remote);
    } else if (!fault_.call.is_nil() && injection.empty()) {
      out_.limit += fmt::format("{}Its {} comes by the clock, and not at a certain system call.",
                                out_.limit.empty() ? "" : " ", fault_.kind);
    }
    return std::move(out_);
  }

 private:
  [[nodiscard]] bool has(std::string_view member) const { return asked_.find(member) != nullptr; }
  [[nodiscard]] std::string figure(std::string_view member) const {
    return has(member) ? shell_word(to_text(asked_.member(member))) : "0";
  }

  void on_nodes(std::vector<std::string>& lines, std::string_view verb, const std::string& rest = "") const {
    for (const NodeId node : fault_.nodes)
      lines.push_back(fmt::format("{} ${}{}{}", verb, node_name(node), rest.empty() ? "" : " ", rest));
  }

  void on_links(std::vector<std::string>& lines, std::string_view verb, const std::string& rest = "") const {
    for (const Cut& link : fault_.cuts.empty() ? fault_.links : fault_.cuts)
      lines.push_back(fmt::format("{} ${} ${}{}{}", verb, node_name(link.from), node_name(link.to),
                                  rest.empty() ? "" : " ", rest));
  }

  void filter(const std::string& rule) {
    on_links(out_.inject, "filter -A", rule);
    on_links(out_.heal, "filter -D", rule);
    out_.tool = "iptables";
  }

  void write_packets() {
    if (has("clogged")) {
      on_links(out_.inject, "clog");
      return on_links(out_.heal, "unclog");
    }
    if (has("size-max")) return filter(fmt::format("-m length ! --length 0:{} -j DROP", figure("size-max")));
    // The receiver discards a corrupt packet.
    for (const char* share : {"loss-percent", "corrupt-percent"}) {
      if (has(share))
        return filter(fmt::format("-m statistic --mode random --probability {}e-2 -j DROP", figure(share)));
    }
    const std::int64_t spread = detail_number(asked_, "jitter-ns") / 2000;
    // With a rate, netem keeps the packets in order.
    on_links(out_.inject, "shape",
             has("bytes-per-second")
                 ? fmt::format("tbf rate {}bps burst 1600 limit 1000000", figure("bytes-per-second"))
                 : fmt::format("netem delay {}us {}us duplicate {}%{}",
                               detail_number(asked_, "delay-ns") / 1000 + spread, spread,
                               figure("duplicates-percent"), has("overtaking") ? "" : " rate 10gbit"));
    on_links(out_.heal, "shape", "pfifo");
    out_.tool = "tc";
  }

  void write_traced(const std::string& injection) {
    out_.tool = "strace";
    if (std::ranges::none_of(all_, [&](const FaultRecord& stop) { return meets_start(fault_, stop); }))
      on_nodes(out_.inject, "trace", injection);
    on_nodes(out_.heal, "untrace");
    if (fault_.traits().kind == FaultKind::kKill) {
      on_nodes(out_.inject, "await_exit");
      write_restart();
    }
    const auto loses_later = [&](const FaultRecord& other) {
      return other.traits().loses_unsynced && other.asked > fault_.asked;
    };
    if (fault_.is(FaultShape::kDiskSyncError) && std::ranges::any_of(all_, loses_later)) {
      out_.limit =
          "Its failed sync only returns EIO. In the run, the unsynced data was also dropped, which the power "
          "loss revealed.";
    } else if (injection.find('*') != std::string::npos) {
      out_.limit = fmt::format("Its {} fault misses files that are created while it is active.", fault_.kind);
    }
  }

  [[nodiscard]] std::string stop_words() const {
    const SystemDescription& system = *scenario_.system;
    return fmt::format("{} {}", system.stop,
                       system.stop_timeout.value_or(KillFault::kDefaultGrace).ms() / 1000);
  }

  void write_stop(FaultKind kind) {
    if (kind == FaultKind::kPower) {
      out_.inject = {"cut_power" + nodes_};
      on_nodes(out_.heal, "restore_power");
      out_.needs_disk = true;
      if (!fault_.shape.empty())
        out_.limit = fmt::format("Its power loss drops what ext4 has not synced. That of the run was {}.",
                                 fault_.shape);
    } else if (kind == FaultKind::kShutdown || has("clean")) {
      on_nodes(out_.inject, "shut_down", stop_words());
      out_.tool = "pkill";
    } else {
      out_.inject = {"kill_nodes" + nodes_};
    }
    write_restart();
  }

  void write_restart() {
    const auto next =
        std::ranges::find_if(all_, [&](const FaultRecord& other) { return meets_start(other, fault_); });
    const std::string injection =
        next == all_.end() ? "" : injection_of(*next, scenario_.run.requests.at(next->id));
    on_nodes(out_.heal, injection.empty() ? "restart" : "restart_traced", injection);
  }

  /// False: a step wipes the node or changes its command.
  bool write_steps(const std::vector<FaultStep>& steps, std::vector<std::string>& lines) const {
    using enum FaultStep::Action;
    for (const NodeId node : fault_.nodes) {
      const std::string name = node_name(node);
      for (const FaultStep& step : steps) {
        if (step.action == kWipe || !step.options.empty() || !step.processes.empty()) return false;
        if (step.action == kStop) lines.push_back(fmt::format("shut_down {} {}", name, stop_words()));
        if (step.action == kKill) lines.push_back("kill_nodes " + name);
        if (step.action == kStart) lines.push_back("restart " + name);
        if (step.action == kRun)
          lines.push_back(fmt::format("on_{} env -C /mnt/system {}", name,
                                      report::command_words(fill_in_command(*scenario_.system, step.command,
                                                                            scenario_.words_of(node)))));
      }
    }
    return true;
  }

  void write_own(const SystemFault& own) {
    if (own.is_at_controller || !write_steps(own.inject, out_.inject) || !write_steps(own.heal, out_.heal))
      out_ = {};
  }

  const FaultRecord& fault_;
  const std::vector<FaultRecord>& all_;
  const Scenario& scenario_;
  const Value& asked_;
  std::string nodes_;  ///< " $n1 $n2"
  FaultCommands out_;
};

}  // namespace

FaultCommands commands_of(const FaultRecord& fault, const std::vector<FaultRecord>& all,
                          const Scenario& scenario) {
  return FaultWriter(fault, all, scenario).write();
}

}  // namespace ordeal::reproduce
