#include "checkers/simple/lock_safety.h"

#include "checkers/simple/fault_times.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/lock_holds.h"
#include "common/user_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <limits>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

constexpr std::array<std::string_view, 5> kPartNames = {"safety", "overlap", "overrun", "fencing", "harm"};
constexpr std::array<std::string_view, 5> kLockModels = {"lock-safety", "lock-overlap", "lock-overrun",
                                                         "lock-fencing", "lock-harm"};

/// Of the holds so far, the one that lasts longest, and the one that does among those of other processes.
struct LongestHolds {
  const LockHold* first = nullptr;
  const LockHold* other = nullptr;

  void add(const LockHold& hold) {
    if (first == nullptr || first->until < hold.until) {
      if (first != nullptr && first->process != hold.process) other = first;
      first = &hold;
    } else if (hold.process != first->process && (other == nullptr || other->until < hold.until)) {
      other = &hold;
    }
  }
  [[nodiscard]] const LockHold* of_others(std::int64_t process) const {
    return first != nullptr && first->process == process ? other : first;
  }
};

/// Something with a token, from `begin` to `end` in some order.
struct Tokened {
  std::int64_t begin = 0;
  std::int64_t end = 0;
  std::int64_t token = 0;
  std::size_t number = 0;
};

/// For each of `later` the one of `earlier` that ended before it began and has the greatest token, if that is
/// greater than its own: pairs of numbers, the later one first.
std::vector<std::pair<std::size_t, std::size_t>> find_steps_back(std::vector<Tokened> earlier,
                                                                 std::vector<Tokened> later) {
  std::sort(earlier.begin(), earlier.end(), [](const auto& a, const auto& b) { return a.end < b.end; });
  std::stable_sort(later.begin(), later.end(),
                   [](const auto& a, const auto& b) { return a.begin < b.begin; });
  std::vector<std::pair<std::size_t, std::size_t>> out;
  const Tokened* greatest = nullptr;
  auto next = earlier.begin();
  for (const Tokened& item : later) {
    for (; next != earlier.end() && next->end < item.begin; ++next) {
      if (greatest == nullptr || greatest->token < next->token) greatest = &*next;
    }
    if (greatest != nullptr && item.token < greatest->token) out.emplace_back(item.number, greatest->number);
  }
  return out;
}

/// The moments between which the resource accepted an operation.
struct Acceptance {
  LockMoment low;
  LockMoment high;
};

class LockSafetyRun {
 public:
  LockSafetyRun(const HistoryTable& history, LockPart part, const std::optional<LockExcuses>& excuses,
                FindingBuilder& builder)
      : history_(history), part_(part), excuses_(excuses), builder_(builder), locks_(read_locks(history)) {
    if (!excuses) return;
    hazards_ = fault_times(history);
    std::erase_if(hazards_, [&](const FaultTime& fault) {
      return std::ranges::find(excuses->harmless_faults, fault.kind) != excuses->harmless_faults.end();
    });
  }

  std::string judge() && {
    for (const char* figure : {"holds", "overlaps", "overruns", "tokens-twice", "tokens-out-of-order",
                               "tokens-gone-back", "updates-lost"})
      builder_.count(figure, 0);
    for (const auto& [key, lock] : locks_.locks) {
      builder_.add("holds", std::ssize(lock.holds));
      judge_overlaps(key, lock);
      judge_tokens(key, lock);
    }
    for (const auto& [key, operations] : locks_.resources) {
      judge_overruns(key, operations);
      judge_accepted_tokens(key, operations);
      judge_updates(key, operations);
      judge_counter(key, operations);
    }
    if (locks_.problem) builder_.give_up(*locks_.problem);
    return std::move(*this).conclude();
  }

 private:
  [[nodiscard]] LockMoment moment(std::uint32_t position) const {
    return {.ns = history_.time(position).ns(), .position = position};
  }
  [[nodiscard]] bool asked(LockPart part) const { return part_ == LockPart::kAll || part_ == part; }
  void applies(LockPart part) { parts_[static_cast<std::size_t>(part)].applies = true; }

  void accuse(LockPart part, std::string_view figure, Cell key, std::vector<WitnessStep> steps,
              const std::string& why) {
    builder_.add(figure, 1);
    parts_[static_cast<std::size_t>(part)].violated = true;
    if (!asked(part)) return;
    if (excuses_) {
      const bool explained = is_explained(part, steps);
      builder_.add(explained ? "explained" : "unexplained", 1);
      if (explained && excuses_->forgiven) return;
    }
    ordeal::accuse(builder_, kPartNames[static_cast<std::size_t>(part)], std::move(steps), why,
                   history_.pool().value(key));
  }

  [[nodiscard]] bool is_explained(LockPart part, const std::vector<WitnessStep>& steps) const {
    std::size_t first = history_.size() - 1;
    std::size_t last = 0;
    for (const WitnessStep& step : steps) {
      first = std::min(first, step.invoke);
      last = std::max(last, step.complete.value_or(step.invoke));
    }
    return std::ranges::any_of(hazards_, [&](const FaultTime& fault) {
      const bool over = part == LockPart::kOverlap && fault.end &&
                        history_.time(*fault.end) + excuses_->ttl < history_.time(first);
      return fault.start < last && !over;
    });
  }

  [[nodiscard]] std::string key_text(Cell key) const { return to_text(history_.pool().value(key)); }
  /// A history of one lock may give it no key.
  [[nodiscard]] std::string the_lock(Cell key) const {
    return history_.pool().value(key).is_nil() ? "the lock" : fmt::format("the lock {}", key_text(key));
  }
  [[nodiscard]] std::string who(const OperationRow& operation) const {
    return who_and_when(history_, operation);
  }
  [[nodiscard]] WitnessStep hold_step(const LockHold& hold) const {
    const std::string token =
        hold.token.is_nil() ? std::string() : fmt::format(" with token {}", to_text(hold.token));
    const std::string until = hold.until.is_never()
                                  ? "and did not release it"
                                  : fmt::format("until {:.3f} s", static_cast<double>(hold.until.ns) * 1e-9);
    return step_of(hold.acquire,
                   fmt::format("{} requested the lock and held it{} from {:.3f} s {}", who(hold.acquire),
                               token, static_cast<double>(hold.from.ns) * 1e-9, until));
  }

  // Holds come in the order in which they begin, so one overlaps an earlier one of another process if any
  // does the one of those that lasts longest.
  void judge_overlaps(Cell key, const LockHistory::Lock& lock) {
    LongestHolds longest;
    for (const LockHold& hold : lock.holds) {
      if (hold.until <= hold.from) continue;
      applies(LockPart::kOverlap);
      const LockHold* const earlier = longest.of_others(hold.process);
      if (earlier != nullptr && hold.from < earlier->until) {
        accuse(LockPart::kOverlap, "overlaps", key, {hold_step(*earlier), hold_step(hold)},
               fmt::format("p{} acquired {} {}, while p{} held it", hold.process, the_lock(key),
                           history_.when(hold.acquire.complete), earlier->process));
      }
      longest.add(hold);
    }
  }

  void judge_tokens(Cell key, const LockHistory::Lock& lock) {
    std::map<std::int64_t, std::size_t> first;
    std::vector<Tokened> tokens;
    for (std::size_t i = 0; i < lock.holds.size(); ++i) {
      const LockHold& hold = lock.holds[i];
      const std::int64_t* token = hold.token.as_int();
      if (token == nullptr) continue;
      applies(LockPart::kFencing);
      tokens.push_back(
          {.begin = hold.acquire.invoke, .end = hold.acquire.complete, .token = *token, .number = i});
      const auto [other, fresh] = first.emplace(*token, i);
      if (fresh || hold.renewal) continue;
      accuse(LockPart::kFencing, "tokens-twice", key, {hold_step(lock.holds[other->second]), hold_step(hold)},
             fmt::format("{} issued the token {} twice", the_lock(key), *token));
    }
    for (const auto& [later, earlier] : find_steps_back(tokens, tokens)) {
      const LockHold& before = lock.holds[earlier];
      const LockHold& after = lock.holds[later];
      accuse(LockPart::kFencing, "tokens-out-of-order", key, {hold_step(before), hold_step(after)},
             fmt::format("{} requested {} after the token {} had been issued, and got {}", who(after.acquire),
                         the_lock(key), to_text(before.token), to_text(after.token)));
    }
  }

  // What comes later in the resource's own order was accepted after the earlier was invoked, and what comes
  // earlier before the later was over: between them they fix a moment better than an operation alone. Those
  // without a place in that order come last.
  [[nodiscard]] std::vector<Acceptance> acceptances(std::vector<const GuardedOperation*>& accepted) const {
    const auto unordered =
        std::stable_partition(accepted.begin(), accepted.end(),
                              [](const GuardedOperation* used) { return used->sequence.has_value(); });
    std::stable_sort(accepted.begin(), unordered,
                     [](const auto* a, const auto* b) { return a->sequence < b->sequence; });
    const auto ordered = static_cast<std::size_t>(std::distance(accepted.begin(), unordered));
    std::vector<Acceptance> out;
    for (const GuardedOperation* used : accepted)
      out.push_back({.low = moment(used->operation.invoke), .high = moment(used->operation.complete)});
    const auto tied = [&](std::size_t i) { return accepted[i - 1]->sequence == accepted[i]->sequence; };
    LockMoment low{.ns = std::numeric_limits<std::int64_t>::min(), .position = 0};
    for (std::size_t begin = 0, end = 0; begin < ordered; begin = end) {
      LockMoment next = low;
      for (end = begin; end < ordered && (end == begin || tied(end)); ++end) {
        next = std::max(next, out[end].low);
        out[end].low = std::max(out[end].low, low);
      }
      low = next;
    }
    LockMoment high;
    for (std::size_t end = ordered, begin = end; end > 0; end = begin) {
      LockMoment next = high;
      for (begin = end; begin > 0 && (begin == end || tied(begin)); --begin) {
        next = std::min(next, out[begin - 1].high);
        out[begin - 1].high = std::min(out[begin - 1].high, high);
      }
      high = next;
    }
    return out;
  }

  void judge_overruns(Cell key, const std::vector<GuardedOperation>& operations) {
    std::vector<const GuardedOperation*> accepted;
    for (const GuardedOperation& used : operations) {
      if (used.outcome == OpType::kOk) accepted.push_back(&used);
    }
    const std::vector<Acceptance> moments = acceptances(accepted);
    for (std::size_t i = 0; i < accepted.size(); ++i) {
      if (!accepted[i]->hold) continue;
      applies(LockPart::kOverrun);
      const std::vector<LockHold>& holds = locks_.locks.at(accepted[i]->lock).holds;
      const LockHold& own = holds[*accepted[i]->hold];
      const auto later =
          std::upper_bound(holds.begin(), holds.end(), moments[i].low,
                           [](const LockMoment& at, const LockHold& hold) { return at < hold.from; });
      const std::ptrdiff_t begun = std::distance(holds.begin(), later);
      if (begun == 0 || moments[i].low < own.over) continue;
      const LockHold* const other =
          longest_of(accepted[i]->lock)[static_cast<std::size_t>(begun - 1)].of_others(own.process);
      if (other == nullptr || other->until <= moments[i].high) continue;
      accuse_overrun(key, *accepted[i], own, *other);
    }
  }

  /// Of the first 1, 2, ... holds.
  const std::vector<LongestHolds>& longest_of(Cell lock) {
    std::vector<LongestHolds>& longest = longest_[lock];
    if (!longest.empty()) return longest;
    LongestHolds so_far;
    for (const LockHold& hold : locks_.locks.at(lock).holds) {
      so_far.add(hold);
      longest.push_back(so_far);
    }
    return longest;
  }

  void accuse_overrun(Cell key, const GuardedOperation& used, const LockHold& own, const LockHold& other) {
    const std::string why = fmt::format(
        "{} did {} on {}, and the resource accepted it, though p{} had lost the lock {} and p{} held it",
        who(used.operation), history_.f_text(used.operation.invoke), key_text(key), own.process,
        history_.has_times() ? fmt::format("at {:.3f} s", static_cast<double>(own.over.ns) * 1e-9)
                             : history_.when(own.over.position),
        other.process);
    accuse(LockPart::kOverrun, "overruns", key,
           {hold_step(own), hold_step(other), step_of(used.operation, why)}, why);
  }

  /// Two operations that the resource numbered are in its order, others in that of real time.
  static std::map<std::size_t, std::size_t> find_accepted_back(
      const std::vector<const GuardedOperation*>& accepted) {
    std::vector<Tokened> all;
    std::vector<Tokened> numbered;
    std::vector<Tokened> numbered_in_time;
    std::vector<Tokened> others;
    for (std::size_t i = 0; i < accepted.size(); ++i) {
      const GuardedOperation& used = *accepted[i];
      const std::int64_t token = *used.token.as_int();
      all.push_back(
          {.begin = used.operation.invoke, .end = used.operation.complete, .token = token, .number = i});
      (used.sequence ? numbered_in_time : others).push_back(all.back());
      if (used.sequence)
        numbered.push_back({.begin = *used.sequence, .end = *used.sequence, .token = token, .number = i});
    }
    std::map<std::size_t, std::size_t> out;
    for (const auto& pairs : {find_steps_back(numbered, numbered), find_steps_back(all, others),
                              find_steps_back(others, numbered_in_time)})
      out.insert(pairs.begin(), pairs.end());
    return out;
  }

  void judge_accepted_tokens(Cell key, const std::vector<GuardedOperation>& operations) {
    std::map<Cell, std::vector<const GuardedOperation*>> accepted;  // tokens of two locks cannot be compared
    for (const GuardedOperation& used : operations) {
      if (used.outcome == OpType::kOk && used.token.as_int() != nullptr) accepted[used.lock].push_back(&used);
    }
    for (const auto& [lock, under_it] : accepted) {
      applies(LockPart::kFencing);
      for (const auto& [later, earlier] : find_accepted_back(under_it))
        accuse_token(key, *under_it[later], *under_it[earlier]);
    }
  }

  void accuse_token(Cell key, const GuardedOperation& after, const GuardedOperation& before) {
    const std::string why =
        fmt::format("{} did {} on {} with token {}, and the resource accepted it after one with token {}",
                    who(after.operation), history_.f_text(after.operation.invoke), key_text(key),
                    to_text(after.token), to_text(before.token));
    accuse(LockPart::kFencing, "tokens-gone-back", key,
           {step_by(history_, before.operation, "sent token " + to_text(before.token)),
            step_of(after.operation, why)},
           why);
  }

  void malformed(const OperationRow& operation, const std::string& what) {
    if (!asked(LockPart::kHarm) || locks_.problem) return;
    locks_.problem =
        fmt::format("operation {} of {} {}", history_.number(operation.invoke), who(operation), what);
  }

  void judge_updates(Cell key, const std::vector<GuardedOperation>& operations) {
    std::map<Value, const GuardedOperation*> readers;
    for (const GuardedOperation& used : operations) {
      if (history_.f_text(used.operation.invoke) != "update" || used.outcome != OpType::kOk || !used.named)
        continue;
      const Value result = result_of(history_, used.operation);
      const Value::List* pair = result.as_list();
      if (pair == nullptr || pair->size() != 2) {
        malformed(used.operation, fmt::format("updated {}, which is not [READ, WRITTEN]", to_text(result)));
        continue;
      }
      applies(LockPart::kHarm);
      const auto [first, fresh] = readers.emplace(pair->front(), &used);
      if (fresh) continue;
      const std::string why = fmt::format(
          "{} read {} on {} and wrote {}, but another update read the same value, so one of them is lost",
          who(used.operation), to_text(pair->front()), key_text(key), to_text(pair->back()));
      const OperationRow& other = first->second->operation;
      accuse(LockPart::kHarm, "updates-lost", key,
             {step_by(history_, other,
                      "read it and wrote " + to_text(result_of(history_, other).as_list()->back())),
              step_of(used.operation, why)},
             why);
    }
  }

  /// Nothing when it is none.
  std::optional<std::int64_t> increment_of(const GuardedOperation& used) {
    const std::string& f = history_.f_text(used.operation.invoke);
    if (f != "increment" && f != "add" && f != "decrement") return std::nullopt;
    const Result<std::int64_t> delta = delta_of(history_, used.operation);
    if (delta.ok()) return *delta;
    malformed(used.operation, "adds a value that is not a 64-bit integer");
    return std::nullopt;
  }

  /// Whoever sets up a counter needs no lock.
  [[nodiscard]] bool is_start(const GuardedOperation& used) const {
    return !used.named && used.outcome == OpType::kOk && history_.f_text(used.operation.invoke) == "write" &&
           argument_of(history_, used.operation) == Value(0);
  }

  void judge_counter(Cell key, const std::vector<GuardedOperation>& operations) {
    const GuardedOperation* read = nullptr;
    for (const GuardedOperation& used : operations) {
      if (history_.f_text(used.operation.invoke) == "read" && used.outcome == OpType::kOk) read = &used;
    }
    const GuardedOperation* last = nullptr;
    const GuardedOperation* stranger = nullptr;  // nobody knows what it makes of the counter
    const GuardedOperation* start = nullptr;
    std::int64_t low = 0;
    std::int64_t high = 0;
    bool fits = true;
    for (const GuardedOperation& used : operations) {
      if (read == nullptr || used.operation.invoke > read->operation.complete) break;
      if (used.outcome == OpType::kFail || history_.f_text(used.operation.invoke) == "read") continue;
      if (last == nullptr && is_start(used)) {
        start = &used;
        continue;
      }
      const std::optional<std::int64_t> delta = used.named ? increment_of(used) : std::nullopt;
      if (start != nullptr && start->operation.complete > used.operation.invoke) stranger = start;
      if (!delta) {
        stranger = &used;
        continue;
      }
      last = &used;
      const bool certain = used.outcome == OpType::kOk && used.operation.complete < read->operation.invoke;
      if (certain || *delta < 0) fits &= !__builtin_add_overflow(low, *delta, &low);
      if (certain || *delta > 0) fits &= !__builtin_add_overflow(high, *delta, &high);
    }
    if (last == nullptr) return;
    if (stranger != nullptr && !stranger->named)
      return malformed(stranger->operation, "names no lock, so its update may be lost");
    if (stranger != nullptr)
      return malformed(stranger->operation, fmt::format("is \"{}\", which a counter does not support",
                                                        history_.f_text(stranger->operation.invoke)));
    const Value result = result_of(history_, read->operation);
    if (!fits) return malformed(read->operation, "reads a sum that does not fit into 64 bits");
    if (result.as_int() == nullptr && !result.is_nil())
      return malformed(read->operation,
                       fmt::format("read {}, which is not a 64-bit integer", to_text(result)));
    applies(LockPart::kHarm);
    const std::int64_t value = result.is_nil() ? 0 : *result.as_int();
    if (low <= value && value <= high) return;
    const std::string why = fmt::format("{} read {} on {}, but the accepted updates allow only {}",
                                        who(read->operation), value, key_text(key), range_text(low, high));
    accuse(LockPart::kHarm, "updates-lost", key,
           {step_of(read->operation, why), step_by(history_, last->operation, "was the last to add to it")},
           why);
  }

  /// The model `mutex` keeps such a hold, but cannot judge locks that expire.
  void name_failed_releases() {
    std::uint64_t failed = 0;
    for (const auto& [key, lock] : locks_.locks) {
      if (std::ranges::any_of(lock.holds, &LockHold::expires)) return;
      failed += static_cast<std::uint64_t>(std::ranges::count_if(lock.holds, &LockHold::release_failed));
    }
    if (failed == 0) return;
    builder_.leave_unchecked("release-failed",
                             fmt::format("whether a lock stayed taken after {}, because a hold ends with the "
                                         "first attempt to release it. To check that, use --model mutex",
                                         plural(failed, "failed release")));
  }

  std::string conclude() && {
    if (part_ == LockPart::kOverlap) name_failed_releases();
    std::vector<std::string_view> judged;
    for (const LockPart part :
         {LockPart::kOverlap, LockPart::kOverrun, LockPart::kFencing, LockPart::kHarm}) {
      const Part& state = parts_[static_cast<std::size_t>(part)];
      const std::string_view name = kPartNames[static_cast<std::size_t>(part)];
      builder_.note(name, state.violated ? "invalid" : (state.applies ? "valid" : "does-not-apply"));
      if (asked(part) && state.applies) judged.push_back(name);
    }
    if (judged.empty() && !locks_.problem)
      builder_.give_up("the history has no operations that this model applies to: nothing was checked");
    const std::int64_t explained = builder_.figure("explained");
    if (explained > 0 && excuses_ && excuses_->forgiven)
      builder_.leave_unchecked(
          "violations-excused",
          fmt::format("{} while faults were active. Full fencing excuses the {} violations that they explain",
                      fmt::join(judged, ", "), explained));
    return fmt::format(
        "{} lock acquisitions; no violation of {}{}", builder_.figure("holds"), fmt::join(judged, ", "),
        explained == 0 ? std::string() : fmt::format(" except {} that faults explain", explained));
  }

  struct Part {
    bool applies = false;
    bool violated = false;
  };

  const HistoryTable& history_;
  const LockPart part_;
  const std::optional<LockExcuses>& excuses_;
  FindingBuilder& builder_;
  LockHistory locks_;
  std::vector<FaultTime> hazards_;                     ///< the faults that may explain a violation
  std::map<Cell, std::vector<LongestHolds>> longest_;  ///< by lock
  std::array<Part, kPartNames.size()> parts_;
};

std::unique_ptr<Checker> make_lock_checker(LockPart part, std::optional<LockExcuses> excuses) {
  auto judge = [part, excuses = std::move(excuses)](const HistoryTable& history, const Budget&,
                                                    FindingBuilder& builder) {
    return LockSafetyRun(history, part, excuses, builder).judge();
  };
  return make_judging_checker(kLockModels[static_cast<std::size_t>(part)], std::move(judge));
}

}  // namespace

std::unique_ptr<Checker> make_lock_safety_checker(LockPart part) {
  return make_lock_checker(part, std::nullopt);
}

std::unique_ptr<Checker> make_excusing_lock_checker(LockPart part, LockExcuses excuses) {
  return make_lock_checker(part, std::move(excuses));
}

}  // namespace ordeal
