#pragma once
// Registers of replicas that merge later. Each value is written once, so that a read names the write that it
// saw. Two workloads: `causal-register` asks for causal consistency, as every system that is stronger gives
// it too; `crdt-register` asks only that all replicas have the same in the end, and also deletes, and bears
// registers that keep several values.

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

enum class RegisterPromise : std::uint8_t { kCausal, kConvergence };

template <RegisterPromise kPromise>
class CrdtRegisterWorkload : public PooledWorkload {
 public:
  struct Options {
    std::uint32_t keys = 8;             ///< in use at a time
    std::uint32_t writes_per_key = 64;  ///< then the key is retired
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"keys", &Options::keys, 1, 1024},
      IntegerOption<Options>{"writes_per_key", &Options::writes_per_key, 1, 10'000}};

  explicit CrdtRegisterWorkload(const Options& options)
      : PooledWorkload("x", options.keys, options.writes_per_key) {}

  [[nodiscard]] std::string_view name() const override {
    return kPromise == RegisterPromise::kCausal ? "causal-register" : "crdt-register";
  }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  [[nodiscard]] bool compares_final_reads() const override { return true; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  std::int64_t last_value_ = 0;
};

}  // namespace ordeal
