#include "checkers/simple/convergence.h"
#include "checkers/simple/crdt.h"
#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

/// What was added and what was taken away, apart: replicas learn of them in any order.
struct Sums {
  std::int64_t up = 0;
  std::int64_t down = 0;
};

/// A change that happened or may have.
struct Change {
  OperationRow operation;
  std::int64_t delta = 0;
  bool certain = false;
};

/// Changes that may or may not have happened: by how much, and how many.
using OpenChanges = std::map<std::int64_t, std::int64_t>;

/// What the invocation of a final read finds.
struct KnownThen {
  Sums certain;
  OpenChanges open;  ///< nothing when they are too many
  bool too_many = false;
};

struct CounterKey {
  std::vector<Change> changes;  ///< in order of invocation
  Sums possible;                ///< invoked so far
  Sums certain;                 ///< succeeded so far
  OpenChanges open;             ///< invoked so far and not succeeded
  std::int64_t open_count = 0;  ///< of those
  bool grows = true;            ///< nobody subtracts
};

/// How many sums are told apart. Each further change that is not 0 makes at least one more, so of more open
/// changes than this nothing is asked.
constexpr std::int64_t kSumsMax = 4096;

/// Adds to the sums those with one to `count` times `delta` more. False when they become too many.
bool widen(std::vector<std::int64_t>& sums, std::int64_t delta, std::int64_t count) {
  // 1, 2, 4 ... and the rest together make every number up to `count`.
  for (std::int64_t power = 1; count > 0; power *= 2) {
    const std::int64_t times = std::min(power, count);
    count -= times;
    std::vector<std::int64_t> moved = sums;
    for (std::int64_t& sum : moved) sum += times * delta;
    std::vector<std::int64_t> all;
    std::set_union(sums.begin(), sums.end(), moved.begin(), moved.end(), std::back_inserter(all));
    sums = std::move(all);
    if (sums.size() > kSumsMax) return false;
  }
  return true;
}

class CrdtCounterRun {
 public:
  CrdtCounterRun(const HistoryTable& history, const Budget& budget, FindingBuilder& builder)
      : history_(history), budget_(budget), operations_(history.operations()), builder_(builder) {}

  std::string judge() && {
    for (const char* name : {"out-of-bounds", "decreased"}) builder_.count(name, 0);
    const FinalReads finals = find_final_reads(history_);
    const std::int64_t compared = judge_convergence(
        history_, finals, [](const Value& value) { return value; }, builder_);
    for (const auto& [key, reads] : finals) {
      for (const FinalRead& read : reads) finals_.insert(read.operation.invoke);
    }
    if (knows_all(history_, operations_, {"add", "increment", "decrement", "read"}, builder_)) {
      for (const OperationRow& operation : operations_) collect(operation);
      replay();
    }
    if (too_many_sums_)
      builder_.leave_unchecked("sums-undecided",
                               "whether each final value is an exact sum, because too many updates have an "
                               "unknown outcome. Only its bounds were checked");
    builder_.count("reads", reads_);
    builder_.count("keys", static_cast<std::int64_t>(finals.size()));
    if (problem_) builder_.give_up(*problem_);
    if (compared == 0) builder_.give_up(kNothingCompared);
    return fmt::format("{} reads were within bounds, and the final reads show no divergence", reads_);
  }

 private:
  using Session = std::tuple<Cell, std::int64_t, NodeId>;  ///< of one key
  static constexpr std::uint32_t kEventsPerLook = 4096;
  static constexpr std::int64_t kLooksMax = 1'000'000;  ///< at changes, for the sake of witnesses

  [[nodiscard]] Session session(const OperationRow& operation) const {
    return {history_.key(operation.invoke), history_.process(operation.invoke).value(),
            node_of(history_, operation)};
  }
  void give_up(const std::string& why) {
    if (!problem_) problem_ = why;
  }

  /// Nothing when it changes nothing.
  std::optional<std::int64_t> change_of(const OperationRow& operation) {
    if (history_.f_text(operation.invoke) == "read" || outcome_of(history_, operation) == OpType::kFail)
      return std::nullopt;
    const Result<std::int64_t> delta = delta_of(history_, operation);
    if (delta.ok()) return *delta;
    give_up(delta.error().message);
    return std::nullopt;
  }

  void collect(const OperationRow& operation) {
    const std::optional<std::int64_t> delta = change_of(operation);
    if (!delta) return;
    CounterKey& key = keys_[history_.key(operation.invoke)];
    key.grows &= *delta >= 0;
    key.changes.push_back(
        {.operation = operation, .delta = *delta, .certain = outcome_of(history_, operation) == OpType::kOk});
  }

  /// Event by event, so that each read finds what was possible and what was certain at its moments.
  void replay() {
    for (const auto& [position, operation] : events_in_order(operations_)) {
      if (problem_) return;
      // A final read may take milliseconds.
      if ((position % kEventsPerLook == 0 || finals_.contains(position)) && budget_.stopped())
        return give_up("the check was stopped before it reached every read");
      event(position, *operation);
    }
  }

  void event(std::uint32_t position, const OperationRow& operation) {
    const OpType outcome = outcome_of(history_, operation);
    const bool begins = position == operation.invoke;
    CounterKey& key = keys_[history_.key(operation.invoke)];
    if (history_.f_text(operation.invoke) == "read") {
      if (outcome != OpType::kOk) return;
      if (begins && finals_.contains(operation.invoke)) remember(operation, key);
      if (!begins) read(operation, key);
      return;
    }
    const std::optional<std::int64_t> delta = change_of(operation);
    if (!delta) return;
    if (begins) {
      move(key.possible, *delta);
      if (*delta == 0) return;
      ++key.open[*delta];
      ++key.open_count;
    } else if (outcome == OpType::kOk) {
      move(key.certain, *delta);
      move(own_[session(operation)], *delta);
      if (*delta == 0) return;
      if (--key.open[*delta] == 0) key.open.erase(*delta);
      --key.open_count;
    }
  }

  void remember(const OperationRow& read, const CounterKey& key) {
    const bool too_many = key.open_count > kSumsMax;
    known_then_[read.invoke] = {
        .certain = key.certain, .open = too_many ? OpenChanges() : key.open, .too_many = too_many};
  }

  void move(Sums& sums, std::int64_t delta) {
    std::int64_t& sum = delta >= 0 ? sums.up : sums.down;
    if (__builtin_add_overflow(sum, delta, &sum)) give_up("a sum does not fit into 64 bits");
  }

  void read(const OperationRow& operation, const CounterKey& key) {
    const Value result = result_of(history_, operation);
    if (result.as_int() == nullptr && !result.is_nil()) {
      return give_up(fmt::format("operation {} read {}, which is not a 64-bit integer",
                                 history_.number(operation.invoke), to_text(result)));
    }
    ++reads_;
    const std::int64_t value = result.is_nil() ? 0 : *result.as_int();
    const auto then = known_then_.find(operation.invoke);
    const bool final = then != known_then_.end();
    const Sums known = final ? then->second.certain : own_[session(operation)];
    std::int64_t low = 0;
    std::int64_t high = 0;
    if (__builtin_add_overflow(known.up, key.possible.down, &low) ||
        __builtin_add_overflow(key.possible.up, known.down, &high))
      return give_up("a sum does not fit into 64 bits");
    if (value < low || high < value || (final && !can_be_sum(operation, then->second, key, value))) {
      accuse_bounds(operation, key, value, low, high, final);
    }
    compare(operation, key, value);
  }

  /// Whether what was certain and some of what was not makes this sum; true when there are too many sums.
  bool can_be_sum(const OperationRow& read, const KnownThen& then, const CounterKey& key,
                  std::int64_t value) {
    if (then.too_many) return too_many_sums_ = true;
    OpenChanges open = then.open;
    std::int64_t count = 0;
    const auto during =
        std::lower_bound(key.changes.begin(), key.changes.end(), read.invoke,
                         [](const Change& change, std::uint32_t at) { return change.operation.invoke < at; });
    for (auto next = during; next != key.changes.end() && next->operation.invoke < read.complete; ++next) {
      if (next->delta != 0) ++open[next->delta];
      if (++count > kSumsMax) return too_many_sums_ = true;
    }
    std::vector<std::int64_t> sums = {then.certain.up + then.certain.down};
    for (const auto& [delta, times] : open) {
      if (!widen(sums, delta, times)) return too_many_sums_ = true;
    }
    return std::binary_search(sums.begin(), sums.end(), value);
  }

  void accuse_bounds(const OperationRow& operation, const CounterKey& key, std::int64_t value,
                     std::int64_t low, std::int64_t high, bool final) {
    const std::string why =
        fmt::format("{} read {}{}, but {} allow only {}", who_and_when(history_, operation), value,
                    final ? " in a final read" : "",
                    final ? "the acknowledged and indeterminate updates"
                          : "its session's updates and the other invoked updates",
                    range_text(low, high));
    std::vector<WitnessStep> steps = {step_of(operation, why)};
    const Change* last = nullptr;
    for (const Change& change : key.changes) {
      if (++looks_ > kLooksMax) break;
      const bool counts = change.certain && change.operation.complete < operation.invoke &&
                          (final || session(change.operation) == session(operation));
      if (counts && (value < low) == (change.delta > 0)) last = &change;
    }
    if (last != nullptr) {
      steps.push_back(
          step_by(history_, last->operation,
                  fmt::format("was the last update that the read had to include: {:+}", last->delta)));
    }
    accuse(builder_, "out-of-bounds", std::move(steps), why, key_of(operation));
  }

  void compare(const OperationRow& operation, const CounterKey& key, std::int64_t value) {
    const auto [last, fresh] = last_read_.try_emplace(session(operation), value, operation);
    if (!fresh && key.grows && value < last->second.first) {
      const OperationRow& before = last->second.second;
      const std::string why = fmt::format("{} read {} after reading {}, but the counter is never decremented",
                                          who_and_when(history_, operation), value, last->second.first);
      accuse(builder_, "decreased",
             {step_by(history_, before, fmt::format("read {}", last->second.first)), step_of(operation, why)},
             why, key_of(operation));
    }
    last->second = {value, operation};
  }

  [[nodiscard]] Value key_of(const OperationRow& read) const {
    return history_.pool().value(history_.key(read.invoke));
  }

  const HistoryTable& history_;
  const Budget& budget_;
  const std::vector<OperationRow> operations_;
  FindingBuilder& builder_;
  std::map<Cell, CounterKey> keys_;
  std::set<std::uint32_t> finals_;                 ///< invocations
  std::map<std::uint32_t, KnownThen> known_then_;  ///< by invocation of a final read
  std::map<Session, Sums> own_;
  std::map<Session, std::pair<std::int64_t, OperationRow>> last_read_;
  std::int64_t reads_ = 0;
  std::int64_t looks_ = 0;
  bool too_many_sums_ = false;  ///< for some final read
  std::optional<std::string> problem_;
};

}  // namespace

std::unique_ptr<Checker> make_crdt_counter_checker() {
  return make_judging_checker("crdt-counter",
                              [](const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
                                return CrdtCounterRun(history, budget, builder).judge();
                              });
}

}  // namespace ordeal
