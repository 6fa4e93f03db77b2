#pragma once
// Numbers, sizes, percentages, booleans and lists of nodes, as people write them. Plans, systems, experiments
// and flags all use these readers, and common/duration.h for durations. Every error is kInvalidArgument. Its
// message quotes the text and shows a valid example, and the caller adds the name of the setting.

#include "common/ids.h"
#include "common/result.h"

#include <cstdint>
#include <string_view>
#include <vector>

namespace ordeal {

/// "42", "0042" (also 42), "10_000" or "0x2a".
[[nodiscard]] Result<std::uint64_t> parse_whole_number(std::string_view text);

/// A number of bytes: "4096", "64KiB", "1.5 MB" or "10Mbit". A rate may end in "/s", as in "1MiB/s", or be
/// written "10Mbps". Units that people read in two ways, such as "M" and "Mb", are refused.
[[nodiscard]] Result<std::uint64_t> parse_size(std::string_view text);

/// A number of parts of `whole`, which is 100 or 1000. A bare number counts these parts, and a percentage is
/// converted exactly: with a `whole` of 1000, "5" and "0.5%" are both 5. The caller checks the range.
[[nodiscard]] Result<std::uint64_t> parse_share(std::string_view text, std::uint32_t whole);

/// "true", "yes", "on", "false", "no" or "off", in any letter case.
[[nodiscard]] Result<bool> parse_boolean(std::string_view text);

/// One or more nodes in the order given: "n1,n2", "n1, n2" or "n1 n2".
[[nodiscard]] Result<std::vector<NodeId>> parse_node_list(std::string_view text);

}  // namespace ordeal
