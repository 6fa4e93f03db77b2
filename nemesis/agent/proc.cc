#include "nemesis/agent/proc.h"

#include "common/text_parts.h"
#include "nemesis/agent/json.h"
#include "os/fd.h"
#include "os/files.h"
#include "os/linux_abi.h"

#include <fmt/format.h>
#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <ctime>
#include <fstream>

namespace ordeal::agent {
namespace {

constexpr std::size_t kSmallFileMax = 64 * 1024;
/// PF_FORKNOEXEC, in the flags of /proc/PID/stat.
constexpr std::uint64_t kForkedWithoutExec = 0x40;

std::optional<ProcessStat> read_stat_file(const std::string& path) {
  const auto text = read_small_file(path);
  return text ? parse_stat(*text) : std::nullopt;
}

}  // namespace

std::optional<ProcessStat> parse_stat(std::string_view text) {
  const std::size_t name_begin = text.find('(');
  const std::size_t name_end = text.rfind(')');
  if (name_begin == std::string_view::npos || name_end == std::string_view::npos || name_end < name_begin)
    return std::nullopt;
  const auto before = split_at(text.substr(0, name_begin), " \n");
  const auto after = split_at(text.substr(name_end + 1), " \n");  // from field 3, the state
  if (before.size() != 1 || after.size() < 20 || after[0].size() != 1) return std::nullopt;
  const auto pid = to_number<pid_t>(before[0]);
  const auto parent = to_number<pid_t>(after[1]);
  const auto start = to_number<std::uint64_t>(after[19]);
  if (!pid || !parent || !start) return std::nullopt;
  const bool only_forked = (to_number<std::uint64_t>(after[6]).value_or(0) & kForkedWithoutExec) != 0;
  const std::int64_t reaped =
      to_number<std::int64_t>(after[13]).value_or(0) + to_number<std::int64_t>(after[14]).value_or(0);
  return ProcessStat{*pid, after[0][0], *parent, *start, only_forked, reaped};
}

Result<PidFile> parse_pid_file(std::string_view text) {
  JsonObject object = JsonObject::parse(text);
  const PidFile file{static_cast<pid_t>(object.integer("supervisor", 1, INT32_MAX)),
                     static_cast<pid_t>(object.integer("replica", 0, INT32_MAX)),
                     static_cast<std::uint64_t>(object.integer("incarnation", 0, INT64_MAX)),
                     static_cast<std::uint64_t>(object.integer_or("ended", 0, INT64_MAX, 0))};
  if (!object.status()) return object.status().error();
  return file;
}

std::optional<ProcessStat> read_stat(pid_t pid) {
  std::optional<ProcessStat> stat = read_thread_stat(pid);
  if (!stat || stat->alive()) return stat;
  for (const char state : thread_states(pid)) {
    if (!stat->alive()) stat->state = state;
  }
  return stat;
}

std::optional<ProcessStat> read_thread_stat(pid_t thread) {
  return read_stat_file(fmt::format("/proc/{}/stat", thread));
}

std::vector<pid_t> threads_of(pid_t pid) {
  std::vector<pid_t> threads;
  for (const auto& task : os::list_folder(fmt::format("/proc/{}/task", pid))) {
    if (const auto thread = to_number<pid_t>(task.filename().string())) threads.push_back(*thread);
  }
  std::sort(threads.begin(), threads.end());
  return threads;
}

/// A thread that the controller holds at a file call takes no SIGSTOP, but stands as still as a traced one.
static bool is_held(pid_t pid, pid_t thread) {
  std::string waits_in;
  std::ifstream(fmt::format("/proc/{}/task/{}/wchan", pid, thread)) >> waits_in;
  return waits_in.find("seccomp") != std::string::npos;
}

std::vector<char> thread_states(pid_t pid) {
  std::vector<char> states;
  for (const pid_t thread : threads_of(pid)) {
    // A thread may end between the two readings.
    if (const auto stat = read_stat_file(fmt::format("/proc/{}/task/{}/stat", pid, thread)))
      states.push_back(stat->state == 'D' && is_held(pid, thread) ? 't' : stat->state);
  }
  return states;
}

std::optional<std::int64_t> cpu_time_ns(pid_t pid) {
  clockid_t clock = 0;
  timespec time{};
  if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &time) != 0) return std::nullopt;
  return std::int64_t{time.tv_sec} * 1'000'000'000 + time.tv_nsec;
}

bool is_alive(const ProcessRef& process) {
  if (process.pid <= 0) return false;
  const auto stat = read_stat(process.pid);
  return stat && stat->alive() && stat->start_ticks == process.start_ticks;
}

Status send_signal(const ProcessRef& process, int signal) {
  const Error gone{ErrorCode::kNotFound, fmt::format("process {} is gone", process.pid)};
  if (process.pid <= 0) return gone;
  // The descriptor pins the process; the start time is compared afterwards, so no reuse of the pid can come
  // between.
  const os::Fd handle(static_cast<int>(syscall(SYS_pidfd_open, process.pid, 0)));
  if (!handle.open()) {
    if (errno == ESRCH) return gone;
    return Error{ErrorCode::kInternal, fmt::format("pidfd_open({}): {}", process.pid, std::strerror(errno))};
  }
  if (!is_alive(process)) return gone;
  if (syscall(SYS_pidfd_send_signal, handle.get(), signal, nullptr, 0) == 0) return {};
  if (errno == ESRCH) return gone;
  if (errno == EPERM)
    return Error{
        ErrorCode::kPermissionDenied,
        fmt::format("not permitted to signal process {}. Run the agent as the same user or with CAP_KILL",
                    process.pid)};
  return Error{ErrorCode::kInternal,
               fmt::format("cannot signal process {}: {}", process.pid, std::strerror(errno))};
}

Status signal_if_there(const ProcessRef& process, int signal) {
  Status sent = send_signal(process, signal);
  return !sent && sent.error().code == ErrorCode::kNotFound ? Status() : sent;
}

std::int64_t number_after(const std::string& text, std::string_view label, int base) {
  const std::size_t at = text.find(label);
  return at == std::string::npos ? 0 : std::strtoll(text.c_str() + at + label.size(), nullptr, base);
}

std::int64_t number_in_file(const std::string& path, std::string_view label) {
  const auto text = read_small_file(path);
  return text ? number_after(*text, label) : 0;
}

Result<std::string> read_small_file(const std::string& path) {
  return os::read_file(path, kSmallFileMax, os::Pipes::kWait);
}

}  // namespace ordeal::agent
