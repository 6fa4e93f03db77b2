#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

class FunctionChecker final : public Checker {
 public:
  FunctionChecker(std::string_view name, CheckFunction check) : name_(name), check_(std::move(check)) {}
  [[nodiscard]] std::string_view name() const override { return name_; }
  [[nodiscard]] Finding check(const HistoryTable& history, const Budget& budget) const override {
    return check_(history, budget);
  }

 private:
  const std::string_view name_;
  const CheckFunction check_;
};

}  // namespace

std::unique_ptr<Checker> make_checker(std::string_view name, CheckFunction check) {
  return std::make_unique<FunctionChecker>(name, std::move(check));
}

std::unique_ptr<Checker> make_judging_checker(std::string_view name, JudgeFunction judge) {
  auto check = [name, judge = std::move(judge)](const HistoryTable& history, const Budget& budget) {
    FindingBuilder builder(name);
    const std::string valid_why = judge(history, budget, builder);
    return std::move(builder).finish(valid_why);
  };
  return make_checker(name, std::move(check));
}

void accuse(FindingBuilder& builder, std::string_view name, std::vector<WitnessStep> steps,
            const std::string& why, Value key) {
  Witness witness;
  witness.key = std::move(key);
  witness.stuck = std::move(steps);
  builder.accuse(name, std::move(witness), why);
}

void accuse_one(FindingBuilder& builder, std::string_view name, const OperationRow& operation,
                const std::string& why) {
  accuse(builder, name, {step_of(operation, why)}, why);
}

WitnessStep step_by(const HistoryTable& history, const OperationRow& operation, std::string_view what) {
  return step_of(operation, fmt::format("{} {}", who_and_when(history, operation), what));
}

std::string range_text(std::int64_t low, std::int64_t high) {
  return low == high ? fmt::format("{}", low) : fmt::format("{} to {}", low, high);
}

std::vector<std::pair<std::uint32_t, const OperationRow*>> events_in_order(
    const std::vector<OperationRow>& operations) {
  std::vector<std::pair<std::uint32_t, const OperationRow*>> events;
  for (const OperationRow& operation : operations) {
    events.emplace_back(operation.invoke, &operation);
    if (operation.completed()) events.emplace_back(operation.complete, &operation);
  }
  std::sort(events.begin(), events.end());
  return events;
}

}  // namespace ordeal
