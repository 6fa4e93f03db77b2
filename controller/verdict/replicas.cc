// Rule 3 of the verdict, for nodes that merge their states: they must converge after each heal.

#include "checkers/simple/judging.h"
#include "controller/run/replica_log.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

constexpr const char* kReplicasChecker = "replicas";

std::string replica_name(std::size_t index) {
  return node_name(NodeId(static_cast<std::uint32_t>(index + 1)));
}

Finding replicas_apart(std::string anomaly, Duration at, std::string why) {
  Finding finding{kReplicasChecker, Verdict::kInvalid, std::move(why), {}, Value::Map{{"time_ns", at.ns()}}};
  finding.anomaly = std::move(anomaly);
  return finding;
}

Finding replicas_converged(const ReplicaLog& log, std::vector<Duration> times) {
  std::ranges::sort(times);
  std::int64_t live = 0;
  std::int64_t held = 0;
  for (const auto& samples : log.samples) {
    for (const ReplicaSample& sample : samples) {
      live = std::max(live, static_cast<std::int64_t>(sample.live));
      held = std::max(held, static_cast<std::int64_t>(sample.held));
    }
  }
  const std::int64_t median = times[times.size() / 2].ms();
  return {kReplicasChecker,
          Verdict::kValid,
          fmt::format(
              "converged after {} of {} heals (median {} ms, longest {} ms), and the final states are equal",
              times.size(), log.heals.size(), median, times.back().ms()),
          {},
          Value::Map{{"heals", static_cast<std::int64_t>(times.size())},
                     {"median-ms", median},
                     {"longest-ms", times.back().ms()},
                     {"live-entries-max", live},
                     {"held-entries-max", held}}};
}

Finding judge_replicas(const ReplicaLog& log) {
  std::vector<Duration> times;
  for (const Heal& heal : log.heals) {
    const auto nodes = log.caught_up(heal);
    const Duration calm = heal.calm_until - heal.healed;
    for (std::size_t node = 0; node < nodes.size(); ++node) {
      if (heal.stopped.contains(node)) continue;
      // A calm that is shorter decides nothing.
      const bool late = std::min(nodes[node].value_or(calm), calm) > *log.allowed;
      if (!late && (nodes[node] || !heal.last)) continue;
      return replicas_apart("not-converged", heal.healed,
                            fmt::format("{} still lacked earlier updates more than {} after a heal",
                                        replica_name(node), to_text(*log.allowed)));
    }
    if (const auto time = log.converged(heal)) times.push_back(*time);
  }
  if (const auto pair = log.dissenters())
    return replicas_apart("diverged", log.heals.back().calm_until,
                          fmt::format("{} and {} received all updates, but their final states differ",
                                      replica_name(pair->first), replica_name(pair->second)));
  return replicas_converged(log, std::move(times));
}

}  // namespace

void add_replica_checker(const std::shared_ptr<const ReplicaLog>& log,
                         std::vector<std::unique_ptr<Checker>>& checkers) {
  const auto check = [log](const HistoryTable&, const Budget&) { return judge_replicas(*log); };
  if (log != nullptr && log->allowed) checkers.push_back(make_checker(kReplicasChecker, check));
}

}  // namespace ordeal::verdict
