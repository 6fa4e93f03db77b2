#pragma once
// Magnitudes of faults: what an event of a plan may say instead of the usual, such as `delay: 50ms`.

#include "common/result.h"
#include "common/time.h"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

/// One that a fault takes. A key means the same kind of thing for every fault.
struct Figure {
  std::string_view key;
  bool is_duration = false;              ///< else a whole number
  std::vector<std::string_view> shapes;  ///< that take it
  std::int64_t low = 0;                  ///< durations in nanoseconds
  std::int64_t high = 0;
};

/// Those that a request gives, by key.
using Figures = std::map<std::string, std::int64_t, std::less<>>;

[[nodiscard]] std::int64_t figure_or(const Figures& figures, std::string_view key, std::int64_t otherwise);
[[nodiscard]] Duration figure_or(const Figures& figures, std::string_view key, Duration otherwise);

/// The figure `share` counts tenths of a percent. In a plan, a bare number is a percentage.
inline constexpr std::string_view kShareKey = "share";
[[nodiscard]] Figure share_figure(std::vector<std::string_view> shapes);
[[nodiscard]] double percent_or(const Figures& figures, double otherwise);
/// As a plan has it.
[[nodiscard]] std::string print_figure(const Figure& figure, std::int64_t value);

/// Whether each of the figures is known for the shape and within its bounds. The message says what is
/// allowed.
[[nodiscard]] Status check_figures(const Figures& figures, const std::vector<Figure>& known,
                                   std::string_view fault, std::string_view shape);

}  // namespace ordeal
