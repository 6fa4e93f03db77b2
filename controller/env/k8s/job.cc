#include "controller/env/k8s/job.h"

#include "common/byte_text.h"
#include "controller/env/clocks.h"
#include "controller/env/docker/agent_container.h"
#include "controller/env/docker/leftovers.h"
#include "controller/env/k8s/image.h"
#include "controller/env/k8s/log_stream.h"
#include "controller/env/k8s/manifests.h"

#include <fmt/format.h>

#include <sstream>

namespace ordeal::env::k8s {
namespace {

/// The Job first: its controller needs its rights to heal and to clear up.
Status remove_job(Api& api, const std::string& name) {
  if (Status removed = api.remove("jobs/" + name); !removed.ok()) return removed;
  if (Status gone = PodWatch(api, run_selector(name)).wait_until_gone(seconds(120)); !gone.ok()) return gone;
  return api.remove("secrets/" + name);
}

Status create_job(Api& api, const std::string& name, const JobOptions& options) {
  Rights rights = options.attaches ? rights_to_attach() : rights_to_start(options.settings);
  const Right deletion{"pods", {"delete"}};
  const auto missing = missing_rights(api, {deletion});
  if (options.attaches && missing.ok() && missing->empty()) rights.push_back(deletion);
  Bundle bundle;
  bundle.add_orders(kControllerContainer, options.orders);
  const auto owner = create_owner(api, name, bundle);
  if (!owner.ok()) return owner.error();
  for (const auto& [kind, body] : {std::pair("serviceaccounts", account_manifest(*owner)),
                                   {"roles", role_manifest(*owner, rights)},
                                   {"rolebindings", binding_manifest(*owner)},
                                   {"jobs", job_manifest(*owner, options.settings, options.limit)}}) {
    if (const auto made = api.ask({"POST", api.path(kind), body}); !made.ok()) return made.error();
  }
  return {};
}

/// Gives the pod when its controller has ended.
Result<Pod> follow_job(Api& api, const std::string& name, const JobOptions& options) {
  PodWatch watch(api, run_selector(name));
  Pod pod = watch.pod(name);
  Status status = watch.wait_until(kPodStartLimit, [&]() -> Status {
    if (!watch.pods().empty()) pod = watch.pods().begin()->second;
    for (const char* container : {kInstallContainer, kControllerContainer, kStoreContainer}) {
      if (Status pulled = pod.check_image(container); !pulled.ok()) return pulled;
    }
    return pod.runs(kStoreContainer) ? Status() : not_yet(pod.hindrance(kStoreContainer));
  });
  if (!status.ok()) return status.error();
  LogStream log(api);
  status = watch.wait_until(options.limit, [&]() -> Status {
    pod = watch.pod(pod.name);
    for (const std::string& line : log.take(pod, kControllerContainer)) options.on_line(printable(line));
    if (!pod.runs(kStoreContainer))
      return Error{ErrorCode::kInternal, "the controller's Job was lost: " + pod.hindrance(kStoreContainer)};
    return log.complete() ? Status() : not_yet("the controller's Job still runs");
  });
  if (!status.ok()) return status.error();
  return pod;
}

Status fetch_store(Api& api, const Pod& pod, const JobOptions& options) {
  const auto get = [&](const std::string& path) {
    // The server may only be starting, when the controller has ended at once.
    for (const MonotonicTime end = monotonic_now() + seconds(10);; api.wait()) {
      auto answer =
          api.ask({"GET", api.path(fmt::format("pods/{}:{}/proxy/{}", pod.name, kStorePort, path))});
      if (answer.ok() || monotonic_now() >= end) return answer;
    }
  };
  const auto list = get("files");
  if (!list.ok()) return list.error();
  std::istringstream lines(*list);
  for (std::string line; std::getline(lines, line);) {
    if (decode_percent(line).value_or("../").find("../") != std::string::npos)
      return Error{ErrorCode::kInternal, "the Job's store lists " + printable(line)};
    const auto content = get("files/" + line);
    if (!content.ok()) return content.error();
    if (Status kept = options.on_file(line, *content); !kept.ok()) return kept;
  }
  return {};
}

}  // namespace

Status check_job_rights(const Settings& settings) {
  const auto access = find_access(settings);
  if (!access.ok()) return access.error();
  Api api(*access);
  return check_rights(api, rights_for_job(), "ordeal-job");
}

Result<int> run_job(JobOptions options) {
  const auto access = find_access(options.settings);
  if (!access.ok()) return access.error();
  const std::vector<std::string> program = options.settings.client_image.empty()
                                               ? std::vector<std::string>{"ordeal"}
                                               : copied_ordeal(kCopiedPrograms);
  options.orders.command.insert(options.orders.command.begin(), program.begin(), program.end());
  const std::string name = docker::draw_run_name();
  const docker::Caretaker caretaker([&] {
    Api own(*access);
    static_cast<void>(remove_job(own, name).ok());  // Ignored: there is nobody left to tell.
  });
  Api api(*access);
  options.on_line(fmt::format("the controller runs as Job {} in namespace {}", name, access->name_space));
  const Status created = create_job(api, name, options);
  const Result<Pod> pod = created.ok() ? follow_job(api, name, options) : created.error();
  const std::string kubectl = "kubectl -n " + access->name_space;
  if (const Status fetched = pod.ok() ? fetch_store(api, *pod, options) : Status(); !fetched.ok())
    return Error{ErrorCode::kInternal,
                 fmt::format("{0}\nThe Job stays, with its store: `{1} port-forward {2} {3}` shows it, `{1} "
                             "delete secret {4}` removes it",
                             fetched.error().message, kubectl, pod->name, kStorePort, name)};
  if (const Status removed = remove_job(api, name); !removed.ok())
    options.on_line(fmt::format("note: {}; what is left goes with `{} delete secret {}`",
                                removed.error().message, kubectl, name));
  if (!pod.ok()) return pod.error();
  return pod->container(kControllerContainer).exit_code;
}

}  // namespace ordeal::env::k8s
