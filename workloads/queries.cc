#include "workloads/queries.h"

#include "checkers/consistency/consistency.h"
#include "checkers/queries/query_step.h"
#include "common/text_parts.h"
#include "workloads/micro_ops.h"

#include <algorithm>

namespace ordeal {
namespace {

constexpr std::int64_t kKeysPerGroup = 100;
constexpr std::int64_t kValuesPerGroup = 1000;
constexpr std::int64_t kValuesPerRange = 100;
constexpr std::int64_t kRangesPerGroup = 3;
/// A group with few rows gets more inserts, and a group with this many gets none.
constexpr std::uint64_t kLiveRowsMax = 5;

/// The table begins with index 1. An index is dropped only once the other exists, so queries always have one,
/// and they come to use each index that was built under load.
constexpr std::array<std::string_view, 6> kSchemaChanges = {"create-index-2", "drop-index-1", "add-column",
                                                            "create-index-1", "drop-index-2", "drop-column"};

std::int64_t group_number(const std::string& name) {
  return to_number<std::int64_t>(name).value();
}

/// The step [F [between LOW HIGH] nil] for some ranges of a group.
Value range_step(const char* f, std::int64_t group, std::int64_t first, std::int64_t count) {
  const std::int64_t low = group * kValuesPerGroup + first * kValuesPerRange;
  return Value::List{f, Value::List{"between", low, low + count * kValuesPerRange - 1}, Value()};
}

}  // namespace

std::optional<Op> QueriesWorkload::next(Rng& rng, ProcessId process) {
  // A change that overtook the one before it could drop the only index.
  if (options_.alter_every > 0 && !is_altering_ && since_alter_++ == options_.alter_every) {
    since_alter_ = 0;
    is_altering_ = true;
    return make_op(process, queries::kAlter, {}, kSchemaChanges[change_]);
  }
  Value::List steps;
  const std::size_t place = keys_.draw(rng);
  for (const std::uint64_t count = 1 + rng.below(options_.steps_max); steps.size() < count;) {
    const std::size_t here = rng.chance(3, 4) ? place : keys_.draw(rng);
    if (rng.chance(3, 5)) {
      add_read(rng, group_number(keys_.name(here)), steps);
    } else {
      steps.push_back(write_step(rng, group_number(keys_.use(here))));
    }
  }
  return make_op(process, "txn", {}, std::move(steps));
}

void QueriesWorkload::add_read(Rng& rng, std::int64_t group, Value::List& steps) {
  const std::vector<std::int64_t>& rows = groups_[group].rows;
  if (!rows.empty() && rng.chance(1, 3)) {
    steps.emplace_back(Value::List{"r", rows[rng.below(rows.size())], Value()});
    return;
  }
  const std::int64_t first = rng.between(0, kRangesPerGroup - 1);
  const std::int64_t count = rng.chance(3, 4) ? 1 : kRangesPerGroup - first;
  steps.push_back(range_step("rp", group, first, count));
  // A scan is rare, because it may lock the whole table.
  if (steps.size() < options_.steps_max && rng.chance(1, 20))
    steps.push_back(range_step("scan", group, first, count));
}

Value QueriesWorkload::write_step(Rng& rng, std::int64_t group) {
  auto& [writes, rows, live] = groups_[group];
  const std::int64_t serial = writes++;
  const std::int64_t value =
      group * kValuesPerGroup + rng.between(0, kRangesPerGroup - 1) * kValuesPerRange + serial;
  if (rng.below(kLiveRowsMax) >= live.size()) {
    rows.push_back(group * kKeysPerGroup + serial);
    return Value::List{"insert", rows.back(), value};
  }
  const std::int64_t row = live[rng.below(live.size())];
  if (rng.chance(3, 4)) return Value::List{"w", row, value};
  std::erase(live, row);
  return Value::List{"delete", row, Value()};
}

void QueriesWorkload::completed(const Op& invoke, const Op& completion) {
  if (invoke.f == queries::kAlter) {
    is_altering_ = false;
    if (completion.type == OpType::kOk && invoke.value == Value(kSchemaChanges[change_]))
      change_ = (change_ + 1) % kSchemaChanges.size();
    return;
  }
  for (const Value& each : *invoke.value.as_list()) {
    const queries::Step step = *queries::as_step(each);
    const bool exists = (step.kind == queries::StepKind::kInsert && completion.type == OpType::kOk) ||
                        (step.kind == queries::StepKind::kDelete && completion.type == OpType::kFail);
    if (exists) groups_[*step.subject->as_int() / kKeysPerGroup].live.push_back(*step.subject->as_int());
  }
}

std::optional<Op> QueriesWorkload::next_final(Rng& rng, ProcessId process) {
  while (const std::optional<std::string> name = keys_.next_final(rng)) {
    const std::int64_t group = group_number(*name);
    if (groups_[group].rows.empty()) continue;
    Value::List steps;
    // Each way of reading comes before and after the other, so that a late write cannot explain a difference.
    for (const char* f : {"rp", "scan", "rp", "scan"})
      steps.push_back(range_step(f, group, 0, kRangesPerGroup));
    for (const std::int64_t row : groups_[group].rows) steps.emplace_back(Value::List{"r", row, Value()});
    return make_op(process, "txn", {}, std::move(steps));
  }
  return std::nullopt;
}

Op QueriesWorkload::probe() const {
  return read_transaction({}, kProbeKey);
}

std::vector<std::unique_ptr<Checker>> QueriesWorkload::checkers() const {
  std::vector<std::unique_ptr<Checker>> list;
  list.push_back(make_consistency_checker("strict-serializable"));
  return list;
}

}  // namespace ordeal
