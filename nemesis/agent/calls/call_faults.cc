#include "nemesis/agent/calls/call_faults.h"

#include "common/check.h"
#include "nemesis/agent/data_files.h"

#include <fcntl.h>
#include <sys/syscall.h>
#include <boost/json/value.hpp>
#include <boost/json/value_from.hpp>

#include <sys/stat.h>
#include <algorithm>
#include <array>
#include <cerrno>
#include <utility>

namespace ordeal::agent {
namespace {

constexpr std::int64_t kAllCallsPpm = 1'000'000;
/// A disk fills up over time: a program that looks for room sees that there is none before a write fails.
constexpr Duration kFillingUp = seconds(1);

/// 0: it cannot be cut.
std::int64_t part_of_write(const FileCall& call, bool is_full) {
  if (call.kind != FileCallKind::kWrite) return 0;
  const WriteRange range = range_of_write(call);
  const os::Fd file = open_by_descriptor(call);
  if (range.buffers.empty()) return 0;
  const std::int64_t size = file.open() ? status_of(file).st_size : INT64_MAX;
  const std::int64_t part = short_write_bytes({range.offset, range.offset + range.size}, size, is_full);
  ORDEAL_CHECK(part == 0 || range.offset + part >= size || (range.offset + part) % kSectorBytes == 0);
  return part;
}

bool needs_space(const FileCall& call) {
  return call.kind == FileCallKind::kWrite || call.seen.data.nr == SYS_fallocate;
}

}  // namespace

std::int64_t short_write_bytes(ByteRange write, std::int64_t file_size, bool is_full) {
  const std::int64_t size = write.to - write.from;
  const std::int64_t to_block = kBlockBytes - write.from % kBlockBytes;
  if (to_block < size) return to_block;
  if (write.from % kSectorBytes == 0 && size % kSectorBytes == 0) return 0;
  if (write.from + size / 2 >= file_size) return size / 2;
  const std::int64_t to_sector = kSectorBytes - write.from % kSectorBytes;
  return to_sector < size && !is_full ? to_sector : 0;
}

boost::json::object read_disk_fault(JsonObject& body) {
  boost::json::object members;
  for (const char* name : kDiskEffects) {
    if (body.flag(name)) members[name] = true;
  }
  if (members.empty() && !body.has("sync_delay_us"))
    body.refuse("needs at least one of sync_delay_us, full, sync_fails, calls_fail, reads_fail, cuts_writes");
  for (const auto& [name, most] : {std::pair("sync_delay_us", seconds(60).us()),
                                   {"share_ppm", kAllCallsPpm},
                                   {"calls_max", INT64_MAX},
                                   {"seed", INT64_MAX}}) {
    if (body.has(name)) members[name] = body.integer(name, 1, most);
  }
  if (body.has("files")) members["files"] = boost::json::value_from(body.texts("files"));
  return members;
}

bool needs_listener(const WantedFault& fault) {
  return std::ranges::any_of(
      std::array{"calls_fail", "reads_fail", "cuts_writes", "files", "share_ppm", "calls_max"},
      [&](const char* name) { return fault.has(name); });
}

bool CallFaults::set(const std::vector<WantedFault>& faults) {
  std::erase_if(faults_, [&](const auto& active) {
    return std::ranges::count(faults, active.first, &WantedFault::id) == 0;
  });
  bool any_new = false;
  for (const WantedFault& fault : faults) {
    const Rng rng(static_cast<std::uint64_t>(fault.number_or("seed", fault.deadline.ns())));
    const auto [active, is_new] = faults_.try_emplace(fault.id, Active{fault, rng});
    active->second.wanted = fault;
    active->second.is_new = is_new;
    any_new = any_new || is_new;
  }
  return any_new;
}

/// The first call is always chosen, because a fault counts only once the program has met it.
bool CallFaults::is_chosen(Active& fault, const FileCall& call) {
  const WantedFault& wanted = fault.wanted;
  const auto matches = [&](const boost::json::value& pattern) {
    return matches_file_pattern(std::string(pattern.get_string()), call.path);
  };
  if (wanted.has("files") && std::ranges::none_of(wanted.body.members.at("files").get_array(), matches))
    return false;
  if (std::cmp_greater_equal(fault.struck, wanted.number_or("calls_max", INT64_MAX))) return false;
  return fault.struck == 0 ||
         fault.rng.chance(static_cast<std::uint64_t>(wanted.number_or("share_ppm", kAllCallsPpm)),
                          kAllCallsPpm);
}

bool CallFaults::strike(Active& fault, const FileCall& call, bool is_held, CallFate& fate) {
  const WantedFault& wanted = fault.wanted;
  const bool is_sync = waits_for_disk(call);
  const bool is_read = call.kind == FileCallKind::kRead;
  const std::int64_t slowest = microseconds(wanted.number_or("sync_delay_us", 0)).ns();
  const bool is_slow = slowest > 0 && (is_sync || is_held);
  const bool fails =
      wanted.has(is_read ? "reads_fail" : "calls_fail") || (wanted.has("sync_fails") && is_sync);
  const bool is_full = wanted.has("full") && (needs_space(call) || (is_held && !is_read));
  // A fault that may strike only one call must still make that one fail.
  const bool fills_up = is_full && fault.short_writes == 0 && wanted.number_or("calls_max", 0) != 1;
  const std::int64_t part = fills_up || wanted.has("cuts_writes") ? part_of_write(call, is_full) : 0;
  if ((!is_slow && !fails && !is_full && part == 0) || !is_chosen(fault, call)) return false;
  ++fault.struck;
  if (is_slow) {
    const Duration delay(is_held ? slowest : fault.rng.between(0, slowest));
    fault.delays = fault.delays + delay;
    fate.delay = fate.delay + delay;
  }
  if (fails || (is_full && part == 0)) fate.error = fails ? EIO : ENOSPC;
  if (part > 0) {
    fate.part = part;
    ++fault.short_writes;
  }
  return true;
}

std::optional<CallFate> CallFaults::judge(const FileCall& call, MonotonicTime now, bool is_held) {
  CallFate fate;
  bool is_struck = false;
  for (auto& [id, fault] : faults_) {
    if (now >= fault.wanted.deadline || call.path.empty() || (is_held && !fault.is_new)) continue;
    if (fault.wanted.has("full") && !needs_listener(fault.wanted)) {
      if (call.kind == FileCallKind::kSpace) {
        ++fault.refusals_of_space;
        fate.finds_no_space = is_struck = true;
      }
      if (is_held) fault.full_from = now;
      if (needs_space(call) && !fault.full_from) fault.full_from = now + kFillingUp;
      if (needs_space(call) && now < fault.full_from) continue;
    }
    if (!call.name().empty() && strike(fault, call, is_held, fate)) is_struck = true;
  }
  return is_struck ? std::optional(fate) : std::nullopt;
}

FaultSeen CallFaults::observe(const std::string& fault) const {
  if (!faults_.contains(fault)) return {Error{ErrorCode::kInternal, "it was not injected"}, {}};
  const Active& active = faults_.at(fault);
  const WantedFault& wanted = active.wanted;
  FaultSeen seen;
  const char* what = "made a call that it applies to";
  if (wanted.has("full")) {
    what = "tried to use more disk space";
    seen.counters = {{"refused", active.struck + active.refusals_of_space}};
  } else if (wanted.has("sync_delay_us") || wanted.has("sync_fails")) {
    what = "synced a file";
    const auto syncs = static_cast<std::int64_t>(active.struck);
    seen.counters = {{"syncs", syncs},
                     {"delay_mean_ns", active.delays.ns() / std::max<std::int64_t>(syncs, 1)}};
  } else {
    seen.counters = {{"struck_calls", active.struck}};
  }
  if (active.short_writes > 0) seen.counters["short_writes"] = active.short_writes;
  if (active.struck + active.refusals_of_space == 0)
    seen.in_force =
        Error{ErrorCode::kInternal, std::string("the node's program has not ") + what +
                                        " since the fault was injected" +
                                        (wanted.has("files") ? ", among those that `files` names" : "")};
  return seen;
}

}  // namespace ordeal::agent
