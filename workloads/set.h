#pragma once
// The set workload: elements are added, and whole sets are read. What was added for certain must be in every
// later read, so that a lost write shows, and for how long it was not there.

#include "workloads/integer_options.h"
#include "workloads/key_pool.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal {

class SetWorkload : public PooledWorkload {
 public:
  struct Options {
    std::uint32_t keys = 4;                ///< sets in use at a time
    std::uint32_t elements_per_key = 256;  ///< then the set is retired: each read returns all of it
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"elements_per_key", &Options::elements_per_key, 1, 10'000}};

  explicit SetWorkload(const Options& options)
      : PooledWorkload("s", options.keys, options.elements_per_key) {}

  [[nodiscard]] std::string_view name() const override { return "set"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  [[nodiscard]] bool is_behind(const Op& answer) const override;
  [[nodiscard]] bool judges_each_key() const override { return true; }
  [[nodiscard]] std::optional<Op> change_of(const Value& key) override {
    return make_op({}, "add", key, ++last_element_);
  }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  std::map<Value, std::vector<std::int64_t>> acknowledged_;  ///< by key
  std::int64_t last_element_ = 0;
};

}  // namespace ordeal
