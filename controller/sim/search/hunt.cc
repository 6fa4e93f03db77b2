#include "controller/sim/search/hunt.h"

#include "common/user_text.h"
#include "controller/statistics/intervals.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::sim {
namespace {

/// "min 12, p10 40, median 90, p90 200, max 340".
std::string distribution(const std::map<std::uint64_t, std::uint64_t>& values, std::uint64_t total) {
  if (values.empty()) return "none";
  const auto quantile = [&](std::uint64_t percent) {
    std::uint64_t before = 0;
    for (const auto& [value, count] : values) {
      before += count;
      if (before * 100 >= total * percent) return value;
    }
    return values.rbegin()->first;
  };
  return fmt::format("min {}, p10 {}, median {}, p90 {}, max {}", values.begin()->first, quantile(10),
                     quantile(50), quantile(90), values.rbegin()->first);
}

}  // namespace

void HuntTally::add(const SimResult& result) {
  ++seeds_;
  if (result.counts()) ++counted_;
  if (result.completed() >= kTroubledOperations && result.summary.progress.faults_verified >= kTroubledFaults)
    ++troubled_;
  if (result.bad()) ++bad_;
  if (result.outcome == Outcome::kUnknown) ++unknown_;
  if (result.liveness_checked) ++live_;
  if (!result.bad() && !result.summary.vacuous.empty()) {
    ++vacuous_;
    if (first_vacuous_.empty())
      first_vacuous_ = fmt::format("seed {}: {}", result.seed, result.summary.vacuous.front().text);
  }
  if (result.outcome != Outcome::kGood)
    ++kinds_[fmt::format("{} {}{}", to_text(result.outcome), result.kind,
                         result.beyond_promise ? ", beyond the guarantees" : "")];
  events_ += result.events;
  virtual_seconds_ += result.length.seconds();
  ++lengths_[static_cast<std::uint64_t>(result.length.seconds())];
  ++completed_[result.completed()];
  ++faults_[result.summary.progress.faults_verified];
  for (const Mark mark : result.marks) ++marks_[static_cast<std::size_t>(mark)];
  for (const Mark mark : result.beside_the_point) beside_the_point_[static_cast<std::size_t>(mark)] = true;
  for (const auto& [text, reached] : result.own_marks) own_marks_[std::string(text)] += reached ? 1 : 0;
}

std::string HuntTally::text(double wall_seconds) const {
  std::string text = "coverage, as the number of seeds that reached each situation:\n";
  const auto add = [&](std::uint64_t reached, std::string_view what) {
    const double share =
        seeds_ == 0 ? 0.0 : 100.0 * static_cast<double>(reached) / static_cast<double>(seeds_);
    text += fmt::format("{} {:7} {:5.1f}%  {}\n", reached == 0 ? "NEVER REACHED" : "reached      ", reached,
                        share, what);
  };
  for (std::size_t i = 0; i < kMarkCount; ++i) {
    if (!beside_the_point_[i]) add(marks_[i], to_text(static_cast<Mark>(i)));
  }
  for (const auto& [what, reached] : own_marks_) add(reached, what);
  text += fmt::format(
      "\n{:.0f} s virtual in {:.1f} s ({:.0f}x), {} events ({:.0f}/s)\n"
      "virtual seconds: {}\noperations ok: {}\nfaults that took effect: {}\n"
      "checked for liveness: {}\nrepeated with the same trace hash: {}\n",
      virtual_seconds_, wall_seconds, virtual_seconds_ / wall_seconds, events_,
      static_cast<double>(events_) / wall_seconds, distribution(lengths_, seeds_),
      distribution(completed_, seeds_), distribution(faults_, seeds_), live_, repeated_);
  if (counted_ > 0)
    text += fmt::format("long runs (at least 60 s, 500 operations and 3 faults): {}\n", counted_);
  // The result comes last, where a terminal shows it.
  return text + "\n" + result_text();
}

std::string HuntTally::brief_text(double wall_seconds) const {
  std::size_t possible = own_marks_.size();
  std::size_t reached = 0;
  for (std::size_t i = 0; i < kMarkCount; ++i) {
    if (beside_the_point_[i]) continue;
    ++possible;
    if (marks_[i] > 0) ++reached;
  }
  for (const auto& [what, seeds] : own_marks_) reached += seeds > 0 ? 1 : 0;
  if (possible == 0)
    return fmt::format("\n{} steps and {:.0f} s virtual in {:.1f} s\n{}", events_, virtual_seconds_,
                       wall_seconds, result_text());
  return fmt::format(
      "\n{:.0f} s virtual in {:.1f} s. The seeds reached {} of {} situations, which --verbose lists.\n{}",
      virtual_seconds_, wall_seconds, reached, possible, result_text());
}

std::string HuntTally::result_text() const {
  std::string text = fmt::format("ran {}: {} failed, {} unknown\n", plural(seeds_, "seed"), bad_, unknown_);
  for (const auto& [kind, count] : kinds_) text += fmt::format("  {}: {}\n", kind, plural(count, "seed"));
  return text;
}

void RunsUntilFound::add(std::uint64_t runs, double seconds, const std::optional<std::string>& by) {
  hunts_.push_back({runs, by.has_value()});
  seconds_.push_back(seconds);
  if (!by) return;
  ++found_;
  ++by_[*by];
}

std::string RunsUntilFound::text() const {
  if (hunts_.empty()) return "no searches completed";
  std::vector<Hunt> sorted = hunts_;
  std::sort(sorted.begin(), sorted.end());
  std::vector<double> seconds = seconds_;
  std::sort(seconds.begin(), seconds.end());
  const std::size_t n = sorted.size();
  const auto at = [&](std::size_t rank) {
    return fmt::format("{}{}", sorted[rank].found ? "" : ">", sorted[rank].runs);
  };
  const auto [low, high] = median_ranks(n);
  std::string text = fmt::format("{} of {}, runs median {} (95 % interval {} to {}), median {:.1f} s", found_,
                                 n, at((n - 1) / 2), at(low), at(high), seconds[(n - 1) / 2]);
  for (const auto& [by, count] : by_)
    text += fmt::format("{} {} {}", by == by_.begin()->first ? "; by" : ",", by, count);
  return text;
}

}  // namespace ordeal::sim
