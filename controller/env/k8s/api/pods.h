#pragma once
// Pods as the API server tells of them, kept up to date by a watch.

#include "controller/env/k8s/api/api.h"

#include <boost/json/value.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// Container::end_reason when the kubelet has removed a container before telling how it ended.
inline constexpr const char* kEndNotKept = "Kubernetes has not kept it";

/// The object that controls a pod. For a pod of a Deployment that is the Deployment.
struct WorkloadName {
  std::string kind;  ///< "StatefulSet", "Deployment" ..., a custom one with its group; empty for a bare pod
  std::string name;

  /// An operator's resource.
  [[nodiscard]] bool is_custom() const { return kind.find('.') != std::string::npos; }
  friend auto operator<=>(const WorkloadName&, const WorkloadName&) = default;
};
[[nodiscard]] WorkloadName controller_of(const boost::json::value& pod);

struct Container {
  std::string id;  ///< another at each start; empty before the first
  bool running = false;
  std::string start;                         ///< if it runs: since when, by its machine's clock
  std::string waiting;                       ///< why it does not start: "ErrImagePull: ..."
  std::optional<MonotonicTime> pull_failed;  ///< when a watch first saw failed_pull()
  std::uint64_t restarts = 0;
  bool probed = false;  ///< it has a liveness or startup probe, so the kubelet may end it
  bool is_sidecar = false;
  bool is_supervised = false;  ///< Ordeal's supervisor runs its program, which is then not process 1
  bool has_pre_stop = false;
  bool has_readiness = false;
  Duration patience;         ///< how long those probes may fail before it does
  std::string memory_limit;  ///< "96Mi"; empty: it has none
  // Of the last start that has ended.
  std::string ended_id;  ///< empty: none has
  int exit_code = 0;
  std::string end_reason;     ///< "Error", "OOMKilled"; "Unknown" when its machine went down
  std::string ended_start;    ///< its `start`
  std::int64_t ended_at = 0;  ///< in seconds since 1970, by its machine's clock; 0: unknown

  /// It has never run, and nothing says that it will not.
  [[nodiscard]] bool starting() const;
  /// It runs, and the kubelet would wait before it starts it again.
  [[nodiscard]] bool meets_back_off(WallTime now) const;
  /// The last pull of its image failed. The kubelet tries again.
  [[nodiscard]] bool failed_pull() const;
};

struct Pod {
  std::string name;
  std::string uid;      ///< empty: there is no such pod now
  std::string version;  ///< another after each change
  /// Equal for pods that replace each other under new names. Empty for others, such as a StatefulSet's.
  std::string lineage;
  WorkloadName owner;
  std::map<std::string, std::string> labels;
  std::int64_t grace_seconds = 0;  ///< from its deletion until SIGKILL
  std::string machine;             ///< empty until it is scheduled
  std::string machine_address;
  std::string ipv4;
  std::string ipv6;
  bool failed = false;  ///< for good, as when its machine has no room for it
  bool succeeded = false;
  bool ready = false;
  bool disrupted = false;       ///< Kubernetes evicts or preempts it
  bool stranded = false;        ///< deleted because its machine is dead, so it stays until that returns
  bool deleted = false;         ///< and not gone yet
  std::int64_t deleted_at = 0;  ///< in seconds since 1970, by the API server's clock
  std::string unscheduled;      ///< why it has no machine
  std::string main_container;   ///< the one that kubectl takes
  std::map<std::string, Container> containers;  ///< of all kinds, by name

  /// One that has never run when there is no such container.
  [[nodiscard]] const Container& container(const std::string& called) const;
  [[nodiscard]] bool runs(const std::string& called) const;
  /// Why that container does not run, for a message.
  [[nodiscard]] std::string hindrance(const std::string& called) const;
  /// kInvalidArgument: waiting for that container is in vain, because of its image. A failed pull counts only
  /// if the registry has refused the image, or once the kubelet's first retries have failed too.
  [[nodiscard]] Status check_image(const std::string& called) const;
};

/// From the API's JSON.
[[nodiscard]] Pod parse_pod(std::string_view text);
/// The kubelet's words, if it was the kubelet that last ended this container: "... failed liveness probe".
/// Empty if not, or if nobody can say. Waits for the API server.
[[nodiscard]] std::string why_stopped(Api& api, const Pod& pod, const std::string& container);

/// Whether the lack of such words proves nothing: the container has a probe, and the pod's events cannot be
/// read or are so many that the kubelet may have dropped some. Waits for the API server.
[[nodiscard]] bool may_be_stopped_unseen(Api& api, const Pod& pod, const std::string& container);

/// Lists, then watches from there. A watch that drops goes on where it was; after 410 it lists again.
class ListWatch {
 public:
  /// `api` must outlive this. `resource`: "pods". `selector`: "app=etcd".
  ListWatch(Api& api, const std::string& resource, const std::string& selector);
  ListWatch(const ListWatch&) = delete;
  ListWatch& operator=(const ListWatch&) = delete;
  virtual ~ListWatch() = default;

  /// Takes in what has come. Does not wait.
  void poll();
  /// Polls until `reached` says ok, or another error than kUnavailable, or the time is over; gives what it
  /// said last. It is not asked before the pods are known.
  [[nodiscard]] Status wait_until(Duration limit, const std::function<Status()>& reached);

 private:
  /// All that exist.
  virtual void take_all(const boost::json::array& objects) = 0;
  virtual void take_one(const boost::json::value& object, bool is_gone) = 0;
  void take_list(const std::string& body);
  void take_event(const std::string& line);

  Api& api_;
  std::string path_;
  std::optional<Request> request_;
  std::string version_;  ///< up to which everything is known; empty: a list is needed
  bool listed_ = false;
  Status failure_;  ///< of the last request
  MonotonicTime next_try_;
};

class PodWatch final : public ListWatch {
 public:
  PodWatch(Api& api, const std::string& selector) : ListWatch(api, "pods", selector) {}

  /// kInternal, without waiting, if only stranded pods are left.
  [[nodiscard]] Status wait_until_gone(Duration limit);

  [[nodiscard]] Pod pod(const std::string& name) const;
  [[nodiscard]] const std::map<std::string, Pod>& pods() const { return pods_; }
  /// As it is, or as it was last if it has gone. Null: the watch did not see it go.
  [[nodiscard]] const Pod* last_state(const Pod& pod) const;
  /// The names of the containers that have started in any of the pods, also in one that is gone.
  [[nodiscard]] const std::set<std::string>& started_containers() const { return started_; }

 private:
  void take_all(const boost::json::array& objects) override;
  void take_one(const boost::json::value& object, bool is_gone) override;
  void take_pod(Pod changed, const Pod& before);

  std::map<std::string, Pod> pods_;
  std::map<std::string, Pod> gone_;  ///< by uid
  std::set<std::string> started_;
};

/// For PodWatch::wait_until.
[[nodiscard]] inline Error not_yet(std::string why) {
  return {ErrorCode::kUnavailable, std::move(why)};
}

/// Scheduling, a volume and an image may each take a minute.
inline constexpr Duration kPodStartLimit = seconds(180);

}  // namespace ordeal::env::k8s
