#include "tools/experiments/pages/plots.h"

#include "common/duration.h"
#include "controller/report/encode.h"
#include "controller/svg/svg.h"
#include "controller/timeline/wording.h"
#include "tools/experiments/finding.h"
#include "tools/experiments/words.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <utility>

namespace ordeal::experiments {
namespace {

// A class for pages, and the colour that it has in a light page. The policy of a page forbids `style`.
constexpr svg::Look kPaper = {"paper", "#fff"};
constexpr svg::Look kInk = {"ink", "#1b1f24"};
constexpr svg::Look kMuted = {"muted", "#59636e"};
constexpr svg::Look kGood = {"good", "#17703f"};
constexpr svg::Look kWrong = {"wrong", "#b3261e"};
constexpr svg::Look kOpen = {"open", "#7a5200"};
constexpr svg::Look kAllowed = {"allowed", "#e7f4ec"};
constexpr svg::Look kTrack = {"track", "#dfe2e6"};
constexpr svg::Look kFault = {"fault", "#faefe0"};
constexpr svg::Look kGrid = {"grid", "none", "#dfe2e6"};
constexpr svg::Look kBound = {"bound", "none", "#17703f", R"(stroke-dasharray="4 3")"};
constexpr svg::Look kMedian = {"median", "none", "#1b1f24", R"(stroke-width="1.5")"};

// The columns of the plot of checks.
constexpr double kPlotWidth = 800;
constexpr double kLaneNameEnd = 280;
constexpr double kAxisLeft = 296;
constexpr double kAxisRight = 604;
constexpr double kFigureEnd = 712;
constexpr double kLaneHeight = 24;
constexpr double kLineHeight = 16;

svg::Look stroke_of(const Judgement& judgement) {
  return judgement.environment == kSimulator ? svg::Look{"sim", "none", "#3f6fb5"}
                                             : svg::Look{"real", "none", "#b35c00"};
}

std::string plot_picture(double width, double height, std::string_view classes, std::string_view label,
                         const std::string& canvas) {
  return svg::picture(
      width, height, label, svg::rect(0, 0, width, height, kPaper) + canvas,
      {.classes = classes, .more = R"(font-family="Helvetica, Arial, sans-serif" font-size="13")"});
}

constexpr const char* kMiddle = R"(text-anchor="middle" font-size="12")";
constexpr const char* kBold = R"(font-weight="700")";

/// Lines of at most `width` characters, broken at spaces.
std::vector<std::string> wrap(const std::string& text, std::size_t width) {
  std::vector<std::string> lines;
  for (std::size_t from = 0; from < text.size();) {
    const std::size_t end = std::min(text.find(' ', from), text.size());
    const std::string word = report::clip(text.substr(from, end - from), width);
    if (lines.empty() || lines.back().size() + word.size() >= width) {
      lines.push_back(word);
    } else {
      lines.back() += " " + word;
    }
    from = end + 1;
  }
  return lines;
}

/// 1, 2 or 5 times a power of ten, so that at most four steps reach `most`.
double round_step(double most) {
  const double power = std::pow(10.0, std::floor(std::log10(most / 4)));
  for (const double factor : {1.0, 2.0, 5.0}) {
    if (4 * factor * power >= most) return factor * power;
  }
  return 10 * power;
}

/// Linear from zero, or logarithmic where a linear axis would press the small values into one spot.
class Axis {
 public:
  Axis(const std::vector<double>& values, Unit unit) {
    double least = HUGE_VAL;
    double most = 0;
    for (const double value : values) {
      if (!std::isfinite(value)) continue;
      least = std::min(least, value);
      most = std::max(most, value);
    }
    logarithmic_ = unit != Unit::kShare && least > 0 && most > 50 * least;
    if (logarithmic_) {
      const int first = static_cast<int>(std::floor(std::log10(least)));
      const int last = static_cast<int>(std::ceil(std::log10(most)));
      const int step = 1 + (last - first) / 6;
      for (int power = first; power < last + step; power += step) ticks_.push_back(std::pow(10.0, power));
      return;
    }
    // Some room beyond the last value, so that a bound there shows which side is allowed.
    const double reach = most == 0 ? 1 : unit == Unit::kShare ? std::min(1.0, most * 1.1) : most * 1.1;
    const double step = unit == Unit::kShare && reach > 0.8 ? 0.25 : round_step(reach);
    for (int i = 0; ticks_.empty() || ticks_.back() < reach; ++i) ticks_.push_back(i * step);
  }

  /// An infinite value lies just beyond the end.
  [[nodiscard]] double x(double value) const {
    if (std::isinf(value)) return kAxisRight + 14;
    const double from = ticks_.front();
    const double to = ticks_.back();
    const double share =
        logarithmic_ ? std::log(std::max(value, from) / from) / std::log(to / from) : value / to;
    return kAxisLeft + std::min(share, 1.0) * (kAxisRight - kAxisLeft);
  }
  [[nodiscard]] const std::vector<double>& ticks() const { return ticks_; }

 private:
  bool logarithmic_ = false;
  std::vector<double> ticks_;
};

void draw_violations(std::string& canvas, const TrialResult& result, double y) {
  const auto runs = static_cast<double>(result.samples.size());
  double violations = 0;
  for (const Sample& sample : result.samples) violations += sample.value;
  const double each = (kAxisRight - kAxisLeft) / runs;
  if (runs <= 20) {
    for (std::size_t i = 0; i < result.samples.size(); ++i) {
      const auto run = static_cast<double>(i);
      canvas += svg::rect(kAxisLeft + run * each, y - 7, each - 2, 14, run < violations ? kWrong : kTrack);
    }
  } else {
    canvas += svg::rect(kAxisLeft, y - 7, runs * each - 2, 14, kTrack);
    if (violations > 0)
      canvas += svg::rect(kAxisLeft, y - 7, std::max(3.0, violations * each - 2), 14, kWrong);
  }
  canvas +=
      svg::text(kFigureEnd, y + 4, fmt::format("{} of {} runs", violations, runs), kInk.with(svg::kEnd));
}

/// Runs that would overlap share one dot, which has their number.
std::string dots_of(std::vector<double> places, const Judgement& judgement, double y) {
  constexpr double kSharedWidth = 18;
  std::ranges::sort(places);
  std::string dots;
  for (auto first = places.begin(); first != places.end();) {
    const auto end = std::ranges::upper_bound(first, places.end(), *first + kSharedWidth);
    const std::ptrdiff_t count = end - first;
    const double x = first[count / 2];
    dots += svg::path(fmt::format("M{:.0f} {:.0f}h0", x, y),
                      stroke_of(judgement).with(count == 1 ? R"(stroke-width="7" stroke-linecap="round")"
                                                           : R"(stroke-width="18" stroke-linecap="round")"));
    if (count > 1)
      dots +=
          svg::text(x, y + 4, std::to_string(count), kPaper.with(R"(text-anchor="middle" font-size="11")"));
    first = end;
  }
  return dots;
}

void draw_dots(std::string& canvas, const Rule& rule, const Axis& axis, const Judgement& judgement,
               const TrialResult& result, double y) {
  // The figure beside the dots is the one that decides the check.
  const bool by_median = rule.scope == Scope::kMedian;
  if (by_median && !std::isnan(result.median)) {
    canvas += svg::path(fmt::format("M{:.1f} {:.0f}H{:.1f}M{:.1f} {:.0f}v24", axis.x(result.low), y,
                                    axis.x(result.high), axis.x(result.median), y - 12),
                        kMedian);
  }
  // No dot is shared across a bound, or it would hide the runs that decide.
  for (const bool is_within : {true, false}) {
    std::vector<double> places;
    for (const Sample& sample : result.samples) {
      if (!std::isnan(sample.value) && rule.admits(sample.value) == is_within)
        places.push_back(axis.x(sample.value));
    }
    canvas += dots_of(std::move(places), judgement, y);
  }
  const std::string figure =
      by_median ? value_words(result.median, rule.unit())
                : fmt::format("{} of {}", rule.scope == Scope::kAll ? result.outside : result.within,
                              result.samples.size());
  canvas += svg::text(kFigureEnd, y + 4, figure, kInk.with(svg::kEnd));
}

/// Heads the figures of draw_dots.
std::string_view figure_heading(const Rule& rule) {
  if (rule.scope == Scope::kMedian) return "median of the runs";
  return rule.scope == Scope::kAll ? "runs outside the green area" : "runs inside the green area";
}

std::string dots_legend(const Rule& rule) {
  return fmt::format("A small dot is one run, and a large dot has its number of runs.{}",
                     rule.scope == Scope::kMedian ? " The lines are the median and its 95 % interval." : "");
}

/// Draws one check, from `y` downwards.
class CheckPlot {
 public:
  CheckPlot(const Experiment& experiment, const Results& results, std::size_t rule)
      : experiment_(experiment), rule_(experiment.rules[rule]) {
    for (std::size_t i = 0; i < experiment.trials.size(); ++i) {
      if (experiment.trials[i].rule == rule) trials_.push_back(i);
    }
    for (const Judgement& judgement : results.environments) {
      if (!judgement.trials.empty()) lanes_.push_back(&judgement);
    }
  }

  /// Returns where it ends.
  double draw(std::string& canvas, double y) const {
    const bool flag = rule_.unit() == Unit::kFlag;
    for (const std::string& line :
         wrap(flag ? "Runs with " + measure_words(rule_) : as_title(measure_words(rule_)), 95))
      canvas += svg::text(8, y += 20, line, kInk.with(R"(font-weight="700" font-size="15")"));
    const bool is_part = shares_cells() || (experiment_.form() && experiment_.cells.size() > 1);
    const std::string subject = is_part ? "this part" : experiment_.claim ? "the claim" : "the answer";
    canvas += svg::text(
        8, y += 18,
        fmt::format("{} is {} if this {} {}{}", as_title(subject), experiment_.claim ? "true" : "yes",
                    flag ? "happens" : "is", bound_words(rule_), flag ? "" : " (green area)"),
        kMuted);
    if (!flag) canvas += svg::text(kFigureEnd - 12, y += 18, figure_heading(rule_), kMuted.with(svg::kEnd));
    canvas += svg::text(kPlotWidth - 8, y, subject + " is", kMuted.with(svg::kEnd));
    const double top = y += 8;
    const Axis axis(values(), rule_.unit());
    std::string rows;
    for (const std::size_t trial : trials_) y = draw_row(rows, axis, trial, y);
    if (!flag) draw_axis(canvas, axis, top, y);
    canvas += rows;
    if (flag) return y + 8;
    canvas += svg::text(8, y + 36, dots_legend(rule_), kMuted.with(R"(font-size="12")"));
    return y + 46;
  }

 private:
  /// Whether some cell has several checks, so that one alone does not decide it.
  [[nodiscard]] bool shares_cells() const {
    const auto checks =
        std::count_if(experiment_.trials.begin(), experiment_.trials.end(),
                      [&](const Trial& trial) { return !experiment_.rules[trial.rule].control; });
    return static_cast<std::size_t>(checks) > experiment_.cells.size();
  }

  [[nodiscard]] std::vector<double> values() const {
    std::vector<double> all;
    if (rule_.least) all.push_back(*rule_.least);
    if (rule_.most) all.push_back(*rule_.most);
    for (const Judgement* lane : lanes_) {
      for (const std::size_t trial : trials_) {
        for (const Sample& sample : lane->trials[trial].samples) all.push_back(sample.value);
      }
    }
    return all;
  }

  void draw_axis(std::string& canvas, const Axis& axis, double top, double bottom) const {
    const double left = rule_.least ? axis.x(*rule_.least) : kAxisLeft - 6;
    const double right = rule_.most ? axis.x(*rule_.most) : kAxisRight + 6;
    canvas += svg::rect(left, top, right - left, bottom - top, kAllowed);
    for (const double tick : axis.ticks()) {
      canvas += svg::path(fmt::format("M{:.1f} {:.0f}V{:.0f}", axis.x(tick), top, bottom + 4), kGrid);
      canvas += svg::text(axis.x(tick), bottom + 17, tick == 0 ? "0" : value_words(tick, rule_.unit()),
                          kMuted.with(kMiddle));
    }
    for (const std::optional<double>& bound : {rule_.least, rule_.most}) {
      if (bound)
        canvas += svg::path(fmt::format("M{:.1f} {:.0f}V{:.0f}", axis.x(*bound), top, bottom), kBound);
    }
  }

  double draw_row(std::string& canvas, const Axis& axis, std::size_t trial, double top) const {
    const std::vector<std::string> label =
        wrap(experiment_.cells[experiment_.trials[trial].cell].label(), 24);
    const double label_height = kLineHeight * static_cast<double>(label.size());
    const double lanes_height = kLaneHeight * static_cast<double>(lanes_.size());
    const double height = std::max(label_height, lanes_height) + 10;
    canvas += svg::path(fmt::format("M8 {:.0f}H{:.0f}", top, kPlotWidth - 8), kGrid);
    double y = top + (height - label_height) / 2 - 4;
    for (const std::string& line : label) canvas += svg::text(8, y += kLineHeight, line, kInk);
    y = top + (height - lanes_height - kLaneHeight) / 2;
    for (const Judgement* lane : lanes_) {
      y += kLaneHeight;
      const TrialResult& result = lane->trials[trial];
      canvas += svg::text(kLaneNameEnd, y + 4, environment_words(lane->environment),
                          kMuted.with(R"(text-anchor="end" font-size="12")"));
      if (rule_.unit() == Unit::kFlag) {
        draw_violations(canvas, result, y);
      } else {
        draw_dots(canvas, rule_, axis, *lane, result, y);
      }
      canvas +=
          draw_standing(lane->answer == Answer::kVoid ? std::nullopt : std::optional(result.standing), y);
    }
    return top + height;
  }

  /// None: the experiment is void, so the figure decides nothing.
  [[nodiscard]] std::string draw_standing(std::optional<Standing> standing, double y) const {
    const bool claim = experiment_.claim.has_value();
    const double x = kFigureEnd + 26;
    // An episode may have warned against the statement, so that "false" confirms it.
    if (has_stance(experiment_) && standing && standing != Standing::kOpen)
      return svg::text(x, y + 4, standing == Standing::kHolds ? "true" : "false", kInk.with(kBold));
    if (standing == Standing::kHolds)
      return svg::text(x, y + 4, claim ? "✓ true" : "✓ yes", kGood.with(kBold));
    if (standing == Standing::kFails)
      return svg::text(x, y + 4, claim ? "✗ false" : "✗ no", kWrong.with(kBold));
    return svg::text(x, y + 4, standing ? "? open" : "void", kOpen.with(kBold));
  }

  const Experiment& experiment_;
  const Rule& rule_;
  std::vector<std::size_t> trials_;
  std::vector<const Judgement*> lanes_;
};

/// The last number in a level's label, with its unit if it is a duration.
struct Amount {
  double value = 0;
  std::string text;  ///< "100ms"
  std::string rest;  ///< the label with N in its place
};

std::optional<Amount> last_amount(std::string label) {
  const std::size_t last = label.find_last_of("0123456789");
  if (last == std::string::npos) return std::nullopt;
  const std::size_t first = label.find_last_not_of("0123456789.", last) + 1;
  const std::size_t unit = std::min(label.find_first_not_of(' ', last + 1), label.size());
  const std::string with_unit = label.substr(first, label.find_first_of(" ,", unit) - first);
  const Result<Duration> duration = parse_duration(with_unit);
  const std::string text = duration.ok() ? with_unit : label.substr(first, last + 1 - first);
  return Amount{duration.ok() ? duration->seconds() : std::strtod(text.c_str(), nullptr), text,
                label.replace(first, text.size(), "N")};
}

/// The trials of one measure whose cells differ only in a number.
struct Curve {
  struct Point {
    std::size_t trial = 0;
    std::string label;
  };
  std::map<double, Point> points;
  std::string cells;  ///< their label, with N for that number
};

std::vector<Curve> find_curves(const Experiment& experiment) {
  constexpr std::size_t kLevelsMin = 4;
  std::map<std::vector<std::string>, Curve> found;
  for (std::size_t i = 0; i < experiment.trials.size(); ++i) {
    const Rule& rule = experiment.rules[experiment.trials[i].rule];
    const Cell& cell = experiment.cells[experiment.trials[i].cell];
    for (std::size_t factor = 0; factor < cell.levels.size() && !rule.control; ++factor) {
      const std::optional<Amount> amount = last_amount(cell.levels[factor]);
      if (!amount) continue;
      Cell cells = cell;
      cells.levels[factor] = amount->rest;
      Curve& curve = found[{rule.with, rule.against, rule.measure.key(), cells.label()}];
      curve.cells = cells.label();
      curve.points[amount->value] = {i, amount->text};
    }
  }
  std::vector<Curve> curves;
  for (const auto& [what, curve] : found) {
    if (curve.points.size() >= kLevelsMin) curves.push_back(curve);
  }
  return curves;
}

/// A median would jump where the share of bad runs grows smoothly.
double mean_of(const TrialResult& result) {
  double sum = 0;
  for (const Sample& sample : result.samples) sum += sample.value;
  return sum / static_cast<double>(result.samples.size());
}

/// Returns where it ends.
double draw_curve(std::string& canvas, const Experiment& experiment, const Results& results,
                  const Curve& curve, double top) {
  constexpr double kLeft = 90;
  constexpr double kRight = kPlotWidth - 60;
  constexpr double kHeight = 160;
  const Rule& rule = experiment.rules[experiment.trials[curve.points.begin()->second.trial].rule];
  const Unit unit = rule.unit() == Unit::kFlag ? Unit::kShare : rule.unit();
  for (const std::string& line : wrap(as_title(measure_words(rule)) + ", as the mean of the runs", 95))
    canvas += svg::text(8, top += 20, line, kInk.with(R"(font-weight="700" font-size="15")"));
  std::vector<std::pair<const Judgement*, std::map<double, double>>> lanes;
  std::vector<double> values = {0};
  for (const Judgement& judgement : results.environments) {
    if (judgement.trials.empty()) continue;
    auto& means = lanes.emplace_back(&judgement, std::map<double, double>()).second;
    for (const auto& [level, point] : curve.points) {
      if (const double mean = mean_of(judgement.trials[point.trial]); !std::isnan(mean))
        values.push_back(means[level] = mean);
    }
  }
  const Axis axis(values, unit);
  const double bottom = top + 16 + kHeight;
  const double least = curve.points.begin()->first;
  const auto x = [&](double level) {
    return kLeft + (level - least) / (curve.points.rbegin()->first - least) * (kRight - kLeft);
  };
  const auto y = [&](double value) { return bottom - value / axis.ticks().back() * kHeight; };
  for (const double tick : axis.ticks()) {
    canvas += svg::path(fmt::format("M{} {:.1f}H{}", kLeft, y(tick), kRight), kGrid);
    canvas += svg::text(kLeft - 10, y(tick) + 4, value_words(tick, unit), kMuted.with(svg::kEnd));
  }
  double named_at = -kPlotWidth;
  for (const auto& [level, point] : curve.points) {
    if (x(level) - named_at < 8 * static_cast<double>(point.label.size())) continue;
    canvas += svg::text(named_at = x(level), bottom + 18, point.label, kMuted.with(kMiddle));
  }
  canvas += svg::text((kLeft + kRight) / 2, bottom + 36, report::clip(curve.cells, 100), kInk.with(kMiddle));
  double legend = kLeft;
  for (const auto& [judgement, means] : lanes) {
    std::string line;
    std::string dots;
    for (const auto& [level, mean] : means) {
      if (std::isinf(mean)) {
        canvas += svg::text(x(level), bottom - kHeight - 3, "∞", kInk.with(kMiddle));
        continue;
      }
      line += fmt::format("{}{:.1f} {:.1f}", line.empty() ? 'M' : 'L', x(level), y(mean));
      dots += fmt::format("M{:.1f} {:.1f}h0", x(level), y(mean));
    }
    line += fmt::format("M{} {}h20", legend, bottom + 54);
    canvas += svg::path(line, stroke_of(*judgement).with(R"(stroke-width="2")"));
    canvas += svg::path(dots, stroke_of(*judgement).with(R"(stroke-width="7" stroke-linecap="round")"));
    canvas += svg::text(legend + 26, bottom + 58, environment_words(judgement->environment), kMuted);
    legend += 160;
  }
  return bottom + 70;
}

std::vector<const RunRecord*> runs_of_plan(const Judgement& judgement, std::size_t plan) {
  std::vector<const RunRecord*> runs;
  for (const auto& [run, record] : judgement.records) {
    if (run.plan == plan && record.vacuous.empty()) runs.push_back(&record);
  }
  return runs;
}

std::vector<double> median_goodput(const std::vector<const RunRecord*>& runs) {
  std::vector<double> medians;
  for (std::size_t part = 0;; ++part) {
    std::vector<double> rates;
    for (const RunRecord* run : runs) {
      if (part < run->goodput.size() && std::isfinite(run->goodput[part]))
        rates.push_back(run->goodput[part]);
    }
    if (rates.empty()) return medians;
    std::sort(rates.begin(), rates.end());
    medians.push_back((rates[(rates.size() - 1) / 2] + rates[rates.size() / 2]) / 2);
  }
}

double goodput_max(const Experiment& experiment, const Results& results) {
  double most = 0;
  for (const Judgement& judgement : results.environments) {
    for (std::size_t plan = 0; plan < experiment.plans.size(); ++plan) {
      for (const double rate : median_goodput(runs_of_plan(judgement, plan))) most = std::max(most, rate);
    }
  }
  return most;
}

}  // namespace

std::string checks_plot(const Experiment& experiment, const Results& results) {
  const auto has_figures = [](const Judgement& judgement) { return !judgement.trials.empty(); };
  if (std::none_of(results.environments.begin(), results.environments.end(), has_figures)) return {};
  std::string canvas;
  double y = 0;
  for (std::size_t rule = 0; rule < experiment.rules.size() && !experiment.rules[rule].control; ++rule)
    y = CheckPlot(experiment, results, rule).draw(canvas, y);
  return plot_picture(kPlotWidth, y, "plot", "The result of each run, for: " + experiment.statement, canvas);
}

std::string curves_plot(const Experiment& experiment, const Results& results) {
  if (results.leading() == nullptr || results.leading()->trials.empty()) return {};
  std::string canvas;
  double y = 0;
  for (const Curve& curve : find_curves(experiment)) y = draw_curve(canvas, experiment, results, curve, y);
  return y == 0 ? ""
                : plot_picture(kPlotWidth, y, "plot", "The mean at each level, for: " + experiment.statement,
                               canvas);
}

std::string goodput_plot(const Experiment& experiment, const Results& results, std::size_t plan) {
  constexpr double kLeft = 56;
  constexpr double kRight = 384;
  constexpr double kTop = 22;
  constexpr double kBottom = 126;
  const RunRecord* example = nullptr;
  for (const Judgement& judgement : results.environments) {
    if (const auto runs = runs_of_plan(judgement, plan); !runs.empty()) example = runs.front();
  }
  const double most = goodput_max(experiment, results);
  if (example == nullptr || most == 0) return {};
  const double length = experiment.plans[plan].plan.time_limit.seconds();
  const double highest = std::max(most, 1.0);
  const double rate_step = round_step(highest);
  const int rate_steps = static_cast<int>(std::ceil(highest / rate_step));
  const auto x = [&](double time) { return kLeft + std::clamp(time / length, 0.0, 1.0) * (kRight - kLeft); };
  const auto y = [&](double rate) { return kBottom - rate / (rate_steps * rate_step) * (kBottom - kTop); };

  std::string canvas;
  double named_until = 0;
  for (const FaultBand& band : example->faults) {
    if (x(band.to) - x(band.from) < 1) continue;
    canvas += svg::rect(x(band.from), kTop, x(band.to) - x(band.from), kBottom - kTop, kFault);
    if (x(band.from) < named_until) continue;
    canvas += svg::text(x(band.from), kTop - 5, band.fault, kOpen.with(R"(font-size="12")"));
    named_until = x(band.from) + 7 * static_cast<double>(band.fault.size() + 1);
  }
  for (int i = 0; i <= rate_steps; ++i) {
    canvas += svg::path(fmt::format("M{} {:.1f}H{}", kLeft, y(i * rate_step), kRight), kGrid);
    canvas += svg::text(kLeft - 6, y(i * rate_step) + 4, value_words(i * rate_step, Unit::kRate),
                        kMuted.with(R"(text-anchor="end" font-size="12")"));
  }
  const double time_step = round_step(length * 0.7);
  for (int i = 0; i * time_step <= length; ++i)
    canvas +=
        svg::text(x(i * time_step), kBottom + 17, fmt::format("{:g} s", i * time_step), kMuted.with(kMiddle));
  for (const Judgement& judgement : results.environments) {
    const std::vector<double> rates = median_goodput(runs_of_plan(judgement, plan));
    std::string steps;
    for (std::size_t i = 0; i < rates.size(); ++i) {
      const double time = length * (static_cast<double>(i) + 0.5) / static_cast<double>(rates.size());
      steps += fmt::format("{}{:.1f} {:.1f}", i == 0 ? 'M' : 'L', x(time), y(rates[i]));
    }
    canvas += svg::path(steps, stroke_of(judgement).with(R"(stroke-width="2" stroke-linejoin="round")"));
  }
  return plot_picture(400, 150, "plot small", "Goodput over time of " + plan_words(experiment, plan), canvas);
}

}  // namespace ordeal::experiments
