#pragma once
// The Contact of built-in nodes: requests go to their HTTP API, and an Observer polls their status.

#include "controller/env/cluster.h"
#include "controller/env/driver/contact.h"

#include <vector>

namespace ordeal::env {

[[nodiscard]] ContactFactory http_contact(std::vector<Endpoint> endpoints);

}  // namespace ordeal::env
