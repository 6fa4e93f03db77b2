#include "tests/checkers/consistency/anomaly_reference.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

namespace ordeal::testing::lists {
namespace {

using Elements = std::vector<std::int64_t>;
constexpr int kNoWriter = -1;

bool has(const Elements& list, std::int64_t element) {
  return std::ranges::find(list, element) != list.end();
}
bool begins_with(const Elements& list, const Elements& start) {
  return start.size() <= list.size() && std::equal(start.begin(), start.end(), list.begin());
}
/// What the first `until` micro-operations append to the key.
Elements appended(const ListTxn& txn, const std::string& key, std::size_t until = SIZE_MAX) {
  Elements out;
  for (std::size_t i = 0; i < std::min(until, txn.micros.size()); ++i) {
    if (txn.micros[i].append && txn.micros[i].key == key) out.push_back(txn.micros[i].list.front());
  }
  return out;
}

struct Arc {
  int from = 0;
  int to = 0;
  Dependency kind = Dependency::kWw;
  std::string key;
  std::set<std::pair<int, int>> counted = {};  ///< at which kinds of cycle, with which orders
};

/// Which nodes reach which, in no or more steps.
struct Closure {
  std::array<std::uint32_t, 16> rows = {};

  void add(int from, int to) { rows[from] |= 1U << to; }
  void close() {
    for (int via = 0; via < 16; ++via) {
      add(via, via);
      for (std::uint32_t& row : rows) row |= (row >> via & 1U) != 0 ? rows[via] : 0;
    }
  }
  [[nodiscard]] bool reaches(int from, int to) const { return (rows[from] >> to & 1U) != 0; }
};

constexpr std::array kCycleNames = {"G0", "G1c", "G-single", "G-nonadjacent", "G2-item"};
constexpr std::array kSuffixes = {"", "-process", "-realtime"};
enum CycleRank : std::uint8_t { kRankG0, kRankG1c, kRankSingle, kRankNonadjacent, kRankG2 };

class Reference {
 public:
  explicit Reference(const std::vector<ListTxn>& txns) : txns_(txns), size_(static_cast<int>(txns.size())) {}

  ReferenceTable run() && {
    for_each_read([&](int t, std::size_t i) { look_at_elements(t, i); });
    for_each_read([&](int t, std::size_t i) { compare_with_own(t, i); });
    for (const auto& [key, list] : longest_) look_at_longest(key, list);
    for_each_read([&](int t, std::size_t i) { look_at_views(t, i); });
    add_write_arcs();
    for_each_read([&](int t, std::size_t i) { add_read_arcs(t, i); });
    add_order_arcs();
    for (int start = 0; start < size_; ++start) name_cycles(start, {});
    for (int order = 0; order < 3; ++order) {
      for (int rank = kRankG0; rank <= kRankG2; ++rank) count_cycles(rank, order);
    }
    for (const auto& [name, those] : shown_) out_.counts[name] = static_cast<std::int64_t>(those.size());
    return std::move(out_);
  }

 private:
  void for_each_read(const std::function<void(int, std::size_t)>& visit) const {
    for (int t = 0; t < size_; ++t) {
      for (std::size_t i = 0; txns_[t].outcome == OpType::kOk && i < txns_[t].micros.size(); ++i) {
        if (!txns_[t].micros[i].append) visit(t, i);
      }
    }
  }
  [[nodiscard]] int writer(const std::string& key, std::int64_t element) const {
    for (int t = 0; t < size_; ++t) {
      const auto is_it = [&](const Micro& m) {
        return m.append && m.list.front() == element && m.key == key;
      };
      if (std::ranges::any_of(txns_[t].micros, is_it)) return t;
    }
    return kNoWriter;
  }
  [[nodiscard]] bool aborted(int t) const { return txns_[t].outcome == OpType::kFail; }
  [[nodiscard]] bool present(int t) {
    return txns_[t].outcome == OpType::kOk || std::ranges::any_of(txns_[t].micros, [&](const Micro& micro) {
             return micro.append && has(order_of(micro.key), micro.list.front());
           });
  }
  [[nodiscard]] const Elements& order_of(const std::string& key) const {
    static const Elements none;
    return longest_.contains(key) ? longest_.at(key) : none;
  }

  void look_at_elements(int t, std::size_t i) {
    const auto& [append, key, list] = txns_[t].micros[i];
    bool sound = true;
    bool dirty = false;
    for (const std::int64_t element : list) {
      const int w = writer(key, element);
      if (w == kNoWriter) shown_["thin-air-read"].insert(t);
      if (std::ranges::count(list, element) > 1) shown_["duplicate-elements"].insert(t);
      sound = sound && w != kNoWriter && std::ranges::count(list, element) == 1;
      if (w == kNoWriter) continue;
      if (w == t && !has(appended(txns_[t], key, i), element)) shown_["future-read"].insert(t);
      if (aborted(w)) shown_["G1a"].insert(t);
      if (dirty && txns_[w].outcome == OpType::kOk) shown_["dirty-update"].insert(w);
      dirty = aborted(w) || (dirty && txns_[w].outcome != OpType::kOk);
    }
    if (!sound) {
      unsound_.emplace(t, i);
      return;
    }
    if (list.size() <= order_of(key).size()) return;
    longest_[key] = list;
    longest_reader_[key] = t;
  }

  /// Finds the part of the list that others appended, unless an earlier read has shown it.
  void compare_with_own(int t, std::size_t i) {
    const auto& [append, key, list] = txns_[t].micros[i];
    const Elements own = appended(txns_[t], key, i);
    const auto shown =
        std::mismatch(own.rbegin(), own.rend(), list.rbegin(), list.rend()).first - own.rbegin();
    const bool ends_in_own = std::cmp_equal(shown, own.size());
    std::size_t before = i;
    for (std::size_t j = 0; j < i; ++j)
      before = !txns_[t].micros[j].append && txns_[t].micros[j].key == key ? j : before;
    Elements expected = txns_[t].micros[before].list;
    expected.insert(expected.end(), own.begin() + std::ssize(appended(txns_[t], key, before)), own.end());
    const bool repeats = before != i && list == expected;
    const Elements external(list.begin(), list.end() - shown);
    const auto is_own = [&](std::int64_t element) { return has(own, element); };
    if (!repeats && (!ends_in_own || std::ranges::any_of(external, is_own))) {
      shown_["internal"].insert(t);
      explained_.emplace(t, key);
    }
    if (!repeats && ends_in_own && before != i) {
      shown_["non-repeatable-read"].insert(t);
      explained_.emplace(t, key);
    }
    if (!begins_with(order_of(key), list)) {
      if (!unsound_.contains({t, i})) shown_["incompatible-order"].insert(t);
      return;
    }
    if (repeats) return;
    external_[{t, i}] = external.size();
    const int last = external.empty() ? t : writer(key, external.back());
    if (last != t && appended(txns_[last], key).back() != external.back()) shown_["G1b"].insert(t);
  }

  void look_at_longest(const std::string& key, const Elements& list) {
    const int reader = longest_reader_[key];
    for (int w = 0; w < size_; ++w) {
      const Elements all = appended(txns_[w], key);
      for (std::size_t i = 1; i < all.size(); ++i) {
        if (!has(list, all[i])) continue;
        if (!has(list, all[i - 1])) {
          if (w != reader && !aborted(w)) shown_["G1b"].insert(reader);
        } else if (std::ranges::find(list, all[i]) < std::ranges::find(list, all[i - 1])) {
          shown_["incompatible-order"].insert(reader);
        }
      }
    }
  }

  void look_at_views(int t, std::size_t i) {
    const std::vector<Micro>& micros = txns_[t].micros;
    const auto is_usable = [&](const Micro& m) { return !m.append && begins_with(order_of(m.key), m.list); };
    for (int w = 0; w < size_ && is_usable(micros[i]); ++w) {
      const Elements all = appended(txns_[w], micros[i].key);
      if (w == t || aborted(w) || all.empty() || has(micros[i].list, all.back())) continue;
      const auto sight = std::ranges::find_if(micros, [&](const Micro& m) {
        return is_usable(m) &&
               std::ranges::any_of(m.list, [&](std::int64_t e) { return writer(m.key, e) == w; });
      });
      if (sight == micros.end()) continue;
      if (std::cmp_less(sight - micros.begin(), i)) {
        shown_["non-monotonic-view"].insert(t);
      } else if (sight->key != micros[i].key) {
        shown_["fractured-read"].insert(t);
      }
    }
  }

  void arc(int from, int to, Dependency kind, const std::string& key = {}) {
    if (from != to) arcs_.push_back({from, to, kind, key});
  }
  /// Of the elements from `begin` to `end` of the longest list, without the aborted ones.
  [[nodiscard]] std::vector<int> writers(const std::string& key, std::size_t begin, std::size_t end) const {
    std::vector<int> out;
    for (std::size_t i = begin; i < std::min(end, order_of(key).size()); ++i) {
      if (const int w = writer(key, order_of(key)[i]); !aborted(w)) out.push_back(w);
    }
    return out;
  }
  void add_arcs_to_unread(int from, Dependency kind, const std::string& key) {
    for (int w = 0; w < size_; ++w) {
      const auto is_unread = [&](std::int64_t element) { return !has(order_of(key), element); };
      if (present(w) && std::ranges::any_of(appended(txns_[w], key), is_unread)) arc(from, w, kind, key);
    }
  }

  void add_write_arcs() {
    for (const auto& [key, list] : longest_) {
      const std::vector<int> all = writers(key, 0, SIZE_MAX);
      for (std::size_t i = 1; i < all.size(); ++i) arc(all[i - 1], all[i], Dependency::kWw, key);
      if (!all.empty()) add_arcs_to_unread(all.back(), Dependency::kWw, key);
    }
  }

  void add_read_arcs(int t, std::size_t i) {
    if (!external_.contains({t, i})) return;
    const std::string& key = txns_[t].micros[i].key;
    const std::vector<int> seen = writers(key, 0, external_[{t, i}]);
    const std::vector<int> missed = writers(key, external_[{t, i}], SIZE_MAX);
    if (!seen.empty()) arc(seen.back(), t, Dependency::kWr, key);
    missed.empty() ? add_arcs_to_unread(t, Dependency::kRw, key)
                   : arc(t, missed.front(), Dependency::kRw, key);
    if (appended(txns_[t], key).empty()) return;
    const int other = missed.empty() ? first_updater_.try_emplace(key, t).first->second : missed.front();
    if (other == t) return;
    shown_["lost-update"].insert(t);
    explained_.emplace(t, key);
    if (missed.empty()) explained_.emplace(other, key);
  }

  void add_order_arcs() {
    for (int from = 0; from < size_; ++from) {
      for (int to = 0; to < size_ && present(from); ++to) {
        if (!present(to) || !has_to_precede(txns_[from], txns_[to], SessionOrder::kRealtime)) continue;
        const bool session = has_to_precede(txns_[from], txns_[to], SessionOrder::kProcess);
        arc(from, to, session ? Dependency::kProcess : Dependency::kRealtime);
      }
    }
  }

  /// Tries every simple cycle whose lowest transaction is `start`.
  void name_cycles(int start, std::vector<const Arc*> path) {
    for (const Arc& next : arcs_) {
      if (next.from != (path.empty() ? start : path.back()->to) || next.to < start) continue;
      if (std::ranges::find(path, next.to, &Arc::to) != path.end()) continue;
      path.push_back(&next);
      next.to == start ? name_cycle(path) : name_cycles(start, path);
      path.pop_back();
    }
  }
  void name_cycle(const std::vector<const Arc*>& cycle) {
    const auto count = [&](Dependency kind) { return std::ranges::count(cycle, kind, &Arc::kind); };
    bool adjacent = false;
    for (std::size_t i = 0; i < cycle.size(); ++i)
      adjacent |= cycle[i]->kind == Dependency::kRw && cycle[(i + 1) % cycle.size()]->kind == Dependency::kRw;
    const int rank = count(Dependency::kRw) == 0   ? (count(Dependency::kWr) == 0 ? kRankG0 : kRankG1c)
                     : count(Dependency::kRw) == 1 ? kRankSingle
                     : adjacent                    ? kRankG2
                                                   : kRankNonadjacent;
    const int order = count(Dependency::kRealtime) > 0 ? 2 : count(Dependency::kProcess) > 0 ? 1 : 0;
    out_.cycles.insert(std::string(kCycleNames[rank]) + kSuffixes[order]);
  }

  [[nodiscard]] bool is_left(const Arc& each, int rank, int order) const {
    if (each.kind >= Dependency::kProcess) return order >= (each.kind == Dependency::kProcess ? 1 : 2);
    if (each.kind == Dependency::kWr && rank == kRankG0) return false;
    if (each.kind == Dependency::kRw && (rank < kRankSingle || explained_.contains({each.from, each.key})))
      return false;
    if (each.kind != Dependency::kRw && rank == kRankSingle) return true;
    return std::ranges::none_of(each.counted,
                                [&](const auto& at) { return at.first <= rank && at.second <= order; });
  }

  /// Node t + 8 is transaction t just after an anti-dependency, where no other may follow.
  [[nodiscard]] Closure close(int rank, int order) const {
    Closure closure;
    for (const Arc& each : arcs_) {
      const bool missed = each.kind == Dependency::kRw;
      if (!is_left(each, rank, order) || (missed && rank == kRankSingle)) continue;
      closure.add(each.from, each.to + (missed && rank == kRankNonadjacent ? 8 : 0));
      if (!missed && rank == kRankNonadjacent) closure.add(each.from + 8, each.to);
    }
    closure.close();
    return closure;
  }

  void count_cycles(int rank, int order) {
    const Closure closure = close(rank, order);
    std::vector<Arc> found;
    for (const Arc& each : arcs_) {
      const bool counts = rank < kRankSingle ? each.kind < Dependency::kRw : each.kind == Dependency::kRw;
      const int to = each.to + (rank == kRankNonadjacent ? 8 : 0);
      if (counts && is_left(each, rank, order) && closure.reaches(to, each.from)) found.push_back(each);
    }
    for (const Arc& one : found) {
      // A component goes by its lowest node.
      int unit = rank == kRankSingle ? one.from : 0;
      while (!closure.reaches(unit, one.from) || !closure.reaches(one.from, unit)) ++unit;
      shown_[std::string(kCycleNames[rank]) + kSuffixes[order]].insert(unit);
      for (Arc& each : arcs_) {
        const bool same_read = one.kind == Dependency::kRw || each.to == one.to;
        if (each.from == one.from && each.kind == one.kind && each.key == one.key && same_read)
          each.counted.emplace(rank, order);
      }
    }
  }

  const std::vector<ListTxn>& txns_;
  const int size_;
  Lists longest_;
  std::map<std::string, int> longest_reader_;
  std::map<std::string, int> first_updater_;
  std::set<std::pair<int, std::size_t>> unsound_;
  std::map<std::pair<int, std::size_t>, std::size_t> external_;  ///< by read: elements of others
  std::set<std::pair<int, std::string>> explained_;
  std::vector<Arc> arcs_;
  std::map<std::string, std::set<int>> shown_;
  ReferenceTable out_;
};

/// Whether the reads of `txn` are right if it commits after these.
bool can_commit(const ListTxn& txn, const std::vector<const ListTxn*>& committed, bool monotonic) {
  std::set<const ListTxn*> seen;
  for (std::size_t i = 0; txn.outcome == OpType::kOk && i < txn.micros.size(); ++i) {
    const Micro& read = txn.micros[i];
    if (read.append) continue;
    const Elements own = appended(txn, read.key, i);
    Elements state;
    for (const ListTxn* other : committed) {
      const Elements theirs = appended(*other, read.key);
      if (theirs.empty()) continue;
      // An append goes to the newest state.
      if (own.empty() && state.size() >= read.list.size()) {
        if (monotonic && seen.contains(other)) return false;
        continue;
      }
      state.insert(state.end(), theirs.begin(), theirs.end());
      seen.insert(other);
    }
    state.insert(state.end(), own.begin(), own.end());
    if (state != read.list) return false;
  }
  return true;
}

}  // namespace

ReferenceTable reference_table(const std::vector<ListTxn>& txns) {
  return Reference(txns).run();
}

bool is_read_committed(const std::vector<ListTxn>& txns, bool monotonic) {
  std::vector<const ListTxn*> committed;
  const std::function<bool()> extend = [&] {
    for (const ListTxn& txn : txns) {
      if (std::ranges::find(committed, &txn) != committed.end() || !can_commit(txn, committed, monotonic))
        continue;
      committed.push_back(&txn);
      if (extend()) return true;
      committed.pop_back();
    }
    return committed.size() == txns.size();
  };
  return extend();
}

}  // namespace ordeal::testing::lists
