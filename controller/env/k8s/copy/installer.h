#pragma once
// Installs the objects of a release, or upgrades them, in the order in which Helm does it: the hooks before,
// the ordinary objects by their kinds, and the hooks after. Each hook that is a Job finishes before the next
// hook begins. As Helm without --wait, it does not wait for the workloads.

#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/cluster/change.h"

#include <map>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// Those that Helm runs at this event, such as "pre-install", in its order. Empty: the ordinary objects.
[[nodiscard]] std::vector<json::value> objects_at(std::vector<json::value> objects, std::string_view event);

/// The annotation of a Job that Kubernetes would remove when it has finished.
inline constexpr const char* kExpiresNote = "ordeal.expires";

class Installer {
 public:
  /// `hook_limit`: for each hook to finish. `applies_on_server`: as Helm 4 does, which meets more refusals.
  Installer(Duration hook_limit, bool applies_on_server)
      : hook_limit_(hook_limit), applies_on_server_(applies_on_server) {}

  /// `verb`: "install" or "upgrade". An upgrade removes the ordinary objects that it does not have, and waits
  /// for the Jobs that it creates.
  Async<Status> apply(ApiWaiter& api, std::vector<json::value> objects, std::string verb,
                      UpgradeSteps& steps);
  /// Creates one object, or replaces one of its name. Gives its name.
  Async<Result<std::string>> put(ApiWaiter& api, json::value object, UpgradeSteps& steps);
  /// Whether these objects give the workload other pods or replicas than it was installed with.
  [[nodiscard]] bool changes(const std::vector<json::value>& objects, const WorkloadName& workload) const;

  /// As the API server has completed them, by name.
  [[nodiscard]] const std::map<std::string, json::value>& services() const { return services_; }
  /// The names of the Jobs that are not hooks.
  [[nodiscard]] const std::vector<std::string>& jobs() const { return jobs_; }

 private:
  /// As Helm 3 does.
  static Async<Result<std::string>> create_or_replace(ApiWaiter& api, json::value object);
  Async<Status> run_hooks(ApiWaiter& api, std::vector<json::value> hooks, UpgradeSteps& steps);
  Async<Status> put_ordinary(ApiWaiter& api, std::vector<json::value> objects, UpgradeSteps& steps);
  Async<Status> remove(ApiWaiter& api, std::string resource);
  Async<Status> await_job(ApiWaiter& api, std::string name, UpgradeSteps& steps);

  Duration hook_limit_;
  bool applies_on_server_;
  bool is_upgrading_ = false;
  std::map<std::string, json::value> installed_;  ///< the ordinary objects, by resource: "services/web"
  std::map<std::string, json::value> services_;
  std::vector<std::string> jobs_;
};

/// kUnavailable: the Job has not finished. kInvalidArgument: it has failed.
[[nodiscard]] Status check_job(const json::value& job);

}  // namespace ordeal::env::k8s
