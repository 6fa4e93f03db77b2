#include "controller/systems/commands/preparation.h"

#include "common/duration.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/env/print_note.h"
#include "controller/systems/commands/component_command.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <poll.h>

namespace ordeal::commands {
namespace {

/// A component may set itself up at its start. Its health check may also need the step.
constexpr Duration kSettlingMax = seconds(15);
constexpr Duration kTendGap = milliseconds(250);
constexpr Duration kStepRest = seconds(1);

class StepRunner {
 public:
  StepRunner(const Preparation& preparation, const Command& step, const env::TendStart& tend)
      : preparation_(preparation), step_(step), tend_(tend) {}

  Status run(bool waits_to_settle) {
    wait(std::max(env::kApplicationStartLimit, preparation_.limit),
         [&] { return !seen_.exec.empty() || !seen_.exit.empty(); });
    wait(kSettlingMax, [&] { return !seen_.exec.empty() && (seen_.is_settled || !waits_to_settle); });
    if (!status_.ok()) return status_;
    if (seen_.exec.empty())
      return fail("could not run, because that container did not start. It may wait for another component");
    const MonotonicTime end = os::monotonic_now() + preparation_.limit;
    std::string error;
    while (status_.ok() && os::monotonic_now() < end) {
      const CommandResult result = run_in_container(exec_with_input(seen_.exec), {step_.words, "/"},
                                                    preparation_.secrets, end, [&] { return !tend(); });
      // A program that has just failed for want of this step must be seen to end.
      if (result.ok() && &step_ == &preparation_.steps.back()) wait(kStepRest, [] { return false; });
      if (result.ok() || !status_.ok()) return status_;
      if (result.batch.is_missing) return fail(result.error() + ". " + missing_advice(step_));
      if (!result.is_bounded() && os::monotonic_now() < end) return fail(result.error() + ", and was ended");
      if (result.is_bounded() && result.error() != error) tell_failure(result.error());
      // The last try has little time, so what an earlier one said tells more.
      if (result.is_bounded() || error.empty()) error = result.error();
      wait(kStepRest, [] { return false; });
    }
    if (!status_.ok()) return status_;
    return fail(fmt::format("{}. If it only needs more than {}, raise start_timeout in system.yaml", error,
                            print_duration(preparation_.limit)));
  }

 private:
  /// A step that can never succeed would otherwise be repeated in silence until its limit.
  void tell_failure(const std::string& error) {
    constexpr int kToldMax = 3;
    if (++told_ > kToldMax) return;
    env::print_note(fmt::format("{} {}. Trying again", command_name("prepare", step_), error));
  }

  /// False: the start has failed.
  bool tend() {
    if (os::monotonic_now() < next_look_ || !status_.ok()) return status_.ok();
    next_look_ = os::monotonic_now() + kTendGap;
    const Result<env::StartingComponent> seen = tend_(step_.component);
    if (!seen.ok()) status_ = seen.error();
    if (seen.ok()) seen_ = {seen->exec.empty() ? seen_.exec : seen->exec, seen->is_settled, seen->exit};
    return status_.ok();
  }

  void wait(Duration limit, const std::function<bool()>& is_done) {
    constexpr int kLookMs = 20;
    const MonotonicTime end = os::monotonic_now() + limit;
    while (tend() && !is_done() && os::monotonic_now() < end) ::poll(nullptr, 0, kLookMs);
  }

  [[nodiscard]] Error fail(const std::string& what) const {
    return invalid_argument(fmt::format("{} {}{}{}", command_name("prepare", step_), what,
                                        seen_.exit.empty() ? "" : "\nMeanwhile, ", seen_.exit));
  }

  const Preparation& preparation_;
  const Command& step_;
  const env::TendStart& tend_;
  env::StartingComponent seen_;
  Status status_;
  MonotonicTime next_look_;
  int told_ = 0;  ///< failures
};

}  // namespace

Status prepare_copy(const Preparation& preparation, const env::TendStart& tend) {
  for (const Command& step : preparation.steps) {
    const bool is_first = &step == &preparation.steps.front();
    if (Status done = StepRunner(preparation, step, tend).run(is_first); !done.ok()) return done;
  }
  return {};
}

}  // namespace ordeal::commands
