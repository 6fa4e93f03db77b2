#include "checkers/final_reads.h"

#include "checkers/last_polls.h"
#include "checkers/micro_op.h"
#include "checkers/read_step.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace ordeal {
namespace {

/// Empty unless the operation is a transaction.
std::vector<MicroOp> transaction_steps(const Value& key, const Value& argument) {
  std::vector<MicroOp> steps;
  if (!key.is_nil() || argument.as_list() == nullptr) return steps;
  for (const Value& step : *argument.as_list()) {
    if (const std::optional<MicroOp> micro = as_micro_op(step)) steps.push_back(*micro);
  }
  return steps;
}

bool has_final_marks(const HistoryTable& history) {
  // Asking every event would take as long as checking a register.
  if (std::ranges::count(history.extra_names(), "final") == 0) return false;
  for (std::size_t i = history.size(); i > 0; --i) {
    if (is_marked_final(history, i - 1)) return true;
  }
  return false;
}

bool is_marked(const HistoryTable& history, std::size_t position, std::string_view member) {
  const std::optional<Cell> mark = history.extra(position, member);
  return mark && history.pool().value(*mark) == Value(true);
}

}  // namespace

std::vector<Value> keys_touched(const Value& key, const Value& argument) {
  std::vector<Value> keys;
  for (const MicroOp& step : transaction_steps(key, argument)) {
    if (!is_predicate_step(step.f)) keys.push_back(*step.key);
  }
  if (keys.empty()) keys.push_back(key);
  std::sort(keys.begin(), keys.end());
  keys.erase(std::unique(keys.begin(), keys.end()), keys.end());
  return keys;
}

std::string operation_kind(const std::string& f, const Value& key, const Value& argument) {
  const std::vector<MicroOp> steps = transaction_steps(key, argument);
  const auto reads = [](const MicroOp& step) { return is_read_step(step.f); };
  return !steps.empty() && std::ranges::all_of(steps, reads) ? "read" : f;
}

std::string name_keys(const std::vector<Value>& keys) {
  constexpr std::size_t kKeysNamedMax = 5;
  std::string text;
  for (std::size_t i = 0; i < std::min(keys.size(), kKeysNamedMax); ++i)
    text += (i == 0 ? "" : ", ") + to_text(keys[i]);
  if (keys.size() <= kKeysNamedMax) return text;
  return fmt::format("{} and {} more", text, keys.size() - kKeysNamedMax);
}

bool is_marked_final(const HistoryTable& history, std::size_t position) {
  return is_marked(history, position, "final");
}

bool is_marked_examiner(const HistoryTable& history, std::size_t position) {
  return is_marked(history, position, kExaminerMark);
}

bool is_marked_overdue(const HistoryTable& history, std::size_t position) {
  return is_marked(history, position, kOverdueMark);
}

Status note_interruption(HistoryTable& history) {
  if (history.empty()) return {};
  Op line;
  line.time = history.time(history.size() - 1);
  line.process = kNemesisProcess;
  line.f = kFinalReadsInterrupted;
  return history.add(line);
}

bool have_all_final_reads_failed(const HistoryTable& history) {
  return has_final_marks(history) &&
         std::ranges::none_of(history.operations(), [&](const OperationRow& each) {
           return each.completed() && history.type(each.complete) == OpType::kOk &&
                  (is_marked_final(history, each.invoke) || is_marked_final(history, each.complete));
         });
}

void require_final_reads(const HistoryTable& history, Finding& finding) {
  // These say nothing about the data.
  if (finding.checker == "availability" || finding.checker == "replicas") return;
  if (finding.verdict != Verdict::kValid) return;
  // A stored run asks without naming a checker.
  if ((finding.checker == "revisions" || finding.checker.empty()) && have_all_last_polls_failed(history)) {
    finding.verdict = Verdict::kUnknown;
    finding.why = kLastPollsFailed;
    return;
  }
  if (!has_final_marks(history)) return;
  std::map<Value, bool> answered;
  for (const OperationRow& operation : history.operations()) {
    const bool ended = operation.completed();
    if (!is_marked_final(history, operation.invoke) &&
        !(ended && is_marked_final(history, operation.complete)))
      continue;
    const bool ok = ended && history.type(operation.complete) == OpType::kOk;
    for (const Value& key : keys_touched(history.pool().value(history.key(operation.invoke)),
                                         history.pool().value(history.value(operation.invoke))))
      answered[key] |= ok;
  }
  std::vector<Value> unread;
  for (const auto& [key, ok] : answered) {
    if (!ok) unread.push_back(key);
  }
  if (unread.empty()) return;
  finding.verdict = Verdict::kUnknown;
  finding.why = fmt::format("no final read{} succeeded, so the data may be lost",
                            unread.size() == 1 && unread.front().is_nil() ? "" : " of " + name_keys(unread));
}

}  // namespace ordeal
