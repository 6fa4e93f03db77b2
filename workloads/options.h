#pragma once
// What the workloads share to check and to print their options.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal {

/// Something in a plan that does not make sense.
struct OptionProblem {
  std::string path;     ///< "workload.keys"
  std::string message;  ///< goes after the path: "is 0; allowed: 1 to 1024"
};

/// "is 0; allowed: 1 to 1024"
[[nodiscard]] std::optional<OptionProblem> check_option(std::string path, std::uint64_t value,
                                                        std::uint64_t low, std::uint64_t high);

/// Double-quoted YAML: for text of any kind.
[[nodiscard]] std::string quoted_yaml(std::string_view text);

}  // namespace ordeal
