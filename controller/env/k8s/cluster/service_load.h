#pragma once
// The load that goes through the real Services during a planned change. Its clients run inside the cluster:
// in a pod of their own, or beside the controller if that is in a pod. This starts them and collects their
// results. controller/systems/http/service_client.h has the clients and their protocol.

#include "controller/env/cluster.h"
#include "controller/env/k8s/api/pods.h"
#include "controller/env/wire/line_channel.h"
#include "os/fd.h"
#include "os/process.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

struct ServiceRequest {
  MonotonicTime sent;
  MonotonicTime ended;
  std::string error;  ///< empty: it was served
  bool kept = false;  ///< as in ServiceLoss
  bool cut = false;
  std::size_t service = 0;  ///< see ServiceLoad::name_of
};

class ServiceLoad {
 public:
  /// `run`: the name of the run, and so of the pod.
  explicit ServiceLoad(std::string run) : run_(std::move(run)) {}

  /// Waits until the clients can start. If they cannot, `problem` says why, and the run goes on without them.
  /// `entries`: the names of the pods that get requests. Requires: options.plan.
  void set_up(Api& api, const Settings& settings, const ClusterOptions& options,
              const std::vector<std::string>& entries);
  /// Removes the pod, if there is one. A caretaker may call it too.
  void remove_pod(Api& api) const;

  /// Starts or stops the clients, and returns the requests that have ended. Call it often. Does not wait.
  [[nodiscard]] std::vector<ServiceRequest> poll(bool is_wanted);
  /// The clients are to stop, but some requests have not been returned yet.
  [[nodiscard]] bool is_draining() const { return problem_.empty() && !is_wanted_ && !is_idle_; }
  /// Completes "because ...". Empty: the clients work.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  /// Such as "web at 10.96.0.7:80".
  [[nodiscard]] std::string name_of(std::size_t service) const;
  /// Whether this list of Services still has its address and port.
  [[nodiscard]] bool is_offered(std::size_t service, const boost::json::value& services) const;
  /// How long a Service may take to answer again after a change.
  [[nodiscard]] Duration recovery() const { return recovery_; }

 private:
  [[nodiscard]] Status start_process(std::vector<std::string> words, const std::string& log);
  [[nodiscard]] Status start_pod(Api& api, const Settings& settings, std::vector<std::string> words);
  void take_answer(const HttpAnswer& answer, bool went);

  const std::string run_;
  std::string problem_ = "the plan has no planned change";
  std::map<std::string, std::string> names_;  ///< by address, which is also the order of their numbers
  Duration recovery_;
  std::optional<os::Process> process_;
  os::Fd socket_;
  Transport transport_;
  std::optional<LineChannel> channel_;
  std::optional<MonotonicTime> asked_;   ///< when the line left that has no answer yet
  std::optional<MonotonicTime> origin_;  ///< of the clients' clock, at the latest
  bool is_wanted_ = false;
  bool is_idle_ = true;
  std::vector<ServiceRequest> ended_;  ///< not returned yet
};

}  // namespace ordeal::env::k8s
