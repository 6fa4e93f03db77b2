#pragma once
// The list-append workload (Elle, VLDB 2020): transactions that append unique elements to lists and read
// whole lists. What a read shows tells in which order the appends took effect, so that every anomaly of
// strict serializability shows.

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

class ListAppendWorkload : public Workload {
 public:
  struct Options {
    std::uint32_t keys = 8;              ///< in use at a time
    std::uint32_t appends_per_key = 64;  ///< then the list is retired: each read returns all of it
    std::uint32_t steps_max = 4;         ///< of a transaction, from 1
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"appends_per_key", &Options::appends_per_key, 1, 10'000},
      IntegerOption<Options>{"steps_max", &Options::steps_max, 1, 32}};

  explicit ListAppendWorkload(const Options& options)
      : steps_max_(options.steps_max), keys_("l", options.keys, options.appends_per_key) {}

  [[nodiscard]] std::string_view name() const override { return "list-append"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& /*invoke*/, const Op& /*completion*/) override {}
  /// One list at a time, each several times.
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  std::uint64_t read_back_all(std::size_t keys_max) override { return keys_.read_back_all(keys_max); }
  [[nodiscard]] Op probe() const override;
  [[nodiscard]] std::optional<Op> change_of(const Value& key) override;
  [[nodiscard]] bool idempotent(std::string_view /*f*/) const override { return false; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  const std::uint32_t steps_max_;
  KeyPool keys_;
  std::int64_t last_element_ = 0;
};

[[nodiscard]] const WorkloadKind& list_append_kind();

}  // namespace ordeal
