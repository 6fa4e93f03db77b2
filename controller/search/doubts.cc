#include "controller/search/doubts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <utility>

namespace ordeal::search {
namespace {

/// What marks the trials of a repetition.
constexpr const char* kAgain = "again";
constexpr int kRepetitionsMax = 2;

bool is_repetition(const Job& job) {
  return !job.trials.empty() && job.trials.front().scene == kAgain;
}

Job repetition_of(const Job& job, std::vector<Trial> trials) {
  for (Trial& trial : trials) trial = {std::move(trial.events), Method::kReplay, kAgain};
  return {0, true, job.base, std::move(trials)};
}

/// A run without a fault that took effect says nothing about its trials.
bool had_effect(const Record& record) {
  return std::ranges::any_of(record.played, [](const Played& played) {
    return std::ranges::any_of(played.faults, &Injected::had_effect);
  });
}

std::vector<Doubt> doubts_of(const Record& record) {
  std::vector<Doubt> doubts;
  if (record.was_cut_off && !record.job.trials.empty())
    doubts.push_back({repetition_of(record.job, record.job.trials), record.says, &record});
  for (const Played& played : record.played) {
    if (!played.doubt.empty())
      doubts.push_back({repetition_of(record.job, {{record.events_of(played)}}), played.doubt, &record});
  }
  return doubts;
}

}  // namespace

std::string Doubt::text() const {
  if (job.trials.size() > 1) return fmt::format("{} trials: {}", job.trials.size(), why);
  std::vector<std::string> steps;
  for (const FaultEvent& event : job.trials.front().events) steps.push_back(step_of(event));
  return fmt::format("{}: {}", fmt::join(steps, ", "), why);
}

std::vector<Doubt> find_doubts(const std::deque<Record>& records) {
  std::map<std::uint64_t, Doubt> open;
  std::map<std::uint64_t, int> repetitions;
  for (const Record& record : records) {
    if (!record.job.explores) continue;
    std::vector<Doubt> own = doubts_of(record);
    const auto repeated = is_repetition(record.job) ? open.find(record.key) : open.end();
    if (repeated == open.end()) {
      for (Doubt& doubt : own) {
        const std::uint64_t key = doubt.job.key();
        open.try_emplace(key, std::move(doubt));
      }
    } else if (own.empty() && record.is_decided() && had_effect(record)) {
      open.erase(repeated);
    } else {
      Doubt& doubt = repeated->second;
      if (!own.empty()) doubt = {doubt.job, own.front().why, &record};
      doubt.is_due = ++repetitions[record.key] < kRepetitionsMax;
    }
  }
  std::vector<Doubt> doubts;
  doubts.reserve(open.size());
  for (auto& [key, doubt] : open) doubts.push_back(std::move(doubt));
  return doubts;
}

}  // namespace ordeal::search
