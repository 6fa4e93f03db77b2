#pragma once
// An answer shows that an outage is over only if its request was sent after the latest refusal. Otherwise the
// outage may have begun just behind it. A kind of operation is contested until it has such an answer. The
// examiner asks for the contested kinds in rounds, and only the requests of the latest round count.

#include "common/op.h"

#include <cstdint>
#include <map>
#include <string>

namespace ordeal {

class ContestedKinds {
 public:
  /// A client's event has entered the history.
  void recorded(const Op& event);

  void begin_round();
  [[nodiscard]] bool had_rounds() const { return round_ > 0; }
  /// They are limited, because the answers of a slow node always overlap the refusals of its standbys.
  [[nodiscard]] bool has_rounds_left() const;

  [[nodiscard]] bool has_open_requests() const;
  /// An open request counts as refused.
  [[nodiscard]] bool is_contested(const std::string& kind) const;
  /// The node that last answered this kind with ok; kNoNode: none did.
  [[nodiscard]] NodeId last_server(const std::string& kind) const;

 private:
  struct Request {
    std::string kind;
    std::int64_t index = 0;  ///< of its invocation
    std::uint32_t round = 0;
  };
  struct Kind {
    bool contested = false;
    std::int64_t refusal = -1;  ///< the index of the latest one
    NodeId server;
  };

  std::map<ProcessId, Request> open_;
  std::map<std::string, Kind> kinds_;
  std::uint32_t round_ = 0;
  std::uint32_t late_answers_ = 0;  ///< to requests from before the first round. Each may cut a round short
};

}  // namespace ordeal
