#pragma once
// Counters of replicas that merge later: a read has all that its own session added, and in the end every node
// has the sum of everything.

#include "workloads/integer_options.h"
#include "workloads/key_pool.h"
#include "workloads/sum_bounds.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal {

class CrdtCounterWorkload : public PooledWorkload {
 public:
  struct Options {
    std::uint32_t keys = 4;  ///< counters in use at a time; from every second one something is taken, too
    /// Then the counter is retired: each addition of unknown outcome leaves a sum more room for ever.
    std::uint32_t additions_per_key = 256;
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"additions_per_key", &Options::additions_per_key, 1, 1'000'000}};

  explicit CrdtCounterWorkload(const Options& options)
      : PooledWorkload("n", options.keys, options.additions_per_key) {}

  [[nodiscard]] std::string_view name() const override { return "crdt-counter"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  [[nodiscard]] bool compares_final_reads() const override { return true; }
  [[nodiscard]] bool is_behind(const Op& answer) const override;
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  std::map<Value, SumBounds> sums_;  ///< by key
};

}  // namespace ordeal
