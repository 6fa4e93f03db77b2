#pragma once
// Who is a member, slot by slot. A change of members is a command in a slot; it names the slot from which it
// is in force, a window later, so that what is in the pipeline keeps the acceptors that it was sent to
// (Paxos Made Simple 3: the servers that execute instance i + alpha are those of the state after i).

#include "common/codec.h"
#include "common/ids.h"
#include "node/identity/folders.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::multipaxos {

/// Sorted lists without repetition; nobody is in both.
struct Members {
  std::vector<NodeId> voters;    ///< acceptors that count
  std::vector<NodeId> learners;  ///< are sent everything, and counted nowhere
  Folders folders = {};          ///< of the voters

  [[nodiscard]] bool is_voter(NodeId node) const;
  [[nodiscard]] bool is_member(NodeId node) const;
  friend bool operator==(const Members&, const Members&) = default;
};

[[nodiscard]] Members normalized(Members members);
/// Why these cannot be the members of a cluster, or nothing. Requires sorted lists.
[[nodiscard]] std::optional<std::string> find_fault(const Members& members);
/// "voters n1 n2 n3, learners n4".
[[nodiscard]] std::string to_text(const Members& members);

/// Members from slot `from` on.
struct Era {
  LogIndex from;
  Members members;
  friend bool operator==(const Era&, const Era&) = default;
};
void encode(Encoder& out, const Era& era);
[[nodiscard]] Bytes encode(const Era& era);
[[nodiscard]] Era decode_era(Decoder& in);
[[nodiscard]] std::optional<Era> decode_era(std::string_view bytes);

/// The eras that matter: the one of the oldest slot that is still open, and later ones.
class Eras {
 public:
  Eras() = default;
  /// Requires: not empty, ascending.
  explicit Eras(std::vector<Era> eras) : eras_(std::move(eras)) {}

  [[nodiscard]] const Members& at(LogIndex slot) const { return era_at(slot).members; }
  /// When `slot` is in the last era that is known: nothing is about to change.
  [[nodiscard]] bool settled(LogIndex slot) const { return eras_.back().from <= slot; }
  [[nodiscard]] const Era& latest() const { return eras_.back(); }
  [[nodiscard]] const std::vector<Era>& all() const { return eras_; }
  /// Everybody who is a member at `slot` or later, sorted.
  [[nodiscard]] std::vector<NodeId> members_since(LogIndex slot) const;
  /// Adds a later one, which replaces those that would have begun after it.
  void add(Era era);
  /// The eras as they are from `slot` on.
  [[nodiscard]] std::vector<Era> since(LogIndex slot) const;
  void forget_before(LogIndex slot) { eras_ = since(slot); }

 private:
  [[nodiscard]] const Era& era_at(LogIndex slot) const;
  std::vector<Era> eras_;
};

}  // namespace ordeal::multipaxos
