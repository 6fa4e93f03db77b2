#include "controller/report/transaction_figure.h"

#include "controller/report/encode.h"
#include "controller/report/transaction_layout.h"
#include "controller/svg/svg.h"
#include "controller/timeline/events.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace ordeal::report {
namespace {

std::string badge_svg(double x, double y, std::size_t number) {
  return svg::circle(x, y, 7.5) + svg::text(x, y + 4, std::to_string(number), {"badge"});
}

std::string line_svg(const StoryLine& line, double left, double baseline) {
  std::string svg;
  if (line.guilty) {
    const double width = text_width(line.text) + kBadge * static_cast<double>(line.arrows.size()) + 6;
    svg += svg::rect(left - 3, baseline - 13, width, 17, {.classes = "found", .more = R"(rx="3")"});
  }
  svg += svg::text(left, baseline, line.text, {line.guilty ? "marked" : "line"});
  double x = left + text_width(line.text) + kBadge / 2 + 2;
  for (const std::size_t arrow : line.arrows) {
    svg += badge_svg(x, baseline - 4.5, arrow);
    x += kBadge;
  }
  return svg;
}

std::string box_svg(const StoryTransaction& transaction, const Box& box) {
  const double left = transaction.left + kBoxPadding;
  std::string svg = span_svg(transaction, box.top, box.height);
  svg += svg::text(left, box.top + 16, transaction.name, {"name"});
  if (const std::string note = transaction.note(); !note.empty())
    svg += svg::text(left + text_width(transaction.name + "  "), box.top + 16, note, {"outcome"});
  double baseline = box.top + kBoxHead + 13;
  for (const StoryLine& line : transaction.lines) {
    svg += line_svg(line, left, baseline);
    baseline += kBoxLine;
  }
  if (transaction.lines_left_out > 0)
    svg += svg::text(left, baseline, fmt::format("and {} more", transaction.lines_left_out), {"outcome"});
  return svg::group(svg, {"bar transaction"});
}

std::string_view arrow_class(OrderReason reason) {
  const bool order = reason == OrderReason::kSession || reason == OrderReason::kRealTime;
  return order ? "arrow order-edge" : "arrow edge";
}

/// Up or down, along the track, and on to the other box, with round corners.
std::string route_svg(const Route& route, const StoryArrow& arrow, std::size_t id) {
  const double up1 = route.y1 < route.track ? -1 : 1;
  const double up2 = route.y2 < route.track ? -1 : 1;
  const double along = route.x2 < route.x1 ? -1 : 1;
  const double round = std::min(8.0, std::abs(route.x2 - route.x1) / 2);
  return fmt::format(
      R"svg(<path class="{}" marker-end="url(#arrow{})" d="M{:.1f} {:.1f}V{:.1f}Q{:.1f} {:.1f} {:.1f} {:.1f}H{:.1f}Q{:.1f} {:.1f} {:.1f} {:.1f}V{:.1f}"/>)svg",
      arrow_class(arrow.reason), id, route.x1, route.y1, route.track + up1 * round, route.x1, route.track,
      route.x1 + along * round, route.track, route.x2 - along * round, route.x2, route.track, route.x2,
      route.track + up2 * round, route.y2 + (up2 < 0 ? 3 : -3));
}

std::string label_svg(const Route& route, const StoryArrow& arrow, std::size_t number) {
  const double left = route.label_left;
  return svg::group(svg::rect(left, route.track - 10, route.label_right - left, 20, {.more = R"(rx="10")"}) +
                        badge_svg(left + 11, route.track, number) +
                        svg::text(left + kBadge + 5, route.track + 4.5, arrow.text),
                    {"edge-label"});
}

std::string figure(const TransactionStory& story, const TransactionLayout& layout, std::size_t id) {
  std::string svg = axis_svg(layout, layout.top, layout.bottom);
  for (std::size_t i = 0; i < layout.lanes.size(); ++i)
    svg += lane_svg(layout, layout.lanes[i], layout.lane_middle[i]);
  for (std::size_t i = 0; i < story.arrows.size(); ++i)
    svg += route_svg(layout.routes[i], story.arrows[i], id);
  for (std::size_t i = 0; i < story.transactions.size(); ++i)
    svg += box_svg(story.transactions[i], layout.boxes[i]);
  for (std::size_t i = 0; i < story.arrows.size(); ++i)
    svg += label_svg(layout.routes[i], story.arrows[i], i + 1);
  return figure_html(layout, layout.bottom + kAxisHeight,
                     "Transactions as boxes, with one row per process and an arrow for each dependency. The "
                     "steps below give the same information as text.",
                     svg, id);
}

/// Why the dependencies cannot all hold.
std::string contradiction_html(const TransactionStory& story) {
  if (story.arrows.size() < 2) return "";
  std::string why = "No order of the transactions agrees with all of them.";
  if (story.circle) {
    why = fmt::format(
        "These dependencies{} form a cycle. No order of the transactions agrees with all of them.",
        story.arrows_left_out > 0 ? " and those that are not shown" : "");
  }
  return "<p class=\"state\">" + why + "</p>";
}

std::string arrows_html(const TransactionStory& story) {
  if (story.arrows.empty()) return "";
  std::string items;
  for (const StoryArrow& arrow : story.arrows) {
    items += fmt::format(
        R"(<li data-testid="dependency">{}<br><span class="when">{}: <strong>{}</strong> comes before <strong>{}</strong></span></li>)",
        escape_html(arrow.text), to_text(arrow.reason), story.transactions[arrow.from].name,
        story.transactions[arrow.to].name);
  }
  std::string more;
  if (story.arrows_left_out > 0)
    more = fmt::format("<p>{} more are not shown.</p>", count_words(story.arrows_left_out));
  return "<h3>Dependencies</h3><ol class=\"order\">" + items + "</ol>" + more + contradiction_html(story);
}

std::string transactions_list(const HistoryTable& history, const TransactionStory& story) {
  std::string items;
  for (const StoryTransaction& transaction : story.transactions) {
    const OperationEvents events(history, transaction.invoke, transaction.complete);
    const Op& invoke = events.invoke;
    const Op* complete = events.completion();
    const NodeId node = transaction.node;
    std::string lines;
    for (const StoryLine& line : transaction.lines) {
      lines += fmt::format("{}<code{}>{}</code>", lines.empty() ? "" : " ",
                           line.guilty ? " class=\"marked\"" : "", escape_html(line.text));
    }
    if (transaction.lines_left_out > 0) lines += fmt::format(" and {} more", transaction.lines_left_out);
    items += fmt::format(
        R"(<li data-testid="guilty"><strong>{}</strong> {} <br><span class="when">{}, {} – {}{}{}</span></li>)",
        transaction.name, lines, lane_name(invoke.process), moment_words(invoke.time),
        complete == nullptr ? "no answer" : moment_words(complete->time),
        node == kNoNode ? "" : ", " + node_name(node),
        transaction.outcome.empty() ? "" : ", " + transaction.outcome);
  }
  return "<h3>Transactions</h3><ul class=\"stuck\">" + items + "</ul>";
}

}  // namespace

WitnessHtml transactions_html(const HistoryTable& history, const Witness& witness,
                              const std::vector<FaultRecord>& faults, std::uint32_t nodes, std::size_t id) {
  TransactionStory story = tell_transactions(history, witness);
  if (story.transactions.empty()) return {};
  const TransactionLayout layout = lay_out(history, story, faults, nodes);
  return {figure(story, layout, id), "<div class=\"columns\"><div>" + arrows_html(story) + "</div><div>" +
                                         transactions_list(history, story) + "</div></div>"};
}

}  // namespace ordeal::report
