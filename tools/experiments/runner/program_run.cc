#include "tools/experiments/runner/program_run.h"

#include "checkers/formats/json_text.h"
#include "controller/campaign/finish.h"
#include "controller/campaign/sim_run.h"
#include "controller/env/pipes/pipes.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/systems/external/system_folder.h"
#include "controller/verdict/rules.h"
#include "os/clocks.h"
#include "os/files.h"
#include "tools/ticks/timed_run.h"

#include <fmt/format.h>

#include <cstdlib>

namespace ordeal::experiments {
namespace {

constexpr const char* kSamplesFile = "measures.jsonl";

/// Calls `use` with a temporary folder.
template <class Use>
auto with_scratch(Use use) -> decltype(use(std::string())) {
  std::error_code error;
  std::string folder = std::filesystem::temp_directory_path(error) / "ordeal-program-XXXXXX";
  if (error || ::mkdtemp(folder.data()) == nullptr)
    return Error{ErrorCode::kResourceExhausted, "Could not create a temporary folder. Check TMPDIR."};
  auto result = use(std::filesystem::absolute(folder, error));
  std::filesystem::remove_all(folder, error);  // Ignored: it is only a temporary folder.
  return result;
}

/// A setting that has no effect would make an experiment answer another question than it asks.
Status check_virtual_settings(const Plan& plan) {
  const MaelstromPlan& section = *plan.maelstrom;
  if (plan.sim != SimPlan())
    return invalid_argument(
        "the section sim is for built-in protocols. Use maelstrom.latency and the fault packets instead");
  if (section.max_msgs_per_op > 0 || section.max_latency + section.max_median_latency > Duration())
    return invalid_argument(
        "the pass marks of the section maelstrom need real time. Remove them, and use an experiment's "
        "checks");
  const auto problem = env::pipes::make_place().ask_faults("")->find_problem(plan);
  return problem ? invalid_argument(fmt::format("{} {}", problem->path, problem->message)) : Status();
}

Status write_program_run(const report::RunDirectory& folder, const campaign::CampaignOptions& options,
                         const ticks::TimedRun& run, report::ReportInput& input) {
  std::string samples;
  for (const NodeSample& sample : run.samples) {
    samples += print_json(Value::Map{{"time", sample.time.ns()},
                                     {"node", node_name(sample.node)},
                                     {"measure", sample.name},
                                     {"value", sample.value}}) +
               "\n";
  }
  Status status = campaign::write_simulated_inputs(folder, options, run.history, input);
  if (status.ok())
    status = os::replace_file(folder.path() / report::file_names::kMessages, run.journal, os::Durable::kNo);
  if (status.ok() && !samples.empty())
    status = os::replace_file(folder.path() / kSamplesFile, samples, os::Durable::kNo);
  return status;
}

}  // namespace

Status fit_program_plan(Plan& plan, const std::string& beside) {
  MaelstromPlan& section = *plan.maelstrom;
  std::error_code ignored;
  const std::filesystem::path near = std::filesystem::path(beside).parent_path() / section.bin;
  const Result<ticks::ProgramFile> file =
      ticks::read_program(exists(near, ignored) ? near.string() : section.bin);
  if (!file.ok()) return invalid_argument("maelstrom.bin: " + file.error().message);
  section.bin = file->run.empty() ? file->command.front() : canonical(file->own.folder, ignored).string();
  for (std::size_t n = section.node_names.size(); n < plan.nodes; ++n)
    section.node_names.push_back(fmt::format("n{}", n + 1));
  if (plan.workload.name == kNoWorkload) plan.expect_operations = 0;
  env::pipes::make_place().ask_faults("")->leave_out_impossible(plan);
  const Status known = file->own.check_workload(plan.workload.name);
  return known.ok() ? check_virtual_settings(plan) : known;
}

Status prepare_program(const Plan& plan) {
  const Result<ticks::ProgramFile> file = ticks::read_program(plan.maelstrom->bin, plan.maelstrom->args);
  if (!file.ok()) return file.error();
  return with_scratch([&](const std::string& scratch) {
    return ticks::prepare_program(plan.maelstrom->bin, *file, scratch);
  });
}

Result<std::string> program_identity(const Plan& plan, const std::string& besides) {
  const std::string& bin = plan.maelstrom->bin;
  const Result<ticks::ProgramFile> file = ticks::read_program(bin);
  if (!file.ok()) return file.error();
  if (file->run.empty()) return os::read_file(bin, os::kNoSizeLimit);
  if (const Status built = file->build.empty() ? Status() : prepare_program(plan); !built.ok())
    return built.error();
  return env::describe_system(bin, {}, [&](const std::filesystem::path& path) {
    std::error_code missing;
    return report::is_store_entry(path) || std::filesystem::equivalent(path, besides, missing);
  });
}

Result<ProgramResult> run_program(const campaign::CampaignOptions& options, bool checks_determinism) {
  const Plan& plan = options.plan;
  const Result<ticks::ProgramFile> file = ticks::read_program(plan.maelstrom->bin, plan.maelstrom->args);
  if (!file.ok()) return file.error();
  Result<ticks::TimedRun> run = with_scratch([&](const std::string& scratch) {
    return ticks::run_timed(plan, *file, {scratch, !options.store.empty(), checks_determinism});
  });
  if (!run.ok()) return run.error();
  report::ReportInput input;
  input.info = campaign::describe_simulated(options);
  input.info.protocol = std::filesystem::path(plan.maelstrom->bin).filename();
  input.info.node_names = maelstrom_node_names(plan);
  input.info.counts = run->counts;
  input.history = run->history;
  input.findings = run->findings;
  input.summary = run->summary;
  input.is_simulated = true;
  verdict::judge_expectations(plan, input.summary);
  verdict::judge_own_workload(run->ran_out, run->unserved_final, input.summary.vacuous);
  const std::string broken = run->broken ? run->broken->text : "";
  if (run->broken) input.findings = {ticks::finding_of(*run->broken)};
  std::optional<report::RunDirectory> folder;
  if (!options.store.empty()) {
    Result<report::RunDirectory> made = report::Store(options.store).create(plan.name, os::now().wall);
    if (!made.ok()) return made.error();
    if (Status written = write_program_run(folder.emplace(*std::move(made)), options, *run, input);
        !written.ok())
      return written.error();
  }
  verdict::Decision decision = campaign::decide_run(&plan, input);
  Result<campaign::RunResult> result = campaign::finish_run(
      std::move(input), std::move(decision), {.directory = folder ? &*folder : nullptr, .player = {&plan}});
  if (!result.ok()) return result.error();
  return ProgramResult{*std::move(result), std::move(run->samples), broken};
}

}  // namespace ordeal::experiments
