#pragma once
// The unique-ids workload: everybody asks for ids, and no two may be the same. A system that forgets what it
// gave out, or gives out on two sides of a partition, gives one twice.

#include "workloads/workload.h"

#include <memory>
#include <optional>
#include <string_view>
#include <vector>

namespace ordeal {

struct WorkloadKind;

class UniqueIdsWorkload : public Workload {
 public:
  [[nodiscard]] std::string_view name() const override { return "unique-ids"; }
  [[nodiscard]] std::optional<Op> next(Rng& rng, ProcessId process) override;
  void completed(const Op& /*invoke*/, const Op& /*completion*/) override {}
  /// A few more ids.
  [[nodiscard]] std::optional<Op> next_final(Rng& rng, ProcessId process) override;
  void completed_final(const Op& /*invoke*/, const Op& completion) override {
    final_answers_ += completion.type == OpType::kOk ? 1 : 0;
  }
  [[nodiscard]] bool asks_again(const Op& answer) const override;
  [[nodiscard]] Op probe() const override { return make_op({}, "generate", kProbeKey); }
  [[nodiscard]] bool idempotent(std::string_view /*f*/) const override { return false; }
  [[nodiscard]] std::vector<std::unique_ptr<Checker>> checkers() const override;

 private:
  int final_ids_ = 0;
  int final_answers_ = 0;
};

[[nodiscard]] const WorkloadKind& unique_ids_kind();

}  // namespace ordeal
