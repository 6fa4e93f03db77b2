#pragma once
// A node's sends, as the points of `when: net-call`.

#include "common/remote.h"
#include "common/time.h"
#include "nemesis/agent/calls/file_call.h"
#include "nemesis/faults/file_point.h"

#include <netinet/in.h>
#include <boost/json/value.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::agent {

struct Send {
  std::string host;  ///< of the far end: 4 or 16 bytes
  std::uint16_t port = 0;
  std::uint16_t own_port = 0;
  std::int64_t size = 0;
  std::string first_bytes = {};

  [[nodiscard]] std::string address() const;
  [[nodiscard]] std::string peer() const { return with_port(address(), port); }
};

class SendReader {
 public:
  /// None: the call sends nothing to another machine.
  [[nodiscard]] std::optional<Send> read(const FileCall& call);

 private:
  struct Ends {
    sockaddr_in6 own{};
    sockaddr_in6 far{};
  };
  [[nodiscard]] Ends ends_of(const FileCall& call);

  std::map<ino_t, Ends> connections_;  ///< A stream keeps its ends, and to ask for them takes six calls.
};

/// A pattern for `begins` with the first words of a message, which often tell its kind: `*type*vote*term`.
/// Empty: it is not text.
[[nodiscard]] std::string first_words(std::string_view bytes);

/// Names sends as points for the list of calls.
class SendPoints {
 public:
  [[nodiscard]] FilePoint name(const Send& send, MonotonicTime now);

 private:
  std::set<std::uint16_t> listening_;  ///< ports
  std::optional<MonotonicTime> looked_;
  std::set<std::string> patterns_;
};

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
