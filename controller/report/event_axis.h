#pragma once
// The axis of a violation's figure. It keeps the order of events, not their distance: real gaps differ by
// factors of a thousand, and what matters is what came before what. Pure geometry, in pixels, and the SVG of
// what lies behind the operations: times, and the faults that were in force.

#include "controller/timeline/faults.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::report {

/// An operation on the axis.
struct Span {
  std::size_t invoke = 0;  ///< position in the history
  std::optional<std::size_t> complete;
  bool open_ended = false;  ///< no answer, or info: it may take effect at any later time
  double room = 0;          ///< the least width
  double left = 0;
  double right = 0;
  std::size_t lane = 0;
};

struct Tick {
  double x = 0;
  std::string text;
};

struct Band {
  double left = 0;
  double right = 0;
  double proven_left = 0;  ///< of a verified fault: between these two it was certainly active
  double proven_right = 0;
  std::size_t row = 0;  ///< of its name, above the lanes
  std::string label;
  bool verified = false;
};

struct EventAxis {
  std::vector<std::string> lanes;  ///< their names, one for each process
  std::vector<Tick> ticks;
  std::vector<Band> bands;          ///< the faults between the first and the last event
  std::size_t band_rows = 0;        ///< that their names take
  std::size_t faults_left_out = 0;  ///< none of them was in force during one of the operations
  double width = 0;

  /// Height of the rows above the lanes that name the bands.
  [[nodiscard]] double head() const;
};

/// Width of one character of the figure's fixed-width font; labels are measured with it.
inline constexpr double kCharacterWidth = 7.8;
/// Room for the names of the lanes.
inline constexpr double kGutter = 52;
/// Height of the row of times below the lanes.
inline constexpr double kAxisHeight = 26;

/// The name of a process's lane: "p3", or "faults" for the nemesis.
[[nodiscard]] std::string lane_name(ProcessId process);

/// Characters as the font sees them.
[[nodiscard]] double text_width(std::string_view utf8);

/// Gives the operations their lanes and places, and makes the axis for them. Gaps grow until the figure is
/// about `width_min` wide. Requires: `spans` is not empty.
[[nodiscard]] EventAxis place_spans(const HistoryTable& history, const std::vector<Span*>& spans,
                                    const std::vector<FaultRecord>& faults, std::uint32_t nodes,
                                    double width_min = 0);

/// An operation as a bar or box; without a right edge when it has no known end.
[[nodiscard]] std::string span_svg(const Span& span, double top, double height);
/// Bands and times for lanes between `top` and `bottom`.
[[nodiscard]] std::string axis_svg(const EventAxis& axis, double top, double bottom);
/// The name and the line of a lane.
[[nodiscard]] std::string lane_svg(const EventAxis& axis, std::string_view name, double middle);

/// The whole figure: what `svg` draws on this axis, in a box that scrolls sideways. `id` makes the element
/// ids of several figures on one page differ; arrows end in the marker "arrow<id>".
[[nodiscard]] std::string figure_html(const EventAxis& axis, double height, std::string_view title,
                                      std::string_view svg, std::size_t id);

}  // namespace ordeal::report
