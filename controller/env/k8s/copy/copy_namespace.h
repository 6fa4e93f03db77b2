#pragma once
// The namespace of a copy of an application. A run makes and removes its own. A pod of `--parallel` may not,
// because that would need permissions in the whole cluster. It is lent one for all of its runs.

#include "controller/env/application/application.h"
#include "controller/env/k8s/api/api.h"
#include "controller/env/k8s/settings.h"

#include <string>

namespace ordeal::env::k8s {

/// Whether one may be created. It creates none.
[[nodiscard]] Status try_namespace(Api& api);

// These are about the namespace of `api`.

/// `job`: that it is lent to; empty: none.
[[nodiscard]] Status create_namespace(Api& api, const std::string& job);
[[nodiscard]] Status remove_namespace(Api& api);
/// A sentence on the volumes of its claims that will outlast it. Empty: none will, or we may not ask.
[[nodiscard]] std::string retained_volumes_text(Api& api);
/// Removes a copy, and waits until its pods and volumes are gone.
[[nodiscard]] Status empty_namespace(Api& api);

/// With the version and the APIs of the cluster, as far as that tells them.
[[nodiscard]] Rendering rendering_for(const std::string& name_space, Api& api);
/// As it is to be created, with the pull secrets that it needs from the namespace of `own`.
[[nodiscard]] Result<Application> application_in(const Rendering& rendering, const Application& application,
                                                 const Settings& settings, Api& own);

/// The same for the release that an upgrade installs. `index`: among the upgrades of the plan.
/// `is_installed`: the first release is there, so the chart must be able to look it up.
[[nodiscard]] Result<Application> upgrade_in(Rendering first, const NextRelease& next, std::size_t index,
                                             bool is_installed, const Application& application,
                                             const Settings& settings, Api& own);
/// The flags that lead kubectl and Helm to the cluster. They call the context differently.
[[nodiscard]] std::vector<std::string> cluster_flags(const Access& access, const Settings& settings,
                                                     const std::string& context_flag);

/// Makes a namespace, and lets the Job's account administer it. The Job is in the namespace of `own`.
[[nodiscard]] Status lend_namespace(Api& own, const std::string& job, const std::string& name_space);
/// Makes this process the controller of those that the Job was lent, or removes them.
[[nodiscard]] Status adopt_lent_namespaces(Api& api, const std::string& job);
[[nodiscard]] Status remove_lent_namespaces(Api& api, const std::string& job);

}  // namespace ordeal::env::k8s
