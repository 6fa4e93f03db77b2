#pragma once
// The policy of every fault, by name. README.md has the steps for adding one.

#include "common/result.h"
#include "nemesis/faults/fault.h"

#include <string_view>
#include <vector>

namespace ordeal {

/// In the order in which `ordeal list` shows them.
[[nodiscard]] std::vector<std::string_view> fault_names();
/// Null when there is no such fault. Lives for ever.
[[nodiscard]] const Fault* find_fault(std::string_view name);
/// Null also if only a system's own fault can be meant.
[[nodiscard]] const Fault* find_fault(std::string_view name, std::string_view shape);
/// The shapes that random faults pick from. A kind that takes no shape has one empty name.
[[nodiscard]] std::vector<std::string_view> shapes_drawn(FaultKind kind);
/// Every magnitude that some fault takes, each key once: the keys of an event.
[[nodiscard]] std::vector<Figure> all_figures();
/// The fault's own check and that of its figures, or that there is no such fault and which there are.
[[nodiscard]] Status check_fault(const FaultRequest& request, std::uint32_t nodes);

}  // namespace ordeal
