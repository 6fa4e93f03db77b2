#pragma once
// `ordeal run` as a Job in the cluster, for who reaches only the API server: what it prints is shown here,
// and its store is fetched through the API server's proxy at the end.

#include "common/time.h"
#include "controller/env/k8s/bundle.h"
#include "controller/env/k8s/settings.h"

#include <functional>
#include <string>

namespace ordeal::env::k8s {

struct JobOptions {
  Settings settings;
  bool attaches = false;
  Orders orders;   ///< the command is what follows `ordeal`
  Duration limit;  ///< after which Kubernetes ends it
  std::function<void(const std::string& line)> on_line;
  /// For each file of the store, oldest run first. The path, "name/time/report.html", is percent-encoded.
  std::function<Status(const std::string& path, const std::string& content)> on_file;
};

/// kPermissionDenied, with the Role to apply.
[[nodiscard]] Status check_job_rights(const Settings& settings);
/// The controller's exit code. At an interrupt, and when this process is killed, the controller is
/// interrupted; its store is fetched all the same. Then the Job goes.
[[nodiscard]] Result<int> run_job(JobOptions options);
/// In such a Job, starts a process that passes that interrupt on to this one; elsewhere it does nothing.
/// Kubernetes signals a container only by ending its pod, store and all, so the sign is a ConfigMap with the
/// Job's name. Requires: no other thread.
[[nodiscard]] Status relay_job_interrupt(const Settings& settings);

inline constexpr const char* kJobStore = "/data/store";

}  // namespace ordeal::env::k8s
