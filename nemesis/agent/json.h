#pragma once
// Strict reading of JSON objects: each member is asked for by name and range, and what nobody asked for is an
// error that names it. The first error is kept, so a reader asks for all members and then looks once.

#include "common/result.h"
#include "nemesis/agent/peers.h"

#include <boost/json/object.hpp>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::agent {

class JsonObject {
 public:
  explicit JsonObject(boost::json::object object = {}) : object_(std::move(object)) {}
  /// A text that is no JSON object gives an empty one, which is refused.
  [[nodiscard]] static JsonObject parse(std::string_view text);

  [[nodiscard]] bool has(std::string_view name) const { return object_.contains(name); }

  /// A member that is not what it must be refuses the object, and is read as zero or empty.
  [[nodiscard]] std::int64_t integer(std::string_view name, std::int64_t low, std::int64_t high);
  [[nodiscard]] std::int64_t integer_or(std::string_view name, std::int64_t low, std::int64_t high,
                                        std::int64_t otherwise);
  /// False if it is absent.
  [[nodiscard]] bool flag(std::string_view name);
  [[nodiscard]] std::string text(std::string_view name);
  [[nodiscard]] std::vector<std::string> texts(std::string_view name);

  void refuse(std::string why, ErrorCode code = ErrorCode::kInvalidArgument);
  /// The first refusal.
  [[nodiscard]] const Status& status() const { return status_; }
  /// The same, or else kInvalidArgument when a member was not asked for.
  [[nodiscard]] Status finish();
  /// What was read, unless finish() fails.
  template <class T>
  [[nodiscard]] Result<T> finish(T read) {
    const Status finished = finish();
    return finished ? Result<T>(std::move(read)) : finished.error();
  }

 private:
  /// Null, and refused, if it is absent.
  [[nodiscard]] const boost::json::value& ask(std::string_view name);

  boost::json::object object_;
  std::set<std::string, std::less<>> asked_;
  Status status_;
};

/// An array of node names, each of them allowed and there once; the error lists the allowed ones.
[[nodiscard]] std::set<NodeId> read_nodes(JsonObject& object, std::string_view member,
                                          const std::set<NodeId>& allowed);
/// The same with at least one, as their names in order.
[[nodiscard]] boost::json::array read_peer_names(JsonObject& object, std::string_view member,
                                                 const std::set<NodeId>& allowed);
/// The nodes of what read_peer_names gave.
[[nodiscard]] std::set<NodeId> named_peers(const boost::json::value& names);

/// {"ipv4": 80, "ipv6": 23}
[[nodiscard]] boost::json::object by_family(const std::map<Family, std::uint64_t>& packets);

}  // namespace ordeal::agent
