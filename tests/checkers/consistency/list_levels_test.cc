// What transactions see of each other, over lists: read atomic and the causal levels beside their
// definitions, executed in all orders.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/consistency/consistency.h"
#include "common/prng.h"
#include "tests/checkers/anomaly_codes.h"
#include "tests/checkers/fuzz_range.h"

namespace ordeal::testing {
namespace {

using ::testing::HasSubstr;

using Elements = std::vector<std::int64_t>;
using Set = std::set<std::size_t>;

struct Step {
  bool append = false;
  std::int64_t key = 0;
  Elements list;  ///< what was read, or the one that was appended
};
struct Txn {
  int process = 0;
  OpType outcome = OpType::kOk;
  std::vector<Step> steps;
};

Value to_value(const Txn& txn, bool known) {
  Value::List out;
  for (const auto& [append, key, list] : txn.steps) {
    const Value::List elements(list.begin(), list.end());
    if (append) {
      out.push_back(Value::List{"append", key, list.front()});
    } else {
      out.push_back(Value::List{"r", key, known ? Value(elements) : Value()});
    }
  }
  return out;
}

/// One after the other.
History to_history(const std::vector<Txn>& txns) {
  History history;
  for (const Txn& txn : txns) {
    for (const OpType type : {OpType::kInvoke, txn.outcome}) {
      Op op;
      op.index = static_cast<std::int64_t>(history.size());
      op.process = ProcessId(txn.process);
      op.type = type;
      op.f = "txn";
      op.value = to_value(txn, type == OpType::kOk);
      history.push_back(std::move(op));
    }
  }
  return history;
}
std::string print(const std::vector<Txn>& txns) {
  std::string out;
  for (const Txn& txn : txns)
    out += "p" + std::to_string(txn.process) + " " + std::string(to_text(txn.outcome)) + " " +
           to_text(to_value(txn, true)) + "\n";
  return out;
}
Finding check(std::string_view level, const std::vector<Txn>& txns) {
  return make_consistency_checker(level)->check(to_history(txns), {});
}

// --- The definitions

class Definitions {
 public:
  /// `txns`: those that took effect, each session in its order.
  explicit Definitions(const std::vector<Txn>& txns) : txns_(txns), direct_(txns.size()) {
    for (std::size_t t = 0; t < txns.size(); ++t) {
      for (std::size_t other = 0; other < txns.size(); ++other) {
        if ((other < t && txns[other].process == txns[t].process) || (other != t && reads_from(t, other)))
          direct_[t].insert(other);
      }
    }
    past_ = direct_;
    for (std::size_t round = 0; round < txns.size(); ++round) {
      for (Set& past : past_) {
        for (const std::size_t t : Set(past)) past.insert(past_[t].begin(), past_[t].end());
      }
    }
  }

  [[nodiscard]] bool read_atomic() const { return one_order(direct_); }
  [[nodiscard]] bool causal_convergence() const { return one_order(past_); }
  [[nodiscard]] bool causal() const {
    for (std::size_t t = 0; t < txns_.size(); ++t) {
      if (past_[t].contains(t)) return false;
      const std::vector<std::size_t> past(past_[t].begin(), past_[t].end());
      if (!any_order(past, [&](const auto& order) { return explains(t, order, past_[t]); })) return false;
    }
    return true;
  }

  [[nodiscard]] bool read_your_writes() const {
    return guarantee([&](std::size_t t, std::int64_t, std::size_t other) {
      return direct_[t].contains(other) && is_earlier(other, t);
    });
  }
  [[nodiscard]] bool monotonic_reads() const {
    return guarantee([&](std::size_t t, std::int64_t key, std::size_t other) {
      return any([&](std::size_t before) {
        return before != other && is_earlier(before, t) && reads_from(before, other, key);
      });
    });
  }
  /// Who has seen a transaction sees those before it in its session; and it, too, instead of those.
  [[nodiscard]] bool monotonic_writes() const {
    return guarantee([&](std::size_t t, std::int64_t key, std::size_t other) {
      return any([&](std::size_t seen) {
        const bool instead =
            other == seen && last_seen(t, key) && txns_[*last_seen(t, key)].process == txns_[other].process;
        return has_met(t, seen) && (is_earlier(other, seen) || instead);
      });
    });
  }
  /// Who has seen a transaction sees what its session had read by then.
  [[nodiscard]] bool writes_follow_reads() const {
    return guarantee([&](std::size_t t, std::int64_t key, std::size_t other) {
      return any([&](std::size_t seen) {
        return has_met(t, seen) && any([&](std::size_t before) {
                 return (before == seen || is_earlier(before, seen)) && before != other &&
                        reads_from(before, other, key);
               });
      });
    });
  }

 private:
  using Order = std::vector<std::size_t>;

  [[nodiscard]] bool is_earlier(std::size_t one, std::size_t other) const {
    return one < other && txns_[one].process == txns_[other].process;
  }
  template <class Holds>
  [[nodiscard]] bool any(const Holds& holds) const {
    for (std::size_t t = 0; t < txns_.size(); ++t) {
      if (holds(t)) return true;
    }
    return false;
  }
  /// Whether the transaction, or one before it in its session, read from the other.
  [[nodiscard]] bool has_met(std::size_t t, std::size_t other) const {
    return any([&](std::size_t before) {
      return before != other && (before == t || is_earlier(before, t)) && reads_from(before, other);
    });
  }
  [[nodiscard]] bool appends(std::size_t t, std::int64_t key, std::int64_t element = 0) const {
    return std::ranges::any_of(txns_[t].steps, [&](const Step& step) {
      return step.append && step.key == key && (element == 0 || step.list.front() == element);
    });
  }
  /// Whose append is the last one in the first list that a transaction read of a key, but for its own.
  [[nodiscard]] std::optional<std::size_t> last_seen(std::size_t reader, std::int64_t key) const {
    std::optional<std::size_t> last;
    for (const Step& step : txns_[reader].steps) {
      for (std::size_t i = 0; !step.append && step.key == key && i < step.list.size(); ++i) {
        for (std::size_t t = 0; t < txns_.size(); ++t) {
          if (t != reader && appends(t, key, step.list[i])) last = t;
        }
      }
    }
    return last;
  }

  /// There is one order in which each list holds what the others whom it shows appended, and is a beginning
  /// of all; and nobody is missing in it who `has_to_be_seen` by its reader in that key.
  template <class HasToBeSeen>
  [[nodiscard]] bool guarantee(const HasToBeSeen& has_to_be_seen) const {
    struct Read {
      std::size_t reader = 0;
      const Step& step;
      Set seen{};
    };
    std::vector<Read> reads;
    Order all(txns_.size());
    std::iota(all.begin(), all.end(), std::size_t{0});
    for (const std::size_t t : all) {
      for (const Step& step : txns_[t].steps) {
        if (step.append || txns_[t].outcome != OpType::kOk) continue;
        reads.push_back({.reader = t, .step = step});
        for (const std::size_t other : all) {
          if (other == t || !appends(other, step.key)) continue;
          if (reads_from(t, other, step.key)) {
            reads.back().seen.insert(other);
          } else if (has_to_be_seen(t, step.key, other)) {
            return false;
          }
        }
      }
    }
    return any_order(all, [&](const Order& order) {
      return std::ranges::all_of(reads, [&](const Read& read) {
        return is_beginning(read.step, order) && explains(read.reader, order, read.seen, read.step.key);
      });
    });
  }
  [[nodiscard]] bool is_beginning(const Step& read, const Order& order) const {
    const Elements whole = appended(read.key, order, Set(order.begin(), order.end()));
    return std::ranges::mismatch(read.list, whole).in1 == read.list.end();
  }

  [[nodiscard]] bool reads_from(std::size_t reader, std::size_t writer,
                                std::optional<std::int64_t> key = {}) const {
    if (txns_[reader].outcome != OpType::kOk) return false;  // Nobody knows what it read.
    for (const Step& read : txns_[reader].steps) {
      for (const Step& write : txns_[writer].steps) {
        const bool seen =
            std::ranges::find(read.list, write.list.empty() ? 0 : write.list.front()) != read.list.end();
        if (!read.append && write.append && read.key == write.key && seen &&
            read.key == key.value_or(read.key))
          return true;
      }
    }
    return false;
  }

  /// Whether `holds` for any order of some transactions in which each comes after those that it sees.
  [[nodiscard]] bool any_order(Order order, const std::function<bool(const Order&)>& holds) const {
    std::ranges::sort(order);
    do {
      bool agrees = true;
      for (std::size_t i = 0; i < order.size(); ++i) {
        for (std::size_t later = i; later < order.size(); ++later)
          agrees = agrees && !direct_[order[i]].contains(order[later]);
      }
      if (agrees && holds(order)) return true;
    } while (std::ranges::next_permutation(order).found);
    return false;
  }

  /// What those of `some` appended to the key.
  [[nodiscard]] Elements appended(std::int64_t key, const Order& order, const Set& some) const {
    Elements out;
    for (const std::size_t t : order) {
      for (const Step& step : txns_[t].steps) {
        if (some.contains(t) && step.append && step.key == key) out.push_back(step.list.front());
      }
    }
    return out;
  }

  [[nodiscard]] bool explains(std::size_t reader, const Order& order, const Set& seen,
                              std::optional<std::int64_t> key = {}) const {
    std::map<std::int64_t, Elements> own;
    return std::ranges::all_of(txns_[reader].steps, [&](const Step& step) {
      if (step.append) return own[step.key].push_back(step.list.front()), true;
      if (txns_[reader].outcome != OpType::kOk || step.key != key.value_or(step.key)) return true;
      Elements expected = appended(step.key, order, seen);
      expected.insert(expected.end(), own[step.key].begin(), own[step.key].end());
      return step.list == expected;
    });
  }

  [[nodiscard]] bool one_order(const std::vector<Set>& seen) const {
    Order all(txns_.size());
    std::iota(all.begin(), all.end(), std::size_t{0});
    return any_order(all, [&](const Order& order) {
      return std::ranges::all_of(all, [&](std::size_t t) {
        return explains(t, order, seen[t]) && std::ranges::all_of(txns_[t].steps, [&](const Step& step) {
                 return step.append || txns_[t].outcome != OpType::kOk || is_beginning(step, order);
               });
      });
    });
  }

  const std::vector<Txn>& txns_;
  std::vector<Set> direct_;  ///< whom each reads from, and who came before it in its session
  std::vector<Set> past_;    ///< the same, and whom these see
};

/// Whoever is of unknown outcome took effect or not.
bool holds(const std::vector<Txn>& txns, bool (Definitions::*level)() const) {
  for (std::uint32_t chosen = 0; chosen < 1U << txns.size(); ++chosen) {
    const auto is_there = [&](std::size_t t) { return (chosen >> t & 1U) != 0; };
    bool possible = true;
    for (std::size_t t = 0; t < txns.size(); ++t)
      possible =
          possible && (txns[t].outcome == OpType::kInfo || is_there(t) == (txns[t].outcome == OpType::kOk));
    if (!possible) continue;
    std::vector<Txn> some;
    for (std::size_t t = 0; t < txns.size(); ++t) {
      if (is_there(t)) some.push_back(txns[t]);
    }
    if ((Definitions(some).*level)()) return true;
  }
  return false;
}

/// Each reads of each key a beginning of what was appended by then, seldom less than its session had seen,
/// and now and then anything.
std::vector<Txn> random_txns(Rng& rng) {
  std::vector<Txn> txns(rng.between(2, 5));
  std::map<std::int64_t, Elements> lists;
  std::map<std::pair<int, std::int64_t>, std::size_t> known;
  std::set<int> ended;
  const bool lies = rng.chance(1, 4);
  for (std::size_t t = 0; t < txns.size(); ++t) {
    Txn& txn = txns[t];
    txn.process = static_cast<int>(rng.below(3));
    while (ended.contains(txn.process)) txn.process += 3;
    if (rng.chance(1, 10)) txn.outcome = rng.chance(1, 2) ? OpType::kInfo : OpType::kFail;
    if (txn.outcome == OpType::kInfo) ended.insert(txn.process);
    std::map<std::int64_t, Elements> view;
    for (std::int64_t key = 0; key < 3; ++key) {
      std::size_t& length = known[{txn.process, key}];
      const std::size_t least = rng.chance(1, 8) ? 0 : length;
      length = rng.chance(1, 3)
                   ? lists[key].size()
                   : static_cast<std::size_t>(rng.between(static_cast<std::int64_t>(least),
                                                          static_cast<std::int64_t>(lists[key].size())));
      view[key].assign(lists[key].begin(), lists[key].begin() + static_cast<std::ptrdiff_t>(length));
    }
    for (std::int64_t left = rng.between(1, 3); left > 0; --left) {
      const auto key = static_cast<std::int64_t>(rng.below(3));
      const auto element = static_cast<std::int64_t>(10 * (t + 1)) + left;
      Step step{.append = rng.chance(1, 2), .key = key, .list = {element}};
      if (step.append) {
        view[key].push_back(element);
        if (txn.outcome != OpType::kFail || rng.chance(1, 4)) lists[key].push_back(element);
      } else {
        step.list = view[key];
        if (lies && !step.list.empty() && rng.chance(1, 4)) std::swap(step.list.front(), step.list.back());
        if (lies && !step.list.empty() && rng.chance(1, 4)) step.list.erase(step.list.begin());
      }
      txn.steps.push_back(std::move(step));
    }
  }
  return txns;
}

TEST(ListLevels, AgreeWithTheirDefinitions) {
  const FuzzRange range = fuzz_range(20261222);
  const std::map<std::string, bool (Definitions::*)() const> levels = {
      {"read-your-writes", &Definitions::read_your_writes},
      {"monotonic-reads", &Definitions::monotonic_reads},
      {"monotonic-writes", &Definitions::monotonic_writes},
      {"writes-follow-reads", &Definitions::writes_follow_reads},
      {"read-atomic", &Definitions::read_atomic},
      {"causal", &Definitions::causal},
      {"causal-convergence", &Definitions::causal_convergence}};
  std::map<std::pair<std::string, Verdict>, std::uint64_t> count;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng = Rng(range.seed).split("history", i);
    std::vector<Txn> txns = random_txns(rng);
    txns.push_back({.process = 99, .outcome = OpType::kFail, .steps = {{true, 9, {1}}}});  // They are lists.
    const HistoryTable history = to_history(txns);
    for (const auto& [level, definition] : levels) {
      const Finding found = make_consistency_checker(level)->check(history, {});
      ++count[{level, found.verdict}];
      ASSERT_TRUE(has_its_codes(found)) << level << ", history " << i << ": " << found.why;
      const bool needs_one_order = level == "read-atomic" || level == "causal-convergence";
      if (found.verdict == Verdict::kUnknown && !needs_one_order) continue;
      ASSERT_EQ(found.verdict, holds(txns, definition) ? Verdict::kValid : Verdict::kInvalid)
          << level << ", seed " << range.seed << ", history " << i << ": " << found.why << "\n"
          << print(txns);
      if (found.verdict == Verdict::kInvalid) {
        ASSERT_FALSE(found.witnesses.at(0).stuck.empty()) << level << ", history " << i;
      }
    }
  }
  for (const auto& [level, definition] : levels) {
    EXPECT_GT((count[{level, Verdict::kValid}]), range.histories / 10) << level;
    EXPECT_GT((count[{level, Verdict::kInvalid}]), range.histories / 100) << level;
    EXPECT_LT((count[{level, Verdict::kUnknown}]), range.histories / 4) << level;
  }
}

Step a(std::int64_t key, std::int64_t element) {
  return {.append = true, .key = key, .list = {element}};
}
Step r(std::int64_t key, Elements list) {
  return {.append = false, .key = key, .list = std::move(list)};
}

TEST(ListLevels, WhoReadsAListSeesAllWhoAppendedToIt) {
  // The last reader does not read from process 0 last, and yet it sees what that did.
  const std::vector<Txn> txns = {{.process = 0, .steps = {a(1, 1), a(2, 1)}},
                                 {.process = 1, .steps = {a(1, 2)}},
                                 {.process = 2, .steps = {r(1, {1, 2}), r(2, {})}}};
  const Finding finding = check("read-atomic", txns);
  EXPECT_EQ(finding.verdict, Verdict::kInvalid);
  EXPECT_EQ(finding.why,
            "G-single: T4 missed the append to 2 by T0; T0 appended an element to 1 that T4 read");
}

TEST(ListLevels, CausalityGoesOverOthers) {
  const std::vector<Txn> txns = {{.process = 0, .steps = {a(1, 1)}},
                                 {.process = 1, .steps = {r(1, {1}), a(2, 1)}},
                                 {.process = 2, .steps = {r(2, {1}), r(1, {})}}};
  EXPECT_EQ(check("read-atomic", txns).verdict, Verdict::kValid);
  for (const char* const level : {"causal", "causal-convergence"}) {
    EXPECT_EQ(check(level, txns).verdict, Verdict::kInvalid);
    EXPECT_THAT(check(level, txns).why, HasSubstr("T4 missed the append to 1 by T0"));
  }
}

TEST(ListLevels, WhoSeesAnAnswerSeesTheQuestion) {
  const std::vector<Txn> txns = {{.process = 0, .steps = {a(1, 1)}},
                                 {.process = 1, .steps = {r(1, {1}), a(2, 1)}},
                                 {.process = 2, .steps = {r(2, {1}), r(1, {})}}};
  EXPECT_EQ(check("writes-follow-reads", txns).why,
            "G-single: T4 missed the append to 1 by T0; T0 appended an element to 1 that T2 read; T2 "
            "appended an element to 2 that T4 read");
}

TEST(ListLevels, SessionGuaranteesBlameWhatTheyForbid) {
  // The last reader also saw half of what process 0 did, which is not what monotonic reads are about.
  const std::vector<Txn> back = {{.process = 0, .steps = {a(1, 1), a(2, 1)}},
                                 {.process = 1, .steps = {r(1, {1})}},
                                 {.process = 1, .steps = {r(1, {}), r(2, {1})}}};
  EXPECT_THAT(check("monotonic-reads", back).why, HasSubstr("T0 appended an element to 1 that T2 read; T2 "));
  const std::vector<Txn> before = {{.process = 0, .steps = {a(1, 1)}},
                                   {.process = 0, .steps = {a(2, 1), a(1, 2)}},
                                   {.process = 1, .steps = {r(2, {1}), r(1, {})}}};
  EXPECT_THAT(check("monotonic-writes", before).why, HasSubstr("T4 missed the append to 1 by T0"));
  const std::vector<Txn> own = {{.process = 0, .steps = {a(1, 9)}},
                                {.process = 1, .steps = {a(1, 1), a(2, 1)}},
                                {.process = 2, .steps = {a(1, 2)}},
                                {.process = 2, .steps = {r(1, {9}), r(2, {1})}},
                                {.process = 3, .steps = {r(1, {9, 1, 2})}}};
  EXPECT_THAT(check("read-your-writes", own).why, HasSubstr("T6 missed the append to 1 by T4"));
}

TEST(ListLevels, NobodySeesTheSecondAppendWithoutTheFirst) {
  const std::vector<Txn> txns = {{.process = 0, .steps = {a(1, 1), a(1, 2)}},
                                 {.process = 1, .steps = {r(1, {2})}}};
  for (const char* const level : {"read-committed", "read-your-writes", "causal", "serializable"})
    EXPECT_THAT(check(level, txns).why, HasSubstr("G1b: T2 read 2 in 1 without 1, which T0 had appended"))
        << level;
}

}  // namespace
}  // namespace ordeal::testing
