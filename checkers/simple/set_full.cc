#include "checkers/simple/set_full.h"

#include "checkers/elements.h"
#include "checkers/final_reads.h"
#include "checkers/lost_writes.h"
#include "checkers/simple/convergence.h"
#include "checkers/simple/judging.h"
#include "checkers/transactions/interner.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

namespace ordeal {
namespace {

constexpr std::uint32_t kNever = OperationRow::kOpen;

constexpr std::uint32_t kNowhere = UINT32_MAX;

/// What is known of one element. Reads are numbered in order of their invocations.
struct Element {
  std::optional<OperationRow> add;         ///< the first that succeeded, or else one that may have
  std::optional<OperationRow> failed;      ///< one that did not happen
  std::uint32_t invoked = kNever;          ///< position of the first addition that may have happened
  std::uint32_t known = kNever;            ///< position of the event since which it was there for certain
  std::uint32_t first_present = kNowhere;  ///< the read that was the first to return it
  std::uint32_t last_present = kNowhere;   ///< the last read that had it
  std::uint32_t gap = kNowhere;            ///< the last read without it that is before that one
};

/// Sums over all sets. An element counts as acknowledged once it was in the set for certain.
struct SetLosses {
  std::int64_t acknowledged = 0;
  std::map<NodeId, ReplicaLoss> replicas;
};

/// One set.
class SetFullRun {
 public:
  SetFullRun(const HistoryTable& history, StaleReads stale, FindingBuilder& builder,
             std::vector<std::int64_t>& latencies, SetLosses& losses)
      : history_(history), stale_(stale), builder_(builder), latencies_(latencies), losses_(losses) {}

  /// `finals`: reads that must not be stale. `finals_failed`: all of the history did, so some keys got none.
  void judge(const std::vector<OperationRow>& operations, const std::vector<FinalRead>& finals,
             bool finals_failed) && {
    for (const OperationRow& operation : operations) take(operation);
    // Only now, because the addition may begin after the read does.
    for (const auto& [reader, number] : duplicates_) accuse_duplicate(reader, number);
    if (problem_) return builder_.give_up(*problem_);
    const auto is_final = [&](const OperationRow& each) { return is_marked_final(history_, each.invoke); };
    lacks_final_read_ = (finals_failed || std::ranges::any_of(operations, is_final)) &&
                        std::ranges::none_of(reads_, is_final, &Read::operation);
    for (std::uint32_t i = 0; i < reads_.size(); ++i) look_at(i);
    for (std::uint32_t i = 0; i < elements_.size(); ++i) judge_element(i, finals);
    for (const FinalRead& read : finals) judge_final(read);
    count_missing(history_.pool().value(history_.key(operations.front().invoke)));
    // What came back is told after what is gone.
    for (const std::uint32_t number : stale_elements_) accuse_absence(number, elements_[number].gap, "stale");
    builder_.add("attempted", attempted_);
    builder_.add("stable", stable_);
    builder_.add("never-read", never_read_);
    if (stale_ == StaleReads::kForbidden) return;
    builder_.add("stale", stale_seen_);
    builder_.count("stale-latency-max", std::max(builder_.figure("stale-latency-max"), latest_));
  }

 private:
  struct Read {
    OperationRow operation;
    std::vector<std::uint32_t> elements;  ///< ascending
  };

  std::uint32_t number(const Value& value) {
    const std::uint32_t number = values_.index_of(value);
    if (number == elements_.size()) elements_.emplace_back();
    return number;
  }
  [[nodiscard]] std::string text(std::uint32_t element) const { return to_text(values_.value(element)); }

  void take(const OperationRow& operation) {
    const std::string& f = history_.f_text(operation.invoke);
    const OpType outcome = outcome_of(history_, operation);
    if (f == "add" || f == "write" || f == "broadcast") {
      add(elements_[number(argument_of(history_, operation))], operation, outcome);
    } else if (f == "read" && outcome == OpType::kOk) {
      read(operation);
    }
  }

  /// An element may be added several times: what one of them did, another that failed does not undo.
  static void add(Element& element, const OperationRow& operation, OpType outcome) {
    if (outcome == OpType::kFail) {
      element.failed = operation;
      return;
    }
    element.invoked = std::min(element.invoked, operation.invoke);
    const bool sooner = outcome == OpType::kOk && operation.complete < element.known;
    if (sooner) element.known = operation.complete;
    if (sooner || !element.add) element.add = operation;
  }

  void read(const OperationRow& operation) {
    const Value result = result_of(history_, operation);
    const Value::List* list = elements_of(result);
    if (list == nullptr && !result.is_nil()) {
      problem_ = fmt::format("operation {} read {}, which is not a list", history_.number(operation.invoke),
                             to_text(result));
      return;
    }
    Read read{.operation = operation, .elements = {}};
    if (list != nullptr) {
      for (const Value& element : *list) read.elements.push_back(number(element));
    }
    std::sort(read.elements.begin(), read.elements.end());
    const auto twice = std::adjacent_find(read.elements.begin(), read.elements.end());
    if (twice != read.elements.end()) duplicates_.emplace_back(operation, *twice);
    read.elements.erase(std::unique(read.elements.begin(), read.elements.end()), read.elements.end());
    reads_.push_back(std::move(read));
  }

  // Who is absent from a read is found when it is present again, or at the end, so absence costs nothing.
  void look_at(std::uint32_t read) {
    for (const std::uint32_t number : reads_[read].elements) {
      Element& element = elements_[number];
      const std::uint32_t first = element.first_present;
      if (first == kNowhere || reads_[read].operation.complete < reads_[first].operation.complete)
        element.first_present = read;
      element.known = std::min(element.known, reads_[read].operation.complete);
      const std::uint32_t next = element.last_present == kNowhere ? 0 : element.last_present + 1;
      if (next < read) element.gap = read - 1;
      element.last_present = read;
    }
  }

  [[nodiscard]] bool is_last_of_reader(std::uint32_t read, const std::vector<FinalRead>& finals) const {
    const std::uint32_t invoke = reads_[read].operation.invoke;
    return is_marked_final(history_, invoke) && std::ranges::any_of(finals, [&](const FinalRead& each) {
             return each.operation.invoke == invoke;
           });
  }

  void judge_element(std::uint32_t number, const std::vector<FinalRead>& finals) {
    Element& element = elements_[number];
    const bool seen = element.last_present != kNowhere;
    if (seen && reads_[element.first_present].operation.complete < element.invoked)
      return accuse_unexpected(number);
    if (!element.add) return;
    ++attempted_;
    if (element.known == kNever) return;
    const auto last = static_cast<std::uint32_t>(reads_.size() - 1);
    if (reads_.empty() || reads_[last].operation.invoke < element.known) {
      ++never_read_;
      return;
    }
    const bool gone = !seen || element.last_present < last;
    const std::uint32_t absent = gone ? last : element.gap;
    if (absent == kNowhere || reads_[absent].operation.invoke < element.known) {
      ++stable_;
      latencies_.push_back(0);
      return;
    }
    // Which replica happens to be read last must not turn a divergence into a loss.
    const bool is_kept = seen && stale_ != StaleReads::kForbidden &&
                         is_last_of_reader(element.last_present, finals) && is_last_of_reader(last, finals);
    if (!gone || is_kept) {
      element.gap = absent;
      return stale_elements_.push_back(number);
    }
    if (lacks_final_read_ && stale_ != StaleReads::kForbidden)
      return builder_.give_up(fmt::format(
          "no final read succeeded, and the last read without {} may have been stale", text(number)));
    accuse_absence(number, first_without(element), "lost");
  }

  /// Only stale elements are left to judge, since a lost one has been reported.
  void judge_final(const FinalRead& last) {
    const OperationRow& operation = last.operation;
    if (!is_marked_final(history_, operation.invoke)) return;
    const Read& read = *std::partition_point(reads_.begin(), reads_.end(), [&](const Read& each) {
      return each.operation.invoke < operation.invoke;
    });
    for (const std::uint32_t number : stale_elements_) {
      const Element& element = elements_[number];
      if (operation.invoke < element.known || std::ranges::binary_search(read.elements, number)) continue;
      const OperationRow& present = reads_[element.last_present].operation;
      const std::string why = fmt::format("{} still lacked {} in its last final read, {}", last.reader,
                                          text(number), history_.when(operation.invoke));
      std::vector<WitnessStep> steps = {step_of(operation, why), step_by(history_, present, "read it")};
      steps.back().bystander = true;
      return accuse(builder_, "diverged", std::move(steps), why);
    }
  }

  void count_missing(const Value& key) {
    std::map<NodeId, const Read*> last_reads;
    for (const Read& read : reads_) last_reads[history_.node(read.operation.complete)] = &read;
    for (std::uint32_t number = 0; number < elements_.size(); ++number) {
      const Element& element = elements_[number];
      if (!element.add || element.known == kNever) continue;
      ++losses_.acknowledged;
      for (const auto& [node, read] : last_reads) {
        if (read->operation.invoke < element.known) continue;
        ReplicaLoss& replica = losses_.replicas[node];
        ++replica.acknowledged;
        if (!std::ranges::binary_search(read->elements, number))
          replica.add_missing(key, values_.value(number));
      }
    }
  }

  /// The first of the reads from which on the element is gone. Requires: it is lost.
  [[nodiscard]] std::uint32_t first_without(const Element& element) const {
    const auto from = reads_.begin() + (element.last_present == kNowhere ? 0 : element.last_present + 1);
    const auto first = std::partition_point(
        from, reads_.end(), [&](const Read& read) { return read.operation.invoke < element.known; });
    return static_cast<std::uint32_t>(first - reads_.begin());
  }

  void accuse_duplicate(const OperationRow& reader, std::uint32_t number) {
    const Element& element = elements_[number];
    const std::string why =
        fmt::format("{} read {} more than once", who_and_when(history_, reader), text(number));
    std::vector<WitnessStep> steps = {step_of(reader, why)};
    if (const std::optional<OperationRow>& add = element.add ? element.add : element.failed) {
      steps.push_back(step_by(history_, *add, element.add ? "added it" : "failed to add it"));
      steps.back().bystander = true;
    }
    accuse(builder_, "duplicated", std::move(steps), why);
  }

  void accuse_unexpected(std::uint32_t number) {
    const Element& element = elements_[number];
    const OperationRow& reader = reads_[element.first_present].operation;
    const std::string why = fmt::format("{} read {}, {}", who_and_when(history_, reader), text(number),
                                        element.add      ? "whose add had not been invoked yet"
                                        : element.failed ? "whose add had failed"
                                                         : "which was never added");
    std::vector<WitnessStep> steps = {step_of(reader, why)};
    const std::optional<OperationRow>& add = element.add ? element.add : element.failed;
    if (add) steps.push_back(step_by(history_, *add, element.add ? "added it later" : "failed to add it"));
    accuse(builder_, "unexpected", std::move(steps), why);
  }

  void accuse_absence(std::uint32_t number, std::uint32_t absent, std::string_view name) {
    const Element& element = elements_[number];
    const OperationRow& reader = reads_[absent].operation;
    const std::int64_t latency = (history_.time(reader.invoke) - history_.time(element.known)).ns();
    if (name == "stale" && stale_ != StaleReads::kForbidden) {
      ++stale_seen_;
      latencies_.push_back(latency);
      latest_ = std::max(latest_, latency);
      return;
    }
    const std::string since =
        history_.has_times() ? fmt::format(" for {:.3f} s", static_cast<double>(latency) * 1e-9) : "";
    const std::string why = fmt::format(
        "{} did not read {}, which had been in the set{}{}", who_and_when(history_, reader), text(number),
        since, name == "lost" ? ", and no later read returned it" : "; a later read returned it");
    std::vector<WitnessStep> steps = {step_of(reader, why), step_by(history_, *element.add, "added it")};
    if (element.last_present != kNowhere) {
      steps.push_back(step_by(history_, reads_[element.last_present].operation, "was the last to read it"));
      // That read is right, and may come long after the stale one showed the violation.
      steps.back().bystander = name == "stale";
    }
    accuse(builder_, name, std::move(steps), why);
  }

  const HistoryTable& history_;
  const StaleReads stale_;
  FindingBuilder& builder_;
  std::vector<std::int64_t>& latencies_;  ///< gets one for each element that stayed
  SetLosses& losses_;
  Interner values_;  ///< of elements
  std::vector<Element> elements_;
  std::vector<std::pair<OperationRow, std::uint32_t>> duplicates_;  ///< a read, and what it had twice
  std::vector<Read> reads_;
  std::vector<std::uint32_t> stale_elements_;  ///< missing from a read, and there again later
  bool lacks_final_read_ = false;              ///< one was due, and none was answered
  std::int64_t attempted_ = 0;
  std::int64_t stable_ = 0;
  std::int64_t stale_seen_ = 0;
  std::int64_t never_read_ = 0;
  std::int64_t latest_ = 0;
  std::optional<std::string> problem_;
};

/// Jepsen's quantiles, under its names.
Value stable_quantiles(std::vector<std::int64_t> latencies) {
  std::sort(latencies.begin(), latencies.end());
  const auto at = [&](std::size_t percent) {
    return latencies[std::min(latencies.size() - 1, latencies.size() * percent / 100)];
  };
  return Value::Map{{"0", at(0)}, {"0.5", at(50)}, {"0.95", at(95)}, {"0.99", at(99)}, {"1", at(100)}};
}

Finding check_sets(const char* name, StaleReads stale, const HistoryTable& history, const Budget& budget) {
  FindingBuilder builder(name);
  for (const char* figure :
       {"lost", "stale", "unexpected", "duplicated", "attempted", "stable", "never-read"})
    builder.count(figure, 0);
  std::vector<std::int64_t> latencies;
  SetLosses losses;
  FinalReads finals = stale == StaleReads::kAllowedUntilFinal ? find_final_reads(history) : FinalReads();
  const bool finals_failed = have_all_final_reads_failed(history);
  judge_keys(history, budget, {"add", "write", "read", "broadcast"}, builder, [&](const auto& operations) {
    SetFullRun(history, stale, builder, latencies, losses)
        .judge(operations, finals[history.key(operations.front().invoke)], finals_failed);
  });
  if (stale != StaleReads::kForbidden && !latencies.empty())
    builder.note("stable-latencies", stable_quantiles(std::move(latencies)));
  if (builder.figure("stable") + builder.figure("stale") == 0)
    builder.give_up("no read began after an element was known to be in the set: nothing was checked");
  if (const std::int64_t unread = builder.figure("never-read"); unread > 0)
    builder.leave_unchecked(
        "elements-unread",
        fmt::format(
            "whether {} of the elements stayed in the set, because no read began after they were added",
            unread));
  const std::int64_t lost = builder.figure("lost");
  const std::string valid_why = fmt::format("{} elements, none lost", builder.figure("attempted"));
  Finding finding = std::move(builder).finish(valid_why);
  if (finding.verdict == Verdict::kInvalid)
    set_lost_writes({losses.acknowledged, lost, name_replicas(std::move(losses.replicas))}, finding);
  return finding;
}

}  // namespace

std::unique_ptr<Checker> make_set_full_checker(StaleReads stale) {
  const char* name = stale != StaleReads::kForbidden ? "set-full" : "set-full-linearizable";
  return make_checker(name, std::bind_front(check_sets, name, stale));
}

}  // namespace ordeal
