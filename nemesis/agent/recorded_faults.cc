#include "nemesis/agent/recorded_faults.h"

#include "nemesis/agent/family.h"
#include "nemesis/agent/sockets.h"
#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>
#include <boost/json/value.hpp>

#include <algorithm>
#include <tuple>

namespace ordeal::agent {
namespace {

constexpr std::int64_t kYearUs = 365LL * 24 * 3600 * 1'000'000;
constexpr std::int64_t kMinuteUs = 60'000'000;

Error not_met(std::string why) {
  return {ErrorCode::kInternal, std::move(why)};
}

}  // namespace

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

WantedClocks wanted_clocks(const std::vector<WantedFault>& faults) {
  WantedClocks wanted;
  for (const WantedFault& fault : faults) {
    if (fault.body.kind != kClockKind) continue;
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
    if (fault.body.kind != "disk") continue;
    disk.until = std::max(disk.until, fault.deadline.ns());
    disk.sync_delay += microseconds(fault.number_or("sync_delay_us", 0)).ns();
    if (fault.has("full")) disk.full = 1;
    if (fault.has("sync_fails")) disk.sync_fails = 1;
  }
  return disk;
}

ProgramEvidence::Before ProgramEvidence::count(const shim::Record& record) {
  const shim::Evidence& evidence = record.evidence;
  return {evidence.wall_reads,
          evidence.steady_reads,
          evidence.syncs_delayed + evidence.syncs_failed,
          evidence.writes_refused,
          static_cast<std::uint64_t>(evidence.sync_delay),
          os::monotonic_now()};
}

bool ProgramEvidence::follow(const std::vector<WantedFault>& faults, const shim::Record& record) {
  std::erase_if(before_, [&](const auto& entry) {
    return !std::ranges::contains(faults, entry.first, &WantedFault::id);
  });
  bool any_new = false;
  for (const WantedFault& fault : faults)
    any_new = before_.try_emplace(fault.id, count(record)).second || any_new;
  return any_new;
}

Status ProgramEvidence::check_servers(const shim::Readers& readers, const Program& program, Before& before) {
  if (before.served) return {};
  if (!program.root) return program.root.error();
  const std::vector<ProcessRef> family = family_of(*program.root);
  const std::vector<ProcessRef> servers = serving_processes(family);
  std::vector<ProcessRef> involved = back_end_processes(family);
  involved.insert(involved.end(), servers.begin(), servers.end());
  // Nothing shows whether a Unix socket is in use. So its owner needs the library, but its reads do not
  // count.
  const std::vector<ProcessRef> in_use = involved;
  for (const ProcessRef& process : unix_back_end_processes(family)) involved.push_back(process);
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
    if (!maps || maps->empty() || maps->contains("libordeal_shim.so") || program.is_traced(server)) continue;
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

FaultSeen ProgramEvidence::look(const WantedFault& fault, const shim::Record& record,
                                const Program& program) {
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
  if (fault.body.kind == kClockKind) {
    const bool rate = fault.number_or("rate_ppm", 0) != 0;
    const std::uint64_t reads = rate ? grew(&Before::steady_reads) : grew(&Before::wall_reads);
    const std::int64_t error = rate ? evidence.steady_error : evidence.wall_error;
    return {reads == 0 ? seen(reads, "read its clock")
                       : check_servers(rate ? record.steady_readers : record.wall_readers, program, before),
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

}  // namespace ordeal::agent
