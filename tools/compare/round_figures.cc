#include "tools/compare/round_figures.h"

#include "controller/report/node_names.h"
#include "controller/report/round_table.h"
#include "controller/report/sides.h"
#include "controller/verdict/rounds.h"

#include <algorithm>
#include <map>
#include <utility>

namespace ordeal::compare {
namespace {

using report::RoundResult;

/// The simulator and the first releases store no rounds, and later ones stored no names.
std::vector<RoundResult> rounds_of_run(const verdict::RoundFacts& facts,
                                       const report::VerdictRecord& stored) {
  verdict::Decision decision;
  decision.verdict = stored.verdict;
  decision.findings = stored.findings;
  decision.vacuous = stored.vacuous;
  std::vector<RoundResult> rounds = verdict::judge_rounds(facts, decision);
  for (RoundResult& round : rounds) {
    round.name = report::with_node_names(round.name, facts.info.node_names);
    const auto judged = std::ranges::find(stored.rounds, round.began, &RoundResult::began);
    if (judged == stored.rounds.end()) continue;
    // The run knew more than its folder holds, such as its own stalls.
    round.outcome = judged->outcome;
    round.anomalies = judged->anomalies;
    round.never_recovered = judged->never_recovered;
  }
  return rounds;
}

/// Each round weighs the same. Weighing by requests would hide a round in which the clients hung.
std::optional<double> mean_share(const std::vector<RoundResult>& rounds, const std::string& name) {
  double sum = 0;
  double count = 0;
  for (const RoundResult& round : rounds) {
    const std::optional<double> share = report::share_of_round(round);
    if (round.name != name || !share) continue;
    sum += *share;
    ++count;
  }
  return count > 0 ? std::optional(sum / count) : std::nullopt;
}

void add_to_total(const RoundResult& round, RoundResult& total) {
  total.requests += round.requests;
  total.served += round.served;
  total.outcome = std::max(total.outcome, round.outcome);
  total.recovered_in = total.recovered_in && round.recovered_in
                           ? std::max(total.recovered_in, round.recovered_in)
                           : std::nullopt;
  total.never_recovered = total.never_recovered || round.never_recovered;
  total.anomalies.insert(total.anomalies.end(), round.anomalies.begin(), round.anomalies.end());
}

/// Lock servers never talk to each other, so it is a client that a partition leaves with a minority.
void count_minority_locks(const verdict::RoundFacts& facts, const report::FaultRecord& fault, Share& share) {
  if (fault.clients.empty() || !fault.is(FaultShape::kPartitionHalves) || !fault.began || !fault.stop_asked)
    return;
  const HistoryTable& history = facts.history;
  const std::optional<std::int64_t> process = report::integer_member(fault.measured, "process");
  const std::int64_t clients = facts.plan.load.concurrency;
  for (const OperationRow& row : facts.operations) {
    if (!row.completed() || history.time(row.invoke) < fault.proven_from() ||
        history.time(row.complete) >= *fault.stop_asked)
      continue;
    const Op invoke = history.op(row.invoke);
    // After an unknown outcome, the number of a client's process grows by the number of clients.
    if (invoke.f != "acquire" || (process && invoke.process.value() % clients != *process % clients))
      continue;
    ++share.requests;
    share.served += history.type(row.complete) == OpType::kOk ? 1 : 0;
  }
}

void count_minority_writes(const report::Split& split, Share& share) {
  for (const report::Side& side : split.sides) {
    if (side.majority) continue;
    share.requests += side.writes;
    share.served += side.accepted;
  }
}

void append_operations(const HistoryTable& history, const report::Digest& digest, report::TimeBounds invoked,
                       std::vector<report::DigestOperation>& operations) {
  const auto first_from = [&](Duration time) {
    return std::ranges::partition_point(digest.operations, [&](const report::DigestOperation& each) {
      return history.time(each.invoke) < time;
    });
  };
  operations.insert(operations.end(), first_from(invoked.earliest),
                    first_from(std::max(invoked.earliest, invoked.latest)));
}

/// Where the probes prove that the round's faults were active. Their injection and heal may take seconds.
report::TimeBounds active_time(const verdict::RoundFacts& facts, const RoundResult& round) {
  report::TimeBounds active{round.healed, round.began};
  for (const report::FaultRecord& fault : facts.faults) {
    if (!fault.began || fault.asked < round.began || fault.asked >= round.ended) continue;
    active.earliest = std::min(active.earliest, fault.proven_from());
    active.latest = std::max(active.latest, fault.proven_to(round.healed));
  }
  return active;
}

void add_named_round(const verdict::RoundFacts& facts, const std::vector<report::Split>& splits,
                     const RoundResult& round, std::vector<NamedRounds>& all) {
  auto named =
      std::ranges::find_if(all, [&](const NamedRounds& each) { return each.total.name == round.name; });
  if (named == all.end()) {
    named = all.insert(named, {.total = round});
  } else {
    add_to_total(round, named->total);
  }
  ++named->count;
  const auto is_inside = [&](Duration time) { return round.began <= time && time < round.ended; };
  std::size_t faults = 0;
  for (const report::FaultRecord& fault : facts.faults) {
    if (!is_inside(fault.asked)) continue;
    named->fault = ++faults > 1 ? "" : fault.kind + (fault.shape.empty() ? "" : " ") + fault.shape;
    count_minority_locks(facts, fault, named->minority);
  }
  for (const report::Split& split : splits) {
    if (is_inside(split.from)) count_minority_writes(split, named->minority);
  }
}

}  // namespace

void measure_rounds(const Plan& plan, const HistoryTable& history, MeasuredRun& run) {
  constexpr std::size_t kSlicesMax = 80;
  const verdict::RoundFacts facts{plan, history, run.info};
  // The components of an application form no quorum.
  const std::vector<report::Split> splits =
      run.info.components.empty() ? report::count_sides(history, plan.nodes) : std::vector<report::Split>();
  report::Digest digest = report::digest(history, kSlicesMax);
  run.rounds = rounds_of_run(facts, run.stored);
  std::map<std::string, std::vector<report::DigestOperation>> during;
  for (const RoundResult& round : run.rounds) {
    add_named_round(facts, splits, round, run.named);
    append_operations(history, digest, active_time(facts, round), during[round.name]);
  }
  for (NamedRounds& named : run.named) {
    named.total.served_share = mean_share(run.rounds, named.total.name);
    named.latency = report::latency_figures(during[named.total.name]);
  }
  std::vector<report::DigestOperation> before;
  append_operations(history, digest, {Duration(), run.rounds.empty() ? digest.end : run.rounds.front().began},
                    before);
  run.baseline = report::latency_figures(before);
  run.slices = std::move(digest.slices);
}

}  // namespace ordeal::compare
