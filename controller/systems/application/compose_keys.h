#pragma once
// What a private copy does with each key of a compose service: it honours the key, refuses it, or leaves it
// out. A key that no list has gets a note, so none that matters is dropped in silence.

#include <boost/json/value.hpp>

#include <map>
#include <set>
#include <string>

namespace ordeal::env {

/// Keys are paths such as "build.ssh", without the indexes of lists.
struct UnhonouredKeys {
  std::map<std::string, std::string> refused;  ///< each with its reason, such as "is privileged"
  std::set<std::string> left_out;
};

/// `service` is of the compose model. The caller checks the values that a copy cannot isolate, such as `pid:
/// host`.
[[nodiscard]] UnhonouredKeys find_unhonoured_keys(const boost::json::value& service);

}  // namespace ordeal::env
