#include "node/supervisor/container.h"

#include "node/supervisor/pid_note.h"

#include <signal.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <bit>
#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>
#include <string_view>

namespace ordeal::supervisor {
namespace {

/// The agent or the platform kills first.
constexpr int kContainerStopSeconds = 24 * 3600;
constexpr useconds_t kLookAgainUs = 2000;

/// A crash is never restarted, so that the run sees it.
std::vector<int> restart_codes(std::string_view policy) {
  constexpr int kExitCodeMax = 255;
  std::vector<int> codes;
  for (int code = policy == "always" ? 0 : 1; code <= kExitCodeMax; ++code) {
    if (!is_crash_exit_code(code)) codes.push_back(code);
  }
  return codes;
}

/// An image may preload a library of its own, such as an allocator.
std::string with_own_preload(std::string variable) {
  const char* own = std::getenv("LD_PRELOAD");  // NOLINT(concurrency-mt-unsafe): there is one thread
  if (own != nullptr && variable.starts_with("LD_PRELOAD=")) variable.append(":").append(own);
  return variable;
}

struct Origin {
  bool is_entered = false;   ///< its parent is outside of this process namespace
  bool has_program = false;  ///< it has called exec, so it is no longer the container runtime's code
};

Origin origin_of(pid_t process) {
  constexpr unsigned kForkedWithoutExec = 0x40;  // PF_FORKNOEXEC
  std::ifstream stream("/proc/" + std::to_string(process) + "/stat");
  std::string text;
  std::getline(stream, text);
  int parent = -1;
  unsigned flags = 0;
  char state = 'Z';
  if (const std::size_t end = text.rfind(')'); end != std::string::npos) {
    int skipped = 0;
    std::istringstream(text.substr(end + 1)) >> state >> parent >> skipped >> skipped >> skipped >> skipped >>
        flags;
  }
  return {parent == 0 && state != 'Z', (flags & kForkedWithoutExec) == 0};
}

/// Process 1 holds the pod's namespaces.
std::optional<pid_t> find_newcomer() {
  std::error_code error;
  for (std::filesystem::directory_iterator at("/proc", error), end; !error && at != end;
       at.increment(error)) {
    const auto process = static_cast<pid_t>(std::strtol(at->path().filename().c_str(), nullptr, 10));
    if (process > 1 && process != getpid() && origin_of(process).is_entered) return process;
  }
  return std::nullopt;
}

bool wait_for_exec(pid_t process) {
  for (int status = 0; waitpid(process, &status, __WALL) == process && WIFSTOPPED(status);) {
    const int event = status >> 16;
    if (event == PTRACE_EVENT_EXEC) return true;
    ptrace(PTRACE_CONT, process, nullptr, event == 0 ? WSTOPSIG(status) : 0);
  }
  return false;
}

/// A traced process that is stopped keeps its signals pending. 0: it has ended.
int wait_for_stop_signal(pid_t process) {
  constexpr std::string_view kPending = "ShdPnd:";
  // The runtime's own code may have left these.
  constexpr std::uint64_t kNoise = (1ULL << (SIGURG - 1)) | (1ULL << (SIGCHLD - 1));
  for (; origin_of(process).is_entered; usleep(10 * kLookAgainUs)) {
    std::ifstream stream("/proc/" + std::to_string(process) + "/status");
    for (std::string line; std::getline(stream, line);) {
      if (!line.starts_with(kPending)) continue;
      const std::uint64_t signals = std::strtoull(line.c_str() + kPending.size(), nullptr, 16) & ~kNoise;
      if (signals != 0) return std::countr_zero(signals) + 1;
    }
  }
  return 0;
}

void print_entrypoint(pid_t process) {
  std::ifstream stream("/proc/" + std::to_string(process) + "/cmdline");
  std::vector<std::string> command;
  for (std::string word; std::getline(stream, word, '\0');) command.push_back(word);
  const int stop = wait_for_stop_signal(process);
  if (stop == 0 || command.empty()) return;
  std::printf("%s\n", entrypoint_line(command, stop).c_str());
  std::fflush(stdout);
}

}  // namespace

ReadTask container_task(const std::vector<std::string>& words) {
  const auto separator = std::ranges::find(words, "--");
  if (separator == words.end() || separator + 1 == words.end()) return {{}, "a command must follow --"};
  Task task;
  task.is_container = true;
  task.stop_seconds = kContainerStopSeconds;
  TaskProcess& process = task.processes.emplace_back();
  process.command.assign(separator + 1, words.end());
  process.name = process.command.front();
  for (auto word = words.begin(); word != separator; ++word) {
    const std::string name = word->substr(0, word->find('='));
    const std::string value = word->substr(std::min(name.size() + 1, word->size()));
    if (name == "stop" && signal_number(value) != 0) {
      task.stop = value;
    } else if (name == "restart" && (value == "always" || value == "on-failure")) {
      process.restart = restart_codes(value);
    } else if (name == "tmpfs") {
      task.emptied.push_back(value);
    } else if (name == "calls") {
      task.file_calls = value;
    } else if (name == "env") {
      task.environment.push_back(with_own_preload(value));
    } else {
      return {{}, "unknown setting '" + *word + "'"};
    }
  }
  return {task, {}};
}

std::uint64_t count_kills_for_memory() {
  // Control groups of version 2, then of version 1.
  for (const char* file : {"/sys/fs/cgroup/memory.events", "/sys/fs/cgroup/memory/memory.oom_control"}) {
    std::ifstream stream(file);
    std::uint64_t count = 0;
    for (std::string name; stream >> name >> count;) {
      if (name == "oom_kill") return count;
    }
  }
  return 0;
}

// A process that is found too late is killed too. The kubelet then starts it again, so a reading may be slow
// but is never wrong.
std::string read_entrypoints() {
  for (;; usleep(kLookAgainUs)) {
    const std::optional<pid_t> process = find_newcomer();
    if (!process) continue;
    if (ptrace(PTRACE_SEIZE, *process, nullptr, PTRACE_O_TRACEEXEC | PTRACE_O_EXITKILL) != 0) {
      if (errno == EPERM && origin_of(*process).is_entered)
        return std::string("cannot trace the container: ") + std::strerror(EPERM);
      continue;
    }
    if (!origin_of(*process).has_program && wait_for_exec(*process)) print_entrypoint(*process);
    kill(*process, SIGKILL);
    waitpid(*process, nullptr, __WALL);
  }
}

}  // namespace ordeal::supervisor
