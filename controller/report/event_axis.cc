#include "controller/report/event_axis.h"

#include "controller/svg/svg.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>

namespace ordeal::report {
namespace {

constexpr double kTail = 46;  ///< how far an open end runs out
constexpr double kTickGap = 12;
constexpr double kBandLabelHeight = 20;

struct Event {
  std::size_t position = 0;  ///< in the history
  Span* span = nullptr;
  bool is_end = false;
};

std::vector<Event> events_of(const std::vector<Span*>& spans) {
  std::vector<Event> events;
  for (Span* span : spans) {
    events.push_back({span->invoke, span, false});
    if (span->complete && !span->open_ended) events.push_back({*span->complete, span, true});
  }
  std::ranges::sort(events, {}, &Event::position);
  return events;
}

void assign_lanes(const HistoryTable& history, const std::vector<Span*>& spans, EventAxis& axis) {
  std::map<ProcessId, std::vector<Span*>> by_process;
  for (Span* span : spans) by_process[history.process(span->invoke)].push_back(span);
  for (const auto& [process, own] : by_process) {
    for (Span* span : own) span->lane = axis.lanes.size();
    axis.lanes.push_back(lane_name(process));
  }
}

/// A longer wait is drawn wider, but by its order of magnitude alone.
double gap_width(Duration gap) {
  return 16 + 7 * std::log10(1 + static_cast<double>(gap.us()));
}

struct Mark {
  Duration time;
  double x = 0;
};

std::vector<Mark> place_events(const HistoryTable& history, const std::vector<Span*>& spans, double stretch,
                               EventAxis& axis) {
  const std::vector<Event> events = events_of(spans);
  std::vector<Mark> marks;
  double x = kGutter;
  Duration before = history.time(events.front().position);
  for (const Event& event : events) {
    Span& span = *event.span;
    const Duration time = history.time(event.position);
    x += gap_width(time - before) * stretch;
    before = time;
    if (event.is_end) {
      // Room for its label first: whatever happens later moves to the right with it, so the order stays true.
      x = std::max(x, span.left + span.room);
      span.right = x;
    } else {
      span.left = x;
    }
    marks.push_back({time, x});
  }
  axis.width = x + 20;
  for (const Span* span : spans) {
    if (span->open_ended) axis.width = std::max({axis.width, x + kTail, span->left + span->room + kTail});
  }
  for (Span* span : spans) {
    if (span->open_ended) span->right = axis.width - 12;
  }
  return marks;
}

void place_ticks(const std::vector<Mark>& marks, EventAxis& axis) {
  double free_from = 0;
  for (const Mark& mark : marks) {
    const std::string text = moment_words(mark.time);
    const double half = text_width(text) / 2;
    if (mark.x - half < free_from) continue;
    axis.ticks.push_back({mark.x, text});
    free_from = mark.x + half + kTickGap;
  }
  if (axis.ticks.empty()) return;
  const Tick& last = axis.ticks.back();
  axis.width = std::max(axis.width, last.x + text_width(last.text) / 2 + 4);
}

double position_of(Duration time, const std::vector<Mark>& marks, double left, double right) {
  if (time <= marks.front().time) return time < marks.front().time ? left : marks.front().x;
  if (time >= marks.back().time) return time > marks.back().time ? right : marks.back().x;
  const auto after = std::upper_bound(marks.begin(), marks.end(), time,
                                      [](Duration t, const Mark& mark) { return t < mark.time; });
  const Mark& a = *(after - 1);
  const double part =
      static_cast<double>((time - a.time).ns()) / static_cast<double>((after->time - a.time).ns());
  return a.x + part * (after->x - a.x);
}

/// Where the name of a band begins: at its left edge, if the figure has room for it there.
double label_left(const EventAxis& axis, const Band& band) {
  return std::max(kGutter, std::min(band.left, axis.width - text_width(band.label) - 12)) + 6;
}

constexpr double kOutlineWidthMin = 3;

bool shows_injection(const Band& band) {
  return band.verified && band.proven_left - band.left >= kOutlineWidthMin;
}

bool shows_heal(const Band& band) {
  return band.verified && band.right - band.proven_right >= kOutlineWidthMin;
}

struct Interval {
  Duration from;
  Duration to;
};

/// The faults between the first and the last event; when there are many, those during an operation.
std::vector<const FaultRecord*> choose_faults(const std::vector<FaultRecord>& faults,
                                              const std::vector<Interval>& operations, EventAxis& axis) {
  constexpr std::size_t kFaultsMax = 8;
  const Duration first = operations.front().from;
  Duration last = first;
  for (const Interval& operation : operations) last = std::max(last, operation.to);
  const auto overlaps = [&](const FaultRecord* fault, const Interval& interval) {
    return fault->from() <= interval.to && fault->to(last + seconds(1)) >= interval.from;
  };
  std::vector<const FaultRecord*> chosen;
  for (const FaultRecord& fault : faults) {
    if (!fault.skipped && overlaps(&fault, {first, last})) chosen.push_back(&fault);
  }
  if (chosen.size() <= kFaultsMax) return chosen;
  axis.faults_left_out = chosen.size();
  std::erase_if(chosen, [&](const FaultRecord* fault) {
    return std::none_of(operations.begin(), operations.end(),
                        [&](const Interval& operation) { return overlaps(fault, operation); });
  });
  axis.faults_left_out -= chosen.size();
  return chosen;
}

/// Gives each band the first row in which its name runs into no other.
void assign_rows(EventAxis& axis) {
  std::vector<double> free_from;
  for (Band& band : axis.bands) {
    const double left = label_left(axis, band);
    while (band.row < free_from.size() && free_from[band.row] > std::min(left, band.left)) ++band.row;
    if (band.row == free_from.size()) free_from.push_back(0);
    free_from[band.row] = std::max(band.right, left + text_width(band.label)) + kTickGap;
  }
  axis.band_rows = free_from.size();
}

std::vector<Interval> intervals_of(const HistoryTable& history, const std::vector<Span*>& spans) {
  std::vector<Interval> intervals;
  for (const Span* span : spans)
    intervals.push_back({history.time(span->invoke), history.time(span->complete.value_or(span->invoke))});
  std::ranges::sort(intervals, {}, &Interval::from);
  return intervals;
}

void place_bands(const std::vector<Mark>& marks, const std::vector<const FaultRecord*>& faults,
                 std::uint32_t nodes, EventAxis& axis) {
  for (const FaultRecord* fault : faults) {
    Band band;
    band.label =
        fault->kind + " " + describe_targets(*fault, nodes) + (fault->began ? "" : " (not verified)");
    band.verified = fault->began.has_value();
    axis.width = std::max(axis.width, kGutter + text_width(band.label) + 20);
    axis.bands.push_back(std::move(band));
  }
  for (std::size_t i = 0; i < faults.size(); ++i) {
    const auto x = [&](Duration time) { return position_of(time, marks, kGutter, axis.width); };
    const Duration end = marks.back().time + seconds(1);
    Band& band = axis.bands[i];
    band.left = x(faults[i]->from());
    band.right = x(faults[i]->to(end));
    if (!band.verified) continue;
    band.proven_left = x(faults[i]->proven_from());
    band.proven_right = x(faults[i]->proven_to(end));
  }
  assign_rows(axis);
}

}  // namespace

double EventAxis::head() const {
  return 8 + kBandLabelHeight * static_cast<double>(band_rows);
}

std::string lane_name(ProcessId process) {
  return process == kNemesisProcess ? "faults" : fmt::format("p{}", process);
}

double text_width(std::string_view utf8) {
  double characters = 0;
  for (const char c : utf8) {
    const auto byte = static_cast<unsigned char>(c);
    if ((byte & 0xC0U) == 0x80U) continue;
    // East Asian characters and emoji are twice as wide in a fixed-width font; their UTF-8 has three bytes or
    // more.
    characters += byte >= 0xE3 ? 2 : 1;
  }
  return characters * kCharacterWidth;
}

EventAxis place_spans(const HistoryTable& history, const std::vector<Span*>& spans,
                      const std::vector<FaultRecord>& faults, std::uint32_t nodes, double width_min) {
  constexpr double kStretchMax = 4;
  EventAxis axis;
  assign_lanes(history, spans, axis);
  std::vector<Mark> marks = place_events(history, spans, 1, axis);
  if (axis.width < width_min)
    marks = place_events(history, spans, std::min(kStretchMax, width_min / axis.width), axis);
  place_ticks(marks, axis);
  place_bands(marks, choose_faults(faults, intervals_of(history, spans), axis), nodes, axis);
  return axis;
}

std::string span_svg(const Span& span, double top, double height) {
  if (!span.open_ended)
    return svg::rect(span.left, top, span.right - span.left, height,
                     {.classes = "shape", .more = R"(rx="4")"});
  return svg::path(
      fmt::format("M{0:.1f} {1:.1f}H{2:.1f}V{3:.1f}H{0:.1f}", span.right, top, span.left, top + height),
      {"shape open"});
}

std::string axis_svg(const EventAxis& axis, double top, double bottom) {
  std::string fills;
  std::string svg;
  for (const Band& band : axis.bands) {
    const double row = 4 + kBandLabelHeight * static_cast<double>(band.row);
    const auto shape = [&](std::string_view kind, double left, double right) {
      return svg::rect(left, row, std::max(2.0, right - left), bottom - row, {kind});
    };
    if (band.verified) {
      fills += shape("band", band.proven_left, band.proven_right);
      svg += svg::line(band.proven_left, row, band.proven_left, bottom, {"band-edge"});
      if (shows_injection(band)) svg += shape("changing", band.left, band.proven_left);
      if (shows_heal(band)) svg += shape("changing", band.proven_right, band.right);
    } else {
      svg += shape("unverified", band.left, band.right);
    }
    svg += svg::text(label_left(axis, band), row + 14, band.label, {"band-label"});
  }
  // Made transparent together: where several faults overlap it is no darker, and the names stay legible.
  svg = svg::group(fills, {"bands"}) + svg;
  for (const Tick& tick : axis.ticks) {
    svg += svg::line(tick.x, top, tick.x, bottom + 4, {"tick"});
    svg += svg::text(tick.x, bottom + 19, tick.text, {"tick-label"});
  }
  return svg;
}

std::string lane_svg(const EventAxis& axis, std::string_view name, double middle) {
  return svg::text(4, middle + 4.5, name, {"lane-label"}) +
         svg::line(kGutter - 8, middle, axis.width, middle, {"lane"});
}

std::string figure_html(const EventAxis& axis, double height, std::string_view title, std::string_view svg,
                        std::size_t id) {
  std::string more =
      axis.faults_left_out == 0
          ? ""
          : fmt::format(
                R"(<p class="when">{} began and ended between these operations. See <a href="#faults">Faults</a>.</p>)",
                count_words(axis.faults_left_out, "more fault", "more faults"));
  if (std::ranges::any_of(axis.bands, shows_injection) || std::ranges::any_of(axis.bands, shows_heal))
    more += R"(<p class="when">Within the dashed edge of a fault, it was being injected or healed.</p>)";
  const std::string content = fmt::format(
      R"(<title id="violation-title{0}">{1}</title>)"
      R"(<defs><marker id="arrow{0}" viewBox="0 0 8 8" refX="7" refY="4" markerUnits="userSpaceOnUse" markerWidth="10" markerHeight="10" orient="auto">)"
      R"(<path class="arrow-head" d="M0 0L8 4L0 8z"/></marker></defs>{2})",
      id, title, svg);
  const std::string names =
      fmt::format(R"(data-testid="violation-figure" aria-labelledby="violation-title{}")", id);
  return fmt::format(
      R"(<p class="hint">The drawing scrolls sideways.</p><div class="scroll" tabindex="0" role="group" aria-label="Drawing of the violation">{}</div>{})",
      svg::picture(std::round(axis.width), height, "", content, {.classes = "violation", .more = names}),
      more);
}

}  // namespace ordeal::report
