// A plot for each limit of `expect.latency` and `expect.metrics`, and what each round shows of it.

#include "controller/report/sections.h"
#include "controller/svg/svg.h"
#include "controller/timeline/events.h"
#include "controller/verdict/limits/limits.h"
#include "controller/verdict/limits/metric_samples.h"

#include <fmt/format.h>

namespace ordeal::report {
namespace {

using verdict::LimitOutcome;
using verdict::MeasuredLimit;

class LimitPlot {
 public:
  LimitPlot(const ReportFacts& facts, const MeasuredLimit& limit)
      : facts_(facts), limit_(limit), end_(std::max(last_time(facts.input.history), milliseconds(1))) {
    for (const verdict::LimitPoint& point : limit.points) {
      cover(point.low);
      cover(point.high);
    }
    cover(limit.min.value_or(0));
    cover(limit.max.value_or(0));
    if (high_ == low_) high_ = 1;
  }

  [[nodiscard]] std::string draw() const {
    std::string content = background() + curve(&verdict::LimitPoint::low) + curve(&verdict::LimitPoint::high);
    for (const std::optional<double>& bound : {limit_.min, limit_.max}) {
      if (!bound) continue;
      content += svg::line(kLeft, y(*bound), kLeft + kWidth, y(*bound), {"bound"}) +
                 svg::text(kLeft + kWidth + 6, y(*bound) + 4, number(*bound), {"start"});
    }
    for (const verdict::LimitCheck& check : limit_.checks) {
      const char* look = check.outcome == LimitOutcome::kHeld     ? "held"
                         : check.outcome == LimitOutcome::kBroken ? "broken"
                                                                  : "open";
      if (check.from < check.to)
        content += svg::rect(x(check.from), kBottom + 3, x(check.to) - x(check.from), 5,
                             svg::Look{look}.titled(check.why));
    }
    return svg::picture(1070, kBottom + 28, limit_.name + " over time", content, {"lags limit"},
                        /*scales=*/true);
  }

 private:
  static constexpr double kLeft = 80;
  static constexpr double kWidth = 910;
  static constexpr double kTop = 10;
  static constexpr double kBottom = 140;

  void cover(double value) {
    if (std::abs(value) >= verdict::kMetricInfinity) return;
    low_ = std::min(low_, value);
    high_ = std::max(high_, value);
  }
  [[nodiscard]] double x(Duration time) const {
    return kLeft + kWidth * std::min(time, end_).seconds() / end_.seconds();
  }
  [[nodiscard]] double y(double value) const {
    return kBottom - (kBottom - kTop) * ((std::clamp(value, low_, high_) - low_) / (high_ - low_));
  }
  [[nodiscard]] std::string number(double value) const {
    return fmt::format("{:.5g}{}", value, limit_.checker == verdict::kLatencyChecker ? " ms" : "");
  }

  [[nodiscard]] std::string background() const {
    std::string content;
    for (const FaultRecord& fault : facts_.faults) {
      if (!fault.began) continue;
      const double from = x(fault.proven_from());
      content += svg::rect(from, kTop, std::max(1.0, x(fault.proven_to(end_)) - from), kBottom - kTop);
    }
    for (const double value : {low_, high_})
      content += svg::line(kLeft, y(value), kLeft + kWidth, y(value)) +
                 svg::text(kLeft - 6, y(value) + 4, number(value), {"end"});
    for (Duration at; at <= end_; at = at + seconds(end_.ms() / 10'000 + 1))
      content += svg::text(x(at), kBottom + 22, fmt::format("{:.0f} s", at.seconds()));
    return content;
  }

  /// The line breaks where data is missing.
  [[nodiscard]] std::string curve(double verdict::LimitPoint::*value) const {
    std::string steps;
    Duration previous;
    for (const verdict::LimitPoint& point : limit_.points) {
      const bool is_joined = !steps.empty() && point.time - previous <= limit_.gap_max;
      steps += fmt::format("{}{:.1f} {:.1f}h0", is_joined ? 'L' : 'M', x(point.time), y(point.*value));
      previous = point.time;
    }
    return steps.empty() ? "" : svg::path(steps, {"curve"});
  }

  const ReportFacts& facts_;
  const MeasuredLimit& limit_;
  const Duration end_;
  double low_ = 0;
  double high_ = 0;
};

Html limit_checks_table(const MeasuredLimit& limit) {
  std::vector<Cells> rows;
  rows.reserve(limit.checks.size());
  for (const verdict::LimitCheck& check : limit.checks) {
    const std::string why = "It " + check.why + ".";
    rows.push_back({fmt::to_string(check.round.number), check.round.fault,
                    check.outcome == LimitOutcome::kBroken ? markup(R"(<span class="bad">{}</span>)", why)
                                                           : Content(why)});
  }
  return rows.empty() ? Html() : cards_table("The result of each round.", {"Round", "Fault", "Result"}, rows);
}

}  // namespace

SectionContent limits_section(const ReportFacts& facts) {
  Html body;
  for (const MeasuredLimit& limit :
       verdict::measure_limits(facts.input.plan_text, facts.input.history, facts.input.info))
    body += markup(R"(<h3>{0} each fault: {1}</h3><div class="scroll" tabindex="0" role="group" )"
                   R"(aria-label="{0} each fault: {1}">{2}</div>{3})",
                   limit.is_after ? "After" : "During", limit.name,
                   Html::trusted(LimitPlot(facts, limit).draw()), limit_checks_table(limit));
  if (body.empty()) return {};
  return {
      "Limits on latency and metrics",
      markup(
          R"(<p class="lead">Shaded areas are faults, and a dashed line is a limit. The bars under a plot show )"
          "when the limit applied. Of several series, the plot has the lowest and the highest value.</p>{}",
          body)};
}

}  // namespace ordeal::report
