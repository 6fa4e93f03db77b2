#include "nemesis/faults/figures.h"

#include "common/duration.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal {

std::string print_figure(const Figure& figure, std::int64_t value) {
  if (figure.key == kShareKey)
    return value % 10 == 0 ? fmt::format("{}", value / 10) : fmt::format("{}.{}%", value / 10, value % 10);
  return figure.is_duration ? print_duration(Duration(value)) : fmt::format("{}", value);
}

Figure share_figure(std::vector<std::string_view> shapes) {
  return {kShareKey, false, std::move(shapes), 1, 1000};
}

double percent_or(const Figures& figures, double otherwise) {
  const auto found = figures.find(kShareKey);
  return found == figures.end() ? otherwise : static_cast<double>(found->second) / 10;
}

std::int64_t figure_or(const Figures& figures, std::string_view key, std::int64_t otherwise) {
  const auto found = figures.find(key);
  return found == figures.end() ? otherwise : found->second;
}

Duration figure_or(const Figures& figures, std::string_view key, Duration otherwise) {
  return Duration(figure_or(figures, key, otherwise.ns()));
}

Status check_figures(const Figures& figures, const std::vector<Figure>& known, std::string_view fault,
                     std::string_view shape) {
  const auto takes = [&](const Figure& figure) { return std::ranges::count(figure.shapes, shape) > 0; };
  for (const auto& [key, value] : figures) {
    const auto figure = std::ranges::find(known, key, &Figure::key);
    if (figure == known.end() || !takes(*figure)) {
      std::vector<std::string_view> allowed;
      for (const Figure& one : known) {
        if (takes(one)) allowed.push_back(one.key);
      }
      const std::string what = shape.empty() ? std::string(fault) : fmt::format("{} {}", fault, shape);
      return invalid_argument(allowed.empty() ? fmt::format("{} has no parameter '{}'", what, key)
                                              : fmt::format("{} has no parameter '{}'; allowed: {}", what,
                                                            key, fmt::join(allowed, ", ")));
    }
    if (value < figure->low || value > figure->high)
      return invalid_argument(fmt::format("{} is {}; allowed: {} to {}", key, print_figure(*figure, value),
                                          print_figure(*figure, figure->low),
                                          print_figure(*figure, figure->high)));
  }
  return {};
}

}  // namespace ordeal
