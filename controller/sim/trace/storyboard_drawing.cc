#include "controller/sim/trace/storyboard_drawing.h"

#include "common/byte_text.h"
#include "common/check.h"
#include "common/user_text.h"
#include "controller/svg/svg.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace ordeal::sim {
namespace {

using RowKind = StoryRow::Kind;
using Part = StoryRow::Part;
using Span = StorySpan::Kind;

constexpr std::int64_t kRowHeight = 18;
constexpr std::int64_t kLineHeight = 16;
constexpr std::int64_t kMargin = 12;
constexpr std::int64_t kTimeRight = 80;
constexpr std::int64_t kBarWidth = 8;  ///< of one fault or operation
constexpr std::int64_t kClientWidth = 290;
constexpr std::int64_t kNodeWidthMax = 200;
constexpr std::int64_t kNodeWidthMin = 24;  ///< for a name; each row has one label, which may cross lines
constexpr std::int64_t kClientColumnMin = 60;
constexpr std::int64_t kLabelWidthMin = 110;
constexpr std::int64_t kNodesWidth = 550;  ///< of all together, if they have room there; a page is no wider
constexpr std::int64_t kWidthMin = 800;
constexpr double kCharacterWidth = 6.7;
constexpr std::size_t kClientTextMax = 42;

constexpr std::string_view kInk = "#24292f";
constexpr std::string_view kMuted = "#57606a";
constexpr std::string_view kLine = "#8c959f";
constexpr std::string_view kWhite = "#ffffff";
constexpr std::string_view kRed = "#cf222e";
constexpr std::string_view kGreen = "#1a7f37";
constexpr std::string_view kOrange = "#bc4c00";
constexpr std::string_view kBlue = "#0969da";

constexpr std::string_view kBold = R"(font-weight="bold")";
constexpr svg::Look kDownLine = {.stroke = kInk, .more = R"(stroke-dasharray="2 4")"};
constexpr svg::Look kLeaderLine = {.stroke = kGreen, .more = R"(stroke-width="5" stroke-opacity="0.6")"};
constexpr svg::Look kPausedLine = {.stroke = kOrange, .more = R"(stroke-width="11" stroke-opacity="0.3")"};
constexpr svg::Look kFaultBar = {.fill = kOrange, .more = R"(fill-opacity="0.45")"};

struct Family {
  std::string_view id;
  std::string_view color;
  std::string_view words;
};
constexpr std::array kFamilies = {Family{"vote", "#8250df", "votes"}, Family{"append", kBlue, "log entries"},
                                  Family{"snapshot", "#0f766e", "snapshots"},
                                  Family{"other", "#6e7781", "other messages"},
                                  Family{"heartbeat", "#b6bec7", "heartbeats"}};
constexpr Family kGuiltyFamily = {"guilty", kRed, "offending operation, or dropped"};
constexpr Family kNamedFamily = {"named", kBlue, "with a client"};

const Family& family_of(const StoryRow& row) {
  if (row.part != Part::kNone) return row.part == Part::kGuilty ? kGuiltyFamily : kNamedFamily;
  const std::string_view kind = row.name;
  const auto has = [&](std::string_view part) { return kind.find(part) != std::string_view::npos; };
  if (has("vote") || kind == "timeout-now") return kFamilies[0];
  if (has("append")) return kFamilies[1];
  if (has("heartbeat") || kind == "commit-notice") return kFamilies[4];
  return has("snapshot") ? kFamilies[2] : kFamilies[3];
}

std::string_view color_of_event(std::string_view name) {
  if (name == "became-leader") return kGreen;
  for (const std::string_view bad : {"stepped-down", "process-ended", "data-refused", "log-cut", "stops"}) {
    if (name == bad) return kRed;
  }
  return name == "commit" ? kBlue : kMuted;
}

std::string_view color_of(Part part) {
  if (part == Part::kNone) return kInk;
  return part == Part::kGuilty ? kRed : kBlue;
}

std::string shortened(std::string text, std::size_t size_max) {
  if (text.size() <= size_max) return text;
  text.resize(size_max - 3);
  while (!is_utf8(text) && text.size() + 6 > size_max) text.pop_back();  // The cut may split a character.
  return text + "...";
}

std::int64_t width_of(std::string_view text) {
  return static_cast<std::int64_t>(static_cast<double>(text.size()) * kCharacterWidth);
}

std::vector<std::string> wrapped(std::string_view text, std::int64_t width) {
  const auto size_max = static_cast<std::size_t>(static_cast<double>(width) / kCharacterWidth);
  std::vector<std::string> lines;
  while (text.size() > size_max) {
    const std::size_t space = text.rfind(' ', size_max);
    const bool breaks = space != std::string_view::npos && space > 0;
    lines.emplace_back(text.substr(0, breaks ? space : size_max));
    text.remove_prefix(breaks ? space + 1 : size_max);
  }
  lines.emplace_back(text);
  return lines;
}

/// Not on the line of a node between them, whose message it would seem to be.
std::int64_t part_of_way(std::int64_t from, std::int64_t to) {
  return from + (to - from) * 38 / 100;
}

std::string moment(MonotonicTime at) {
  return fmt::format("{:.3f} s", (at - MonotonicTime()).seconds());
}

/// The most frequent ones.
std::string listed(const StoryCounts& counts) {
  constexpr std::size_t kListedMax = 8;
  std::vector<std::pair<std::uint64_t, std::string_view>> sorted;
  for (const auto& [name, number] : counts) sorted.emplace_back(number, name);
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  std::string text;
  std::uint64_t others = 0;
  for (std::size_t i = 0; i < sorted.size(); ++i) {
    if (i >= kListedMax)
      others += sorted[i].first;
    else
      text += fmt::format("{}{} {}", i == 0 ? "" : ", ", sorted[i].first, sorted[i].second);
  }
  return others == 0 ? text : fmt::format("{}, {} others", text, others);
}

std::string arrow_line(std::int64_t x1, std::int64_t y1, std::int64_t x2, std::int64_t y2,
                       const Family& family, const svg::Look& look = {}) {
  const std::string how = fmt::format("{} marker-end=\"url(#story-{})\"", look.more, family.id);
  return svg::line(x1, y1, x2, y2, {.stroke = family.color, .more = how, .title = look.title});
}

/// A message that is lost ends in a cross. One that is still in flight ends in a ring.
std::string unfinished(std::int64_t x1, std::int64_t y1, std::int64_t x2, std::int64_t y2, bool lost,
                       std::string_view color, std::string_view title = "") {
  const std::string cross = fmt::format("M{} {}l8 8m0 -8l-8 8", x2 - 4, y2 - 4);
  return svg::line(x1, y1, x2, y2, {.stroke = color, .more = R"(stroke-dasharray="4 3")", .title = title}) +
         (lost ? svg::path(cross, {.stroke = color, .more = R"(stroke-width="1.5")"})
               : svg::circle(x2, y2, 3, {.fill = kWhite, .stroke = color}));
}

bool is_seen(const StoryFigure& figure, const StorySpan& span) {
  const bool over = span.end && *span.end < figure.rows.front().order;
  return !over && span.begin <= figure.rows.back().order;
}

struct Sign {
  std::string glyph;
  std::string_view words;
};

/// What the legend explains: all lines, and what else there is in this figure.
std::vector<Sign> signs_of(const StoryFigure& figure) {
  std::vector<Sign> signs;
  const auto line = [](const svg::Look& look) { return svg::line(0, 0, 24, 0, look); };
  const auto block = [](const svg::Look& look) { return svg::rect(2, -4, 20, 8, look); };
  const auto has = [&](Span kind, Part part) {
    return std::any_of(figure.spans.begin(), figure.spans.end(), [&](const StorySpan& span) {
      return span.kind == kind && span.part == part && is_seen(figure, span);
    });
  };
  const std::vector<Family> families = figure.has_client_columns
                                           ? std::vector{kNamedFamily, kGuiltyFamily, kFamilies[3]}
                                           : std::vector(kFamilies.begin(), kFamilies.end());
  for (const Family& family : families) signs.push_back({arrow_line(0, 0, 24, 0, family), family.words});
  signs.push_back({unfinished(0, 0, 18, 0, /*lost=*/true, kMuted), "lost"});
  signs.push_back({unfinished(0, 0, 21, 0, /*lost=*/false, kMuted), "still in flight"});
  if (has(Span::kLeads, Part::kNone)) signs.push_back({line(kLeaderLine), "leader"});
  if (has(Span::kDown, Part::kNone)) signs.push_back({line(kDownLine), "down"});
  if (has(Span::kPaused, Part::kNone)) signs.push_back({line(kPausedLine), "paused"});
  if (has(Span::kFault, Part::kNone)) signs.push_back({block(kFaultBar), "fault"});
  if (has(Span::kOperation, Part::kGuilty)) signs.push_back({block({.fill = kRed}), "offending operation"});
  if (has(Span::kOperation, Part::kNamed)) signs.push_back({block({.fill = kBlue}), "context operation"});
  return signs;
}

class Drawing {
 public:
  explicit Drawing(const StoryFigure& figure)
      : figure_(figure),
        side_width_(figure.has_client_columns ? 0 : kClientWidth),
        node_width_(std::clamp((kNodesWidth + kClientWidth - side_width_) / std::ssize(figure.columns),
                               figure.has_client_columns ? kClientColumnMin : kNodeWidthMin, kNodeWidthMax)),
        label_width_(std::max(node_width_, kLabelWidthMin)),
        node_text_max_(static_cast<std::size_t>(static_cast<double>(label_width_) / kCharacterWidth)) {
    place_lanes();
    const NodeId last(static_cast<std::uint32_t>(figure_.columns.size()));
    width_ = std::max(x_of(last) + label_width_ + 2 * kMargin, kWidthMin);
  }

  std::string draw() {
    std::string head = heading();
    head += legend();
    place_rows();
    const std::vector<std::string> end = end_lines();
    const std::int64_t foot = bottom_ + (ends_badly() ? kRowHeight : 0);
    height_ = foot + kMargin + static_cast<std::int64_t>(end.size()) * kLineHeight;
    std::string svg = opening() + head + highlights() + columns();
    for (const StorySpan& span : figure_.spans) svg += drawn(span);
    for (const auto& [row, number] : figure_.gaps) svg += gap(row, number);
    for (std::size_t i = 0; i < figure_.rows.size(); ++i) svg += arrow(i);
    // A white rim keeps words readable where lines cross them.
    std::string words = times();
    for (std::size_t i = 0; i < figure_.rows.size(); ++i) words += label(i);
    svg += svg::group(words, {.stroke = kWhite,
                              .more = R"(paint-order="stroke" stroke-width="3" stroke-linejoin="round")"});
    std::int64_t y = foot - 1;
    for (const std::string& line : end) svg += bold(kMargin, y += kLineHeight, kRed, svg::kStart, line);
    return svg::picture(
        width_, height_, "Messages between the nodes", svg,
        {.more = R"(font-family="ui-monospace, 'DejaVu Sans Mono', monospace" font-size="11")"});
  }

 private:
  // --- Places

  [[nodiscard]] std::int64_t x_of(NodeId node) const {
    return clients_ + side_width_ + static_cast<std::int64_t>(node.value() - 1) * node_width_ + 20;
  }
  /// Of the first row that is not before it.
  [[nodiscard]] std::int64_t y_of(std::uint64_t order) const {
    const auto row = std::ranges::lower_bound(figure_.rows, order, {}, &StoryRow::order);
    return row == figure_.rows.end() ? bottom_ : ys_[static_cast<std::size_t>(row - figure_.rows.begin())];
  }
  [[nodiscard]] bool before_first(std::uint64_t order) const { return order < figure_.rows.front().order; }
  [[nodiscard]] bool ends_badly() const { return figure_.rows.back().kind == RowKind::kEnd; }

  /// Faults and operations that overlap stand side by side.
  void place_lanes() {
    std::map<Span, std::vector<std::uint64_t>> lanes;  // of each lane where it is free again
    for (std::size_t i = 0; i < figure_.spans.size(); ++i) {
      const StorySpan& span = figure_.spans[i];
      if ((span.kind != Span::kFault && span.kind != Span::kOperation) || !is_seen(figure_, span)) continue;
      std::vector<std::uint64_t>& taken = lanes[span.kind];
      const auto free =
          std::find_if(taken.begin(), taken.end(), [&](std::uint64_t until) { return until <= span.begin; });
      lanes_[i] = free - taken.begin();
      if (free == taken.end()) taken.push_back(0);
      taken[static_cast<std::size_t>(lanes_[i])] = span.end.value_or(UINT64_MAX);
    }
    faults_ = kTimeRight + kMargin;
    operations_ = faults_ + static_cast<std::int64_t>(lanes[Span::kFault].size()) * kBarWidth + 2;
    clients_ = operations_ + static_cast<std::int64_t>(lanes[Span::kOperation].size()) * kBarWidth + 4;
  }

  void place_rows() {
    std::int64_t y = top_;
    for (std::size_t i = 0; i < figure_.rows.size(); ++i) {
      y += figure_.gaps.contains(i) ? 2 * kRowHeight : kRowHeight;
      ys_.push_back(y);
    }
    bottom_ = ends_badly() ? y : y + kRowHeight;
    if (figure_.gaps.contains(figure_.rows.size())) bottom_ += kRowHeight;
  }

  // --- What stands above

  std::string line_of_text(std::string_view words, std::string_view color = kMuted) {
    std::string svg;
    for (const std::string& line : wrapped(words, width_ - 2 * kMargin)) {
      top_ += kLineHeight;
      svg += svg::text(kMargin, top_, line, {.fill = color});
    }
    return svg;
  }

  std::string heading() {
    const auto& rows = figure_.rows;
    const std::uint64_t drawn = rows.size() - (ends_badly() ? 1 : 0);
    std::uint64_t left_out = 0;
    for (const auto& [name, number] : figure_.left_out) left_out += number;
    std::string svg = figure_.caption.empty() ? "" : line_of_text(figure_.caption, kInk);
    svg += line_of_text(fmt::format("{} to {} of the run, with one row for each event.",
                                    moment(std::min(figure_.from, rows.front().at)), moment(rows.back().at)),
                        kInk);
    if (left_out > 0)
      svg += line_of_text(fmt::format("{} of {} are shown. Omitted: {}.", drawn,
                                      plural(drawn + left_out, "row"), listed(figure_.left_out)));
    if (figure_.not_held > 0)
      svg += line_of_text(fmt::format("Another {} came earlier.", plural(figure_.not_held, "row")));
    for (const StorySpan& span : figure_.spans) {
      if (span.kind != Span::kFault || !is_seen(figure_, span) ||
          !before_first(span.seen.value_or(UINT64_MAX)))
        continue;
      svg += line_of_text(fmt::format("Active at the first row, since {}: {}", moment(span.at), span.text),
                          kOrange);
    }
    return svg;
  }

  std::string legend() {
    std::string svg;
    std::int64_t x = kMargin;
    top_ += kLineHeight + 4;
    for (const Sign& sign : signs_of(figure_)) {
      const std::int64_t length = width_of(sign.words) + 48;
      if (x + length > width_) {
        x = kMargin;
        top_ += kLineHeight;
      }
      svg += svg::group(sign.glyph, {.more = fmt::format("transform=\"translate({} {})\"", x, top_ - 4)});
      svg += svg::text(x + 30, top_, sign.words, {.fill = kMuted});
      x += length;
    }
    top_ += 2 * kLineHeight;
    return svg;
  }

  std::string opening() const {
    std::string svg = "<defs>";
    std::vector<Family> families(kFamilies.begin(), kFamilies.end());
    families.insert(families.end(), {kGuiltyFamily, kNamedFamily});
    for (const Family& family : families) {
      svg += fmt::format(
          R"svg(<marker id="story-{}" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="7" markerHeight="7" orient="auto"><path d="M0 0L8 4L0 8z" fill="{}"/></marker>)svg",
          family.id, family.color);
    }
    return svg + "</defs>" + svg::rect(0, 0, width_, height_, {.fill = kWhite});
  }

  std::string columns() const {
    std::string svg = bold(kTimeRight, top_, kInk, svg::kEnd, "time") + column_names(top_);
    if (side_width_ > 0) svg += bold(clients_, top_, kInk, svg::kStart, "clients and faults");
    for (std::uint32_t n = 1; n <= figure_.columns.size(); ++n) {
      const std::int64_t x = x_of(NodeId(n));
      svg += svg::line(x, top_ + 6, x, bottom_, {.stroke = kLine, .more = R"(stroke-width="1.5")"});
    }
    return svg;
  }

  std::string column_names(std::int64_t y) const {
    std::string svg;
    for (std::uint32_t n = 1; n <= figure_.columns.size(); ++n)
      svg += bold(x_of(NodeId(n)), y, kInk, svg::kMiddle, figure_.columns[n - 1]);
    return svg;
  }

  /// A band behind each row of an offending operation.
  std::string highlights() const {
    std::string svg;
    for (std::size_t i = 0; i < figure_.rows.size(); ++i) {
      if (figure_.rows[i].part != Part::kGuilty || figure_.rows[i].kind != RowKind::kOperation) continue;
      svg += svg::rect(0, ys_[i] - kRowHeight / 2, width_, kRowHeight, {.fill = "#ffebe9"});
    }
    return svg;
  }

  /// A report opens the diagram here, which it knows by the attribute. The heads of the columns are then out
  /// of view, so they are repeated.
  std::string violation_line() const {
    const std::int64_t y = bottom_ + kLineHeight;
    return svg::line(0, bottom_, width_, bottom_,
                     {.stroke = kRed, .more = R"(stroke-width="2" data-violation="")"}) +
           bold(kMargin, y, kRed, svg::kStart, "Violation") + column_names(y);
  }

  // --- What lasts

  std::string drawn(const StorySpan& span) const {
    if (!is_seen(figure_, span)) return {};
    const std::int64_t from = before_first(span.begin) ? top_ + 6 : y_of(span.begin);
    const std::int64_t to = span.end ? y_of(*span.end) : bottom_;
    const std::int64_t length = std::max<std::int64_t>(to - from, 4);
    const auto bar = [&](std::int64_t left, const svg::Look& look) {
      return svg::rect(left, from, kBarWidth - 2, length, look.titled(span.text));
    };
    const auto along_node = [&](const svg::Look& look) {
      return svg::line(x_of(span.node), from, x_of(span.node), from + length, look);
    };
    const auto lane = lanes_.find(static_cast<std::size_t>(&span - figure_.spans.data()));
    const std::int64_t aside = lane == lanes_.end() ? 0 : lane->second * kBarWidth;
    switch (span.kind) {
      case Span::kFault:
        return bar(faults_ + aside, kFaultBar);
      case Span::kOperation:
        return bar(operations_ + aside, {.fill = color_of(span.part)});
      case Span::kLeads: {
        std::string line = along_node(kLeaderLine.titled(span.text));
        if (!before_first(span.begin) || node_width_ < kLabelWidthMin) return line;
        const std::string words = span.text.substr(std::min(span.text.size(), span.text.find(' ') + 1));
        return line + svg::text(x_of(span.node) + 12, top_, words, {.fill = kGreen});
      }
      case Span::kPaused:
        return along_node(kPausedLine.titled(node_name(span.node) + " is paused"));
      case Span::kDown:
        return along_node({.stroke = kWhite, .more = R"(stroke-width="4")"}) + along_node(kDownLine);
    }
    return {};
  }

  std::string gap(std::size_t row, std::uint64_t number) const {
    const std::int64_t y = (row < ys_.size() ? ys_[row] : bottom_) - kRowHeight;
    return svg::line(kMargin, y, width_ - kMargin, y,
                     {.stroke = kLine, .more = R"(stroke-dasharray="8 6" stroke-opacity="0.6")"}) +
           svg::rect(clients_ - 3, y - 7, kClientWidth - 30, 14, {.fill = kWhite}) +
           svg::text(clients_, y + 4, fmt::format("... {} omitted ...", plural(number, "row")),
                     {.fill = kMuted});
  }

  // --- Rows

  std::string arrow(std::size_t number) const {
    const StoryRow& row = figure_.rows[number];
    const std::int64_t y = ys_[number];
    if (row.kind == RowKind::kOperation) return request(row, y);
    if (row.kind == RowKind::kSend)
      return is_over(row.message) ? "" : dashed(row, y, row.text + ": still in flight");
    if (row.kind != RowKind::kArrival && row.kind != RowKind::kLoss) return {};
    const auto send = figure_.sends.find(row.message);
    if (send == figure_.sends.end()) return {};
    const StoryRow& sent = send->second;
    const std::int64_t from = before_first(sent.order) ? top_ + 6 : y_of(sent.order);
    const std::int64_t x1 = x_of(sent.link.from);
    const std::int64_t x2 = x_of(sent.link.to);
    const Family& family = family_of(sent);
    const std::string title = fmt::format("{}; sent at {}", sent.text, moment(sent.at));
    if (row.kind == RowKind::kArrival)
      return arrow_line(x1, from, x2, y, family, {.title = title + ", arrived at " + moment(row.at)});
    // Lost when it was sent: on its way. Else where it would have arrived.
    const std::int64_t x = sent.at == row.at ? part_of_way(x1, x2) : x2 + (x1 < x2 ? -8 : 8);
    return unfinished(x1, from, x, y, /*lost=*/true, family.color, title + ", lost: " + row.text);
  }

  /// Whether it is drawn what became of it.
  [[nodiscard]] bool is_over(std::uint64_t message) const {
    return std::any_of(figure_.rows.begin(), figure_.rows.end(), [&](const StoryRow& row) {
      return row.message == message && (row.kind == RowKind::kArrival || row.kind == RowKind::kLoss);
    });
  }

  std::string dashed(const StoryRow& sent, std::int64_t y, std::string_view title) const {
    const std::int64_t x1 = x_of(sent.link.from);
    const std::int64_t x = part_of_way(x1, x_of(sent.link.to));
    return unfinished(x1, y, x, y + kRowHeight / 2, /*lost=*/false, family_of(sent).color, title);
  }

  /// Of an operation that the finding names: whom the client asked, who answered.
  std::string request(const StoryRow& row, std::int64_t y) const {
    if (row.part == Part::kNone || row.link.to == kNoNode) return {};
    std::int64_t from = clients_ + kClientWidth - 14;
    std::int64_t to = x_of(row.link.to);
    if (row.completes) std::swap(from, to);
    return arrow_line(from, y, to, y, family_of(row),
                      {.more = R"(stroke-dasharray="1 3" stroke-width="1.5")"});
  }

  std::string times() const {
    std::string svg;
    MonotonicTime last;
    for (std::size_t i = 0; i < figure_.rows.size(); ++i) {
      const StoryRow& row = figure_.rows[i];
      if (row.kind == RowKind::kEnd || (i > 0 && row.at - last < milliseconds(1))) continue;
      last = row.at;
      svg += svg::text(kTimeRight, ys_[i] + 4, moment(row.at),
                       {.fill = kMuted, .more = svg::kEnd, .title = to_text(row.at - MonotonicTime())});
    }
    return svg;
  }

  std::string label(std::size_t number) const {
    const StoryRow& row = figure_.rows[number];
    const std::int64_t y = ys_[number];
    switch (row.kind) {
      case RowKind::kSend:
        if (row.rank == StoryRow::Rank::kHeartbeat) return {};  // Their color says it.
        return message_label(row, y);
      case RowKind::kArrival:
      case RowKind::kLoss:
        return {};
      case RowKind::kEvent: {
        const std::string_view color = color_of_event(row.name);
        const std::int64_t x = x_of(row.link.to);
        return svg::circle(x, y, 4.5, {.fill = color, .stroke = kWhite, .more = R"(stroke-width="1")"}) +
               svg::text(x + 9, y + 4, shortened(row.label, node_text_max_),
                         {.fill = color, .title = row.text});
      }
      case RowKind::kOperation:
        return svg::text(
            clients_, y + 4, shortened(row.label, kClientTextMax),
            {.fill = color_of(row.part), .more = row.part == Part::kNone ? "" : kBold, .title = row.text});
      case RowKind::kFault:
        return svg::text(clients_, y + 4, side_width_ == 0 ? row.label : shortened(row.label, kClientTextMax),
                         {.fill = kOrange, .title = row.text});
      case RowKind::kEnd:
        return violation_line();
    }
    return {};
  }

  /// Above the arrow's start, on the side to which it points if there is room.
  std::string message_label(const StoryRow& row, std::int64_t y) const {
    const std::int64_t x = x_of(row.link.from);
    const std::string shown = side_width_ == 0 ? row.label : shortened(row.label, node_text_max_);
    const std::int64_t length = width_of(shown);
    const bool left = x + length > width_ || (row.link.to <= row.link.from && x - length > kTimeRight);
    return svg::text(
        x + (left ? -7 : 7), y - 1, shown,
        {.fill = family_of(row).color, .more = left ? svg::kEnd : svg::kStart, .title = row.text});
  }

  std::vector<std::string> end_lines() const {
    if (!ends_badly()) return {};
    const StoryRow& end = figure_.rows.back();
    return wrapped(fmt::format("{}  {}", moment(end.at), end.text), width_ - 2 * kMargin - 30);
  }

  static std::string bold(std::int64_t x, std::int64_t y, std::string_view color, std::string_view anchor,
                          std::string_view words) {
    return svg::text(x, y, words, {.fill = color, .more = fmt::format("{} {}", anchor, kBold)});
  }

  const StoryFigure& figure_;
  const std::int64_t side_width_;
  const std::int64_t node_width_;
  const std::int64_t label_width_;
  const std::size_t node_text_max_;            ///< characters of a label beside a node's line
  std::map<std::size_t, std::int64_t> lanes_;  ///< index of a span -> which place beside others
  std::int64_t faults_ = 0;                    ///< left edges
  std::int64_t operations_ = 0;
  std::int64_t clients_ = 0;
  std::int64_t width_ = 0;
  std::int64_t height_ = 0;
  std::int64_t top_ = 4;  ///< grows while what stands above the rows is written
  std::int64_t bottom_ = 0;
  std::vector<std::int64_t> ys_;  ///< of the rows
};

}  // namespace

std::string draw_figure(const StoryFigure& figure) {
  ORDEAL_CHECK(!figure.rows.empty());
  return Drawing(figure).draw();
}

}  // namespace ordeal::sim
