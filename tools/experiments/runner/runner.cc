#include "tools/experiments/runner/runner.h"

#include "controller/campaign/interrupt.h"
#include "controller/plan/system_kind.h"
#include "controller/store/machine.h"
#include "controller/timeline/faults.h"
#include "controller/timeline/wording.h"
#include "os/clocks.h"
#include "tools/experiments/answer_samples.h"
#include "tools/experiments/runner/program_run.h"
#include "tools/experiments/words.h"

#include <fmt/format.h>

#include <algorithm>
#include <mutex>
#include <set>
#include <system_error>
#include <thread>

namespace ordeal::experiments {
namespace {

constexpr std::size_t kGoodputParts = 40;
constexpr std::size_t kFaultBandsMax = 50;
constexpr double kClusterStartSeconds = 3.5;  ///< of a real run, beside its load
constexpr double kSimulatedSpeedup = 150;

const std::string& machine_words() {
  static const std::string words = [] {
    const report::MachineInfo machine = report::describe_machine();
    return fmt::format("{} cores, {}, {}", machine.cores, report::bytes_words(machine.memory_bytes),
                       machine.distribution);
  }();
  return words;
}

/// A plan that expects no operations asks what happens in an outage. Replacing the runs in which nobody was
/// served would leave only the good ones. A verdict still needs answers.
bool is_a_measured_outage(const Variant& plan, const VacuousReason& reason) {
  const auto of_verdict = [](const Measure& measure) { return measure.kind->source == Source::kVerdict; };
  if (plan.plan.expect_operations > 0 || std::ranges::any_of(plan.measures, of_verdict)) return false;
  return reason.code == VacuousReason::kFinalReadsUnanswered || reason.code == VacuousReason::kNeverOk;
}

/// Destroyed data can crash a checker, or leave nothing to read.
bool may_hide_violation(const report::VerdictRecord& verdict) {
  return verdict.verdict == report::RunVerdict::kUnknown ||
         std::ranges::any_of(verdict.vacuous, [](const VacuousReason& reason) {
           return reason.code == VacuousReason::kFinalReadsUnanswered || reason.code == "keys-unread";
         });
}

RunRecord record_of(const Variant& plan, const campaign::RunResult& result,
                    std::span<const NodeSample> samples) {
  RunRecord record;
  const RunMeter meter(plan.plan, result.info, result.verdict, result.history, samples);
  for (const VacuousReason& reason : result.verdict.vacuous) {
    if (record.vacuous.empty() && !is_a_measured_outage(plan, reason)) record.vacuous = reason.text;
  }
  for (const Measure& measure : plan.measures) {
    const Result<double> value = meter.take(measure);
    if (value.ok()) {
      record.values[measure.key()] = *value;
    } else if (record.vacuous.empty()) {
      record.vacuous = fmt::format("'{}' has no value, because {}", measure.key(), value.error().message);
    }
  }
  record.suspect = !record.vacuous.empty() && may_hide_violation(result.verdict);
  record.headline = result.verdict.headline.text;
  if (!result.directory.empty())
    record.directory = result.directory.parent_path().filename() / result.directory.filename();
  record.machine = machine_words();
  record.started = report::to_iso_text(result.info.started);
  record.goodput = meter.goodput_over_time(kGoodputParts);
  for (const report::FaultRecord& fault : report::faults_of(result.history)) {
    if (!fault.began || record.faults.size() == kFaultBandsMax) continue;
    record.faults.push_back({(fault.began->latest - meter.load_start()).seconds(),
                             (fault.to(result.verdict.length) - meter.load_start()).seconds(), fault.kind});
  }
  return record;
}

Result<campaign::RunResult> run_own_nodes(const campaign::CampaignOptions& options,
                                          std::vector<NodeSample>& samples) {
  Result<ProgramResult> result = run_program(options, /*checks_determinism=*/options.seed() == 1);
  if (!result.ok()) return result.error();
  // To replace such a run with another seed would hide the bug.
  if (!result->broken.empty()) return invalid_argument(result->broken);
  samples = std::move(result->samples);
  return std::move(result->run);
}

/// The calling thread is one of the `count`.
void on_threads(std::size_t count, const std::function<void()>& work) {
  std::vector<std::thread> others;
  try {
    while (others.size() + 1 < count) others.emplace_back(work);
  } catch (const std::system_error&) {
    // Ignored: the threads that did start do all the work.
  }
  work();
  for (std::thread& other : others) other.join();
}

}  // namespace

Runner::Runner(const Experiment& experiment, const ResultFolder& folder, RunnerOptions options)
    : experiment_(experiment),
      folder_(folder),
      options_(std::move(options)),
      environment_(options_.place == nullptr ? kSimulator : options_.place->name),
      records_(folder.read_records(environment_, &damaged_)) {}

std::vector<RunKey> Runner::missing() const {
  return missing_runs(experiment_, options_.rounds, options_.shard, records_);
}

std::uint32_t Runner::threads() const {
  if (options_.place != nullptr) return 1;
  return options_.jobs > 0 ? options_.jobs : std::max(1U, std::thread::hardware_concurrency());
}

double Runner::estimate_seconds(const std::vector<RunKey>& runs) const {
  double sum = 0;
  for (const RunKey& run : runs) {
    const double load = experiment_.plans[run.plan].plan.time_limit.seconds();
    sum += options_.place == nullptr ? load / kSimulatedSpeedup : load + kClusterStartSeconds;
  }
  return sum / threads();
}

Status Runner::prepare() {
  prepared_.clear();
  std::set<std::string> programs;
  for (std::size_t plan = 0; plan < experiment_.plans.size(); ++plan) {
    campaign::CampaignOptions& options = prepared_.emplace_back();
    options.plan = experiment_.plans[plan].plan;
    options.plan.stop_at_violation = false;  // Measures need the whole load.
    options.plan_given = experiment_.plans[plan].text;
    options.system = experiment_.plans[plan].system;
    options.place = options_.place;
    options.argv = options_.argv;
    // An invariant would end a simulated run at a violation that clients cannot see yet.
    options.for_real_nodes = true;
    const std::optional<MaelstromPlan>& own = options.plan.maelstrom;
    if (own && !programs.insert(own->bin).second) continue;
    if (const Status fits = own ? prepare_program(options.plan) : campaign::prepare_campaign(options);
        !fits.ok()) {
      return Error{fits.error().code,
                   fmt::format("cannot run {} in the environment {}: {}", plan_words(experiment_, plan),
                               environment_, fits.error().message)};
    }
  }
  return {};
}

Result<RunRecord> Runner::run_one(RunKey run, bool stored) const {
  campaign::CampaignOptions options = prepared_[run.plan];
  options.plan.seed = run.seed;
  options.store = stored ? folder_.store().string() : "";
  std::vector<NodeSample> samples;
  const bool is_of_own_nodes = options.plan.maelstrom.has_value();
  const Result<campaign::RunResult> result =
      is_of_own_nodes ? run_own_nodes(options, samples) : campaign::run_campaign(std::move(options));
  if (result.ok() && !is_of_own_nodes && has_own_workload(prepared_[run.plan].plan))
    samples = samples_in_answers(result->history);
  if (result.ok() && result->agreement.ok()) return record_of(experiment_.plans[run.plan], *result, samples);
  const Error& error = result.ok() ? result->agreement.error() : result.error();
  return Error{error.code,
               fmt::format("seed {} of {}: {}", run.seed, plan_words(experiment_, run.plan), error.message)};
}

Status Runner::run_batch(const std::vector<RunKey>& runs, const OnProgress& on_progress) {
  const bool real = options_.place != nullptr;
  std::mutex mutex;
  std::size_t next = 0;
  Status status;
  std::vector<RunKey> left = missing();
  on_threads(std::min<std::size_t>(threads(), runs.size()), [&] {
    std::unique_lock lock(mutex);
    while (next < runs.size() && status.ok() && !campaign::interrupted()) {
      const double speed =
          done_.empty() ? 1 : (os::monotonic_now() - began_).seconds() / estimate_seconds(done_);
      on_progress({done_.size(), left.size(), speed * estimate_seconds(left)});
      const RunKey run = runs[next++];
      lock.unlock();
      Result<RunRecord> record = run_one(run, real);
      // A signal cuts the load of a real run short, so its measures mean nothing.
      if (real && campaign::interrupted()) return;
      const Status written = record.ok() ? folder_.write_record(environment_, run, *record) : record.error();
      lock.lock();
      if (!written.ok()) {
        status = written;
        return;
      }
      records_.emplace(run, *std::move(record));
      done_.push_back(run);
      std::erase(left, run);
    }
  });
  return status;
}

Status Runner::run(const OnProgress& on_progress) {
  began_ = os::monotonic_now();
  done_.clear();
  for (std::vector<RunKey> runs = missing(); !runs.empty() && !campaign::interrupted(); runs = missing()) {
    // Real runs are dear: a vacuous one is repeated in its own round, and a hopeless plan ends the
    // experiment.
    if (options_.place != nullptr) runs.resize(1);
    if (Status status = run_batch(runs, on_progress); !status.ok()) return status;
  }
  return {};
}

Status Runner::store_examples() {
  const std::optional<Judgement> judgement =
      options_.place == nullptr ? judge(experiment_, environment_, records_) : std::nullopt;
  if (!judgement) return {};
  std::vector<RunKey> examples;
  for (std::size_t i = 0; i < judgement->trials.size(); ++i) {
    const Trial& trial = experiment_.trials[i];
    if (!experiment_.rules[trial.rule].control || judgement->trials[i].standing != Standing::kHolds)
      examples.push_back({trial.plan, judgement->trials[i].example});
  }
  if (!judgement->vacuous.empty()) examples.push_back(judgement->vacuous.front());
  for (const RunKey& run : examples) {
    if (!records_.at(run).directory.empty() || campaign::interrupted()) continue;
    Result<RunRecord> record = run_one(run, true);
    if (!record.ok()) return record.error();
    records_.at(run).directory = record->directory;
    if (Status written = folder_.write_record(environment_, run, records_.at(run)); !written.ok())
      return written;
  }
  return {};
}

}  // namespace ordeal::experiments
