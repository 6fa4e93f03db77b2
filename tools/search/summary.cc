#include "tools/search/summary.h"

#include "common/user_text.h"
#include "controller/campaign/exit_code.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <tuple>

namespace ordeal::search {
namespace {

constexpr std::uint64_t kDecidedMin = 3;

}  // namespace

std::string time_words(Duration time) {
  if (time < seconds(120)) return fmt::format("{:.0f} s", time.seconds());
  return time < seconds(7200) ? fmt::format("{:.0f} min", time.seconds() / 60)
                              : fmt::format("{:.1f} h", time.seconds() / 3600);
}

std::string Summary::text() const {
  if (!rechecked.empty()) {
    std::vector<std::string> counts;
    counts.reserve(rechecked.size());
    for (const auto& [result, count] : rechecked)
      counts.push_back(fmt::format("{} {}", count, to_text(result)));
    return fmt::format("Problems rechecked in {} and {}: {}.", time_words(time), plural(runs, "run"),
                       fmt::join(counts, ", "));
  }
  return fmt::format(
      "{}{} in {}. {}{}, {}{}{}.",
      problems > 0          ? plural(problems, "problem")
      : shortfall().empty() ? "No problem"
                            : "No verdict",
      known == 0 ? "" : fmt::format(" ({} known)", known), time_words(time), plural(runs, "run"),
      decided == runs ? "" : fmt::format(" ({} proved nothing)", runs - decided), plural(trials, "trial"),
      unclear == 0 ? "" : fmt::format(" ({} unclear)", unclear),
      points == 0
          ? ""
          : fmt::format(", {} of {} points tried ({} %)", points_tried, points, 100 * points_tried / points));
}

int Summary::exit_code() const {
  if (problems > known) return kExitInvalid;
  return shortfall().empty() ? kExitValid : kExitUnknown;
}

std::string Summary::conclusion() const {
  if (exit_code() == kExitUnknown) return text() + " " + shortfall();
  if (points_tried == 0 || points_tried == points) return text();
  const Duration rest =
      time / static_cast<std::int64_t>(points_tried) * static_cast<std::int64_t>(points - points_tried);
  return fmt::format("{} At this rate, the rest would take about {}.", text(), time_words(rest));
}

std::string Summary::shortfall() const {
  if (!rechecked.empty())
    return rechecked.contains(Recheck::Result::kUndecided) ? "An undecided problem may still be there." : "";
  if (decided * 2 < runs - stopped) return "Too few runs had a verdict. The page lists the reasons.";
  if (decided < kDecidedMin) return "Too few runs took place. Search longer.";
  if (unclear > 0) return "An unclear trial may hide a failure. Read its run, or continue the search.";
  return points > 0 && points_tried == 0 ? "No point was tried. Search longer." : "";
}

std::vector<std::string> unseen_writes(const Catalogue& catalogue) {
  std::set<std::string> files;
  for (const auto& [point, entry] : catalogue.entries()) {
    if (point.call.call == "sync" && point.call.file != "." && catalogue.is_common(point))
      files.insert(point.call.file);
  }
  for (const auto& each : catalogue.entries()) {
    const FilePoint& call = each.first.call;
    // A folder is synced without any write.
    std::erase_if(files, [&](const std::string& file) {
      return (call.call == "write" && call.file == file) || call.file.starts_with(file + "/");
    });
  }
  std::vector<std::string> notes;
  notes.reserve(files.size());
  for (const std::string& file : files) {
    notes.push_back(
        fmt::format("faults at the writes to {}. The nodes sync it, but write it in a way that Ordeal cannot "
                    "see, such as io_submit or mmap",
                    file));
  }
  return notes;
}

Summary summarise(const Planner& planner) {
  Summary summary;
  std::vector<std::pair<WallTime, WallTime>> spans;
  for (const Record& record : planner.records()) {
    ++summary.runs;
    if (record.is_decided()) ++summary.decided;
    if (record.was_stopped) ++summary.stopped;
    spans.emplace_back(record.ended - record.took, record.ended);
    summary.of_runs += record.took;
    if (!record.job.explores) summary.of_shrinking += record.took;
    for (std::size_t i = 0; record.job.explores && i < record.played.size(); ++i) {
      const Played& played = record.played[i];
      const auto is_aimed = [&](const Injected& fault) {
        return fault.had_effect && record.trial_of(played).events[fault.event].trigger;
      };
      if (!played.faults.empty()) ++summary.trials;
      summary.of_trials += played.ended - played.began;
      if (std::ranges::any_of(played.faults, is_aimed)) ++summary.aimed_trials;
    }
  }
  std::ranges::sort(spans);
  std::optional<WallTime> covered;
  for (const auto& [from, to] : spans) {
    const WallTime begin = std::max(from, covered.value_or(from));
    covered = std::max(begin, to);
    summary.time = summary.time + (*covered - begin);
  }
  std::tie(summary.points_tried, summary.points) = planner.count_points();
  summary.unclear = planner.doubts().size();
  summary.problems = planner.problems().size();
  for (const Problem& problem : planner.problems()) {
    if (problem.main().known) ++summary.known;
    if (problem.is_confirmed()) ++summary.confirmed;
  }
  for (const Recheck& recheck : planner.rechecks()) {
    if (planner.scope().only_rechecks) ++summary.rechecked[recheck.result];
  }
  return summary;
}

}  // namespace ordeal::search
