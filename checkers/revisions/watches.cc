#include "checkers/revisions/watches.h"

#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

namespace ordeal::revisions {
namespace {

constexpr std::size_t kMissedShownMax = 4;

struct Watch {
  CallId opened_by = kNoCall;
  KeyRange keys;
  Revision first = 0;
  Revision reached = 0;        ///< it has shown all up to this revision; only grows
  std::size_t position = 0;    ///< of the first change after `reached`
  bool is_over = false;        ///< it was cancelled or accused
  bool is_followed = true;     ///< its process has not gone on to other things, and has not lost it early
  bool had_last_poll = false;  ///< with any outcome
};

class WatchCheck {
 public:
  WatchCheck(const Bucket& bucket, const ChangeLog& log, const std::vector<Compaction>& compactions,
             FindingBuilder& builder)
      : bucket_(bucket), log_(log), builder_(builder), compactions_(compactions) {}

  WatchedRevisions run() && {
    for (id_ = 0; id_ < bucket_.calls().size(); ++id_) {
      const Call& call = bucket_.calls()[id_];
      follow(call);
      if (call.outcome != OpType::kOk) continue;
      if (call.kind == CallKind::kWatch) open(call);
      if (call.kind == CallKind::kPoll) poll(call);
      if (call.kind == CallKind::kRangeAt && call.compacted) check_compacted(call.argument, nullptr);
    }
    for (const auto& [process, watch] : watches_) close(watch);
    count_unchecked();
    return std::move(watched_);
  }

 private:
  void follow(const Call& call) {
    const auto found = watches_.find(bucket_.history().process(call.row.invoke).value());
    if (found == watches_.end()) return;
    Watch& watch = found->second;
    const bool is_poll = call.kind == CallKind::kPoll;
    watch.is_followed = is_poll && (call.outcome != OpType::kInfo || !call.row.completed());
    if (is_poll && call.argument > 0) watch.had_last_poll = true;
  }

  /// An event that was lost after the last one that a watch has shown leaves no gap.
  void count_unchecked() {
    std::vector<Revision> last_changes(bucket_.key_count());  // by rank; 0: none
    for (const Change& change : log_.changes())
      last_changes[bucket_.rank(change.entry.key)] = change.entry.revision;
    for (const auto& [process, watch] : watches_) {
      if (watch.is_over || !(watch.is_followed || watch.had_last_poll)) continue;
      bool is_behind = false;
      for (std::uint32_t rank = watch.keys.begin; rank < watch.keys.end && !is_behind; ++rank)
        is_behind = last_changes[rank] > watch.reached;
      builder_.add("unfinished", is_behind ? 1 : 0);
    }
    for (std::uint32_t rank = 0; rank < last_changes.size(); ++rank) {
      if (last_changes[rank] > 0 && !watched_.since(rank, last_changes[rank])) builder_.add("unwatched", 1);
    }
  }

  /// The highest that was requested before the present call ended.
  [[nodiscard]] const Compaction* latest_compaction() const {
    const auto later = std::ranges::partition_point(compactions_, [&](const Compaction& each) {
      return each.row.invoke < bucket_.calls()[id_].row.complete;
    });
    return later == compactions_.begin() ? nullptr : &*std::prev(later);
  }

  /// A compaction to a revision keeps that revision itself.
  void check_compacted(Revision needed, const Watch* watch) {
    const Compaction* latest = latest_compaction();
    const Revision requested = latest == nullptr ? 0 : latest->revision;
    if (requested > needed) return;
    std::vector<WitnessStep> steps;
    if (watch != nullptr && watch->opened_by != id_) steps.push_back(opening(*watch));
    steps.push_back(bucket_.offender(id_, fmt::format("was told that revision {} is compacted", needed)));
    accuse(builder_, "false-compaction", std::move(steps),
           fmt::format("a {} was told that revision {} is compacted, but {}",
                       watch == nullptr ? "read" : "watch", needed,
                       requested == 0 ? "nobody had asked for a compaction"
                                      : fmt::format("all from revision {} on was to be kept", requested)));
  }

  void open(const Call& call) {
    Watch& watch = watches_[bucket_.history().process(call.row.invoke).value()];
    close(watch);
    const Revision first = call.argument > 0 ? call.argument : call.revision + 1;
    watch = {id_,
             bucket_.range(bucket_.branch(call, true).front()),
             first,
             first - 1,
             log_.first_from(first),
             call.compacted};
    if (call.compacted) check_compacted(first, &watch);
    builder_.add("watches", 1);
  }

  void close(const Watch& watch) {
    if (watch.opened_by != kNoCall && watch.reached >= watch.first)
      watched_.add(watch.keys, watch.first, watch.reached);
  }

  void poll(const Call& call) {
    const auto found = watches_.find(bucket_.history().process(call.row.invoke).value());
    if (found == watches_.end()) {
      return builder_.give_up(fmt::format(
          "operation {} is a poll, but its process has opened no watch. Is the history's beginning missing?",
          bucket_.history().number(call.row.invoke)));
    }
    Watch& watch = found->second;
    if (watch.is_over) return;
    if (call.compacted) {
      watch.is_over = true;
      return check_compacted(watch.reached + 1, &watch);
    }
    if (!read_events(call, watch)) return;
    const Revision last_event = events_.empty() ? watch.reached : events_.back().revision;
    const Revision reached = std::max({last_event, call.revision, call.argument});
    if (find_missed(watch, reached)) return accuse_gap(call, watch, last_event);
    watch.reached = reached;
  }

  /// False: an event has no place in this watch.
  bool read_events(const Call& call, Watch& watch) {
    events_.clear();
    for (const Cell cell : bucket_.entries(bucket_.branch(call, true).front())) {
      const Entry event = bucket_.entry(cell);
      if (event.revision < watch.first || !watch.keys.contains(bucket_.rank(event.key)))
        return accuse_event("watch-stray", event, "which it had not asked for", watch);
      const Revision before = events_.empty() ? watch.reached + 1 : events_.back().revision;
      if (event.revision < before) {
        const Revision passed = events_.empty() ? watch.reached : before;
        return accuse_event("watch-disorder", event, fmt::format("after it had reached revision {}", passed),
                            watch);
      }
      // Within one revision any order will do, so the events get that of the log.
      auto place = events_.end();
      while (place != events_.begin() && place[-1].revision == event.revision && place[-1].key >= event.key)
        --place;
      if (place != events_.end() && place->key == event.key)
        return accuse_event("watch-disorder", event, "twice", watch);
      events_.insert(place, event);
    }
    return true;
  }

  /// Each event is in the log, so a change that is not the next event is missing.
  bool find_missed(Watch& watch, Revision reached) {
    missed_.clear();
    const std::vector<Change>& changes = log_.changes();
    auto event = events_.begin();
    for (; watch.position < changes.size() && changes[watch.position].entry.revision <= reached;
         ++watch.position) {
      const Entry& change = changes[watch.position].entry;
      if (event != events_.end() && event->revision == change.revision && event->key == change.key) {
        ++event;
      } else if (watch.keys.contains(bucket_.rank(change.key))) {
        missed_.push_back(&changes[watch.position]);
      }
    }
    return !missed_.empty();
  }

  void accuse_gap(const Call& call, Watch& watch, Revision last_event) {
    const Entry& first = missed_.front()->entry;
    std::string_view anomaly = "watch-gap";
    std::string what = fmt::format("went on to revision {} without showing", last_event);
    if (first.revision == last_event) {
      anomaly = "watch-split";
      what = "showed a part of a transaction without";
    } else if (first.revision > std::max(last_event, call.revision)) {
      anomaly = "watch-stalled";
      what = "was given time after the last fault, but never showed";
    } else if (first.revision > last_event) {
      anomaly = "watch-progress";
      what = fmt::format("reported progress to revision {} before showing", call.revision);
    }
    what += " " + bucket_.change_text(first);
    if (missed_.size() > 1) what += fmt::format(", and {} more", missed_.size() - 1);
    std::vector<WitnessStep> steps = {opening(watch)};
    for (const Change* change : std::span(missed_).first(std::min(missed_.size(), kMissedShownMax)))
      add_once(steps, log_.source(*change));
    if (const Compaction* latest = latest_compaction();
        latest != nullptr && latest->revision >= first.revision) {
      steps.push_back(step_by(bucket_.history(), latest->row,
                              fmt::format("asked to compact all before revision {}", latest->revision)));
      steps.back().bystander = true;
    }
    accuse_watch(anomaly, std::move(steps), what, watch);
  }

  bool accuse_event(std::string_view anomaly, const Entry& event, std::string_view why, Watch& watch) {
    std::vector<WitnessStep> steps = {opening(watch)};
    for (const Change& change : log_.at(event.revision)) {
      if (change.told_by != id_) add_once(steps, log_.source(change));
    }
    accuse_watch(anomaly, std::move(steps), fmt::format("showed {} {}", bucket_.change_text(event), why),
                 watch);
    return false;
  }

  void accuse_watch(std::string_view anomaly, std::vector<WitnessStep> steps, const std::string& what,
                    Watch& watch) {
    watch.is_over = true;
    steps.push_back(bucket_.offender(id_, what));
    std::ranges::sort(steps, {}, &WitnessStep::invoke);
    accuse(builder_, anomaly, std::move(steps),
           fmt::format("a watch from revision {} {}", watch.first, what));
  }

  static void add_once(std::vector<WitnessStep>& steps, WitnessStep step) {
    if (std::ranges::count(steps, step.invoke, &WitnessStep::invoke) == 0) steps.push_back(std::move(step));
  }
  [[nodiscard]] WitnessStep opening(const Watch& watch) const {
    return bucket_.bystander(watch.opened_by, fmt::format("opened a watch from revision {}", watch.first));
  }

  const Bucket& bucket_;
  const ChangeLog& log_;
  FindingBuilder& builder_;
  const std::vector<Compaction>& compactions_;
  std::unordered_map<std::int64_t, Watch> watches_;  ///< by process
  WatchedRevisions watched_;
  CallId id_ = 0;  ///< the call that is being checked
  std::vector<Entry> events_;
  std::vector<const Change*> missed_;
};

}  // namespace

void WatchedRevisions::add(KeyRange keys, Revision first, Revision last) {
  std::map<Revision, Revision>& runs = runs_[keys];
  for (auto after = runs.upper_bound(last + 1);
       after != runs.begin() && std::prev(after)->second + 1 >= first;) {
    const auto touched = std::prev(after);
    first = std::min(first, touched->first);
    last = std::max(last, touched->second);
    runs.erase(touched);
  }
  runs.emplace(first, last);
}

std::optional<Revision> WatchedRevisions::since(std::uint32_t rank, Revision revision) const {
  for (const auto& [keys, runs] : runs_) {
    if (!keys.contains(rank)) continue;
    const auto after = runs.upper_bound(revision);
    if (after != runs.begin() && std::prev(after)->second >= revision) return std::prev(after)->first;
  }
  return std::nullopt;
}

std::vector<Compaction> list_compactions(const HistoryTable& history, const std::vector<KeySlice>& buckets) {
  const std::optional<OpName> compact = history.find_name("compact");
  std::vector<Compaction> all;
  for (const KeySlice& bucket : buckets) {
    for (const OperationRow& row : bucket.operations) {
      if (history.f(row.invoke) != compact || outcome_of(history, row) == OpType::kFail) continue;
      const Value revision = argument_of(history, row);
      if (revision.as_int() != nullptr) all.push_back({row, *revision.as_int()});
    }
  }
  std::ranges::sort(all, {}, [](const Compaction& each) { return each.row.invoke; });
  std::vector<Compaction> rising;
  for (const Compaction& each : all) {
    if (rising.empty() || each.revision > rising.back().revision) rising.push_back(each);
  }
  return rising;
}

WatchedRevisions check_watches(const Bucket& bucket, const ChangeLog& log,
                               const std::vector<Compaction>& compactions, FindingBuilder& builder) {
  return WatchCheck(bucket, log, compactions, builder).run();
}

}  // namespace ordeal::revisions
