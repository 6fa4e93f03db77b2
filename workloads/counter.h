#pragma once
// The counter workload: numbers are added, and sums are read. A sum below what was added for certain shows a
// lost addition, one above what may have been added an addition that took effect twice.

#include "workloads/integer_options.h"
#include "workloads/key_pool.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal {

class CounterWorkload : public PooledWorkload {
 public:
  struct Options {
    std::uint32_t keys = 4;  ///< counters in use at a time
    /// Then the counter is retired: each addition of unknown outcome leaves a sum more room for ever.
    std::uint32_t additions_per_key = 256;
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"additions_per_key", &Options::additions_per_key, 1, 1'000'000}};

  explicit CounterWorkload(const Options& options)
      : PooledWorkload("c", options.keys, options.additions_per_key) {}

  [[nodiscard]] std::string_view name() const override { return "counter"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  [[nodiscard]] std::optional<Op> change_of(const Value& key) override { return make_op({}, "add", key, 1); }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;
};

}  // namespace ordeal
