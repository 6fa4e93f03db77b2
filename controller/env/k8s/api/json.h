#pragma once
// Parts of the API's objects by JSON pointer ("/metadata/name"). Kubernetes leaves out what is empty, so a
// part that is missing, or of another type, reads as empty.

#include "os/json.h"

#include <boost/json.hpp>

namespace ordeal::env::k8s {

namespace json = boost::json;

using os::flag_at;
using os::list_at;
using os::number_at;
using os::part_at;
using os::read_json;
using os::text_at;

/// Makes it if it is missing.
inline json::array& list_in(json::object& owner, std::string_view key) {
  json::value& list = owner[key];
  return list.is_array() ? list.as_array() : list.emplace_array();
}

}  // namespace ordeal::env::k8s
