#include "controller/report/health/health_section.h"

#include "controller/report/encode.h"
#include "controller/report/health/disagreements.h"
#include "controller/store/health_log.h"
#include "controller/svg/svg.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::report {
namespace {

/// Three strips for each node over one time axis. Worse is taller, so that colour is not needed to read it.
class HealthFigure {
 public:
  HealthFigure(Duration end, std::uint32_t nodes) : end_(std::max(end, seconds(1))), nodes_(nodes) {}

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

  void add_clients(const ClientView& clients, NodeId node) {
    const Duration slice = std::max(end_ / kSlicesMax, milliseconds(500));
    for (Duration from; from < end_; from += slice) {
      const ClientExperience met = clients.during(from, from + slice, node);
      if (met.requests == 0) continue;
      bar(row(node, 2), from, from + slice,
          met.failing ? kFailing
          : met.slow  ? kSlow
                      : kWell,
          fmt::format("p99 {}, {} of {} failed", length_words(met.p99), met.failed, met.requests));
    }
  }

  [[nodiscard]] std::string svg() const {
    return svg::picture(kLeft + kWidth + 20, bottom() + 20,
                        "Health check, peers and clients of each node over time", body_ + labels(),
                        {"health"}, /*scales=*/true);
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
  static constexpr int kWidth = 900;
  static constexpr int kRow = 17;
  static constexpr int kNode = 3 * kRow + 14;
  static constexpr int kSlicesMax = 120;

  [[nodiscard]] double x(Duration at) const {
    return kLeft + kWidth * std::min(at, end_).seconds() / end_.seconds();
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
    for (int factor = 5; step * 14 < end_; factor = 10 / factor) step = step * factor;
    for (Duration at; at <= end_; at += step)
      text += svg::text(x(at), bottom() + 14, fmt::format("{:.0f} s", at.seconds()), {"time"});
    return text;
  }

  Duration end_;
  std::uint32_t nodes_;
  std::string body_;
};

constexpr std::string_view kHowToReadHealth =
    "A thin green line means healthy. Amber means that the leader sees the node lag, or that its "
    "clients' p99 latency is ten times that of fault-free periods. Red means that its health check "
    "fails, a peer is disconnected from it, or a fifth of its requests fail. A gap means no data. In "
    "shaded areas, the health checks and the clients disagreed.";

}  // namespace

SectionContent health_section(const ReportFacts& facts) {
  const RunInfo& info = facts.input.info;
  if (info.health.empty()) return {};
  const std::vector<HealthSpan> spans = health_spans(info.health, facts.digest.end);
  const ClientView clients(facts.input.history, facts.digest, facts.faults);
  HealthFigure figure(facts.digest.end, info.nodes);
  std::string items;
  for (const Disagreement& found : find_disagreements(spans, clients, facts.faults, info.nodes)) {
    figure.add_band(found);
    items += fmt::format(R"(<li data-testid="disagreement">{}{}</li>)",
                         found.gray ? "<strong>Gray failure.</strong> " : "", escape_html(found.text));
  }
  for (const HealthSpan& span : spans) figure.add_span(span);
  for (std::uint32_t node = 1; node <= info.nodes; ++node) figure.add_clients(clients, NodeId(node));
  std::string said = items.empty() ? "<p>No fault affected clients while every health check passed.</p>"
                                   : R"(<ul class="reasons">)" + items + "</ul>";
  if (!clients.calm_p99())
    said += "<p>There were too few requests in fault-free periods to tell which ones were slow.</p>";
  return {
      "Health check, peers and clients",
      fmt::format(
          R"(<p class="lead">{}</p><div class="scroll" tabindex="0" role="group" aria-label="Health over time">{}</div>{})",
          kHowToReadHealth, figure.svg(), said)};
}

std::string gray_notice(const ReportFacts& facts) {
  const std::size_t count = facts.verdict.gray_failures.size();
  if (count == 0) return "";
  return fmt::format(
      R"(<p class="notice" data-testid="gray"><a href="#health">{}</a>: requests were slow or failed while every health check passed.</p>)",
      count_words(count, "gray failure", "gray failures"));
}

}  // namespace ordeal::report
