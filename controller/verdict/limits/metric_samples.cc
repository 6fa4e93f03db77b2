#include "controller/verdict/limits/metric_samples.h"

#include "checkers/simple/stall_times.h"
#include "controller/verdict/decide.h"

#include <ranges>

namespace ordeal::verdict {
namespace {

std::optional<double> sampled_number(const Value& owner, std::string_view name) {
  const Value* member = owner.find(name);
  if (member != nullptr && member->as_int() != nullptr) return static_cast<double>(*member->as_int());
  return member != nullptr && member->as_double() != nullptr ? std::optional(*member->as_double())
                                                             : std::nullopt;
}

}  // namespace

std::optional<double> breach_of(const MetricLimit& limit, const MetricSample& sample) {
  if (limit.max && sample.high && *sample.high > *limit.max) return sample.high;
  return limit.min && sample.low && *sample.low < *limit.min ? sample.low : std::nullopt;
}

Value encode_sample(const MetricSample& sample) {
  Value::Map map{{"limit", static_cast<std::int64_t>(sample.limit)},
                 {"time_ns", sample.time.ns()},
                 {"took_ns", sample.took.ns()}};
  if (sample.low) map["low"] = *sample.low;
  if (sample.high) map["high"] = *sample.high;
  if (!sample.series.empty()) map["series"] = sample.series;
  if (!sample.problem.empty()) map["problem"] = sample.problem;
  return map;
}

MetricSample decode_sample(const Value& value) {
  return {static_cast<std::size_t>(detail_number(value, "limit")),
          Duration(detail_number(value, "time_ns")),
          sampled_number(value, "low"),
          sampled_number(value, "high"),
          detail_text(value, "series"),
          detail_text(value, "problem"),
          Duration(detail_number(value, "took_ns"))};
}

std::vector<Op> sample_lines(std::span<const MetricSample> samples, std::size_t events, Duration end) {
  constexpr std::size_t kSamplesPerLine = 100;
  std::vector<Op> lines;
  for (const auto& part : samples | std::views::chunk(kSamplesPerLine)) {
    Value::List list;
    for (const MetricSample& sample : part) list.push_back(encode_sample(sample));
    Op& line = lines.emplace_back(make_op(kNemesisProcess, kMetricSamples, {}, std::move(list)));
    line.index = static_cast<std::int64_t>(events + lines.size() - 1);
    line.time = end;
  }
  return lines;
}

std::vector<std::vector<MetricSample>> samples_of(const HistoryTable& history, std::size_t limits) {
  std::vector<std::vector<MetricSample>> all(limits);
  for (const std::size_t line : nemesis_lines(history, kMetricSamples)) {
    const Value value = history.op(line).value;
    if (value.as_list() == nullptr) continue;
    for (const Value& each : *value.as_list()) {
      if (MetricSample sample = decode_sample(each); sample.limit < limits)
        all[sample.limit].push_back(std::move(sample));
    }
  }
  for (auto& samples : all) std::ranges::stable_sort(samples, {}, &MetricSample::time);
  return all;
}

}  // namespace ordeal::verdict
