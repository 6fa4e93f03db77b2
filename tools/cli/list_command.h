#pragma once
// What `ordeal list` prints.

#include <string>
#include <vector>

namespace ordeal::cli {

[[nodiscard]] std::vector<std::string> list_topics();
/// Requires: one of list_topics(). Lines to print.
[[nodiscard]] std::string list_text(const std::string& topic);

}  // namespace ordeal::cli
