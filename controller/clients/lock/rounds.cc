#include "controller/clients/lock/rounds.h"

#include "controller/clients/kv_wire.h"
#include "controller/clients/program_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::lock {
namespace {

/// Once a round is decided, the other servers get this fraction of the timeout. Without it the next request
/// would often overtake this one on its way to them; with all of it, one silent server would slow every
/// round.
constexpr std::int64_t kGraceDivisor = 8;

}  // namespace

std::size_t Votes::count(Vote::Kind kind) const {
  return static_cast<std::size_t>(std::ranges::count(all, kind, &Vote::kind));
}

std::vector<NodeId> Votes::consenting() const {
  std::vector<NodeId> nodes;
  for (const Vote& vote : all) {
    if (vote.yes()) nodes.push_back(vote.node);
  }
  return nodes;
}

std::string Votes::why_lost(std::string_view if_no) const {
  const auto failed = std::ranges::find_if_not(all, &Vote::answered);
  return count(Vote::Kind::kNo) > 0 || failed == all.end() ? std::string(if_no) : failed->error;
}

void Rounds::begin_step(MonotonicTime now, Rng& rng, ClientOutput& output) {
  now_ = now;
  rng_ = &rng;
  output_ = &output;
}

void Rounds::take(const ClientInput& input) {
  if (const auto* reply = std::get_if<WireReply>(&input)) {
    count(reply->id, options_.first_program > 0
                         ? read_program_answer(reply->body)
                         : read_node_answer(command_.steps, reply->status, reply->body));
  } else if (const auto* closed = std::get_if<WireClosed>(&input)) {
    count(closed->id,
          {.kind = closed->sent ? Vote::Kind::kUnknown : Vote::Kind::kRefused, .error = closed->reason});
  } else if (std::get<TimerFired>(input).id == last_timer_ && after_timer_) {
    std::exchange(after_timer_, nullptr)();
  }
}

void Rounds::ask(Request request, Counted next) {
  if (!options_.independent) return ask(std::move(request), {contact_}, std::move(next));
  std::vector<NodeId> nodes;
  nodes.reserve(options_.nodes);
  for (std::uint32_t n = 1; n <= options_.nodes; ++n) nodes.emplace_back(n);
  ask(std::move(request), nodes, std::move(next));
}

void Rounds::ask(Request request, const std::vector<NodeId>& nodes, Counted next) {
  request_ = std::move(request);
  if (options_.first_program > 0) {
    request_.key.insert(0, options_.key_prefix);
  } else {
    command_.steps = to_steps(request_);
    body_ = encode_transaction(command_);
  }
  votes_.quorum = options_.independent ? options_.nodes / 2 + 1 : 1;
  votes_.all.reserve(nodes.size());
  decided_ = false;
  after_round_ = std::move(next);
  for (const NodeId node : nodes) send(node);
  wait(nodes.empty() ? Duration() : options_.lock.server_timeout, [this] { end_round(); });
}

void Rounds::wait(Duration length, Next next) {
  after_timer_ = std::move(next);
  output_->timers.push_back({++last_timer_, now_ + length});
}

void Rounds::back_off(Next next) {
  const std::int64_t most = options_.lock.retry_delay.ns();
  wait(Duration(rng_->between(most / 4, most)), std::move(next));
}

void Rounds::reach(HolderStage stage, Next next) {
  output_->stage = stage;
  wait(Duration(), std::move(next));
}

void Rounds::send(NodeId node) {
  flights_.emplace(++last_wire_, node);
  if (options_.first_program == 0)
    return output_->sends.push_back({last_wire_, node, "POST", "/v1/txn", body_});
  output_->sends.push_back({last_wire_, node, kProgramLine,
                            fmt::format("client-{}", options_.first_program + node.value() - 1),
                            to_line(request_, node, options_.lock.server_timeout)});
}

void Rounds::count(WireId id, Vote vote) {
  const auto flight = flights_.extract(id);
  if (flight.empty()) return;
  vote.node = flight.mapped();
  const bool redirected = vote.kind == Vote::Kind::kRefused && vote.leader != kNoNode &&
                          vote.leader != vote.node && vote.leader.value() <= options_.nodes;
  if (redirected && !options_.independent) {
    contact_ = vote.leader;
    return send(contact_);
  }
  votes_.all.push_back(std::move(vote));
  if (flights_.empty()) return end_round();
  const bool lost = votes_.count(Vote::Kind::kYes) + flights_.size() < votes_.quorum;
  if (decided_ || !(votes_.won() || lost)) return;
  decided_ = true;
  wait(options_.lock.server_timeout / kGraceDivisor, [this] { end_round(); });
}

void Rounds::end_round() {
  for (const auto& [id, node] : std::exchange(flights_, {})) {
    output_->cancels.push_back(id);
    votes_.all.push_back({.node = node, .error = "timeout"});
  }
  if (!options_.independent && !votes_.all.front().answered())
    contact_ = NodeId(contact_.value() % options_.nodes + 1);
  after_timer_ = nullptr;
  std::exchange(after_round_, nullptr)(std::exchange(votes_, {}));
}

}  // namespace ordeal::lock
