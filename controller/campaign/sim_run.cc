#include "controller/campaign/sim_run.h"

#include "common/duration.h"
#include "common/quantity.h"
#include "controller/campaign/finish.h"
#include "controller/report/report.h"
#include "controller/sim/search/shrink.h"
#include "controller/sim/simulation.h"
#include "controller/sim/trace/message_log.h"
#include "controller/sim/trace/storyboard.h"
#include "controller/store/leaders.h"
#include "controller/store/machine.h"
#include "controller/store/store.h"
#include "os/clocks.h"
#include "os/files.h"

#include <sys/resource.h>

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

namespace ordeal::campaign {
namespace {

/// Tells several what it is told, and notes who led when.
class Onlookers : public sim::Spectator {
 public:
  explicit Onlookers(Observer& observer) : observer_(observer) {}

  void add(sim::Spectator& other) { others_.push_back(&other); }
  [[nodiscard]] const report::LeaderLog& leaders() const { return leaders_; }

  void sent(MonotonicTime at, Cut link, std::uint64_t message, const Bytes& payload) override {
    for (sim::Spectator* other : others_) other->sent(at, link, message, payload);
  }
  void arrived(MonotonicTime at, Cut link, std::uint64_t message) override {
    for (sim::Spectator* other : others_) other->arrived(at, link, message);
  }
  void lost(MonotonicTime at, Cut link, std::uint64_t message, std::string_view why) override {
    for (sim::Spectator* other : others_) other->lost(at, link, message, why);
  }
  void started(MonotonicTime at, NodeId node) override {
    for (sim::Spectator* other : others_) other->started(at, node);
  }
  void stopped(MonotonicTime at, NodeId node) override {
    for (sim::Spectator* other : others_) other->stopped(at, node);
    NodeObservation gone;
    gone.node = node;
    observed(at, gone);
  }
  void stepped(MonotonicTime at, NodeId node, const Standing& standing) override {
    for (sim::Spectator* other : others_) other->stepped(at, node, standing);
    // By steps and not by virtual time, which may all but stand still.
    if (++steps_ % kStepsBetweenProgress != 0) return;
    progress_.elapsed = at - MonotonicTime();
    observer_.progress(progress_);
  }
  void happened(MonotonicTime at, NodeId node, const Event& event) override {
    for (sim::Spectator* other : others_) other->happened(at, node, event);
  }
  void operation(MonotonicTime at, const Op& op) override {
    for (sim::Spectator* other : others_) other->operation(at, op);
    if (op.type == OpType::kInvoke && op.process != kNemesisProcess) ++progress_.invoked;
  }
  void observed(MonotonicTime at, const NodeObservation& seen) override {
    leaders_.observe(at - MonotonicTime(), seen);
  }

 private:
  static constexpr std::uint64_t kStepsBetweenProgress = 1024;

  Observer& observer_;
  RunProgress progress_;
  std::uint64_t steps_ = 0;
  std::vector<sim::Spectator*> others_;
  report::LeaderLog leaders_;
};

struct Watched {
  std::string diagram;
  Status logged;  ///< of messages.jsonl
};

/// A failing run also leaves its messages in the directory.
Result<Watched> watch(const Plan& plan, std::uint64_t seed, const sim::SimResult& known, sim::SimOptions how,
                      const report::RunDirectory& run, Observer& observer) {
  const sim::Excerpt excerpt = sim::excerpt_of(known);
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  ORDEAL_CHECK(protocol != nullptr);  // It has run.
  sim::Storyboard board(*protocol, plan.nodes, excerpt);
  Onlookers onlookers(observer);
  onlookers.add(board);
  std::optional<report::HistoryWriter> file;
  std::optional<sim::MessageLog> log;
  if (known.bad()) {
    auto opened = run.open_messages();
    if (!opened.ok()) return opened.error();
    file.emplace(std::move(*opened));
    log.emplace(*protocol, seed, plan.nodes, excerpt,
                [&](std::string_view lines) { return file->append(lines); });
    onlookers.add(*log);
  }
  how.spectator = &onlookers;
  auto result = sim::simulate(plan, seed, how);
  if (!result.ok()) return result.error();
  if (result->trace_hash != known.trace_hash) {
    return Error{
        ErrorCode::kInternal,
        fmt::format("seed {} behaved differently when it ran again, so the simulation is not deterministic",
                    seed)};
  }
  Watched watched;
  watched.diagram = board.draw();
  if (log) watched.logged = log->finish();
  return watched;
}

/// `input` has what only the caller knows: the info, and for a stored run the plan and the diagram.
Result<RunResult> finish_simulated(const CampaignOptions& options, report::ReportInput input,
                                   sim::SimResult simulated, const report::RunDirectory* directory) {
  const Plan& plan = options.plan;
  input.info.counts = simulated.counts_of_load;
  input.history = simulated.history;
  input.findings = simulated.findings;
  input.summary = simulated.summary;
  input.is_simulated = true;
  input.broken_invariant = sim::own_finding(simulated);
  verdict::Decision decision = decide_run(&plan, input);
  input.beyond_promise = simulated.beyond_promise.has_value();
  Result<RunResult> result =
      finish_run(std::move(input), std::move(decision),
                 {.directory = directory, .player = {&plan, &simulated, options.for_real_nodes}});
  if (result.ok()) result->simulation = std::move(simulated);
  return result;
}

Result<RunResult> store_simulated(const CampaignOptions& options, report::ReportInput input,
                                  sim::SimResult simulated, Observer& observer) {
  const Plan& plan = options.plan;
  auto run = report::Store(options.store).create(plan.name, os::now().wall);
  if (!run.ok()) return run.error();
  auto watched =
      watch(plan, options.seed(), simulated, sim::judged_by(options.for_real_nodes), *run, observer);
  if (!watched.ok()) return watched.error();
  input.diagram = std::move(watched->diagram);
  if (Status written = write_simulated_inputs(*run, options, simulated.history, input); !written.ok())
    return written.error();
  // A disk that has no room for the messages may have room for the verdict.
  Result<RunResult> result = finish_simulated(options, std::move(input), std::move(simulated), &*run);
  if (result.ok() && !watched->logged.ok()) return watched->logged.error();
  return result;
}

}  // namespace

report::RunInfo describe_simulated(const CampaignOptions& options) {
  const Plan& plan = options.plan;
  report::RunInfo info;
  info.name = plan.name;
  info.seed = options.seed();
  info.started = os::now().wall;
  info.ended = info.started;
  info.command = options.argv;
  info.environment = "sim";
  info.protocol = plan.protocol;
  info.workload = plan.workload.name;
  info.nodes = plan.nodes;
  info.plants = plan.plants;
  return info;
}

Status write_simulated_inputs(const report::RunDirectory& run, const CampaignOptions& options,
                              const History& history, report::ReportInput& input) {
  input.plan_text = print_plan(options.plan);
  describe_system(options.plan, input);
  report::RunInfo& info = input.info;
  info.repeat = {"ordeal", "sim",
                 "--plan", run.path() / report::file_names::kPlanExecuted,
                 "--seed", std::to_string(options.seed())};
  if (options.for_real_nodes) info.repeat.emplace_back("--for-real-nodes");
  info.versions = report::build_versions();
  info.machine = report::describe_machine();
  auto writer = run.open_history();
  Status status = writer.ok() ? writer->append(history) : writer.error();
  if (status.ok())
    status = run.write_plan_given(options.plan_given.empty() ? input.plan_text : options.plan_given);
  return status.ok() ? run.write_plan_executed(input.plan_text) : status;
}

Result<RunResult> run_simulated(const CampaignOptions& options, Observer& observer) {
  Onlookers onlookers(observer);
  sim::SimOptions how = sim::judged_by(options.for_real_nodes);
  how.spectator = &onlookers;
  Result<sim::SimResult> simulated = sim::simulate(options.plan, options.seed(), how);
  if (!simulated.ok()) return simulated.error();
  report::ReportInput input;
  input.info = describe_simulated(options);
  input.info.leaders = onlookers.leaders().intervals(simulated->length);
  if (options.store.empty())
    return finish_simulated(options, std::move(input), *std::move(simulated), nullptr);
  return store_simulated(options, std::move(input), *std::move(simulated), observer);
}

namespace {

/// The least of the machine's memory, the container's limit and `ulimit -v`.
std::uint64_t usable_memory() {
  std::uint64_t bytes = report::describe_machine().memory_bytes;
  if (rlimit limit{}; ::getrlimit(RLIMIT_AS, &limit) == 0)
    bytes = std::min<std::uint64_t>(bytes, limit.rlim_cur);
  for (const char* file : {"/sys/fs/cgroup/memory.max", "/sys/fs/cgroup/memory/memory.limit_in_bytes"}) {
    const Result<std::string> text = os::read_file(file);
    const Result<std::uint64_t> limit =
        parse_whole_number(text.ok() ? text->substr(0, text->find('\n')) : "");
    if (limit.ok()) bytes = std::min(bytes, *limit);
  }
  return bytes;
}

/// Operations in a virtual second without faults. Clients in a closed loop may stay far below the plan's
/// rate.
double sample_rate(Plan plan) {
  plan.time_limit = seconds(1);
  plan.random_faults.reset();
  plan.fault_events.clear();
  plan.expect_faults = 0;
  sim::SimOptions how;
  how.liveness = false;
  how.checker_steps_max = 1;
  const Result<sim::SimResult> sample = sim::simulate(plan, 1, how);
  // Ignored: a plan that cannot be cut to a second is taken at its word.
  return sample.ok() ? static_cast<double>(sample->summary.progress.invoked) : plan.load.rate;
}

}  // namespace

Status check_sim_memory(const Plan& plan, bool with_report) {
  // At the end of a run, when the checkers and the report hold copies of the history (docs/measurements.md).
  const double operation_bytes = with_report ? 4900 : 1600;
  // Such a run may end long before its time limit. A script has only the operations that it lists.
  if (plan.stop_at_violation || plan.workload.name == "script") return {};
  const auto memory = static_cast<double>(usable_memory());
  const double operations_max = memory / operation_bytes;
  const double length = plan.time_limit.seconds();
  if (length <= 10 || (plan.load.rate > 0 && plan.load.rate * length <= operations_max)) return {};
  const double rate = plan.load.open ? plan.load.rate : sample_rate(plan);
  if (rate * length <= operations_max) return {};
  return invalid_argument(
      fmt::format("a simulation of {} at about {:.0f} operations a second would take about {:.0f} MiB of "
                  "memory, but only {:.0f} MiB are available. Use --time-limit {:.0f} or less, or a lower "
                  "--rate. To cover more time, run more seeds with --seeds",
                  print_duration(plan.time_limit), rate, rate * length * operation_bytes / (1 << 20),
                  memory / (1 << 20), std::max(1.0, operations_max / rate / 2)));
}

}  // namespace ordeal::campaign
