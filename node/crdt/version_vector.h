#pragma once
// Who has made how many updates, and which of them somebody knows: the causal context of the whole store.
// Updates of an actor are counted from 1 and are only ever taken in order, so one number says all of them
// (Almeida, Shoker, Baquero: Delta state replicated data types, 2018, section 4: the context without its
// cloud of dots).

#include "common/codec.h"
#include "common/ids.h"
#include "common/prng.h"

#include <algorithm>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::crdt {

/// One life of a node, as somebody who makes updates. A process that starts is another one: what it may have
/// forgotten of its former life is then never said a second time with another meaning.
using Actor = StrongInt<struct ActorTag>;

/// The upper 16 bits are the node's, the others chance.
[[nodiscard]] Actor make_actor(NodeId node, std::uint64_t chance);
[[nodiscard]] NodeId node_of(Actor actor);

/// An update: its actor, and which one of that actor's it is.
struct Dot {
  Actor actor;
  std::uint64_t count = 0;

  friend auto operator<=>(const Dot&, const Dot&) = default;
};
/// "n2/5".
[[nodiscard]] std::string to_text(const Dot& dot);

class VersionVector {
 public:
  using Counts = std::vector<Dot>;  ///< by actor

  [[nodiscard]] std::uint64_t at(Actor actor) const {
    const auto found = std::lower_bound(counts_.begin(), counts_.end(), actor, Before());
    return found == counts_.end() || found->actor != actor ? 0 : found->count;
  }
  [[nodiscard]] bool covers(const Dot& dot) const { return dot.count <= at(dot.actor); }
  [[nodiscard]] bool covers(const VersionVector& other) const;

  /// To at least this count.
  void raise(const Dot& dot);
  void join(const VersionVector& other);
  /// Leaves out the actors of which `other` has at least as many updates.
  void drop_covered(const VersionVector& other);

  [[nodiscard]] const Counts& counts() const { return counts_; }
  [[nodiscard]] bool empty() const { return counts_.empty(); }
  /// All updates together.
  [[nodiscard]] std::uint64_t sum() const { return sum_; }
  /// Equal vectors have equal marks; others differ but by a rare chance.
  [[nodiscard]] std::uint64_t mark() const { return mark_; }

  friend bool operator==(const VersionVector& a, const VersionVector& b) { return a.counts_ == b.counts_; }

 private:
  struct Before {
    bool operator()(const Dot& dot, Actor actor) const { return dot.actor.value() < actor.value(); }
  };

  Counts counts_;  ///< none is 0
  std::uint64_t sum_ = 0;
  std::uint64_t mark_ = 0;
};

void encode(Encoder& out, const VersionVector& vector);
/// Fails the decoder on bytes that no encoder made.
[[nodiscard]] VersionVector decode_vector(Decoder& in);

/// What clients carry from node to node: opaque text.
[[nodiscard]] std::string to_token(const VersionVector& vector);
/// None: no node gave this out.
[[nodiscard]] std::optional<VersionVector> parse_token(std::string_view token);

}  // namespace ordeal::crdt
