#include "controller/env/k8s/job.h"

#include "common/byte_text.h"
#include "controller/env/container/caretaker.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/image.h"
#include "controller/env/k8s/log_stream.h"
#include "controller/env/k8s/manifests.h"
#include "controller/env/namespaces.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <sys/prctl.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <sstream>

namespace ordeal::env::k8s {
namespace {

constexpr const char* kJobVariable = "ORDEAL_JOB";

/// The Job first: its controller needs its rights to heal and to clear up.
Status remove_job(Api& api, const std::string& name) {
  if (Status removed = api.remove("jobs/" + name); !removed.ok()) return removed;
  if (Status gone = PodWatch(api, run_selector(name)).wait_until_gone(seconds(120)); !gone.ok()) return gone;
  return api.remove("secrets/" + name);
}

Status create_job(Api& api, const Owner& owner, const JobOptions& options) {
  Rights rights = options.attaches ? rights_to_attach() : rights_to_start(options.settings);
  const Right deletion{"pods", {"delete"}};
  const auto missing = missing_rights(api, {deletion});
  if (options.attaches && missing.ok() && missing->empty()) rights.push_back(deletion);
  rights.push_back({"configmaps", {"get"}, owner.name});
  for (const auto& [kind, body] : {std::pair("serviceaccounts", empty_manifest(owner)),
                                   {"roles", role_manifest(owner, rights)},
                                   {"rolebindings", binding_manifest(owner)},
                                   {"jobs", job_manifest(owner, options.settings, options.limit)}}) {
    if (const auto made = api.ask({"POST", api.path(kind), body}); !made.ok()) return made.error();
  }
  return {};
}

/// Gives the pod when its store is served.
Result<Pod> await_job(PodWatch& watch, const std::string& name, Duration limit) {
  Pod pod = watch.pod(name);
  const Status status = watch.wait_until(limit, [&]() -> Status {
    if (!watch.pods().empty()) pod = watch.pods().begin()->second;
    for (const char* container : {kInstallContainer, kControllerContainer, kStoreContainer}) {
      if (Status pulled = pod.check_image(container); !pulled.ok()) return pulled;
    }
    return pod.runs(kStoreContainer) ? Status() : not_yet(pod.hindrance(kStoreContainer));
  });
  if (!status.ok()) return status.error();
  return pod;
}

/// Until the controller has ended. It is told to at the first interrupt, or at once if the Job is
/// `abandoned`.
Status follow_job(Api& api, PodWatch& watch, Pod& pod, const Owner& owner, const JobOptions& options,
                  bool abandoned) {
  LogStream log(api);
  const auto has_ended = [&]() -> Status {
    pod = watch.pod(pod.name);
    for (const std::string& line : log.take(pod, kControllerContainer)) options.on_line(printable(line));
    if (!pod.runs(kStoreContainer))
      return Error{ErrorCode::kInternal, "the controller's Job was lost: " + pod.hindrance(kStoreContainer)};
    return log.complete() ? Status() : not_yet("the controller's Job is still running");
  };
  if (!abandoned && interrupts() == 0) {
    Status ended = watch.wait_until(options.limit, has_ended);
    if (ended.ok() || interrupts() == 0) return ended;
  }
  const auto told = api.ask({"POST", api.path("configmaps"), empty_manifest(owner)});
  if (!told.ok() && told.error().code != ErrorCode::kUnavailable)
    return told.error();  // 409: it was told before
  options.on_line(
      "the Job is healing its faults and will report a verdict. Interrupt again to copy its store now");
  return watch.wait_until(options.limit, has_ended);
}

Status fetch_store(Api& api, const Pod& pod, const JobOptions& options) {
  const auto get = [&](const std::string& path) {
    // The server may only be starting, when the controller has ended at once.
    for (const MonotonicTime end = os::monotonic_now() + seconds(10);; api.wait()) {
      auto answer =
          api.ask({"GET", api.path(fmt::format("pods/{}:{}/proxy/{}", pod.name, kStorePort, path))});
      if (answer.ok() || os::monotonic_now() >= end) return answer;
    }
  };
  const auto list = get("files");
  if (!list.ok()) return list.error();
  std::istringstream lines(*list);
  for (std::string line; std::getline(lines, line);) {
    if (decode_percent(line).value_or("../").find("../") != std::string::npos)
      return Error{ErrorCode::kInternal, "the Job's store lists an unexpected entry: " + printable(line)};
    const auto content = get("files/" + line);
    if (!content.ok()) return content.error();
    if (Status kept = options.on_file(line, *content); !kept.ok()) return kept;
  }
  return {};
}

void clear_job(Api& api, const std::string& name, const JobOptions& options) {
  if (const Status removed = remove_job(api, name); !removed.ok())
    options.on_line(
        fmt::format("note: {}. To remove the remaining objects, run `kubectl -n {} delete secret {}`",
                    removed.error().message, api.access().name_space, name));
}

/// Follows the Job, fetches its store and removes it. Gives the controller's exit code.
Result<int> finish_job(Api& api, const Owner& owner, const JobOptions& options, bool abandoned) {
  PodWatch watch(api, run_selector(owner.name));
  Result<Pod> pod = await_job(watch, owner.name, abandoned ? seconds(10) : kPodStartLimit);
  const Status ended = pod.ok() ? follow_job(api, watch, *pod, owner, options, abandoned) : pod.error();
  const Status fetched = pod.ok() && pod->runs(kStoreContainer) ? fetch_store(api, *pod, options) : Status();
  if (!fetched.ok() && ended.ok())
    return Error{ErrorCode::kInternal,
                 fmt::format("{0}\nThe Job and its store were kept. To browse the store, run `{1} "
                             "port-forward {2} {3}`. To remove both, run `{1} delete secret {4}`",
                             fetched.error().message, "kubectl -n " + api.access().name_space, pod->name,
                             kStorePort, owner.name)};
  if (!fetched.ok()) options.on_line("note: the store is not complete: " + fetched.error().message);
  clear_job(api, owner.name, options);
  if (!ended.ok()) return ended.error();
  const Container& controller = pod->container(kControllerContainer);
  if (controller.end_reason == kEndNotKept)
    return Error{ErrorCode::kInternal, "Kubernetes has not kept the exit code of the controller's Job"};
  return controller.exit_code;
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
  options.orders.environment.push_back(fmt::format("{}={}", kJobVariable, name));
  Api api(*access);
  Bundle bundle;
  bundle.add_orders(kControllerContainer, options.orders);
  // It names no controller: the Job lives without this process, and holds a store that no clean-up may take.
  const auto owner = create_owner(api, name, bundle, "");
  if (!owner.ok()) return owner.error();
  const docker::Caretaker caretaker([&] {
    Api own(*access);
    static_cast<void>(finish_job(own, *owner, options, true).ok());  // Ignored: there is nobody left to tell.
  });
  options.on_line(fmt::format("the controller runs as Job {} in namespace {}", name, access->name_space));
  const Status created = create_job(api, *owner, options);
  if (created.ok()) return finish_job(api, *owner, options, false);
  clear_job(api, name, options);
  return created.error();
}

Status relay_job_interrupt(const Settings& settings) {
  const char* name = std::getenv(kJobVariable);  // NOLINT(concurrency-mt-unsafe): nobody sets it
  if (name == nullptr) return {};
  const auto access = find_access(settings);
  if (!access.ok()) return access.error();
  const pid_t controller = ::getpid();
  const pid_t relay = ::fork();
  if (relay < 0) return Error{ErrorCode::kInternal, "cannot start a process"};
  if (relay > 0) return {};
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  Api api(*access);
  do {
    ::sleep(1);
  } while (!api.ask({"GET", api.path(fmt::format("configmaps/{}", name))}).ok());
  ::kill(controller, SIGTERM);
  ::_exit(0);
}

}  // namespace ordeal::env::k8s
