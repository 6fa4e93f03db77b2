#include "controller/run/replica_log.h"

#include <algorithm>
#include <span>

namespace ordeal {
namespace {

/// A node that answers and has no new sample after so long has not changed.
constexpr Duration kPollGapMax = milliseconds(200);

/// From the one that holds at that time on.
std::span<const ReplicaSample> samples_from(const std::vector<ReplicaSample>& samples, Duration at) {
  const auto later = std::ranges::upper_bound(samples, at, {}, &ReplicaSample::at);
  return {later == samples.begin() ? later : later - 1, samples.end()};
}

/// How many updates a node had made by the heal, by its own next answer: rather some too many than too few.
std::uint64_t made_by(const ReplicaLog& log, std::size_t node, const Heal& heal) {
  const ReplicaSample* end = log.known(node, log.heals.back().calm_until);
  if (end == nullptr || heal.stopped.contains(node) || log.heals.back().stopped.contains(node)) return 0;
  if (heal.last) return end->updates[node];
  std::optional<std::uint64_t> made;
  for (const ReplicaSample& sample : samples_from(log.samples[node], heal.healed)) {
    if (made && sample.at > heal.healed + kPollGapMax) break;
    if (sample.updates.empty()) continue;
    made = sample.updates[node];
    if (sample.at > heal.healed) break;
  }
  // A power loss takes updates that were neither answered nor sent.
  return std::min(made.value_or(0), end->updates[node]);
}

}  // namespace

const ReplicaSample* ReplicaLog::known(std::size_t node, Duration at) const {
  auto sample = std::ranges::upper_bound(samples[node], at, {}, &ReplicaSample::at);
  while (sample != samples[node].begin()) {
    if (!(--sample)->updates.empty()) return &*sample;
  }
  return nullptr;
}

std::vector<std::optional<Duration>> ReplicaLog::caught_up(const Heal& heal) const {
  std::vector<std::uint64_t> made(samples.size());
  for (std::size_t node = 0; node < samples.size(); ++node) made[node] = made_by(*this, node, heal);
  std::vector<std::optional<Duration>> times(samples.size());
  for (std::size_t node = 0; node < samples.size(); ++node) {
    for (const ReplicaSample& sample : samples_from(samples[node], heal.healed)) {
      if (!std::ranges::equal(sample.updates, made, std::greater_equal<>())) continue;
      times[node] = std::max(sample.at - heal.healed, Duration());
      break;
    }
  }
  return times;
}

std::optional<Duration> ReplicaLog::converged(const Heal& heal) const {
  Duration longest;
  const std::vector<std::optional<Duration>> times = caught_up(heal);
  for (std::size_t node = 0; node < times.size(); ++node) {
    if (heal.stopped.contains(node)) continue;
    if (!times[node]) return std::nullopt;
    longest = std::max(longest, *times[node]);
  }
  return longest;
}

std::optional<std::pair<std::size_t, std::size_t>> ReplicaLog::dissenters() const {
  const std::set<std::size_t> stopped = heals.empty() ? std::set<std::size_t>() : heals.back().stopped;
  const auto last = [&](std::size_t node) {
    return stopped.contains(node) ? nullptr : known(node, Duration(INT64_MAX));
  };
  for (std::size_t a = 0; a < samples.size(); ++a) {
    for (std::size_t b = a + 1; last(a) != nullptr && b < samples.size(); ++b) {
      // The last updates of a stopped node may have reached only some of the others.
      if (last(b) != nullptr && last(a)->digest != last(b)->digest &&
          (stopped.empty() || last(a)->updates == last(b)->updates))
        return std::pair(a, b);
    }
  }
  return std::nullopt;
}

}  // namespace ordeal
