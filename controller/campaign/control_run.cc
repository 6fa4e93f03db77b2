#include "controller/campaign/control_run.h"

#include "controller/campaign/child_run.h"
#include "controller/campaign/interrupt.h"
#include "controller/env/namespaces.h"
#include "controller/store/store.h"

#include <fmt/format.h>

#include <utility>

namespace ordeal::campaign {
namespace {

/// The control's own progress would read as a second run, so only what it leaves behind is passed on.
class ControlObserver final : public Observer {
 public:
  ControlObserver(Observer& next, std::function<void()> keep_alive)
      : next_(next), keep_alive_(std::move(keep_alive)) {}

  void progress(const RunProgress& /*progress*/) override { keep_alive_(); }
  void note(NoteKind kind, const std::string& text) override {
    if (kind == NoteKind::kCleanup) next_.note(NoteKind::kSetup, "note: in the control, " + text);
  }

 private:
  Observer& next_;
  std::function<void()> keep_alive_;
};

}  // namespace

const char* obstacle_to_control(const CampaignOptions& options) {
  if (!options.attach.empty()) return "Ordeal cannot start a fresh copy of an attached system";
  if (options.plan.is_inspected) return "--inspect was given";
  if (!options.plays_control) return "--no-control was given";
  if (options.is_brief) return "no control follows a trial of a search, or a run in a virtual machine";
  return env::interrupts() > 0 ? "the run was interrupted" : nullptr;
}

Result<HistoryTable> play_control(CampaignOptions options, Plan plan, const std::filesystem::path& run,
                                  Observer& observer, std::function<void()> keep_alive) {
  if (const char* obstacle = obstacle_to_control(options)) return Error{ErrorCode::kUnsupported, obstacle};
  const Duration length = plan.control.value().length;
  observer.note(
      NoteKind::kSetup,
      fmt::format("control: running at least {:.0f} s of the same load on a fresh copy, "
                  "{}. --no-control skips this",
                  length.seconds(),
                  plan.fault_events.empty() ? "without faults" : "with a kill in place of the damage"));
  options.plan = std::move(plan);
  options.plan_given.clear();
  options.folder = run / report::file_names::kControl;
  options.board = nullptr;
  options.plan.claims = nullptr;
  options.is_brief = true;
  options.watches_file_calls = options.lists_sends = false;
  ControlObserver quiet(observer, std::move(keep_alive));
  const Status fits = check_plan(options.plan);
  Result<RunResult> control = fits.ok() ? run_in_child(options, quiet) : fits.error();
  if (interrupted()) return Error{ErrorCode::kUnavailable, "the control was interrupted"};
  if (!control.ok()) return Error{control.error().code, "the control failed: " + control.error().message};
  return std::move(control->history);
}

}  // namespace ordeal::campaign
