#include "checkers/simple/downtimes.h"
#include "checkers/detail_members.h"

#include <algorithm>
#include <optional>

namespace ordeal {
namespace {

std::optional<NodeDowntime> read_downtime(const Value& entry) {
  const auto time = [&](std::string_view member) -> std::optional<Duration> {
    const Value* found = entry.find(member);
    if (found == nullptr || found->as_int() == nullptr || *found->as_int() < 0) return std::nullopt;
    return nanoseconds(*found->as_int());
  };
  const Value* node = entry.find("node");
  const std::optional<Duration> from = time("from");
  const std::optional<Duration> due = time("due");
  const std::optional<Duration> to = time("to");
  if (node == nullptr || node->as_string() == nullptr || !from || !due || !to || *due < *from || *to < *from)
    return std::nullopt;
  return NodeDowntime{parse_node_name(*node->as_string()), *from, *due, *to};
}

}  // namespace

std::vector<NodeDowntime> downtimes_of(const HistoryTable& history) {
  std::vector<NodeDowntime> downtimes;
  for (std::uint32_t i = 0; i < history.size(); ++i) {
    if (history.process(i) != kNemesisProcess) continue;
    const Value value = history.pool().value(history.value(i));
    for (const Value& entry : detail_list(value, "down")) {
      if (const auto downtime = read_downtime(entry)) downtimes.push_back(*downtime);
    }
  }
  return downtimes;
}

RestartWaits::RestartWaits(const std::vector<NodeDowntime>& downtimes) {
  std::vector<Wait> all;
  for (const NodeDowntime& down : downtimes) {
    if (down.to > down.due) all.push_back({down.due, down.to});
  }
  std::sort(all.begin(), all.end(), [](const Wait& a, const Wait& b) { return a.from < b.from; });
  for (const Wait& wait : all) {
    if (waits_.empty() || wait.from > waits_.back().to) waits_.push_back(wait);
    waits_.back().to = std::max(waits_.back().to, wait.to);
  }
}

bool RestartWaits::contains(Duration time) const {
  return within(time, time + nanoseconds(1)) > Duration();
}

Duration RestartWaits::within(Duration from, Duration to) const {
  Duration sum;
  auto wait =
      std::partition_point(waits_.begin(), waits_.end(), [&](const Wait& each) { return each.to <= from; });
  for (; from < to && wait != waits_.end() && wait->from < to; ++wait)
    sum += std::min(wait->to, to) - std::max(wait->from, from);
  return sum;
}

Duration RestartWaits::total() const {
  return waits_.empty() ? Duration() : within(waits_.front().from, waits_.back().to);
}

}  // namespace ordeal
