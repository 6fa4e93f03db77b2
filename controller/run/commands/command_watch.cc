#include "controller/run/commands/command_watch.h"

#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/commands/same_error.h"
#include "controller/run/examiner/backlog.h"

#include <fmt/format.h>

namespace ordeal {
namespace {

constexpr Duration kSetUpRest = milliseconds(500);
/// Fewer denied writes in a row may have begun before `setup` had saved its token.
constexpr int kDenialsMin = 3;

}  // namespace

CommandWatch::CommandWatch(const ExaminerPart& part, ClientPool& pool, Recorder& recorder)
    : ExaminerPart(part), recorder_(recorder), own_(pool, nullptr) {}

NodeId CommandWatch::next_entry() {
  std::vector<NodeId> serving = nodes_.entries();
  std::erase_if(serving, [&](NodeId node) { return !nodes_.at(node).served; });
  return serving.empty() ? nodes_.entries().front() : serving[turn_++ % serving.size()];
}

void CommandWatch::ask(std::string_view f, Value value, Duration timeout, Now now, RunOutput& output) {
  if (asked_ == kNoNode) asked_ = next_entry();
  ask_at(asked_, make_op({}, f, {}, std::move(value)), timeout, now, output);
}

void CommandWatch::ask_at(NodeId node, Op request, Duration timeout, Now now, RunOutput& output) {
  ORDEAL_CHECK(!is_asking_);
  is_asking_ = true;
  own_.send({std::move(request), node, Purpose::kProbe, timeout}, now, output);
}

bool CommandWatch::lacks_a_node() const {
  return std::ranges::any_of(nodes_.all(), [&](const auto& each) { return nodes_.is_excused(each.first); });
}

void CommandWatch::record_call(const char* command, const ExaminerClients::Request& request,
                               std::string error, bool is_overdue, MonotonicTime now, RunOutput& output) {
  Value::Map value{{"command", command},
                   {"began", recorder_.since_start(request.sent).ns()},
                   {"node", node_name(request.node)}};
  if (error.empty() && setups_.is_open()) value["awaits_others"] = true;
  if (is_overdue) {
    value["overdue"] = true;
    progress_ = Progress::kFailed;
  }
  Op line = make_op(kNemesisProcess, kCommandRun, {}, std::move(value));
  line.error = std::move(error);
  recorder_.append(std::move(line), now, output);
}

void CommandWatch::give_up(std::string_view code, std::string text) {
  tally_.blame(code, std::move(text));
  has_given_up_ = true;
}

void CommandWatch::settle(bool has_waited, MonotonicTime now, RunOutput& output) {
  if (has_waited) recorder_.append(make_op(kNemesisProcess, kCaughtUp, {}), now, output);
  progress_ = Progress::kSettled;
}

void CommandWatch::set_up(Now now, RunOutput& output) {
  if (!setups_.is_open() || is_fault_active_ || now.monotonic < next_setup_ || is_setting_up_) return;
  is_setting_up_ = true;
  // A `setup` that hangs on a dead connection must not use up the time to recover, but a slow one must get
  // through. So the timeout grows with the wait.
  const Duration first = std::max(examiner_timeout(plan_), setup_length_.value_or(Duration()) * 4);
  const Duration waited = load_start_ ? now.monotonic - healed_at_ : Duration();
  const Duration timeout = setup_length_ ? first + waited : plan_.system.start_timeout;
  own_.send({make_op({}, kSetUpAgain, {}), setups_.next(), Purpose::kProbe, timeout}, now, output);
}

void CommandWatch::follow_denials(const Op& event) {
  if (event.f != kWriteCommand) return;
  const int status = status_in_error(event.error).value_or(0);
  if (status == 401 || status == 403) ++denials_;
  if (event.type == OpType::kOk) denials_ = 0;
}

/// A login may expire, or fail in a pipe that ends with 0. The system's time to recover goes on meanwhile, so
/// denials that no login cures are still an outage.
void CommandWatch::renew_login(MonotonicTime now) {
  if (denials_ < kDenialsMin || !has_setup_ || !is_set_up() || now < setup_ended_ + kSetUpRest) return;
  setup_timed_from_ = now;
  setups_.repeat(one_node_is_enough());
}

void CommandWatch::take_setup(const ExaminerClients::Reply& reply, MonotonicTime now, RunOutput& output) {
  is_setting_up_ = false;
  setup_ended_ = now;
  denials_ = 0;
  has_setup_ = reply.completion.error != "unsupported";
  const bool succeeded = !has_setup_ || reply.completion.type == OpType::kOk;
  const std::string error = terminal_text(reply.completion.error, 500);
  if (succeeded && !setup_length_) setup_length_ = now - reply.request.sent;
  if (!succeeded) next_setup_ = now + kSetUpRest;
  // A call that met a fault does not show whether `setup` has recovered.
  if (!is_quiet_since(reply.request.sent)) return;
  setups_.answered(reply.request.node, succeeded);
  if (!has_setup_) return setups_.close();
  if (!load_start_) {
    if (setups_.is_open() || setups_.has_success()) return;
    return give_up("commands-failed",
                   fmt::format("`setup` failed when it ran a second time, before any fault: {}. "
                               "It runs after each heal, so make it safe to repeat",
                               error));
  }
  if (is_starting(now)) setup_timed_from_ = now;
  const bool is_late = !succeeded && reply.request.sent > setup_timed_from_ + plan_.expect_recovery;
  if (is_late) setups_.close();
  record_call("setup", reply.request, error, is_late && !lacks_a_node(), now, output);
  if (is_late && lacks_a_node())
    tally_.leave_unchecked("setup", "the recovery of `setup`, which kept failing after a heal: " + error);
}

void CommandWatch::take_replies(MonotonicTime now, RunOutput& output) {
  for (const ExaminerClients::Reply& reply : own_.take_replies()) {
    if (reply.request.op.f == kSetUpAgain) {
      take_setup(reply, now, output);
      continue;
    }
    is_asking_ = false;
    if (reply.completion.type != OpType::kOk) asked_ = kNoNode;
    replied(reply, now, output);
  }
}

bool CommandWatch::run_starting(Now now, RunOutput& output) {
  take_replies(now.monotonic, output);
  if (has_given_up_) return true;
  set_up(now, output);
  return is_set_up() && run_baseline(now, output);
}

void CommandWatch::begin_recovery(MonotonicTime now) {
  healed_at_ = setup_timed_from_ = now;
  // A control has a heal for each call of `setup` in the run, so one call for each is enough.
  if (has_setup_) setups_.repeat(one_node_is_enough() || plan_.control);
  progress_ = Progress::kOpen;
  healed();
}

/// A control has no faults, but runs `setup` when the run did, because `setup` itself may destroy data.
void CommandWatch::follow_control(const ControlPlan& control, MonotonicTime now) {
  if (is_setting_up_ || next_heal_ == control.heals.size() ||
      now < load_start_.value() + control.heals[next_heal_])
    return;
  ++next_heal_;
  begin_recovery(now);
}

void CommandWatch::watch(Now now, bool no_fault, RunOutput& output) {
  load_start_ = load_start_.value_or(now.monotonic);
  if (plan_.control) follow_control(*plan_.control, now.monotonic);
  // Random rounds wait, so there only the examiner's restart of a failed round can come early.
  const bool in_rounds = plan_.random_faults && plan_.random_faults->in_rounds;
  if (!no_fault && !is_fault_active_ && progress_ == Progress::kOpen && !in_rounds)
    tally_.leave_unchecked(
        "recovery-time",
        "whether the commands' results recover from each fault, because the next fault came "
        "first and may have cured them. Make the gaps between faults longer");
  const bool has_healed = is_fault_active_ && no_fault;
  is_fault_active_ = !no_fault;
  if (has_healed) begin_recovery(now.monotonic);
  if (is_fault_active_) progress_ = Progress::kOpen;
  keep_login(now, output);
  run_due(now, output);
}

void CommandWatch::keep_login(Now now, RunOutput& output) {
  take_replies(now.monotonic, output);
  renew_login(now.monotonic);
  set_up(now, output);
}

}  // namespace ordeal
