#include "node/multipaxos/core.h"

#include "common/check.h"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <typeinfo>

namespace ordeal::multipaxos {

Core::Core(MultiPaxosConfig config, PlantSet plants, Recovered recovered, Now now, Rng& rng)
    : config_(std::move(config)),
      plants_(plants),
      quorum_{.accept = config_.accept_quorum, .apart = plants.has(Bug::kP11)},
      slots_(std::move(recovered.slots)),
      promised_(recovered.promised),
      batch_(std::move(recovered.first_writes)),
      received_(slots_.chosen()),
      accepted_(slots_.chosen()),
      handed_out_(slots_.chosen()),
      executed_(slots_.chosen()),
      incarnation_(rng.next()) {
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

void Core::begin(Now now, Rng& rng) {
  now_ = now;
  rng_ = &rng;
  std::swap(out_.events, first_events_);
}

Output Core::finish() {
  if (!failed_) act();
  if (failed_) {
    // What this step decided hangs on a log that cannot be read: none of it leaves.
    Output refused;
    refused.refusals = std::move(out_.refusals);
    refused.events = std::move(out_.events);
    out_ = std::move(refused);
    batch_ = {};
    replies_.clear();
  }
  flush_replies();
  if (!batch_.empty()) out_.writes.push_back({++issued_, std::exchange(batch_, {})});
  slots_.trim_cache();
  out_.next_wake = next_wake();
  rng_ = nullptr;
  return std::move(out_);  // A vector that was moved from is empty: ready for the next step.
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
  hand_out();
  answer_ready_reads();
  compact();
}

void Core::tick() {
  expire_requests();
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
  std::optional<Message> message = decode_message(input.payload);
  if (!message || input.from == kNoNode || input.from == config_.self) {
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

void Core::drop_malformed(NodeId from) {
  ++malformed_;
  // One event for 1, 2, 4, 8 ... of them: a flood does not fill the host's log.
  if (std::has_single_bit(malformed_)) {
    event("message-dropped",
          fmt::format("{} malformed messages so far, the last from {}", malformed_, node_name(from)));
  }
}

// --- Storage ---------------------------------------------------------------------------------------------

void Core::fail_storage(const Error& error) {
  if (failed_) return;
  if (proposing_) stop_proposing("its log cannot be read");
  leader_ = kNoNode;
  abandon_forwards();
  for (const ReadyRead& ready : ready_reads_) refuse(ready.read.origin, RefusalCode::kNoLeader);
  ready_reads_.clear();
  refuse_all(arrived_reads_, RefusalCode::kNoLeader);
  refuse_all(arrived_writes_, RefusalCode::kNoLeader);
  failed_ = true;
  event("storage-error", "this node stops participating: " + error.message);
}

bool Core::survives(const Status& status) {
  if (!status) fail_storage(status.error());
  return status.ok();
}

Ticket Core::last_write() const {
  return batch_.empty() ? issued_ : issued_ + 1;
}

// --- Outputs ---------------------------------------------------------------------------------------------

void Core::send_payload(Ticket after, NodeId to, Bytes payload) {
  if (out_.sends.empty()) out_.sends.reserve(8);  // A leader sends to every peer.
  out_.sends.push_back({to, std::move(payload), after});
}

void Core::event(std::string name, std::string text) {
  out_.events.push_back({std::move(name), std::move(text)});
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
      status.role = members().is_voter(config_.self) ? "follower" : "learner";
      break;
  }
  // Until a new leader has chosen what phase 1 found, nobody is answered.
  status.serving = leader_ != kNoNode && (!leads() || chosen() >= proposing_->settled);
  status.figures = {{"ballot-node", promised_.node.value()}, {"open-slots", slots_.last() - chosen()}};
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
    PeerStatus peer{.node = node, .match = {}, .state = {}, .learner = !members().is_voter(node)};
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
          .durable = durable};
}

namespace {

const Core& core_of(const Protocol& core) {
  // The class is final: comparing types is enough, and costs next to nothing where a dynamic_cast would
  // search.
  ORDEAL_CHECK(typeid(core) == typeid(Core));
  return static_cast<const Core&>(core);
}

}  // namespace

Inspection inspect(const Protocol& core, LogIndex marks_from) {
  Inspection seen;
  inspect(core, marks_from, seen);
  return seen;
}

void inspect(const Protocol& core, LogIndex marks_from, Inspection& seen) {
  core_of(core).inspect(marks_from, seen);
}

}  // namespace ordeal::multipaxos
