#include "nemesis/agent/program_faults.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/sockets.h"
#include "nemesis/agent/trace/tracee.h"
#include "nemesis/agent/trace/vdso.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <signal.h>
#include <boost/json/value.hpp>

#include <algorithm>
#include <array>
#include <filesystem>
#include <system_error>

namespace ordeal::agent {
namespace {

constexpr std::string_view kRecord = "record";  ///< of an undo note
constexpr std::array<std::string_view, 6> kDiskShapes = {"slow",  "full",        "sync-error",
                                                         "error", "short-write", "read-error"};

bool may_end_program(const WantedFault& fault) {
  return std::ranges::any_of(kDiskEffects, [&](const char* name) { return fault.has(name); });
}

}  // namespace

boost::json::object ProgramFaults::read(std::string_view kind, JsonObject& body) const {
  return kind == kClockKind ? read_clock(body) : read_disk_fault(body);
}

std::vector<FaultKind> ProgramFaults::kinds() const {
  return {{"clock", {}, possible_}, {"disk", {kDiskShapes.begin(), kDiskShapes.end()}, possible_}};
}

Status ProgramFaults::check(const WantedFault& fault, const std::vector<WantedFault>&) const {
  return needs_listener(fault) ? calls_->is_listening() : Status();
}

Status ProgramFaults::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  const bool failed =
      std::ranges::any_of(wanted_, may_end_program) || std::ranges::any_of(of_calls_, may_end_program);
  const bool is_listening = calls_->is_listening().ok();
  wanted_.clear();
  of_calls_.clear();
  for (const WantedFault& fault : faults)
    (is_listening && fault.body.kind != kClockKind ? of_calls_ : wanted_).push_back(fault);
  if (faults.empty() && !record_) return {};
  if (!record_) {
    auto opened = ShimRecord::open(path_);
    if (!opened) return opened.error();
    record_ = *std::move(opened);
  }
  if (!faults.empty()) {
    const UndoNote note{std::string(kRecord), last_deadline(faults), /*lasting=*/true};
    if (Status guarded = guard(note); !guarded) return guarded;
  }
  const bool any_new = evidence_.follow(faults, record_->look());
  record_->set_clocks(wanted_clocks(faults), os::monotonic_now());
  record_->set_disk(wanted_disk(wanted_), folder_);
  calls_->set_faults(of_calls_, any_new);
  if (Status traced = trace(wanted_); !traced) return traced;
  // A failing disk may have ended the replica, which then waits for somebody to start it.
  if (failed && std::ranges::none_of(faults, may_end_program) && replica_.has_broken()) {
    if (Status started = replica_.start(); !started) return started;
  }
  return faults.empty() ? guard({}) : Status();
}

/// The replica of a system of another maker is our supervisor's own process, and the program its child.
std::optional<ProcessRef> find_traced(const Replica& node) {
  const auto replica = node.find_replica();
  const auto supervisor = node.find_supervisor();
  if (!replica || !supervisor) return std::nullopt;
  std::error_code error;
  const auto program_of = [&](const ProcessRef& process) {
    return std::filesystem::read_symlink(fmt::format("/proc/{}/exe", process.pid), error);
  };
  const std::filesystem::path ours = program_of(*supervisor);
  const std::vector<ProcessRef> family = family_of(*replica);
  // A static shell that starts the server is not the program.
  const std::vector<ProcessRef> servers = listening_processes(family);
  for (const ProcessRef& process : servers.empty() ? family : servers) {
    if (program_of(process) != ours && bypasses_c_library(process.pid)) return process;
  }
  return std::nullopt;
}

std::vector<FaultKind> traced_kinds(bool own_disk, const Status& file_calls) {
  FaultKind disk{"disk", {kDiskShapes.begin(), kDiskShapes.end()}};
  if (!kCanFailCalls) disk.shapes = {"slow"};
  FaultKind power{"power"};
  if (!own_disk && !file_calls)
    power.possible = Error{ErrorCode::kUnsupported,
                           fmt::format("its power loss needs a loop device, because its file calls cannot be "
                                       "followed: {}. Use --env local as root",
                                       file_calls.error().message)};
  return {
      {"clock", {kTracedClockShapes.begin(), kTracedClockShapes.end()}, VdsoClock::possible()}, disk, power};
}

Status ProgramFaults::trace(const std::vector<WantedFault>& faults) {
  if (faults.empty()) {
    tracer_.stop();
    return {};
  }
  const auto program = find_traced(replica_);
  if (!program) return {};
  if (wanted_clocks(faults).rate_ppm != 0)
    return Error{ErrorCode::kUnsupported,
                 "the node's program is statically linked or written in Go. Its wall clock can jump and "
                 "strobe, but cannot run at another rate"};
  if (const shim::Disk disk = wanted_disk(faults); !kCanFailCalls && (disk.full != 0 || disk.sync_fails != 0))
    return Error{ErrorCode::kUnsupported,
                 "the node's program is statically linked or written in Go, so its system calls can be made "
                 "to fail only on x86-64"};
  return tracer_.start(*program, path_);
}

Result<std::map<std::string, FaultSeen>> ProgramFaults::observe() {
  std::map<std::string, FaultSeen> seen;
  if (!record_) return seen;
  const ProgramEvidence::Program program{replica_.find_replica(), [this](const ProcessRef& process) {
                                           return process == find_traced(replica_);
                                         }};
  for (const WantedFault& fault : wanted_) seen[fault.id] = evidence_.look(fault, record_->look(), program);
  for (const WantedFault& fault : of_calls_) seen[fault.id] = calls_->observe(fault.id);
  return seen;
}

Status ProgramFaults::undo(std::string_view what) const {
  if (what.empty() || !possible_) return {};  // it has expired, or does so by itself
  auto record = ShimRecord::open(path_);
  if (!record) return record.error();
  record->set_clocks({}, os::monotonic_now());
  record->set_disk({}, folder_);
  if (!replica_.has_broken()) return {};
  const auto supervisor = replica_.find_supervisor();
  return supervisor ? send_signal(*supervisor, SIGUSR1) : Status();
}

}  // namespace ordeal::agent
