#pragma once
// The plan's load stands for an ingress controller. It follows the EndpointSlices of the Services, and learns
// of a removal one second late. service_load.h has the load that goes through the Services themselves.

#include "controller/env/k8s/api/pods.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// The Service that leads to each workload of these pods. A workload without one is left out.
[[nodiscard]] Result<std::map<WorkloadName, std::string>> find_services(Api& api,
                                                                        const std::vector<Pod>& pods);

/// Of a list of Services: the "HOST:PORT" by which clients in the cluster reach this port of the pod. Port 0
/// is any. Empty: none leads there.
[[nodiscard]] std::string find_service_address(const boost::json::value& services,
                                               const boost::json::value& pod, std::int64_t port);

/// Whether one of these Services still has such an address.
[[nodiscard]] bool offers_address(const boost::json::value& services, const std::string& address);

/// Which addresses a Service has, and which of them gets the next request. Pure.
class ServiceRoutes {
 public:
  static constexpr Duration kRemovalDelay = seconds(1);

  struct End {
    std::string service;
    std::string address;
    std::string pod;

    friend auto operator<=>(const End&, const End&) = default;
  };

  /// `ready`: all that the Services have now.
  void update(const std::set<End>& ready, MonotonicTime now);
  /// For a request to the node whose pod is `own`. `taken`: the pods that are nodes. A pod that is none gets
  /// its share. Otherwise a node's requests stay with its own pod, as long as the Service has that. None: the
  /// Service has no address.
  [[nodiscard]] std::optional<End> choose(const std::string& service, const std::string& own,
                                          const std::set<std::string>& taken, MonotonicTime now);

 private:
  std::map<End, std::optional<MonotonicTime>> ends_;  ///< with the time of its removal
  std::map<std::string, std::size_t> turns_;          ///< by `own`
};

class ServiceEntry final : public ListWatch {
 public:
  /// `api` and `pods` must outlive this. Requires: `services` is not empty.
  ServiceEntry(Api& api, const PodWatch& pods, std::map<WorkloadName, std::string> services);

  /// As Cluster::route, for the node of this workload whose pod is `own`.
  [[nodiscard]] Result<std::string> route(const WorkloadName& workload, const std::string& own,
                                          const std::set<std::string>& taken);
  /// Whether the pod is a ready endpoint.
  [[nodiscard]] bool has(const std::string& pod) const;
  [[nodiscard]] const std::map<WorkloadName, std::string>& services() const { return services_; }
  /// To which the Service sends new connections. Like kube-proxy, it falls back on pods that still serve
  /// while they terminate.
  [[nodiscard]] std::set<ServiceRoutes::End> ends_of(const std::string& service) const;
  /// By machine. Reading the machines themselves would need a permission for the whole cluster.
  [[nodiscard]] const std::map<std::string, std::string>& zones() const { return zones_; }

 private:
  void take_all(const boost::json::array& objects) override;
  void take_one(const boost::json::value& object, bool is_gone) override;
  void update();

  const PodWatch& pods_;
  std::map<WorkloadName, std::string> services_;
  std::map<std::string, std::set<ServiceRoutes::End>> slices_;
  std::map<std::string, std::set<ServiceRoutes::End>> terminating_;  ///< and still serving, by slice too
  std::map<std::string, std::string> zones_;
  ServiceRoutes routes_;
};

}  // namespace ordeal::env::k8s
