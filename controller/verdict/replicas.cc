// Rule 3 of the verdict, for nodes that merge their states: they must converge after each heal.

#include "controller/run/replica_log.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::verdict {
namespace {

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

void add_replica_checker(const std::shared_ptr<const ReplicaLog>& log,
                         std::vector<std::unique_ptr<Checker>>& checkers) {
  if (log != nullptr && log->allowed) checkers.push_back(std::make_unique<ReplicaChecker>(log));
}

}  // namespace ordeal::verdict
