#pragma once
// Events that strike more than once: again and again (`every`), or one node after the other (`rolling`).

#include "nemesis/faults/schedule.h"

namespace ordeal {

/// Whether `every` and `rolling` fit the rest of the event. Requires: its request passes check_fault.
[[nodiscard]] Status check_repetition(const FaultEvent& event, Duration time_limit, std::uint32_t nodes);

// The rest requires that the event passes check_repetition.

/// The event once for each time that it comes.
[[nodiscard]] std::vector<FaultEvent> occurrences(const FaultEvent& event, Duration time_limit);
/// What is due when the event comes: all of it, or the first node of a rolling one.
[[nodiscard]] DueFault first_step(const FaultEvent& event, std::uint32_t nodes);

/// How many faults the event asks for in all. Takes any event, also one that has not been checked.
[[nodiscard]] std::uint64_t strikes_of(const FaultEvent& event, Duration time_limit, std::uint32_t nodes);

}  // namespace ordeal
