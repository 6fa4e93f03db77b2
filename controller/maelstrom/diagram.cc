// Draws a story's messages: a vertical line for each participant, and a row for each send, arrival and fault.
// Rows are evenly spaced, since messages that matter may be microseconds or minutes apart.

#include "controller/maelstrom/story.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/report/encode.h"
#include "controller/sim/trace/storyboard_drawing.h"
#include "controller/svg/svg.h"
#include "controller/timeline/faults.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace ordeal::maelstrom {
namespace {

using sim::StoryRow;

constexpr int kLabelCharacters = 48;
constexpr std::size_t kFaultRowsMax = 24;

struct FaultRow {
  Duration time;
  std::string text;
};

class Diagram {
 public:
  Diagram(const Story& story, const HistoryTable& history, const Plan& plan)
      : story_(story), nodes_(plan.nodes) {
    figure_.caption = story.caption + ".";
    figure_.has_client_columns = true;
    place_columns(maelstrom_node_ids(plan));
    for (const Flight& flight : story.flights) add_rows(flight);
    std::ranges::stable_sort(figure_.rows, {}, &StoryRow::order);
    for (const FaultRow& fault : fault_rows(history, plan.nodes)) add_row(fault);
    figure_.from = figure_.rows.front().at;
  }

  [[nodiscard]] std::string svg() const { return sim::draw_figure(figure_); }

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
    for (const auto& entry : order) {
      const auto& name = std::get<std::string>(entry);
      // Checkers name a client by its process.
      const std::int64_t process = clients_.contains(name) ? std::stoll(name.substr(1)) - nodes_ : -1;
      figure_.columns.push_back(process >= 0 ? fmt::format("{}/p{}", name, process) : name);
      columns_[name] = NodeId(static_cast<std::uint32_t>(figure_.columns.size()));
    }
  }

  /// The faults that overlap the messages. One that began earlier stands at the top.
  [[nodiscard]] std::vector<FaultRow> fault_rows(const HistoryTable& history, std::uint32_t nodes) const {
    std::vector<FaultRow> rows;
    const Duration first = story_.flights.front().sent.time;
    const Duration last = story_.flights.back().sent.time;
    for (const report::FaultRecord& fault : report::faults_of(history)) {
      if (!fault.began || fault.from() > last || (fault.ended && fault.ended->latest < first)) continue;
      const std::string name = fault.traits().kind == FaultKind::kPackets ? fault.shape : fault.kind;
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

  /// Before the first message that is not earlier. Only messages have even orders.
  void add_row(const FaultRow& fault) {
    StoryRow row;
    row.kind = StoryRow::Kind::kFault;
    row.at = MonotonicTime() + fault.time;
    row.label = report::clip(fault.text, 100);
    row.text = fault.text;
    const auto next = std::ranges::find_if(
        figure_.rows, [&](const StoryRow& other) { return other.kind != row.kind && other.at >= row.at; });
    if (next == figure_.rows.end()) return;
    row.order = next->order - 1;
    figure_.rows.insert(next, row);
  }

  [[nodiscard]] StoryRow::Part ink_of(const Flight& flight) const {
    if (flight.offending || !flight.lost.empty()) return StoryRow::Part::kGuilty;
    const bool of_client = clients_.contains(flight.from) || clients_.contains(flight.to);
    return of_client ? StoryRow::Part::kNamed : StoryRow::Part::kNone;
  }

  void add_rows(const Flight& flight) {
    const auto add = [&](StoryRow& row, StoryRow::Kind kind, Moment moment) {
      row.kind = kind;
      row.order = 2 * (moment.line + 1);
      row.at = MonotonicTime() + moment.time;
      figure_.rows.push_back(row);
    };
    StoryRow row;
    row.link = {columns_.at(flight.from), columns_.at(flight.to)};
    row.message = figure_.sends.size() + 1;
    row.part = ink_of(flight);
    row.text = fmt::format("{} to {}: {}", flight.from, flight.to, flight.text);
    row.label = report::clip(flight.text, kLabelCharacters);
    // The arrow of a message that did not arrive may end before its column.
    if (!flight.ended || !flight.lost.empty()) row.label = fmt::format("to {}: {}", flight.to, row.label);
    if (!flight.lost.empty()) row.label += fmt::format(" (dropped: {})", flight.lost);
    add(row, StoryRow::Kind::kSend, flight.sent);
    figure_.sends[row.message] = row;
    row.text = flight.lost;
    if (flight.ended)
      add(row, flight.lost.empty() ? StoryRow::Kind::kArrival : StoryRow::Kind::kLoss, *flight.ended);
  }

  const Story& story_;
  const std::int64_t nodes_;
  std::map<std::string, NodeId> columns_;
  std::set<std::string> clients_;
  sim::StoryFigure figure_;
};

}  // namespace

std::string draw_messages(const Story& story, const HistoryTable& history, const Plan& plan) {
  constexpr std::string_view kNothing = "No message was recorded for this.";
  if (!story.flights.empty()) return Diagram(story, history, plan).svg() + "\n";
  const std::string paper = svg::rect(0, 0, 800, 28, {.fill = "#fff"});
  return svg::picture(800, 28, kNothing, paper + svg::text(8, 18, kNothing), {}) + "\n";
}

}  // namespace ordeal::maelstrom
