#pragma once
// What nodes tell each other. The form: u8 kind, then the members in their order.

#include "common/codec.h"
#include "node/crdt/record.h"
#include "node/crdt/version_vector.h"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace ordeal::crdt {

/// An update: what changes, and what it depends on.
struct Delta {
  Dot dot;
  Stamp stamp;
  /// Its nearest dependencies: who has these has all that its node had.
  VersionVector needs;
  std::vector<Change> changes;

  friend bool operator==(const Delta&, const Delta&) = default;
};
[[nodiscard]] Bytes encode_update(const Delta& delta);

/// What a node has, on its disk. Sent now and then, so that who has more sends the rest.
struct Digest {
  std::uint64_t life = 0;    ///< of the sender's process
  std::uint64_t number = 0;  ///< grows within it: later ones count
  /// `has` leaves out the counts that are as in this earlier digest, which the receiver acknowledged: every
  /// restart adds an actor, and few of them still write. 0: nothing is left out.
  std::uint64_t since = 0;
  VersionVector has;
  std::uint64_t state = 0;           ///< the hash of all records
  std::uint64_t heard_life = 0;      ///< acknowledges the receiver's last digest: its `life`
  std::uint64_t heard_number = 0;    ///< and its `number`
  std::vector<NodeId> removed = {};  ///< for good, sorted; takes no bytes if there are none
};
/// Updates of one actor follow each other.
struct Deltas {
  std::vector<Delta> deltas;
};
/// A piece of the whole state, for who lacks updates that nobody keeps any more.
struct StatePart {
  std::uint64_t transfer = 0;  ///< names it
  std::uint64_t offset = 0;
  bool last = false;
  Bytes bytes;
};
/// Please go on from here. Offset 0: the sender of this does not know the transfer.
struct StateWanted {
  std::uint64_t transfer = 0;
  std::uint64_t offset = 0;
};
/// Please hand over so much of a bounded counter.
struct RightsWanted {
  Bytes key;
  Actor actor;
  std::int64_t amount = 0;  ///< positive
};
using Message = std::variant<Digest, Deltas, StatePart, StateWanted, RightsWanted>;

[[nodiscard]] Bytes encode(const Message& message);
/// The same message as Deltas, of updates that are encoded.
[[nodiscard]] Bytes encode_updates(std::span<const Bytes> updates);
/// None: no core of this protocol made it.
[[nodiscard]] std::optional<Message> decode_message(std::string_view payload);

/// "digest", "deltas", "state-part", "state-wanted", "rights-wanted".
[[nodiscard]] std::string_view kind_name(const Message& message);
[[nodiscard]] std::span<const std::string_view> kind_names();
/// All that it says, but for the data.
[[nodiscard]] std::string to_text(const Message& message);

}  // namespace ordeal::crdt
