#include "checkers/revisions/unknown_writes.h"

#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal::revisions {
namespace {

constexpr std::uint64_t kStepsOfSearch = 200'000;
constexpr std::uint64_t kStepsOfDemand = 500;
constexpr std::size_t kAccusedMax = 20;
constexpr std::size_t kNeighbours = 6;

/// A claim that must come to hold, or a revision whose changes need a write.
struct Demand {
  Claim claim;  ///< for a revision: `at` is it, and `key` one that it changed
  bool needs_author = false;
};

/// One way in which an unknown write may have taken effect.
struct Candidate {
  Revision floor = 0;
  CallId call = kNoCall;
  bool held = true;
  /// Set for a single step whose value nobody saw. It can stand in for any other of its kind with a lower
  /// floor.
  std::optional<StepKind> plain;
};

enum class Outcome : std::uint8_t { kExplained, kImpossible, kUndecided };

class WriteSearch {
 public:
  WriteSearch(const Bucket& bucket, const ChangeLog& log, const WatchedRevisions& watched,
              const Budget& budget)
      : bucket_(bucket), log_(log), watched_(watched), budget_(budget), used_(bucket.calls().size()) {
    list_candidates();
  }

  /// The demands come in the order of their revisions, so that the first choice is nearly always right.
  Outcome run(std::span<const Demand> demands) {
    steps_left_ = std::min(budget_.steps_max, kStepsOfSearch + kStepsOfDemand * demands.size());
    agenda_.clear();
    first_ = kNothingLeft;
    for (std::size_t i = demands.size(); i > 0; --i) demand(demands[i - 1]);
    hardest_ = 0;
    obstacles_.clear();
    const Outcome outcome = search(demands.size());
    for (; !choices_.empty(); choices_.pop_back()) undo(choices_.back());
    return outcome;
  }
  /// The position of the last demand that the latest run has reached.
  [[nodiscard]] std::size_t hardest() const { return hardest_; }
  /// The first few replies at which the latest run had to turn back, with one claim of each.
  [[nodiscard]] const std::vector<Claim>& obstacles() const { return obstacles_; }

 private:
  static constexpr std::size_t kNothingLeft = SIZE_MAX;
  using KeyAt = std::pair<KeyId, Revision>;
  using Assumptions = std::multimap<KeyAt, Claim>;

  /// The agenda is a linked stack, so that going back to an earlier state only resets its top.
  struct Task {
    Demand demand;
    std::size_t next = kNothingLeft;
  };
  struct Choice {
    std::size_t task = 0;
    std::size_t agenda_size = 0;
    std::size_t assumed_size = 0;
    Revision above = 0;                                  ///< the revisions up to this one are too early
    Revision revision = 0;                               ///< only falls
    const std::vector<Candidate>* candidates = nullptr;  ///< for `revision`; null: not listed yet
    std::size_t left = 0;                                ///< how many of them are untried
    std::set<StepKind> plain_tried = {};
    const Candidate* taken = nullptr;
  };

  void list_candidates() {
    std::set<std::pair<KeyId, Cell>> seen;
    for (const Change& change : log_.changes()) {
      if (!change.acknowledged) seen.emplace(change.entry.key, change.entry.value);
    }
    for (CallId id = 0; id < bucket_.calls().size(); ++id) {
      const Call& call = bucket_.calls()[id];
      if (call.outcome != OpType::kInfo || call.kind != CallKind::kTransaction) continue;
      const bool is_conditional = !bucket_.conditions(call).empty();
      for (const bool held : {false, true}) {
        if (!held && !is_conditional) continue;
        for (const Step& step : bucket_.branch(call, held)) {
          if (!step.writes()) continue;
          const bool is_seen = !step.value.is_nil() && seen.contains({step.key, step.value});
          const bool is_plain = !is_conditional && !is_seen && bucket_.branch(call, held).size() == 1;
          const Candidate candidate{call.floor, id, held, is_plain ? std::optional(step.kind) : std::nullopt};
          candidates_[{step.key, Cell()}].push_back(candidate);
          if (is_seen) candidates_[{step.key, step.value}].push_back(candidate);
        }
      }
    }
  }

  Outcome search(std::size_t roots) {
    while (first_ != kNothingLeft) {
      const std::size_t task = first_;
      if (task < roots) hardest_ = std::max(hardest_, roots - 1 - task);
      const Demand& demand = agenda_[task].demand;
      if (demand.needs_author ? taken_.contains(demand.claim.at) : holds(demand.claim)) {
        first_ = agenda_[task].next;
        continue;
      }
      const Revision above = demand.needs_author ? demand.claim.at - 1 : latest(demand.claim).first;
      choices_.push_back({task, agenda_.size(), assumed_.size(), above, demand.claim.at});
      while (!choose_next(choices_.back())) {
        note_obstacle(agenda_[choices_.back().task].demand);
        choices_.pop_back();
        if (steps_left_ == 0) return Outcome::kUndecided;
        if (choices_.empty()) return Outcome::kImpossible;
      }
    }
    return Outcome::kExplained;
  }

  void note_obstacle(const Demand& demand) {
    if (demand.needs_author || obstacles_.size() == kNeighbours) return;
    const Claim& claim = demand.claim;
    if (bucket_.calls()[claim.by].outcome == OpType::kOk &&
        std::ranges::count(obstacles_, claim.by, &Claim::by) == 0)
      obstacles_.push_back(claim);
  }

  bool spend_step() {
    if (steps_left_ % 4096 == 1 && budget_.stopped()) steps_left_ = 0;
    if (steps_left_ == 0) return false;
    --steps_left_;
    return true;
  }

  /// Takes the choice's next candidate, the latest revision and the latest write first. False: none is left.
  bool choose_next(Choice& choice) {
    undo(choice);
    const KeyId key = agenda_[choice.task].demand.claim.key;
    while (choice.revision > choice.above && spend_step()) {
      if (choice.candidates == nullptr && !list_at_revision(choice, key)) continue;
      if (choice.left == 0) {
        --choice.revision;
        choice.candidates = nullptr;
        continue;
      }
      const Candidate& candidate = (*choice.candidates)[--choice.left];
      if (used_[candidate.call] || !fits(candidate, key, choice.revision)) continue;
      if (candidate.plain && !choice.plain_tried.insert(*candidate.plain).second) continue;
      take(choice, candidate);
      return true;
    }
    return false;
  }

  /// False: no unknown write can change the key there, and the choice has moved on to a lower revision.
  bool list_at_revision(Choice& choice, KeyId key) {
    const std::vector<Candidate>& all = candidates_[{key, Cell()}];
    if (all.empty() || all.front().floor >= choice.revision) {
      choice.revision = choice.above;
      return false;
    }
    const std::optional<Revision> watched = agenda_[choice.task].demand.needs_author
                                                ? std::nullopt
                                                : watched_.since(bucket_.rank(key), choice.revision);
    const std::span<const Change> seen = log_.at(choice.revision);
    if (watched || taken_.contains(choice.revision) || (!seen.empty() && seen.front().acknowledged)) {
      choice.revision = watched.value_or(choice.revision) - 1;
      return false;
    }
    const auto put =
        std::ranges::find_if(seen, [](const Change& each) { return !each.entry.value.is_nil(); });
    choice.candidates = put == seen.end() ? &all : &candidates_[{put->entry.key, put->entry.value}];
    const auto too_late = std::ranges::partition_point(
        *choice.candidates, [&](const Candidate& each) { return each.floor < choice.revision; });
    choice.left = static_cast<std::size_t>(too_late - choice.candidates->begin());
    choice.plain_tried.clear();
    return true;
  }

  /// Whether the write changes the key, makes all that was seen at the revision, and hides no put from a
  /// watch.
  [[nodiscard]] bool fits(const Candidate& candidate, KeyId key, Revision revision) const {
    bool changes_key = false;
    std::ptrdiff_t made = 0;
    for (const Step& step : steps_of(candidate)) {
      if (!step.writes()) continue;
      changes_key = changes_key || step.key == key;
      if (const Entry* seen = seen_change(step.key, revision)) {
        if (seen->hides_value ? step.value.is_nil() : seen->value != step.value) return false;
        made += needs_author(*seen) ? 1 : 0;
      } else if (step.kind == StepKind::kPut && watched_.since(bucket_.rank(step.key), revision)) {
        return false;
      }
    }
    const auto is_needed = [&](const Change& each) { return needs_author(each.entry); };
    return changes_key && made == std::ranges::count_if(log_.at(revision), is_needed);
  }

  void take(Choice& choice, const Candidate& candidate) {
    const Revision revision = choice.revision;
    choice.taken = &candidate;
    used_[candidate.call] = true;
    taken_.insert(revision);
    first_ = choice.task;  // A change of the key need not be the one that the claim needs.
    std::vector<Claim> needed;
    add_condition_claims(bucket_, candidate.call, candidate.held, revision - 1, needed);
    for (const Step& step : steps_of(candidate)) {
      if (!step.writes() || seen_change(step.key, revision) != nullptr) continue;
      unseen_.emplace(KeyAt(step.key, revision), step.kind == StepKind::kPut);
      demand_contradicted(step.key, revision);
      // A watch does not show the delete of a key that was absent.
      if (watched_.since(bucket_.rank(step.key), revision) && !bucket_.expires(step.key))
        needed.push_back({revision - 1, 0, step.key, candidate.call});
    }
    for (const Claim& claim : needed) {
      assumed_.push_back(assumptions_.emplace(KeyAt(claim.key, claim.at), claim));
      demand({claim});
    }
  }

  void undo(Choice& choice) {
    if (choice.taken == nullptr) return;
    for (const Step& step : steps_of(*choice.taken)) unseen_.erase({step.key, choice.revision});
    used_[choice.taken->call] = false;
    taken_.erase(choice.revision);
    for (; assumed_.size() > choice.assumed_size; assumed_.pop_back()) assumptions_.erase(assumed_.back());
    agenda_.resize(choice.agenda_size);
    choice.taken = nullptr;
  }

  /// Puts the claims on the agenda that a new change of the key contradicts.
  void demand_contradicted(KeyId key, Revision revision) {
    if (claims_.empty()) list_claims();
    const Revision end = log_.next(key, revision);
    const auto check = [&](const Claim& claim) {
      if (!holds(claim)) demand({claim});
    };
    const std::vector<Claim>& claims = claims_[key];
    for (auto each = std::ranges::lower_bound(claims, revision, {}, &Claim::at);
         each != claims.end() && each->at < end; ++each)
      check(*each);
    for (auto each = assumptions_.lower_bound({key, revision});
         each != assumptions_.end() && each->first < KeyAt(key, end); ++each)
      check(each->second);
  }

  /// Most histories need no unseen change, so the claims are not kept from their first check.
  void list_claims() {
    claims_.resize(bucket_.key_count());
    std::vector<Claim> some;
    for (CallId id = 0; id < bucket_.calls().size(); ++id) {
      some.clear();
      std::ignore = add_claims(bucket_, log_, id, some);  // Ignored: the first check has reported it.
      for (const Claim& claim : some) claims_[claim.key].push_back(claim);
    }
    for (std::vector<Claim>& claims : claims_) std::ranges::sort(claims, {}, &Claim::at);
  }

  void demand(const Demand& demand) {
    agenda_.push_back({demand, first_});
    first_ = agenda_.size() - 1;
  }

  /// The revision of the last change that the claim sees, or 0, and whether that change is a put.
  [[nodiscard]] std::pair<Revision, bool> latest(const Claim& claim) const {
    const Change* known = log_.latest(claim.key, claim.at);
    std::pair<Revision, bool> last(known == nullptr ? 0 : known->entry.revision, put_revision(known) != 0);
    auto unseen = unseen_.upper_bound({claim.key, claim.at});
    if (unseen != unseen_.begin() && (--unseen)->first > KeyAt(claim.key, last.first))
      last = {unseen->first.second, unseen->second};
    return last;
  }
  [[nodiscard]] bool holds(const Claim& claim) const {
    const auto [revision, is_put] = latest(claim);
    return claim.holds(is_put ? revision : 0);
  }
  [[nodiscard]] const Entry* seen_change(KeyId key, Revision revision) const {
    const Change* known = log_.latest(key, revision);
    return known != nullptr && known->entry.revision == revision ? &known->entry : nullptr;
  }
  [[nodiscard]] bool needs_author(const Entry& change) const {
    return !change.is_delete() || !bucket_.expires(change.key);
  }
  [[nodiscard]] std::span<const Step> steps_of(const Candidate& candidate) const {
    return bucket_.branch(bucket_.calls()[candidate.call], candidate.held);
  }

  const Bucket& bucket_;
  const ChangeLog& log_;
  const WatchedRevisions& watched_;
  const Budget& budget_;
  /// By floor. Under nil are all that write the key, and under a value those that put it, if it was seen.
  std::map<std::pair<KeyId, Cell>, std::vector<Candidate>> candidates_;
  std::vector<std::vector<Claim>> claims_;  ///< of each key, by revision

  std::vector<Task> agenda_;
  std::size_t first_ = kNothingLeft;
  std::vector<Choice> choices_;
  std::vector<bool> used_;        ///< by call
  std::set<Revision> taken_;      ///< by the choices
  std::map<KeyAt, bool> unseen_;  ///< the changes of the choices that are not in the log; true: a put
  Assumptions assumptions_;       ///< what the choices need
  std::vector<Assumptions::iterator> assumed_;
  std::uint64_t steps_left_ = 0;
  std::size_t hardest_ = 0;
  std::vector<Claim> obstacles_;
};

/// The write that asked for this put, whatever became of it.
CallId find_writer(const Bucket& bucket, const Entry& put) {
  const auto is_it = [&](const Step& step) {
    return step.kind == StepKind::kPut && step.key == put.key && step.value == put.value;
  };
  const auto found = std::ranges::find_if(bucket.calls(), [&](const Call& call) {
    return std::ranges::any_of(bucket.branch(call, true), is_it) ||
           std::ranges::any_of(bucket.branch(call, false), is_it);
  });
  return found == bucket.calls().end() ? kNoCall : static_cast<CallId>(found - bucket.calls().begin());
}

/// A delete with a count of 0 is not in the log, so a client that sees it sees a change without a request.
/// False: no such delete explains the change.
bool accuse_miscount(const Bucket& bucket, const ChangeLog& log, const Change& change,
                     FindingBuilder& builder) {
  const Entry& seen = change.entry;
  if (!seen.is_delete()) return false;
  const CallId id = find_miscounted_delete(bucket, log.latest(seen.key, seen.revision - 1), seen.revision);
  if (id == kNoCall) return false;
  const std::string counted = miscount_text(bucket, id, seen.key);
  std::vector<WitnessStep> steps = {bucket.offender(id, counted)};
  if (change.told_by != id) steps.push_back(log.source(change));
  std::ranges::sort(steps, {}, &WitnessStep::invoke);
  accuse(builder, "wrong-reply", std::move(steps),
         fmt::format("a {} {}, but a client saw {}", bucket.history().f_text(bucket.calls()[id].row.invoke),
                     counted, bucket.change_text(seen)));
  return true;
}

void accuse_change(const Bucket& bucket, const Change& change, std::span<const Claim> obstacles,
                   FindingBuilder& builder) {
  const CallId writer = find_writer(bucket, change.entry);
  std::string why = "no request can have made it";
  std::vector<WitnessStep> steps;
  bool has_moved = false;
  if (writer != kNoCall) {
    const Call& call = bucket.calls()[writer];
    has_moved = call.outcome == OpType::kOk;
    why = has_moved ? fmt::format("its request was answered with revision {}", call.revision)
          : call.outcome == OpType::kFail ? "its request had failed"
                                          : "its request cannot have taken effect there";
    if (writer != change.told_by) steps.push_back(bucket.bystander(writer, "asked for that put"));
  }
  const std::string saw = "saw " + bucket.change_text(change.entry);
  steps.push_back(bucket.offender(change.told_by, saw));
  add_obstacles(bucket, obstacles, steps);
  accuse(builder, has_moved ? "revision-reused" : "unexpected", std::move(steps),
         fmt::format("a client {}, but {}", saw, why));
}

std::vector<Demand> list_demands(const Bucket& bucket, const ChangeLog& log,
                                 const std::vector<Claim>& claims) {
  std::vector<Demand> demands;
  for (const Change& change : log.changes()) {
    const Entry& entry = change.entry;
    if (change.acknowledged || (entry.is_delete() && bucket.expires(entry.key))) continue;
    if (demands.empty() || demands.back().claim.at != entry.revision)
      demands.push_back({{.at = entry.revision, .key = entry.key}, true});
  }
  for (const Claim& claim : claims) demands.push_back({claim});
  std::ranges::stable_sort(demands, {}, [](const Demand& demand) { return demand.claim.at; });
  return demands;
}

}  // namespace

void explain_with_unknown_writes(const Bucket& bucket, const ChangeLog& log, const WatchedRevisions& watched,
                                 const std::vector<Claim>& contradicted, const Budget& budget,
                                 FindingBuilder& builder) {
  const std::vector<Demand> demands = list_demands(bucket, log, contradicted);
  if (demands.empty()) return;
  WriteSearch search(bucket, log, watched, budget);
  Outcome outcome = search.run(demands);
  if (outcome == Outcome::kExplained) return;
  const std::size_t hardest = search.hardest();
  std::vector<Claim> joint_obstacles = search.obstacles();
  const auto blame = [&](const Demand& demand, std::span<const Claim> obstacles) {
    if (!demand.needs_author) return accuse_claim(bucket, log, demand.claim, obstacles, builder);
    const Change& change = *log.latest(demand.claim.key, demand.claim.at);
    if (!accuse_miscount(bucket, log, change, builder)) accuse_change(bucket, change, obstacles, builder);
  };
  // If some demands have no explanation, all have none. One that fails by itself is the clearest evidence.
  std::size_t accused = 0;
  for (std::size_t i = hardest; i < demands.size() && accused < kAccusedMax && !budget.stopped(); ++i) {
    if (search.run({&demands[i], 1}) != Outcome::kImpossible) continue;
    blame(demands[i], search.obstacles());
    ++accused;
  }
  if (accused > 0) return;
  if (outcome == Outcome::kUndecided) {
    std::vector<Demand> rivals;
    for (std::size_t i = hardest + 1; i > 0 && rivals.size() < kNeighbours; --i) {
      if (demands[i - 1].claim.key == demands[hardest].claim.key)
        rivals.insert(rivals.begin(), demands[i - 1]);
    }
    outcome = search.run(rivals);
    joint_obstacles = search.obstacles();
  }
  if (outcome == Outcome::kImpossible) return blame(demands[hardest], joint_obstacles);
  builder.give_up(fmt::format("the search for the unknown writes that explain revision {} ran out of steps",
                              demands[hardest].claim.at));
}

}  // namespace ordeal::revisions
