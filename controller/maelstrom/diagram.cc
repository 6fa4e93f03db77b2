// Draws a story's messages: a vertical line for each participant, and a row for each send, arrival and fault.
// Rows are evenly spaced, since messages that matter may be microseconds or minutes apart.

#include "controller/maelstrom/story.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/report/encode.h"
#include "controller/report/faults.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace ordeal::maelstrom {
namespace {

constexpr int kGutter = 90;  ///< for the times
constexpr int kTop = 92;
constexpr int kRowHeight = 17;
constexpr int kLabelCharacters = 48;
constexpr int kCharacterWidth = 7;
constexpr std::size_t kFaultRowsMax = 24;

struct Ink {
  std::string_view id;
  std::string_view colour;
};
constexpr Ink kPlain = {"plain", "#33404d"};
constexpr Ink kOfClient = {"client", "#1560bd"};
constexpr Ink kWrong = {"wrong", "#c01c28"};

struct FaultRow {
  Duration time;
  std::string text;
};

class Diagram {
 public:
  Diagram(const Story& story, const HistoryTable& history, const Plan& plan)
      : story_(story), nodes_(plan.nodes) {
    place_columns(maelstrom_node_ids(plan));
    place_rows(fault_rows(history, plan.nodes));
  }

  [[nodiscard]] std::string svg() const {
    const int height = y_ + kRowHeight;
    std::string out = fmt::format(
        R"(<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {0} {1}" width="{0}" height="{1}" font-size="11" )"
        R"(font-family="ui-monospace, 'DejaVu Sans Mono', monospace" role="img" aria-label="Messages"><defs>)",
        width_, height);
    for (const Ink& ink : {kPlain, kOfClient, kWrong}) {
      out += fmt::format(R"(<marker id="head-{}" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="7" )"
                         R"(markerHeight="7" orient="auto"><path d="M0 0L8 4L0 8z" fill="{}"/></marker>)",
                         ink.id, ink.colour);
    }
    out += fmt::format(R"(</defs><rect width="{}" height="{}" fill="#fff"/>)", width_, height);
    out += fmt::format(
        R"(<text x="8" y="18" font-weight="bold">{}.</text>)",
        story_.flights.empty() ? "No message was recorded for this" : report::escape_html(story_.caption));
    out += R"(<text x="8" y="34" fill="#555">Blue: with a client. Red: the offending operation. )"
           R"(Dashed with a cross: dropped. Dotted: still under way.</text>)";
    for (const auto& [name, x] : columns_) {
      out += fmt::format(R"(<text x="{0}" y="{1}" text-anchor="middle" font-weight="bold">{2}</text>)"
                         R"(<path d="M{0} {3}V{4}" stroke="#b8c0c8"/>)",
                         x, kTop - 32, report::escape_html(name), kTop - 14, height);
      // Checkers name a client by its process.
      const std::int64_t process = clients_.contains(name) ? std::stoll(name.substr(1)) - nodes_ : -1;
      if (process >= 0)
        out += fmt::format(R"(<text x="{}" y="{}" text-anchor="middle" fill="#555">p{}</text>)", x, kTop - 19,
                           process);
    }
    out += rows_;
    for (const Flight& flight : story_.flights) out += arrow(flight);
    for (const Flight& flight : story_.flights) out += label(flight);
    return out + "</svg>\n";
  }

 private:
  /// Clients on the left, then the nodes in their order, then the services.
  void place_columns(const std::vector<std::string>& nodes) {
    std::set<std::tuple<std::ptrdiff_t, std::size_t, std::string>> order;
    for (const Flight& flight : story_.flights) {
      for (const std::string& name : {flight.from, flight.to}) {
        const auto node = std::ranges::find(nodes, name);
        const bool of_client = node == nodes.end() && name.starts_with('c');
        if (of_client) clients_.insert(name);
        order.emplace(of_client ? -1 : node - nodes.begin(), name.size(), name);
      }
    }
    const int step = std::clamp(900 / std::max(static_cast<int>(order.size()), 1), 50, 260);
    int x = kGutter + 30;
    for (const auto& entry : order) {
      columns_[std::get<std::string>(entry)] = x;
      x += step;
    }
    width_ = std::max(x + 30, 800);
  }

  /// The faults that overlap the messages. One that began earlier stands at the top.
  [[nodiscard]] std::vector<FaultRow> fault_rows(const HistoryTable& history, std::uint32_t nodes) const {
    std::vector<FaultRow> rows;
    if (story_.flights.empty()) return rows;
    const Duration first = story_.flights.front().sent.time;
    const Duration last = story_.flights.back().sent.time;
    for (const report::FaultRecord& fault : report::faults_of(history)) {
      if (!fault.began || fault.from() > last || (fault.ended && fault.ended->latest < first)) continue;
      const std::string name = fault.kind == "packets" ? fault.shape : fault.kind;
      rows.push_back(
          {fault.from(), fmt::format("{} begins: {}", name, report::describe_targets(fault, nodes))});
      if (fault.ended && fault.ended->earliest <= last)
        rows.push_back({fault.ended->earliest, name + " ends"});
    }
    std::ranges::stable_sort(rows, {}, &FaultRow::time);
    if (rows.size() > kFaultRowsMax) {
      rows.resize(kFaultRowsMax);
      rows.push_back({rows.back().time, "(later faults are not shown)"});
    }
    return rows;
  }

  void place_rows(const std::vector<FaultRow>& faults) {
    std::map<std::uint64_t, Duration> moments;
    for (const Flight& flight : story_.flights) {
      moments[flight.sent.line] = flight.sent.time;
      if (flight.ended) moments[flight.ended->line] = flight.ended->time;
    }
    auto fault = faults.begin();
    for (const auto& [line, time] : moments) {
      for (; fault != faults.end() && fault->time <= time; ++fault) {
        rows_ += fmt::format(
            R"(<rect y="{}" width="{}" height="{}" fill="#ffe9b8"/><text x="{}" y="{}">{}</text>)", y_ - 8,
            width_, kRowHeight - 2, kGutter, y_ + 4, report::escape_html(report::clip(fault->text, 100)));
        end_row(fault->time);
        y_ += kRowHeight / 2;
      }
      y_of_line_[line] = y_;
      end_row(time);
    }
  }

  void end_row(Duration time) {
    std::string text = fmt::format("{:.3f} s", time.seconds());
    if (text != last_time_) {
      rows_ += fmt::format(R"(<text x="{}" y="{}" text-anchor="end" fill="#555">{}</text>)", kGutter - 10,
                           y_ + 4, text);
    }
    last_time_ = std::move(text);
    y_ += kRowHeight;
  }

  [[nodiscard]] Ink ink_of(const Flight& flight) const {
    if (flight.offending) return kWrong;
    return clients_.contains(flight.from) || clients_.contains(flight.to) ? kOfClient : kPlain;
  }

  [[nodiscard]] std::string arrow(const Flight& flight) const {
    const int x1 = columns_.at(flight.from);
    const int y1 = y_of_line_.at(flight.sent.line);
    int x2 = columns_.at(flight.to);
    const int y2 = flight.ended ? y_of_line_.at(flight.ended->line) : y_;
    const Ink ink = ink_of(flight);
    if (flight.lost.empty()) {
      return fmt::format(R"svg(<path d="M{} {}L{} {}" stroke="{}" marker-end="url(#head-{})"{}/>)svg", x1, y1,
                         x2, y2, ink.colour, ink.id, flight.ended ? "" : R"( stroke-dasharray="1 3")");
    }
    x2 += x2 > x1 ? -14 : 14;
    return fmt::format(R"(<path d="M{0} {1}L{2} {3}" stroke="{4}" stroke-dasharray="5 3"/>)"
                       R"(<path d="M{2} {3}m-4 -4l8 8m0 -8l-8 8" stroke="{4}" stroke-width="2"/>)",
                       x1, y1, x2, y2, kWrong.colour);
  }

  /// Above the arrow's start, on the side to which it points if there is room.
  [[nodiscard]] std::string label(const Flight& flight) const {
    const int x = columns_.at(flight.from);
    std::string shown = report::clip(flight.text, kLabelCharacters);
    if (!flight.lost.empty()) shown += fmt::format(" (dropped: {})", flight.lost);
    const int length = static_cast<int>(shown.size()) * kCharacterWidth;
    const bool leftwards = x + length > width_ || (columns_.at(flight.to) < x && x - length > kGutter);
    return fmt::format(
        R"(<text x="{}" y="{}" text-anchor="{}" fill="{}" stroke="#fff" stroke-width="3" )"
        R"(paint-order="stroke">{}<title>{}</title></text>)",
        x + (leftwards ? -5 : 5), y_of_line_.at(flight.sent.line) - 2, leftwards ? "end" : "start",
        flight.lost.empty() ? ink_of(flight).colour : kWrong.colour, report::escape_html(shown),
        report::escape_html(fmt::format("{} to {}: {}", flight.from, flight.to, flight.text)));
  }

  const Story& story_;
  const std::int64_t nodes_;
  std::map<std::string, int> columns_;
  std::set<std::string> clients_;
  std::map<std::uint64_t, int> y_of_line_;
  std::string rows_;  ///< times and faults, in SVG
  std::string last_time_;
  int width_ = 0;
  int y_ = kTop + 4;  ///< of the next row
};

}  // namespace

std::string draw_messages(const Story& story, const HistoryTable& history, const Plan& plan) {
  std::string svg = Diagram(story, history, plan).svg();
  // JSON allows U+FFFE and U+FFFF, but XML does not.
  for (const std::string_view forbidden : {"\xef\xbf\xbe", "\xef\xbf\xbf"}) {
    for (std::size_t at = svg.find(forbidden); at != std::string::npos; at = svg.find(forbidden, at))
      svg.replace(at, forbidden.size(), "\xef\xbf\xbd");
  }
  return svg;
}

}  // namespace ordeal::maelstrom
