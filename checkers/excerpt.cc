#include "checkers/excerpt.h"

#include <algorithm>
#include <utility>

#include "checkers/completion.h"
#include "checkers/find_needed.h"
#include "checkers/micro_op.h"

namespace ordeal {
namespace {

/// A compare-and-set in place: it looks, and writes nothing new.
bool writes_what_it_expects(const Op& op) {
  const Value::List* pair = op.f == "cas" ? op.value.as_list() : nullptr;
  return pair != nullptr && pair->size() == 2 && pair->front() == pair->back();
}

/// The key of a step of a transaction; that of another database is another one.
Value key_of_step(const Op& op, const Value& key) {
  return op.key.is_nil() ? key : Value(Value::List{op.key, key});
}

/// What an operation writes, as [w KEY VALUE] and [append KEY ELEMENT].
std::vector<Value> writes_of(const Op& op) {
  if (op.f == "write") return {Value(Value::List{"w", op.key, op.value})};
  const Value::List* list = op.value.as_list();
  if (list == nullptr || op.f == "read" || writes_what_it_expects(op)) return {};
  if (op.f == "cas" && list->size() == 2) return {Value(Value::List{"w", op.key, list->back()})};
  std::vector<Value> writes;
  for (const Value& step : *list) {
    const std::optional<MicroOp> micro = as_micro_op(step);
    if (micro && micro->f != "r")
      writes.emplace_back(Value::List{micro->f, key_of_step(op, *micro->key), *micro->value});
  }
  return writes;
}

/// What the key held after an operation that was ok.
const Value& value_after(const Op& asked, const Op& answer) {
  if (asked.f == "read") return answer.value;
  const Value::List* pair = asked.f == "cas" ? asked.value.as_list() : nullptr;
  return pair == nullptr || pair->empty() ? asked.value : pair->back();
}

}  // namespace

Excerpts::Excerpts(const HistoryTable& history, ExcerptOf what) : history_(history), what_(what) {
  std::vector<std::uint32_t> failed;
  for (const OperationRow& operation : history.operations()) {
    const bool fails = operation.completed() && history.type(operation.complete) == OpType::kFail;
    // A compare-and-set that failed may say what it saw.
    if (fails && what == ExcerptOf::kProof && !history.extra(operation.complete, "seen")) continue;
    operations_.push_back(operation);
    if (fails) {
      failed.push_back(operation.invoke);
      continue;
    }
    const Op asked = history.op(operation.invoke);
    if (writes_what_it_expects(asked))
      renewals_[Value::List{asked.key, asked.value.as_list()->back()}].push_back(operation.invoke);
    for (Value& write : writes_of(asked)) {
      std::vector<std::uint32_t>& writers = writers_[std::move(write)];
      if (writers.empty() || writers.back() != operation.invoke) writers.push_back(operation.invoke);
    }
  }
  if (what == ExcerptOf::kProof) return;
  // What several tried to write was written by the one that did not fail.
  for (const std::uint32_t invoke : failed) {
    for (Value& write : writes_of(history.op(invoke))) writers_.try_emplace(std::move(write), 1, invoke);
  }
}

History Excerpts::only(std::vector<std::uint32_t> invocations) const {
  std::ranges::sort(invocations);
  std::map<std::uint32_t, Op> events;
  for (const std::uint32_t invoke : invocations) {
    const std::uint32_t complete =
        std::ranges::lower_bound(operations_, invoke, {}, &OperationRow::invoke)->complete;
    Op asked = history_.op(invoke);
    const bool fails = complete != OperationRow::kOpen && history_.type(complete) == OpType::kFail;
    if (!fails && writes_what_it_expects(asked) &&
        is_of_others("w", asked.key, asked.value.as_list()->back(), invocations))
      continue;
    if (complete != OperationRow::kOpen) {
      Op answer = history_.op(complete);
      repeat_question(asked, answer);
      if (answers_with_others(answer, invocations)) {
        if (answer.f == "read" || what_ == ExcerptOf::kProof) continue;
        answer.extra.erase("seen");  // It failed; somebody may have read what it did not write.
      }
      if (answer.version && is_renewed_by_others(asked.key, value_after(asked, answer), invocations))
        answer.version.reset();
      if (!fails) leave_out_questions(asked, answer, invocations);
      if (!fails) leave_out_others(answer, invocations);
      events[complete] = std::move(answer);
    }
    if (!fails) leave_out_others(asked, invocations);
    events[invoke] = std::move(asked);
  }
  History out;
  for (auto& [position, op] : events) {
    if (what_ == ExcerptOf::kProof) op.version.reset();
    op.index = static_cast<std::int64_t>(out.size());
    out.push_back(std::move(op));
  }
  return out;
}

bool Excerpts::is_of_others(const char* f, const Value& key, const Value& value,
                            const std::vector<std::uint32_t>& kept) const {
  const auto writers = writers_.find(Value::List{f, key, value});
  return writers != writers_.end() && !std::ranges::all_of(writers->second, [&](std::uint32_t writer) {
           return std::ranges::binary_search(kept, writer);
         });
}

bool Excerpts::reads_of_others(const Op& op, const MicroOp& step,
                               const std::vector<std::uint32_t>& kept) const {
  // Anywhere else, nil only holds the place of an answer.
  const bool is_answer = op.type == OpType::kOk || !step.value->is_nil();
  return step.f == "r" && is_answer && is_of_others("w", key_of_step(op, *step.key), *step.value, kept);
}

bool Excerpts::is_renewed_by_others(const Value& key, const Value& value,
                                    const std::vector<std::uint32_t>& kept) const {
  const auto renewals = renewals_.find(Value::List{key, value});
  return renewals != renewals_.end() && !std::ranges::includes(kept, renewals->second);
}

bool Excerpts::answers_with_others(const Op& op, const std::vector<std::uint32_t>& kept) const {
  const auto seen = op.extra.find("seen");
  const bool failed_cas = op.type == OpType::kFail && seen != op.extra.end();
  if (!failed_cas && op.f != "read") return false;
  return is_of_others("w", op.key, failed_cas ? seen->second : op.value, kept);
}

void Excerpts::leave_out_questions(Op& asked, const Op& answer,
                                   const std::vector<std::uint32_t>& kept) const {
  Value::List* questions = asked.value.as_list();
  const Value::List* answers = answer.value.as_list();
  if (asked.f == "read" || asked.f == "write" || asked.f == "cas") return;
  if (questions == nullptr || answers == nullptr || questions->size() != answers->size()) return;
  for (std::size_t i = answers->size(); i-- > 0;) {
    const std::optional<MicroOp> micro = as_micro_op((*answers)[i]);
    if (micro && reads_of_others(answer, *micro, kept))
      questions->erase(questions->begin() + static_cast<std::ptrdiff_t>(i));
  }
}

void Excerpts::leave_out_others(Op& op, const std::vector<std::uint32_t>& kept) const {
  Value::List* list = op.value.as_list();
  if (op.f == "read" || op.f == "write" || list == nullptr) return;
  if (op.f == "cas") {
    if (list->size() != 2 || !is_of_others("w", op.key, list->front(), kept)) return;
    Value given = list->back();
    op.f = "write";
    op.value = std::move(given);
    return;
  }
  std::erase_if(*list, [&](Value& step) {
    const std::optional<MicroOp> micro = as_micro_op(step);
    if (micro && micro->version != nullptr &&
        (what_ == ExcerptOf::kProof ||
         is_renewed_by_others(key_of_step(op, *micro->key), *micro->value, kept)))
      step.as_list()->pop_back();
    if (!micro || micro->f != "r") return false;
    const Value key = key_of_step(op, *micro->key);
    if (reads_of_others(op, *micro, kept)) return true;
    Value& answer = (*step.as_list())[2];
    if (Value::List* elements = answer.as_list()) {
      std::erase_if(*elements,
                    [&](const Value& element) { return is_of_others("append", key, element, kept); });
      if (elements->empty()) answer = Value();
    }
    return false;
  });
}

void Excerpts::add_writers(std::uint32_t invoke, std::vector<std::uint32_t>& writers) const {
  const auto operation = std::ranges::lower_bound(operations_, invoke, {}, &OperationRow::invoke);
  if (operation == operations_.end() || operation->invoke != invoke || !operation->completed()) return;
  const auto add = [&](const char* f, const Value& key, const Value& value) {
    const auto found = writers_.find(Value::List{f, key, value});
    if (found != writers_.end()) writers.insert(writers.end(), found->second.begin(), found->second.end());
  };
  const Op answer = history_.op(operation->complete);
  if (answer.f == "read") add("w", answer.key, answer.value);
  const Value::List* steps = answer.value.as_list();
  if (answer.f == "read" || steps == nullptr) return;
  for (const Value& step : *steps) {
    const std::optional<MicroOp> micro = as_micro_op(step);
    if (!micro || micro->f != "r") continue;
    const Value key = key_of_step(answer, *micro->key);
    add("w", key, *micro->value);
    const Value::List* elements = micro->value->as_list();
    if (elements != nullptr && !elements->empty()) add("append", key, elements->back());
  }
}

std::optional<std::vector<std::uint32_t>> Excerpts::find_violated(
    const Finding& finding, const std::function<bool(const History&)>& is_violated,
    const std::function<bool()>& stop) const {
  std::vector<std::uint32_t> all;
  for (const OperationRow& operation : operations_) all.push_back(operation.invoke);
  std::vector<std::uint32_t> suspects = suspects_of(finding);
  for (std::size_t i = suspects.size(); i > 0; --i) add_writers(suspects[i - 1], suspects);
  return find_needed(
      by_distance(all, std::move(suspects)),
      [&](const std::vector<std::uint32_t>& some) { return is_violated(only(some)); }, stop, false);
}

}  // namespace ordeal
