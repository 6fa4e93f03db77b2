#include "controller/player/divergence.h"

#include "controller/clients/kv_vocabulary.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

namespace ordeal::player {
namespace {

/// A node after an event.
struct Sighting {
  NodeId node;
  std::uint64_t event = 0;
};

/// Runs until an invariant breaks, or up to `end`, and then takes the data of one node.
class Scout final : public sim::Spectator {
 public:
  Scout(std::span<const Bytes> keys, std::optional<Sighting> end) : keys_(keys), end_(end) {}

  /// The node at the end, with all parts of its values in order.
  [[nodiscard]] const Divergence::Side& side() const { return side_; }
  /// Who had the updates of that node first.
  [[nodiscard]] std::optional<Sighting> first() const { return first_; }

  void stepped(MonotonicTime /*at*/, NodeId node, const Standing& /*standing*/) override { stepped_ = node; }

  bool settled(const sim::World& world) override {
    if (end_) {
      if (world.events() < end_->event) return true;
      take_data(world, end_->node);
      return false;
    }
    const NodeId node = std::exchange(stepped_, kNoNode);
    if (node == kNoNode || !world.inspect(node).running()) return true;
    const auto [first, is_new] =
        seen_.try_emplace(world.inspect(node).protocol().status().updates, Sighting{node, world.events()});
    if (!world.broken()) return true;
    if (!is_new) first_ = first->second;
    take_data(world, node);
    return false;
  }

 private:
  void take_data(const sim::World& world, NodeId id) {
    const sim::Node& node = world.inspect(id);
    const kv::ViewRequest request{.now = node.clock().read(world.now()),
                                  .store = node.storage().view(),
                                  .keys = keys_,
                                  .in_parts = true};
    side_ = {id, Duration(world.now().ns()), kv::view_of(node.protocol(), request).front().values};
    std::ranges::sort(side_.only);
  }

  std::span<const Bytes> keys_;
  std::optional<Sighting> end_;
  NodeId stepped_;
  std::map<std::vector<std::uint64_t>, Sighting> seen_;  ///< by ProtocolStatus::updates
  std::optional<Sighting> first_;
  Divergence::Side side_;
};

std::vector<Bytes> keys_of(const Plan& plan, const History& history) {
  const KvVocabulary& vocabulary = find_kv_vocabulary(plan.workload.name);
  std::set<Bytes> keys;
  for (const Op& op : history) {
    if (op.type != OpType::kInvoke || op.process == kNemesisProcess) continue;
    for (const kv::Step& step : vocabulary.steps(op)) keys.insert(step.key);
  }
  return {keys.begin(), keys.end()};
}

Divergence::Side without(const Divergence::Side& side, const Divergence::Side& other) {
  Divergence::Side rest{side.node, side.at};
  std::ranges::set_difference(side.only, other.only, std::back_inserter(rest.only));
  return rest;
}

}  // namespace

std::optional<Divergence> find_divergence(const Plan& plan, sim::SimOptions how,
                                          const sim::SimResult& known) {
  if (known.outcome != sim::Outcome::kInvariant || known.kind != "convergence") return std::nullopt;
  const std::vector<Bytes> keys = keys_of(plan, known.history);
  how.checker_steps_max = 1;
  Scout later(keys, std::nullopt);
  how.spectator = &later;
  if (!sim::simulate(plan, known.seed, how).ok() || !later.first()) return std::nullopt;
  Scout earlier(keys, later.first());
  how.spectator = &earlier;
  if (!sim::simulate(plan, known.seed, how).ok() || later.side().only == earlier.side().only)
    return std::nullopt;
  return Divergence{{without(later.side(), earlier.side()), without(earlier.side(), later.side())}};
}

}  // namespace ordeal::player
