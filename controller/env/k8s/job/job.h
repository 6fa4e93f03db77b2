#pragma once
// `ordeal run` as a Job in the cluster, for who reaches only the API server: what it prints is shown here,
// and its store is fetched at the end (store_transfer.h).

#include "common/time.h"
#include "controller/env/application/application.h"
#include "controller/env/k8s/job/folder_lines.h"
#include "controller/env/k8s/objects/bundle.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/secret_sources.h"
#include "controller/env/k8s/settings.h"

#include <functional>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

struct JobOptions {
  Settings settings;
  std::string attach;  ///< as ClusterOptions::attach
  Orders orders;       ///< the command is what follows `ordeal`
  Duration limit;      ///< after which Kubernetes ends it
  std::function<void(const std::string& line)> on_line;
  std::function<Status(const FolderReceiver& store)> on_store;
  std::vector<SecretSource> secrets = {};
  bool changes = false;  ///< the plan has planned changes
  /// Not null: the runs start copies of it, in a namespace that the Job is lent.
  const Application* application = nullptr;
  std::vector<NextRelease> upgrades = {};  ///< of the plan
};

/// What a run needs, and those of `wanted` that we have. RBAC lets nobody grant more.
[[nodiscard]] Result<Rights> rights_of_controller(Api& api, const Settings& settings,
                                                  const std::string& attach, Rights wanted);
/// For both kinds of Job. Returns the Job as the server has it.
[[nodiscard]] Result<std::string> create_job_with_account(Api& api, const Owner& owner, Rights rights,
                                                          const std::string& job);

/// Whether the namespace admits the Job, its pod and its mailbox. Errors as of try_pods_of.
[[nodiscard]] Status try_job(Api& api, const Settings& settings, const std::vector<SecretSource>& secrets);
/// The controller's exit code, also if the store cannot be fetched. At an interrupt, and when this process is
/// killed, the controller is interrupted; its store is fetched all the same. Then the Job goes.
[[nodiscard]] Result<int> run_job(const Access& access, JobOptions options);
/// In such a Job, starts a process that passes that interrupt on to this one; elsewhere it does nothing.
/// Kubernetes signals a container only by ending its pod, store and all, so the sign is a letter (mailbox.h).
/// Requires: no other thread.
[[nodiscard]] Status relay_job_interrupt(const Access& access);

/// In such a Job, starts the process that hands over the store. Requires: no other thread.
[[nodiscard]] Status start_store_sender();
/// Empty outside of such a Job.
[[nodiscard]] std::string name_of_this_job();

inline constexpr const char* kJobStore = "/data/store";

}  // namespace ordeal::env::k8s
