#include "nemesis/agent/program_faults.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/sockets.h"
#include "nemesis/agent/trace/tracee.h"
#include "nemesis/agent/trace/vdso.h"
#include "os/clocks.h"
#include "os/files.h"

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
constexpr std::string_view kClock = "clock";
constexpr std::array<std::string_view, 6> kDiskShapes = {"slow",  "full",        "sync-error",
                                                         "error", "short-write", "read-error"};
constexpr std::int64_t kYearUs = 365LL * 24 * 3600 * 1'000'000;
constexpr std::int64_t kMinuteUs = 60'000'000;

boost::json::object read_clock(JsonObject& body) {
  boost::json::object members;
  for (const auto& [name, low, high] :
       {std::tuple<const char*, std::int64_t, std::int64_t>("wall_jump_us", -kYearUs, kYearUs),
        {"rate_ppm", -1'000'000, 1'000'000},
        {"strobe_us", 1, kMinuteUs}}) {
    if (const std::int64_t value = body.integer_or(name, low, high, 0); value != 0) members[name] = value;
  }
  if (members.contains("strobe_us") && !members.contains("wall_jump_us"))
    body.refuse("strobe_us needs wall_jump_us, the size of the repeated jump");
  if (members.empty()) body.refuse("needs at least one of wall_jump_us, rate_ppm");
  return members;
}

bool may_end_program(const WantedFault& fault) {
  return std::ranges::any_of(kDiskEffects, [&](const char* name) { return fault.has(name); });
}

Error not_met(std::string why) {
  return {ErrorCode::kInternal, std::move(why)};
}

/// All faults of the clocks together: jumps and rates add up.
WantedClocks wanted_clocks(const std::vector<WantedFault>& faults) {
  WantedClocks wanted;
  for (const WantedFault& fault : faults) {
    if (fault.body.kind != kClock) continue;
    wanted.wall_jump = wanted.wall_jump + microseconds(fault.number_or("wall_jump_us", 0));
    wanted.rate_ppm = std::max<std::int64_t>(wanted.rate_ppm + fault.number_or("rate_ppm", 0), -1'000'000);
    wanted.strobe = std::max(wanted.strobe, microseconds(fault.number_or("strobe_us", 0)));
    wanted.until = std::max(wanted.until, fault.deadline);
  }
  return wanted;
}

shim::Disk wanted_disk(const std::vector<WantedFault>& faults) {
  shim::Disk disk;
  for (const WantedFault& fault : faults) {
    if (fault.body.kind == kClock) continue;
    disk.until = std::max(disk.until, fault.deadline.ns());
    disk.sync_delay += microseconds(fault.number_or("sync_delay_us", 0)).ns();
    if (fault.has("full")) disk.full = 1;
    if (fault.has("sync_fails")) disk.sync_fails = 1;
  }
  return disk;
}

}  // namespace

boost::json::object ProgramFaults::read(std::string_view kind, JsonObject& body) const {
  return kind == kClock ? read_clock(body) : read_disk_fault(body);
}

std::vector<FaultKind> ProgramFaults::kinds() const {
  return {{"clock", {}, possible_}, {"disk", {kDiskShapes.begin(), kDiskShapes.end()}, possible_}};
}

Status ProgramFaults::check(const WantedFault& fault, const std::vector<WantedFault>&) const {
  return needs_listener(fault) ? calls_->is_listening() : Status();
}

ProgramFaults::Before ProgramFaults::count(const shim::Record& record) {
  const shim::Evidence& evidence = record.evidence;
  return {evidence.wall_reads,
          evidence.steady_reads,
          evidence.syncs_delayed + evidence.syncs_failed,
          evidence.writes_refused,
          static_cast<std::uint64_t>(evidence.sync_delay),
          os::monotonic_now()};
}

Status ProgramFaults::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  const bool failed =
      std::ranges::any_of(wanted_, may_end_program) || std::ranges::any_of(of_calls_, may_end_program);
  const bool is_listening = calls_->is_listening().ok();
  wanted_.clear();
  of_calls_.clear();
  for (const WantedFault& fault : faults)
    (is_listening && fault.body.kind != kClock ? of_calls_ : wanted_).push_back(fault);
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
  std::erase_if(before_, [&](const auto& entry) {
    return std::ranges::count(faults, entry.first, &WantedFault::id) == 0;
  });
  bool any_new = false;
  for (const WantedFault& fault : faults)
    any_new = before_.try_emplace(fault.id, count(record_->look())).second || any_new;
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
  return {{"clock", {"jump-forward", "jump-back", "strobe"}, VdsoClock::possible()}, disk, power};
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

Status ProgramFaults::check_servers(const shim::Readers& readers, Before& before) const {
  if (before.served) return {};
  const auto replica = replica_.find_replica();
  if (!replica) return replica.error();
  const std::vector<ProcessRef> family = family_of(*replica);
  const std::vector<ProcessRef> servers = serving_processes(family);
  std::vector<ProcessRef> involved = back_end_processes(family);
  involved.insert(involved.end(), servers.begin(), servers.end());
  // Nothing shows whether a Unix socket is in use. So its owner needs the library, but its reads do not
  // count.
  const std::vector<ProcessRef> in_use = involved;
  for (const ProcessRef& process : unix_back_end_processes(family)) involved.push_back(process);
  const std::optional<ProcessRef> traced = find_traced(replica_);
  const auto name_of = [](const ProcessRef& process) {
    const auto name = read_small_file(fmt::format("/proc/{}/comm", process.pid));
    return name ? name->substr(0, name->find('\n')) : "?";
  };
  bool read = servers.empty();  // A lock client, say, listens on nothing. Then any process counts.
  for (const ProcessRef& server : involved) {
    if (readers.has_read(server.pid, before.at.ns())) {
      read = read || std::ranges::count(in_use, server) > 0;
      continue;
    }
    const auto maps = os::read_file(fmt::format("/proc/{}/maps", server.pid));
    if (server == traced || !maps || maps->empty() || maps->find("libordeal_shim.so") != std::string::npos)
      continue;
    return not_met(
        fmt::format("the serving process {} still sees the real time, because libordeal_shim.so is not "
                    "loaded in it. Keep LD_PRELOAD and {} in its environment",
                    name_of(server), shim::kRecordVariable));
  }
  if (!read)
    return not_met(
        fmt::format("the serving process {} has not read the skewed clock", name_of(servers.front())));
  before.served = true;
  return {};
}

FaultSeen ProgramFaults::look(const WantedFault& fault, const shim::Record& record) {
  const Before now = count(record);
  Before& before = before_.at(fault.id);
  const shim::Evidence& evidence = record.evidence;
  const auto grew = [&](std::uint64_t Before::*counter) { return now.*counter - before.*counter; };
  if (evidence.programs == 0)
    return {not_met("the node's program was started without libordeal_shim.so"), {}};
  const auto seen = [&](std::uint64_t times, const char* what) {
    return times > 0 ? Status()
                     : Status(not_met(
                           fmt::format("the node's program has not {} since the fault was injected", what)));
  };
  if (fault.body.kind == kClock) {
    const bool rate = fault.number_or("rate_ppm", 0) != 0;
    const std::uint64_t reads = rate ? grew(&Before::steady_reads) : grew(&Before::wall_reads);
    const std::int64_t error = rate ? evidence.steady_error : evidence.wall_error;
    return {reads == 0 ? seen(reads, "read its clock")
                       : check_servers(rate ? record.steady_readers : record.wall_readers, before),
            {{"reads", reads},
             {"error_ns", error},
             {"elapsed_ns", os::monotonic_now().ns() - record.clocks.since}}};
  }
  if (fault.has("full")) {
    const std::uint64_t refusals = grew(&Before::refusals);
    return {seen(refusals, "tried to use more disk space"), {{"refused", refusals}}};
  }
  const std::uint64_t syncs = grew(&Before::syncs);
  const std::uint64_t mean = syncs == 0 ? 0 : grew(&Before::sync_delay_ns) / syncs;
  return {seen(syncs, "synced a file"), {{"syncs", syncs}, {"delay_mean_ns", mean}}};
}

Result<std::map<std::string, FaultSeen>> ProgramFaults::observe() {
  std::map<std::string, FaultSeen> seen;
  if (!record_) return seen;
  for (const WantedFault& fault : wanted_) seen[fault.id] = look(fault, record_->look());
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
