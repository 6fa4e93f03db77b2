#include "checkers/simple/convergence.h"

#include "checkers/elements.h"
#include "checkers/final_reads.h"
#include "checkers/simple/judging.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

namespace ordeal {
namespace {

bool is_final(const HistoryTable& history, const OperationRow& read) {
  return is_marked_final(history, read.invoke) ||
         (read.completed() && is_marked_final(history, read.complete));
}

/// Whether the run itself kept the replicas apart: its final heal failed, or it did not wait for them.
bool was_read_too_early(const HistoryTable& history) {
  for (std::size_t i = history.size(); i > 0; --i) {
    if (history.process(i - 1) != kNemesisProcess) continue;
    const std::string& f = history.f_text(i - 1);
    if (f == kFinalReadsInterrupted) return true;
    if (f == "heal") return history.type(i - 1) == OpType::kInfo && !history.error(i - 1).is_nil();
  }
  return false;
}

/// The position of the last event that is not of a read; -1 when there is none.
std::int64_t last_change(const HistoryTable& history) {
  for (std::size_t i = history.size(); i > 0; --i) {
    if (history.f_text(i - 1) == kRecoveryProbe) continue;
    if (history.process(i - 1) == kNemesisProcess || history.f_text(i - 1) != "read")
      return static_cast<std::int64_t>(i) - 1;
  }
  return -1;
}

/// A set comes in any order, a list in its own.
Value sorted_edn_set(const Value& value) {
  if (value.find("#set") == nullptr || elements_of(value) == nullptr) return value;
  Value::List elements = *elements_of(value);
  std::sort(elements.begin(), elements.end());
  return elements;
}

std::string reader_of(const HistoryTable& history, const OperationRow& read) {
  const NodeId node = node_of(history, read);
  return node != kNoNode ? node_name(node) : fmt::format("p{}", history.process(read.invoke));
}

/// The final reads, whatever their outcome.
std::vector<OperationRow> final_attempts(const HistoryTable& history) {
  if (was_read_too_early(history)) return {};
  std::vector<OperationRow> reads = history.operations();
  std::erase_if(reads, [&](const OperationRow& row) { return history.f_text(row.invoke) != "read"; });
  const bool marked =
      std::ranges::any_of(reads, [&](const OperationRow& read) { return is_final(history, read); });
  const std::int64_t quiet = last_change(history);
  std::erase_if(reads, [&](const OperationRow& read) {
    return marked ? !is_final(history, read) : static_cast<std::int64_t>(read.invoke) <= quiet;
  });
  return reads;
}

/// The elements of a set, or the values that a register holds side by side.
std::set<Value> parts_of_state(const Value& state) {
  if (const Value::List* list = elements_of(state)) return {list->begin(), list->end()};
  return state.is_nil() ? std::set<Value>() : std::set<Value>{state};
}

/// The updates of one key whose outcome nobody knows. Each may take effect at any time, also between two
/// final reads.
class LateUpdates {
 public:
  void add(const HistoryTable& history, const OperationRow& update) {
    const std::string& f = history.f_text(update.invoke);
    const Value argument = argument_of(history, update);
    if (f == "write" || f == "add" || f == "remove") {
      (f == "write" ? written_ : f == "add" ? added_ : removed_).insert(argument);
    } else if (f != "increment" && f != "decrement") {
      of_unknown_kind_ = true;
    }
    if (f == "write" || f == "remove") return;
    if (const Result<std::int64_t> delta = delta_of(history, update); delta.ok())
      (*delta > 0 ? up_ : down_) += static_cast<long double>(*delta);
  }

  /// Whether some of them can turn the one state into the other.
  [[nodiscard]] bool explain(const Value& from, const Value& to) const {
    if (of_unknown_kind_ || written_.contains(to)) return true;
    if (written_.empty() && to.as_int() != nullptr && (from.is_nil() || from.as_int() != nullptr)) {
      const long double change = static_cast<long double>(*to.as_int()) -
                                 static_cast<long double>(from.is_nil() ? 0 : *from.as_int());
      return (down_ < 0 || up_ > 0) && down_ <= change && change <= up_;
    }
    const std::set<Value> before = parts_of_state(from);
    const std::set<Value> after = parts_of_state(to);
    bool overwritten = false;
    for (const Value& part : after) {
      if (before.contains(part)) continue;
      if (!written_.contains(part) && !added_.contains(part)) return false;
      overwritten = overwritten || written_.contains(part);
    }
    const auto stays_or_goes = [&](const Value& part) {
      return after.contains(part) || removed_.contains(part);
    };
    return before != after && (overwritten || std::ranges::all_of(before, stays_or_goes));
  }

 private:
  std::set<Value> written_;
  std::set<Value> added_;
  std::set<Value> removed_;
  long double up_ = 0;
  long double down_ = 0;
  bool of_unknown_kind_ = false;
};

class ConvergenceJudge {
 public:
  ConvergenceJudge(const HistoryTable& history, CanonicalForm form, FindingBuilder& builder)
      : history_(history), form_(form), builder_(builder) {
    for (const char* name : {"diverged", "digests-differ"}) builder_.count(name, 0);
  }

  void compare(Cell key, const std::vector<FinalRead>& reads) {
    std::vector<Value> states;
    for (const FinalRead& read : reads) states.push_back(form_(result_of(history_, read.operation)));
    compared_ += static_cast<std::int64_t>(reads.size()) - 1;
    if (std::ranges::all_of(states, [&](const Value& state) { return state == states.front(); })) return;
    if (slices_.empty()) slices_ = split_by_key(history_);
    const Value name = history_.pool().value(key);
    const auto slice = std::ranges::lower_bound(slices_, name, {}, &KeySlice::key);
    const LateUpdates late = late_updates(slice->operations, reads);
    std::vector<std::uint32_t> since;
    for (std::size_t i = 0; i < reads.size(); ++i)
      since.push_back(shown_since(slice->operations, reads[i], states[i]));
    const auto may_precede = [&](std::size_t a, std::size_t b) {
      return reads[a].operation.invoke < since[b] && late.explain(states[a], states[b]);
    };
    for (std::size_t a = 0; a < reads.size(); ++a) {
      for (std::size_t b = a + 1; b < reads.size(); ++b) {
        if (states[a] == states[b] || may_precede(a, b) || may_precede(b, a)) continue;
        const std::string why = fmt::format(
            "the nodes did not converge: in the final reads of {}, {} returned {} and {} returned {}",
            to_text(name), reads[a].reader, to_text(states[a]), reads[b].reader, to_text(states[b]));
        return accuse(builder_, "diverged",
                      {step(reads[a].operation, "read"), step(reads[b].operation, "read a different value")},
                      why, name);
      }
    }
    late_keys_.push_back(name);
  }

  /// Says which keys and nodes the comparison does not cover.
  void name_gaps(const FinalReads& finals) {
    if (!late_keys_.empty())
      builder_.leave_unchecked("late-update",
                               fmt::format("the convergence of {}, because an update with an unknown outcome "
                                           "may have taken effect between the final reads",
                                           name_keys(late_keys_)));
    const auto was_read = [&](Cell key, NodeId node) {
      const auto reads = finals.find(key);
      return reads != finals.end() && std::ranges::any_of(reads->second, [&](const FinalRead& read) {
               return node_of(history_, read.operation) == node;
             });
    };
    std::set<NodeId> nodes;
    for (std::size_t i = 0; i < history_.size(); ++i) {
      if (history_.process(i) != kNemesisProcess && history_.node(i) != kNoNode)
        nodes.insert(history_.node(i));
    }
    std::vector<std::string> unread;
    for (const NodeId node : nodes) {
      if (!std::ranges::all_of(finals, [&](const auto& of_key) { return was_read(of_key.first, node); }))
        unread.push_back(node_name(node));
    }
    if (!unread.empty())
      builder_.leave_unchecked(
          "replicas-unread",
          fmt::format("the final state of {}, where some keys have no successful final read",
                      fmt::join(unread, ", ")));
    for (const OperationRow& read : final_attempts(history_)) {
      const NodeId node = node_of(history_, read);
      const Cell key = history_.key(read.invoke);
      if (node == kNoNode || was_read(key, node) || !owes_answer(read)) continue;
      return builder_.give_up(fmt::format("no final read of {} succeeded on {}, so its state is not known",
                                          text(key), node_name(node)));
    }
  }

  void compare_digests() {
    std::map<std::pair<Cell, Cell>, std::pair<Cell, OperationRow>> digests;
    for (const OperationRow& operation : history_.operations()) {
      if (outcome_of(history_, operation) != OpType::kOk) continue;
      const std::optional<Cell> vector = history_.extra(operation.complete, "vv");
      const std::optional<Cell> digest = history_.extra(operation.complete, "digest");
      if (!vector || !digest) continue;
      const Cell key = history_.key(operation.invoke);
      const auto [first, fresh] = digests.try_emplace({key, *vector}, *digest, operation);
      if (fresh) continue;
      ++compared_;
      if (first->second.first == *digest) continue;
      accuse(builder_, "digests-differ",
             {step(first->second.second, "got the digest " + text(first->second.first)),
              step(operation, "got the digest " + text(*digest))},
             fmt::format("{}: the digests {} and {} differ for the same version vector {}", text(key),
                         text(first->second.first), text(*digest), text(*vector)),
             history_.pool().value(key));
    }
  }

  [[nodiscard]] std::int64_t compared() const { return compared_; }

 private:
  /// A node that redirects has no state to show. The examiner knows which nodes are passive, and makes the
  /// run vacuous for any other that stays silent.
  [[nodiscard]] bool owes_answer(const OperationRow& read) const {
    return !is_marked_examiner(history_, read.invoke) &&
           !(read.completed() && history_.pool().as_string(history_.error(read.complete)) == "not_leader");
  }

  /// An update is not late if a read before the final ones returned a value that only it can have made.
  [[nodiscard]] LateUpdates late_updates(const std::vector<OperationRow>& operations,
                                         const std::vector<FinalRead>& finals) const {
    std::uint32_t first = OperationRow::kOpen;
    for (const FinalRead& read : finals) first = std::min(first, read.operation.invoke);
    std::map<Value, int> makers;
    std::set<Value> in_lists;
    std::set<Value> alone;
    for (const OperationRow& operation : operations) {
      const std::string& f = history_.f_text(operation.invoke);
      const OpType outcome = outcome_of(history_, operation);
      if ((f == "add" || f == "write") && outcome != OpType::kFail)
        ++makers[argument_of(history_, operation)];
      if (f != "read" || outcome != OpType::kOk || operation.complete > first) continue;
      const Value state = result_of(history_, operation);
      (elements_of(state) != nullptr ? in_lists : alone).merge(parts_of_state(state));
    }
    LateUpdates late;
    for (const OperationRow& operation : operations) {
      const std::string& f = history_.f_text(operation.invoke);
      if (f == "read" || outcome_of(history_, operation) != OpType::kInfo) continue;
      const Value made = argument_of(history_, operation);
      const bool seen =
          (f == "write" && alone.contains(made)) || ((f == "write" || f == "add") && in_lists.contains(made));
      if (!seen || makers[made] > 1) late.add(history_, operation);
    }
    return late;
  }

  /// The position from which the reader has returned this state every time, after the last update began.
  [[nodiscard]] std::uint32_t shown_since(const std::vector<OperationRow>& operations, const FinalRead& last,
                                          const Value& state) const {
    std::uint32_t since = last.operation.complete;
    for (auto read = operations.rbegin();
         read != operations.rend() && history_.f_text(read->invoke) == "read"; ++read) {
      if (read->invoke >= last.operation.invoke || outcome_of(history_, *read) != OpType::kOk ||
          reader_of(history_, *read) != last.reader)
        continue;
      if (form_(result_of(history_, *read)) != state) break;
      since = std::min(since, read->complete);
    }
    return since;
  }

  [[nodiscard]] std::string text(Cell cell) const { return to_text(history_.pool().value(cell)); }
  [[nodiscard]] WitnessStep step(const OperationRow& operation, const std::string& what) const {
    const NodeId node = node_of(history_, operation);
    return step_by(history_, operation,
                   node == kNoNode ? what : fmt::format("on {} {}", node_name(node), what));
  }

  const HistoryTable& history_;
  CanonicalForm form_;
  FindingBuilder& builder_;
  std::int64_t compared_ = 0;
  std::vector<KeySlice> slices_;  ///< made when reads first differ
  std::vector<Value> late_keys_;
};

std::string judge_final_reads(const HistoryTable& history, const Budget& /*budget*/,
                              FindingBuilder& builder) {
  const FinalReads reads = find_final_reads(history);
  const std::int64_t compared = judge_convergence(history, reads, sorted_edn_set, builder);
  builder.count("keys", static_cast<std::int64_t>(reads.size()));
  if (compared == 0) builder.give_up(kNothingCompared);
  return fmt::format("{} keys; the final reads show no divergence", reads.size());
}

}  // namespace

NodeId node_of(const HistoryTable& history, const OperationRow& operation) {
  const NodeId answered = operation.completed() ? history.node(operation.complete) : kNoNode;
  return answered != kNoNode ? answered : history.node(operation.invoke);
}

FinalReads find_final_reads(const HistoryTable& history) {
  std::map<Cell, std::map<std::string, OperationRow>> last;
  for (const OperationRow& read : final_attempts(history)) {
    if (outcome_of(history, read) == OpType::kOk)
      last[history.key(read.invoke)].insert_or_assign(reader_of(history, read), read);
  }
  FinalReads out;
  for (const auto& [key, by_reader] : last) {
    for (const auto& [reader, read] : by_reader) out[key].push_back({.operation = read, .reader = reader});
  }
  return out;
}

std::int64_t judge_convergence(const HistoryTable& history, const FinalReads& reads, CanonicalForm form,
                               FindingBuilder& builder) {
  ConvergenceJudge judge(history, form, builder);
  for (const auto& [key, of_key] : reads) judge.compare(key, of_key);
  judge.compare_digests();
  judge.name_gaps(reads);
  return judge.compared();
}

std::unique_ptr<Checker> make_convergence_checker() {
  return make_judging_checker("convergence", judge_final_reads);
}

}  // namespace ordeal
