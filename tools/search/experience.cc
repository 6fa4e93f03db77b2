#include "tools/search/experience.h"

#include "tools/search/fault_roles.h"

#include <fmt/format.h>
#include <algorithm>
#include <cmath>

namespace ordeal::search {
namespace {

constexpr Duration kPatienceMax = seconds(180);

/// Each with its weight.
std::vector<std::pair<std::string, double>> features_of(const Events& events) {
  std::vector<std::pair<std::string, double>> features;
  for (std::size_t later = 0; later < events.size(); ++later) {
    const FaultRequest& request = events[later].request;
    features.emplace_back(step_of(events[later]), 2 * weight_of(request));
    for (std::size_t i = 0; i < later; ++i) {
      const FaultEvent& first = events[i];
      const bool overlaps = first.round == events[later].round && events[later].at < end_of(first);
      const double weight =
          std::sqrt(weight_of(first.request) * weight_of(request)) / static_cast<double>(later);
      // A condition matters most while something else goes wrong.
      const bool is_under = overlaps && part_of(first.request) == Part::kCondition;
      features.emplace_back(
          step_of(first) + (overlaps ? " with " : " then ") + label_of(request) + " " + request.target,
          is_under ? 1.5 * weight : 0.7 * weight);
    }
  }
  return features;
}

void insert_sorted(std::vector<Duration>& sorted, Duration value) {
  sorted.insert(std::ranges::upper_bound(sorted, value), value);
}

std::string futility_key(const FaultRequest& request) {
  return step_of(request) + (request.target == "follower" ? " follower" : "");
}

}  // namespace

void Coverage::add(const Events& events, const std::string& workload) {
  for (const auto& [feature, weight] : features_of(events)) {
    ++counts_[feature];
    ++counts_[fmt::format("{}: {}", workload, feature)];
  }
}

double Coverage::worth(const Events& events, const std::string& workload) const {
  const auto count = [&](const std::string& key) {
    const auto found = counts_.find(key);
    return found == counts_.end() ? 0.0 : found->second;
  };
  double sum = 0;
  for (const auto& [feature, weight] : features_of(events))
    sum += weight / (1 + 0.5 * count(feature) + 2 * count(fmt::format("{}: {}", workload, feature)));
  return sum;
}

void Experience::add(const Record& record) {
  has_leader_ = has_leader_ || record.had_leader;
  usual_.insert(record.shapes.begin(), record.shapes.end());
  for (const auto& [from, all] : record.dependencies) {
    for (const std::string& to : all) dependencies_.emplace(from, to);
  }
  if (!record.job.explores) return;
  if (record.is_decided() && !record.is_migrated) {
    insert_sorted(overheads_, record.took - record.load);
    // The examiner has found the cluster well, so its round gave up too early.
    if (!record.failed() && !record.job.is_patient() && !record.played.empty() &&
        !record.played.back().is_whole)
      insert_sorted(recoveries_, record.played.back().recovery);
  }
  for (const Duration restart : record.restarts) {
    if (!record.job.is_patient()) insert_sorted(restarts_, restart);
  }
  // A scene that never began must still use up its turns.
  for (const Trial& trial : record.job.trials) {
    if (trial.method == Method::kScene) scenes_[record.job.settings() + trial.scene] += 0.3;
  }
  for (const Played& played : record.played) add_played(record, played);
}

void Experience::inherit(const std::deque<Record>& earlier) {
  for (const Record& record : earlier) add(record);
  // Today's build has passed nothing yet.
  scenes_.clear();
  effects_.clear();
  passes_.clear();
  efforts_ = {};
}

void Experience::add_played(const Record& record, const Played& played) {
  const Trial& trial = record.trial_of(played);
  const std::string& workload = record.job.base.workload.name;
  const Events events = record.events_of(played);
  if (trial.method == Method::kScene)
    scenes_[record.job.settings() + trial.scene] += played.is_whole ? 1 : 0.3;
  for (const Injected& fault : played.faults) {
    if (trial.events[fault.event].trigger) continue;
    auto& [asked, had_effect] = effects_[futility_key(trial.events[fault.event].request)];
    ++asked;
    had_effect += fault.had_effect ? 1 : 0;
  }
  if (trial.method != Method::kAimed) coverage_.add(trial.events, workload);
  if (record.has_passed(played) && std::ranges::all_of(played.faults, &Injected::had_effect)) {
    // Patient clients notice a recovery late.
    if (!record.is_migrated && !record.job.is_patient()) insert_sorted(recoveries_, played.recovery);
    for (const std::string& signature : std::set{signature_of(events), signature_of(events, false)})
      ++passes_[workload + signature];
  }
  Effort& effort = efforts_.at(static_cast<std::size_t>(trial.method));
  ++effort.trials;
  effort.time += played.ended - played.began;
}

Timing Experience::timing() const {
  // The lower quartile, because a busy machine only adds time, and longer faults would make it no idler.
  const auto usual = [](const std::vector<Duration>& sorted, Duration otherwise) {
    return sorted.empty() ? otherwise : rounded(sorted[sorted.size() / 4].seconds());
  };
  // Without elections, a fault only has to outlast the timeouts of requests.
  const Duration pace =
      std::clamp(usual(restarts_, seconds(2)), milliseconds(700), seconds(has_leader_ ? 12 : 3));
  return {pace, usual(recoveries_, pace) + milliseconds(700)};
}

Duration Experience::patience() const {
  if (restarts_.empty() && recoveries_.size() < 5) return seconds(30);
  const Duration slowest = std::max(restarts_.empty() ? Duration() : restarts_.back(),
                                    recoveries_.empty() ? Duration() : recoveries_.back());
  return std::min(seconds(std::llround(4 * slowest.seconds())), kPatienceMax);
}

Duration Experience::overhead() const {
  return overheads_.empty() ? seconds(4) : overheads_[overheads_.size() / 3];  // Some met an outage.
}

bool Experience::knows_scene(const std::string& scene, const std::string& settings) const {
  const auto found = scenes_.find(settings + scene);
  return found != scenes_.end() && found->second >= 1;
}

bool Experience::is_futile(const FaultRequest& request) const {
  const auto found = effects_.find(futility_key(request));
  return found != effects_.end() && found->second.first >= 2 && found->second.second == 0;
}

std::uint32_t Experience::times_of_rarest(const Events& events) const {
  std::uint32_t least = UINT32_MAX;
  for (const FaultEvent& event : events) {
    const auto found = effects_.find(futility_key(event.request));
    least = std::min(least, found == effects_.end() ? 0 : found->second.first);
  }
  return least;
}

bool Experience::is_harmless(const Events& events, const std::string& workload) const {
  const auto found = passes_.find(workload + signature_of(events));
  return found != passes_.end() && found->second >= 3;
}

}  // namespace ordeal::search
