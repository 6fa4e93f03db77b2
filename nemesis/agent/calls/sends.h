#pragma once
// A node's sends, as the points of `when: net-call`.

#include "common/remote.h"
#include "nemesis/agent/calls/file_call.h"

#include <boost/json/value.hpp>

#include <optional>
#include <string>
#include <vector>

namespace ordeal::agent {

struct Send {
  std::string host;  ///< of the far end: 4 or 16 bytes
  std::uint16_t port = 0;
  std::uint16_t own_port = 0;
  std::int64_t size = 0;
  std::string first_bytes = {};

  [[nodiscard]] std::string peer() const;
};
/// None: the call sends nothing to another machine.
[[nodiscard]] std::optional<Send> read_send(const FileCall& call);

/// An element of `sends` in `PUT /file-calls`.
struct WantedSend {
  explicit WantedSend(const boost::json::value& body);

  /// It leaves `unsynced` to the caller.
  [[nodiscard]] bool matches(const Send& send) const;

  std::uint64_t event;
  bool any_peer;
  bool of_clients;  ///< a reply to anybody but `addresses`
  std::vector<Remote> addresses;
  std::string begins;
  bool unsynced;
  std::string file;
};

}  // namespace ordeal::agent
