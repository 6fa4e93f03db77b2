#pragma once
// Pods as the API server tells of them, kept up to date by a watch.

#include "controller/env/k8s/api.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

struct Container {
  std::string id;  ///< another at each start; empty before the first
  bool running = false;
  std::string waiting;  ///< why it does not start: "ErrImagePull: ..."
  std::uint64_t restarts = 0;
  // Of the last start that has ended.
  std::string ended_id;  ///< empty: none has
  int exit_code = 0;
  std::string end_reason;  ///< "Error", "OOMKilled"; "Unknown" when its machine went down
};

struct Pod {
  std::string name;
  std::string uid;  ///< empty: there is no such pod now
  std::string ipv4;
  std::string ipv6;
  bool deleted = false;                         ///< and not gone yet
  std::string unscheduled;                      ///< why it has no machine
  std::map<std::string, Container> containers;  ///< of all kinds, by name

  /// One that has never run when there is no such container.
  [[nodiscard]] const Container& container(const std::string& called) const;
  [[nodiscard]] bool runs(const std::string& called) const;
  /// Why that container does not run, for a message.
  [[nodiscard]] std::string hindrance(const std::string& called) const;
  /// kInvalidArgument: waiting for that container is in vain, because of its image.
  [[nodiscard]] Status check_image(const std::string& called) const;
};

/// Lists, then watches from there. A watch that drops goes on where it was; after 410 it lists again.
class PodWatch {
 public:
  /// `api` must outlive this. `selector`: "app=etcd".
  PodWatch(Api& api, const std::string& selector);

  /// Takes in what has come. Does not wait.
  void poll();
  /// Polls until `reached` says ok, or another error than kUnavailable, or the time is over; gives what it
  /// said last. It is not asked before the pods are known.
  [[nodiscard]] Status wait_until(Duration limit, const std::function<Status()>& reached);
  [[nodiscard]] Status wait_until_gone(Duration limit);

  [[nodiscard]] Pod pod(const std::string& name) const;
  [[nodiscard]] const std::map<std::string, Pod>& pods() const { return pods_; }

 private:
  void take_list(const std::string& body);
  void take_event(const std::string& line);

  Api& api_;
  std::string path_;
  std::optional<Request> request_;
  std::string version_;  ///< up to which everything is known; empty: a list is needed
  bool listed_ = false;
  Status failure_;  ///< of the last request
  MonotonicTime next_try_;
  std::map<std::string, Pod> pods_;
};

/// For PodWatch::wait_until.
[[nodiscard]] inline Error not_yet(std::string why) {
  return {ErrorCode::kUnavailable, std::move(why)};
}

/// Scheduling, a volume and an image may each take a minute.
inline constexpr Duration kPodStartLimit = seconds(180);

}  // namespace ordeal::env::k8s
