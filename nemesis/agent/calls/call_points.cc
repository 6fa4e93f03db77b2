#include "nemesis/agent/calls/call_points.h"

#include "common/byte_text.h"

#include <boost/json/value.hpp>

namespace ordeal::agent {
namespace {

constexpr Duration kCountTogether = milliseconds(100);
/// A point that is new is listed also beyond this.
constexpr std::size_t kCountsMax = 30'000;
constexpr std::size_t kCallsBeforeMax = 12;

boost::json::object point_to_json(const FilePoint& point) {
  return {{"call", point.call}, {"file", point.file}, {"follows", point.follows}};
}

}  // namespace

void CallPoints::node_started() {
  follows_ = kFollowsStart;
  since_.clear();
}

FilePoint CallPoints::pass(std::string_view call, std::string_view path, std::optional<Duration> elapsed) {
  const std::string text = printable(path);
  FilePoint point{std::string(call), file_pattern(text), follows_};
  paths_.try_emplace(point.file, text);
  if (!since_.insert(point.name()).second) point.follows = kFollowsItself;
  if (elapsed) count(point, *elapsed);
  if (point.changes_folder()) {
    follows_ = point.name();
    since_.clear();
  }
  if (latest_.empty() || latest_.back().first.name() != point.name()) latest_.emplace_back(point, 0);
  ++latest_.back().second;
  if (latest_.size() > kCallsBeforeMax + 1) latest_.pop_front();
  return point;
}

void CallPoints::count(const FilePoint& point, Duration elapsed) {
  const auto [place, is_new] = counted_.try_emplace(point, counts_.size());
  if (is_new || (elapsed >= counts_[place->second].at + kCountTogether && counts_.size() < kCountsMax)) {
    place->second = counts_.size();
    counts_.push_back({elapsed, point});
  }
  ++counts_[place->second].calls;
}

boost::json::object CallPoints::describe(const FilePoint& point) const {
  boost::json::object described = point_to_json(point);
  boost::json::array before;
  boost::json::object paths;
  const auto add_path = [&](const std::string& pattern) {
    if (const auto found = paths_.find(pattern); found != paths_.end()) paths[pattern] = found->second;
  };
  add_path(point.follows.substr(point.follows.find(' ') + 1));
  for (const auto& entry : latest_) {
    add_path(entry.first.file);
    const std::uint64_t times = entry.second - (&entry == &latest_.back() ? 1 : 0);
    if (times > 0)
      before.push_back({{"call", entry.first.call}, {"file", entry.first.file}, {"count", times}});
  }
  if (before.size() > kCallsBeforeMax) before.erase(before.begin());
  described["before"] = std::move(before);
  described["paths"] = std::move(paths);
  return described;
}

boost::json::object CallPoints::counts() const {
  boost::json::array counts;
  for (const Count& count : counts_) {
    boost::json::object& added = counts.emplace_back(point_to_json(count.point)).as_object();
    added["at_ns"] = count.at.ns();
    added["count"] = count.calls;
  }
  boost::json::object paths;
  for (const auto& [pattern, path] : paths_) paths[pattern] = path;
  return {{"counts", std::move(counts)}, {"paths", std::move(paths)}};
}

}  // namespace ordeal::agent
