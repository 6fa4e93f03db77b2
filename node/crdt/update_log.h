#pragma once
// The updates that a node keeps for others, beside the state: as long as somebody may lack them, or until
// they are too many. Also the form of everything else that the core has in Space::kLog:
//
//   "m"                 u8 format, u64 the last stamp, 3 u64 the census of the state
//   "v" actor           how many updates of that actor are in the state
//   "l" actor count     an update (message.h, Delta)
//   "t" actor count step   u32 step, and the key: where a tombstone is
//   "o" actor           nothing: that actor was a life of this node, on this disk
//   "r"                 the nodes that were removed for good (node/node_list.h)
//
// Actors, counts and steps are 8 bytes, big-endian.

#include "common/result.h"
#include "node/crdt/message.h"
#include "node/store.h"

#include <cstdint>
#include <vector>

namespace ordeal::crdt {

inline constexpr std::string_view kMetaKey = "m";
inline constexpr std::string_view kRemovedKey = "r";
inline constexpr std::uint8_t kStoreFormat = 2;

[[nodiscard]] Bytes log_key(char space, Actor actor);
[[nodiscard]] Bytes log_key(char space, const Dot& dot);
[[nodiscard]] Bytes tombstone_key(const Tag& tag);
/// Requires: log_key made it with that.
[[nodiscard]] Actor actor_in(std::string_view key);
[[nodiscard]] Dot dot_in(std::string_view key);

class UpdateLog {
 public:
  /// `store` must outlive this. `has`: what is in the state.
  [[nodiscard]] static Result<UpdateLog> open(const StoreView& store, const VersionVector& has);

  static void put(const Dot& dot, Bytes update, Batch& batch);
  /// Encoded, from the one after `count` on, as many as fit: at least one if there is one.
  [[nodiscard]] Result<std::vector<Bytes>> read(const Dot& after, std::uint64_t bytes_max) const;
  /// These updates are no longer kept.
  [[nodiscard]] const VersionVector& gone() const { return gone_; }
  /// Lets go of all up to this one.
  void cut(const Dot& last, Batch& batch);

 private:
  explicit UpdateLog(const StoreView& store) : store_(&store) {}

  const StoreView* store_;
  VersionVector gone_;
};

}  // namespace ordeal::crdt
