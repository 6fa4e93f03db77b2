#include "tools/search/doubts.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

namespace ordeal::search {
namespace {

/// What marks the trials of a repetition.
constexpr const char* kAgain = "again";
constexpr int kRepetitionsMax = 2;

Job repetition_of(const Job& job, std::vector<Trial> trials) {
  for (Trial& trial : trials) trial = {std::move(trial.events), Method::kReplay, kAgain};
  return {0, true, job.base, std::move(trials)};
}

std::set<std::string> kinds_with_effect(const Record& record, const Played& played) {
  std::set<std::string> kinds;
  for (const Injected& fault : played.faults) {
    if (fault.had_effect) kinds.insert(label_of(record.trial_of(played).events[fault.event].request));
  }
  return kinds;
}

std::vector<Doubt> doubts_of(const Record& record) {
  if (record.was_cut_off && !record.job.trials.empty()) {
    std::vector<Trial> trials = record.job.trials;
    // Of a run that left no history, nobody knows how far it came.
    if (!record.played.empty() && record.played.size() < trials.size()) trials.resize(record.played.size());
    return {{repetition_of(record.job, std::move(trials)), record.says, &record}};
  }
  std::vector<Doubt> doubts;
  for (const Played& played : record.played) {
    if (played.doubt.empty()) continue;
    doubts.push_back({repetition_of(record.job, {{record.events_of(played)}}), played.doubt, &record,
                      kinds_with_effect(record, played)});
  }
  return doubts;
}

/// Whether a repetition that has no doubts of its own settles the matter. A failure is listed as a problem.
bool settles(const Record& record, const Doubt& doubt) {
  if (record.failed()) return true;
  return record.is_decided() && record.had_effect() &&
         std::ranges::includes(kinds_with_effect(record, record.played.front()), doubt.kinds);
}

/// The trials that a repetition did not reach, because it failed before them.
std::optional<Doubt> rest_of(const Record& record, const Doubt& doubt) {
  const std::vector<Trial>& trials = record.job.trials;
  const std::size_t reached = std::max<std::size_t>(record.played.size(), 1);
  if (!record.failed() || reached >= trials.size()) return std::nullopt;
  const auto first = trials.begin() + static_cast<std::ptrdiff_t>(reached);
  return Doubt{repetition_of(record.job, {first, trials.end()}), doubt.why, doubt.record};
}

}  // namespace

bool is_repetition(const Job& job) {
  return !job.trials.empty() && job.trials.front().scene == kAgain;
}

std::string Doubt::text() const {
  if (job.trials.size() > 1) return fmt::format("{} trials: {}", job.trials.size(), why);
  std::vector<std::string> steps;
  for (const FaultEvent& event : job.trials.front().events) steps.push_back(step_of(event));
  return fmt::format("{}: {}", fmt::join(steps, ", "), why);
}

std::vector<Doubt> find_doubts(const std::deque<Record>& records, std::size_t inherited) {
  std::map<std::uint64_t, Doubt> open;
  std::map<std::uint64_t, int> repetitions;
  for (std::size_t i = 0; i < records.size(); ++i) {
    const Record& record = records[i];
    if (!record.job.explores) continue;
    std::vector<Doubt> own = doubts_of(record);
    const auto repeated = is_repetition(record.job) ? open.find(record.key) : open.end();
    if (repeated != open.end()) {
      Doubt& doubt = repeated->second;
      // Of several trials that were played together, only the unclear ones remain.
      const bool narrows = !own.empty() && !record.was_cut_off && record.job.trials.size() > 1;
      if (!narrows && !(own.empty() && settles(record, doubt))) {
        if (!own.empty()) doubt = {doubt.job, own.front().why, &record, doubt.kinds};
        if (i >= inherited) doubt.is_due = ++repetitions[record.key] < kRepetitionsMax;
        continue;
      }
      if (std::optional<Doubt> rest = rest_of(record, doubt)) own.push_back(*std::move(rest));
      open.erase(repeated);
    }
    for (Doubt& doubt : own) {
      const std::uint64_t key = doubt.job.key();
      open.try_emplace(key, std::move(doubt));
    }
  }
  std::vector<Doubt> doubts;
  doubts.reserve(open.size());
  for (auto& [key, doubt] : open) doubts.push_back(std::move(doubt));
  return doubts;
}

}  // namespace ordeal::search
