#include "tests/integration/leftovers.h"

#include <net/if.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>

namespace ordeal::test {
namespace {

namespace fs = std::filesystem;

std::vector<pid_t> all_processes() {
  std::vector<pid_t> processes;
  for (const auto& entry : fs::directory_iterator("/proc")) {
    const std::string name = entry.path().filename();
    if (std::all_of(name.begin(), name.end(), [](char c) { return c >= '0' && c <= '9'; })) {
      processes.push_back(static_cast<pid_t>(std::stol(name)));
    }
  }
  return processes;
}

std::string read_text(const std::string& path) {
  std::ostringstream text;
  text << std::ifstream(path, std::ios::binary).rdbuf();
  return text.str();
}

bool is_descendant(pid_t process) {
  do {
    process = parent_of(process);
  } while (process > 1 && process != getpid());
  return process == getpid();
}

/// Empty for a process that has ended, also before it is reaped.
std::string namespaces_of(pid_t process) {
  std::string names;
  for (const char* kind : {"net", "mnt", "pid"}) {
    std::error_code gone;
    names += fs::read_symlink("/proc/" + std::to_string(process) + "/ns/" + kind, gone).string() + ' ';
    if (gone) return "";
  }
  return names;
}

bool enter_own_namespaces() {
  if (unshare(CLONE_NEWNS | CLONE_NEWNET) != 0) return false;
  // First cut off from the machine's mounts. Then shared again, as systemd has them, so that a mount shows
  // here if a descendant forgets to make its own private. A chroot's root need not be a mount.
  if (mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0)
    mount("none", "/", nullptr, MS_REC | MS_SHARED, nullptr);
  return true;
}

std::set<std::string> mounts_and_interfaces() {
  std::set<std::string> all;
  std::istringstream mounts(read_text("/proc/self/mounts"));
  for (std::string line; std::getline(mounts, line);) all.insert("mount " + line);
  struct if_nameindex* const interfaces = if_nameindex();
  for (const auto* one = interfaces; one != nullptr && one->if_name != nullptr; ++one)
    all.insert(std::string("interface ") + one->if_name);
  if (interfaces != nullptr) if_freenameindex(interfaces);
  return all;
}

}  // namespace

Leftovers::Leftovers() : is_private_(enter_own_namespaces()), before_(mounts_and_interfaces()) {
  prctl(PR_SET_CHILD_SUBREAPER, 1);
}

std::vector<std::string> Leftovers::list() const {
  std::vector<std::string> left;
  const std::string own = namespaces_of(getpid());
  for (const pid_t process : all_processes()) {
    if (!is_descendant(process)) continue;
    const std::string names = namespaces_of(process);
    if (!names.empty() && names != own) left.push_back("process " + std::to_string(process) + " in " + names);
  }
  if (!is_private_) return left;
  // Only what is new. The copy of a mount disappears when somebody else removes its folder.
  for (const std::string& thing : mounts_and_interfaces()) {
    if (!before_.contains(thing)) left.push_back(thing);
  }
  return left;
}

std::vector<pid_t> processes_with(const std::string& text) {
  std::vector<pid_t> found;
  for (const pid_t process : all_processes()) {
    if (process == getpid() || process == getppid()) continue;
    std::string command = read_text("/proc/" + std::to_string(process) + "/cmdline");
    std::replace(command.begin(), command.end(), '\0', ' ');
    if (command.find(text) != std::string::npos) found.push_back(process);
  }
  return found;
}

pid_t parent_of(pid_t process) {
  std::istringstream status(read_text("/proc/" + std::to_string(process) + "/status"));
  for (std::string line; std::getline(status, line);) {
    if (line.starts_with("PPid:")) return static_cast<pid_t>(std::stol(line.substr(5)));
  }
  return 0;
}

}  // namespace ordeal::test
