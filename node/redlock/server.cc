#include "node/redlock/server.h"

#include "common/codec.h"
#include "node/kv/codec.h"
#include "node/kv/state_machine.h"
#include "node/kv/state_view.h"
#include "node/redlock/lock_table.h"
#include "node/redlock/plants.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <utility>

namespace ordeal::redlock {
namespace {

constexpr std::string_view kCountKey = "count";  // of commands that changed the store: the versions of values
constexpr Duration kIdle = seconds(10);          // Locks expire when they are asked for, so nothing is due.
constexpr Duration kSweepPeriod = seconds(1);
constexpr const char* kLostAdvice =
    "This server has lost its grants, its tokens and its copy of the resource, and no peer can restore them. "
    "It serves nothing. See docs/guides/store.md.";

class Server : public Protocol, public kv::Viewable {
 public:
  Server(ServerConfig config, Identity identity, LockTable table, const StoreView& store, LogIndex count)
      : config_(std::move(config)),
        identity_(std::move(identity)),
        table_(std::move(table)),
        store_(store),
        count_(count) {}

  Output step(Now now, Rng& /*rng*/, std::span<const Input> inputs) override {
    Output out;
    for (const Input& input : inputs) {
      if (const auto* request = std::get_if<ClientRequest>(&input)) take(*request, now, out);
      if (const auto* done = std::get_if<StorageDone>(&input)) durable_ = done->ticket;
      // Ignored: the servers only ask each other whether they are empty.
      if (const auto* message = std::get_if<PeerMessage>(&input)) static_cast<void>(identity_.hear(*message));
    }
    // The store shows a batch when the step is over, so the command after a write waits for the next step.
    for (const LogIndex before = count_; !waiting_.empty() && count_ == before; waiting_.pop_front())
      serve_store(waiting_.front(), out);
    out.next_wake = waiting_.empty() ? now.monotonic + kIdle : now.monotonic;
    sweep(now, out);
    tend_identity(now, out);
    return out;
  }

  [[nodiscard]] std::vector<kv::StateView> view(const kv::ViewRequest& request) const override {
    kv::StateView shown{.role = identity_.is_recovering() ? "lost" : "lock server",
                        .timers = table_.view(request.now)};
    shown.legend =
        "The servers never talk to each other. A client holds a lock while a majority of them have granted "
        "it. Each server lets its grant expire by its own clock.\n"
        "A grant raises the server's token counter. The client takes the highest count as its fencing token. "
        "The servers also hold the resource: data/KEY is its value, after the token or version of its write, "
        "and "
        "fence/KEY is the highest token that has used it.";
    shown.facts = table_.view_counters();
    shown.facts.emplace_back("granted locks", std::to_string(shown.timers.size()));
    shown.values = kv::view_values(request);
    return {shown};
  }

  [[nodiscard]] ProtocolStatus status() const override {
    ProtocolStatus status;
    status.serving = identity_.has_cluster();
    status.recovering = identity_.is_recovering();
    status.advice = status.recovering ? kLostAdvice : identity_.advice({}, {}, /*has_leader=*/false);
    status.figures = {{"locks", table_.size()}, {"commands", count_.value()}};
    status.plants = config_.plants;
    return status;
  }

  [[nodiscard]] Standing standing() const override {
    Standing standing;
    standing.intact = identity_.is_intact();
    return standing;
  }

 private:
  void sweep(Now now, Output& out) {
    if (!table_.is_crowded()) return;
    if (now.monotonic >= sweep_at_) {
      sweep_at_ = now.monotonic + kSweepPeriod;
      Batch batch;
      table_.forget_free(now, batch);
      // No sync is needed. If the batch is lost, the locks and their counters are still there.
      if (!batch.empty() && config_.durability != Durability::kNone)
        out.writes.push_back({Ticket(), std::move(batch)});
    }
    out.next_wake = std::min(out.next_wake, sweep_at_);
  }

  /// There is never a leader to invite an empty server, so only a founder enters the cluster.
  void tend_identity(Now now, Output& out) {
    static_cast<void>(identity_.enter_cluster());  // Ignored: the clients know the members.
    Batch batch;
    identity_.finish(now.monotonic, {}, {batch, written_ + 1, durable_}, out);
    if (!batch.empty()) out.writes.push_back({++written_, std::move(batch)});
  }

  void take(const ClientRequest& request, Now now, Output& out) {
    if (!identity_.has_cluster())
      return out.refusals.push_back({request.id, RefusalCode::kNoLeader, kNoNode, {}});
    const auto command = kv::decode_command(request.command);
    const auto locks = [](const kv::Step& step) { return kv::is_lock_step(step.kind); };
    if (!command.ok() || std::ranges::none_of(command->steps, locks)) {
      waiting_.push_back(request);
    } else if (command->steps.size() > 1 || command->session || kv::find_fault(*command)) {
      out.refusals.push_back({request.id, RefusalCode::kUnsupported, kNoNode, {}});
    } else {
      serve_lock(request.id, command->steps.front(), now, out);
    }
  }

  void serve_lock(RequestId id, const kv::Step& step, Now now, Output& out) {
    Batch batch;
    kv::Reply reply;
    reply.results.push_back(table_.apply(step, now, batch, out.events));
    if (!reply.results.front().ok) reply.code = kv::ReplyCode::kAborted;
    Ticket synced;
    if (!batch.empty() && config_.durability != Durability::kNone) {
      if (config_.durability == Durability::kSync) synced = ++written_;
      out.writes.push_back({synced, std::move(batch)});
    }
    out.forwarded_replies.push_back({id, kv::encode(reply), synced});
  }

  void serve_store(const ClientRequest& request, Output& out) {
    auto applied = machine_->apply(store_, count_ + 1, request.command);
    if (!applied.ok()) return out.events.push_back({"storage-error", applied.error().message});
    if (!applied->batch.empty()) {
      applied->batch.put(Space::kLog, Bytes(kCountKey), big_endian_key((++count_).value()));
      out.writes.push_back({++written_, std::move(applied->batch)});
    } else if (!request.read_only) {
      out.events.push_back({"write-refused", "the condition of a write did not hold"});
    }
    // A read waits too: it may have seen what is not on the disk yet.
    out.forwarded_replies.push_back({request.id, std::move(applied->reply), written_});
  }

  const ServerConfig config_;
  Identity identity_;
  LockTable table_;
  const StoreView& store_;
  const std::unique_ptr<StateMachine> machine_ = kv::make_kv_state_machine();
  LogIndex count_;
  Ticket written_;
  Ticket durable_;
  MonotonicTime sweep_at_;
  std::deque<ClientRequest> waiting_;  ///< for the store
};

/// Whether the store has anything but the server's identity.
Result<bool> has_served(const StoreView& store) {
  bool found = false;
  const Status status = store.scan(Space::kLog, "", "", [&](std::string_view key, std::string_view) {
    found = key != kIdentityKey;
    return !found;
  });
  if (!status.ok()) return status.error();
  return found;
}

}  // namespace

Result<std::unique_ptr<Protocol>> make_server(const ServerConfig& config, const StoreView& store, Now now,
                                              Rng& rng) {
  for (const std::string& id : config.plants) {
    if (std::ranges::none_of(plants(), [&](const Plant& plant) { return plant.id == id; }))
      return invalid_argument(fmt::format("redlock has no planted bug {}; allowed: {} to {}", id,
                                          plants().front().id, plants().back().id));
  }
  const auto planted = [&](const char* id) { return std::ranges::count(config.plants, id) > 0; };
  LockTable table({.wall_clock = config.wall_clock || planted("L5"),  // PLANT L5
                   .restart_delay = planted("L4") ? Duration() : config.restart_delay,
                   .release_ignores_owner = planted("L2"),
                   .extend_recreates = planted("L7")},
                  now);
  if (config.durability != Durability::kNone && !planted("L4")) {  // PLANT L4
    if (const Status loaded = table.load(store); !loaded.ok()) return loaded.error();
  }
  const auto count = store.get(Space::kLog, kCountKey);
  if (!count.ok()) return count.error();
  const LogIndex commands(count->has_value() ? parse_big_endian_key(**count) : 0);
  const Result<bool> has_data = has_served(store);
  if (!has_data.ok()) return has_data.error();
  IdentityConfig who = config.identity;
  // The other settings give up the locks at a crash on purpose.
  if (config.durability != Durability::kSync) who.peers.clear();
  Result<Identity> identity = Identity::open(std::move(who), store, /*is_new=*/!*has_data, rng);
  if (!identity.ok()) return identity.error();
  return std::unique_ptr<Protocol>(
      std::make_unique<Server>(config, std::move(*identity), std::move(table), store, commands));
}

Result<Refounding> refound(NodeId self, const StoreView& store, LogIndex /*applied*/, Rng& rng) {
  const Result<bool> has_data = has_served(store);
  if (!has_data.ok()) return has_data.error();
  Refounding result{.batch = {}, .keeps_data = *has_data};
  static_cast<void>(Identity::found_alone(self, rng, result.batch));  // Ignored: a server has no membership.
  return result;
}

}  // namespace ordeal::redlock
