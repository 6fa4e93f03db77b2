#pragma once
// Errors count as the same if they differ only in what changes from request to request, such as an address, a
// mark, a time or a pod's name.

#include <string>
#include <string_view>

namespace ordeal {

/// Of the words with digits, only exit codes and HTTP statuses stay.
[[nodiscard]] std::string error_pattern(std::string_view error);
[[nodiscard]] bool is_same_error(std::string_view a, std::string_view b);

}  // namespace ordeal
