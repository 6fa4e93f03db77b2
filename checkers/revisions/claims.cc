#include "checkers/revisions/claims.h"

#include "checkers/simple/judging.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::revisions {
namespace {

/// A key with a lease may be gone at any revision, so only a claim about a certain value says something.
void add_claim(const Bucket& bucket, const Claim& claim, std::vector<Claim>& claims) {
  const bool holds_if_gone = claim.holds(0);
  if (!holds_if_gone || !bucket.expires(claim.key)) claims.push_back(claim);
}

class ReplyClaims {
 public:
  ReplyClaims(const Bucket& bucket, const ChangeLog& log, CallId id, std::vector<Claim>& claims)
      : bucket_(bucket), log_(log), id_(id), call_(bucket.calls()[id]), claims_(claims) {}

  std::string add() && {
    const std::span<const Step> steps = bucket_.branch(call_, call_.held);
    before_ =
        call_.kind == CallKind::kRangeAt ? call_.argument : call_.revision - (bucket_.changed(call_) ? 1 : 0);
    if (call_.kind == CallKind::kRangeAt && before_ > call_.revision)
      return fmt::format("read at revision {}, although the store had only reached {}", before_,
                         call_.revision);
    if (!call_.held && bucket_.conditions(call_).empty()) return "failed, although it has no condition";
    add_condition_claims(bucket_, id_, call_.held, before_, claims_);
    for (std::size_t i = 0; i < steps.size() && problem_.empty(); ++i) {
      done_ = steps.first(i);
      if (!steps[i].writes()) {
        add_read(steps[i]);
      } else if (steps[i].deleted >= 0) {
        claim(steps[i].key, 0, steps[i].deleted == 0 ? ClaimKind::kIs : ClaimKind::kIsNot);
      }
    }
    return std::move(problem_);
  }

 private:
  void add_read(const Step& read) {
    const std::span<const Cell> cells = bucket_.entries(read);
    if (call_.revision == kNoRevision) {
      // The reply shows the key at some revision from its entry's on. The first that real time allows will
      // do.
      before_ = call_.kind == CallKind::kStaleGet ? 0 : call_.floor;
      if (!cells.empty()) before_ = std::max(before_, bucket_.entry(cells.front()).revision);
    }
    KeyRange left = bucket_.range(read);
    for (const Cell cell : cells) {
      const Entry entry = bucket_.entry(cell);
      if (!left.contains(bucket_.rank(entry.key))) {
        problem_ = fmt::format("returned the key {} out of order, or outside of what was asked",
                               bucket_.key_text(entry.key));
        return;
      }
      claim_absent({left.begin, bucket_.rank(entry.key)});
      left.begin = bucket_.rank(entry.key) + 1;
      claim(entry.key, entry.is_delete() ? 0 : entry.revision);
      if (entry.is_delete()) check_marker(entry.key, entry.revision);
    }
    if (cells.empty() && call_.revision == kNoRevision) check_marker(read.key, 0);
    const std::int64_t count = std::ssize(cells);
    if (read.number == 0 || count < read.number) claim_absent(left);
    if (read.number > 0 && count > read.number)
      problem_ = fmt::format("returned {} keys, although its limit was {}", count, read.number);
  }

  /// A store that keeps a marker for each delete must return the latest one.
  void check_marker(KeyId key, Revision revision) {
    const Change* latest = log_.latest(key, state_of(key));
    const Revision changed_at = latest == nullptr ? 0 : latest->entry.revision;
    if (latest != nullptr && changed_at > revision) problem_ = "missed " + bucket_.change_text(latest->entry);
    if (changed_at < revision) problem_ = "showed a delete of a later revision";
  }

  void claim_absent(KeyRange keys) {
    for (std::uint32_t rank = keys.begin; rank < keys.end; ++rank) claim(bucket_.key_at(rank), 0);
  }
  void claim(KeyId key, Revision revision, ClaimKind kind = ClaimKind::kIs) {
    add_claim(bucket_, {state_of(key), revision, key, id_, kind}, claims_);
  }
  /// A step sees what the earlier steps of its transaction wrote.
  [[nodiscard]] Revision state_of(KeyId key) const {
    const auto changed_it = [&](const Step& step) { return step.changed() && step.key == key; };
    return std::ranges::any_of(done_, changed_it) ? call_.revision : before_;
  }

  const Bucket& bucket_;
  const ChangeLog& log_;
  const CallId id_;
  const Call& call_;
  std::vector<Claim>& claims_;
  Revision before_ = 0;  ///< of the state in which the call ran
  std::span<const Step> done_;
  std::string problem_;
};

std::string claim_text(const Bucket& bucket, const Claim& claim) {
  const std::string key = bucket.key_text(claim.key);
  const bool is = claim.kind == ClaimKind::kIs;
  if (claim.revision == 0) return fmt::format("{} {}", key, is ? "is absent" : "exists");
  return fmt::format("{} {} the value of revision {}", key, is ? "has" : "does not have", claim.revision);
}

std::string showing_text(const Bucket& bucket, const Claim& claim) {
  return fmt::format("shows that {} at revision {}", claim_text(bucket, claim), claim.at);
}

void add_before_last(WitnessStep step, std::vector<WitnessStep>& steps) {
  if (std::ranges::count(steps, step.invoke, &WitnessStep::invoke) == 0)
    steps.insert(steps.end() - 1, std::move(step));
}

bool deleted_nothing(const Bucket& bucket, const Call& call, KeyId key) {
  const auto is_it = [&](const Step& step) { return step.key == key && step.deleted == 0; };
  return call.outcome == OpType::kOk && std::ranges::any_of(bucket.branch(call, call.held), is_it);
}

/// Any of those that share a revision may have taken it.
void add_empty_deletes(const Bucket& bucket, KeyId key, Revision revision, std::vector<WitnessStep>& steps) {
  constexpr std::size_t kStepsMax = 12;
  for (CallId id = 0; id < bucket.calls().size() && steps.size() < kStepsMax; ++id) {
    if (bucket.calls()[id].revision == revision && deleted_nothing(bucket, bucket.calls()[id], key))
      add_before_last(bucket.bystander(id, miscount_text(bucket, id, key)), steps);
  }
}

}  // namespace

void add_condition_claims(const Bucket& bucket, CallId id, bool held, Revision at,
                          std::vector<Claim>& claims) {
  const std::span<const Step> conditions = bucket.conditions(bucket.calls()[id]);
  if (!held && conditions.size() > 1) return;  // The reply does not say which one failed.
  for (const Step& each : conditions) {
    if (each.number != kNoRevision)
      add_claim(bucket, {at, each.number, each.key, id, held ? ClaimKind::kIs : ClaimKind::kIsNot}, claims);
  }
}

std::string add_claims(const Bucket& bucket, const ChangeLog& log, CallId id, std::vector<Claim>& claims) {
  const Call& call = bucket.calls()[id];
  const bool shows_state = call.kind == CallKind::kTransaction || call.kind == CallKind::kStaleGet ||
                           call.kind == CallKind::kRangeAt;
  if (!shows_state || call.outcome != OpType::kOk || call.compacted) return {};
  return ReplyClaims(bucket, log, id, claims).add();
}

CallId find_miscounted_delete(const Bucket& bucket, const Change* put, Revision until) {
  if (put_revision(put) == 0) return kNoCall;
  CallId first = kNoCall;
  for (CallId id = 0; id < bucket.calls().size(); ++id) {
    const Call& call = bucket.calls()[id];
    if (call.revision < put->entry.revision || call.revision > until) continue;
    if (!deleted_nothing(bucket, call, put->entry.key)) continue;
    if (first == kNoCall || call.revision < bucket.calls()[first].revision) first = id;
  }
  return first;
}

std::string miscount_text(const Bucket& bucket, CallId id, KeyId key) {
  return fmt::format("counted no deleted key for {} at revision {}", bucket.key_text(key),
                     bucket.calls()[id].revision);
}

void add_obstacles(const Bucket& bucket, std::span<const Claim> obstacles, std::vector<WitnessStep>& steps) {
  for (const Claim& claim : obstacles) {
    add_before_last(bucket.bystander(claim.by, showing_text(bucket, claim)), steps);
    // The search turns back at the first of several replies that say the same.
    if (claim.holds(0)) add_empty_deletes(bucket, claim.key, claim.at, steps);
  }
}

void accuse_claim(const Bucket& bucket, const ChangeLog& log, const Claim& claim,
                  std::span<const Claim> obstacles, FindingBuilder& builder) {
  const std::string said = showing_text(bucket, claim);
  const Change* latest = log.latest(claim.key, claim.at);
  std::vector<WitnessStep> steps;
  if (latest != nullptr && latest->told_by != claim.by) steps.push_back(log.source(*latest));
  steps.push_back(bucket.offender(claim.by, said));
  // This reply may be right. A delete may deny its effect, or claim a revision that another write has taken.
  if (const CallId id = find_miscounted_delete(bucket, latest, claim.at); id != kNoCall)
    add_empty_deletes(bucket, claim.key, bucket.calls()[id].revision, steps);
  for (const Change& change : log.at(claim.revision)) {
    if (change.acknowledged && change.entry.is_delete()) add_before_last(log.source(change), steps);
  }
  add_obstacles(bucket, obstacles, steps);
  accuse(builder, "wrong-reply", std::move(steps),
         fmt::format("a {} {}, but {}", bucket.history().f_text(bucket.calls()[claim.by].row.invoke), said,
                     latest == nullptr ? "nothing had written the key by then"
                                       : "its last change was " + bucket.change_text(latest->entry)));
}

}  // namespace ordeal::revisions
