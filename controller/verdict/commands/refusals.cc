#include "controller/verdict/commands/refusals.h"

#include "checkers/detail_members.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/examiner/health_watch.h"
#include "controller/timeline/events.h"

#include <algorithm>
#include <map>

namespace ordeal::verdict {
namespace {

/// Fewer refusals, or a smaller share, may be chance.
constexpr std::int64_t kLastingRefusalsMin = 3;
constexpr std::int64_t kLastingPercentMin = 10;

void keep_highest(Refusal refusal, std::vector<Refusal>& all) {
  const auto same = std::ranges::find_if(
      all, [&](const Refusal& each) { return is_same_error(each.error, refusal.error); });
  if (same == all.end()) return all.push_back(std::move(refusal));
  same->percent = std::max(same->percent, refusal.percent);
}

/// The examiner repeats these calls until they succeed.
void add_refused_calls(const HistoryTable& history, Duration length, std::vector<Refusal>& all) {
  std::map<std::string, Duration> failing_since;
  // Before the first request, `test` may fail because the system is still starting.
  const std::vector<OperationRow> operations = history.operations();
  for (std::size_t i = operations.empty() ? history.size() : operations.front().invoke; i < history.size();
       ++i) {
    if (history.process(i) != kNemesisProcess) continue;
    const Op line = history.op(i);
    if (line.f == kMarkCount) failing_since.erase("read");
    if (line.f == kHealthProbe && line.type == OpType::kFail) keep_highest({line.error}, all);
    if (line.f != kCommandRun && line.f != kTestRun) continue;
    const std::string command = detail_text(line.value, "command");
    if (line.error.empty()) {
      failing_since.erase(command);
    } else if (line.time >= failing_since.try_emplace(command, line.time).first->second + length) {
      keep_highest({line.error}, all);
    }
  }
}

}  // namespace

std::vector<Refusal> refusals_between(const HistoryTable& history, Duration from, Duration to) {
  struct Seen {
    Op first;
    Duration last = {};
    std::int64_t count = 0;
  };
  std::map<std::string, Seen> by_pattern;
  std::int64_t requests = 0;
  for (std::size_t i = report::first_event_from(history, from); i < history.size() && history.time(i) <= to;
       ++i) {
    if (history.process(i) == kNemesisProcess || history.type(i) == OpType::kInvoke) continue;
    ++requests;
    if (history.type(i) == OpType::kOk) continue;
    const Op end = history.op(i);
    Seen& seen = by_pattern.try_emplace(error_pattern(end.error), Seen{end}).first->second;
    seen.last = end.time;
    ++seen.count;
  }
  std::vector<Refusal> refusals;
  for (const auto& [pattern, seen] : by_pattern) {
    const std::int64_t percent = seen.count * 100 / std::max<std::int64_t>(requests, 1);
    if (seen.count >= kLastingRefusalsMin && percent >= kLastingPercentMin &&
        seen.last - seen.first.time >= (to - from) / 2)
      refusals.push_back({seen.first.error, percent});
  }
  std::ranges::stable_sort(refusals, std::greater(), &Refusal::percent);
  return refusals;
}

std::vector<Refusal> lasting_refusals(const HistoryTable& history, Duration limit) {
  const Duration window = std::max(limit / 2, seconds(1));
  std::vector<Refusal> all;
  for (Duration from; from < report::last_time(history); from += window / 4) {
    for (Refusal& refusal : refusals_between(history, from, from + window))
      keep_highest(std::move(refusal), all);
  }
  add_refused_calls(history, window / 2, all);
  return all;
}

}  // namespace ordeal::verdict
