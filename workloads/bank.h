#pragma once
// The bank workload: money moves between accounts, and all balances are read at once. Whatever happens, the
// total stays and no balance falls below zero; a read that is not of one moment, a lost update and a transfer
// that was half done show in it. Transfers that were lost as a whole show in the final balances.

#include "workloads/integer_options.h"
#include "workloads/sum_bounds.h"
#include "workloads/workload.h"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal {

class BankWorkload : public Workload {
 public:
  struct Options {
    std::uint32_t accounts = 8;
    std::uint32_t transfer_max = 50;
  };
  static constexpr std::array kOptions = {
      IntegerOption<Options>{"accounts", &Options::accounts, 2, 100},
      IntegerOption<Options>{"transfer_max", &Options::transfer_max, 1, 1000}};
  /// What an account holds that nobody has written yet. Clients know it (docs/reference/workloads.md).
  static constexpr std::int64_t kFirstBalance = 100;

  explicit BankWorkload(const Options& options) : options_(options), changes_(options.accounts) {}

  [[nodiscard]] std::string_view name() const override { return "bank"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& invoke, const Op& completion) override;
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  [[nodiscard]] bool allows_stale_reads() const override { return true; }
  [[nodiscard]] bool is_behind(const Op& answer) const override;
  [[nodiscard]] std::optional<std::string> refutes_mismatch(const Op& invoke) const override;
  [[nodiscard]] Op probe() const override { return read({}, kProbeKey); }
  [[nodiscard]] bool idempotent(std::string_view f) const override { return f == "read"; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  [[nodiscard]] Op read(ProcessId process, const char* bank) const;

  const Options options_;
  std::vector<SumBounds> changes_;  ///< by account
  int final_reads_ = 0;
};

}  // namespace ordeal
