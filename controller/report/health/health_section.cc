#include "controller/report/health/health_section.h"

#include "controller/report/encode.h"
#include "controller/report/headline/situation.h"
#include "controller/report/health/disagreements.h"
#include "controller/store/health_log.h"
#include "controller/svg/svg.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal::report {
namespace {

constexpr int kSlicesMax = 120;

/// What the clients of a node met during a short time.
struct ClientSlice {
  NodeId node;
  Duration from;
  Duration to;
  ClientExperience met;
};

std::vector<ClientSlice> client_slices(const ClientView& clients, Duration end, std::uint32_t nodes) {
  const Duration length = std::max(end / kSlicesMax, milliseconds(500));
  std::vector<ClientSlice> slices;
  for (std::uint32_t node = 1; node <= nodes; ++node) {
    for (Duration from; from < end; from += length) {
      const ClientExperience met = clients.during(from, from + length, NodeId(node));
      if (met.requests > 0) slices.push_back({NodeId(node), from, from + length, met});
    }
  }
  return slices;
}

/// Three strips for each node over one time axis. Worse is taller, so that colour is not needed to read it.
class HealthFigure {
 public:
  /// `width` is that of the time axis.
  HealthFigure(Duration end, std::uint32_t nodes, int width)
      : end_(std::max(end, seconds(1))), nodes_(nodes), width_(width) {}

  void add_band(const Disagreement& window) {
    body_ += svg::rect(x(window.from), 0, x(window.to) - x(window.from), bottom(), {"disagreed"});
  }

  void add_span(const HealthSpan& span) {
    const HealthChange& state = span.state;
    bar(row(state.node, 0), state.at, span.to, state.healthy ? kWell : kFailing,
        state.healthy ? "passes" : "fails");
    if (state.peers == PeerView::kUnknown) return;
    const Level level = state.peers == PeerView::kFine      ? kWell
                        : state.peers == PeerView::kLagging ? kSlow
                                                            : kFailing;
    bar(row(state.node, 1), state.at, span.to, level, peer_view_name(state.peers));
  }

  void add_clients(const ClientSlice& slice) {
    const ClientExperience& met = slice.met;
    const Level level = met.failing ? kFailing : met.slow ? kSlow : kWell;
    bar(row(slice.node, 2), slice.from, slice.to, level,
        fmt::format("p99 {}, {} of {} failed", length_words(met.p99), met.failed, met.requests));
  }

  [[nodiscard]] Html html() const {
    return Html::trusted(svg::picture(kLeft + width_ + 20, bottom() + 20,
                                      "Health check, peers and clients of each node over time",
                                      body_ + labels(), {"health"}, /*scales=*/true));
  }

 private:
  struct Level {
    std::string_view name;
    int height;
  };
  static constexpr Level kWell{"well", 3};
  static constexpr Level kSlow{"slow", 8};
  static constexpr Level kFailing{"failing", 14};
  static constexpr int kLeft = 120;
  static constexpr int kRow = 17;
  static constexpr int kNode = 3 * kRow + 14;
  static constexpr int kTickGapMin = 64;

  [[nodiscard]] double x(Duration at) const {
    return kLeft + width_ * std::min(at, end_).seconds() / end_.seconds();
  }
  [[nodiscard]] int bottom() const { return static_cast<int>(nodes_) * kNode; }
  /// The middle of a strip.
  static int row(NodeId node, int strip) {
    return (static_cast<int>(node.value()) - 1) * kNode + strip * kRow + 15;
  }

  void bar(int middle, Duration from, Duration to, Level level, std::string_view words) {
    body_ += svg::rect(x(from), middle - level.height / 2, x(to) - x(from) + 0.2, level.height,
                       {.classes = level.name, .title = fmt::format("{:.1f} s: {}", from.seconds(), words)});
  }

  [[nodiscard]] std::string labels() const {
    std::string text;
    for (std::uint32_t number = 1; number <= nodes_; ++number) {
      const NodeId node(number);
      text += svg::text(0, row(node, 0) + 4, node_name(node), {"node"});
      int strip = 0;
      for (const char* who : {"health check", "peers", "clients"})
        text += svg::text(30, row(node, strip++) + 4, who);
    }
    Duration step = seconds(1);
    for (int factor = 5; step * (width_ / kTickGapMin) < end_; factor = 10 / factor) step = step * factor;
    for (Duration at; at <= end_; at += step)
      text += svg::text(x(at), bottom() + 14, fmt::format("{:.0f} s", at.seconds()), {"time"});
    return text;
  }

  Duration end_;
  std::uint32_t nodes_;
  int width_;
  std::string body_;
};

constexpr std::string_view kHowToReadHealth =
    "A thin green line means healthy. Amber means that the leader sees the node lag, or that its "
    "clients' p99 latency is ten times that of fault-free periods. Red means that its health check "
    "fails, a peer is disconnected from it, or a fifth of its requests fail. A gap means no data. In "
    "shaded areas, the health checks and the clients disagreed.";

/// For a run without a disagreement. Its picture may still show red clients under a green health check.
std::string unlisted_suffering(const std::vector<ClientSlice>& slices, const std::vector<HealthSpan>& spans,
                               Duration end) {
  std::set<NodeId> nodes;
  Duration from = end;
  Duration to;
  for (const ClientSlice& slice : slices) {
    const auto failed_then = [&](const HealthSpan& span) {
      return span.state.node == slice.node && !span.state.healthy && span.state.at < slice.to &&
             span.to > slice.from;
    };
    if (!(slice.met.failing || slice.met.slow) || std::ranges::any_of(spans, failed_then)) continue;
    nodes.insert(slice.node);
    from = std::min(from, slice.from);
    to = std::max(to, std::min(slice.to, end));
  }
  if (nodes.empty()) return "No fault affected clients while every health check passed.";
  std::vector<std::string> names;
  names.reserve(nodes.size());
  for (const NodeId node : nodes) names.push_back(node_name(node));
  return fmt::format(
      "At times between {:.1f} s and {:.1f} s, requests to {} were slow or failed although the node passed "
      "its "
      "health check. This does not count as a gray failure. For that, requests must suffer for a second or "
      "more "
      "of a fault, while all nodes run and pass their checks.",
      from.seconds(), to.seconds(), join_words(names));
}

}  // namespace

SectionContent health_section(const ReportFacts& facts) {
  const RunInfo& info = facts.input.info;
  if (info.health.empty()) return {};
  const std::vector<HealthSpan> spans = health_spans(info.health, facts.digest.end);
  const ClientView clients(facts.input.history, facts.digest, facts.faults);
  const std::vector<ClientSlice> slices = client_slices(clients, facts.digest.end, info.nodes);
  const std::vector<Disagreement> disagreements =
      find_disagreements(spans, clients, facts.faults, info.nodes);
  const auto draw = [&](int width) {
    HealthFigure figure(facts.digest.end, info.nodes, width);
    for (const Disagreement& found : disagreements) figure.add_band(found);
    for (const HealthSpan& span : spans) figure.add_span(span);
    for (const ClientSlice& slice : slices) figure.add_clients(slice);
    return figure.html();
  };
  Html items;
  for (const Disagreement& found : disagreements)
    items += markup(R"(<li data-testid="disagreement">{}{}</li>)",
                    found.gray ? markup("<strong>Gray failure.</strong> ") : Html(), found.text);
  Html said = items.empty() ? markup("<p>{}</p>", unlisted_suffering(slices, spans, facts.digest.end))
                            : markup(R"(<ul class="reasons">{}</ul>)", items);
  if (!clients.calm_p99())
    said += markup("<p>There were too few requests in fault-free periods to tell which ones were slow.</p>");
  return {"Health check, peers and clients",
          markup(R"(<p class="lead">{}</p>{}{})", kHowToReadHealth,
                 wide_or_narrow("Health over time", draw(900), draw(220)), said)};
}

Html gray_notice(const ReportFacts& facts) {
  const std::size_t count = facts.verdict.gray_failures.size();
  if (count == 0) return {};
  return markup(
      R"(<p class="notice" data-testid="gray"><a href="#health">{}</a>: requests were slow or failed while every health check passed.</p>)",
      count_words(count, "gray failure", "gray failures"));
}

}  // namespace ordeal::report
