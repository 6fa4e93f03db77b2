#include "checkers/simple/finding_builder.h"

#include "checkers/shown_at.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr std::size_t kWitnessesMax = 5;

/// Beyond the limit, only the first witness of each kind of anomaly stays.
void drop_repeated_witnesses(std::vector<Witness>& kept) {
  for (std::size_t end = kept.size(); end > kWitnessesMax; --end) {
    const auto last = kept.begin() + static_cast<std::ptrdiff_t>(end - 1);
    if (std::ranges::find(kept, last->anomaly, &Witness::anomaly) != last) kept.erase(last);
  }
}

}  // namespace

std::int64_t FindingBuilder::figure(std::string_view name) const {
  const auto found = details_.find(name);
  const std::int64_t* number = found != details_.end() ? found->second.as_int() : nullptr;
  return number != nullptr ? *number : 0;
}

std::string FindingBuilder::about_key(const std::string& why) const {
  return key_.is_nil() ? why : fmt::format("key {}: {}", to_text(key_), why);
}

void FindingBuilder::accuse(std::string_view name, Witness witness, const std::string& why) {
  add(name, 1);
  finding_.verdict = Verdict::kInvalid;
  witness.why = fmt::format("{} ({})", why, name);
  witness.summary = why;
  witness.anomaly = anomaly_code(name);
  if (!key_.is_nil()) witness.key = key_;
  std::vector<Witness>& kept = finding_.witnesses;
  const auto rank = [](const Witness& each) { return std::pair(is_transient(each), shown_at(each)); };
  const auto place = std::ranges::upper_bound(kept, rank(witness), {}, rank);
  if (place == kept.begin()) finding_.why = about_key(witness.why);
  kept.insert(place, std::move(witness));
  drop_repeated_witnesses(kept);
}

void FindingBuilder::give_up(const std::string& why) {
  if (finding_.verdict != Verdict::kValid) return;
  finding_.verdict = Verdict::kUnknown;
  finding_.why = about_key(why);
}

Finding FindingBuilder::finish(const std::string& valid_why) && {
  if (finding_.verdict == Verdict::kValid) finding_.why = valid_why;
  finding_.details = std::move(details_);
  return std::move(finding_);
}

bool knows_all(const HistoryTable& history, const std::vector<OperationRow>& operations, KnownNames names,
               FindingBuilder& builder) {
  for (const OperationRow& operation : operations) {
    const std::string& f = history.f_text(operation.invoke);
    if (std::find(names.begin(), names.end(), f) != names.end()) continue;
    if (outcome_of(history, operation) == OpType::kFail) continue;
    builder.give_up(fmt::format("operation {} is \"{}\", but the model supports only {}",
                                history.number(operation.invoke), f, fmt::join(names, ", ")));
    return false;
  }
  return true;
}

void judge_keys(const HistoryTable& history, const Budget& budget, KnownNames names, FindingBuilder& builder,
                const std::function<void(const std::vector<OperationRow>&)>& judge) {
  const std::vector<KeySlice> slices = split_by_key(history);
  builder.count("keys", static_cast<std::int64_t>(slices.size()));
  for (const KeySlice& slice : slices) {  // nil comes first
    if (budget.stopped()) {
      builder.about({});
      return builder.give_up("the check was stopped before it reached every key");
    }
    builder.about(slice.key);
    if (knows_all(history, slice.operations, names, builder)) {
      judge(slice.operations);
    } else if (slice.key.is_nil()) {
      return;
    }
  }
  builder.about({});
}

WitnessStep step_of(const OperationRow& operation, std::string text) {
  WitnessStep step{.invoke = operation.invoke, .complete = std::nullopt, .text = std::move(text)};
  if (operation.completed()) step.complete = operation.complete;
  return step;
}

OpType outcome_of(const HistoryTable& history, const OperationRow& operation) {
  return operation.completed() ? history.type(operation.complete) : OpType::kInfo;
}

Value result_of(const HistoryTable& history, const OperationRow& operation) {
  return history.pool().value(history.value(operation.complete));
}

Value argument_of(const HistoryTable& history, const OperationRow& operation) {
  return history.pool().value(history.value(operation.invoke));
}

Result<std::int64_t> delta_of(const HistoryTable& history, const OperationRow& operation) {
  const std::string& f = history.f_text(operation.invoke);
  const Value argument = argument_of(history, operation);
  const std::int64_t sign = f == "decrement" ? -1 : 1;
  if (f != "add" && argument.is_nil()) return sign;
  if (argument.as_int() == nullptr || *argument.as_int() == INT64_MIN) {
    return invalid_argument(fmt::format("operation {} adds {}, which is not a 64-bit integer",
                                        history.number(operation.invoke), to_text(argument)));
  }
  return sign * *argument.as_int();
}

std::string who_and_when(const HistoryTable& history, const OperationRow& operation) {
  return fmt::format("p{} {}", history.process(operation.invoke), history.when(operation.invoke));
}

}  // namespace ordeal
