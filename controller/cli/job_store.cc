#include "controller/cli/job_store.h"

#include "controller/campaign/exit_code.h"
#include "controller/cli/results.h"
#include "controller/env/k8s/job.h"
#include "controller/env/k8s/manifests.h"
#include "controller/serve/serve.h"

namespace ordeal::cli {

int job_store_command() {
  report::ServeOptions options;
  options.store = env::k8s::kJobStore;
  options.address = "0.0.0.0";
  options.port = env::k8s::kStorePort;
  options.allow_remote = true;
  options.metrics_wait_seconds = 70;  // Prometheus scrapes once a minute by default.
  // `kubectl port-forward` arrives on loopback, and the API server has checked who asks.
  report::ServeLimits limits;
  limits.store_only_on_loopback = true;
  Status status = env::k8s::start_store_sender();
  if (status.ok())
    status = report::serve(
        options, [](const std::string&) {}, limits);
  if (status.ok()) return kExitValid;
  print_error(env::k8s::kJobStoreCommand, status.error().message);
  return status.error().code == ErrorCode::kInvalidArgument ? kExitArguments : kExitInternal;
}

}  // namespace ordeal::cli
