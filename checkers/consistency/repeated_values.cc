#include "checkers/consistency/repeated_values.h"

#include "checkers/find_needed.h"
#include "common/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

namespace ordeal {
namespace {

/// A check that only prunes the search may give up after so many steps for each transaction.
constexpr std::uint64_t kPruningSteps = 64;

struct Source {
  TransactionIndex writer = kInitialWriter;
  ValueCode code = kInitialCode;  ///< its own
  bool is_visible = true;         ///< false: its writer replaced it before it ended
};

/// A read that may have seen any of several writes.
struct OpenRead {
  std::uint32_t access = 0;
  TransactionIndex reader = 0;
  const std::vector<Source>* sources = nullptr;
  std::int64_t horizon = -1;  ///< the latest invocation of a write of the key that was over when it began
};

/// The history with a code of its own for each write of a repeated value.
class DistinctWrites {
 public:
  explicit DistinctWrites(const RegisterHistory& history)
      : history_(history), table_(history.table), values_(table_.access_count()) {
    for (std::uint32_t i = 0; i < table_.access_count(); ++i) values_[i] = table_.access(i).value;
    find_sources();
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (table_.outcome(t) != TransactionOutcome::kAborted) recode(t);
    }
    std::ranges::copy_if(history.versions, std::back_inserter(versions_), [&](const VersionClaim& claim) {
      return !sources_.contains({claim.key, claim.value});
    });
  }

  [[nodiscard]] const std::vector<OpenRead>& reads() const { return reads_; }
  [[nodiscard]] bool lacks_versions() const { return versions_.size() < history_.versions.size(); }

  /// The codes of the writes that it may have seen, the likeliest first.
  [[nodiscard]] std::vector<ValueCode> choices(const OpenRead& read) const {
    std::vector<std::pair<std::pair<int, std::int64_t>, ValueCode>> ranked;
    for (const Source& source : *read.sources) {
      if (can_see(read.reader, source)) ranked.emplace_back(distance(read, source.writer), source.code);
    }
    std::ranges::sort(ranked);
    std::vector<ValueCode> codes;
    codes.reserve(ranked.size());
    for (const auto& [rank, code] : ranked) codes.push_back(code);
    return codes;
  }

  /// `seen` has a code for each open read, or kLeftOutCode.
  [[nodiscard]] RegisterHistory with(const std::vector<ValueCode>& seen) const {
    std::vector<ValueCode> values = values_;
    for (std::size_t i = 0; i < reads_.size(); ++i) values[reads_[i].access] = seen[i];
    return {table_.with_values(values), versions_, history_.completes};
  }

 private:
  using KeyAndValue = std::pair<KeyIndex, ValueCode>;

  static bool can_see(TransactionIndex reader, const Source& source) {
    return source.is_visible && source.writer != reader;
  }
  [[nodiscard]] std::int64_t invoke(TransactionIndex t) const { return table_.origin(t); }
  [[nodiscard]] std::int64_t complete(TransactionIndex t) const {
    return table_.outcome(t) == TransactionOutcome::kCommitted ? history_.completes[t] : OperationRow::kOpen;
  }

  /// Most databases return the latest write that was over when the reader began, or one that overlaps it.
  [[nodiscard]] std::pair<int, std::int64_t> distance(const OpenRead& read, TransactionIndex writer) const {
    if (writer == kInitialWriter) return {read.horizon < 0 ? 0 : 3, 0};
    if (complete(writer) < invoke(read.reader))
      return {complete(writer) > read.horizon ? 0 : 3, -complete(writer)};
    if (invoke(writer) > complete(read.reader)) return {4, invoke(writer)};
    return complete(writer) == OperationRow::kOpen ? std::pair(2, -invoke(writer))
                                                   : std::pair(1, complete(writer));
  }

  void find_sources() {
    ended_.resize(table_.key_count());
    for (TransactionIndex t = 0; t < table_.transaction_count(); ++t) {
      if (table_.outcome(t) == TransactionOutcome::kAborted) continue;
      std::set<KeyIndex> replaced;
      for (std::uint32_t i = table_.access_begin(t + 1); i-- > table_.access_begin(t);) {
        const Access access = table_.access(i);
        if (!access.write) continue;
        const bool is_last = replaced.insert(access.key).second;
        if (is_last) ended_[access.key].emplace_back(complete(t), invoke(t));
        std::vector<Source>& sources = sources_[{access.key, access.value}];
        if (sources.empty() || sources.back().writer != t) sources.push_back({t, access.value, is_last});
      }
    }
    std::erase_if(sources_, [](const auto& each) {
      return each.second.size() == 1 && each.first.second != kInitialCode;
    });
    for (auto& [written, sources] : sources_) {
      for (Source& source : sources) source.code = table_.add_namesake(source.code);
      if (written.second == kInitialCode) sources.emplace_back();
    }
    for (auto& ended : ended_) {
      std::ranges::sort(ended);
      for (std::size_t i = 1; i < ended.size(); ++i)
        ended[i].second = std::max(ended[i].second, ended[i - 1].second);
    }
  }

  void recode(TransactionIndex t) {
    std::map<KeyIndex, std::uint32_t> own;  // The latest write of each key.
    for (std::uint32_t i = table_.access_begin(t); i < table_.access_begin(t + 1); ++i) {
      const Access access = table_.access(i);
      if (access.write) own[access.key] = i;
      const auto found = sources_.find({access.key, access.value});
      if (found == sources_.end()) continue;
      const std::vector<Source>& sources = found->second;
      const auto mine = std::ranges::lower_bound(sources, t, {}, &Source::writer);
      const auto seen = std::ranges::find_if(sources, [t](const Source& each) { return can_see(t, each); });
      const auto written = own.find(access.key);
      if (written != own.end() && table_.access(written->second).value == access.value) {
        values_[i] = mine->code;
      } else if (written != own.end() || seen == sources.end()) {
        values_[i] =
            (seen == sources.end() ? sources.front() : *seen).code;  // It is wrong, whoever wrote it.
      } else {
        const auto& ended = ended_[access.key];
        const auto later = std::ranges::lower_bound(ended, std::pair(invoke(t), std::int64_t{0}));
        reads_.push_back({i, t, &sources, later == ended.begin() ? -1 : std::prev(later)->second});
      }
    }
  }

  const RegisterHistory& history_;
  TransactionTable table_;  ///< it has the new codes' names, and the old accesses
  std::vector<ValueCode> values_;
  std::vector<VersionClaim> versions_;
  std::map<KeyAndValue, std::vector<Source>> sources_;  ///< of repeated values, by writer
  /// By key: the completion of each writer, ascending, with the latest invocation of any up to it.
  std::vector<std::vector<std::pair<std::int64_t, std::int64_t>>> ended_;
  std::vector<OpenRead> reads_;
};

class WriterSearch {
 public:
  WriterSearch(const RegisterHistory& history, const UniqueValuesCheck& check, const Budget& budget)
      : table_(history.table),
        writes_(history),
        reads_(writes_.reads()),
        check_(check),
        budget_(budget),
        pruning_(budget) {
    pruning_.steps_max = std::min(budget.steps_max, kPruningSteps * (table_.transaction_count() + 1));
    for (const OpenRead& read : reads_) seen_.push_back(writes_.choices(read).front());
  }

  Finding run() && {
    Finding finding = descend(check(seen_, budget_)).finding;
    if (finding.verdict == Verdict::kInvalid && has_chosen_)
      finding.why +=
          ". Some of these values were written more than once, and no other choice of writers fits either";
    if (writes_.lacks_versions())
      finding.unchecked.push_back(
          {"versions-of-repeated-values",
           "the server's versions of values that were written to a key more than once"});
    return finding;
  }

 private:
  using Reads = std::set<std::size_t>;

  struct Outcome {
    Finding finding;
    Reads conflict = {};  ///< of invalid: no choice for the others fits the present choices for these
  };

  Finding check(const std::vector<ValueCode>& seen, const Budget& budget) {
    ++steps_;
    return check_(writes_.with(seen), budget);
  }
  Finding check_only(const Reads& some) {
    std::vector<ValueCode> seen(seen_.size(), kLeftOutCode);
    for (const std::size_t read : some) seen[read] = seen_[read];
    return check(seen, pruning_);
  }

  [[nodiscard]] Reads named_by(const Finding& finding) const {
    const std::vector<std::uint32_t> listed = suspects_of(finding);
    const std::set<std::uint32_t> suspects(listed.begin(), listed.end());
    Reads named;
    for (std::size_t read = 0; read < reads_.size(); ++read) {
      if (suspects.contains(table_.origin(reads_[read].reader))) named.insert(read);
    }
    return named;
  }

  /// `whole` is the finding for the chosen writers, and the present guesses for the other reads.
  Outcome descend(Finding whole) {
    if (whole.verdict != Verdict::kInvalid) return {std::move(whole)};
    if (steps_ >= budget_.steps_max || budget_.stopped()) return {give_up(whole)};
    const Reads named = named_by(whole);
    Reads blamed;
    std::ranges::set_intersection(named, chosen_, std::inserter(blamed, blamed.end()));
    if (blamed.size() == reads_.size()) return {std::move(whole), std::move(blamed)};
    if (Finding part = check_only(blamed); part.verdict == Verdict::kInvalid)
      return {std::move(part), std::move(blamed)};
    const auto is_open = [&](std::size_t read) { return !chosen_.contains(read); };
    if (const auto read = std::ranges::find_if(named, is_open); read != named.end())
      return choose(*read, whole);
    // A witness need not name all that its violation rests on.
    if (chosen_.size() == reads_.size()) return {std::move(whole), chosen_};
    if (Finding part = check_only(chosen_); part.verdict == Verdict::kInvalid)
      return {std::move(part), chosen_};
    return choose(nearest_open(whole), whole);
  }

  [[nodiscard]] std::size_t nearest_open(const Finding& finding) const {
    std::map<std::uint32_t, std::size_t> open;  // By invocation.
    for (std::size_t read = 0; read < reads_.size(); ++read) {
      if (!chosen_.contains(read)) open.emplace(table_.origin(reads_[read].reader), read);
    }
    std::vector<std::uint32_t> invocations;
    invocations.reserve(open.size());
    for (const auto& [invoke, read] : open) invocations.push_back(invoke);
    return open.at(by_distance(invocations, suspects_of(finding)).front());
  }

  Outcome choose(std::size_t read, const Finding& whole) {
    const bool is_new = chosen_.insert(read).second;
    ORDEAL_CHECK(is_new);
    const ValueCode guess = seen_[read];
    const std::vector<ValueCode> choices = writes_.choices(reads_[read]);
    Outcome outcome = descend(whole);
    for (auto other = choices.begin(); other != choices.end() && outcome.conflict.contains(read); ++other) {
      if (*other == guess) continue;
      has_chosen_ = true;
      seen_[read] = *other;
      Outcome next = descend(check(seen_, budget_));
      if (next.conflict.contains(read)) {
        outcome.conflict.merge(next.conflict);
      } else {
        outcome = std::move(next);
      }
    }
    outcome.conflict.erase(read);
    chosen_.erase(read);
    seen_[read] = guess;
    return outcome;
  }

  [[nodiscard]] Finding give_up(const Finding& like) const {
    return {
        like.checker,
        Verdict::kUnknown,
        fmt::format("no verdict: {} reads returned a value that was written to its key more than once, and "
                    "the search for their writers was stopped after {} tries. Write unique values",
                    reads_.size(), steps_),
        {},
        {}};
  }

  const TransactionTable& table_;
  const DistinctWrites writes_;
  const std::vector<OpenRead>& reads_;
  const UniqueValuesCheck& check_;
  const Budget& budget_;
  Budget pruning_;
  std::vector<ValueCode> seen_;  ///< by read: its choice, or else its guess
  Reads chosen_;
  std::uint64_t steps_ = 0;
  bool has_chosen_ = false;  ///< some read was tried with another writer than its guess
};

}  // namespace

Finding check_repeated_values(const RegisterHistory& history, const UniqueValuesCheck& check,
                              const Budget& budget) {
  return WriterSearch(history, check, budget).run();
}

}  // namespace ordeal
