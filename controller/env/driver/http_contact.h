#pragma once
// The Contact of built-in nodes, whose requests go to their HTTP API. It polls each node's status and health,
// and tells when one says something new, and what has happened to it that faults may wait for. It asks from
// the controller's own address, which no fault cuts off.

#include "controller/env/cluster.h"
#include "controller/env/driver/contact.h"

#include <vector>

namespace ordeal::env {

[[nodiscard]] ContactFactory http_contact(std::vector<Endpoint> endpoints);

}  // namespace ordeal::env
