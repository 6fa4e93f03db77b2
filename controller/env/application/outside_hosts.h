#pragma once
// The hosts outside a private copy that its components tried to reach in vain, as their agents saw it.

#include "controller/env/application/application.h"

#include <map>
#include <string>
#include <vector>

namespace ordeal::env {

/// "api.example.com (web, worker), 10.1.2.3:25 (web)". Empty: there is none. `jobs`: the agents that belong
/// to no node, by component. Ignores an agent that does not answer.
[[nodiscard]] std::string outside_hosts_text(const Cluster& cluster, const Application& application,
                                             std::multimap<std::string, Endpoint> jobs = {});

/// What the user can do about them.
inline constexpr const char* kOutsideAdvice =
    "Give such a host a stand-in under `stand_ins` in system.yaml, or list it under `allow`";

/// For the end of an error, with a line end before it. Empty if `hosts` is.
[[nodiscard]] std::string outside_hosts_line(const std::string& hosts);

}  // namespace ordeal::env
