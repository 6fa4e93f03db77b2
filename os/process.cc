#include "os/process.h"

#include "common/byte_text.h"
#include "os/capture.h"
#include "os/clocks.h"
#include "os/fd.h"
#include "os/spawn.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <grp.h>
#include <poll.h>
#include <pwd.h>
#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <deque>
#include <filesystem>
#include <fstream>
#include <utility>

namespace ordeal::os {
namespace {

/// A wait status, exit code 255: of a child that somebody else has reaped nobody knows that it did well.
constexpr int kEndUnknown = 255 << 8;

std::string_view variable_name(std::string_view entry) {
  return entry.substr(0, entry.find('='));
}

std::vector<std::string> full_environment(const std::vector<std::string>& more) {
  std::vector<std::string> result = more;
  std::erase_if(result, [](const std::string& entry) { return variable_name(entry) == entry; });
  for (char** entry = environ; *entry != nullptr; ++entry) {
    // Of two with one name most programs see the first, some the last.
    const bool replaced = std::any_of(more.begin(), more.end(), [&](const std::string& other) {
      return variable_name(other) == variable_name(*entry);
    });
    if (!replaced) result.emplace_back(*entry);
  }
  return result;
}

/// Whether this id exists in the user namespace that we are in.
bool is_mapped(const char* map, std::uint64_t id) {
  std::ifstream file(map);
  for (std::uint64_t inside = 0, outside = 0, count = 0; file >> inside >> outside >> count;) {
    if (inside <= id && id - inside < count) return true;
  }
  return false;
}

Result<Identity> find_identity(const std::string& name) {
  const passwd* entry = ::getpwnam(name.c_str());  // NOLINT(concurrency-mt-unsafe): there is one thread
  if (entry == nullptr)
    return Error{ErrorCode::kNotFound, fmt::format("the user {} does not exist on this machine", name)};
  Identity identity{entry->pw_uid, entry->pw_gid, {}};
  if (::geteuid() == identity.user) return identity;
  if (::geteuid() != 0 || !is_mapped("/proc/self/uid_map", identity.user) ||
      !is_mapped("/proc/self/gid_map", identity.group))
    return Error{
        ErrorCode::kUnsupported,
        fmt::format("only root can start programs as {}. Run as root, or remove the user setting", name)};
  int count = 64;
  identity.groups.resize(static_cast<std::size_t>(count));
  if (::getgrouplist(name.c_str(), identity.group, identity.groups.data(), &count) < 0) count = 0;
  identity.groups.resize(static_cast<std::size_t>(count));
  return identity;
}

/// The folder above this one that keeps them out; empty: none does.
std::string closed_to(const Identity& identity, const std::string& folder) {
  std::error_code error;
  std::filesystem::path path = std::filesystem::absolute(folder, error);
  while (path.has_relative_path()) {
    path = path.parent_path();
    struct stat entry {};
    if (::stat(path.c_str(), &entry) != 0) return path;
    const mode_t needed = entry.st_uid == identity.user    ? S_IXUSR
                          : entry.st_gid == identity.group ? S_IXGRP
                                                           : S_IXOTH;
    if ((entry.st_mode & needed) == 0) return path;
  }
  return {};
}

SpawnOptions tied_child(const std::string& name, const std::vector<std::string>& command,
                        int network_namespace) {
  return {.name = name,
          .program = command[0],
          .command = command,
          .signals = Signals::kResetUsual,
          .tied = true,
          .wait_for_exec = false,
          .network_namespace = network_namespace};
}

std::string end_text(int status) {
  if (WIFSIGNALED(status)) return kEndedBySignal + std::to_string(WTERMSIG(status));
  const int code = WEXITSTATUS(status);
  return exit_code_text(code) + (code == kCannotExec ? ": it could not be executed" : "");
}

Error no_program(std::string_view name) {
  return {ErrorCode::kNotFound, fmt::format("the program {} was not found", name)};
}

}  // namespace

Result<Process> Process::start(Options options) {
  ORDEAL_CHECK(!options.command.empty());
  if (options.command[0].find('/') == std::string::npos) {
    const auto found = find_program(options.command[0]);
    if (!found) return no_program(options.command[0]);
    options.command[0] = *found;
  }
  if (::access(options.command[0].c_str(), X_OK) != 0)
    return Error{ErrorCode::kNotFound,
                 fmt::format("cannot run {}: {}. Build the target {}, or specify the directory that contains "
                             "Ordeal's programs",
                             options.command[0], std::strerror(errno),
                             options.command[0].substr(options.command[0].rfind('/') + 1))};
  const Fd in(::open("/dev/null", O_RDONLY | O_CLOEXEC));
  const Fd out(::open(options.log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644));
  if (!out.open() && errno == EMFILE)
    return Error{ErrorCode::kResourceExhausted,
                 fmt::format("cannot start {}: too many open files. Raise `ulimit -n`", options.name)};
  if (!in.open() || !out.open())
    return Error{ErrorCode::kPermissionDenied,
                 fmt::format("cannot write {}: {}. Choose another directory for the run", options.log,
                             std::strerror(errno))};
  SpawnOptions child = tied_child(options.name, options.command, options.network_namespace);
  child.environment = full_environment(options.environment);
  child.input = options.input >= 0 ? options.input : in.get();
  child.output = options.output >= 0 ? options.output : out.get();
  child.errors = out.get();
  child.folder = options.folder;
  child.mounts = options.mounts;
  child.mounts_of = options.mounts_of;
  if (!options.user.empty()) {
    auto found = find_identity(options.user);
    if (!found.ok()) return found.error();
    child.identity = *std::move(found);
  }
  const auto pid = spawn(child);
  if (!pid.ok()) return pid.error();
  return Process(std::move(options), *pid);
}

Process::Process(Process&& other) noexcept
    : options_(std::move(other.options_)),
      pid_(std::exchange(other.pid_, -1)),
      ended_(std::move(other.ended_)) {}

Process& Process::operator=(Process&& other) noexcept {
  std::swap(options_, other.options_);
  std::swap(pid_, other.pid_);
  std::swap(ended_, other.ended_);
  return *this;
}

Process::~Process() {
  if (pid_ < 0 || ended_) return;
  signal(SIGKILL);
  wait(seconds(5));
}

std::optional<std::string> Process::ended() {
  if (ended_ || pid_ < 0) return ended_;
  int status = 0;
  if (::waitpid(pid_, &status, WNOHANG) == pid_) ended_ = end_text(status);
  return ended_;
}

void Process::signal(int number) {
  // Not reaped yet, so that the number cannot belong to another process by now.
  if (pid_ > 0 && !ended_) ::kill(pid_, number);
}

bool Process::wait(Duration limit) {
  const MonotonicTime deadline = monotonic_now() + limit;
  while (!ended()) {
    if (monotonic_now() >= deadline) {
      signal(SIGKILL);
      ended_ = end_text(wait_for_child(pid_));
      return false;
    }
    ::poll(nullptr, 0, 5);
  }
  return true;
}

Status give_to(const std::string& user, const std::string& folder) {
  if (user.empty()) return {};
  const auto identity = find_identity(user);
  if (!identity.ok()) return identity.error();
  if (const std::string closed = closed_to(*identity, folder); !closed.empty())
    return Error{ErrorCode::kPermissionDenied,
                 fmt::format("the user {} cannot enter {}, a parent directory of {}. Choose a --store that "
                             "all users can access",
                             user, closed, folder)};
  if (::chown(folder.c_str(), identity->user, identity->group) == 0) return {};
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("cannot change the owner of {} to {}: {}", folder, user, std::strerror(errno))};
}

int wait_for_child(pid_t pid) {
  int status = kEndUnknown;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

std::string tail(const std::string& path, std::size_t lines) {
  constexpr std::streamoff kBytesRead = 256 * 1024;
  constexpr std::size_t kLineBytesMax = 1000;
  std::ifstream file(path, std::ios::ate);
  const std::streamoff start = std::max<std::streamoff>(0, std::streamoff(file.tellg()) - kBytesRead);
  file.seekg(start);
  std::deque<std::string> last;
  for (std::string line; std::getline(file, line);) {
    if (start > 0 && last.empty()) line.insert(0, "...");
    if (line.ends_with('\r')) line.pop_back();
    if (line.size() > kLineBytesMax) line.replace(kLineBytesMax, std::string::npos, "...");
    last.push_back(printable(line));
    if (last.size() > lines) last.pop_front();
  }
  if (last.empty()) return "    (empty)";
  std::string text;
  for (const std::string& line : last) text += (text.empty() ? "    " : "\n    ") + line;
  return text;
}

std::optional<std::string> find_program(std::string_view name) {
  return search_path(name, "/usr/sbin:/sbin:/usr/bin:/bin");
}

Result<CommandOutput> run_command(const std::vector<std::string>& command, std::string_view input,
                                  int network_namespace) {
  ORDEAL_CHECK(!command.empty());
  std::vector<std::string> full = command;
  if (full[0].find('/') == std::string::npos) {
    const auto found = find_program(full[0]);
    if (!found) return no_program(full[0]);
    full[0] = *found;
  }
  auto captured = capture(tied_child(full[0], full, network_namespace), {.input = input});
  if (!captured.ok()) return captured.error();
  const int status = captured->status;
  return CommandOutput{WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status),
                       std::move(captured->output)};
}

std::string program_folder() {
  std::error_code error;
  const std::filesystem::path path = std::filesystem::read_symlink("/proc/self/exe", error);
  return error ? "." : path.parent_path().string();
}

std::string variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return value == nullptr ? "" : value;
}

}  // namespace ordeal::os
