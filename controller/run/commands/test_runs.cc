// When the command `test` runs: twice in the baseline, and then again and again, one run at a time. After
// each heal it must pass within expect.recovery.

#include "checkers/detail_members.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/commands/command_watch.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

constexpr Duration kFirstTestTimeout = seconds(300);
constexpr Duration kTestRest = milliseconds(500);
/// A suite that cannot be repeated shows that before any fault. One failure may be a flaky test.
constexpr int kTestsInARow = 2;

class TestRuns final : public CommandWatch {
 public:
  using CommandWatch::CommandWatch;

  bool run_final(MonotonicTime /*now*/) override {
    is_ending_ = true;
    return progress_ != Progress::kOpen;
  }

 private:
  bool run_baseline(Now now, RunOutput& output) override {
    if (passes_ >= kTestsInARow) return true;
    if (!may_ask(now.monotonic)) return false;
    if (!failing_since_) failing_since_ = now.monotonic;
    ask(kTestCommand, {},
        plan_.system.declares_start_timeout ? plan_.system.start_timeout : kFirstTestTimeout, now, output);
    return false;
  }

  void healed() override {
    failures_ = 0;
    failing_since_ = healed_at_;
  }

  void run_due(Now now, RunOutput& output) override {
    const bool awaits_setup = is_quiet_since(now.monotonic) && !is_set_up();
    if (!may_ask(now.monotonic) || awaits_setup || (is_ending_ && progress_ != Progress::kOpen)) return;
    const Duration usual = std::max(plan_.expect_recovery, longest_ * 4);
    ask(kTestCommand, {}, std::exchange(cut_, std::nullopt).value_or(usual), now, output);
  }

  void replied(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) override {
    const MonotonicTime began = reply.request.sent;
    const bool has_ended = reply.completion.type == OpType::kOk;
    const std::string error =
        has_ended ? detail_text(reply.completion.value, "error") : reply.completion.error;
    rest_until_ = now + kTestRest;
    Op line = make_op(
        kNemesisProcess, kTestRun, {},
        Value::Map{{"began", recorder_.since_start(began).ns()}, {"node", node_name(reply.request.node)}});
    line.error = error;
    if (!error.empty() || passes_ == 0)
      set_detail(line.value, "output", detail_text(reply.completion.value, "output"));
    if (passes_ < kTestsInARow) {
      take_baseline(error, now - began, now);
    } else if (!is_quiet_since(began)) {
      // The suite may fail while a fault is active.
      set_detail(line.value, "in_fault", true);
    } else if (error.empty()) {
      settle(progress_ == Progress::kOpen && failures_ > 0, now, output);
      failures_ = 0;
      failing_since_.reset();
    } else if (progress_ != Progress::kFailed && is_overdue(began, now)) {
      progress_ = Progress::kFailed;
      if (nodes_.had_faults()) set_detail(line.value, "overdue", true);
      if (!nodes_.had_faults()) blame_suite("began to fail", error);
    }
    recorder_.append(std::move(line), now, output);
  }

  bool is_overdue(MonotonicTime began, MonotonicTime now) {
    progress_ = Progress::kOpen;
    if (!failing_since_ || nodes_.starting_until(now)) failing_since_ = now;
    return ++failures_ >= kTestsInARow && began >= *failing_since_ + plan_.expect_recovery;
  }

  void take_baseline(const std::string& error, Duration length, MonotonicTime now) {
    passes_ = error.empty() ? passes_ + 1 : 0;
    has_passed_ = has_passed_ || error.empty();
    if (error.empty()) longest_ = std::max(longest_, length);
    if (passes_ == kTestsInARow) failing_since_.reset();
    // The entry may serve before the rest has started.
    if (error.empty() || now < failing_since_.value_or(now) + plan_.system.start_timeout) return;
    blame_suite(has_passed_ ? "passed, but not twice in a row" : "failed", error);
  }

  void blame_suite(std::string_view what, const std::string& error) {
    give_up("commands-failed",
            fmt::format("before any fault, `test` {}: {}. The report has its output. It must pass again and "
                        "again. If it only needs longer, raise start_timeout in system.yaml",
                        what, terminal_text(error, 500)));
  }

  int passes_ = 0;  ///< It counts passes in a row, until the baseline is over.
  bool has_passed_ = false;
  Duration longest_;  ///< The longest pass of the baseline took this long.
  int failures_ = 0;  ///< It counts failures in a row that met no fault.
  std::optional<MonotonicTime> failing_since_;
  bool is_ending_ = false;
  /// A control may cut its first test short, as a fault did in the run.
  std::optional<Duration> cut_ = plan_.control ? plan_.control->test_cut : std::nullopt;
};

}  // namespace

std::unique_ptr<CommandWatch> make_test_runs(const ExaminerPart& part, ClientPool& pool, Recorder& recorder) {
  return std::make_unique<TestRuns>(part, pool, recorder);
}

}  // namespace ordeal
