#include "controller/env/replica_end.h"

#include "common/text_parts.h"
#include "controller/env/bad_access.h"
#include "node/supervisor/crash_trace.h"
#include "os/files.h"
#include "os/json.h"
#include "os/process.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <string_view>

namespace ordeal::env {
namespace {

namespace json = boost::json;

constexpr std::size_t kWordsBytesMax = 300;
/// From here on, an exit code only repeats the signal, as that of a shell or the JVM does.
constexpr int kSignalExitCodes = 128;

/// Signals by which people, shells and the kernel end a process that is well. A built-in node obeys them with
/// exit code 0. Where a program does that by itself, its supervisor adds kUnasked.
bool is_from_outside(std::string_view how) {
  const auto is = [&](int signal) { return how == supervisor::kSignal + std::to_string(signal); };
  return how == supervisor::kExitCode + std::string("0") || is(SIGHUP) || is(SIGINT) || is(SIGTERM);
}

/// "signal 11 (SIGSEGV)".
std::string with_name(const std::string& how) {
  for (const auto& [signal, name] :
       {std::pair(SIGSEGV, "SIGSEGV"), std::pair(SIGABRT, "SIGABRT"), std::pair(SIGBUS, "SIGBUS"),
        std::pair(SIGILL, "SIGILL"), std::pair(SIGFPE, "SIGFPE"), std::pair(SIGTERM, "SIGTERM")}) {
    if (how == supervisor::kSignal + std::to_string(signal)) return fmt::format("{} ({})", how, name);
  }
  return how;
}

/// The code in the `how` of a pid file. 0 for a signal.
int noted_exit_code(std::string_view how) {
  const std::string_view prefix = supervisor::kExitCode;
  int code = 0;
  if (how.starts_with(prefix)) std::from_chars(how.data() + prefix.size(), how.data() + how.size(), code);
  return code;
}

/// A supervisor that was asked to stop ends by SIGTERM. Its log says how the programs answered, and has their
/// output unless they have logs of their own.
void read_stop(const std::string& log, NodeDeath& death) {
  const NodeDeath orderly = death;
  std::optional<supervisor::CrashTrace> trace;
  std::ifstream stream(log);
  for (std::string line; std::getline(stream, line);) {
    const bool begins_stop = is_supervisor_line(line) && line.ends_with(supervisor::kStopLine);
    if (begins_stop || line.find(supervisor::kExitedUnexpectedly) != std::string::npos) death = orderly;
    if (begins_stop) trace.emplace();
    if (read_end_record(line)) trace.reset();
    if (trace) trace->read(line);
    const std::size_t at = line.find(supervisor::kStoppedWith);
    if (!trace || !death.outside || !is_supervisor_line(line) || at == std::string::npos) continue;
    const int code = to_number<int>(line.substr(at + std::strlen(supervisor::kStoppedWith))).value_or(0);
    const std::string message = trace->message_for(code);
    if (!message.empty()) {
      death = {death.node, os::exit_code_text(code), message.substr(0, kWordsBytesMax), /*outside=*/false,
               exit_shows_bad_access(code, log)};
    } else if (code < kSignalExitCodes) {
      death.words = line.substr(std::strlen(supervisor::kLogPrefix)).substr(0, kWordsBytesMax);
    }
  }
}

NodeDeath death_by(NodeId node, const std::string& how, const std::string& log) {
  const bool outside = is_from_outside(how);
  const auto is = [&](int signal) { return how == supervisor::kSignal + std::to_string(signal); };
  NodeDeath death{node, with_name(how), outside ? "" : last_complaint(log), outside,
                  is(SIGSEGV) || is(SIGBUS) || exit_shows_bad_access(noted_exit_code(how), log)};
  death.looks_orderly = how.ends_with(supervisor::kUnasked);
  if (is(SIGTERM)) read_stop(log, death);
  return death;
}

}  // namespace

std::optional<ReplicaEnd> find_replica_end(NodeId node, const std::string& pid_file, const std::string& log,
                                           std::uint64_t memory_kills, std::uint64_t told) {
  const auto written = os::read_file(pid_file);
  if (!written.ok()) return std::nullopt;
  const json::value note = os::read_json(*written);
  if (!note.is_object()) return std::nullopt;
  const std::uint64_t incarnation = os::count_at(note, "/incarnation");
  const std::uint64_t ended = os::count_at(note, "/ended");
  const json::string* how = os::part_at(note, "/how").if_string();
  // It notes how a replica ended only when that was not SIGKILL. That end is told also when another runs.
  const bool noted = ended > told && how != nullptr;
  if (noted && (ended == incarnation || os::count_at(note, "/replica") != 0))
    return ReplicaEnd{ended, death_by(node, std::string(*how), log)};
  if (incarnation <= told || os::count_at(note, "/replica") != 0) return std::nullopt;
  const bool memory = count_memory_kills() > memory_kills;
  return ReplicaEnd{
      incarnation,
      {node, memory ? "signal 9 (SIGKILL), when the machine was out of memory" : "signal 9 (SIGKILL)", "",
       true}};
}

std::int64_t count_restarts(const std::string& pid_file) {
  std::error_code absent;
  const std::uintmax_t size = std::filesystem::file_size(supervisor::restarts_file(pid_file), absent);
  return absent ? 0 : static_cast<std::int64_t>(size);
}

void kill_replica(const std::string& pid_file) {
  const auto written = os::read_file(pid_file);
  const auto replica =
      static_cast<pid_t>(os::count_at(os::read_json(written.ok() ? *written : ""), "/replica"));
  if (replica > 1) ::kill(replica, SIGKILL);
}

std::optional<supervisor::ProgramEnd> read_end_record(std::string_view line) {
  const std::size_t at = line.rfind(supervisor::kEndRecord);
  if (at == std::string_view::npos) return std::nullopt;
  const json::value record = os::read_json(line.substr(at + supervisor::kEndRecord.size()));
  if (!record.is_object()) return std::nullopt;
  return supervisor::ProgramEnd{static_cast<int>(os::number_at(record, "/signal")),
                                static_cast<int>(os::number_at(record, "/exit_code")),
                                os::flag_at(record, "/finished"),
                                os::flag_at(record, "/restarted"),
                                os::flag_at(record, "/out_of_memory"),
                                os::flag_at(record, "/with_container")};
}

std::optional<NodeDeath> replica_death(NodeId node, const std::optional<supervisor::ProgramEnd>& end,
                                       const std::string& log) {
  if (!end || end->restarted) return std::nullopt;
  if (end->signal == SIGKILL) return NodeDeath{node, "signal 9 (SIGKILL)", "", true};
  return death_by(node, end->how(), log);
}

bool is_supervisor_line(std::string_view line) {
  return line.starts_with(supervisor::kLogPrefix);
}

bool shows_crash(int exit_code) {
  return supervisor::is_crash_exit_code(exit_code);
}

std::uint64_t count_memory_kills() {
  std::ifstream stream("/proc/vmstat");
  std::string name;
  std::uint64_t count = 0;
  while (stream >> name >> count) {
    if (name == "oom_kill") return count;
  }
  return 0;
}

std::string restart_loop_text(const std::map<NodeId, std::int64_t>& restarts,
                              const std::vector<std::string>& names, const std::string& logs) {
  const auto most = std::ranges::max_element(restarts, {}, [](const auto& node) { return node.second; });
  if (most == restarts.end() || most->second < 2 || most->first.value() > names.size()) return {};
  const std::string& name = names[most->first.value() - 1];
  const std::string log = fmt::format("{}/node-{}.log", logs, name);
  return fmt::format("\n{} has exited and was restarted {} times. The end of {}:\n{}", name, most->second,
                     log, os::tail(log));
}

std::string last_complaint(const std::string& log) {
  constexpr std::array<std::string_view, 4> kMarks = {"check failed: ", "[critical] ", "[error] ",
                                                      "terminate called "};
  std::ifstream stream(log);
  std::string found;
  for (std::string line; std::getline(stream, line);) {
    for (const std::string_view mark : kMarks) {
      const std::size_t at = line.find(mark);
      if (at != std::string::npos) found = line.substr(mark.front() == '[' ? at + mark.size() : at);
    }
  }
  return found.substr(0, kWordsBytesMax);
}

}  // namespace ordeal::env
