#include "controller/run/tally.h"

#include "checkers/final_reads.h"
#include "common/op_errors.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

void add(Tally::Count& count, const Op& op) {
  switch (op.type) {
    case OpType::kInvoke:
      ++count.invoked;
      break;
    case OpType::kOk:
      ++count.ok;
      break;
    case OpType::kFail:
      ++count.fail;
      if (op.error == "mismatch") ++count.mismatch;
      break;
    case OpType::kInfo:
      ++count.info;
      break;
  }
}

}  // namespace

Tally::Count& Tally::count_of(const Op& op, bool final) {
  if (final) return counts_.final;
  return op.extra.contains(kExaminerMark) ? examiner_ : counts_.load[op.f];
}

void Tally::invoked(const Op& op, bool final) {
  ORDEAL_CHECK(op.type == OpType::kInvoke);
  add(count_of(op, final), op);
}

void Tally::completed(const Op& op, bool final) {
  ORDEAL_CHECK(op.type != OpType::kInvoke);
  add(count_of(op, final), op);
  if (op.error == "disk_full") ++counts_.disk_full;
  if (op.type == OpType::kInfo && op.error.starts_with(kErrorClientFailed) && counts_.client_failures++ == 0)
    counts_.first_client_failure =
        fmt::format("{} of {}: {}", op.f, name_keys(keys_touched(op.key, op.value)), op.error);
}

std::vector<VacuousReason> Tally::all_blames() const {
  std::vector<VacuousReason> all = final_blames_;
  all.insert(all.end(), blames_.begin(), blames_.end());
  return all;
}

Tally::Count Tally::total() const {
  Count total = counts_.final;
  const auto include = [&](const Count& count) {
    total.invoked += count.invoked;
    total.ok += count.ok;
    total.fail += count.fail;
    total.info += count.info;
    total.mismatch += count.mismatch;
  };
  include(examiner_);
  for (const auto& [f, count] : counts_.load) include(count);
  return total;
}

}  // namespace ordeal
