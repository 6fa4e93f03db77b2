#pragma once
// One EDN operation of the usual form, in one pass: a client's map on one line, with the members that
// plain_event.h has. Whatever else EDN allows is for the general reader (edn_text.h, jepsen_op.h).

#include "checkers/formats/plain_event.h"

#include <cstddef>
#include <string_view>

namespace ordeal {

/// Reads the operation that the text begins with, and returns its length. 0: it is not of the usual form.
/// The event has a process, a type and f. A keyword in a value keeps its colon, as in edn_text.h.
[[nodiscard]] std::size_t parse_plain_edn(std::string_view text, PlainEvent& event);

}  // namespace ordeal
