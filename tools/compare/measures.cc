#include "tools/compare/measures.h"

#include "common/byte_text.h"
#include "controller/report/round_table.h"
#include "controller/timeline/anomaly_kinds.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

namespace ordeal::compare {
namespace {

/// A share, and the requests that it was measured from.
struct ShareSample {
  std::optional<double> share;
  Share counts;
};

ShareSample counted_sample(Share counts) {
  if (counts.requests == 0) return {std::nullopt, counts};
  return {static_cast<double>(counts.served) / static_cast<double>(counts.requests), counts};
}

ShareSample served_sample(const report::RoundResult& total) {
  return {report::share_of_round(total), {total.served, total.requests}};
}

Entry share_entry(const std::string& text, const ShareSample& sample) {
  return {sample.share ? text : "-",
          Value::Map{{"share", sample.share ? Value(*sample.share) : Value()},
                     {"served", static_cast<std::int64_t>(sample.counts.served)},
                     {"requests", static_cast<std::int64_t>(sample.counts.requests)}},
          sample.share};
}

/// By ten points, and by three standard errors of the two-proportion z-test.
bool is_smaller_share(const ShareSample& a, const ShareSample& b) {
  if (!a.share || !b.share) return false;
  const double of_a = std::max(1.0, static_cast<double>(a.counts.requests));
  const double of_b = std::max(1.0, static_cast<double>(b.counts.requests));
  const double pooled = (*a.share * of_a + *b.share * of_b) / (of_a + of_b);
  return *b.share - *a.share >= std::max(0.1, 3 * std::sqrt(pooled * (1 - pooled) * (1 / of_a + 1 / of_b)));
}

Entry served_entry(const NamedRounds& rounds) {
  return share_entry(report::round_cell(rounds.total, "served"), served_sample(rounds.total));
}

bool serves_less(const NamedRounds& a, const NamedRounds& b) {
  return is_smaller_share(served_sample(a.total), served_sample(b.total));
}

Entry minority_entry(const NamedRounds& rounds) {
  return share_entry(fmt::format("{} of {}", rounds.minority.served, rounds.minority.requests),
                     counted_sample(rounds.minority));
}

bool serves_minority_less(const NamedRounds& a, const NamedRounds& b) {
  return is_smaller_share(counted_sample(a.minority), counted_sample(b.minority));
}

bool has_minority(const NamedRounds& rounds) {
  return rounds.minority.requests > 0;
}

Entry recovery_entry(const NamedRounds& rounds) {
  const bool never = rounds.total.never_recovered;
  const std::optional<Duration> time = never ? std::nullopt : rounds.total.recovered_in;
  return {report::round_cell(rounds.total, "recovered in"),
          Value::Map{{"recovered_in_ns", time ? Value(time->ns()) : Value()}, {"never_recovered", never}},
          time ? std::optional(time->seconds()) : std::nullopt, never};
}

bool recovers_later(const NamedRounds& a, const NamedRounds& b) {
  const std::optional<Duration> slow = a.total.recovered_in;
  const std::optional<Duration> fast = b.total.recovered_in;
  if (!fast || b.total.never_recovered) return false;
  return a.total.never_recovered || (slow && *slow >= *fast * 2 && *slow >= *fast + seconds(2));
}

Entry latency_entry(const NamedRounds& rounds) {
  const report::LatencyFigures& latency = rounds.latency;
  if (latency.count == 0) return {.figures = Value::Map{{"count", 0}}};
  const double ms = latency.p95.seconds() * 1e3;
  return {fmt::format("{:.{}f} ms", ms, ms < 9.95 ? 1 : 0),
          Value::Map{{"count", static_cast<std::int64_t>(latency.count)},
                     {"p50_ns", latency.p50.ns()},
                     {"p95_ns", latency.p95.ns()},
                     {"p99_ns", latency.p99.ns()}},
          ms};
}

bool answers_later(const NamedRounds& a, const NamedRounds& b) {
  constexpr std::uint64_t kSamplesMin = 20;  // With fewer, the p95 is the one slowest answer.
  return std::min(a.latency.count, b.latency.count) >= kSamplesMin && a.latency.p95 >= b.latency.p95 * 3 &&
         a.latency.p95 >= b.latency.p95 + milliseconds(250);
}

/// Without those that may come from another round.
std::map<std::string, std::int64_t> own_anomalies(const NamedRounds& rounds) {
  std::map<std::string, std::int64_t> counts;
  for (const report::RoundAnomaly& anomaly : rounds.total.anomalies) {
    if (anomaly.first_round == anomaly.last_round)
      counts[anomaly.code] += static_cast<std::int64_t>(anomaly.count);
  }
  return counts;
}

Entry result_entry(const NamedRounds& rounds) {
  const std::string outcome(report::round_outcome_name(rounds.total.outcome));
  std::string text = outcome;
  Value::Map anomalies;
  for (const auto& [code, count] : own_anomalies(rounds)) {
    text += (anomalies.empty() ? ": " : ", ") + std::string(report::symptom_of(code));
    anomalies.emplace(printable(code), count);
  }
  return {text, Value::Map{{"outcome", outcome}, {"anomalies", anomalies}}, std::nullopt,
          rounds.total.outcome == report::RoundOutcome::kFailed};
}

bool ends_worse(const NamedRounds& a, const NamedRounds& b) {
  const std::map<std::string, std::int64_t> others = own_anomalies(b);
  return a.total.outcome > b.total.outcome || std::ranges::any_of(own_anomalies(a), [&](const auto& each) {
           return !others.contains(each.first);
         });
}

bool has_not_passed(const NamedRounds& rounds) {
  return rounds.total.outcome != report::RoundOutcome::kPassed;
}

constexpr std::array kRoundMeasures = {
    Measure{"served", "Served", "The share that was served while the fault was active.", served_entry,
            serves_less},
    Measure{"minority", "Served in a minority",
            "The writes or lock acquisitions that succeeded for clients that reached only a minority.",
            minority_entry, serves_minority_less, has_minority},
    Measure{"recovery", "Recovered in", "The time from the heal until the system served as before.",
            recovery_entry, recovers_later},
    Measure{"latency", "Latency, p95", "Of the successful requests that began during the fault.",
            latency_entry, answers_later, nullptr, true},
    Measure{"result", "Rounds that did not pass", "Every other round passed in each run that has it.",
            result_entry, ends_worse, has_not_passed},
};

}  // namespace

std::span<const Measure> round_measures() {
  return kRoundMeasures;
}

}  // namespace ordeal::compare
