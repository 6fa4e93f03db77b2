#include "controller/campaign/sim_run.h"

#include "controller/campaign/live_finding.h"
#include "controller/report/headline/headline.h"
#include "controller/report/report.h"
#include "controller/sim/search/shrink.h"
#include "controller/sim/trace/message_log.h"
#include "controller/sim/trace/storyboard.h"
#include "controller/store/leaders.h"
#include "controller/store/machine.h"
#include "controller/store/store.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <optional>
#include <utility>

namespace ordeal::cli {
namespace {

/// Tells several what it is told, and notes who led when.
class Onlookers : public sim::Spectator {
 public:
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
  }
  void stepped(MonotonicTime at, NodeId node, const Standing& standing) override {
    for (sim::Spectator* other : others_) other->stepped(at, node, standing);
  }
  void happened(MonotonicTime at, NodeId node, const Event& event) override {
    for (sim::Spectator* other : others_) other->happened(at, node, event);
  }
  void operation(MonotonicTime at, const Op& op) override {
    for (sim::Spectator* other : others_) other->operation(at, op);
  }
  void observed(MonotonicTime at, const NodeObservation& seen) override {
    leaders_.observe(at - MonotonicTime(), seen);
  }

 private:
  std::vector<sim::Spectator*> others_;
  report::LeaderLog leaders_;
};

report::RunInfo describe(const Plan& plan, std::uint64_t seed, const SimReportOptions& options,
                         const std::filesystem::path& run) {
  report::RunInfo info;
  info.name = plan.name;
  info.seed = seed;
  info.started = os::now().wall;
  info.command = options.argv;
  info.repeat = {
      "ordeal", "sim", "--plan", run / report::file_names::kPlanExecuted, "--seed", std::to_string(seed)};
  if (options.for_real_nodes) info.repeat.emplace_back("--for-real-nodes");
  info.environment = "sim";
  info.protocol = plan.protocol;
  info.workload = plan.workload.name;
  info.nodes = plan.nodes;
  info.plants = plan.plants;
  info.versions = report::build_versions();
  info.machine = report::describe_machine();
  return info;
}

/// What the simulator found beside the checkers, in a checker's words.
std::vector<Finding> findings_of(const sim::SimResult& result) {
  std::vector<Finding> findings;
  if (result.bad() && result.outcome != sim::Outcome::kHistory) {
    Finding finding;
    finding.checker = result.kind;
    finding.verdict = Verdict::kInvalid;
    finding.why = result.why;
    // Invariants are looked at after every event, and the run ends with the one that broke them.
    if (result.outcome == sim::Outcome::kInvariant)
      finding.details = Value::Map{{"time_ns", result.length.ns()}};
    findings.push_back(std::move(finding));
  }
  findings.insert(findings.end(), result.findings.begin(), result.findings.end());
  if (auto live = live_finding(result.summary, result.findings)) findings.push_back(*std::move(live));
  return findings;
}

Status write(const report::RunDirectory& run, report::ReportInput& input) {
  auto writer = run.open_history();
  if (!writer.ok()) return writer.error();
  Status status = writer->append(input.history.to_history());
  if (status.ok()) status = run.write_plan_given(input.plan_text);
  if (status.ok()) status = run.write_plan_executed(input.plan_text);
  if (status.ok()) status = run.write_run_info(input.info);
  if (status.ok()) status = run.write_verdict(report::make_verdict(input));
  if (!status.ok()) return status;
  for (const report::RunFile& file : report::list_files(run.path())) input.files.push_back(file.path);
  const auto html = report::render_report(input);
  return html.ok() ? run.write_report(*html) : Status(html.error());
}

struct Watched {
  sim::SimResult result;
  std::vector<report::LeaderInterval> leaders;
  std::string diagram;
  Status logged;  ///< of messages.jsonl
};

/// A failing run also leaves its messages in the directory.
Result<Watched> watch(const Plan& plan, std::uint64_t seed, const sim::SimResult& known, sim::SimOptions how,
                      const report::RunDirectory& run) {
  const sim::Excerpt excerpt = sim::excerpt_of(known);
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  ORDEAL_CHECK(protocol != nullptr);  // It has run.
  sim::Storyboard board(*protocol, plan.nodes, excerpt);
  Onlookers onlookers;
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
        fmt::format(
            "seed {} took another course when it ran again: it depends on more than its plan and seed",
            seed)};
  }
  Watched watched;
  watched.leaders = onlookers.leaders().intervals(result->length);
  watched.diagram = board.draw();
  if (log) watched.logged = log->finish();
  watched.result = *std::move(result);
  return watched;
}

}  // namespace

Result<SeenSim> see_sim_run(const Plan& plan, std::uint64_t seed, sim::SimOptions how) {
  Onlookers onlookers;
  how.spectator = &onlookers;
  Result<sim::SimResult> result = sim::simulate(plan, seed, how);
  if (!result.ok()) return result.error();
  SeenSim seen{*std::move(result), {}};
  if (seen.result.bad() || seen.result.summary.progress.violation) {
    seen.headline = report::make_headline(seen.result.history, findings_of(seen.result),
                                          onlookers.leaders().intervals(seen.result.length), plan.nodes);
  }
  return seen;
}

Result<StoredSim> store_sim_run(const Plan& plan, std::uint64_t seed, const SimReportOptions& options) {
  const sim::SimOptions how = sim::judged_by(options.for_real_nodes);
  const auto known = sim::simulate(plan, seed, how);
  if (!known.ok()) return known.error();
  auto run = report::Store(options.store).create(plan.name, os::now().wall);
  if (!run.ok()) return run.error();
  auto watched = watch(plan, seed, *known, how, *run);
  if (!watched.ok()) return watched.error();
  report::ReportInput input;
  input.plan_text = print_plan(plan);
  input.info = describe(plan, seed, options, run->path());
  input.info.ended = os::now().wall;
  input.info.leaders = std::move(watched->leaders);
  if (watched->result.summary.stopped_at_violation) {
    const RunProgress& progress = watched->result.summary.progress;
    const Duration end = progress.violation.value().answer.time;
    input.info.phases = {{std::string(kLoadCutShort), end - progress.elapsed, end}};
  }
  input.history = watched->result.history;
  input.findings = findings_of(watched->result);
  input.summary = watched->result.summary;
  // A run that was stopped where it broke could not do all that its plan expects.
  if (watched->result.bad()) input.summary.vacuous.clear();
  input.beyond_promise = watched->result.beyond_promise.has_value();
  input.diagram = std::move(watched->diagram);
  // A disk that has no room for the messages may have room for the verdict.
  Status status = write(*run, input);
  if (status.ok()) status = watched->logged;
  if (!status.ok()) return status.error();
  return StoredSim{std::move(watched->result), run->path() / report::file_names::kReport};
}

}  // namespace ordeal::cli
