#include "controller/report/headline/loss_tale.h"

#include "checkers/final_reads.h"
#include "checkers/transactions/list_history.h"
#include "controller/report/headline/situation.h"
#include "controller/report/headline/subject.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace ordeal::report {
namespace {

/// The steps are the first read without the element, its addition, and perhaps the last read with it.
std::optional<LostWrite> lost_set_element(const HistoryTable& history, const Finding& finding,
                                          const Witness& witness) {
  const std::vector<WitnessStep>& steps = witness.stuck;
  if (witness.anomaly != "lost" || steps.size() < 2 || !steps[0].complete) return std::nullopt;
  LostWrite loss;
  loss.key = witness.key;
  loss.element = history.pool().value(history.value(steps[1].invoke));
  loss.missed = *steps[0].complete;
  loss.reader = steps[0].invoke;
  loss.context = {steps[1].invoke, steps.back().invoke};
  loss.acknowledged = steps[1].complete && history.type(*steps[1].complete) == OpType::kOk &&
                      *steps[1].complete < steps[0].invoke;
  const std::optional<std::size_t> known = loss.acknowledged ? steps[1].complete : steps.back().complete;
  if (!known) return std::nullopt;
  loss.known = *known;
  loss.count = integer_member(finding.details, "lost").value_or(1);
  return loss;
}

bool is_in(const Witness& witness, std::size_t invoke) {
  return std::ranges::find(witness.stuck, invoke, &WitnessStep::invoke) != witness.stuck.end();
}

/// The lowest is told: one that the witness reads and writes, and then the first to be acknowledged.
std::tuple<bool, bool, std::size_t> rank_of(const LostWrite& loss, const Witness& witness) {
  return {!loss.of_witness, !is_in(witness, loss.context.front()), loss.known};
}

/// The committed appends to one list, and the reads of it.
class ListLosses {
 public:
  ListLosses(const HistoryTable& history, const ListHistory& lists, KeyIndex key)
      : history_(history), lists_(lists), key_(key) {
    for (std::uint32_t t = 0; t < lists.transactions.size(); ++t) {
      for (const ListAccess& access : lists.accesses_of(t)) {
        if (access.key == key) take(t, access);
      }
    }
  }

  /// The loss that the witness shows best, with the number of all.
  [[nodiscard]] std::optional<LostWrite> best(const Witness& witness) const {
    std::optional<LostWrite> found;
    std::int64_t count = 0;
    std::vector<std::size_t> witnessed;  // positions in reads_
    // A long cycle hides the loss, which the write and a read show by themselves.
    for (std::size_t i = 0; i < reads_.size() && witness.stuck.size() <= kHeadlineOperationsMax; ++i) {
      if (is_in(witness, lists_.transactions[reads_[i].transaction].invoke)) witnessed.push_back(i);
    }
    for (const auto& [element, append] : appends_) {
      const ListTransaction* first = lost_from(append);
      if (first == nullptr) continue;
      ++count;
      const auto read = std::ranges::find_if(witnessed, [&, &append = append](std::size_t i) {
        return is_in(witness, append.by->invoke) && i >= append.reads_until_last &&
               lists_.transactions[reads_[i].transaction].invoke >= first->invoke;
      });
      const ListTransaction& reader =
          read == witnessed.end() ? *first : lists_.transactions[reads_[*read].transaction];
      const LostWrite loss{.key = lists_.keys.value(key_),
                           .element = lists_.element_names.value(element),
                           .known = append.by->complete,
                           .missed = reader.complete,
                           .reader = reader.invoke,
                           .context = {append.by->invoke},
                           .of_witness = read != witnessed.end()};
      if (!found || rank_of(loss, witness) <= rank_of(*found, witness)) found = loss;
    }
    if (!found) return std::nullopt;
    found->count = count;
    found->counts_one_key = true;
    return found;
  }

 private:
  struct Append {
    const ListTransaction* by = nullptr;
    std::size_t reads_until_last = 0;  ///< so many reads up to the last that had it
  };
  struct Read {
    std::uint32_t transaction = 0;
    const ListAccess* access = nullptr;
  };

  void take(std::uint32_t t, const ListAccess& access) {
    const ListTransaction& transaction = lists_.transactions[t];
    if (transaction.outcome != TransactionOutcome::kCommitted) return;
    if (access.append) appends_[access.element].by = &transaction;
    if (access.append || !access.known) return;
    reads_.push_back({t, &access});
    for (const ElementIndex element : lists_.elements_of(access))
      appends_[element].reads_until_last = reads_.size();
  }

  /// The first reader from which on it is gone; null if it is not lost. That no later read has it is not
  /// enough, since a few stale reads look the same.
  [[nodiscard]] const ListTransaction* lost_from(const Append& append) const {
    if (append.by == nullptr) return nullptr;
    const ListTransaction* first = nullptr;
    for (std::size_t i = append.reads_until_last; i < reads_.size(); ++i) {
      const ListTransaction& reader = lists_.transactions[reads_[i].transaction];
      if (reader.invoke < append.by->complete) continue;
      if (first == nullptr) first = &reader;
      const bool writes = std::ranges::any_of(lists_.accesses_of(reads_[i].transaction), &ListAccess::append);
      const bool taken_back = append.reads_until_last > 0 && writes;
      if (taken_back || is_marked_final(history_, reader.invoke) || went_on(*reads_[i].access, append))
        return first;
    }
    return nullptr;
  }

  /// Whether the list ends with an element that was appended after this one had been acknowledged.
  [[nodiscard]] bool went_on(const ListAccess& read, const Append& append) const {
    if (read.length == 0) return false;
    const ListTransaction* last = appends_.at(lists_.elements_of(read).back()).by;
    return last != nullptr && last->invoke > append.by->complete;
  }

  const HistoryTable& history_;
  const ListHistory& lists_;
  const KeyIndex key_;
  std::map<ElementIndex, Append> appends_;
  std::vector<Read> reads_;  ///< in order of invocation
};

std::optional<LostWrite> lost_list_element(const HistoryTable& history, const Witness& witness) {
  std::set<Value> keys;
  if (!witness.key.is_nil()) keys.insert(witness.key);
  for (const WitnessEdge& edge : witness.edges) {
    if (!edge.key.is_nil()) keys.insert(edge.key);
  }
  if (keys.empty() || !history.find_name("txn")) return std::nullopt;
  const Result<ListHistory> lists = read_list_history(history);
  if (!lists.ok()) return std::nullopt;  // Ignored: these are transactions over registers.
  std::optional<LostWrite> first;
  for (KeyIndex key = 0; key < lists->keys.size(); ++key) {
    if (!keys.contains(lists->keys.value(key))) continue;
    std::optional<LostWrite> loss = ListLosses(history, *lists, key).best(witness);
    if (loss && (!first || rank_of(*loss, witness) < rank_of(*first, witness))) first = std::move(loss);
  }
  return first;
}

struct LossFaults {
  std::string clause;    ///< ", during a fault (partition n1 | n2 n3)", of the acknowledgement
  std::string sentence;  ///< ". There was 1 other fault before that read (kill n1)"
};

/// Any fault before the miss may have lost the write, so one is named alone only if it is the only one.
LossFaults faults_at_loss(const std::vector<FaultRecord>& faults, std::uint32_t nodes, Duration known,
                          Duration missed) {
  std::vector<const FaultRecord*> active;
  std::vector<const FaultRecord*> others;
  for (const FaultRecord& fault : faults) {
    const bool is_possible = fault.is_possible && fault.from() <= known && known <= fault.to(known);
    if (fault.may_have_begun() && fault.from() <= missed)
      (is_possible || is_proven(fault, known) ? active : others).push_back(&fault);
  }
  LossFaults told;
  if (active.empty() && others.size() == 1 && others.front()->from() > known) {
    told.clause = fmt::format(", {} before a fault ({})", length_words(others.front()->from() - known),
                              list_faults(others, nodes));
    return told;
  }
  if (!active.empty()) told.clause = ", " + during_faults(active, nodes);
  if (!others.empty())
    told.sentence = ". " + tell_faults(others, nodes, active.empty() ? "" : "other ", " before that read");
  return told;
}

}  // namespace

std::optional<LostWrite> find_lost_write(const HistoryTable& history, const Finding& finding,
                                         const Witness& witness) {
  if (finding.checker.starts_with("set-full")) return lost_set_element(history, finding, witness);
  // Without real time or sessions, a transaction that misses a write may just be ordered before it.
  const std::string& code = witness.anomaly;
  if (code != "incompatible-order" && !code.ends_with("-realtime") && !code.ends_with("-process"))
    return std::nullopt;
  return lost_list_element(history, witness);
}

std::string tell_loss(const HistoryTable& history, const LostWrite& loss,
                      const std::vector<FaultRecord>& faults, std::uint32_t nodes) {
  const auto who = [&](std::size_t position) {
    const NodeId node = history.node(position);
    return node == kNoNode ? fmt::format("process {}", history.process(position)) : node_name(node);
  };
  const auto when = [&](std::size_t position) {
    return history.has_times() ? "at " + short_moment(history.time(position)) : history.when(position);
  };
  const bool by_node = history.node(loss.known) != kNoNode;
  const std::string element = value_words(loss.element);
  std::string text = loss.acknowledged ? fmt::format("the write of {} was acknowledged {} {}", element,
                                                     by_node ? "by" : "to", who(loss.known))
                                       : fmt::format("{} was last read {} {}", element, by_node ? "on" : "by",
                                                     who(loss.known));
  const LossFaults told = faults_at_loss(faults, nodes, history.time(loss.known), history.time(loss.missed));
  text += fmt::format(" {}{}. It is missing from the read {} and from all later reads{}", when(loss.known),
                      told.clause, when(loss.missed), told.sentence);
  if (loss.count <= 1) return text;
  return fmt::format("{}. In total, {} writes{} were lost", text,
                     count_words(static_cast<std::uint64_t>(loss.count)),
                     loss.counts_one_key ? " to this key" : "");
}

}  // namespace ordeal::report
