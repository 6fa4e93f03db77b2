#include "node/crdt/core.h"

#include "common/check.h"
#include "node/crdt/transaction.h"
#include "node/kv/codec.h"

#include <fmt/format.h>

#include <algorithm>
#include <typeinfo>
#include <utility>

namespace ordeal::crdt {
namespace {

MergeRules rules_of(const CrdtConfig& config, const PlantSet& plants) {
  return {.last_writer_wins = config.last_writer_wins,
          .keeps_one_sided = plants.has(Bug::kC2),
          .tie_keeps_own = plants.has(Bug::kC6),
          .one_sibling = plants.has(Bug::kC10),
          .removes_unseen = plants.has(Bug::kC11)};
}

}  // namespace

Core::Core(CrdtConfig config, PlantSet plants, const StoreView& store, Recovered recovered, Now now, Rng& rng)
    : config_(std::move(config)),
      plants_(plants),
      store_(store),
      life_(rng.next()),
      // PLANT C1: the same name in every life.
      self_(make_actor(config_.self, plants.has(Bug::kC1) ? 0 : life_)),
      removed_(std::move(recovered.removed)),
      began_empty_(recovered.has.empty() && !config_.damaged),
      recovering_(config_.damaged),
      has_(std::move(recovered.has)),
      frontier_(has_),
      // PLANT C8: what the last life had given or seen is forgotten.
      clock_(config_.self, plants.has(Bug::kC8) ? Stamp() : recovered.last,
             {.logical = !plants.has(Bug::kC7), .named = !plants.has(Bug::kC6)}),
      census_(recovered.census),
      log_(std::move(recovered.log)),
      workspace_(store, rules_of(config_, plants)),
      lives_(std::move(recovered.lives)),
      next_digest_(now.monotonic),
      next_push_(now.monotonic) {
  lives_.insert(self_);
  for (const NodeId node : config_.nodes) {
    if (node != config_.self && !is_removed(node)) others_.push_back(node);
  }
  for (const Plant& plant : plants_.active())
    first_events_.push_back({"plant-active", fmt::format("PLANTED BUG {}: {}", plant.id, plant.text)});
}

// --- The step ---------------------------------------------------------------------------------------------

Output Core::step(Now now, Rng& rng, std::span<const Input> inputs) {
  now_ = now;
  rng_ = &rng;
  out_ = {};
  out_.events = std::exchange(first_events_, {});
  if (!failed_) send_states();
  for (const Input& input : inputs) {
    std::visit([this](const auto& given) { take(given); }, input);
  }
  if (!failed_) catch_up();
  serve_requests();
  if (!failed_ && next_digest_ <= now_.monotonic) {
    forget();
    push_updates();  // A digest must not overtake the updates that it counts.
    say_what_is_here();
  }
  Output output;
  finish(output);
  rng_ = nullptr;
  return output;
}

void Core::finish(Output& output) {
  if (failed_) {
    // What this step decided hangs on records that cannot be read: none of it leaves.
    roll_back_counts();
    output.refusals = std::move(out_.refusals);
    output.events = std::move(out_.events);
    output.next_wake = now_.monotonic + seconds(3600);
    return;
  }
  if (next_push_ <= now_.monotonic) push_updates();
  workspace_.write_to(batch_, census_);
  if (!batch_.empty() || !raised_.empty()) {
    write_figures();
    out_.writes.push_back({++written_, std::exchange(batch_, {})});
  }
  out_.next_wake = unpushed_.empty() ? next_digest_ : std::min(next_digest_, next_push_);
  for (const Request& request : requests_) out_.next_wake = std::min(out_.next_wake, request.until);
  output = std::move(out_);
}

/// The status must not count updates that never reached the store.
void Core::roll_back_counts() {
  VersionVector stored;
  for (const Dot& dot : has_.counts()) {
    const auto before = raised_.find(dot.actor);
    stored.raise(before == raised_.end() ? dot : Dot{dot.actor, before->second});
  }
  has_ = std::move(stored);
  raised_.clear();
}

void Core::write_figures() {
  for (const auto& [actor, before] : raised_)
    batch_.put(Space::kLog, log_key('v', actor), big_endian_key(has_.at(actor)));
  raised_.clear();
  Encoder meta;
  meta.u8(kStoreFormat);
  meta.id(clock_.last());
  for (const std::uint64_t figure : {census_.digest, census_.live, census_.entries}) meta.u64(figure);
  batch_.put(Space::kLog, Bytes(kMetaKey), std::move(meta).take());
}

void Core::event(std::string name, std::string text) {
  out_.events.push_back({std::move(name), std::move(text)});
}

void Core::event_once(std::string_view name, std::string_view text) {
  if (!told_once_.contains(name)) event(*told_once_.emplace(name).first, std::string(text));
}

bool Core::worked(const Status& status) {
  if (status.ok()) return true;
  if (!std::exchange(failed_, true)) event("storage-error", status.error().message);
  return false;
}

void Core::take(const PeerMessage& input) {
  if (failed_) return;
  const auto message = decode_message(input.payload);
  if (!message)
    return event("message-dropped",
                 fmt::format("received a malformed message from {}", node_name(input.from)));
  if (is_removed(input.from)) return take_from_removed(*message, input.from);
  if (!std::ranges::contains(others_, input.from))
    return event_once(
        "not-a-member",
        fmt::format("{} is not a member, and is ignored. Check the --peer flags", node_name(input.from)));
  std::visit([&](const auto& body) { take(body, input.from); }, *message);
}

// --- Requests ---------------------------------------------------------------------------------------------

void Core::take(const ClientRequest& input) {
  auto command = kv::decode_command(input.command);
  if (!command.ok() || kv::find_fault(*command))
    return answer(input.id, {.code = kv::ReplyCode::kInvalid, .duplicate = false, .index = {}, .results = {}},
                  own_written_);
  // Who has a session wants a retry to count once, and no node knows what another has just taken.
  const bool retries = command->session && !command->read_only();
  auto seen = command->token.empty() ? VersionVector() : parse_token(command->token);
  if (retries || !can_carry_out(*command) || !seen) {
    out_.refusals.push_back({input.id, RefusalCode::kUnsupported, kNoNode, {}});
    return;
  }
  // PLANT C13: what a client has seen elsewhere does not matter.
  if (plants_.has(Bug::kC13)) seen = VersionVector();
  requests_.push_back({input.id, *std::move(command), *std::move(seen), now_.monotonic + config_.catch_up});
}

void Core::serve_requests() {
  std::erase_if(requests_, [this](Request& request) { return serve(request); });
}

bool Core::serve(Request& request) {
  const bool behind = !has_.covers(request.seen);
  // A removed node gets no more updates, and is about to be stopped.
  const bool is_out = failed_ || is_removed(config_.self);
  if (is_out || (behind && request.until <= now_.monotonic)) {
    out_.refusals.push_back(
        {request.id, is_out ? RefusalCode::kNoLeader : RefusalCode::kBehind, kNoNode, {}});
    return true;
  }
  if (behind) {
    event_once("request-waited", "a request waits for updates that its client saw on another node");
    return false;
  }
  const bool reads = request.command.read_only();
  const Stamp stamp = reads ? Stamp() : clock_.tick(now_.wall);
  auto carried = carry_out(request.command, signature(stamp), workspace_);
  if (!carried.ok()) {
    (void)worked(carried.error());
    return serve(request);
  }
  if (carried->lacks && now_.monotonic < request.until) {
    if (!std::exchange(request.asked_for_rights, true)) ask_for_rights(*carried->lacks);
    return false;
  }
  if (!carried->changes.empty()) make_update(stamp, std::move(carried->changes));
  // What another node's updates made may be lost with the power here; they have it, and the token says so.
  answer(request.id, std::move(carried->reply), own_written_);
  return true;
}

void Core::answer(RequestId id, kv::Reply reply, Ticket after) {
  reply.index = LogIndex(has_.sum());
  reply.token = to_token(frontier_);
  out_.forwarded_replies.push_back({id, kv::encode(reply), after});
}

// --- What it says of itself -------------------------------------------------------------------------------

ProtocolStatus Core::status() const {
  ProtocolStatus status;
  status.serving = !failed_ && !is_removed(config_.self);
  status.recovering = recovering_;
  if (recovering_) status.advice = "This node has lost its data, and copies the state from its peers.";
  if (is_removed(config_.self)) status.advice = advice_when_removed();
  status.figures = {
      {"updates", has_.sum()}, {"updates-waiting", early_.size()}, {"actors", has_.counts().size()}};
  status.digest = census_.digest ^ has_.mark();
  status.updates.resize(std::ranges::max(config_.nodes).value());
  for (const auto& [actor, count] : has_.counts()) {
    const std::size_t origin = node_of(actor).value() - 1;
    if (origin < status.updates.size()) status.updates[origin] += count;
  }
  status.entries_live = census_.live;
  // A step that failed may have cut the log beyond the counts that were rolled back.
  const std::uint64_t logged = has_.sum() - std::min(has_.sum(), log_.gone().sum());
  status.entries_held = census_.entries + logged + early_.size();
  for (const Plant& plant : plants_.active()) status.plants.emplace_back(plant.id);
  return status;
}

Inspection inspect(const Protocol& core) {
  ORDEAL_CHECK(typeid(core) == typeid(Core));  // The class is final.
  return static_cast<const Core&>(core).inspect();
}

}  // namespace ordeal::crdt
