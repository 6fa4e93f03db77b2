#include "controller/run/races/race_player.h"

#include "checkers/detail_members.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"

namespace ordeal {
namespace {

constexpr Duration kReadChangeTimeout = seconds(60);
constexpr Duration kReadChangeRest = milliseconds(200);
/// The caller's kernel gets this long to send the calls that have waited behind a held one.
constexpr Duration kReplyHold = milliseconds(50);

std::size_t count_senders(const RacePlay& play) {
  if (play.senders == Senders::kNobody) return 0;
  return play.senders == Senders::kOne ? 1 : 2;
}

/// An empty text means that the request was acknowledged, so a failure always gets some words.
std::string error_of_request(const Op& answer) {
  if (answer.type == OpType::kOk) return "";
  return answer.error.empty() ? "failed" : answer.error;
}

bool has_met_call(const Value& totals, const RacePlay& play) {
  return play.call && detail_number(totals.member(node_name(play.call->node)), "struck_messages") > 0;
}

std::int64_t count_queued_calls(const Value& totals, const RacePlay& play) {
  return play.call ? detail_number(totals.member(node_name(play.call->node)), "queued_calls") : 0;
}

}  // namespace

void RacePlayer::enter(Stage next) {
  ORDEAL_CHECK(next > stage_);
  stage_ = next;
}

void RacePlayer::begin(PlayOrder order, Cast cast, Now now, RunOutput& output) {
  enter(Stage::kBegin);
  order_ = std::move(order);
  cast_ = std::move(cast);
  order_.play.errors.resize(count_senders(order_.play));
  sent_ = ended_ = 0;
  has_second_ended_ = false;
  reply_held_since_.reset();
  still_since_.reset();
  ask_reader(kBeginPlay, now, output);
}

void RacePlayer::ask_reader(const char* f, Now now, RunOutput& output) {
  const Value::Map value{{"marks", Value::List{cast_.marks[0], cast_.marks[1]}},
                         {"idle", order_.play.senders == Senders::kNobody},
                         {"rest_ms", order_.rest.ms()}};
  reads_.send({make_op({}, f, order_.play.request, value), cast_.reader, ExaminerClients::Purpose::kProbe,
               kReadChangeTimeout + order_.rest},
              now, output);
}

void RacePlayer::ask_agents(decltype(EnvironmentRequest::verb) verb, RunOutput& output) {
  ORDEAL_CHECK(!asked_);
  answer_.reset();
  asked_ = faults_.ask(std::move(verb), output);
}

void RacePlayer::apply_fault(bool holds_reply, RunOutput& output) {
  const RacePlay& play = order_.play;
  MessageFault fault{.shape = play.timing == Timing::kLostReply ? "lose-reply" : "hold"};
  fault.keys.reply = holds_reply;
  // A hold that chooses no call only lists the calls.
  fault.call = play.call ? CallChoice{play.call->text, play.call->number} : CallChoice();
  const std::vector<NodeId> nodes = play.call ? std::vector{play.call->node} : cast_.stores;
  ask_agents(ApplyFault{fault_, RemoteFault{nodes, std::string(kToPeers), false, {}, std::move(fault)}},
             output);
}

void RacePlayer::remove_fault(RunOutput& output) {
  is_injected_ = false;
  is_removing_ = true;
  ask_agents(RemoveFault{fault_}, output);
}

void RacePlayer::result(const EnvironmentResult& result) {
  if (asked_ != result.id) return;
  asked_.reset();
  answer_ = result;
  if (!std::exchange(is_removing_, false)) return;
  take_totals(result.measured.member("totals"));
  if (result.outcome != EnvironmentOutcome::kVerified)
    order_.play.problem = "the hold of a call did not end: " + result.reason;
}

void RacePlayer::take_totals(const Value& totals) {
  RacePlay& play = order_.play;
  // A call that came must not look like one that did not, even if no hold was timed.
  if (has_met_call(totals, play)) play.held = std::max(play.held, nanoseconds(1));
  play.shared_connection = play.second_waited && count_queued_calls(totals, play) > queued_at_hold_;
  for (const auto& [node, own] : totals.as_map() != nullptr ? *totals.as_map() : Value::Map()) {
    const std::vector<std::string> reads = detail_texts(own, "reads");
    std::map<std::string, std::uint32_t> counts;
    for (const std::string& text : detail_texts(own, "calls"))
      play.calls.push_back(
          {parse_node_name(node), text, ++counts[text], std::ranges::count(reads, text) == 0});
  }
}

void RacePlayer::send_next(Now now, RunOutput& output) {
  if (sent_ == count_senders(order_.play)) return;
  const std::size_t who = order_.play.timing == Timing::kReversed ? 1 - sent_ : sent_;
  ++sent_;
  Value::Map value{{"mark", cast_.marks.at(who)}};
  if (who == 1) value["second"] = true;
  if (!before_.is_nil()) value["before"] = before_;
  requests_.send({make_op({}, kSendRequest, order_.play.request, std::move(value)), cast_.entries.at(who),
                  ExaminerClients::Purpose::kDrawn, plan_.client.operation_timeout + order_.hold, who},
                 now, output);
}

bool RacePlayer::has_rested(MonotonicTime now) const {
  return ended_ == sent_ && now >= last_end_ + order_.rest;
}

/// Waits for the reading that the change is measured from, and then asks the agents to watch the calls.
bool RacePlayer::run_begin(RunOutput& output) {
  const std::vector<ExaminerClients::Reply> replies = reads_.take_replies();
  if (replies.empty()) return false;
  const Op& answer = replies.front().completion;
  RacePlay& play = order_.play;
  play.problem = answer.type == OpType::kOk ? detail_text(answer.value, "error") : answer.error;
  if (!play.problem.empty()) {
    enter(Stage::kDone);
    return true;
  }
  before_ = answer.value.member("before");
  if (play.call || (order_.lists_calls && !cast_.stores.empty() && why_no_holds_.empty())) {
    ++fault_;
    apply_fault(/*holds_reply=*/false, output);
    is_injected_ = true;
  }
  enter(Stage::kInject);
  return true;
}

/// Sends the first request once the agents are ready.
bool RacePlayer::run_inject(Now now, RunOutput& output) {
  if (asked_) return false;
  last_end_ = now.monotonic;
  if (is_injected_ && answer_.value().outcome == EnvironmentOutcome::kUnsupported && !order_.play.call) {
    // The pairs at once need no agent, so the run goes on without a list of calls.
    why_no_holds_ = answer_->reason;
    is_injected_ = false;
  } else if (is_injected_ && answer_->outcome != EnvironmentOutcome::kVerified) {
    order_.play.problem = "its calls could not be held: " + answer_->reason;
    enter(Stage::kEnd);
    return true;
  }
  send_next(now, output);
  if (order_.play.timing == Timing::kAtOnce) send_next(now, output);
  enter(order_.play.call && order_.play.senders != Senders::kOne ? Stage::kFirst : Stage::kSecond);
  return true;
}

/// Polls the agents until the first request has reached the call, or has ended without it.
bool RacePlayer::run_first(Now now, RunOutput& output) {
  if (asked_) return false;
  if (has_met_call(answer_.value().measured, order_.play)) {
    held_since_ = now.monotonic;
    queued_at_hold_ = count_queued_calls(answer_->measured, order_.play);
    if (order_.play.timing == Timing::kHeld) send_next(now, output);
    enter(Stage::kHold);
    return true;
  }
  if (!has_rested(now.monotonic)) {
    ask_agents(ProbeFault{fault_}, output);
    return false;
  }
  remove_fault(output);
  enter(Stage::kRelease);
  return true;
}

/// Ends the hold when the second request has ended. It also has a time limit, because the second request may
/// wait for a lock of the first, or for the only thread of its server.
bool RacePlayer::run_hold(MonotonicTime now, RunOutput& output) {
  const bool is_over = has_second_ended_ && now >= last_end_ + order_.rest;
  if (!is_over && now < held_since_ + order_.hold) return false;
  order_.play.held = now - held_since_;
  order_.play.second_waited = sent_ == 2 && !has_second_ended_;
  if (order_.play.second_waited) apply_fault(/*holds_reply=*/true, output);
  enter(Stage::kHoldReply);
  return true;
}

/// If the second request waits, this shows whether it waits for the held connection. TCP may keep its call
/// back until the held one has arrived. The first request gets no reply meanwhile, so it makes no new call.
bool RacePlayer::run_hold_reply(MonotonicTime now, RunOutput& output) {
  if (asked_) return false;
  reply_held_since_ = reply_held_since_.value_or(now);
  if (order_.play.second_waited && now < *reply_held_since_ + kReplyHold) return false;
  remove_fault(output);
  enter(Stage::kRelease);
  return true;
}

bool RacePlayer::run_release(MonotonicTime now) {
  if (asked_) return false;
  last_end_ = std::max(last_end_, now);
  enter(Stage::kSecond);
  return true;
}

bool RacePlayer::run_end(MonotonicTime now, RunOutput& output) {
  if (asked_ || !has_rested(now)) return false;
  if (is_injected_) {
    remove_fault(output);
    return false;
  }
  next_read_ = now;
  enter(order_.play.problem.empty() ? Stage::kRead : Stage::kDone);
  return true;
}

/// Reads the change until it is an expected one, or stands still. An unexpected one may only lack work that
/// is still going on in the background.
bool RacePlayer::run_read(Now now, RunOutput& output) {
  RacePlay& play = order_.play;
  for (const auto& [request, answer] : reads_.take_replies()) {
    play.problem = answer.type == OpType::kOk ? detail_text(answer.value, "error") : answer.error;
    if (!play.problem.empty()) {
      enter(Stage::kDone);
      return true;
    }
    ChangeReading reading = JsonFields::member<ChangeReading>(*answer.value.as_map(), "reading");
    if (!still_since_ || !schedule_.are_alike(reading.change, play.reading.change)) {
      play.settled = still_since_ ? request.sent - last_end_ : Duration();
      still_since_ = request.sent;
    }
    play.reading = std::move(reading);
    if (schedule_.expects(play) || request.sent >= *still_since_ + order_.still) {
      enter(Stage::kDone);
      return true;
    }
    if (request.sent >= last_end_ + order_.rest + plan_.expect_recovery) {
      play.settled = Duration();  // What never stands still is not the request's work.
      enter(Stage::kDone);
      return true;
    }
    next_read_ = now.monotonic + kReadChangeRest;
  }
  if (reads_.is_idle() && now.monotonic >= next_read_) ask_reader(kReadChange, now, output);
  return false;
}

bool RacePlayer::run_stage(Now now, RunOutput& output) {
  switch (stage_) {
    case Stage::kBegin:
      return run_begin(output);
    case Stage::kInject:
      return run_inject(now, output);
    case Stage::kFirst:
      return run_first(now, output);
    case Stage::kHold:
      return run_hold(now.monotonic, output);
    case Stage::kHoldReply:
      return run_hold_reply(now.monotonic, output);
    case Stage::kRelease:
      return run_release(now.monotonic);
    case Stage::kSecond:
      if (!has_rested(now.monotonic)) return false;
      send_next(now, output);
      enter(Stage::kEnd);
      return true;
    case Stage::kEnd:
      return run_end(now.monotonic, output);
    case Stage::kRead:
      return run_read(now, output);
    case Stage::kIdle:
    case Stage::kDone:
      break;
  }
  return false;
}

std::optional<RacePlay> RacePlayer::run_due(Now now, RunOutput& output) {
  for (const auto& [request, answer] : requests_.take_replies()) {
    ++ended_;
    last_end_ = now.monotonic;
    order_.play.errors.at(request.tag) = error_of_request(answer);
    if (request.tag == 0) order_.play.took = now.monotonic - request.sent;
    has_second_ended_ = has_second_ended_ || request.tag == 1;
  }
  while (run_stage(now, output)) {
  }
  if (stage_ != Stage::kDone) return std::nullopt;
  stage_ = Stage::kIdle;
  return std::move(order_.play);
}

void RacePlayer::stop(RunOutput& output) {
  requests_.abandon(output);
  reads_.abandon(output);
}

}  // namespace ordeal
