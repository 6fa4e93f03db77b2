#pragma once
// A process that ordeal-agent starts from its own program: the packet engine, the holder or the tracer.

#include "common/result.h"
#include "common/time.h"
#include "nemesis/agent/proc.h"

#include <string>
#include <vector>

namespace ordeal::agent {

/// Whether the agent has joined the process namespace of its target's container. Its orphans would go to that
/// container's first process, and PostgreSQL, for one, takes the SIGKILL of any child for a crash. So its
/// helpers are its siblings there, and the container runtime reaps them.
[[nodiscard]] bool has_foreign_init();
/// For an agent with --target-pid, before it starts any helper or thread.
void look_for_foreign_init();

class HelperProcess {
 public:
  HelperProcess() = default;
  HelperProcess(const HelperProcess&) = delete;
  HelperProcess& operator=(const HelperProcess&) = delete;
  ~HelperProcess() { stop(Duration()); }

  /// `channel` becomes its os::kChannel. Requires: !runs().
  [[nodiscard]] Status start(const std::string& name, std::vector<std::string> arguments, int channel);
  /// Notices that it has ended.
  [[nodiscard]] bool runs();
  /// Kills it unless it ends by itself within `patience`.
  void stop(Duration patience);
  [[nodiscard]] const ProcessRef& process() const { return process_; }

 private:
  ProcessRef process_;
};

}  // namespace ordeal::agent
