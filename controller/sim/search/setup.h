#pragma once
// What all random plans share: the workload, the protocol's own settings, and the limits of its guarantees.
// Each function requires that the plan's protocol exists.

#include "common/prng.h"
#include "controller/plan/plan.h"
#include "node/protocols/catalog.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::sim {

/// An item that is listed twice is twice as likely.
template <class Item>
Item one_of(Rng& rng, std::initializer_list<Item> items) {
  return *(items.begin() + rng.below(items.size()));
}

/// Those whose checks the protocol must pass.
[[nodiscard]] std::vector<std::string_view> promised_workloads(const ProtocolRow& protocol);
[[nodiscard]] std::string draw_workload(Rng rng, const ProtocolRow& protocol);

/// Sets the workload, the twins and the settings that the protocol draws itself. An empty `workload` means
/// the protocol's usual one.
void draw_setup(Rng rng, const std::string& workload, Plan& plan);
/// Adjusts the machines and clients that were drawn to what the protocol and the workload assume.
void fit_to_protocol(Plan& plan);

/// The checkers of most workloads say unknown unless some writes and reads have succeeded. For those, this
/// makes the machines fast enough and the clients patient enough. Returns the earliest time for a fault.
[[nodiscard]] Duration leave_room_for_successes(Plan& plan);

[[nodiscard]] Endurance endurance_of(const Plan& plan);
/// Whether the protocol has what the fault needs, and guarantees to survive it. `power`: the plan may have
/// power losses.
[[nodiscard]] bool is_within_guarantees(const Plan& plan, const FaultRequest& request, bool power);

}  // namespace ordeal::sim
