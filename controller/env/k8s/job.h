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
/// The controller's exit code. The Job goes at the end, at an interrupt, and when this process is killed.
[[nodiscard]] Result<int> run_job(JobOptions options);

inline constexpr const char* kJobStore = "/data/store";

}  // namespace ordeal::env::k8s
