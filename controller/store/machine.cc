#include "controller/store/machine.h"

#include "os/files.h"
#include "os/version.h"

#include <fmt/format.h>

#include <sched.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <fstream>
#include <sstream>
#include <thread>

namespace ordeal::report {
namespace {

/// The value of PRETTY_NAME in os-release, or nothing.
std::string distribution() {
  const Result<std::string> text = os::read_file("/etc/os-release");
  if (!text.ok()) return {};
  constexpr std::string_view kKey = "PRETTY_NAME=\"";
  const std::size_t at = text->find(kKey);
  if (at == std::string::npos) return {};
  const std::size_t from = at + kKey.size();
  return text->substr(from, text->find('"', from) - from);
}

/// Cores that this process may use: a container often has fewer than the machine.
std::uint32_t usable_cores() {
  cpu_set_t set;
  if (::sched_getaffinity(0, sizeof set, &set) == 0) return static_cast<std::uint32_t>(CPU_COUNT(&set));
  return std::thread::hardware_concurrency();
}

}  // namespace

MachineInfo describe_machine() {
  MachineInfo machine;
  machine.cores = usable_cores();
  machine.memory_bytes = static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES)) *
                         static_cast<std::uint64_t>(::sysconf(_SC_PAGE_SIZE));
  utsname name{};
  if (::uname(&name) == 0) machine.kernel = fmt::format("{} {} {}", name.sysname, name.release, name.machine);
  machine.distribution = distribution();
  return machine;
}

ProcessorTime read_processor_time() {
  cpu_set_t usable;
  const bool is_limited = ::sched_getaffinity(0, sizeof usable, &usable) == 0;
  ProcessorTime time;
  std::ifstream stat("/proc/stat");
  for (std::string line; std::getline(stat, line);) {
    if (!line.starts_with("cpu") || line.starts_with("cpu ")) continue;
    std::istringstream words(line.substr(3));
    std::size_t number = 0;
    if (!(words >> number) || (is_limited && (number >= CPU_SETSIZE || !CPU_ISSET(number, &usable))))
      continue;
    // The columns are user, nice, system, idle, iowait, irq, softirq and steal.
    std::uint64_t ticks = 0;
    for (int column = 0; column < 8 && words >> ticks; ++column) {
      time.all += ticks;
      if (column != 3 && column != 4) time.busy += ticks;
    }
  }
  return time;
}

std::map<std::string, std::string> build_versions() {
  std::map<std::string, std::string> versions{{"ordeal", os::version()}, {"compiler", "g++ " __VERSION__}};
#ifdef __clang__
  versions["compiler"] = __VERSION__;
#endif
  if (*os::commit() != '\0') versions["commit"] = os::commit();
  return versions;
}

std::string build_name() {
  std::map<std::string, std::string> versions = build_versions();
  return versions["ordeal"] + (versions["commit"].empty() ? "" : " " + versions["commit"]);
}

}  // namespace ordeal::report
