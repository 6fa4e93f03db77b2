#include "controller/search/worker.h"

#include "checkers/final_reads.h"
#include "checkers/simple/fault_times.h"
#include "checkers/simple/finding_builder.h"
#include "common/byte_text.h"
#include "controller/campaign/file_calls.h"
#include "controller/report/faults.h"
#include "controller/store/document.h"
#include "os/clocks.h"

#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <tuple>

namespace ordeal::search {
namespace {

std::uint64_t bytes_on_disk(const std::filesystem::path& folder) {
  std::uint64_t bytes = 0;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error)) {
    struct stat file {};
    if (::lstat(entry->path().c_str(), &file) == 0) bytes += static_cast<std::uint64_t>(file.st_blocks) * 512;
  }
  return bytes;
}

/// Turns times from the start of the load into those of the plan.
class PlanClock {
 public:
  /// In order of time.
  void fired(const FaultEvent& event, Duration at) {
    const Duration skipped = of(at) - at;
    skips_[at] = skipped + event.trigger->time_skipped(event.at, at + skipped);
  }
  [[nodiscard]] Duration of(Duration at) const {
    const auto later = skips_.upper_bound(at);
    return later == skips_.begin() ? at : at + std::prev(later)->second;
  }

 private:
  std::map<Duration, Duration> skips_;  ///< in all, from each time on
};

/// The node that the round's latest fault has just struck or let go, because it may use its files unlike the
/// others.
NodeId victim_at(const Round& round, Duration at) {
  constexpr Duration kAfterwards = seconds(2);
  const auto timed = std::ranges::find_if(round.events, [&](const FaultEvent& event) {
    return !event.trigger && at >= event.at && at <= end_of(event) + kAfterwards;
  });
  return timed == round.events.end() ? kNoNode : parse_node_name(timed->request.target);
}

std::vector<Sighting> sightings_of(const Record& record, const std::vector<env::FileCallCount>& counts,
                                   const PlanClock& clock) {
  std::map<std::tuple<std::size_t, FilePoint, NodeId>, Sighting> found;
  std::size_t round = 0;
  for (const auto& [at, node, point, count] : counts) {
    while (round + 1 < record.job.rounds.size() && clock.of(at) >= record.start_of(round + 1)) ++round;
    const Duration offset = std::max(Duration(), clock.of(at) - record.start_of(round));
    const NodeId named = node == victim_at(record.job.rounds[round], offset) ? node : kNoNode;
    found.try_emplace({round, point, named}, Sighting{round, point, offset, named}).first->second.calls +=
        count;
  }
  std::vector<Sighting> sightings;
  sightings.reserve(found.size());
  for (auto& [key, sighting] : found) sightings.push_back(std::move(sighting));
  return sightings;
}

std::vector<Hit> hits_of(const HistoryTable& history, Duration load_start, const Plan& plan,
                         PlanClock& clock) {
  std::vector<Hit> hits;
  std::map<std::uint64_t, Duration> asked;
  for (std::size_t i = 0; i < history.size(); ++i) {
    if (history.process(i) != kNemesisProcess || !history.f_text(i).starts_with("start-")) continue;
    const Value value = history.pool().value(history.value(i));
    const Value* call = value.find("file_call");
    if (call == nullptr || call->as_map() == nullptr) continue;
    const auto number = JsonFields::member<std::uint64_t>(*call->as_map(), "event");
    const FaultEvent& event = plan.fault_events.at(number);
    if (asked.try_emplace(number, history.time(i) - load_start).second)
      clock.fired(event, asked.at(number) - event.trigger->after);
    if (history.type(i) == OpType::kOk)
      hits.push_back({number, clock.of(asked.at(number)),
                      JsonFields::member<std::vector<std::string>>(*call->as_map(), "before")});
  }
  return hits;
}

std::vector<Duration> restarts_of(const HistoryTable& history, std::uint32_t nodes) {
  std::vector<Duration> changes;
  for (const OperationRow& operation : history.operations()) {
    if (history.process(operation.invoke) == kNemesisProcess || outcome_of(history, operation) != OpType::kOk)
      continue;
    const Value key = history.pool().value(history.key(operation.invoke));
    if (operation_kind(history.f_text(operation.invoke), key, argument_of(history, operation)) != "read")
      changes.push_back(history.time(operation.complete));
  }
  std::ranges::sort(changes);
  std::vector<Duration> restarts;
  for (const report::FaultRecord& fault : report::faults_of(history)) {
    if (fault.shape_traits().effect != FaultEffect::kStops || fault.nodes.size() < nodes || !fault.began ||
        !fault.stop_asked)
      continue;
    const auto served = std::ranges::upper_bound(changes, *fault.stop_asked);
    // The kill takes its time too, and a round must leave room for that.
    if (served != changes.end())
      restarts.push_back(*served - *fault.stop_asked + (fault.began->latest - fault.asked));
  }
  return restarts;
}

std::optional<FilePoint> landing_of(const Record& record, const HistoryTable& history, Duration load_start,
                                    const PlanClock& clock, const std::vector<env::FileCallCount>& counts) {
  std::optional<Duration> down;
  for (const report::FaultRecord& fault : report::faults_of(history)) {
    if (fault.shape_traits().effect == FaultEffect::kStops && fault.began &&
        std::ranges::count(fault.nodes, record.node) > 0 &&
        clock.of(fault.asked - load_start) <= record.symptom_at.value_or(record.load))
      down = fault.began->latest - load_start;
  }
  std::optional<FilePoint> point;
  for (const env::FileCallCount& count : counts) {
    if (down && count.at <= *down && count.node == record.node) point = count.point;
  }
  return point;
}

std::string why_no_proof(const campaign::RunResult& result) {
  if (result.beyond_promise) return "the faults exceed what the protocol guarantees to survive";
  if (!result.verdict.vacuous.empty()) return result.verdict.vacuous.front().text;
  return result.verdict.findings.empty() ? "" : result.verdict.findings.front().why;
}

void read_result(const campaign::RunResult& result, Record& record) {
  const bool is_excused = result.beyond_promise && result.verdict.verdict == report::RunVerdict::kInvalid;
  record.verdict = is_excused ? report::RunVerdict::kVacuous : result.verdict.verdict;
  const report::Headline& headline = result.verdict.headline;
  if (record.verdict != report::RunVerdict::kValid)
    record.says = record.failed() ? headline.text : why_no_proof(result);
  // A load that stopped at a violation says so in its name.
  const auto load = std::ranges::find_if(result.info.phases, [](const report::PhaseSpan& phase) {
    return phase.name.starts_with(to_text(RunPhase::kLoad));
  });
  if (load == result.info.phases.end()) return;
  PlanClock clock;
  record.hits = hits_of(result.history, load->from, lay_out(record.job.base, record.job.rounds), clock);
  record.load = clock.of(load->to - load->from);
  record.skipped = record.load - (load->to - load->from);
  record.had_leader = !result.info.leaders.empty();
  record.symptom = headline.kind.empty() ? "a violation" : headline.kind;
  record.node = headline.node;
  if (headline.time) record.symptom_at = clock.of(*headline.time - load->from);
  record.is_outage = record.failed() && std::ranges::all_of(result.verdict.findings, [](const Finding& each) {
                       return each.verdict != Verdict::kInvalid || each.checker == "availability";
                     });
  // A crash is easily found again, and must not hide a wrong answer.
  if (const std::vector<NodeEnd> ends = crashes(result.history); record.is_outage && !ends.empty()) {
    record.symptom_at = clock.of(result.history.time(ends.front().position) - load->from);
    record.symptom = "crash";
    record.last_words = ends.front().words;
    record.node = parse_node_name(ends.front().node);
  }
  record.restarts = restarts_of(result.history, record.job.base.nodes);
  // Ignored: without the list, the run only reveals no points.
  const auto counts = campaign::read_file_calls(result.directory);
  if (!counts.ok()) return;
  if (record.job.explores) record.sightings = sightings_of(record, *counts, clock);
  if (record.failed()) record.landed = landing_of(record, result.history, load->from, clock, *counts);
}

class FolderObserver final : public campaign::Observer {
 public:
  void started(const report::RunInfo& /*info*/, const std::filesystem::path& directory) override {
    folder = directory;
  }
  /// What a run leaves behind would pile up unseen during a night.
  void note(campaign::NoteKind kind, const std::string& text) override {
    if (kind == campaign::NoteKind::kCleanup)
      std::fprintf(stderr, "ordeal search: %s\n", printable(text).c_str());
  }

  std::filesystem::path folder;
};

}  // namespace

Record run_job(const Job& job, campaign::CampaignOptions run, const std::filesystem::path& folder) {
  const MonotonicTime began = os::monotonic_now();
  run.plan = lay_out(job.base, job.rounds);
  run.plan.seed = job.number;
  Record record;
  record.job = job;
  FolderObserver observer;
  const Result<campaign::RunResult> result = campaign::run_campaign(std::move(run), observer);
  if (result.ok()) {
    read_result(*result, record);
  } else {
    record.says = result.error().message;
  }
  if (!observer.folder.empty()) {
    record.run =
        std::filesystem::absolute(observer.folder).lexically_relative(std::filesystem::absolute(folder));
    record.bytes = bytes_on_disk(observer.folder);
  }
  record.ended = os::now().wall;
  record.took = os::monotonic_now() - began;
  return record;
}

}  // namespace ordeal::search
