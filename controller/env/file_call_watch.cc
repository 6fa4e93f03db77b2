#include "controller/env/file_call_watch.h"

#include "os/clocks.h"

#include <fmt/format.h>

#include <poll.h>
#include <signal.h>
#include <sys/eventfd.h>

#include <algorithm>
#include <array>
#include <filesystem>

namespace ordeal::env {
namespace {

/// As long as the lease of a fault.
constexpr Duration kHoldMax = seconds(10);
constexpr Duration kCountTogether = milliseconds(100);
constexpr std::size_t kLatestCallsMax = 12;

Value describe_call(NodeId node, const FilePoint& point,
                    const std::deque<std::pair<std::string, std::uint64_t>>& latest) {
  Value::List before;
  for (const auto& [name, times] : latest)
    before.emplace_back(times == 1 ? name : fmt::format("{} ({} times)", name, times));
  return Value::Map{{"node", node_name(node)},
                    {"call", point.call},
                    {"file", point.file},
                    {"follows", point.follows},
                    {"before", std::move(before)}};
}

}  // namespace

FileCallWatch::FileCallWatch(const std::vector<FaultEvent>& events, Mask mask)
    : mask_(std::move(mask)),
      wake_(::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      stop_(::eventfd(0, EFD_CLOEXEC)) {
  ORDEAL_CHECK(wake_.open() && stop_.open());
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (events[i].trigger && events[i].trigger->kind == NodeEventKind::kFileCall)
      holds_.push_back({i + 1, events[i]});
  }
}

FileCallWatch::~FileCallWatch() {
  ::eventfd_write(stop_.get(), 1);
  for (Node& node : nodes_) node.thread.join();
}

void FileCallWatch::add(NodeId node, const std::string& data, pid_t supervisor,
                        os::FileCallListener listener) {
  std::error_code ignored;
  const std::string folder =
      std::filesystem::weakly_canonical(std::filesystem::absolute(data, ignored), ignored);
  Node& added = nodes_.emplace_back(Node{node, folder, supervisor, std::move(listener)});
  // Signals must go on waking the run's own thread.
  sigset_t all;
  sigset_t before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, &before);
  added.thread = std::thread([this, &added] { serve(added); });
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

void FileCallWatch::serve(Node& node) {
  std::array ready = {pollfd{node.listener.descriptor(), POLLIN, 0}, pollfd{stop_.get(), POLLIN, 0}};
  while (true) {
    if (::poll(ready.data(), ready.size(), -1) < 0) continue;
    if (ready[1].revents != 0 || (ready[0].revents & POLLHUP) != 0) return;
    if ((ready[0].revents & POLLIN) == 0) continue;
    const std::optional<os::TrappedCall> call = node.listener.next();
    if (call && !pass(node, *call)) node.listener.resume(call->id);
  }
}

bool FileCallWatch::pass(Node& node, const os::TrappedCall& call) {
  // It renames its note of the replica into place whenever that has ended or started.
  if (call.thread == node.supervisor) {
    const std::lock_guard lock(mutex_);
    if (call.call == "rename") {
      node.follows = kFollowsStart;
      node.since.clear();
    }
    return false;
  }
  if (!call.path.starts_with(node.data)) return false;
  const std::string_view below = std::string_view(call.path).substr(node.data.size());
  if (!below.empty() && below.front() != '/') return false;
  const std::string_view path = below.empty() ? "." : below.substr(1);
  const std::lock_guard lock(mutex_);
  FilePoint point{std::string(call.call), mask_ ? file_pattern(mask_(path)) : file_pattern(path),
                  node.follows};
  if (!node.since.insert(point.name()).second) point.follows = kFollowsItself;
  const MonotonicTime now = os::monotonic_now();
  const bool held = load_start_ && hold(node, point, call.id, now);
  if (load_start_) count(node, point, now);
  if (point.changes_folder()) {
    node.follows = point.name();
    node.since.clear();
  }
  if (node.latest.empty() || node.latest.back().first != point.name())
    node.latest.emplace_back(point.name(), 0);
  ++node.latest.back().second;
  if (node.latest.size() > kLatestCallsMax) node.latest.pop_front();
  return held;
}

bool FileCallWatch::hold(Node& node, const FilePoint& point, std::uint64_t id, MonotonicTime now) {
  NodeEvent event{node.id, NodeEventKind::kFileCall, node.role};
  for (Hold& each : holds_) {
    const FaultTrigger& trigger = *each.event.trigger;
    // All disks stop at once, or the other nodes would finish what the first could not.
    const bool holds_all = each.until && each.event.request.target == "all";
    if (!holds_all) {
      const Duration elapsed = now - *load_start_ + skipped_;
      if (each.until || !trigger.is_armed(each.event.at, elapsed) || !trigger.matches(event) ||
          !trigger.point.matches(point) || ++each.seen < trigger.count)
        continue;
      skipped_ = skipped_ + trigger.time_skipped(each.event.at, elapsed);
      each.until = now + trigger.after + kHoldMax;
      event.hold = each.number;
      event.call = describe_call(node.id, point, node.latest);
      event.call.as_map()->emplace("event", static_cast<std::int64_t>(each.number - 1));
      events_.push_back(std::move(event));
      ::eventfd_write(wake_.get(), 1);
    }
    each.calls.emplace_back(&node, id);
    return true;
  }
  return false;
}

void FileCallWatch::count(Node& node, const FilePoint& point, MonotonicTime now) {
  const Duration at = now - *load_start_;
  const auto [place, is_new] = node.counted.try_emplace(point, counts_.size());
  if (is_new || (at >= counts_[place->second].at + kCountTogether && counts_.size() < kCountsMax)) {
    place->second = counts_.size();
    counts_.push_back({at, node.id, point});
  }
  ++counts_[place->second].count;
}

void FileCallWatch::load_began(MonotonicTime now) {
  const std::lock_guard lock(mutex_);
  load_start_ = now;
}

void FileCallWatch::observe(const NodeObservation& observation) {
  const std::lock_guard lock(mutex_);
  for (Node& node : nodes_) {
    if (node.id == observation.node) node.role = observation.reachable ? observation.role : "";
  }
}

std::vector<NodeEvent> FileCallWatch::take_events() {
  const std::lock_guard lock(mutex_);
  eventfd_t ignored = 0;
  ::eventfd_read(wake_.get(), &ignored);
  return std::exchange(events_, {});
}

template <class Which>
void FileCallWatch::release_if(Which which) {
  const std::lock_guard lock(mutex_);
  std::erase_if(holds_, [&](const Hold& each) {
    if (!which(each)) return false;
    for (const auto& [node, id] : each.calls) node->listener.resume(id);
    return true;
  });
}

void FileCallWatch::load_ended() {
  release_if([](const Hold&) { return true; });
}

void FileCallWatch::release(std::size_t hold) {
  release_if([hold](const Hold& each) { return each.number == hold; });
}

void FileCallWatch::expire(MonotonicTime now) {
  release_if([now](const Hold& each) { return each.until && now >= *each.until; });
}

std::vector<FileCallCount> FileCallWatch::counts() {
  const std::lock_guard lock(mutex_);
  return counts_;
}

}  // namespace ordeal::env
