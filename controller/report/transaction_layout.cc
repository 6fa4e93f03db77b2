#include "controller/report/transaction_layout.h"

#include <algorithm>
#include <cmath>
#include <map>

namespace ordeal::report {
namespace {

constexpr double kTrackHeight = 26;
constexpr double kChannelPadding = 12;
constexpr double kLabelGap = 10;
constexpr double kWidthMin = 900;  ///< what a page has room for

double width_of(const StoryTransaction& transaction) {
  double width = text_width(transaction.name + "  " + transaction.note());
  for (const StoryLine& line : transaction.lines)
    width = std::max(width, text_width(line.text) + kBadge * static_cast<double>(line.arrows.size()));
  return width + 2 * kBoxPadding;
}

double height_of(const StoryTransaction& transaction) {
  const std::size_t lines = transaction.lines.size() + (transaction.lines_left_out > 0 ? 1 : 0);
  return kBoxHead + kBoxLine * static_cast<double>(lines) + 4;
}

class Router {
 public:
  Router(const TransactionStory& story, TransactionLayout& layout) : story_(story), layout_(layout) {}

  void run() && {
    choose_ports();
    std::vector<std::size_t> order(story_.arrows.size());
    for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
    std::stable_sort(order.begin(), order.end(),
                     [&](std::size_t a, std::size_t b) { return middle_of(a) < middle_of(b); });
    tracks_.resize(layout_.lanes.size());
    track_of_.resize(order.size());
    for (const std::size_t arrow : order) choose_track(arrow);
    place_lanes();
  }

 private:
  [[nodiscard]] std::size_t lane(std::size_t transaction) const { return layout_.boxes[transaction].lane; }

  /// The channel above this lane: between the lanes of both ends, or above the one lane of both.
  [[nodiscard]] std::size_t channel_of(std::size_t arrow) const {
    const std::size_t a = lane(story_.arrows[arrow].from);
    const std::size_t b = lane(story_.arrows[arrow].to);
    return a == b ? a : std::min(a, b) + 1;
  }
  /// Whether the arrow leaves or reaches the box at its upper edge.
  [[nodiscard]] bool is_above(std::size_t arrow, std::size_t transaction) const {
    return lane(transaction) >= channel_of(arrow);
  }
  [[nodiscard]] double middle_of(std::size_t arrow) const {
    return (layout_.routes[arrow].x1 + layout_.routes[arrow].x2) / 2;
  }

  /// Spreads the ends of arrows over the edge of their box, those that go left on the left.
  void choose_ports() {
    struct End {
      double towards = 0;
      double* x = nullptr;
    };
    std::map<std::pair<std::size_t, bool>, std::vector<End>> ends;
    layout_.routes.resize(story_.arrows.size());
    for (std::size_t i = 0; i < story_.arrows.size(); ++i) {
      const StoryArrow& arrow = story_.arrows[i];
      const double from = center(arrow.from);
      const double to = center(arrow.to);
      ends[{arrow.from, is_above(i, arrow.from)}].push_back({to, &layout_.routes[i].x1});
      ends[{arrow.to, is_above(i, arrow.to)}].push_back({from, &layout_.routes[i].x2});
    }
    for (auto& [place, list] : ends) {
      std::ranges::stable_sort(list, {}, &End::towards);
      const StoryTransaction& transaction = story_.transactions[place.first];
      for (std::size_t i = 0; i < list.size(); ++i) {
        *list[i].x = transaction.left +
                     transaction.room * static_cast<double>(i + 1) / static_cast<double>(list.size() + 1);
      }
    }
  }

  [[nodiscard]] double center(std::size_t transaction) const {
    return story_.transactions[transaction].left + story_.transactions[transaction].room / 2;
  }

  void choose_track(std::size_t arrow) {
    Route& route = layout_.routes[arrow];
    const double width = text_width(story_.arrows[arrow].text) + kBadge + 12;
    // On a line that is long enough, else beside it, where it hides nothing of it.
    const double between = std::abs(route.x2 - route.x1);
    const bool on_line = between > width + 4 * kLabelGap;
    route.label_left = on_line ? middle_of(arrow) - width / 2 : std::max(route.x1, route.x2) + kLabelGap;
    layout_.width = std::max(layout_.width, route.label_left + width + 8);
    route.label_right = route.label_left + width;
    const double left = std::min({route.x1, route.x2, route.label_left}) - kLabelGap;
    const double right = std::max({route.x1, route.x2, route.label_right});
    std::vector<double>& tracks = tracks_[channel_of(arrow)];
    std::size_t track = 0;
    while (track < tracks.size() && tracks[track] > left) ++track;
    if (track == tracks.size()) tracks.push_back(0);
    tracks[track] = right;
    track_of_[arrow] = track;
  }

  void place_lanes() {
    double y = layout_.head();
    layout_.top = y;
    std::vector<double> channel_top;
    for (std::size_t l = 0; l < layout_.lanes.size(); ++l) {
      channel_top.push_back(y + kChannelPadding);
      y += 2 * kChannelPadding + kTrackHeight * static_cast<double>(tracks_[l].size());
      double height = 0;
      for (const Box& box : layout_.boxes) height = std::max(height, box.lane == l ? box.height : 0);
      layout_.lane_middle.push_back(y + height / 2);
      for (Box& box : layout_.boxes) {
        if (box.lane == l) box.top = y + (height - box.height) / 2;
      }
      y += height;
    }
    layout_.bottom = y + kChannelPadding;
    for (std::size_t i = 0; i < layout_.routes.size(); ++i) {
      Route& route = layout_.routes[i];
      route.track = channel_top[channel_of(i)] + kTrackHeight * (static_cast<double>(track_of_[i]) + 0.5);
      route.y1 = edge_of(i, story_.arrows[i].from);
      route.y2 = edge_of(i, story_.arrows[i].to);
    }
  }

  [[nodiscard]] double edge_of(std::size_t arrow, std::size_t transaction) const {
    const Box& box = layout_.boxes[transaction];
    return is_above(arrow, transaction) ? box.top : box.top + box.height;
  }

  const TransactionStory& story_;
  TransactionLayout& layout_;
  std::vector<std::vector<double>> tracks_;  ///< by channel and track: taken up to here
  std::vector<std::size_t> track_of_;        ///< by arrow
};

}  // namespace

TransactionLayout lay_out(const HistoryTable& history, TransactionStory& story,
                          const std::vector<FaultRecord>& faults, std::uint32_t nodes) {
  TransactionLayout layout;
  std::vector<Span*> spans;
  for (StoryTransaction& transaction : story.transactions) {
    transaction.room = width_of(transaction);
    spans.push_back(&transaction);
  }
  static_cast<EventAxis&>(layout) = place_spans(history, spans, faults, nodes, kWidthMin);
  for (const StoryTransaction& transaction : story.transactions)
    layout.boxes.push_back({transaction.lane, 0, height_of(transaction)});
  const double width = layout.width;
  Router(story, layout).run();
  // A fault that lasted beyond the last event lasts to the edge of the figure.
  for (Band& band : layout.bands) {
    if (band.right >= width) band.right = layout.width;
  }
  return layout;
}

}  // namespace ordeal::report
