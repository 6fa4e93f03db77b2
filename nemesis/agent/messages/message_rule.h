#pragma once
// One fault of the kind `request` or `dns`: which messages it chooses, and what it has done so far.

#include "common/message_fault.h"
#include "common/prng.h"
#include "common/remote.h"
#include "common/time.h"
#include "nemesis/agent/json.h"
#include "nemesis/agent/messages/protocols.h"
#include "nemesis/agent/messages/segment.h"
#include "nemesis/agent/messages/statements.h"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace ordeal::agent {

enum class MessageShape : std::uint8_t {
  kLoseReply,
  kStatus,
  kDelay,
  kRepeat,
  kHold,
  kFail,
  kNotFound,
  kTimeout
};

/// The members of such a fault, as for Mechanism::read.
[[nodiscard]] boost::json::object read_message_fault(bool of_lookups, JsonObject& body);

struct MessageRule {
  /// Requires: read_message_fault has given the members.
  explicit MessageRule(const boost::json::object& members);

  /// Adds each of `names` with each search domain of this resolv.conf, as a resolver tries them.
  void add_search_domains(const std::string& resolv_conf);

  /// Whether it is about the connections with this far end.
  [[nodiscard]] bool covers(const SocketAddress& remote) const;
  /// `line`: none if the message is not an HTTP request.
  [[nodiscard]] bool applies_to(const std::optional<RequestLine>& line) const;
  [[nodiscard]] bool applies_to(const DnsQuery& query) const;
  /// Counts a message that it applies to. The first is always chosen, unless the share is 0.
  [[nodiscard]] bool choose();
  /// The same for a call to a database, which it also lists. Requires: `call`.
  [[nodiscard]] bool choose(const Statement& statement);

  MessageShape shape = MessageShape::kLoseReply;
  bool of_lookups = false;
  bool of_clients = false;  ///< the far end calls the node
  std::vector<Remote> remotes;
  std::string method;
  std::string path;
  std::vector<std::string> names;
  bool is_silent = false;
  bool delays_reply = false;
  Duration delay;
  std::uint32_t status = 0;
  std::uint64_t share_ppm = 0;
  std::uint64_t calls_max = 0;
  std::optional<CallChoice> call;
  Rng rng;

  std::uint64_t met = 0;
  std::uint64_t chosen = 0;
  std::uint64_t struck = 0;        ///< fewer than were chosen, if a reply has not come
  std::vector<std::string> calls;  ///< the first of those that it met, if it has a `call`
  std::set<std::string> reads;     ///< those of them that do not write
  std::uint64_t queued = 0;        ///< the calls behind the held one on its connection, which are not listed
  bool is_list_closed = false;     ///< the held call has passed, and only its reply is still held
};

}  // namespace ordeal::agent
