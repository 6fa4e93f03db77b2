#pragma once
// What a container prints, followed while it runs, since a pod that is deleted takes its logs with it.

#include "controller/env/k8s/api/pods.h"

#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

class LogStream {
 public:
  /// `api` must outlive this. `from_now`: leave out what the first container has printed so far.
  explicit LogStream(Api& api, bool from_now = false) : api_(api), from_now_(from_now) {}

  /// The lines since the last call, each once, also over a connection that dropped. Goes over to the
  /// container's next start, and to the pod's successor. Does not wait.
  [[nodiscard]] std::vector<std::string> take(const Pod& pod, const std::string& name);
  /// The container has ended, and all of its lines were taken.
  [[nodiscard]] bool complete() const { return complete_; }

 private:
  void open(const Pod& pod, const std::string& name);

  Api& api_;
  bool from_now_;
  std::string id_;  ///< of the container that is followed
  std::optional<Request> request_;
  std::string newest_;   ///< time of the newest line
  std::string resumed_;  ///< lines up to this time were taken from an earlier connection
  bool last_request_ = false;
  bool complete_ = false;
  MonotonicTime next_try_;
};

}  // namespace ordeal::env::k8s
