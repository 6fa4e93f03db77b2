#include "controller/campaign/campaign.h"

#include "checkers/driver/driver.h"
#include "controller/campaign/live_finding.h"
#include "controller/campaign/recorder.h"
#include "controller/campaign/stored_run.h"
#include "controller/cli/exit_code.h"
#include "controller/cli/progress_line.h"
#include "controller/cli/verdict_text.h"
#include "controller/env/beside.h"
#include "controller/env/doctor.h"
#include "controller/env/driver/driver.h"
#include "controller/env/namespaces.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/promise.h"
#include "controller/report/report.h"
#include "controller/report/sides.h"
#include "controller/run/parts.h"
#include "controller/run/replica_log.h"
#include "controller/store/dead_runs.h"
#include "controller/store/live.h"
#include "controller/store/machine.h"
#include "controller/systems/builtin/ordeal_system.h"
#include "controller/systems/external/prepare.h"
#include "controller/systems/external/system_folder.h"
#include "controller/systems/holders.h"
#include "os/clocks.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <memory>
#include <optional>

namespace ordeal::cli {
namespace {

/// With the run, so that it can be repeated when the folder has changed.
constexpr const char* kSystemCopy = "system";

/// Says on standard error what went wrong.
int failed(const Error& error) {
  fmt::print(stderr, "ordeal run: {}\n", error.message);
  if (error.code == ErrorCode::kUnavailable && env::interrupts() > 0) return kExitUnknown;
  return error.code == ErrorCode::kInvalidArgument ? kExitArguments : kExitInternal;
}

std::vector<std::string> repeat_command(const CampaignOptions& options, const std::filesystem::path& run) {
  std::vector<std::string> command = {"ordeal", "run",
                                      "--plan", run / report::file_names::kPlanExecuted,
                                      "--seed", std::to_string(options.seed)};
  const std::string place(options.place->name);
  if (!options.attach.empty())
    command.insert(command.end(), {"--attach", place + options.place->separator + options.attach});
  else if (place != env::places().front().name)
    command.insert(command.end(), {"--env", place});
  command.insert(command.end(), options.place->flags.begin(), options.place->flags.end());
  return command;
}

report::RunInfo describe(const CampaignOptions& options, const std::filesystem::path& run) {
  report::RunInfo info;
  info.name = options.plan.name;
  info.seed = options.seed;
  info.started = os::now().wall;
  info.command = options.argv;
  info.repeat = repeat_command(options, run);
  info.environment = options.place->name;
  info.protocol = options.system ? options.system->name : options.plan.protocol;
  info.workload = options.plan.workload.name;
  info.nodes = options.plan.nodes;
  info.plants = options.plan.plants;
  info.versions = report::build_versions();
  if (options.system && options.attach.empty() && !options.place->remote) {
    const std::string version = env::version_of(*options.system, options.plan.system);
    if (!version.empty()) info.versions[options.system->name] = version;
  }
  info.machine = report::describe_machine();
  if (const Result<double> rate = env::measure_sync_rate(run); rate.ok())
    info.machine.fdatasync_per_second = *rate;
  return info;
}

void print_header(const CampaignOptions& options, const report::RunInfo& info,
                  const std::filesystem::path& run) {
  const Plan& plan = options.plan;
  fmt::print("seed {}  plan {}  {} nodes {}  {} {}, {} clients, {}  {:.0f}s\n", options.seed, plan.name,
             plan.nodes, info.protocol, plan.workload.name, plan.load.open ? "open loop" : "closed loop",
             plan.load.concurrency,
             plan.load.rate == 0 ? std::string("no rate limit") : fmt::format("{}/s", plan.load.rate),
             plan.time_limit.seconds());
  fmt::print(
      "machine: {} cores, {} GiB, {}, fdatasync {}/s\n", info.machine.cores, info.machine.memory_bytes >> 30,
      info.machine.kernel,
      info.machine.fdatasync_per_second ? fmt::format("{:.0f}", *info.machine.fdatasync_per_second) : "?");
  if (!plan.plants.empty()) fmt::print("PLANTED BUGS ARE ON: {}\n", fmt::join(plan.plants, ", "));
  fmt::print("store: {}\n", run.string());
  std::fflush(stdout);
}

/// How late this program was itself: what is late here is late in every latency that the report shows.
void print_lateness(const env::RunReport& driven) {
  const auto text = [](const env::Lateness& late) {
    return fmt::format("p50 {:.1f}, p99 {:.1f}, max {:.1f} ms", late.p50.seconds() * 1e3,
                       late.p99.seconds() * 1e3, late.max.seconds() * 1e3);
  };
  if (driven.wake.count > 0) fmt::print("controller's own lateness: {}\n", text(driven.wake));
  if (driven.invoke.count > 0) fmt::print("invocations after their planned start: {}\n", text(driven.invoke));
}

/// The end of a run, in the terminal.
void print_result(const report::ReportInput& input, const report::VerdictRecord& verdict,
                  const env::RunReport& driven, const std::filesystem::path& run) {
  fmt::print("{}", headline_text(verdict.headline));
  for (const Finding& finding : input.findings) fmt::print("{}", finding_text(finding));
  const auto& operations = verdict.operations;
  fmt::print("operations: {} ({} ok, {} fail, {} info)\n", operations.invoked, operations.ok, operations.fail,
             operations.info + operations.open);
  const report::FaultCounts& faults = verdict.faults;
  const std::string declined =
      faults.declined == 0 ? "" : fmt::format(" {} declined by the cluster,", faults.declined);
  fmt::print("faults: {} asked for, {} verified in force,{} {} verified healed; final heal {}\n",
             faults.asked, faults.verified, declined, faults.healed,
             verdict.healed ? "verified" : "NOT verified");
  fmt::print("{}", report::sides_text(report::count_sides(input.history, input.info.nodes)));
  print_lateness(driven);
  for (const std::string& gray : verdict.gray_failures) fmt::print("gray failure: {}\n", gray);
  for (const std::string& reason : verdict.vacuous) fmt::print("vacuous: {}\n", reason);
  fmt::print("verdict: {}\n", report::to_text(verdict.verdict));
  fmt::print("report: {}\n", (run / report::file_names::kReport).string());
  std::fflush(stdout);
}

class Campaign {
 public:
  Campaign(const CampaignOptions& options, report::RunDirectory run)
      : options_(options), run_(std::move(run)) {}

  int execute() {
    info_ = describe(options_, run_.path());
    if (Status status = write_beginning(); !status.ok()) return failed(status.error());
    print_header(options_, info_, run_.path());
    if (Status status = drive(); !status.ok()) return failed(status.error());
    return judge();
  }

 private:
  Status write_beginning() {
    Plan plan = options_.plan;
    if (!plan.system.folder.empty()) plan.system.folder = kSystemCopy;  // from where the plan is
    const std::string executed = print_plan(plan);
    Status status = run_.write_plan_given(options_.plan_given.empty() ? executed : options_.plan_given);
    if (status.ok()) status = run_.write_plan_executed(executed);
    if (status.ok()) status = run_.write_run_info(info_);
    return status;
  }

  /// Cluster up, load and faults, cluster down.
  Status drive() {
    const std::filesystem::path logs = run_.path() / "nodes";
    std::error_code error;
    std::filesystem::create_directories(logs, error);
    if (error)
      return Error{ErrorCode::kPermissionDenied,
                   fmt::format("cannot make {}: {}", logs.string(), error.message())};
    Plan plan = options_.plan;
    // Absolute: programs of other makers work in folders of their own.
    const std::filesystem::path here = std::filesystem::absolute(run_.path());
    const env::ForeignPlaces places{here / kSystemCopy, here / logs.filename(), here / "data",
                                    options_.programs};
    env::ClusterOptions cluster_options;
    if (options_.system) {
      if (Status copied = env::copy_system_folder(options_.plan.system.folder, places.folder); !copied.ok())
        return copied;
      cluster_options.system = env::foreign_system(*options_.system, options_.plan.system, places);
    } else {
      cluster_options.system = env::ordeal_system({.protocol = options_.plan.protocol,
                                                   .flags = options_.plan.node_flags,
                                                   .plants = options_.plan.plants,
                                                   .programs = options_.programs});
    }
    cluster_options.nodes = options_.plan.nodes;
    cluster_options.plan = &options_.plan;
    cluster_options.attach = options_.attach;
    cluster_options.programs = options_.programs;
    cluster_options.preloads = env::strikes_programs(options_.plan);
    cluster_options.log_directory = logs;
    cluster_options.data_directory =
        options_.system ? std::filesystem::path(places.data) : run_.path() / "data";
    env::ask_for_holders(plan, cluster_options);
    auto cluster = options_.place->start(std::move(cluster_options));
    if (!cluster.ok()) return cluster.error();
    // A cluster that runs already may hold what an earlier run wrote.
    if (!options_.attach.empty())
      plan.system.key_prefix = fmt::format("{}-", os::now().wall.ns() / 1'000'000);
    const Result<ClientHosting> hosting = prepare_load(plan, places, **cluster);
    if (!hosting.ok()) return hosting.error();
    auto workload = make_workload(plan);
    if (!workload.ok()) return workload.error();
    auto writer = run_.open_history();
    if (!writer.ok()) return writer.error();

    const MonotonicTime start = os::monotonic_now();
    RunLoop loop(plan, options_.seed, *std::move(workload), &make_client, start, *hosting);
    recorder_.emplace(*std::move(writer), run_.path(), start);
    watch(loop, **cluster);
    end_ = os::monotonic_now();
    summary_ = loop.summary();
    if (options_.system) env::keep_logs(*options_.system, plan.system, places, **cluster);
    for (const std::string& left : (*cluster)->stop()) fmt::print(stderr, "note: {}\n", left);
    report::remove_live(run_.path());
    checkers_ = make_checkers(loop.workload(), plan);
    add_replica_checker(summary_.replicas, checkers_);
    checkers_.push_back(make_recovery_checker(options_.plan));
    if (recorder_->failure()) return *recorder_->failure();
    return {};
  }

  /// Sets the system up and starts the clients.
  Result<ClientHosting> prepare_load(Plan& plan, const env::ForeignPlaces& places, env::Cluster& cluster) {
    env::ClientPrograms::Options programs;
    if (options_.system) {
      const auto contact = [&](std::uint32_t clients) {
        return env::foreign_contact(*options_.system, plan.system, places, cluster, clients);
      };
      if (Status ready = prepare_system(contact(0), plan, cluster); !ready.ok()) return ready.error();
      // Holders bring their own programs. Then ours only ask whether the cluster serves.
      contact_ = contact(cluster.clients().empty() ? client_programs_at_start(plan) : plan.nodes);
      programs = env::client_program_options(*options_.system, plan.system, places, cluster);
    }
    if (env::strikes_programs(plan)) {
      if (Status tracked = env::begin_tracking_writes(cluster); !tracked.ok()) return tracked.error();
    }
    Result<ClientHosting> hosting = env::start_holders(plan, programs, cluster);
    if (hosting.ok()) fmt::print("{}", env::describe_holders(plan, *hosting));
    std::fflush(stdout);
    return hosting;
  }

  /// The plan becomes what the client program can do.
  Status prepare_system(const env::ContactFactory& contact, Plan& plan, env::Cluster& cluster) const {
    fmt::print("setting up {}\n", options_.system->name);
    std::fflush(stdout);
    std::vector<std::string> notes;
    Status fits = env::set_up_system(contact);
    if (fits.ok()) fits = env::fit_to_client(contact, plan, notes);
    for (const env::Cluster::Death& death : cluster.deaths())
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("{} does not run on {}: {}", options_.system->name, node_name(death.node),
                               death.reason)};
    for (const std::string& note : notes) fmt::print("note: {}\n", note);
    std::fflush(stdout);
    return fits;
  }

  void watch(RunLoop& loop, env::Cluster& cluster) {
    ProgressLine line(stderr, options_.plan.time_limit);
    env::DriverHooks hooks;
    hooks.on_history = [&](std::span<const Op> operations) { recorder_->append(operations); };
    hooks.on_observation = [&](const NodeObservation& observation) {
      recorder_->observe(observation, os::monotonic_now());
    };
    hooks.on_progress = [&](const RunProgress& progress) {
      const MonotonicTime now = os::monotonic_now();
      line.show(progress, now);
      recorder_->progress(progress, now);
    };
    hooks.on_note = [&](const std::string& note) { line.note(note); };
    // A history that cannot be written is like an operator who asks to end: heal, and stop.
    hooks.interrupted = [&] { return env::interrupts() + (recorder_->failure() ? 1U : 0U); };
    hooks.make_contact = contact_;
    driven_ = env::drive(loop, cluster, hooks);
  }

  int judge() {
    fmt::print("checking {} events\n", recorder_->events());
    std::fflush(stdout);
    report::ReportInput input;
    input.plan_text = print_plan(options_.plan);
    CheckLimits limits;
    limits.seconds = options_.check_seconds;
    limits.stop = [] { return env::interrupts() > 1; };
    Result<HistoryTable> history = recorder_->read_history();
    if (!history.ok()) return failed(history.error());
    input.history = *std::move(history);
    input.findings = check_history(input.history, checkers_, limits);
    const Status agreed = check_agreement(summary_, input.findings);
    if (auto live = live_finding(summary_, input.findings)) input.findings.push_back(*std::move(live));
    worst_first(input.findings);
    if (const auto reason = why_beyond_promise(options_.plan, input.findings)) {
      input.beyond_promise = true;
      note_beyond_promise(*reason, input.findings);
    }
    input.summary = summary_;
    // A run that shows what is wrong proves something, though it could not do all that its plan expects.
    if (report::judge(input.findings, {}) == report::RunVerdict::kInvalid) input.summary.vacuous.clear();
    info_.ended = os::now().wall;
    info_.leaders = recorder_->leaders(end_);
    info_.health = recorder_->health();
    info_.phases = recorder_->phases(end_);
    for (report::PhaseSpan& phase : info_.phases) {
      if (summary_.stopped_at_violation && phase.name == to_text(RunPhase::kLoad)) phase.name = kLoadCutShort;
    }
    input.info = info_;
    for (const report::RunFile& file : report::list_files(run_.path())) input.files.push_back(file.path);

    const report::VerdictRecord verdict = report::make_verdict(input);
    Status status = run_.write_run_info(info_);
    if (status.ok()) status = run_.write_verdict(verdict);
    const Result<std::string> html = report::render_report(input);
    if (!html.ok()) return failed(html.error());
    if (status.ok()) status = run_.write_report(*html);
    if (!status.ok()) return failed(status.error());
    print_result(input, verdict, driven_, run_.path());
    if (options_.on_verdict)
      options_.on_verdict(verdict, (run_.path() / report::file_names::kReport).string());
    return agreed.ok() ? verdict.exit_code : failed(agreed.error());
  }

  const CampaignOptions& options_;
  report::RunDirectory run_;
  report::RunInfo info_;
  std::optional<Recorder> recorder_;
  env::RunReport driven_;
  RunSummary summary_;
  MonotonicTime end_;
  std::vector<std::unique_ptr<Checker>> checkers_;
  env::ContactFactory contact_;  ///< none: our own nodes
};

}  // namespace

int run_campaign(const CampaignOptions& options) {
  const std::vector<report::SweptRun> swept = report::sweep_dead_runs(options.store, os::now().wall);
  if (!swept.empty()) fmt::print("{}\n", report::to_text(swept));
  auto run = report::Store(options.store).create(options.plan.name, os::now().wall);
  if (!run.ok()) return failed(run.error());
  return Campaign(options, *std::move(run)).execute();
}

}  // namespace ordeal::cli
