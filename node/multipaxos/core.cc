#include "node/multipaxos/core.h"

#include "common/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <typeinfo>

namespace ordeal::multipaxos {

Core::Core(MultiPaxosConfig config, PlantSet plants, Recovered recovered, Now now, Rng& rng)
    : LogReplica(std::move(config), std::move(recovered.identity), std::move(recovered.first_writes),
                 recovered.slots.chosen(), rng),
      plants_(plants),
      quorum_{.accept = config_.accept_quorum, .apart = plants.has(Bug::kP11)},
      slots_(std::move(recovered.slots)),
      promised_(recovered.promised),
      received_(slots_.chosen()),
      accepted_(slots_.chosen()) {
  survey_ = incarnation_;
  begin(now, rng);
  // A lease counts on this node's promise to hold back for a while, which it may have made just before it
  // stopped.
  if (config_.read_mode == ReadMode::kLease) heard_leader_at_ = clock();
  reset_election_timer();
  for (const Plant& plant : plants_.active()) {
    event("plant-active", fmt::format("PLANTED BUG {}: {}", plant.id, plant.text));
  }
  first_events_ = std::move(out_.events);
}

// --- The step --------------------------------------------------------------------------------------------

Output Core::step(Now now, Rng& rng, std::span<const Input> inputs) {
  begin(now, rng);
  for (const Input& input : inputs) {
    std::visit([this](const auto& given) { take(given); }, input);
  }
  if (!failed_) tick();
  return finish();
}

Output Core::finish() {
  if (!failed_) act();
  slots_.trim_cache();
  return end_step(next_wake(), [this](NodeId to, const ForwardReplies& m) { send(to, promised_, m); });
}

void Core::act() {
  if (std::exchange(again_, false) && !proposing_ && may_propose()) prepare(false);
  advance_phase_1();
  start_requests();
  if (leads()) {
    count_acceptances();
    advance_change();
    propose_open();
    start_reads();
    confirm_rounds();
    send_accepts();
    advance_transfer();
    leave_if_removed();
  }
  hand_out(slots_, chosen());
  answer_ready_reads();
  compact();
  identity_.note(seat());
}

void Core::tick() {
  enter_cluster();
  expire_forwards();
  expire_ready_reads();
  drop_idle_snapshots();
  if (studies_ && clock() >= studies_->deadline) {
    studies_->teacher = next_teacher();
    ask_teacher();
  }
  if (proposing_) lead_tick();
  if (!leads() && clock() >= election_deadline_) campaign();
}

MonotonicTime Core::next_wake() const {
  if (failed_) return clock() + seconds(3600);
  MonotonicTime wake = election_deadline_;
  if (leads()) wake = proposing_->checks_due;
  if (proposing_) wake = std::min(wake, proposing_->heartbeat_due);
  if (studies_) wake = std::min(wake, studies_->deadline);
  if (!forwards_.empty()) wake = std::min(wake, forwards_.begin()->second.deadline);
  if (!ready_reads_.empty()) wake = std::min(wake, ready_reads_.front().deadline);
  return wake;
}

// --- Inputs ----------------------------------------------------------------------------------------------

void Core::take(const PeerMessage& input) {
  if (failed_) return;
  const std::optional<std::string_view> payload = open_envelope(input);
  if (!payload) return;
  std::optional<Message> message = decode_message(*payload);
  if (!message) {
    drop_malformed(input.from);
    return;
  }
  std::visit([&](auto& body) { handle(input.from, message->ballot, body); }, message->body);
}

void Core::take(const StorageDone& input) {
  ORDEAL_CHECK(input.ticket <= issued_);
  durable_ = std::max(durable_, input.ticket);
  if (failed_) return;
  while (!claims_.empty() && claims_.front().ticket <= durable_) {
    accepted_ = std::max(accepted_, claims_.front().received);
    claims_.pop_front();
  }
  // A proposer is an acceptor like any other: it counts itself when it cannot forget.
  if (!proposing_) return;
  if (durable_ >= proposing_->own_promise) proposing_->tally.promised(config_.self);
  if (leads()) proposing_->tally.accepted(config_.self, chosen() + 1, accepted_);
}

// --- Storage ---------------------------------------------------------------------------------------------

void Core::fail_storage(const Error& error) {
  if (failed_) return;
  if (proposing_) stop_proposing("its log cannot be read");
  leader_ = kNoNode;
  abandon_forwards();
  stop_participating(error);
}

// --- What the node says of itself ------------------------------------------------------------------------

ProtocolStatus Core::status() const {
  ProtocolStatus status;
  switch (role_) {
    case Role::kLeader:
      status.role = "leader";
      break;
    case Role::kPreparing:
      status.role = "candidate";
      break;
    case Role::kSurveying:
      status.role = "pre-candidate";
      break;
    case Role::kFollower:
      status.role = counts(members(), config_.self) ? "follower" : "learner";
      break;
  }
  // Until a new leader has chosen what phase 1 found, nobody is answered.
  status.serving = leader_ != kNoNode && (!leads() || chosen() >= proposing_->settled);
  tell_repair(members().voters, members().folders, status);
  const Entry* open = slots_.find(chosen() + 1);
  status.figures = {{"ballot-node", promised_.node.value()},
                    {"open-slots", slots_.last() - chosen()},
                    {"open-round", open == nullptr ? 0 : open->ballot.round}};
  status.term = Term{promised_.round};
  status.leader = leader_;
  status.commit = chosen();
  status.applied = executed_;
  status.first_index = slots_.start().index + 1;
  status.last_index = slots_.last();
  status.voters = members().voters;
  status.learners = members().learners;
  for (const NodeId node : slots_.eras().members_since(chosen() + 1)) {
    if (node == config_.self) continue;
    PeerStatus peer{.node = node, .match = {}, .state = {}, .learner = !counts(members(), node)};
    if (leads()) {
      const auto known = proposing_->peers.find(node);
      if (known != proposing_->peers.end()) {
        peer.match = std::max(known->second.received, known->second.chosen);
        const bool behind = known->second.chosen + config_.window < chosen();
        peer.state = !recently_active(known->second) ? "silent" : behind ? "learning" : "accepting";
      }
    }
    status.peers.push_back(std::move(peer));
  }
  for (const Plant& plant : plants_.active()) status.plants.emplace_back(plant.id);
  return status;
}

void Core::inspect(LogIndex marks_from, Inspection& seen) const {
  seen.node = config_.self;
  seen.folder = identity_.folder();
  seen.leader = leads();
  seen.ballot = proposing_ ? proposing_->ballot : Ballot{};
  seen.promised = promised_;
  seen.promise_durable = promise_written_ <= durable_;
  seen.chosen = chosen();
  seen.chain = slots_.chain_at(chosen());
  seen.applied = executed_;
  seen.installing = installing_.has_value();
  seen.start = slots_.start().index;
  seen.last = slots_.last();
  seen.accepts = slots_.accepts();
  seen.durable = durable_;
  seen.eras = slots_.eras().all();
  seen.quorum = quorum_;
  seen.malformed = malformed_;
  seen.marks.clear();
  for (LogIndex index = std::max(marks_from, slots_.start().index + 1); index <= slots_.last(); ++index) {
    const Entry* entry = slots_.find(index);
    if (entry == nullptr) continue;
    seen.marks.push_back({index, entry->ballot, entry->value, entry->written <= durable_});
  }
}

Standing Core::standing() const {
  // Slots may be chosen before they are on this disk.
  LogIndex durable = accepted_;
  for (const Entry* entry = slots_.find(durable); entry != nullptr && entry->written > durable_;
       entry = slots_.find(durable)) {
    durable = durable - 1;
  }
  return {.leader = leads(),
          .term = Term{promised_.round},
          .joint = !slots_.eras().settled(chosen() + 1),
          .vote = promised_.node,
          .commit = chosen(),
          .last = slots_.last(),
          .durable = durable,
          .intact = identity_.is_intact()};
}

Inspection inspect(const Protocol& core, LogIndex marks_from) {
  Inspection seen;
  inspect(core, marks_from, seen);
  return seen;
}

void inspect(const Protocol& core, LogIndex marks_from, Inspection& seen) {
  // The class is final: comparing types is enough, and costs next to nothing where a dynamic_cast would
  // search.
  ORDEAL_CHECK(typeid(core) == typeid(Core));
  static_cast<const Core&>(core).inspect(marks_from, seen);
}

}  // namespace ordeal::multipaxos
