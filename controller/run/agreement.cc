#include "controller/run/agreement.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

constexpr Duration kHold = milliseconds(300);  ///< longer than between two looks at a node

}  // namespace

Agreement::Agreement(std::uint32_t nodes, MonotonicTime start) : start_(start) {
  log_->samples.resize(nodes);
}

void Agreement::observe(MonotonicTime now, const NodeObservation& observation) {
  const std::size_t nodes = log_->samples.size();
  if (ended_ || observation.node == kNoNode || observation.node.value() > nodes) return;
  ReplicaSample sample{now - start_, observation.updates, observation.digest.value_or(0),
                       observation.entries_live, observation.entries_held};
  sample.updates.resize(observation.reachable ? nodes : 0);
  log_->samples[observation.node.value() - 1].push_back(std::move(sample));
}

void Agreement::follow_faults(MonotonicTime now, bool quiet) {
  const Duration at = now - start_;
  if (!struck_) {
    if (!log_->heals.empty()) log_->heals.back().calm_until = at;
    if (!quiet) struck_ = at;
  } else if (quiet) {
    log_->heals.push_back({*struck_, at, at});
    struck_.reset();
  }
}

void Agreement::excuse(const std::set<NodeId>& stopped) {
  if (ended_ || log_->heals.empty() || (struck_ && !log_->heals.back().last)) return;
  // One that is back in the end must converge before the final reads ask it.
  if (log_->heals.back().last) log_->heals.back().stopped.clear();
  for (const NodeId node : stopped) log_->heals.back().stopped.insert(node.value() - 1);
}

void Agreement::begin(MonotonicTime now, MonotonicTime healed, Duration time) {
  if (!struck_) follow_faults(now, true);
  log_->heals.push_back({struck_.value_or(healed - start_), healed - start_, now - start_, true});
  gives_up_ = now + time;
}

bool Agreement::have_same_updates() const {
  const std::vector<std::uint64_t>* first = nullptr;
  for (std::size_t node = 0; node < log_->samples.size(); ++node) {
    const std::vector<ReplicaSample>& samples = log_->samples[node];
    if (log_->heals.back().stopped.contains(node)) continue;
    if (samples.empty() || samples.back().updates.empty()) return false;
    if (first == nullptr) first = &samples.back().updates;
    if (samples.back().updates != *first) return false;
  }
  return true;
}

bool Agreement::is_over(MonotonicTime now, bool idle) {
  if (!idle || !have_same_updates()) {
    since_.reset();
  } else if (!since_) {
    since_ = now;
  }
  return now >= gives_up_ || (since_ && now >= *since_ + kHold);
}

std::optional<MonotonicTime> Agreement::next_due(MonotonicTime now) const {
  if (since_ && *since_ + kHold > now) return *since_ + kHold;
  return gives_up_ > now ? std::optional(gives_up_) : std::nullopt;
}

std::string Agreement::end(MonotonicTime now, std::optional<Duration> allowed) {
  ended_ = true;
  log_->allowed = allowed;
  Heal& heal = log_->heals.back();
  heal.calm_until = now - start_;
  const auto time = log_->converged(heal);
  return time && !log_->dissenters() ? fmt::format("all {}nodes had the same state {} after the heal",
                                                   heal.stopped.empty() ? "" : "running ", to_text(*time))
                                     : fmt::format("the nodes do not have the same state {} after the heal",
                                                   to_text(heal.calm_until - heal.healed));
}

}  // namespace ordeal
