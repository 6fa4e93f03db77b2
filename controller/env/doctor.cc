#include "controller/env/doctor.h"

#include "common/user_text.h"
#include "controller/env/fault_support.h"
#include "controller/env/namespaces.h"
#include "controller/env/wire/agent_wire.h"
#include "os/clocks.h"
#include "os/fd.h"
#include "os/files.h"
#include "os/loop_disk.h"
#include "os/memory.h"
#include "os/pipe.h"
#include "os/process.h"

#include <fmt/format.h>

#include <fcntl.h>
#include <sched.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <fstream>

namespace ordeal::env {
namespace {

constexpr std::uint64_t kMiB = 1024 * 1024;
constexpr std::uint64_t kDiskMin = 1024 * kMiB;
constexpr std::uint64_t kMemoryMin = 1024 * kMiB;
constexpr double kSyncRateMin = 50;
constexpr int kCoresMin = 2;

DoctorCheck make_check(std::string name, Need need, bool ok, std::string found, std::string remedy) {
  if (ok) remedy.clear();
  return {std::move(name), need, ok, std::move(found), std::move(remedy)};
}

DoctorCheck check_namespaces() {
  const Status status = try_private_namespaces();
  const char* how = ::geteuid() == 0 ? "as root" : "with a user namespace";
  return make_check("private namespaces", Need::kRequired, status.ok(),
                    status.ok() ? how : status.error().message,
                    "fix the problem above, or use `ordeal sim`, which needs no namespaces");
}

DoctorCheck check_program(const std::string& name, const std::string& package, Need need) {
  const auto path = os::find_program(name);
  return make_check(name, need, path.has_value(), path.value_or("not found"), "apt-get install " + package);
}

DoctorCheck check_own_program(const std::string& folder, const std::string& name) {
  const std::string path = folder + "/" + name;
  const bool ok = ::access(path.c_str(), X_OK) == 0;
  return make_check(name, Need::kRequired, ok, ok ? path : fmt::format("{}: {}", path, std::strerror(errno)),
                    fmt::format("cmake --build build/dev --target {}", name));
}

/// A kind of link to try in a network namespace that is thrown away.
struct Trial {
  const char* name;
  const char* ip_command;
  const char* kernel_option;
};
constexpr std::array kTrials = {Trial{"bridge", "link add ordeal0 type bridge\n", "CONFIG_BRIDGE"},
                                Trial{"veth", "link add a0 type veth peer name b0\n", "CONFIG_VETH"}};

/// The first line that is not empty, or how it ended.
std::string gist(const os::CommandOutput& output) {
  const std::size_t begin = std::min(output.text.find_first_not_of("\n "), output.text.size());
  std::string line = output.text.substr(begin, output.text.find('\n', begin) - begin);
  return line.empty() ? fmt::format("exit code {}", output.exit_code) : line;
}

/// Empty when it worked.
std::string problem_of(const Trial& trial) {
  const auto output = os::run_command({"ip", "-batch", "-"}, trial.ip_command);
  if (!output.ok()) return output.error().message;
  return output->exit_code == 0 ? "" : gist(*output);
}

/// One line per trial, in order; fewer when the namespaces could not be made.
std::vector<std::string> try_in_scratch_network() {
  auto pipe = os::make_pipe();
  if (!pipe.ok()) return {};
  // One more process, since namespaces cannot be left again.
  const pid_t child = ::fork();
  if (child < 0) return {};
  if (child == 0) {
    const auto done = run_in_private_namespaces([&] {
      for (const Trial& trial : kTrials) {
        const std::string line = problem_of(trial) + "\n";
        if (::write(pipe->write.get(), line.data(), line.size()) < 0) return 1;
      }
      return 0;
    });
    ::_exit(done.ok() ? *done : 1);
  }
  pipe->write.close();
  std::string text = os::read_to_end(pipe->read.get());
  os::wait_for_child(child);
  std::vector<std::string> lines;
  for (std::size_t end = 0; (end = text.find('\n')) != std::string::npos; text.erase(0, end + 1))
    lines.push_back(text.substr(0, end));
  return lines;
}

void add_trials(std::vector<DoctorCheck>& checks) {
  const std::vector<std::string> problems = try_in_scratch_network();
  for (std::size_t i = 0; i < kTrials.size(); ++i) {
    const bool tried = i < problems.size();
    const bool ok = tried && problems[i].empty();
    checks.push_back(make_check(kTrials[i].name, Need::kRequired, ok,
                                ok      ? "works"
                                : tried ? problems[i]
                                        : "not tried: no private namespaces",
                                fmt::format("use a kernel with {}", kTrials[i].kernel_option)));
  }
}

/// The agent tries its own mechanisms, in a namespace that it throws away.
void add_agent_capabilities(const std::string& programs, std::vector<DoctorCheck>& checks) {
  const std::string agent = programs + "/ordeal-agent";
  if (::access(agent.c_str(), X_OK) != 0) return;  // said by its own check
  const auto output = os::run_command({agent, "--capabilities", "--own-network"});
  auto capabilities = output.ok() ? parse_capabilities(output->text) : output.error();
  const auto faults = output.ok() ? parse_fault_support(output->text) : output.error();
  if (!capabilities.ok() || !faults.ok()) {
    const Error& error = capabilities.ok() ? faults.error() : capabilities.error();
    checks.push_back(
        make_check("faults", Need::kRequired, false, error.message,
                   agent + " --capabilities did not print a valid list of capabilities. Rebuild it"));
    return;
  }
  for (Capability& capability : *capabilities) {
    std::replace(capability.name.begin(), capability.name.end(), '_', ' ');
    checks.push_back(make_check(capability.name, Need::kOptional, capability.available, capability.detail,
                                capability.install));
  }
  for (const auto& [name, kind] : faults->kinds_for_users())
    checks.push_back(make_check("fault " + name, Need::kRequired, kind.available,
                                kind.detail.empty() ? "supported by the agent" : kind.detail,
                                "see the capabilities above"));
}

DoctorCheck check_space(const std::string& directory) {
  struct statvfs space {};
  if (::statvfs(directory.c_str(), &space) != 0)
    return make_check("disk space", Need::kRequired, false,
                      fmt::format("{}: {}", directory, std::strerror(errno)), "name a directory that exists");
  const std::uint64_t free = static_cast<std::uint64_t>(space.f_bavail) * space.f_frsize;
  return make_check("disk space", Need::kRequired, free >= kDiskMin,
                    fmt::format("{} MiB free in {}", free / kMiB, directory),
                    fmt::format("free {} MiB, or choose another directory", kDiskMin / kMiB));
}

DoctorCheck check_sync_rate(const std::string& directory) {
  const auto rate = measure_sync_rate(directory);
  if (!rate.ok())
    return make_check("disk speed", Need::kRequired, false, rate.error().message, "fix the problem above");
  return make_check("disk speed", Need::kOptional, *rate >= kSyncRateMin,
                    fmt::format("{:.0f} synced 256-byte appends per second", *rate),
                    "choose a directory on a faster disk. Below 50 syncs per second, slow writes alone can "
                    "trigger elections");
}

DoctorCheck check_own_disks() {
  const Status possible = os::check_loop_disks();
  return make_check(
      "loop devices", Need::kOptional, possible.ok(),
      possible.ok() ? "a power loss shuts down the node's own file system" : possible.error().message,
      "run as root with e2fsprogs installed. Otherwise power loss is emulated, and only drops appended data");
}

DoctorCheck check_memory() {
  const std::uint64_t bytes = os::available_memory();
  return make_check("memory", Need::kOptional, bytes >= kMemoryMin,
                    fmt::format("{} MiB available", bytes / kMiB),
                    "close other programs. Five nodes use about 500 MiB");
}

DoctorCheck check_cores() {
  cpu_set_t set;
  CPU_ZERO(&set);
  const int cores = ::sched_getaffinity(0, sizeof set, &set) == 0 ? CPU_COUNT(&set) : 0;
  return make_check("cores", Need::kOptional, cores >= kCoresMin, fmt::format("{}", cores),
                    "on a single core, lower --rate, or operations will start late");
}

}  // namespace

Result<double> measure_sync_rate(const std::string& directory, Duration length) {
  const std::string path = fmt::format("{}/ordeal-sync-rate-{}", directory, ::getpid());
  const os::Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_APPEND | O_CLOEXEC, 0600));
  if (!file.open())
    return Error{ErrorCode::kPermissionDenied, fmt::format("cannot write in {}: {}. Choose another directory",
                                                           directory, std::strerror(errno))};
  ::unlink(path.c_str());  // gone with the descriptor, however this ends
  const std::array<char, 256> bytes{};
  const MonotonicTime start = os::monotonic_now();
  std::uint64_t count = 0;
  while (os::monotonic_now() - start < length) {
    if (::write(file.get(), bytes.data(), bytes.size()) != static_cast<ssize_t>(bytes.size()) ||
        ::fdatasync(file.get()) != 0)
      return Error{ErrorCode::kResourceExhausted, fmt::format("cannot write in {}: {}. Free some space there",
                                                              directory, std::strerror(errno))};
    ++count;
  }
  return static_cast<double>(count) / (os::monotonic_now() - start).seconds();
}

std::vector<DoctorCheck> examine_machine(const DoctorOptions& options) {
  const std::string programs = options.programs.empty() ? os::program_folder() : options.programs;
  const std::string data = options.data_directory.empty() ? "." : options.data_directory;
  std::vector<DoctorCheck> checks;
  checks.push_back(check_namespaces());
  checks.push_back(check_program("ip", "iproute2", Need::kRequired));
  checks.push_back(check_program("iptables-restore", "iptables", Need::kRequired));
  add_trials(checks);
  checks.push_back(check_own_program(programs, "ordeal-node"));
  checks.push_back(check_own_program(programs, "ordeal-agent"));
  add_agent_capabilities(programs, checks);
  checks.push_back(check_own_disks());
  checks.push_back(check_space(data));
  checks.push_back(check_sync_rate(data));
  checks.push_back(check_memory());
  checks.push_back(check_cores());
  return checks;
}

DoctorCheck optional_check(std::string name, const std::string& found, std::string remedy) {
  const bool ok = remedy.empty();
  return {std::move(name), Need::kOptional, ok, terminal_text(found, 4096), std::move(remedy)};
}

}  // namespace ordeal::env
