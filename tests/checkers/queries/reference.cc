#include "tests/checkers/queries/reference.h"

#include <algorithm>

namespace ordeal::testing {
namespace {

class Replay {
 public:
  Replay(const RowHistory& history, const ReferenceLevel& level)
      : history_(history), level_(level), states_{history.initial} {}

  /// Whether the order so far can be completed. An unknown transaction that it leaves out did not commit.
  bool completes() {
    const auto is_open = [&](const RowTransaction& each) {
      return each.outcome == OpType::kOk && !is_placed(each);
    };
    if (std::ranges::none_of(history_.transactions, is_open)) return true;
    for (const RowTransaction& next : history_.transactions) {
      const auto is_awaited = [&](const RowTransaction& each) {
        return is_open(each) && precedes(each, next);
      };
      if (next.outcome == OpType::kFail || is_placed(next) ||
          std::ranges::any_of(history_.transactions, is_awaited))
        continue;
      if (next.outcome == OpType::kOk && !can_run(next)) continue;
      Rows after = states_.back();
      for (const RowStep& step : next.steps) {
        if (step.writes()) after[step.row].push_back(step.value);
      }
      order_.push_back(&next);
      states_.push_back(std::move(after));
      if (completes()) return true;
      order_.pop_back();
      states_.pop_back();
    }
    return false;
  }

 private:
  [[nodiscard]] bool is_placed(const RowTransaction& each) const {
    return std::ranges::count(order_, &each) > 0;
  }

  [[nodiscard]] bool precedes(const RowTransaction& a, const RowTransaction& b) const {
    return a.outcome == OpType::kOk && a.complete < b.invoke &&
           (level_.follows == Follows::kRealTime ||
            (level_.follows == Follows::kProcess && a.process == b.process));
  }

  static bool conflict(const RowTransaction& a, const RowTransaction& b) {
    return std::ranges::any_of(a.steps, [&](const RowStep& one) {
      return std::ranges::any_of(b.steps, [&](const RowStep& other) {
        return one.writes() && other.writes() && one.row == other.row;
      });
    });
  }

  [[nodiscard]] bool can_run(const RowTransaction& transaction) const {
    for (std::size_t seen = order_.size(); !fits(transaction, states_[seen]); --seen) {
      if (level_.sees != Sees::kOneSnapshot || seen == 0 || precedes(*order_[seen - 1], transaction) ||
          conflict(*order_[seen - 1], transaction))
        return false;
    }
    return true;
  }

  [[nodiscard]] bool fits(const RowTransaction& transaction, const Rows& snapshot) const {
    std::map<int, std::vector<RowPast>> own;
    for (const RowStep& step : transaction.steps) {
      if (step.writes()) {
        RowPast past = own[step.row].empty() ? states_.back().at(step.row) : own[step.row].back();
        if (history_.has_lists && past != step.found.at(step.row)) return false;
        past.push_back(step.value);
        own[step.row].push_back(std::move(past));
        continue;
      }
      for (const auto& [row, past] : snapshot) {
        if (!can_read(step, row, past, own[row])) return false;
      }
    }
    return true;
  }

  [[nodiscard]] bool can_read(const RowStep& step, int row, const RowPast& in_snapshot,
                              const std::vector<RowPast>& own) const {
    // The generator returns only values that were written, and that match.
    if (level_.sees == Sees::kAnyWrite) return true;
    const bool is_returned = step.found.contains(row);
    const auto explains = [&](const RowPast& past) {
      if (!is_returned || !step.selects(row, past)) return is_returned == step.selects(row, past);
      return history_.has_lists ? past == step.found.at(row) : past.back() == step.found.at(row).back();
    };
    const bool was_committed =
        std::ranges::any_of(states_, [&](const Rows& rows) { return explains(rows.at(row)); });
    if (level_.sees == Sees::kAnyCommit)
      return was_committed || std::ranges::any_of(own, explains) || (!own.empty() && !is_returned);
    if (!own.empty()) return explains(own.back());
    if (level_.sees == Sees::kLatestItems && step.f != "r" && !is_returned) return was_committed;
    return explains(in_snapshot);
  }

  const RowHistory& history_;
  const ReferenceLevel& level_;
  std::vector<const RowTransaction*> order_;
  std::vector<Rows> states_;  ///< Before the first commit, and after each.
};

}  // namespace

bool reference_allows(const RowHistory& history, const ReferenceLevel& level) {
  return Replay(history, level).completes();
}

}  // namespace ordeal::testing
