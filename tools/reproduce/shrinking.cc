#include "tools/reproduce/shrinking.h"

#include "common/user_text.h"
#include "controller/campaign/interrupt.h"
#include "controller/campaign/plan_file.h"
#include "controller/plan/expectations.h"
#include "controller/store/document.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "os/files.h"
#include "tools/reproduce/replays.h"
#include "tools/search/folder.h"
#include "tools/search/wording.h"
#include "tools/search/worker.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::reproduce {

static void json_fields(JsonFields& json, ShrinkResult& result) {
  json.field("sentence", result.sentence);
  json.field("faults", result.faults);
  json.field("repeat", result.repeat);
  json.field("failed", result.failed);
  json.field("runs", result.runs);
  json.field("control_failed", result.control_failed);
  json.field("control_runs", result.control_runs);
  json.field("example", result.example);
  json.field("finished", result.is_finished);
  json.field("steps", result.steps);
}

namespace {

constexpr const char* kResultFile = "result.json";
constexpr std::uint32_t kTriesMax = 3;
constexpr std::uint64_t kKeptBytesMax = std::uint64_t{1} << 30U;

/// Of a replay that has repeated the failure, or else of the first that has a run left to try.
std::optional<search::Shrunk> state_of(const std::vector<search::Record>& replays,
                                       const search::Planner& planner, std::uint32_t runs) {
  const search::Evidence evidence(planner.records(), planner.catalogue(), planner.experience());
  std::optional<search::Shrunk> open;
  // A failure that needs luck gets longer runs, once the short ones have all passed.
  for (const std::int64_t lengths : {2, 8}) {
    for (const search::Record& replay : replays) {
      search::Shrunk shrunk = search::shrink({&replay, &replay.symptoms.front()}, evidence, {lengths, runs});
      if (shrunk.has_repeated) return shrunk;
      if (shrunk.next && !open) open = std::move(shrunk);
    }
  }
  return open;
}

std::string job_words(const search::Job& job) {
  constexpr std::size_t kNamedMax = 3;
  const search::Events& events = job.trials.front().events;
  std::vector<std::string> steps(events.size());
  std::ranges::transform(events, steps.begin(),
                         [](const FaultEvent& event) { return search::step_of(event); });
  if (events.empty() || events.size() > kNamedMax)
    steps = {events.empty() ? "no fault" : plural(events.size(), "fault")};
  return fmt::format("{}{}", fmt::join(steps, ", "),
                     job.times > 1 ? fmt::format(", {} times", job.times) : "");
}

Result<ShrinkResult> publish(const search::Shrunk& shrunk, const std::string& name,
                             const std::filesystem::path& folder, const env::Secrets& secrets) {
  const search::Cause cause(shrunk.events(), shrunk.example);
  const ShrinkResult result{search::title_of(cause, shrunk.is_confirmed()),
                            shrunk.events().size(),
                            shrunk.job.times,
                            shrunk.repeats.failed,
                            shrunk.repeats.runs,
                            shrunk.control.failed,
                            shrunk.control.runs,
                            std::filesystem::path(shrunk.example.record->run).filename(),
                            !shrunk.next,
                            search::steps_of(cause)};
  Plan plan = shrunk.job.plan();
  plan.name = name;
  plan.expect_faults = faults_expected(plan) / plan.rounds_repeat;
  Status status = campaign::write_settings(folder / report::file_names::kPlanGiven,
                                           campaign::print_plan_in(folder, plan), secrets);
  if (status.ok())
    status = os::replace_file(folder / kResultFile, report::print_document(JsonFields::write(result)));
  return status.ok() ? Result<ShrinkResult>(result) : status.error();
}

}  // namespace

std::string ShrinkResult::rate_text() const {
  std::string rate = runs == 0 ? "has failed, but its rate is not measured yet"
                               : fmt::format("fails in {} of {}", failed, plural(runs, "run"));
  if (control_runs == 0) return rate;
  return fmt::format("{}. Without its last fault, it fails in {} of {}", rate, control_failed, control_runs);
}

std::filesystem::path ShrinkResult::example_in(const std::filesystem::path& run) const {
  return run / kShrunkFolder / "kept/search" / std::filesystem::path(example).filename();
}

std::optional<ShrinkResult> read_shrink_result(const std::filesystem::path& run) {
  const Result<std::string> text = os::read_file(run / kShrunkFolder / kResultFile);
  const auto result = text.ok() ? report::parse_document_as<ShrinkResult>(*text, kResultFile) : text.error();
  return result.ok() ? std::optional(*result) : std::nullopt;
}

Result<std::optional<ShrinkResult>> shrink_run(const FailedRun& run, campaign::CampaignOptions loaded,
                                               const ShrinkOptions& options) {
  const MonotonicTime end = os::monotonic_now() + options.length;
  const Result<search::Folder> folder = search::Folder::open(
      run.directory / kShrunkFolder, loaded.plan.system.folder, loaded.system->secrets());
  if (!folder.ok()) return folder.error();
  loaded.plan.name = "search";
  loaded.plan.stop_at_violation = true;
  loaded.plan.seed.reset();
  loaded.store = folder->kept();
  loaded.is_brief = true;
  search::Planner planner({}, {});
  const std::vector<search::Record> replays = replays_of(run, loaded.plan, planner);
  if (replays.empty())
    return invalid_argument("the run failed before its load began, so it has no faults to remove");
  Result<std::vector<search::Record>> earlier = folder->read_records();
  if (!earlier.ok()) return earlier.error();
  planner.add(*std::move(earlier));
  std::uint32_t undecided = 0;
  for (std::optional<ShrinkResult> result;;) {
    folder->remove_unrecorded(planner.records());
    folder->prune(planner.records(), {}, {}, kKeptBytesMax);
    std::optional<search::Shrunk> state = state_of(replays, planner, options.runs);
    if (state && state->has_repeated) {
      const Result<ShrinkResult> published =
          publish(*state, run.plan.name, folder->path(), loaded.system->secrets());
      if (!published.ok()) return published.error();
      result = *published;
    }
    if (!state || !state->next || campaign::interrupted() || os::monotonic_now() >= end) return result;
    search::Job job = *std::move(state->next);
    for (const search::Record& each : planner.records()) job.number = std::max(job.number, each.job.number);
    options.note(fmt::format("run {}: {}", ++job.number, job_words(job)));
    std::atomic<std::uint64_t> faults;
    search::Record record = search::run_job(job, loaded, folder->path(), planner, faults);
    if (campaign::interrupted() && !record.failed()) continue;
    if (record.load == Duration())
      return Error{ErrorCode::kUnavailable, fmt::format("the load did not begin: {}", record.says)};
    options.note(fmt::format("  {} after {:.0f} s{}{}", report::to_text(record.verdict),
                             record.took.seconds(), record.verdict == report::RunVerdict::kValid ? "" : ": ",
                             record.failed() && !record.symptoms.empty() ? record.symptoms.back().name
                             : record.is_decided()                       ? ""
                                                                         : record.says));
    // The shrinker would take such a run for one that passed.
    undecided = record.is_decided() ? 0 : undecided + 1;
    if (undecided % kTriesMax != 0) continue;
    if (Status written = folder->write_record(record); !written.ok()) return written.error();
    planner.add({std::move(record)});
  }
}

}  // namespace ordeal::reproduce
