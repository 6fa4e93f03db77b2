#pragma once
// A success shows that an outage is over only if its request was sent after the latest refusal. Otherwise the
// outage may have begun just behind it. A kind of operation is contested until it has such a success.

#include "common/op.h"

#include <cstdint>
#include <map>
#include <string>

namespace ordeal {

class ContestedKinds {
 public:
  /// A client's event has entered the history.
  void recorded(const Op& event);

  [[nodiscard]] bool has_open_requests() const { return !open_.empty(); }
  /// An open request counts as refused.
  [[nodiscard]] bool is_contested(const std::string& kind) const;
  /// The node that last answered this kind with ok; kNoNode: none did.
  [[nodiscard]] NodeId last_server(const std::string& kind) const;

 private:
  struct Request {
    std::string kind;
    std::int64_t index = 0;  ///< of its invocation
  };
  struct Kind {
    bool contested = false;
    std::int64_t refusal = -1;  ///< the index of the latest one
    NodeId server;
  };

  std::map<ProcessId, Request> open_;
  std::map<std::string, Kind> kinds_;
};

}  // namespace ordeal
