#include "tools/search/worker.h"

#include "checkers/final_reads.h"
#include "checkers/simple/finding_builder.h"
#include "common/byte_text.h"
#include "common/message_fault.h"
#include "controller/campaign/file_calls.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/log_lines.h"
#include "controller/store/document.h"
#include "controller/store/store.h"
#include "controller/timeline/effects.h"
#include "controller/verdict/decide.h"
#include "os/clocks.h"
#include "tools/search/symptoms.h"

#include <fmt/format.h>

#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <map>
#include <tuple>

namespace ordeal::search {
namespace {

constexpr std::size_t kSightingsMax = 4000;
constexpr std::size_t kOddLinesMax = 24;
constexpr std::size_t kShapesMax = 1000;
/// Timeouts of a second mean little if the controller itself is this late.
constexpr Duration kLatenessMax = milliseconds(100);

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

std::string why_no_proof(const campaign::RunResult& result) {
  if (result.beyond_promise) return "the faults exceed what the protocol guarantees to survive";
  if (!result.verdict.vacuous.empty()) return result.verdict.vacuous.front().text;
  return result.verdict.findings.empty() ? "" : result.verdict.findings.front().why;
}

std::uint64_t hash_of_shape(const std::string& shape) {
  return stable_hash(shape) >> 12U;  // JSON keeps it exactly.
}

class RunWatcher final : public campaign::Observer {
 public:
  explicit RunWatcher(std::atomic<std::uint64_t>& faults) : faults_(faults) {}

  void started(const report::RunInfo& /*info*/, const std::filesystem::path& directory) override {
    folder = directory;
  }
  void progress(const RunProgress& progress) override {
    faults_ += progress.faults_verified - std::exchange(counted_, progress.faults_verified);
  }
  /// What a run leaves behind would pile up unseen during a night.
  void note(campaign::NoteKind kind, const std::string& text) override {
    if (kind == campaign::NoteKind::kCleanup)
      std::fprintf(stderr, "ordeal search: %s\n", printable(text).c_str());
  }

  [[nodiscard]] bool has_history() const {
    std::error_code error;
    return !folder.empty() && std::filesystem::file_size(folder / report::file_names::kHistory, error) > 0 &&
           !error;
  }

  std::filesystem::path folder;

 private:
  std::atomic<std::uint64_t>& faults_;
  std::uint64_t counted_ = 0;
};

class ResultReader {
 public:
  ResultReader(const campaign::RunResult& result, const Planner& planner, Record& record)
      : result_(result), planner_(planner), record_(record) {}

  void read() {
    record_.roles = roles_in_use(record_.job.base);
    record_.node_names = record_.job.base.system.node_names;
    const bool is_excused = result_.beyond_promise && result_.verdict.verdict == report::RunVerdict::kInvalid;
    record_.verdict = verdict::judge_answers(result_.verdict, is_excused);
    record_.was_stopped = has_only_ended_early();
    if (!record_.is_decided() || !result_.verdict.vacuous.empty()) record_.says = why_no_proof(result_);
    const report::PhaseSpan* load = report::load_phase(result_.info);
    if (load != nullptr) {
      start_ = load->from;
      record_.load = load->to - load->from;
      if (!record_.job.trials.empty()) read_played();
    }
    record_.had_leader = !result_.info.leaders.empty();
    record_.was_starved = result_.driver && result_.driver->wake.p99 > kLatenessMax;
    record_.restarts = restarts_of(result_.history, record_.job.base.nodes);
    for (const report::ComponentInfo& each : result_.info.components)
      record_.dependencies[each.name] = each.connects_to;
    read_shapes();
    if (!is_excused) record_.symptoms = find_symptoms(result_, record_, start_);
    if (record_.job.explores) read_doubts();
    // A recheck looks for the points that have replaced one of its plan.
    if (!record_.job.explores && planner_.rechecks().empty()) return;
    // Ignored: without the list, the run only reveals no points.
    auto calls = campaign::read_file_calls(result_.directory);
    read_sightings(calls.ok() ? *std::move(calls) : std::vector<env::FileCallCount>());
  }

 private:
  /// After one interrupt, a run still heals, waits for the recovery and reads its data back.
  [[nodiscard]] bool has_only_ended_early() const {
    report::VerdictRecord rest = result_.verdict;
    const auto interrupts =
        std::erase_if(rest.vacuous, [](const VacuousReason& reason) { return reason.code == "interrupted"; });
    return interrupts == 1 &&
           verdict::judge_answers(rest, /*is_excused=*/false) == report::RunVerdict::kValid;
  }

  /// The latest that had begun. Null: none had.
  [[nodiscard]] Played* played_at(Duration at) const {
    const auto later = std::ranges::upper_bound(record_.played, at, {}, &Played::began);
    return later == record_.played.begin() ? nullptr : &*std::prev(later);
  }

  void read_played() {
    const std::vector<Trial>& trials = record_.job.trials;
    const std::vector<RoundSpan>& rounds = result_.info.rounds;
    for (std::size_t round = 0, number = 0; round < rounds.size(); ++number) {
      const std::size_t end = round + rounds_of(trials[number % trials.size()].events);
      if (end == round) continue;
      Played played{number % trials.size(), rounds[round].began - start_,
                    end < rounds.size() ? rounds[end].began - start_ : record_.load, Duration(),
                    end <= rounds.size() && rounds[end - 1].recovered && !record_.was_stopped};
      for (; round < std::min(end, rounds.size()); ++round) {
        const Duration over = rounds[round].recovered.value_or(start_ + record_.load);
        played.recovery = std::max(played.recovery, over - rounds[round].healed.value_or(over));
      }
      record_.played.push_back(std::move(played));
    }
    for (const report::FaultRecord& fault : report::faults_of(result_.history)) {
      Played* played = played_at(fault.asked - start_);
      if (played == nullptr || !fault.event || fault.came_back) continue;
      std::size_t event = *fault.event;
      for (std::size_t i = 0; i < played->trial; ++i) event -= trials[i].events.size();
      const Value::Map call = fault.call.as_map() != nullptr ? *fault.call.as_map() : Value::Map();
      played->faults.push_back({event, fault.asked - start_, fault.that_node, had_effect(fault),
                                JsonFields::member<std::vector<std::string>>(call, "before")});
    }
  }

  void read_doubts() {
    // A single trial shows which faults the system never promised to survive.
    if (result_.beyond_promise && record_.job.trials.size() == 1) return;
    const bool has_reason = !record_.is_decided() && !record_.was_stopped;
    for (const report::RoundResult& round : result_.verdict.rounds) {
      Played* played = played_at(round.began - start_);
      if (played == nullptr || round.outcome == report::RoundOutcome::kPassed ||
          record_.may_have_failed(*played))
        continue;
      const auto struck_in_round = [&](const Injected& fault) {
        return fault.had_effect && start_ + fault.at >= round.began && start_ + fault.at <= round.healed;
      };
      // Any reason against a run makes its last round inconclusive, also one that concerns no trial.
      const bool is_last = &round == &result_.verdict.rounds.back();
      const bool is_unclear = has_reason || !round.recovered_in ||
                              (!is_last && std::ranges::any_of(played->faults, struck_in_round));
      if (is_unclear && std::ranges::any_of(played->faults, &Injected::had_effect))
        played->doubt = is_last && has_reason ? record_.says : round.why;
    }
    // The final reads would have checked all of its trials.
    record_.was_cut_off = campaign::interrupted() && has_reason && record_.had_effect();
    if (record_.was_cut_off) record_.says = "their run was interrupted before it had checked them";
  }

  [[nodiscard]] bool had_effect(const report::FaultRecord& fault) const {
    const auto voids_it = [&](const VacuousReason& reason) {
      return fault.traits().loses_unsynced &&
             (reason.code == "no-data-files" || reason.code == "unsynced-writes-kept");
    };
    return report::had_effect(fault, start_ + record_.load) &&
           std::ranges::none_of(result_.verdict.vacuous, voids_it);
  }

  void read_shapes() {
    std::vector<campaign::LogLine> lines =
        campaign::read_log_lines(env::RunFolders{result_.directory, ""}.logs(), result_.info.node_names);
    campaign::rank_log_lines(lines, result_.history);
    std::set<std::uint64_t> seen;
    for (const campaign::LogLine& line : lines) {
      const OddLine odd{line.quote, hash_of_shape(line.shape),
                        line.at ? std::min(*line.at - start_, record_.load) : record_.load};
      if (planner_.experience().is_usual(odd.shape) || seen.size() == kShapesMax) continue;
      if (seen.insert(odd.shape).second && record_.failed() && record_.odd_lines.size() < kOddLinesMax)
        record_.odd_lines.push_back(odd);
    }
    if (record_.verdict == report::RunVerdict::kValid) record_.shapes.assign(seen.begin(), seen.end());
  }

  void mask_names(std::vector<env::FileCallCount>& calls) const {
    NameMask mask = planner_.catalogue().mask();
    for (bool grows = true; std::exchange(grows, false);) {
      for (const env::FileCallCount& count : calls)
        grows = (!count.point.is_send() && mask.learn(count.point.file)) || grows;
    }
    for (env::FileCallCount& count : calls) {
      if (!count.point.is_send()) count.point = mask.apply(count.point);
    }
  }

  /// A send is named by the role of its peer.
  Point point_of(const env::FileCallCount& count) {
    Point point{component_of(count.node, record_.roles), count.point};
    const NodeId peer = count.point.is_send() ? parse_node_name(count.point.file) : kNoNode;
    if (count.point.is_send()) point.call.call = kSendCall;
    if (peer == kNoNode) return point;
    point.call.file = record_.roles.empty() ? std::string(kToPeers) : component_of(peer, record_.roles);
    if (record_.roles.empty() || count.point.call != kSendCall) return point;
    std::vector<std::string>& known = record_.dependencies[point.component];
    if (std::ranges::count(known, point.call.file) == 0) known.push_back(point.call.file);
    return point;
  }

  void read_sightings(std::vector<env::FileCallCount> calls) {
    mask_names(calls);
    for (const report::LeaderInterval& leader : result_.info.leaders) {
      if (leader.from > start_ && !leader.resumed)
        calls.push_back({leader.from - start_, leader.node, {std::string(kElectionCall), "", ""}, 1});
    }
    std::map<std::tuple<Point, std::size_t, std::size_t, bool>, Sighting> found;
    for (const env::FileCallCount& count : calls) {
      const Played* played = played_at(count.at);
      Sighting sighting{played == nullptr ? 0 : static_cast<std::size_t>(played - record_.played.data()),
                        0,
                        point_of(count),
                        {}};
      for (std::size_t i = 0; played != nullptr && i < played->faults.size(); ++i) {
        const Injected& fault = played->faults[i];
        if (fault.at >= count.at) break;
        ++sighting.after;
        sighting.delay = count.at - fault.at;
        const std::string& target = record_.trial_of(*played).events[fault.event].request.target;
        sighting.at_that_node = count.node == fault.node && target != "all" && target != "majority";
      }
      // What happens all the time needs no way to it.
      if (count.at > record_.load || (sighting.after > 0 && planner_.catalogue().is_common(sighting.point)))
        continue;
      const auto key = std::tuple(sighting.point, sighting.played, sighting.after, sighting.at_that_node);
      if (found.size() < kSightingsMax || found.contains(key))
        found.try_emplace(key, sighting).first->second.calls += count.count;
    }
    for (auto& [key, sighting] : found) record_.sightings.push_back(std::move(sighting));
  }

  const campaign::RunResult& result_;
  const Planner& planner_;
  Record& record_;
  Duration start_;  ///< of the load, on the history's clock
};

}  // namespace

void read_result(const campaign::RunResult& result, const Planner& planner, Record& record) {
  ResultReader(result, planner, record).read();
}

Record run_job(const Job& job, campaign::CampaignOptions run, const std::filesystem::path& folder,
               const Planner& planner, std::atomic<std::uint64_t>& faults) {
  const MonotonicTime began = os::monotonic_now();
  run.plan = job.plan();
  run.plan.seed = job.number;
  Record record;
  record.job = job;
  RunWatcher watcher(faults);
  const Result<campaign::RunResult> result = campaign::run_campaign(std::move(run), watcher);
  if (result.ok()) {
    read_result(*result, planner, record);
  } else {
    record.says = result.error().message;
    record.was_cut_off = watcher.has_history();
  }
  const bool crashed = std::ranges::count(record.symptoms, Symptom::Kind::kCrash, &Symptom::kind) > 0;
  if (job.tries_long_values() && record.verdict != report::RunVerdict::kValid && !crashed) {
    // Most likely a column or the client holds only numbers, which is no bug.
    record.verdict = report::RunVerdict::kUnknown;
    record.symptoms.clear();
    record.says =
        fmt::format("the system or its client does not keep values of {} bytes, so other runs use short ones",
                    job.base.workload.value_size);
  }
  if (!watcher.folder.empty()) {
    record.run =
        std::filesystem::absolute(watcher.folder).lexically_relative(std::filesystem::absolute(folder));
    record.bytes = bytes_on_disk(watcher.folder);
  }
  record.ended = os::now().wall;
  record.took = os::monotonic_now() - began;
  return record;
}

}  // namespace ordeal::search
