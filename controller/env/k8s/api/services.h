#pragma once
// The addresses behind `to: service/NAME`. They are the Service's cluster IPs and all of its endpoints,
// because a headless Service has only the latter, and some network plugins send a pod's packets straight to
// an endpoint.

#include "controller/env/fault_support.h"
#include "controller/env/faults/runtime.h"
#include "controller/env/k8s/api/rights.h"

#include <string_view>
#include <vector>

namespace ordeal::env::k8s {

[[nodiscard]] Rights rights_for_services();

/// Reads a Service and the list of its EndpointSlices. Each result is an address or, for the type
/// ExternalName, a host name. kNotFound: the Service lacks the port that is wanted, or has no address.
[[nodiscard]] Result<std::vector<Remote>> parse_service(const Remote& wanted, std::string_view service_json,
                                                        std::string_view slices_json);

/// `api` must outlive the result.
[[nodiscard]] ServiceLookup look_up_service(Api& api, const Remote& service);

/// kInvalidArgument: a Service that the plan names cannot be looked up.
[[nodiscard]] Status check_services(const Access& access, const Plan& plan);

}  // namespace ordeal::env::k8s
