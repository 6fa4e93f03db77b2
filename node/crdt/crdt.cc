#include "node/crdt/crdt.h"

#include "node/crdt/core.h"
#include "node/node_list.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::crdt {
namespace {

Status check(const CrdtConfig& config) {
  std::vector<NodeId> nodes = config.nodes;
  std::ranges::sort(nodes);
  if (std::ranges::adjacent_find(nodes) != nodes.end())
    return invalid_argument("nodes: a node is listed twice");
  if (!std::ranges::binary_search(nodes, config.self))
    return invalid_argument("crdt has a fixed membership, and this node is not a member");
  if (nodes.back().value() > kNodeMax)
    return invalid_argument(fmt::format("nodes: timestamps support only node ids up to {}", kNodeMax));
  if (config.heartbeat <= Duration()) return invalid_argument("heartbeat: must be positive");
  if (config.catch_up < Duration()) return invalid_argument("catch_up: must not be negative");
  if (config.clock_ahead_max <= Duration()) return invalid_argument("clock_ahead_max: must be positive");
  if (config.message_bytes_max == 0 || config.chunk_bytes == 0)
    return invalid_argument("append_bytes_max: must be positive");
  return {};
}

Result<Core::Recovered> recover(const StoreView& store) {
  const Error strange{ErrorCode::kCorruption,
                      "the data is damaged or belongs to another protocol. Check --protocol and --data. If "
                      "both are right, start the node with an empty data folder, and its peers repair it"};
  VersionVector has;
  bool sound = true;
  const Status scanned = store.scan(Space::kLog, "v", "w", [&](std::string_view key, std::string_view count) {
    sound = key.size() == 9 && count.size() == 8;
    if (sound) has.raise({actor_in(key), parse_big_endian_key(count)});
    return sound;
  });
  if (!scanned.ok()) return scanned.error();
  const auto meta = store.get(Space::kLog, kMetaKey);
  if (!meta.ok()) return meta.error();
  Stamp last;
  Census census;
  if (meta->has_value()) {
    Decoder in(**meta);
    sound = sound && in.u8() == kStoreFormat;
    last = in.id<Stamp>();
    census = {.digest = in.u64(), .live = in.u64(), .entries = in.u64()};
    sound = sound && in.finished();
  }
  std::set<Actor> lives;
  const Status listed = store.scan(Space::kLog, "o", "p", [&](std::string_view key, std::string_view) {
    sound = sound && key.size() == 9;
    if (sound) lives.insert(actor_in(key));
    return sound;
  });
  if (!listed.ok()) return listed.error();
  const auto stored_removed = store.get(Space::kLog, kRemovedKey);
  if (!stored_removed.ok()) return stored_removed.error();
  std::vector<NodeId> removed;
  if (stored_removed->has_value()) {
    Decoder in(**stored_removed);
    removed = node_list::decode_nodes(in);
    sound = sound && in.finished();
  }
  if (!sound || (!has.empty() && !meta->has_value())) return strange;
  auto log = UpdateLog::open(store, has);
  if (!log.ok()) return log.error();
  return Core::Recovered{std::move(has), last, census, *std::move(log), std::move(lives), std::move(removed)};
}

}  // namespace

Result<std::unique_ptr<Protocol>> make_crdt(CrdtConfig config, const StoreView& store, Now now, Rng& rng) {
  if (const Status status = check(config); !status.ok()) return status.error();
  const auto plants = PlantSet::parse(config.plants);
  if (!plants.ok()) return plants.error();
  auto recovered = recover(store);
  if (!recovered.ok()) return recovered.error();
  return std::unique_ptr<Protocol>(
      std::make_unique<Core>(std::move(config), *plants, store, *std::move(recovered), now, rng));
}

}  // namespace ordeal::crdt
