#pragma once
// Runs a user's nodes under a random schedule or a given one. Each run ends with a fault-free period, in
// which the nodes must serve again. To let any timer be late is sound only for safety.

#include "tools/ticks/world.h"

namespace ordeal::ticks {

/// Each seed draws its own mix of faults. Nothing here knows a protocol or a bug.
void run_random_steps(World& world, std::uint64_t seed);
/// Does nothing after a violation.
void run_fault_free_period(World& world);

struct RunOptions {
  bool heals = true;   ///< false: no fault-free period
  bool debug = false;  ///< as of World
};

class Simulator {
 public:
  /// The program must outlive this.
  Simulator(const Program& program, Setup setup)
      : program_(program), setup_(std::move(setup)), cluster_(program, setup_) {}

  /// Without steps, the seed draws them. kInternal: this machine could not run the program.
  [[nodiscard]] Result<Run> run(std::uint64_t seed, const std::optional<std::vector<Step>>& steps,
                                RunOptions options = {});
  /// The same, but the first run, the first failure and one seed in fifty are repeated in new processes. If
  /// they differ there, the run fails the check `determinism`.
  [[nodiscard]] Result<Run> run_checked(std::uint64_t seed,
                                        const std::optional<std::vector<Step>>& steps = {});

  [[nodiscard]] Cluster& cluster() { return cluster_; }
  [[nodiscard]] const Setup& setup() const { return setup_; }

 private:
  const Program& program_;
  const Setup setup_;
  Cluster cluster_;
  bool has_run_ = false;
  bool has_failed_ = false;
};

}  // namespace ordeal::ticks
