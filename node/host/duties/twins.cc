#include "node/host/duties/twins.h"

#include "common/check.h"
#include "node/host/duties/core.h"
#include "node/host/duties/memory_storage.h"
#include "node/kv/state_machine.h"
#include "node/kv/state_view.h"
#include "node/protocols/twin_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <map>
#include <optional>
#include <utility>

namespace ordeal::host {
namespace {

/// A core with a host and a store of its own.
class TwinCopy final : private CoreOutlet, private StorageSink {
 public:
  [[nodiscard]] Status start(const ProtocolRow& row, const CoreConfig& config, Now now, Rng rng) {
    storage_->start(*this);
    auto protocol = row.make(config, storage_->view(), LogIndex(), now, rng);
    if (!protocol.ok()) return protocol.error();
    protocol_ = *std::move(protocol);
    core_.emplace(CoreParts{config.self, storage_.get(), protocol_.get(), machine_.get(), this,
                            config.request_timeout + seconds(1)},
                  rng.split("core"));
    return {};
  }

  /// False: the core has given up on its data.
  [[nodiscard]] bool run(Now now) {
    do {
      failed_ = !core_->turn(now, inbox).ok() || failed_;
    } while (!failed_ && (core_->owes_turn() || !inbox.empty()));
    return !failed_;
  }

  [[nodiscard]] const Protocol& protocol() const { return *protocol_; }
  [[nodiscard]] const StoreView& store() const { return storage_->view(); }
  [[nodiscard]] MonotonicTime next_wake() const { return core_->next_wake(); }

  Inbox inbox;
  std::vector<Delivery> deliveries;
  std::vector<Outgoing> messages;

 private:
  void hand_over(std::vector<Delivery>& answered, std::vector<Outgoing>& sent) override {
    std::ranges::move(answered, std::back_inserter(deliveries));
    std::ranges::move(sent, std::back_inserter(messages));
    answered.clear();
    sent.clear();
  }
  // What a liar reports is not evidence, so its events are not passed on.
  void happened(const Event& event) override { failed_ = failed_ || event.name == "storage-error"; }
  void advanced(StorageProgress progress) override { inbox.storage.push_back(std::move(progress)); }
  void failed(Error /*error*/) override { failed_ = true; }
  void wrote(Duration /*sync*/, std::uint64_t /*bytes*/) override {}

  const std::unique_ptr<Storage> storage_ = make_memory_storage(std::nullopt);
  const std::unique_ptr<StateMachine> machine_ = kv::make_kv_state_machine();
  std::unique_ptr<Protocol> protocol_;
  std::optional<Core> core_;
  bool failed_ = false;
};

class Twins final : public Protocol, public kv::Viewable {
 public:
  Twins(const ProtocolRow& row, CoreConfig config, TwinSettings settings)
      : row_(row), config_(std::move(config)), settings_(std::move(settings)) {
    for (const std::size_t copy : {0, 1}) {
      for (const NodeId peer : settings_.sides[copy]) talks_with_[peer][copy] = true;
    }
  }

  [[nodiscard]] Status start(std::size_t copy, Now now, Rng& rng) {
    copies_[copy] = std::make_unique<TwinCopy>();
    return copies_[copy]->start(row_, config_, now, Rng(rng.next()));
  }

  Output step(Now now, Rng& rng, std::span<const Input> inputs) override {
    if (settings_.sides[0].empty() && now.monotonic >= pick_at_) pick_sides(now.monotonic, rng);
    for (const Input& input : inputs) {
      if (const auto* message = std::get_if<PeerMessage>(&input)) route(*message);
      if (const auto* request = std::get_if<ClientRequest>(&input))
        copies_[rng.below(2)]->inbox.submissions.push_back(
            {request->id.value(), request->command, request->read_only});
    }
    Output out;
    for (const std::size_t copy : {0, 1}) {
      const bool goes_on = copies_[copy]->run(now);
      collect(copy, out);
      if (goes_on) continue;
      const Status restarted = start(copy, now, rng);
      ORDEAL_CHECK(restarted.ok());  // It has started with these settings before.
    }
    out.next_wake = std::max(now.monotonic, std::min(copies_[0]->next_wake(), copies_[1]->next_wake()));
    return out;
  }

  [[nodiscard]] std::vector<kv::StateView> view(const kv::ViewRequest& request) const override {
    std::vector<kv::StateView> views;
    for (const std::size_t copy : {0, 1}) {
      const TwinCopy& twin = *copies_[copy];
      views.push_back(kv::view_of(twin.protocol(), {request.now, twin.store(), request.keys}).front());
      std::string peers;
      for (const auto& [peer, copies] : talks_with_) {
        if (copies[copy] && !is_twin(peer)) peers += " " + node_name(peer);
      }
      views.back().facts.emplace_back("talks with", peers.empty() ? "no honest node" : peers.substr(1));
    }
    return views;
  }

  [[nodiscard]] ProtocolStatus status() const override { return foremost().status(); }
  [[nodiscard]] Standing standing() const override { return foremost().standing(); }

 private:
  /// The copy that leads, if one does, so that faults find the leader.
  [[nodiscard]] const Protocol& foremost() const {
    const Standing first = copies_[0]->protocol().standing();
    const Standing second = copies_[1]->protocol().standing();
    return copies_[std::pair(second.leader, second.term) > std::pair(first.leader, first.term) ? 1 : 0]
        ->protocol();
  }

  [[nodiscard]] bool is_twin(NodeId node) const { return std::ranges::count(settings_.nodes, node) > 0; }

  /// Each peer gets the first copy, the second, or both.
  void pick_sides(MonotonicTime now, Rng& rng) {
    pick_at_ = now + settings_.period;
    for (const NodeId peer : config_.voters) {
      const std::uint64_t pick = rng.below(3);
      talks_with_[peer] = {pick != 1, pick != 0};
    }
  }

  void route(const PeerMessage& message) {
    const bool named = is_twin(message.from) && !message.payload.empty();
    for (const std::size_t copy : {0, 1}) {
      if (named ? message.payload.front() != static_cast<char>(copy) : !talks_with_[message.from][copy])
        continue;
      copies_[copy]->inbox.messages.push_back({message.from, message.payload.substr(named ? 1 : 0)});
    }
  }

  void collect(std::size_t copy, Output& out) {
    for (Outgoing& message : std::exchange(copies_[copy]->messages, {})) {
      if (is_twin(message.to)) message.payload.insert(0, 1, static_cast<char>(copy));
      if (is_twin(message.to) || talks_with_[message.to][copy])
        out.sends.push_back({message.to, std::move(message.payload), {}});
    }
    for (Delivery& delivery : std::exchange(copies_[copy]->deliveries, {})) {
      const RequestId id(delivery.token);
      if (const auto* refused = std::get_if<Refused>(&delivery.result)) {
        out.refusals.push_back({id, refused->code, refused->leader, {}});
      } else {
        out.forwarded_replies.push_back({id, std::get<Bytes>(std::move(delivery.result))});
      }
    }
  }

  const ProtocolRow& row_;
  const CoreConfig config_;
  const TwinSettings settings_;
  std::array<std::unique_ptr<TwinCopy>, 2> copies_;
  std::map<NodeId, std::array<bool, 2>> talks_with_;  ///< of an honest peer: which copies
  MonotonicTime pick_at_;
};

}  // namespace

Result<std::unique_ptr<Protocol>> make_core_or_twins(const ProtocolRow& row, const CoreConfig& config,
                                                     const StoreView& store, LogIndex applied, Now now,
                                                     Rng& rng) {
  TwinSettings settings;
  if (const auto refused = read_twin_settings(config, settings))
    return invalid_argument(fmt::format("{}: {}", refused->name, refused->why));
  if (settings.nodes.empty()) return row.make(config, store, applied, now, rng);
  // Twins are one voter that lies, so both copies need the same folder id. Only the id 0 can be shared.
  CoreConfig vouched = config;
  vouched.peers.clear();
  if (std::ranges::count(settings.nodes, config.self) == 0)
    return row.make(vouched, store, applied, now, rng);
  auto twins = std::make_unique<Twins>(row, std::move(vouched), std::move(settings));
  for (const std::size_t copy : {0, 1}) {
    if (const Status status = twins->start(copy, now, rng); !status.ok()) return status.error();
  }
  return std::unique_ptr<Protocol>(std::move(twins));
}

}  // namespace ordeal::host
