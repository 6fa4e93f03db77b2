#include "controller/clients/ordeal_kv.h"

#include "common/op_errors.h"
#include "controller/clients/kv_vocabulary.h"
#include "controller/clients/kv_wire.h"
#include "controller/clients/policy_client.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal {
namespace {

/// With jitter, so that clients refused together do not come back together.
constexpr BackoffPolicy kBackOff{milliseconds(10), milliseconds(320), Jitter::kEqual};

}  // namespace

OrdealKv::OrdealKv(ProcessId process, const OrdealKvOptions& options)
    : session_(static_cast<std::uint64_t>(process.value()) + 1),
      options_(options),
      vocabulary_(find_kv_vocabulary(options.workload)) {
  ORDEAL_CHECK(process.value() >= 0);
  ORDEAL_CHECK(may_ask(options.home));
}

ClientOutput OrdealKv::on(Now now, Rng& rng, const ClientInput& input) {
  ClientOutput output;
  if (const auto* start = std::get_if<Invoke>(&input)) {
    invoke(now, rng, *start, output);
  } else if (!open_) {
    // Ignored: it belongs to an operation that has its outcome.
  } else if (const auto* answer = std::get_if<WireReply>(&input)) {
    reply(now, rng, *answer, output);
  } else if (const auto* lost = std::get_if<WireClosed>(&input)) {
    closed(now, rng, *lost, output);
  } else {
    timer(now, std::get<TimerFired>(input), output);
  }
  return output;
}

void OrdealKv::invoke(Now now, Rng& rng, const Invoke& input, ClientOutput& output) {
  ORDEAL_CHECK(!open_);
  open_ = Operation{};
  open_->op = input.op;
  const std::optional<Attempt>& attempt = input.attempt;
  if (attempt) {
    open_->endpoint = attempt->node;
  } else {
    open_->endpoint = options_.sticky ? options_.home : random_node(rng);
  }
  std::vector<kv::Step> steps = vocabulary_.steps(input.op);
  if (steps.empty()) {
    open_->error = fmt::format("{} of this key and value is not an operation of ordeal-kv", input.op.f);
    give_up(output);
    return;
  }
  set_command(std::move(steps), attempt && attempt->repeats ? first_stamp_ : std::nullopt);
  first_stamp_ = open_->command.session;
  open_->deadline = now.monotonic + (attempt ? attempt->timeout : options_.operation_timeout);
  open_->deadline_timer = ++last_timer_;
  output.timers.push_back({open_->deadline_timer, open_->deadline});
  try_once(now, output);
}

void OrdealKv::reply(Now now, Rng& rng, const WireReply& input, ClientOutput& output) {
  if (open_->flight != input.id) return;
  open_->flight.reset();
  const KvAnswer answer = decode_answer(open_->command.steps, input.status, input.body);
  if (answer.kind == KvAnswerKind::kDone || answer.kind == KvAnswerKind::kNotMatched) {
    if (options_.tokens && !answer.token.empty()) token_ = answer.token;
    answered(now, rng, answer, output);
    return;
  }
  open_->error = answer.error;
  if (answer.kind == KvAnswerKind::kIndefinite) open_->may_have_happened = true;
  const bool hinted = may_ask(answer.leader) && answer.leader != open_->endpoint;
  try_failed(now, rng, answer.try_elsewhere, hinted ? answer.leader : next_node(open_->endpoint), output);
}

void OrdealKv::closed(Now now, Rng& rng, const WireClosed& input, ClientOutput& output) {
  if (open_->flight != input.id) return;
  open_->flight.reset();
  open_->error = fmt::format("{}: {}", input.sent ? kErrorConnectionLost : kErrorNotSent, input.reason);
  if (input.sent) open_->may_have_happened = true;
  try_failed(now, rng, true, next_node(open_->endpoint), output);
}

void OrdealKv::timer(Now now, const TimerFired& input, ClientOutput& output) {
  const bool at_end = input.id == open_->deadline_timer;
  if (!at_end && input.id != open_->retry_timer) return;
  if (open_->flight) {
    output.cancels.push_back(*open_->flight);
    open_->flight.reset();
    open_->error = "timeout";
    open_->may_have_happened = true;
    if (!at_end) open_->endpoint = next_node(open_->endpoint);
  }
  if (at_end || !may_try_again()) {
    give_up(output);
  } else {
    try_once(now, output);
  }
}

void OrdealKv::set_command(std::vector<kv::Step> steps, std::optional<kv::SessionStamp> stamp) {
  open_->command = {.session = stamp, .steps = std::move(steps), .token = token_};
  if (!stamp && (options_.retry || options_.repeated) && options_.sessions && !open_->command.read_only())
    open_->command.session = {session_, ++sequence_};
}

void OrdealKv::try_once(Now now, ClientOutput& output) {
  ++open_->attempts;
  open_->flight = ++last_wire_;
  std::optional<Duration> timeout;
  if (options_.sends_timeout) timeout = open_->deadline - now.monotonic;
  if (timeout && options_.retry) timeout = std::min(*timeout, options_.attempt_timeout);
  output.sends.push_back(
      {*open_->flight, open_->endpoint, "POST", "/v1/txn", encode_transaction(open_->command, timeout)});
  if (!options_.retry) return;
  open_->retry_timer = ++last_timer_;
  const MonotonicTime end = now.monotonic + options_.attempt_timeout;
  if (end < open_->deadline) output.timers.push_back({open_->retry_timer, end});
}

void OrdealKv::try_failed(Now now, Rng& rng, bool try_elsewhere, NodeId next, ClientOutput& output) {
  const bool again = options_.retry && try_elsewhere && may_try_again();
  const MonotonicTime at =
      now.monotonic +
      (again ? backoff_delay(kBackOff, static_cast<std::uint32_t>(open_->attempts), rng) : Duration());
  if (!again || at >= open_->deadline) {
    give_up(output);
    return;
  }
  open_->endpoint = next;
  open_->retry_timer = ++last_timer_;
  output.timers.push_back({open_->retry_timer, at});
}

bool OrdealKv::may_try_again() const {
  return options_.sessions || !open_->may_have_happened || open_->command.read_only();
}

void OrdealKv::answered(Now now, Rng& rng, const KvAnswer& answer, ClientOutput& output) {
  KvMeaning meaning = vocabulary_.meaning(open_->op, open_->command.steps, answer, rng);
  if (!meaning.next.empty()) {
    open_->received = std::move(meaning.value);
    open_->may_have_happened = false;  // So far it only looked.
    set_command(std::move(meaning.next));
    try_once(now, output);
    return;
  }
  ClientOutcome result = outcome(meaning.ok ? OpType::kOk : OpType::kFail);
  result.value = std::move(meaning.value);
  result.version = meaning.version;
  if (!meaning.ok) result.error = answer.error;
  if (meaning.seen) result.extra.emplace("seen", *std::move(meaning.seen));
  output.outcome = std::move(result);
  open_.reset();
}

void OrdealKv::give_up(ClientOutput& output) {
  const bool unknown = open_->may_have_happened && !open_->command.read_only();
  const bool received = unknown && open_->received;
  ClientOutcome result = outcome(received ? OpType::kOk : unknown ? OpType::kInfo : OpType::kFail);
  if (received) result.value = *open_->received;
  if (!received) result.error = open_->error;
  result.safe_to_repeat = first_stamp_ && first_stamp_ == open_->command.session;
  output.outcome = std::move(result);
  open_.reset();
}

ClientOutcome OrdealKv::outcome(OpType type) const {
  ClientOutcome result;
  result.type = type;
  result.value = open_->op.value;
  result.node = open_->endpoint;
  if (open_->command.session) result.session = open_->command.session->client;
  if (options_.retry && open_->attempts > 0) result.attempt = open_->attempts;
  return result;
}

bool OrdealKv::may_ask(NodeId node) const {
  return node != kNoNode && node.value() <= options_.nodes && std::ranges::count(options_.avoided, node) == 0;
}

NodeId OrdealKv::random_node(Rng& rng) const {
  NodeId node;
  while (!may_ask(node)) node = NodeId(static_cast<std::uint32_t>(1 + rng.below(options_.nodes)));
  return node;
}

NodeId OrdealKv::next_node(NodeId node) const {
  do {
    node = NodeId(node.value() % options_.nodes + 1);
  } while (!may_ask(node));
  return node;
}

std::unique_ptr<Client> make_ordeal_kv(ProcessId process, const OrdealKvOptions& options) {
  return std::make_unique<OrdealKv>(process, options);
}

}  // namespace ordeal
