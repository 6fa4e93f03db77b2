#pragma once
// Faults on single messages: the requests that a node serves or makes, and its lookups of names.

#include "common/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// Values of `to` that only these faults have.
inline constexpr std::string_view kToPeers = "peers";
inline constexpr std::string_view kToResolver = "its resolver";

/// The keys of a plan that are not figures.
struct MessageKeys {
  std::string method = {};
  std::string path = {};                ///< a pattern, without the query
  std::vector<std::string> names = {};  ///< patterns of the names that are looked up
  bool silent = false;                  ///< after a lost reply, the connection is not reset
  bool reply = false;                   ///< the reply is delayed instead of the request
  std::vector<std::string> kinds = {};  ///< of `packets` in the simulator: only these messages are affected

  friend bool operator==(const MessageKeys&, const MessageKeys&) = default;
};

/// Later calls to a database are neither listed nor chosen.
inline constexpr std::size_t kCallsListedMax = 1000;

/// One of the calls that other nodes make to a database.
struct CallChoice {
  std::string text = {};     ///< the statement without its values, as the agent lists it
  std::uint32_t number = 0;  ///< among the calls with this text, from 1. 0: the calls are only listed
};

struct MessageFault {
  bool of_lookups = false;
  std::string shape;
  MessageKeys keys = {};
  double share = 100;           ///< percent
  std::uint64_t calls_max = 0;  ///< that it strikes at each node; 0: any number
  std::uint32_t seed = 0;       ///< chooses the share
  Duration delay = {};
  std::uint32_t status = 0;
  std::optional<CallChoice> call = {};  ///< the fault is at the database, and `to` names its callers

  [[nodiscard]] std::string_view kind() const { return of_lookups ? "dns" : "request"; }
};

}  // namespace ordeal
