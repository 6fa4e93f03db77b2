#pragma once
// Sets of replicas that merge later: elements are added and removed, and whole sets are read. In the end all
// nodes have the same; nothing that was added is lost, and nothing that was removed comes back.

#include "workloads/integer_options.h"
#include "workloads/key_pool.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

class CrdtSetWorkload : public PooledWorkload {
 public:
  struct Options {
    std::uint32_t keys = 4;                ///< sets in use at a time
    std::uint32_t elements_per_key = 128;  ///< that are added; then the set is retired
    std::uint32_t size = 0;  ///< a set grows to so many elements and is kept there; 0: it goes on growing
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"elements_per_key", &Options::elements_per_key, 1, 1'000'000},
      IntegerOption<Options>{"size", &Options::size, 0, 10'000}};

  explicit CrdtSetWorkload(const Options& options)
      : PooledWorkload("e", options.keys, options.elements_per_key), size_(options.size) {}

  [[nodiscard]] std::string_view name() const override { return "crdt-set"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  [[nodiscard]] bool compares_final_reads() const override { return true; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  std::uint32_t size_;
  std::int64_t last_element_ = 0;
  std::map<std::string, std::vector<std::int64_t>> added_;  ///< and not yet asked to be removed
};

}  // namespace ordeal
