#pragma once
// Finds the members of the nodes' own messages that carry broadcast elements. Elements are small integers,
// and so are counters and versions, so a single match proves nothing. A member is not a carrier if it ever
// has an element before a client sent it, or if another member of its message type has clearly more of them.

#include "common/time.h"
#include "common/value.h"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <unordered_set>
#include <utility>

namespace ordeal::maelstrom {

/// The members of `body` that have `element` as a number, a string or a name. A nested member is named by its
/// path, such as "batch.value", without the names that hold a digit, which are mostly data.
[[nodiscard]] std::set<std::string> members_with(const Value& body, std::int64_t element);

class CarrierSearch {
 public:
  /// `added`: when a client sent each element.
  explicit CarrierSearch(std::map<std::int64_t, Duration> added) : added_(std::move(added)) {}

  void observe(Duration sent, const Value& body);
  [[nodiscard]] std::set<std::string> carriers() const;

 private:
  struct Member {
    std::unordered_set<std::int64_t> elements;
    bool too_early = false;
  };

  std::map<std::int64_t, Duration> added_;
  std::map<Value, std::map<std::string, Member>> members_;  ///< by message type and path
};

}  // namespace ordeal::maelstrom
