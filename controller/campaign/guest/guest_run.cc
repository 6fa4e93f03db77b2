#include "controller/campaign/guest/guest_run.h"

#include "common/user_text.h"
#include "controller/campaign/check_report.h"
#include "controller/campaign/child_run.h"
#include "controller/campaign/guest/machine.h"
#include "controller/campaign/guest/replay.h"
#include "controller/campaign/round_logs.h"
#include "controller/campaign/run_beginning.h"
#include "controller/env/vm/image_files.h"
#include "controller/env/vm/place.h"
#include "controller/env/vm/qemu.h"
#include "controller/plan/system_kind.h"
#include "os/clocks.h"
#include "os/files.h"
#include "os/private_folder.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

namespace ordeal::campaign {
namespace {

struct Equipment {
  std::shared_ptr<const env::SystemUnderTest> system;
  std::string qemu;
  env::vm::Image image;
};

/// Looking at the installed files takes a second, so the runs of one command do it once.
Result<Equipment> equip(const CampaignOptions& options, const env::GuestNeeds& needs,
                        const std::filesystem::path& system, Observer& observer) {
  static std::optional<Equipment> last;
  if (last && last->system == options.system) return *last;
  const Result<std::string> qemu = env::vm::describe_qemu();
  const Result<env::vm::Image> image =
      qemu.ok() ? env::vm::make_image(needs, options.programs, system,
                                      [&](const std::string& text) { observer.note(NoteKind::kSetup, text); })
                : qemu.error();
  if (!image.ok()) return image.error();
  return last.emplace(Equipment{options.system, *qemu, *image});
}

/// Without what the set-up does not depend on, so that runs can share it.
std::string plan_of_guest(const CampaignOptions& options) {
  Plan plan = options.plan;
  plan.name = "guest";
  if (!options.system->starts_by_seed(plan)) plan.seed.reset();
  if (system_kind(plan).has_folder) plan.system.folder = kGuestSystem;
  return print_plan(plan);
}

/// The nodes of a run on this machine have these files, so they may behave differently. Empty: none is
/// missing.
std::string note_on_missing_files(const Plan& plan, const std::filesystem::path& run) {
  namespace fs = std::filesystem;
  constexpr std::size_t kNamedMax = 5;
  if (!system_kind(plan).has_folder) return {};
  std::set<std::string> missing;
  std::error_code error;  // Ignored: the copy has said what cannot be read.
  const std::string own_place = fs::canonical(run, error).string() + "/";
  for (fs::recursive_directory_iterator at(plan.system.folder, error), end; at != end; at.increment(error)) {
    const fs::path path = at->path().lexically_relative(plan.system.folder);
    if (fs::exists(fs::symlink_status(os::exact_path(run / env::kSystemCopy) / path, error))) continue;
    at.disable_recursion_pending();
    const bool is_store = own_place.starts_with(fs::canonical(at->path(), error).string() + "/");
    if (!is_store && path.filename() != ".git" && path.filename() != "__pycache__")
      missing.insert(terminal_text(path.string()));
  }
  if (missing.empty()) return {};
  const std::size_t named = std::min(missing.size(), kNamedMax);
  return fmt::format(
      "note: the guest lacks {}{} of the system's folder. If the nodes read that, this run tests another "
      "configuration",
      fmt::join(missing.begin(), std::next(missing.begin(), static_cast<std::ptrdiff_t>(named)), ", "),
      named < missing.size() ? fmt::format(" and {} more", missing.size() - named) : "");
}

/// What the guest could not know.
void add_host_facts(const report::RunInfo& host, RunResult& result) {
  report::RunInfo& info = result.info;
  std::tie(info.name, info.seed, info.started, info.command, info.repeat, info.environment,
           info.system_folder) = std::tie(host.name, host.seed, host.started, host.command, host.repeat,
                                          host.environment, host.system_folder);
  info.ended = os::now().wall;
  if (const std::optional<Moment> moment = moment_before_violation(result.verdict, result.history))
    info.inspect = {"ordeal",
                    "replay",
                    result.directory,
                    "--until",
                    fmt::format("{:.3f}s", moment->time.seconds()),
                    "--shell",
                    node_name(moment->node)};
}

/// Here it takes a twentieth of the time.
Status write_host_report(const report::RunDirectory& run, const RunResult& result) {
  Result<report::ReportInput> input = report_input(result);
  if (!input.ok()) return input.error();
  const std::filesystem::path logs = env::RunFolders{run.path(), ""}.logs();
  input->log_lines = result.verdict.log_lines;
  const RoundLogs times = RoundLogs::read(run.path(), logs, result.info.node_names);
  input->round_logs = times.excerpts(logs, result.verdict.rounds);
  input->logs = times.timed_lines(result.verdict.headline.time);
  for (const report::RunFile& file : report::list_files(run.path())) input->files.push_back(file.path);
  const Result<std::string> html = report::render_report(*input);
  return html.ok() ? run.write_report(*html) : html.error();
}

Result<RunResult> play_in(const report::RunDirectory& run, const CampaignOptions& options,
                          Observer& observer) {
  if (Status copied = options.system->store_copy(options.plan, run.path()); !copied.ok())
    return copied.error();
  const std::filesystem::path system = os::exact_path(run.path() / env::kSystemCopy);
  const std::string lacks = note_on_missing_files(options.plan, run.path());
  if (!lacks.empty()) observer.note(NoteKind::kSetup, lacks);
  const env::GuestNeeds needs = options.system->guest_needs(options.plan);
  const Result<Equipment> equipment = equip(options, needs, system, observer);
  if (!equipment.ok()) return equipment.error();
  const env::vm::Image& image = equipment->image;
  Recording recording{
      .qemu = equipment->qemu,
      .image = image.hash,
      .image_key = image.key,
      .image_parts = image.parts,
      .needs = needs,
      .system_files = list_system_files(system),
      .plan = plan_of_guest(options),
      .check_limit = milliseconds(static_cast<std::int64_t>(std::min(options.check_seconds, 1e6) * 1000)),
      .seed = options.seed(),
      .ended_at = Duration()};
  Result<GuestEnding> ending = play_guest(recording, {image, system, run.path()}, observer);
  if (!ending.ok()) return ending.error();
  Status written = os::sync_file(run.path() / report::file_names::kHistory);
  if (written.ok()) written = os::sync_file(run.path() / report::file_names::kVerdict);
  if (written.ok()) written = write_recording(run.path(), recording, options.system->secrets());
  if (!written.ok()) return written.error();
  // Again, beside the verdict that it may explain.
  if (!lacks.empty() && ending->result->verdict.verdict != report::RunVerdict::kValid)
    observer.note(NoteKind::kCleanup, lacks);
  ending->result->directory = run.path();
  return complete_from_store(*std::move(ending->result), ending->events);
}

}  // namespace

Status check_guest(const CampaignOptions& options) {
  if (!options.plan.expect_limits.metrics.empty())
    return invalid_argument(
        "--env vm cannot check expect.metrics, because its guest has no network to Prometheus and a clock of "
        "its own. Remove it, or use another --env");
  if (options.system->secrets().has_declared())
    return invalid_argument(
        "--env vm takes no secrets, because its snapshots would keep them. Give the guest's nodes a fixed "
        "password");
  const Status paths = env::vm::check_paths(options.system->guest_needs(options.plan));
  return paths.ok() ? env::vm::check_tools() : paths;
}

Result<RunResult> run_in_guest(const CampaignOptions& options, Observer& observer) {
  const Result<report::RunDirectory> run = create_run(options, observer);
  if (!run.ok()) return run.error();
  const report::RunInfo info = describe_run(options, run->path());
  if (Status written = write_beginning(options, *run, info); !written.ok()) return written.error();
  observer.started(info, run->path());
  Result<RunResult> result = play_in(*run, options, observer);
  if (result.ok()) add_host_facts(info, *result);
  // The guest's own have replaced them.
  Status status = write_beginning(options, *run, result.ok() ? result->info : info);
  if (!result.ok()) return result;
  if (status.ok() && (!options.is_brief || result->verdict.verdict != report::RunVerdict::kValid))
    status = write_host_report(*run, *result);
  return status.ok() ? result : status.error();
}

}  // namespace ordeal::campaign
