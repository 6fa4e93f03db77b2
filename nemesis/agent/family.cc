#include "nemesis/agent/family.h"

#include "common/text_parts.h"
#include "nemesis/agent/wait.h"

#include <fmt/format.h>
#include <signal.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <system_error>
#include <utility>

namespace ordeal::agent {
namespace {

/// A thread that takes longer is inside a system call, and will stop before it runs the program again.
constexpr Duration kStopBeforeKill = milliseconds(500);
constexpr Duration kFamilyDeathLimit = seconds(3);

std::multimap<pid_t, ProcessRef> living_by_parent() {
  std::multimap<pid_t, ProcessRef> found;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
    const auto pid = to_number<pid_t>(entry.path().filename().string());
    const auto stat = pid ? read_stat(*pid) : std::nullopt;
    if (stat && stat->alive()) found.emplace(stat->parent, ProcessRef{stat->pid, stat->start_ticks});
  }
  return found;
}

/// Those that may be inside vfork(). It returns only when the child goes on, so they never show as stopped.
std::set<pid_t> forking_parents(const std::vector<ProcessRef>& family) {
  std::set<pid_t> parents;
  for (const ProcessRef& process : family) {
    if (const auto stat = read_stat(process.pid); stat && stat->only_forked) parents.insert(stat->parent);
  }
  return parents;
}

bool all_stopped(const std::vector<ProcessRef>& family) {
  const std::set<pid_t> forking = forking_parents(family);
  return std::ranges::all_of(family, [&](const ProcessRef& process) {
    const std::string_view still = forking.contains(process.pid) ? "TtZXD" : "TtZX";
    return std::ranges::all_of(thread_states(process.pid),
                               [&](char state) { return still.find(state) != std::string_view::npos; });
  });
}

/// A process that is gone needs no signal. Gives the first other failure.
Status signal_each(const std::vector<ProcessRef>& processes, int signal) {
  Status first;
  for (const ProcessRef& process : processes) {
    if (Status sent = signal_if_there(process, signal); first.ok()) first = std::move(sent);
  }
  return first;
}

}  // namespace

std::vector<ProcessRef> family_of(const ProcessRef& root) {
  if (!is_alive(root)) return {};
  const auto by_parent = living_by_parent();
  std::vector<ProcessRef> family = {root};
  for (std::size_t next = 0; next < family.size(); ++next) {
    const auto [begin, end] = by_parent.equal_range(family[next].pid);
    for (auto child = begin; child != end; ++child) family.push_back(child->second);
  }
  return family;
}

bool family_stopped(const ProcessRef& root) {
  const std::vector<ProcessRef> family = family_of(root);
  return !family.empty() && all_stopped(family);
}

Status stop_family(const ProcessRef& root, Duration limit) {
  std::vector<ProcessRef> family = family_of(root);
  Status sent;
  // A process that still runs may start another: only a look after all have stopped finds the last one.
  const auto complete = [&] {
    sent = signal_each(family, SIGSTOP);
    if (!sent) return true;
    const bool still = all_stopped(family);
    const std::vector<ProcessRef> before = std::exchange(family, family_of(root));
    return still && family == before;
  };
  if (!wait_until(complete, limit))
    return Error{ErrorCode::kInternal,
                 fmt::format("the threads of process {} did not stop within {}", root.pid, to_text(limit))};
  return family.empty() ? Error{ErrorCode::kUnavailable, fmt::format("process {} is gone", root.pid)} : sent;
}

Status resume_family(const ProcessRef& root) {
  return signal_each(family_of(root), SIGCONT);
}

Status kill_family(const ProcessRef& root) {
  // Ignored: what does not stop is killed all the same, and a refused signal is refused again below.
  static_cast<void>(stop_family(root, kStopBeforeKill));
  std::vector<ProcessRef> family = family_of(root);
  // Children first: the kernel wakes a stopped process group whose parent dies.
  std::ranges::reverse(family);
  if (Status sent = signal_each(family, SIGKILL); !sent) return sent;
  const auto all_gone = [&] {
    std::erase_if(family, [](const ProcessRef& process) { return !is_alive(process); });
    return family.empty();
  };
  if (wait_until(all_gone, kFamilyDeathLimit)) return {};
  return Error{ErrorCode::kInternal,
               fmt::format("process {} is still alive after SIGKILL", family.front().pid)};
}

}  // namespace ordeal::agent
