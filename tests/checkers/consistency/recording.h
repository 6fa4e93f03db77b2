#pragma once
// Random transactions as a history with times.

#include "common/history.h"
#include "common/prng.h"
#include "tests/checkers/transactions/random_transactions.h"

#include <utility>
#include <vector>

namespace ordeal::testing {

/// The same transactions, a few of them open at a time. With versions each write says where it stands among
/// those of its key, which need not be true.
class Recording {
 public:
  Recording(const TransactionTable& table, Rng& rng, bool versions)
      : table_(table), rng_(rng), versions_(versions), next_(table.session_count()), open_(next_.size()) {
    for (SessionIndex s = 0; s < table.session_count(); ++s) next_[s] = table.session_begin(s);
    for (std::uint32_t left = 2 * table.transaction_count(); left > 0;) {
      const auto s = static_cast<SessionIndex>(rng.below(table.session_count()));
      if (next_[s] == table.session_begin(s + 1)) continue;
      add(s, open_[s]);
      if (open_[s]) ++next_[s];
      open_[s] = !open_[s];
      --left;
    }
  }

  [[nodiscard]] const History& history() const { return history_; }

 private:
  void add(SessionIndex s, bool over) {
    const TransactionIndex t = next_[s];
    const bool committed = over && table_.outcome(t) == TransactionOutcome::kCommitted;
    Op op;
    op.index = static_cast<std::int64_t>(history_.size());
    op.process = ProcessId(s);
    op.f = "txn";
    op.type = !over                                               ? OpType::kInvoke
              : committed                                         ? OpType::kOk
              : table_.outcome(t) == TransactionOutcome::kAborted ? OpType::kFail
                                                                  : OpType::kInfo;
    Value::List accesses;
    for (std::uint32_t i = table_.access_begin(t); i < table_.access_begin(t + 1); ++i) {
      const Access access = table_.access(i);
      const bool known = access.write || committed;
      Value::List each = {access.write ? "w" : "r", table_.key_name(access.key),
                          known ? table_.value_name(access.value) : Value()};
      if (versions_ && committed && access.write)
        each.emplace_back(static_cast<std::int64_t>(4 * access.value + rng_.below(6)));
      accesses.emplace_back(std::move(each));
    }
    op.value = std::move(accesses);
    history_.push_back(std::move(op));
  }

  const TransactionTable& table_;
  Rng& rng_;
  const bool versions_;
  std::vector<TransactionIndex> next_;
  std::vector<bool> open_;
  History history_;
};

inline TransactionTable random_table(Rng& rng) {
  return random_transactions(rng, {.sessions = static_cast<std::uint32_t>(rng.between(1, 4)),
                                   .transactions = static_cast<std::uint32_t>(rng.between(2, 6)),
                                   .keys = static_cast<std::uint32_t>(rng.between(1, 3)),
                                   .accesses_max = static_cast<std::uint32_t>(rng.between(1, 4)),
                                   .odd_outcomes_of_16 = rng.chance(1, 3) ? 3U : 0U,
                                   .lies_of_16 = rng.chance(1, 4) ? 3U : 0U});
}

}  // namespace ordeal::testing
