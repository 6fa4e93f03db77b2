#include "checkers/revisions/revisions.h"

#include "checkers/revisions/unknown_writes.h"
#include "checkers/simple/judging.h"

#include <fmt/format.h>

namespace ordeal::revisions {
namespace {

/// A read shows at least the revision that was reached before it began, and a change takes a later one.
void check_real_time(const Bucket& bucket, FindingBuilder& builder) {
  for (CallId id = 0; id < bucket.calls().size(); ++id) {
    const Call& call = bucket.calls()[id];
    const bool is_current = call.kind == CallKind::kTransaction || call.kind == CallKind::kRangeAt;
    if (!is_current || call.revision == kNoRevision || call.revision > call.floor) continue;
    const bool changed = bucket.changed(call);
    if (call.revision == call.floor && !changed) continue;
    const std::string what = fmt::format("{} revision {}", changed ? "was given" : "showed", call.revision);
    std::vector<WitnessStep> steps;
    if (call.floor_by != kNoCall)
      steps.push_back(bucket.bystander(call.floor_by, fmt::format("showed revision {}", call.floor)));
    steps.push_back(bucket.offender(id, what));
    accuse(builder, "revision-regressed", std::move(steps),
           fmt::format("a {} {}, although the store had reached revision {} before it began",
                       bucket.history().f_text(call.row.invoke), what, call.floor));
  }
}

/// Returns the claims that the known changes contradict. Gives up when the budget is spent, and returns those
/// so far.
std::vector<Claim> check_replies(const Bucket& bucket, const ChangeLog& log, const Budget& budget,
                                 FindingBuilder& builder) {
  constexpr std::uint64_t kBytesOfClaim = 512;  // with its share of the search
  std::vector<Claim> contradicted;
  std::vector<Claim> claims;
  for (CallId id = 0; id < bucket.calls().size(); ++id) {
    if (contradicted.size() > budget.bytes_max / kBytesOfClaim || (id % 256 == 255 && budget.stopped())) {
      builder.give_up(fmt::format("the check reached its limit of time or memory at operation {}",
                                  bucket.history().number(bucket.calls()[id].row.invoke)));
      break;
    }
    claims.clear();
    if (const std::string problem = add_claims(bucket, log, id, claims); !problem.empty()) {
      accuse(builder, "wrong-reply", {bucket.offender(id, problem)},
             fmt::format("a {} {}", bucket.history().f_text(bucket.calls()[id].row.invoke), problem));
    }
    for (const Claim& claim : claims) {
      if (!claim.holds(put_revision(log.latest(claim.key, claim.at)))) contradicted.push_back(claim);
    }
  }
  return contradicted;
}

void check_bucket(const HistoryTable& history, const std::vector<OperationRow>& operations,
                  const std::vector<Compaction>& compactions, const Budget& budget, FindingBuilder& builder) {
  Bucket bucket(history);
  if (const Status read = bucket.read(operations); !read.ok()) return builder.give_up(read.error().message);
  check_real_time(bucket, builder);
  const ChangeLog log(bucket, builder);
  builder.add("changes", std::ssize(log.changes()));
  if (!log.is_consistent()) return;
  const WatchedRevisions watched = check_watches(bucket, log, compactions, builder);
  explain_with_unknown_writes(bucket, log, watched, check_replies(bucket, log, budget, builder), budget,
                              builder);
}

void list_unchecked_watches(FindingBuilder& builder) {
  if (const std::int64_t count = builder.figure("unfinished"); count > 0) {
    builder.leave_unchecked(
        "watches-unfinished",
        fmt::format(
            "whether {} of the watches reached the last change, because no successful poll waited for it",
            count));
  }
  if (const std::int64_t count = builder.figure("unwatched"); count > 0) {
    builder.leave_unchecked(
        "changes-unwatched",
        fmt::format(
            "whether a watch shows the last change of {} of the keys, because none was polled that far",
            count));
  }
}

std::string check_buckets(const HistoryTable& history, const Budget& budget, FindingBuilder& builder) {
  builder.count("changes", 0);
  builder.count("watches", 0);
  const std::vector<KeySlice> buckets = split_by_key(history);
  const std::vector<Compaction> compactions = list_compactions(history, buckets);
  for (const KeySlice& bucket : buckets) {
    if (budget.stopped()) {
      builder.give_up("the check was stopped before it reached every bucket");
      break;
    }
    // The sentences name the keys within a bucket. A run has only one bucket besides that of its probes.
    if (buckets.size() > 2) builder.about(bucket.key);
    check_bucket(history, bucket.operations, compactions, budget, builder);
  }
  list_unchecked_watches(builder);
  return fmt::format("every reply and all {} watches agree with one sequence of {} changes",
                     builder.figure("watches"), builder.figure("changes"));
}

}  // namespace
}  // namespace ordeal::revisions

namespace ordeal {

std::unique_ptr<Checker> make_revisions_checker() {
  return make_judging_checker("revisions", revisions::check_buckets);
}

}  // namespace ordeal
