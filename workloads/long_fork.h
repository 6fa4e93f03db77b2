#pragma once
// The long-fork workload: the keys of a small group are written one by one, each once, while others read the
// whole group. Two reads of which each shows a write that the other does not are a long fork: nobody can say
// which write was first, as when two sides of a partition both go on. Snapshot isolation forbids it.

#include "workloads/integer_options.h"
#include "workloads/key_pool.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

class LongForkWorkload : public PooledWorkload {
 public:
  struct Options {
    std::uint32_t groups = 4;          ///< in use at a time
    std::uint32_t keys_per_group = 3;  ///< written once each
    /// Reads and writes; then the group is retired.
    std::uint32_t operations_per_group = 32;
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"groups", &Options::groups, 1, 1024},
      IntegerOption<Options>{"keys_per_group", &Options::keys_per_group, 2, 32},
      IntegerOption<Options>{"operations_per_group", &Options::operations_per_group, 2, 10'000}};

  explicit LongForkWorkload(const Options& options)
      : PooledWorkload("g", options.groups, options.operations_per_group),
        options_(options),
        progress_(options.groups) {}

  [[nodiscard]] std::string_view name() const override { return "long-fork"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  /// The last groups, each several times.
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  [[nodiscard]] Op probe() const override;
  [[nodiscard]] bool idempotent(std::string_view /*f*/) const override { return false; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  struct Progress {
    std::string group;
    std::uint32_t written = 0;
  };

  [[nodiscard]] static std::string key_of(const std::string& group, std::uint32_t number);
  /// Each time in another order: a read that is not of one moment then shows both ways.
  [[nodiscard]] Op read_all(ProcessId process, const std::string& group, Rng& rng) const;

  const Options options_;
  std::vector<Progress> progress_;  ///< by place in the pool
};

}  // namespace ordeal
