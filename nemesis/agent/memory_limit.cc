#include "nemesis/agent/memory_limit.h"

#include "nemesis/agent/family.h"

#include <fmt/format.h>
#include <sys/resource.h>
#include <boost/json/value.hpp>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>

namespace ordeal::agent {
namespace {

constexpr const char* kHeadroom = "headroom_bytes";

/// What RLIMIT_DATA is held against; 0 when the process is gone.
std::uint64_t allocated_bytes(pid_t process) {
  return static_cast<std::uint64_t>(number_in_file(fmt::format("/proc/{}/status", process), "\nVmData:")) *
         1024;
}

rlim_t data_limit(pid_t process) {
  rlimit limit{};
  return prlimit(process, RLIMIT_DATA, nullptr, &limit) == 0 ? limit.rlim_cur : RLIM_INFINITY;
}

Status set_data_limit(pid_t process, rlim_t bytes) {
  rlimit limit{};
  if (prlimit(process, RLIMIT_DATA, nullptr, &limit) == 0) {
    limit.rlim_cur = std::min(bytes, limit.rlim_max);
    if (prlimit(process, RLIMIT_DATA, &limit, nullptr) == 0) return {};
  }
  if (errno == ESRCH) return {};
  return Error{ErrorCode::kUnsupported, fmt::format("cannot limit the node's memory: {}. To limit another "
                                                    "user's process, the agent needs CAP_SYS_RESOURCE",
                                                    std::strerror(errno))};
}

}  // namespace

boost::json::object MemoryLimit::read(std::string_view, JsonObject& body) const {
  return {{kHeadroom, body.integer_or(kHeadroom, 0, std::int64_t{1} << 40, 0)}};
}

Status MemoryLimit::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  wanted_ = faults;
  const UndoNote note{"limit", last_deadline(faults), /*lasting=*/true};
  if (faults.empty()) {
    if (limited_.pid == 0) return {};
    if (Status undone = undo(note.what); !undone) return undone;
    limited_ = {};
    return guard({});
  }
  std::uint64_t headroom = UINT64_MAX;
  for (const WantedFault& fault : faults)
    headroom = std::min(headroom, static_cast<std::uint64_t>(fault.number_or(kHeadroom, 0)));
  const auto replica = replica_.find_replica();
  if (!replica && limited_.pid == 0) return replica.error();
  if (Status guarded = guard(note); !guarded) return guarded;
  // A renewal must not grant the headroom anew.
  if (!replica || (*replica == limited_ && headroom == headroom_)) return {};
  return limit(*replica, headroom);
}

Status MemoryLimit::limit(const ProcessRef& replica, std::uint64_t headroom) {
  limited_ = replica;
  headroom_ = headroom;
  for (const ProcessRef& process : family_of(replica)) {
    if (Status done = set_data_limit(process.pid, allocated_bytes(process.pid) + headroom); !done)
      return done;
  }
  return {};
}

Result<std::map<std::string, FaultSeen>> MemoryLimit::observe() {
  std::map<std::string, FaultSeen> seen;
  if (wanted_.empty()) return seen;
  Status in_force;
  std::uint64_t allocated = 0;
  std::uint64_t allowed = 0;
  for (const ProcessRef& process : family_of(limited_)) {
    if (const rlim_t bytes = data_limit(process.pid); bytes != RLIM_INFINITY) {
      allocated += allocated_bytes(process.pid);
      allowed += bytes;
    } else if (is_alive(process)) {
      in_force = Error{ErrorCode::kInternal, fmt::format("process {} has no memory limit", process.pid)};
    }
  }
  for (const WantedFault& fault : wanted_)
    seen[fault.id] = {
        in_force,
        {{"allocated_bytes", allocated}, {"limit_bytes", allowed}, {"died", is_alive(limited_) ? 0 : 1}}};
  return seen;
}

/// The supervisor still has the limit that its children began with.
Status MemoryLimit::undo(std::string_view what) const {
  if (what.empty()) return {};
  const auto supervisor = replica_.find_supervisor();
  if (!supervisor) return {};  // Its children went with it.
  const rlim_t usual = data_limit(supervisor->pid);
  for (const ProcessRef& process : family_of(*supervisor)) {
    if (data_limit(process.pid) >= usual) continue;
    if (Status done = set_data_limit(process.pid, usual); !done) return done;
  }
  return replica_.has_broken() ? replica_.start() : Status();
}

}  // namespace ordeal::agent
