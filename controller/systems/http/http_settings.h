#pragma once
// The options of the included system `http`, as systems/http/system.yaml hands them to its programs.

#include "common/result.h"
#include "common/time.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::http_system {

/// The names of the operations: a request to one node, and a request to `url`.
inline constexpr std::string_view kGetNode = "get";
inline constexpr std::string_view kGetUrl = "get-url";
/// `Settings::success` counts parts of this.
inline constexpr std::uint32_t kAllRequests = 1000;

struct Settings {
  std::string path = "/";
  std::uint16_t port = 8080;
  std::string host;  ///< the name that requests to nodes carry; empty: the node's address
  std::string url;   ///< of the service as a whole; empty: only nodes are asked
  std::vector<std::pair<long, long>> statuses = {{200, 299}};  ///< ranges, both ends included
  std::string text;                                            ///< that the body must contain
  bool takes_url = false;  ///< the system has the option `url`, which an application lacks
  bool https = false;
  bool verifies = true;         ///< certificates
  std::string ca;               ///< a file; empty: the machine's certificates
  std::string header;           ///< "Name: value"; empty: none. It is secret, so no message may quote it.
  Duration wait = seconds(10);  ///< for the first good answers

  bool checks_availability = true;
  bool needs_availability = true;  ///< a run in which it could not be checked is unknown
  Duration outage = seconds(3);
  std::uint32_t success = 950;

  [[nodiscard]] bool expects(long status) const;
};

/// From arguments of the form NAME=VALUE. kInvalidArgument names the option and the values that it takes.
[[nodiscard]] Result<Settings> parse_settings(const std::vector<std::string>& arguments,
                                              std::string_view header);

}  // namespace ordeal::http_system
