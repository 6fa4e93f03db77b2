#pragma once
// Errors count as the same if they differ only in what changes from request to request, such as an address, a
// mark, a time or a pod's name. The verdict and the report both use this rule, so that they agree.

#include <optional>
#include <string>
#include <string_view>

namespace ordeal {

/// Returns a text that is equal for the same errors. It drops each word with a digit, except an HTTP status
/// from 400 to 599 and a number that follows the word `code`.
[[nodiscard]] std::string error_pattern(std::string_view error);
[[nodiscard]] bool is_same_error(std::string_view a, std::string_view b);
/// Returns the last HTTP status from 400 to 599 that the error names.
[[nodiscard]] std::optional<int> status_in_error(std::string_view error);
/// False for a command that has left only its exit code, as `curl -sf` does for a 429 and for a 500.
[[nodiscard]] bool has_error_text(std::string_view error);

}  // namespace ordeal
