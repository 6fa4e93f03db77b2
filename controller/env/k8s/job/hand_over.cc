
#include "controller/env/k8s/job/job.h"
#include "controller/env/k8s/job/mailbox.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "controller/env/k8s/place.h"
#include "controller/env/namespaces.h"
#include "controller/plan/listed_faults.h"

#include <fmt/format.h>

namespace ordeal::env::k8s {
namespace {

/// The plan as the flags have made it, the system's folder, and the flags that are not the plan's.
Result<Orders> job_orders(const Settings& settings, const std::string& attach, const HandOver& runs) {
  Orders orders{{"run", "--plan=/data/plan.yaml", fmt::format("--store={}", kJobStore),
                 attach.empty() ? "--env=k8s" : "--attach=" + attach}};
  for (const std::vector<std::string>& flags : {runs.flags, namespace_flags(settings)})
    orders.command.insert(orders.command.end(), flags.begin(), flags.end());
  Plan plan = runs.plan;
  if (runs.with_system) {
    plan.system.folder = "/data/system";
    const Status added = runs.with_system(
        [&](const std::string& copy) { return add_folder(orders, copy, plan.system.folder); });
    if (!added.ok()) return added.error();
  }
  orders.files["/data/plan.yaml"] = print_plan(plan);
  return orders;
}

Result<int> run_as_job(const Access& access, JobOptions job, const HandOver& runs) {
  job.on_line = [&](std::string line) {
    const std::string_view there = kJobStore;
    if (const std::size_t at = line.find(there); at != std::string::npos)
      line.replace(at, there.size(), runs.store);
    runs.on_line(line);
  };
  job.on_store = [&](const FolderReceiver& store) {
    return runs.import([&](const std::filesystem::path& folder) { return store.unpack_into(folder); });
  };
  catch_interrupts();
  return run_job(access, std::move(job));
}

Status prepare_here(Api& api, const Settings& settings, const std::string& attach,
                    const std::vector<SecretSource>& sources, bool dry_run) {
  Status ready = check_secrets_read(sources);
  if (!ready.ok() || dry_run) return ready;
  if (!attach.empty()) ready = try_image(api, settings, attach);
  return ready.ok() ? relay_job_interrupt(api.access()) : ready;
}

}  // namespace

std::vector<std::string> namespace_flags(const Settings& settings) {
  std::vector<std::string> flags;
  for (const auto& [flag, value] : {std::pair("--namespace=", settings.name_space),
                                    {"--image=", settings.image},
                                    {"--client-image=", settings.client_image},
                                    {"--storage-class=", settings.storage_class},
                                    {"--storage-size=", settings.storage_size},
                                    {"--statefulset=", settings.stateful_set}}) {
    if (!value.empty()) flags.push_back(flag + value);
  }
  for (std::string& flag : pod_flags(settings.pods)) flags.push_back(std::move(flag));
  // In a Job, only for the command that repeats the run. The values arrive in variables.
  for (const std::string& source : settings.secrets) flags.push_back("--secret=" + source);
  return flags;
}

Result<RemoteRuns> hand_to_job(const Access& access, const Settings& settings, const std::string& attach,
                               const std::vector<SecretSource>& sources, const HandOver& runs) {
  Api api(access);
  if (runs.dry_run && attach.empty()) {
    const Status admitted =
        runs.application != nullptr ? Status() : try_nodes(api, settings, runs.plan.nodes);
    if (!admitted.ok()) return admitted.error();
    if (settings.controller == "auto") return RemoteRuns();  // to know takes a pod
  }
  Result<bool> needed = needs_job(settings, attach);
  // A copy needs no pod in this namespace, so the one that asks may be refused. It may still be in reach.
  const bool is_unanswered = !needed.ok() && needed.error().code != ErrorCode::kInvalidArgument;
  if (is_unanswered && runs.application != nullptr && interrupts() == 0) needed = false;
  if (!needed.ok()) return needed.error();
  if (!*needed) {
    if (Status ready = prepare_here(api, settings, attach, sources, runs.dry_run); !ready.ok())
      return ready.error();
    return RemoteRuns();
  }
  if (runs.is_shard)
    return invalid_argument(
        "a shard cannot hand its runs to a Job. Run it where the pods can be reached, with --controller "
        "here, or use --parallel N in place of --shard");
  if (settings.controller == "auto")
    runs.on_line("pods cannot be reached from here, so the controller has to run as a Job");
  if (runs.exports_metrics)
    runs.on_line("note: --metrics is ignored, because the Job exports its metrics on port 8080 of its pod");
  if (settings.client_image.empty() && runs.needs_client_image)
    return invalid_argument(
        "--client-image is missing. Name an image in which the Job can run the system's client program or "
        "its "
        "commands, such as python:3-slim or curlimages/curl");
  if (Status allowed = check_rights(api, rights_for_job(), "ordeal-job", rights_for_one_mailbox());
      !allowed.ok())
    return allowed.error();
  const std::vector<SecretSource> handed = secrets_for_job(runs.secrets, sources);
  // A run waits for a full quota, which may still count a pod that has just ended.
  if (Status admitted = try_job(api, settings, handed);
      !admitted.ok() && (runs.dry_run || admitted.error().code != ErrorCode::kResourceExhausted))
    return admitted.error();
  if (runs.dry_run) return RemoteRuns();
  Result<Orders> orders = job_orders(settings, attach, runs);
  if (!orders.ok()) return orders.error();
  JobOptions job{settings, attach, *std::move(orders),     runs.limit,      nullptr,
                 nullptr,  handed, has_changes(runs.plan), runs.application};
  for (const ListedFault& listed : listed_faults(runs.plan)) {
    if (listed.request.next != NextRelease()) job.upgrades.push_back(listed.request.next);
  }
  return RemoteRuns([access, job, runs] { return run_as_job(access, job, runs); });
}

}  // namespace ordeal::env::k8s
