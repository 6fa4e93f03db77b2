#pragma once
// What a power loss leaves of a node's unsynced changes (docs/reference/faults.md). Both the run and the
// agent use these names.

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace ordeal {

enum class PowerShape : std::uint8_t {
  kPlain,   ///< no unsynced data survives; names do as the file system has it
  kTorn,    ///< a random part of the data survives
  kStrict,  ///< only what POSIX promises survives
};

inline constexpr std::array<std::string_view, 3> kPowerShapeNames = {"", "torn", "strict"};

[[nodiscard]] inline std::string_view to_text(PowerShape shape) {
  return kPowerShapeNames.at(static_cast<std::size_t>(shape));
}

[[nodiscard]] inline std::optional<PowerShape> find_power_shape(std::string_view name) {
  for (std::size_t i = 0; i < kPowerShapeNames.size(); ++i) {
    if (kPowerShapeNames[i] == name) return static_cast<PowerShape>(i);
  }
  return std::nullopt;
}

}  // namespace ordeal
