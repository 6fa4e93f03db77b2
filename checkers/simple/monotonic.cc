#include "checkers/simple/monotonic.h"

#include "checkers/simple/finding_builder.h"

#include <fmt/format.h>

#include <algorithm>
#include <compare>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// A decimal from 0 on, of any length.
struct Timestamp {
  std::string whole;     ///< without zeros in front
  std::string fraction;  ///< without zeros behind

  friend std::strong_ordering operator<=>(const Timestamp& a, const Timestamp& b) {
    if (a.whole.size() != b.whole.size()) return a.whole.size() <=> b.whole.size();
    if (const auto order = a.whole <=> b.whole; order != std::strong_ordering::equal) return order;
    return a.fraction <=> b.fraction;
  }
};

std::optional<Timestamp> as_timestamp(const Value& value) {
  const std::string text = value.as_string() != nullptr ? *value.as_string() : to_full_text(value);
  const std::size_t point = std::min(text.find('.'), text.size());
  Timestamp out{.whole = text.substr(0, point), .fraction = text.substr(std::min(point + 1, text.size()))};
  const std::string digits = out.whole + out.fraction;
  if (digits.empty() || digits.find_first_not_of("0123456789") != std::string::npos) return std::nullopt;
  out.whole.erase(0, std::min(out.whole.find_first_not_of('0'), out.whole.size()));
  out.fraction.resize(out.fraction.find_last_not_of('0') + 1);
  return out;
}

struct Answer {
  OperationRow operation;
  Timestamp timestamp;
};

class Monotonic final : public Checker {
 public:
  [[nodiscard]] std::string_view name() const override { return "monotonic-timestamps"; }

  [[nodiscard]] Finding check(const HistoryTable& history, const Budget& budget) const override {
    FindingBuilder builder(name());
    for (const char* figure : {"backwards", "timestamps", "compared"}) builder.count(figure, 0);
    judge_keys(history, budget, {"generate", "read"}, builder,
               [&](const auto& operations) { judge(history, operations, builder); });
    if (builder.figure("compared") == 0)
      builder.give_up("no timestamp was requested after another had been returned: nothing was checked");
    return std::move(builder).finish(
        fmt::format("{} timestamps, each larger than all before it", builder.figure("timestamps")));
  }

 private:
  static void judge(const HistoryTable& history, const std::vector<OperationRow>& operations,
                    FindingBuilder& builder) {
    std::vector<Answer> by_end;
    for (const OperationRow& operation : operations) {
      if (outcome_of(history, operation) != OpType::kOk) continue;
      std::optional<Timestamp> timestamp = as_timestamp(result_of(history, operation));
      if (!timestamp) {
        return builder.give_up(fmt::format("operation {} got {}, which is not a non-negative number",
                                           history.number(operation.invoke),
                                           to_text(result_of(history, operation))));
      }
      by_end.push_back({.operation = operation, .timestamp = *std::move(timestamp)});
    }
    builder.add("timestamps", static_cast<std::int64_t>(by_end.size()));
    const std::vector<Answer> by_begin = by_end;
    std::ranges::sort(by_end, {}, [](const Answer& answer) { return answer.operation.complete; });
    auto next = by_end.begin();
    const Answer* largest = nullptr;  // of those that were over
    for (const Answer& answer : by_begin) {
      for (; next->operation.complete < answer.operation.invoke; ++next) {
        if (largest == nullptr || next->timestamp > largest->timestamp) largest = &*next;
      }
      if (largest == nullptr) continue;
      builder.add("compared", 1);
      if (answer.timestamp <= largest->timestamp) accuse(history, *largest, answer, builder);
    }
  }

  static void accuse(const HistoryTable& history, const Answer& before, const Answer& after,
                     FindingBuilder& builder) {
    const auto told = [&](const Answer& answer) {
      return fmt::format("{} got {}", who_and_when(history, answer.operation),
                         to_text(result_of(history, answer.operation)));
    };
    Witness witness;
    witness.stuck = {step_of(before.operation, told(before)),
                     step_of(after.operation, told(after) + ", though it was invoked later")};
    builder.accuse("backwards", std::move(witness),
                   fmt::format("{}, but {} had been returned before it was invoked", told(after),
                               to_text(result_of(history, before.operation))));
  }
};

}  // namespace

std::unique_ptr<Checker> make_monotonic_checker() {
  return std::make_unique<Monotonic>();
}

}  // namespace ordeal
