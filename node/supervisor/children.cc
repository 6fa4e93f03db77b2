#include "node/supervisor/children.h"

#include <dirent.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <map>
#include <set>
#include <string>

namespace ordeal::supervisor {
namespace {

/// 0: the process is gone.
pid_t parent_of(const std::string& process) {
  std::ifstream stream("/proc/" + process + "/stat");
  std::string text;
  std::getline(stream, text);
  // The name is in brackets and may hold any character, brackets and spaces included.
  const std::size_t end = text.rfind(')');
  int parent = 0;
  if (end == std::string::npos || std::sscanf(text.c_str() + end + 1, " %*c %d", &parent) != 1) return 0;
  return parent;
}

std::multimap<pid_t, pid_t> processes_by_parent() {
  std::multimap<pid_t, pid_t> found;
  DIR* directory = opendir("/proc");
  if (directory == nullptr) return found;
  while (const dirent* entry = readdir(directory)) {
    const long process = std::strtol(entry->d_name, nullptr, 10);
    if (process > 0) found.emplace(parent_of(entry->d_name), static_cast<pid_t>(process));
  }
  closedir(directory);
  return found;
}

/// Parents come before their children.
std::vector<pid_t> list_descendants() {
  const auto by_parent = processes_by_parent();
  std::vector<pid_t> found = {getpid()};
  for (std::size_t next = 0; next < found.size(); ++next) {
    const auto [begin, end] = by_parent.equal_range(found[next]);
    for (auto child = begin; child != end; ++child) found.push_back(child->second);
  }
  found.erase(found.begin());
  return found;
}

/// Until a look finds no new one, because a process may fork just before it stops.
std::vector<pid_t> stop_descendants() {
  for (std::set<pid_t> stopped;;) {
    const std::size_t before = stopped.size();
    std::vector<pid_t> descendants = list_descendants();
    for (const pid_t process : descendants) {
      if (kill(process, SIGSTOP) == 0) stopped.insert(process);
    }
    if (stopped.size() == before) return descendants;
  }
}

/// Collects the children that have ended, and says whether any other is left.
bool has_children() {
  pid_t ended = 0;
  while ((ended = waitpid(-1, nullptr, WNOHANG)) > 0) {
  }
  return ended == 0;
}

}  // namespace

std::vector<pid_t> list_children() {
  const auto by_parent = processes_by_parent();
  const auto [begin, end] = by_parent.equal_range(getpid());
  std::vector<pid_t> children;
  for (auto child = begin; child != end; ++child) children.push_back(child->second);
  return children;
}

void end_children() {
  while (has_children()) {
    const std::vector<pid_t> descendants = stop_descendants();
    if (descendants.empty()) return;  // There is no /proc to find them in.
    // Children first: the kernel wakes a stopped process group whose parent dies.
    std::for_each(descendants.rbegin(), descendants.rend(), [](pid_t process) { kill(process, SIGKILL); });
    // Each is our child by the time its turn comes.
    for (const pid_t process : descendants) waitpid(process, nullptr, 0);
  }
}

}  // namespace ordeal::supervisor
