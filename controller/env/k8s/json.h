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

}  // namespace ordeal::env::k8s
