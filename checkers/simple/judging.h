#pragma once
// Makes checkers of plain functions, and shortens what they tell a FindingBuilder. Unlike finding_builder.h,
// this header is not installed.

#include "checkers/simple/finding_builder.h"

#include <functional>
#include <memory>
#include <utility>

namespace ordeal {

inline constexpr const char* kNothingCompared = "no key has two final reads, so nothing was compared";

using CheckFunction = std::function<Finding(const HistoryTable&, const Budget&)>;
/// Here and below, `name` must outlive the checker.
[[nodiscard]] std::unique_ptr<Checker> make_checker(std::string_view name, CheckFunction check);

/// Tells the builder what is wrong, and returns the finding's sentence for the case that nothing is.
using JudgeFunction = std::function<std::string(const HistoryTable&, const Budget&, FindingBuilder&)>;
[[nodiscard]] std::unique_ptr<Checker> make_judging_checker(std::string_view name, JudgeFunction judge);

/// FindingBuilder::accuse, with a witness of these steps.
void accuse(FindingBuilder& builder, std::string_view name, std::vector<WitnessStep> steps,
            const std::string& why, Value key = {});
/// The same where one operation shows it.
void accuse_one(FindingBuilder& builder, std::string_view name, const OperationRow& operation,
                const std::string& why);

/// A step that says who did `what`, and when.
[[nodiscard]] WitnessStep step_by(const HistoryTable& history, const OperationRow& operation,
                                  std::string_view what);
/// "3 to 5", or "3" if both are the same.
[[nodiscard]] std::string range_text(std::int64_t low, std::int64_t high);
/// The position of each invocation and completion, ascending, with its element of `operations`.
[[nodiscard]] std::vector<std::pair<std::uint32_t, const OperationRow*>> events_in_order(
    const std::vector<OperationRow>& operations);

}  // namespace ordeal
