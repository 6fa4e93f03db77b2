#pragma once
// Shows nodes under their own names. Histories call nodes n1, n2 and so on, while the logs of a Maelstrom
// node may call it n0. RunInfo::node_names has the table.

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::report {

/// Replaces each word "nK" with `names[K - 1]`. With no names the text stays as it is.
[[nodiscard]] std::string with_node_names(std::string_view text, const std::vector<std::string>& names);

}  // namespace ordeal::report
