#pragma once
// What a coordinator and the replicas send each other, and what a replica stores.

#include "common/ids.h"

#include <array>
#include <compare>
#include <cstdint>
#include <optional>
#include <string_view>

namespace ordeal::quorum {

/// Orders the writes of a key. No two have the same.
struct Stamp {
  std::uint64_t counter = 0;  ///< 0: the key was never written
  NodeId writer = {};
  std::uint64_t life = 0;  ///< of the writer's process

  auto operator<=>(const Stamp&) const = default;
};

struct Copy {
  Stamp stamp = {};
  Bytes value = {};
};

enum class Kind : std::uint8_t {
  kQuery,         ///< has the key
  kFound,         ///< has the replica's copy
  kStore,         ///< has the key and a copy
  kStored,        ///< the replica has that copy, or a newer one
  kSettled,       ///< has the key, and a stamp that a write quorum has
  kFoundSettled,  ///< has the replica's copy, which a write quorum has too
};
inline constexpr std::array<std::string_view, 6> kKindNames = {"query",  "found",   "store",
                                                               "stored", "settled", "found-settled"};

struct Message {
  Kind kind = Kind::kQuery;
  std::uint64_t life = 0;    ///< of the coordinator's process
  std::uint64_t number = 0;  ///< of the operation, within that life
  Bytes key = {};
  Copy copy = {};
};

/// query, found, store, stored
[[nodiscard]] std::string_view to_text(Kind kind);

[[nodiscard]] Bytes encode(const Message& message);
[[nodiscard]] Bytes encode_copy(const Copy& copy);
// None: no core of this protocol made it.
[[nodiscard]] std::optional<Message> decode_message(std::string_view bytes);
[[nodiscard]] std::optional<Copy> decode_copy(std::string_view bytes);

}  // namespace ordeal::quorum
