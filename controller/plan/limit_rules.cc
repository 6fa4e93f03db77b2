#include "controller/plan/limit_rules.h"

#include "controller/plan/common_rules.h"
#include "workloads/options.h"

#include <array>
#include <cctype>
#include <charconv>
#include <cmath>

namespace ordeal {
namespace {

constexpr std::size_t kMetricLimitsMax = 20;
constexpr Duration kLagMax = seconds(3600);

std::optional<double> finite_number(std::string_view text) {
  double number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  return error == std::errc() && end == text.end() && std::isfinite(number) ? std::optional(number)
                                                                            : std::nullopt;
}

double read_metric_bound(const YamlNode& node, const std::string& path) {
  const std::optional<double> number = finite_number(yaml::read_text(node, path));
  if (!number)
    yaml::fail(node, fmt::format("{} is '{}'. Write a number in the query's own unit, such as 0.05", path,
                                 terminal_text(node.text)));
  return *number;
}

MetricLimit read_metric_limit(const YamlNode& node, const std::string& path, bool is_after) {
  MetricLimit limit{"", "", {}, {}, is_after};
  yaml::read_map(
      node, path,
      {yaml::text_field("name", limit.name), yaml::value_field("query", limit.query, yaml::read_trimmed),
       yaml::value_field("min", limit.min, read_metric_bound),
       yaml::value_field("max", limit.max, read_metric_bound)});
  if (limit.query.empty() || (!limit.min && !limit.max))
    yaml::fail(node, path + " needs a query, and a min or a max");
  if (limit.min && limit.max && *limit.min > *limit.max)
    yaml::fail(node, path + " has a min above its max. Swap them");
  return limit;
}

LatencyLimit read_percentile(const YamlNode& member, const std::string& path, bool is_after) {
  const std::string_view key = member.key;
  const double share =
      key == "max" ? 1000 : 10 * (key.starts_with('p') ? finite_number(key.substr(1)).value_or(0) : 0);
  if (share < 1 || share > 1000 || std::abs(share - std::round(share)) > 1e-6)
    yaml::fail(member, fmt::format("{} has the key '{}'. Write a percentile such as p50 or p99.9, or max",
                                   path, terminal_text(key)));
  return {static_cast<std::uint32_t>(std::lround(share)),
          yaml::read_duration(member, path + "." + member.key), is_after};
}

/// Reads a length of PromQL, such as 1h30m or 90, from the start of the text. Zero: there is none.
Duration promql_length(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, double>, 8> kUnits = {{{"ms", 1e-3},
                                                                          {"s", 1},
                                                                          {"m", 60},
                                                                          {"h", 3600},
                                                                          {"d", 86'400},
                                                                          {"w", 604'800},
                                                                          {"y", 31'536'000},
                                                                          {"", 1}}};
  constexpr double kSecondsMax = 1e9;
  text.remove_prefix(std::min(text.find_first_not_of(" \t\n"), text.size()));
  double total = 0;
  for (double number = 0; !text.empty() && std::isdigit(static_cast<unsigned char>(text.front())) != 0;) {
    text = {std::from_chars(text.begin(), text.end(), number, std::chars_format::fixed).ptr, text.end()};
    const auto& [name, length] =
        *std::ranges::find_if(kUnits, [&](const auto& unit) { return text.starts_with(unit.first); });
    text.remove_prefix(name.size());
    total += number * length;
  }
  return milliseconds(std::llround(std::min(total, kSecondsMax) * 1000));
}

/// How far back the query may look: its longest range, subquery and offset together, outside of quoted texts.
Duration longest_range(std::string_view query) {
  constexpr std::string_view kOffset = "offset ";
  Duration range;
  Duration subquery;
  Duration offset;
  char quote = 0;
  for (std::size_t i = 0; i < query.size(); ++i) {
    if (quote != 0) {
      if (query[i] == quote) quote = 0;
      if (query[i] == '\\' && quote != '`') ++i;
    } else if (std::string_view("\"'`").contains(query[i])) {
      quote = query[i];
    } else if (query[i] == '[') {
      Duration& longest = query.find(':', i) < query.find(']', i) ? subquery : range;
      longest = std::max(longest, promql_length(query.substr(i + 1)));
    } else if (query.substr(i).starts_with(kOffset)) {
      offset = std::max(offset, promql_length(query.substr(i + kOffset.size())));
    }
  }
  return range + subquery + offset;
}

/// The message never quotes the URL, which may have a password.
Problem check_prometheus_url(std::string_view url) {
  const bool is_plain = std::ranges::none_of(url, [](char c) { return c <= ' ' || c == '?' || c == '#'; });
  return first_problem(
      {unless(!url.contains('@'), "expect.metrics.url",
              "has a login, but plans are stored with their runs. Remove it, and set the variable "
              "ORDEAL_PROMETHEUS_LOGIN to USER:PASSWORD"),
       unless(
           is_plain && (url.starts_with("http://") || url.starts_with("https://")) && !url.ends_with("://"),
           "expect.metrics.url",
           "must be the address of a Prometheus server, such as http://localhost:9090")});
}

Problem check_metric_limits(const LimitsPlan& limits) {
  Duration range;
  for (const MetricLimit& limit : limits.metrics) range = std::max(range, longest_range(limit.query));
  return first_problem({check_prometheus_url(limits.url),
                        unless(limits.metrics.size() <= kMetricLimitsMax, "expect.metrics",
                               fmt::format("has more than {} queries. Combine some", kMetricLimitsMax)),
                        unless(range < kLagMax, "expect.metrics",
                               "has a query that looks back an hour or more, so it cannot tell one round "
                               "from another. Shorten its range"),
                        unless(limits.lag > range, "expect.metrics.lag",
                               fmt::format("must be set to the scrape interval plus the time that a query "
                                           "looks back. That time is {}, so with scrapes every 15s, write {}",
                                           print_duration(range), print_duration(range + seconds(15)))),
                        check_range("expect.metrics.lag", limits.lag, Duration(), kLagMax)});
}

/// Such as "during: [A, B], after: [C]", where `brackets` is "[]".
template <class Limit, class Print>
std::string print_periods(const std::vector<Limit>& limits, std::string_view brackets, Print print) {
  std::array<std::vector<std::string>, 2> texts;
  for (const Limit& limit : limits) texts.at(limit.is_after ? 1 : 0).push_back(print(limit));
  return fmt::format("during: {0}{2}{1}, after: {0}{3}{1}", brackets[0], brackets[1],
                     fmt::join(texts[0], ", "), fmt::join(texts[1], ", "));
}

std::string print_metric_limit(const MetricLimit& limit) {
  return fmt::format("{{{}query: {}{}{}}}",
                     limit.name.empty() ? "" : "name: " + quoted_yaml(limit.name) + ", ",
                     quoted_yaml(limit.query), limit.min ? fmt::format(", min: {}", *limit.min) : "",
                     limit.max ? fmt::format(", max: {}", *limit.max) : "");
}

}  // namespace

void read_latency_limits(const YamlNode& node, const std::string& path, LimitsPlan& limits) {
  const auto period = [&](bool is_after) {
    return [&limits, is_after](const YamlNode& percentiles, const std::string& at) {
      for (const YamlNode& member : yaml::members_of(percentiles, at))
        limits.latency.push_back(read_percentile(member, at, is_after));
    };
  };
  yaml::read_map_in_order(node, path, {{"during", period(false)}, {"after", period(true)}});
  if (limits.latency.empty())
    yaml::fail(node, path + " has no limit. Write one such as during: {p99: 500ms}");
}

void read_metric_limits(const YamlNode& node, const std::string& path, LimitsPlan& limits) {
  std::vector<MetricLimit> after;
  yaml::read_map(node, path,
                 {yaml::text_field("url", limits.url), yaml::duration_field("lag", limits.lag),
                  yaml::list_field("during", limits.metrics, read_metric_limit, false),
                  yaml::list_field("after", after, read_metric_limit, true)});
  limits.metrics.insert(limits.metrics.end(), after.begin(), after.end());
  if (limits.metrics.empty()) yaml::fail(node, path + " has no query. List some under during or after");
}

std::string print_limits(const LimitsPlan& limits) {
  std::string text = limits.settle ? ", settle: " + print_duration(*limits.settle) : "";
  if (!limits.latency.empty())
    text += fmt::format(", latency: {{{}}}", print_periods(limits.latency, "{}", [](const auto& limit) {
                          return percentile_name(limit) + ": " + print_duration(limit.max);
                        }));
  if (!limits.metrics.empty())
    text += fmt::format(", metrics: {{url: {}, lag: {}, {}}}", quoted_yaml(limits.url),
                        print_duration(limits.lag), print_periods(limits.metrics, "[]", print_metric_limit));
  return text;
}

std::optional<PlanProblem> find_problem_of_limits(const Plan& plan) {
  const LimitsPlan& limits = plan.expect_limits;
  return first_problem(
      {unless(!plan.maelstrom || limits == LimitsPlan(),
              limits.metrics.empty() ? "expect.latency" : "expect.metrics",
              "cannot be checked with Maelstrom nodes. Remove it"),
       check_range("expect.settle", limits.settle.value_or(Duration()), Duration(), seconds(3600)),
       limits.metrics.empty() ? Problem() : check_metric_limits(limits)});
}

std::string percentile_name(const LatencyLimit& limit) {
  return limit.share == 1000 ? "max" : fmt::format("p{:g}", limit.share / 10.0);
}

Duration metrics_delay(const Plan& plan) {
  return plan.expect_limits.metrics.empty() ? Duration() : plan.expect_limits.lag + kMetricSampleEvery;
}

Duration settle_time(const Plan& plan) {
  return plan.expect_limits.settle.value_or(plan.expect_recovery);
}

Duration rest_for_limits(const Plan& plan) {
  const LimitsPlan& limits = plan.expect_limits;
  const Duration watched = settle_time(plan) + kLimitWatchMin;
  if (std::ranges::any_of(limits.metrics, &MetricLimit::is_after)) return metrics_delay(plan) + watched;
  return std::max(metrics_delay(plan),
                  std::ranges::any_of(limits.latency, &LatencyLimit::is_after) ? watched : Duration());
}

}  // namespace ordeal
