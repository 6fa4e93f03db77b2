#pragma once
// Follows the calls by which local nodes change their data, and holds a thread just before the call that a
// fault of the plan waits for. Each node has a thread here, because all its writes wait for an answer. A hold
// cannot outlive the run: the nodes die with the controller.

#include "common/environment.h"
#include "common/node_event.h"
#include "nemesis/faults/schedule.h"
#include "os/file_call_filter.h"

#include <deque>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

namespace ordeal::env {

/// Calls of one node at one point, within 100 ms.
struct FileCallCount {
  Duration at;  ///< of the first, from the start of the load
  NodeId node;
  FilePoint point;
  std::uint64_t count = 0;
};

class FileCallWatch {
 public:
  using Mask = std::function<std::string(std::string_view path)>;
  /// `events` are all of the plan's. `mask`, if there is one, takes secrets out of paths.
  FileCallWatch(const std::vector<FaultEvent>& events, Mask mask);
  FileCallWatch(const FileCallWatch&) = delete;
  FileCallWatch& operator=(const FileCallWatch&) = delete;
  /// Requires: the nodes have ended, or their calls may fail.
  ~FileCallWatch();

  /// Only files below `data` count, and not those of the node's supervisor.
  void add(NodeId node, const std::string& data, pid_t supervisor, os::FileCallListener listener);

  void load_began(MonotonicTime now);
  /// Releases everything, and holds nothing more.
  void load_ended();
  void observe(const NodeObservation& observation);

  /// Readable when `take_events` has some.
  [[nodiscard]] int descriptor() const { return wake_.get(); }
  [[nodiscard]] std::vector<NodeEvent> take_events();
  /// `hold` is that of an event.
  void release(std::size_t hold);
  /// Releases the holds whose fault has not come in time.
  void expire(MonotonicTime now);

  /// From the start of the load, in order of time. A point that is new is listed also beyond the limit.
  [[nodiscard]] std::vector<FileCallCount> counts();
  static constexpr std::size_t kCountsMax = 100'000;

 private:
  struct Node {
    NodeId id;
    std::string data;
    pid_t supervisor;
    os::FileCallListener listener;
    std::string role = {};
    std::string follows = std::string(kFollowsStart);
    std::set<std::string> since = {};  ///< the calls after the one that they follow
    std::deque<std::pair<std::string, std::uint64_t>> latest = {};  ///< calls, each with its repetitions
    std::map<FilePoint, std::size_t> counted = {};                  ///< the latest place in counts_
    std::thread thread = {};
  };
  struct Hold {
    std::size_t number = 0;
    FaultEvent event;
    std::uint32_t seen = 0;
    std::optional<MonotonicTime> until = {};  ///< set while it holds
    std::vector<std::pair<const Node*, std::uint64_t>> calls = {};
  };

  void serve(Node& node);
  /// True: the call is held.
  [[nodiscard]] bool pass(Node& node, const os::TrappedCall& call);
  [[nodiscard]] bool hold(Node& node, const FilePoint& point, std::uint64_t id, MonotonicTime now);
  void count(Node& node, const FilePoint& point, MonotonicTime now);
  template <class Which>
  void release_if(Which which);

  const Mask mask_;
  const os::Fd wake_;
  const os::Fd stop_;
  std::list<Node> nodes_;

  std::mutex mutex_;  ///< for all below, and what changes in a node
  std::optional<MonotonicTime> load_start_;
  Duration skipped_;  ///< as in FaultSchedule, which learns of a call a moment later
  std::vector<Hold> holds_;
  std::vector<NodeEvent> events_;
  std::vector<FileCallCount> counts_;
};

}  // namespace ordeal::env
