#pragma once
// The network of a machine without power. It sends nothing, not even the FIN or RST with which a kernel
// closes the connections of a dead process, so peers and clients keep their ends open. Rules in OUTPUT hold
// back all but the packets of the agent itself. They expire in the kernel, as those of a partition do.

#include "common/result.h"
#include "common/time.h"
#include "nemesis/agent/peers.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::agent {

class Silence {
 public:
  struct Settings {
    std::vector<Family> families = {};  ///< empty: this machine has no packet filter
    bool kernel_expiry = false;
    std::string agent_port = {};
    std::uint16_t probe_port = 0;
  };

  Silence() = default;
  explicit Silence(Settings settings) : settings_(std::move(settings)) {}

  [[nodiscard]] bool possible() const { return !settings_.families.empty(); }
  /// Begins or renews it. Requires: the node's processes are stopped or dead, or they would see errors.
  [[nodiscard]] Status hold(MonotonicTime deadline) const;
  /// Makes the kernel forget the connections that no process owns any more. It would otherwise close them
  /// when the silence is over.
  void forget_connections() const;
  /// Removes the rules, whoever wrote them.
  [[nodiscard]] Status lift() const;

 private:
  [[nodiscard]] Status write(Family family, MonotonicTime deadline, bool resets_own_end) const;

  Settings settings_;
};

}  // namespace ordeal::agent
