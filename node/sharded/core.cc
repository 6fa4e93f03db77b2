#include "node/sharded/core.h"

#include "common/codec.h"
#include "node/kv/codec.h"
#include "node/sharded/parts.h"

#include <algorithm>
#include <map>

namespace ordeal::sharded {
namespace {

constexpr std::string_view kVersionKey = "version";

}  // namespace

Status Core::open() {
  const auto count = store().get(Space::kLog, kVersionKey);
  if (!count.ok()) return count.error();
  if (count->has_value()) count_ = LogIndex(parse_big_endian_key(**count));
  return recover();
}

Output Core::step(Now now, Rng& /*rng*/, std::span<const Input> inputs) {
  now_ = now.monotonic;
  for (const Input& input : inputs) {
    if (const auto* request = std::get_if<ClientRequest>(&input)) take(*request);
    if (const auto* done = std::get_if<StorageDone>(&input)) durable_ = done->ticket;
    if (const auto* peer = std::get_if<PeerMessage>(&input)) {
      if (std::optional<Message> message = decode_message(peer->payload)) {
        arrivals_.push_back({peer->from, *std::move(message)});
      } else {
        event("message-dropped", "received a malformed message");
      }
    }
  }
  // The store shows a batch only when the step is over, so a write ends the work of this step.
  for (const Ticket before = written_; !arrivals_.empty() && written_ == before;) {
    Arrival arrival = std::move(arrivals_.front());
    arrivals_.pop_front();
    time_ = std::max(time_, arrival.message.time);
    const Status status = handle(arrival.from, std::move(arrival.message));
    if (!status.ok()) out_.events.push_back({"storage-error", status.error().message});
  }
  out_.next_wake = on_time();
  for (; !to_self_.empty() && to_self_.front().first <= durable_; to_self_.pop_front())
    arrivals_.push_back({config().self, std::move(to_self_.front().second)});
  if (!arrivals_.empty()) out_.next_wake = now_;
  return std::exchange(out_, {});
}

void Core::take(const ClientRequest& request) {
  const Result<kv::Command> command = kv::decode_command(request.command);
  if (!command.ok() || kv::find_fault(*command)) return refuse(request.id, RefusalCode::kUnsupported);
  // No node remembers sessions, so the retry of a write would take effect again.
  if (command->session && !command->read_only()) return refuse(request.id, RefusalCode::kUnsupported);
  begin({config().self, setup_.life, ++last_number_}, request.id, *command);
}

std::vector<kv::StateView> Core::view(const kv::ViewRequest& request) const {
  kv::StateView shown{.role =
                          std::ranges::count(config().shards, config().self) > 0 ? "shard" : "coordinator"};
  shown.legend =
      "Each key lives on one shard. The node that a client asks coordinates the transaction: n1.7 is the "
      "seventh of n1. A shard that has voted yes is in doubt, and keeps its locks until it learns the "
      "outcome. "
      "A saga takes no locks, and undoes its steps if one fails. "
      "With try, confirm, cancel, a shard holds an amount until it is confirmed, is cancelled or expires.";
  std::map<TransactionId, std::string> open;
  for (const auto& [id, doing] : doings()) open[id] += (open[id].empty() ? "" : "; ") + doing;
  shown.facts = {{"open transactions", std::to_string(open.size())}};
  for (const auto& [id, doing] : open) {
    if (shown.facts.size() <= kv::kViewedEntries)
      shown.facts.emplace_back(node_name(id.coordinator) + "." + std::to_string(id.number), doing);
  }
  shown.values = kv::view_values(request);
  std::erase_if(shown.values,
                [&](const auto& value) { return home_of(value.first, config().shards) != config().self; });
  return {shown};
}

ProtocolStatus Core::status() const {
  ProtocolStatus status;
  status.serving = true;
  status.figures = {{"transactions", last_number_}, {"aborts", refused_}};
  status.plants = config().plants;
  return status;
}

void Core::write(Batch batch) {
  out_.writes.push_back({++written_, std::move(batch)});
}

void Core::write(Bytes key, Bytes record) {
  Batch batch;
  batch.put(Space::kLog, std::move(key), std::move(record));
  write(std::move(batch));
}

void Core::erase(Bytes key) {
  Batch batch;
  batch.erase(Space::kLog, std::move(key));
  write(std::move(batch));
}

Status Core::load(char prefix, const std::function<bool(std::string_view)>& take_record) const {
  bool sound = true;
  Status status = store().scan(Space::kLog, Bytes(1, prefix), Bytes(1, static_cast<char>(prefix + 1)),
                               [&](std::string_view, std::string_view bytes) {
                                 sound = take_record(bytes);
                                 return sound;
                               });
  return sound ? status : Error{ErrorCode::kCorruption, "the record of a transaction cannot be decoded"};
}

Result<StateMachine::Applied> Core::run(std::string_view command, Batch& notes) {
  auto applied = machine_->apply(store(), count_ + 1, command);
  if (applied.ok() && !applied->batch.empty())
    notes.put(Space::kLog, Bytes(kVersionKey), big_endian_key((++count_).value()));
  return applied;
}

void Core::send(NodeId to, Message message) {
  if (message.kind != Kind::kPrepare) message.time = time_;
  if (to == config().self) {
    to_self_.emplace_back(written_, std::move(message));
  } else {
    out_.sends.push_back({to, encode(message), written_});
  }
}

void Core::reply(RequestId client, const kv::Reply& answer) {
  out_.forwarded_replies.push_back({client, kv::encode(answer), written_});
}

void Core::refuse(RequestId client, RefusalCode code) {
  if (code == RefusalCode::kAborted) ++refused_;
  out_.refusals.push_back({client, code, kNoNode, written_});
}

}  // namespace ordeal::sharded
