#include "tools/ticks/work_clock.h"

#include "os/clocks.h"
#include "os/files.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <sstream>
#include <utility>

namespace ordeal::ticks {
namespace {

/// Of the processes in /proc, or of the threads in /proc/PID/task. See proc(5).
std::vector<ProcessState> read_states(const std::string& folder) {
  std::vector<ProcessState> states;
  for (const std::filesystem::path& path : os::list_folder(folder)) {
    ProcessState state;
    if (!(std::istringstream(path.filename()) >> state.pid)) continue;
    const Result<std::string> stat = os::read_file(path / "stat");
    if (!stat.ok()) continue;
    // "PID (NAME) STATE PARENT ...", where NAME may contain anything.
    std::istringstream rest(stat->substr(stat->rfind(')') + 1));
    char letter = 0;
    rest >> letter >> state.parent;
    state.is_busy = letter == 'R' || letter == 'D';
    std::int64_t number = 0;
    for (int field = 5; field <= 17 && rest >> number; ++field) state.ticks += field >= 14 ? number : 0;
    states.push_back(state);
  }
  return states;
}

}  // namespace

std::vector<ProcessState> list_processes() {
  return read_states("/proc");
}

WorkClock::WorkClock(pid_t root) : root_(root), last_look_(os::monotonic_now()) {}

Duration WorkClock::elapsed() {
  const MonotonicTime now = os::monotonic_now();
  if (now - last_look_ < kPeriod) return elapsed_;
  // A longer gap means that Ordeal was suspended, and perhaps the program too.
  const Duration gap = std::min(now - std::exchange(last_look_, now), kPeriod * 4);
  std::vector<ProcessState> others = list_processes();
  std::int64_t ticks = 0;
  bool is_busy = false;
  for (std::vector<pid_t> family = {root_}; !family.empty();) {
    const pid_t pid = family.back();
    family.pop_back();
    for (ProcessState& other : others) {
      if (other.pid == pid) ticks += other.ticks;
      if (other.parent != pid) continue;
      other.parent = 0;  // The list is not one snapshot, so it could have a cycle.
      family.push_back(other.pid);
    }
    is_busy = is_busy ||
              (pid != ::getpid() &&
               std::ranges::any_of(read_states(fmt::format("/proc/{}/task", pid)), &ProcessState::is_busy));
  }
  const Duration used = seconds(ticks - ticks_.value_or(ticks)) / ::sysconf(_SC_CLK_TCK);
  ticks_ = ticks;
  // The lower bound ends even a wait for a disk that never answers.
  elapsed_ += is_busy ? std::clamp(used, gap / 100, gap) : gap;
  return elapsed_;
}

}  // namespace ordeal::ticks
