#pragma once
// What a run must not leave behind on the machine: network namespaces, mounts, processes.

#include <sys/types.h>

#include <set>
#include <string>
#include <vector>

namespace ordeal::test {

/// Watches what this process and its descendants leave behind. Other work on the machine does not show.
///
/// From its construction until it ends, the process adopts the orphans among its descendants. If it may, it
/// also moves into mount and network namespaces of its own, which nobody else changes. If it may not, its
/// descendants cannot mount anything or make an interface in its namespaces either.
class Leftovers {
 public:
  Leftovers();

  /// One line for each descendant in another network, mount or process namespace, and for each mount and
  /// network interface that is new since the construction. A namespace with a name is a mount.
  [[nodiscard]] std::vector<std::string> list() const;

 private:
  bool is_private_;
  std::set<std::string> before_;
};

/// Processes whose command line holds the text, this process and its ancestors left out.
[[nodiscard]] std::vector<pid_t> processes_with(const std::string& text);

/// 0 when the process is gone.
[[nodiscard]] pid_t parent_of(pid_t process);

/// Asks again until the condition holds, or until so many seconds have passed. True when it held.
template <class Condition>
bool eventually(int seconds, Condition condition);

}  // namespace ordeal::test

#include <unistd.h>

#include <chrono>

template <class Condition>
bool ordeal::test::eventually(int seconds, Condition condition) {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(seconds);
  while (!condition()) {
    if (std::chrono::steady_clock::now() > deadline) return false;
    usleep(50'000);  // Polling a machine that tells nobody when it has changed.
  }
  return true;
}
