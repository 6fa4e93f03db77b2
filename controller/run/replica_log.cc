#include "controller/run/replica_log.h"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <string>
#include <utility>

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
  if (end == nullptr) return 0;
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

std::string replica_name(std::size_t index) {
  return node_name(NodeId(static_cast<std::uint32_t>(index + 1)));
}

class ReplicaChecker final : public Checker {
 public:
  explicit ReplicaChecker(std::shared_ptr<const ReplicaLog> log) : log_(std::move(log)) {}

  [[nodiscard]] std::string_view name() const override { return "replicas"; }
  [[nodiscard]] Finding check(const HistoryTable& /*history*/, const Budget& /*budget*/) const override {
    std::vector<Duration> times;
    for (const Heal& heal : log_->heals) {
      const auto nodes = log_->caught_up(heal);
      const Duration calm = heal.calm_until - heal.healed;
      for (std::size_t node = 0; node < nodes.size(); ++node) {
        // A calm that is shorter decides nothing.
        const bool late = std::min(nodes[node].value_or(calm), calm) > *log_->allowed;
        if (!late && (nodes[node] || !heal.last)) continue;
        return invalid("not-converged", heal.healed,
                       fmt::format("{} still lacked earlier updates more than {} after a heal",
                                   replica_name(node), to_text(*log_->allowed)));
      }
      if (const auto time = log_->converged(heal)) times.push_back(*time);
    }
    if (const auto other = log_->dissenter())
      return invalid(
          "diverged", log_->heals.back().calm_until,
          fmt::format("n1 and {} received all updates, but their final states differ", replica_name(*other)));
    return valid(std::move(times));
  }

 private:
  [[nodiscard]] Finding invalid(std::string anomaly, Duration at, std::string why) const {
    return {std::string(name()), Verdict::kInvalid, std::move(why), {}, Value::Map{{"time_ns", at.ns()}}, {},
            std::move(anomaly)};
  }

  [[nodiscard]] Finding valid(std::vector<Duration> times) const {
    std::ranges::sort(times);
    std::int64_t live = 0;
    std::int64_t held = 0;
    for (const auto& samples : log_->samples) {
      for (const ReplicaSample& sample : samples) {
        live = std::max(live, static_cast<std::int64_t>(sample.live));
        held = std::max(held, static_cast<std::int64_t>(sample.held));
      }
    }
    const std::int64_t median = times[times.size() / 2].ms();
    return {
        std::string(name()),
        Verdict::kValid,
        fmt::format(
            "converged after {} of {} heals (median {} ms, longest {} ms), and the final states are equal",
            times.size(), log_->heals.size(), median, times.back().ms()),
        {},
        Value::Map{{"heals", static_cast<std::int64_t>(times.size())},
                   {"median-ms", median},
                   {"longest-ms", times.back().ms()},
                   {"live-entries-max", live},
                   {"held-entries-max", held}}};
  }

  std::shared_ptr<const ReplicaLog> log_;
};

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
  for (const auto& time : caught_up(heal)) {
    if (!time) return std::nullopt;
    longest = std::max(longest, *time);
  }
  return longest;
}

std::optional<std::size_t> ReplicaLog::dissenter() const {
  const Duration end(INT64_MAX);
  const ReplicaSample* first = known(0, end);
  for (std::size_t node = 1; first != nullptr && node < samples.size(); ++node) {
    const ReplicaSample* other = known(node, end);
    if (other != nullptr && other->digest != first->digest) return node;
  }
  return std::nullopt;
}

void add_replica_checker(const std::shared_ptr<const ReplicaLog>& log,
                         std::vector<std::unique_ptr<Checker>>& checkers) {
  if (log != nullptr && log->allowed) checkers.push_back(std::make_unique<ReplicaChecker>(log));
}

}  // namespace ordeal
