#pragma once
// The lock workload. Each client acquires a lock, perhaps extends it, updates the value that it protects, and
// releases it. An extension is another `acquire` by the holder. An `update` reads the value, writes a new
// one and answers both, so two that read the same value show a lost update.

#include "workloads/integer_options.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <map>

namespace ordeal {

class LockWorkload : public Workload {
 public:
  struct Options {
    std::uint32_t keys = 4;            ///< locks, each with its value
    std::uint32_t extensions_max = 1;  ///< a holder extends from 0 to so many times
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"extensions_max", &Options::extensions_max, 0, 100}};

  explicit LockWorkload(const Options& options) : options_(options) {}

  [[nodiscard]] std::string_view name() const override { return "lock"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  [[nodiscard]] bool idempotent(std::string_view f) const override { return f == "read"; }
  /// Harm, overlap and fencing. A run leaves out those that its plan does not ask for.
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  /// From a process's first acquire to its release.
  struct Turn {
    Value key;
    std::uint64_t extensions_left = 0;
    bool holds = false;
    bool done = false;  ///< only the release is left
  };

  Options options_;
  std::map<ProcessId, Turn> turns_;
  std::uint64_t updates_ = 0;
  std::uint32_t final_reads_ = 0;
};

}  // namespace ordeal
