#include "checkers/minimise.h"

#include "checkers/completion.h"
#include "checkers/excerpt.h"
#include "checkers/find_needed.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace ordeal {
namespace {

/// An operation that stays, and what becomes of it.
struct Kept {
  bool write_only = false;
  bool open_at_edge = false;
};

/// Expected and new value of a compare-and-set; null for anything else.
const Value::List* pair_of(const Op& op) {
  const Value::List* pair = op.f == "cas" ? op.value.as_list() : nullptr;
  return pair != nullptr && pair->size() == 2 ? pair : nullptr;
}

/// Only the write of a compare-and-set.
void make_write(Op& op) {
  const Value::List* pair = pair_of(op);
  if (pair == nullptr) return;
  op.f = "write";
  op.value = Value(pair->back());
}

/// A failed compare-and-set that says nothing but what it would have written.
void make_silent(Op& answer) {
  if (answer.f != "cas") return;
  answer.error = "left out: why it failed is not needed";
  answer.extra.erase("seen");
}

/// What an operation writes into a register, or would have. In its own place nothing is written.
std::optional<Value> written_by(const Op& op) {
  if (op.f == "write") return op.value;
  const Value::List* pair = pair_of(op);
  if (pair == nullptr || pair->front() == pair->back()) return std::nullopt;
  return pair->back();
}

/// What an operation found in a register, or has to find if it takes effect; `last` is its last event.
std::optional<Value> found_by(const Op& last) {
  if (const auto seen = last.extra.find("seen"); seen != last.extra.end()) return seen->second;
  if (last.f == "read" && last.type == OpType::kOk) return last.value;
  const Value::List* pair = pair_of(last);
  if (pair == nullptr || last.type == OpType::kFail) return std::nullopt;
  return pair->front();
}

/// Who else may have written a value that was found. A proof lacks them, and its first state may be any. But
/// without them a stale, an aborted or an early read would look as if the value came out of thin air.
class Origins {
 public:
  Origins(const HistoryTable& history, const std::vector<OperationRow>& operations)
      : history_(history), operations_(operations) {}

  void ask(const KeyProof& proof) {
    std::set<Value> found;
    std::set<Value> written;
    for (const KeyProof::Part& part : proof.parts) {
      const std::uint32_t complete =
          std::ranges::lower_bound(operations_, part.invoke, {}, &OperationRow::invoke)->complete;
      const bool answered = complete != OperationRow::kOpen;
      if (!part.write_only) {
        Op last = history_.op(answered ? complete : part.invoke);
        repeat_question(history_.op(part.invoke), last);
        if (std::optional<Value> value = found_by(last)) found.insert(*std::move(value));
      }
      if (answered && history_.type(complete) == OpType::kFail) continue;
      if (std::optional<Value> value = written_by(history_.op(part.invoke)))
        written.insert(*std::move(value));
    }
    for (const Value& value : found) {
      if (!value.is_nil() && !written.contains(value))
        asked_[proof.key][value] = {.from = proof.from.value_or(0), .until = proof.until};
    }
  }

  /// The last of those that were over before the proof begins: what comes after the last such write has no
  /// order from what it wrote, as it has none from any value. Else one that failed, which changes nothing;
  /// else the first that came after the end, for beginnings of orders are orders.
  void keep(std::map<std::uint32_t, Kept>& kept) && {
    if (asked_.empty()) return;
    for (const OperationRow& operation : operations_) {
      const auto values = asked_.find(history_.pool().value(history_.key(operation.invoke)));
      if (values == asked_.end()) continue;
      const std::optional<Value> value = written_by(history_.op(operation.invoke));
      const auto origin = value ? values->second.find(*value) : values->second.end();
      if (origin != values->second.end()) consider(operation, origin->second);
    }
    for (const auto& [key, values] : asked_) {
      for (const auto& [value, origin] : values) {
        const std::optional<std::uint32_t> writer =
            origin.before ? origin.before : (origin.failed ? origin.failed : origin.late);
        if (writer) kept.try_emplace(*writer, Kept{.write_only = true, .open_at_edge = false});
      }
    }
  }

 private:
  struct Origin {
    std::uint32_t from = 0;
    std::uint32_t until = 0;
    std::optional<std::uint32_t> before{};
    std::optional<std::uint32_t> failed{};
    std::optional<std::uint32_t> late{};
  };

  void consider(const OperationRow& operation, Origin& origin) const {
    const OpType outcome = operation.completed() ? history_.type(operation.complete) : OpType::kInfo;
    if (outcome == OpType::kFail) {
      origin.failed = operation.invoke;
    } else if (outcome == OpType::kOk && operation.complete < origin.from) {
      origin.before = operation.invoke;
    } else if (operation.invoke > origin.until && !origin.late) {
      origin.late = operation.invoke;
    }
  }

  const HistoryTable& history_;
  const std::vector<OperationRow>& operations_;
  std::map<Value, std::map<Value, Origin>> asked_;  ///< by key and value
};

/// The key whose violation takes the fewest operations; null when none is invalid.
const KeyProof* smallest_violation(std::span<const KeyProof> proofs) {
  const KeyProof* smallest = nullptr;
  std::ptrdiff_t fewest = 0;
  for (const KeyProof& proof : proofs) {
    if (proof.verdict != Verdict::kInvalid) continue;
    const std::ptrdiff_t needed = std::ranges::count(proof.parts, true, &KeyProof::Part::needed);
    if (smallest != nullptr && needed >= fewest) continue;
    smallest = &proof;
    fewest = needed;
  }
  return smallest;
}

}  // namespace

History minimise(const HistoryTable& history, std::span<const KeyProof> proofs) {
  const std::vector<OperationRow> operations = history.operations();
  std::map<std::uint32_t, Kept> kept;  // by invocation
  Origins origins(history, operations);
  const KeyProof* proof = smallest_violation(proofs);
  if (proof == nullptr) return {};
  for (const KeyProof::Part& part : proof->parts) {
    if (!part.needed) continue;
    Kept& operation = kept[part.invoke];
    operation.write_only = part.write_only;
    operation.open_at_edge = proof->from && part.invoke < *proof->from;
  }
  origins.ask(*proof);
  std::move(origins).keep(kept);
  std::int64_t last_process = 0;
  for (std::size_t i = 0; i < history.size(); ++i)
    last_process = std::max(last_process, history.process(i).value());
  std::map<ProcessId, std::uint32_t> last_of;  // its last invocation that is kept
  for (const auto& [invoke, operation] : kept) last_of[history.process(invoke)] = invoke;
  std::map<std::uint32_t, Op> events;
  for (const OperationRow& operation : operations) {
    const auto found = kept.find(operation.invoke);
    if (found == kept.end()) continue;
    Op invoke = history.op(operation.invoke);
    const Op asked = invoke;
    const bool answered = operation.completed() && history.type(operation.complete) != OpType::kInfo;
    // What completes behind the end keeps its answer, which the proof may need; to be sure of it adds no
    // order.
    const bool cut = answered && found->second.open_at_edge;
    // If its process goes on, which that of an unknown outcome must not, it gets one of its own.
    if (cut && last_of[invoke.process] > operation.invoke) invoke.process = ProcessId(++last_process);
    const bool failed = answered && history.type(operation.complete) == OpType::kFail;
    if (found->second.write_only && !failed) make_write(invoke);
    if (operation.completed()) {
      Op complete = history.op(operation.complete);
      repeat_question(asked, complete);
      if (cut) {
        complete = invoke;
        complete.time = history.time(operation.complete);
        complete.type = OpType::kInfo;
        complete.error = "left open: what it answered is not needed";
      } else if (found->second.write_only) {
        failed ? make_silent(complete) : make_write(complete);
      }
      events.emplace(operation.complete, std::move(complete));
    }
    events.emplace(operation.invoke, std::move(invoke));
  }
  History out;
  for (auto& [position, op] : events) {
    op.index = static_cast<std::int64_t>(out.size());
    out.push_back(std::move(op));
  }
  return out;
}

std::optional<History> minimise_level(const HistoryTable& history, const Checker& level,
                                      const Finding& finding, const Budget& budget) {
  const Excerpts excerpts(history, ExcerptOf::kEverything);
  const auto stop = [&] { return budget.stopped(); };
  const auto found = excerpts.find_violated(
      finding, [&](const History& some) { return level.check(some, budget).verdict == Verdict::kInvalid; },
      stop);
  if (!found) return std::nullopt;
  if (finding.witnesses.empty() || finding.witnesses.front().stuck.empty()) return excerpts.only(*found);
  const std::size_t wanted = finding.witnesses.front().stuck.front().invoke;
  if (std::ranges::count(*found, wanted) > 0) return excerpts.only(*found);
  // Another violation nearby needed fewer operations. This search is second because it may find nothing.
  const auto accuses_wanted = [&](const History& some) {
    // An excerpt has new positions, but keeps processes and times.
    return std::ranges::any_of(suspects_of(level.check(some, budget)), [&](std::uint32_t invoke) {
      return some[invoke].process == history.process(wanted) && some[invoke].time == history.time(wanted);
    });
  };
  const auto same = excerpts.find_violated(finding, accuses_wanted, stop);
  return excerpts.only(same && !stop() ? *same : *found);
}

}  // namespace ordeal
