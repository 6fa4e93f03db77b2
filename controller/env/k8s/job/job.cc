#include "controller/env/k8s/job/job.h"

#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/env/container/caretaker.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/log_stream.h"
#include "controller/env/k8s/api/services.h"
#include "controller/env/k8s/attach/target_pods.h"
#include "controller/env/k8s/copy/copy_namespace.h"
#include "controller/env/k8s/job/store_transfer.h"
#include "controller/env/k8s/objects/build_check.h"
#include "controller/env/k8s/objects/image.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/obstacles.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "controller/env/k8s/preflight/briefing.h"
#include "controller/env/namespaces.h"
#include "os/clocks.h"
#include "os/process.h"

#include <fmt/format.h>

#include <sys/prctl.h>
#include <unistd.h>

#include <csignal>
#include <cstdio>

namespace ordeal::env::k8s {
namespace {

// The recipients of letters.
constexpr const char* kControllerEnding = "-controller";
constexpr const char* kStoreEnding = "-store";

/// The Job first: its controller needs its rights to heal and to clear up.
Status remove_job(Api& api, const std::string& name) {
  if (Status removed = api.remove("jobs/" + name); !removed.ok()) return removed;
  if (Status gone = PodWatch(api, run_selector(name)).wait_until_gone(seconds(120)); !gone.ok()) return gone;
  const Status removed = api.remove("secrets/" + name);
  return removed.ok() ? remove_lent_namespaces(api, name) : removed;
}

/// A Job may not make a namespace, and has no Helm. So it gets both the namespace and the rendered releases.
Status add_copy(Api& api, const std::string& name, JobOptions& options) {
  constexpr const char* kApplicationFile = "/data/application.json";
  if (Status lent = lend_namespace(api, name, name); !lent.ok()) return lent;
  const Rendering rendering = rendering_for(name, api);
  Result<Application> copy = application_in(rendering, *options.application, options.settings, api);
  if (!copy.ok()) return copy.error();
  // An upgrade may look up the passwords of the first release. Each run empties the namespace first.
  const json::value shared = read_json(copy->shared);
  for (const json::value& object : list_at(shared, "")) {
    const std::string path =
        fmt::format("/api/v1/namespaces/{}/{}s", name, ascii_lower(text_at(object, "/kind")));
    // Ignored: the run reports an object that is refused.
    if (!options.upgrades.empty() && (path.ends_with("/secrets") || path.ends_with("/configmaps")))
      static_cast<void>(api.tell("POST", path, json::serialize(object)).ok());
  }
  for (const NextRelease& next : options.upgrades) {
    Result<Application> release = upgrade_in(rendering, next, copy->upgrades.size(), /*is_installed=*/true,
                                             *options.application, options.settings, api);
    if (!release.ok()) return release.error();
    copy->upgrades.push_back(*std::move(release));
  }
  copy->lent_namespace = name;
  options.orders.files[kApplicationFile] = print_application(*copy);
  options.orders.environment.push_back(fmt::format("{}={}", kApplicationVariable, kApplicationFile));
  return {};
}

/// A Job may not create pods, so it cannot ask whether a quota admits a replacement. We ask in its place.
bool pods_would_return(Api& api, const std::string& attach) {
  auto target = find_target(api, attach);
  return target.ok() && why_not_readmitted(api, *target).empty();
}

Result<Owner> create_job_owner(Api& api, const std::string& name, JobOptions& options) {
  if (Status added = options.application == nullptr ? Status() : add_copy(api, name, options); !added.ok())
    return added.error();
  Bundle bundle;
  bundle.add_orders(kControllerContainer, options.orders);
  for (const SecretSource& source : options.secrets) {
    if (source.secret.empty()) bundle.add(bundle_key_of(source), source.value);
  }
  // It names no controller: the Job lives without this process, and holds a store that no clean-up may take.
  return create_owner(api, name, bundle, "");
}

Status create_job(Api& api, const Owner& owner, const JobOptions& options) {
  const bool attaches = !options.attach.empty();
  Rights wanted = options.changes ? rights_for_changes() : Rights();
  if (attaches && pods_would_return(api, options.attach)) wanted.push_back({"pods", {"delete"}});
  if (options.attach.starts_with("pods/")) wanted.push_back({"daemonsets", {"get"}});
  const Result<Rights> rights = options.application != nullptr
                                    ? Rights()
                                    : rights_of_controller(api, options.settings, options.attach, wanted);
  if (!rights.ok()) return rights.error();
  const auto made = create_job_with_account(
      api, owner, *rights, job_manifest(owner, options.settings, options.limit, options.secrets));
  return made.ok() ? Status() : made.error();
}

/// Gives the pod when its controller has started and its store can be asked for.
Result<Pod> await_job(Api& api, PodWatch& watch, const std::string& name, const JobOptions& options,
                      Duration limit) {
  Pod pod = watch.pod(name);
  ObstacleWatch obstacles(api, name, options.on_line);
  const Status status = watch.wait_until(limit, [&]() -> Status {
    if (!watch.pods().empty()) pod = watch.pods().begin()->second;
    if (Status clear = obstacles.look(watch); !clear.ok()) return clear;
    if (Status usable = check_build_of(pod, options.settings.image); !usable.ok()) return usable;
    for (const char* container : {kInstallContainer, kControllerContainer, kStoreContainer}) {
      if (Status pulled = pod.check_image(container); !pulled.ok()) return pulled;
    }
    if (!pod.container(kStoreContainer).ended_id.empty())
      return Error{ErrorCode::kInternal, pod.hindrance(kStoreContainer)};
    if (pod.failed) return Error{ErrorCode::kInternal, pod.hindrance(kInstallContainer)};
    if (!pod.runs(kStoreContainer)) return not_yet(pod.hindrance(kStoreContainer));
    return pod.container(kControllerContainer).id.empty() ? not_yet(pod.hindrance(kControllerContainer))
                                                          : Status();
  });
  if (!status.ok()) return status.error();
  return pod;
}

/// Until the controller has ended. It is told to at the first interrupt, or at once if the Job is
/// `abandoned`.
Status follow_job(Api& api, PodWatch& watch, Pod& pod, const Owner& owner, const JobOptions& options,
                  bool abandoned) {
  LogStream log(api);
  std::optional<MonotonicTime> ended_at;
  const auto has_ended = [&]() -> Status {
    // The exit code must outlast the pod.
    if (const Pod now = watch.pod(pod.name); !ended_at || !now.uid.empty()) pod = now;
    for (const std::string& line : log.take(pod, kControllerContainer)) options.on_line(printable(line));
    if (!ended_at && !pod.container(kControllerContainer).ended_id.empty()) ended_at = os::monotonic_now();
    if (!ended_at && (pod.uid.empty() || pod.deleted || pod.failed))
      return Error{ErrorCode::kInternal,
                   "the controller's Job was lost: " + pod.hindrance(kControllerContainer)};
    if (ended_at && log.complete()) return {};
    if (!ended_at || os::monotonic_now() < *ended_at + seconds(15))
      return not_yet("the controller's Job is still running");
    options.on_line("note: the Job has ended, but the end of its output cannot be read");
    return {};
  };
  if (!abandoned && interrupts() == 0) {
    Status ended = watch.wait_until(options.limit, has_ended);
    if (ended.ok() || interrupts() == 0) return ended;
  }
  if (const auto told = Outbox(api, owner).send(owner.name + kControllerEnding, "interrupt"); !told.ok())
    return told.error();
  options.on_line(
      "the Job is healing its faults and will report a verdict. Interrupt again to copy its store now");
  return watch.wait_until(options.limit, has_ended);
}

Status fetch_store(Api& api, const Owner& owner, const Pod& pod, const JobOptions& options) {
  if (!pod.runs(kStoreContainer)) return not_yet(pod.hindrance(kStoreContainer));
  Outbox outbox(api, owner);
  const Result<FolderReceiver> store =
      receive_store(api, outbox, pod, kStoreContainer, owner.name + kStoreEnding);
  return store.ok() ? options.on_store(*store) : store.error();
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
  Result<Pod> pod = await_job(api, watch, owner.name, options, abandoned ? seconds(10) : kPodStartLimit);
  const Status ended = pod.ok() ? follow_job(api, watch, *pod, owner, options, abandoned) : pod.error();
  const Status fetched = pod.ok() ? fetch_store(api, owner, *pod, options) : Status();
  if (!fetched.ok()) options.on_line("note: the Job's store was not copied: " + fetched.error().message);
  if (!fetched.ok() && ended.ok() && pod->runs(kStoreContainer)) {
    options.on_line(
        fmt::format("The Job and its store were kept. To browse the store, run `{0} port-forward {1} {2}`. "
                    "To remove both, "
                    "run `{0} delete secret {3}`",
                    "kubectl -n " + api.access().name_space, pod->name, kStorePort, owner.name));
  } else {
    clear_job(api, owner.name, options);
  }
  if (!ended.ok()) return ended.error();
  const Container& controller = pod->container(kControllerContainer);
  if (controller.end_reason == kEndNotKept)
    return Error{ErrorCode::kInternal, "Kubernetes has not kept the exit code of the controller's Job"};
  return controller.exit_code;
}

}  // namespace

Result<Rights> rights_of_controller(Api& api, const Settings& settings, const std::string& attach,
                                    Rights wanted) {
  Rights rights =
      attach.empty() ? rights_to_start(settings) : rights_for_target(attach, api.access().name_space);
  if (attach.empty()) wanted.push_back({"events", {"list"}});  // to say why the nodes' pods are refused
  for (Right& right : rights_for_services()) wanted.push_back(std::move(right));
  for (const Right& right : wanted) {
    if (const auto missing = missing_rights(api, {right}); missing.ok() && missing->empty())
      rights.push_back(right);
  }
  for (const Right& right : rights_for_safety()) {
    const auto missing = missing_rights(api, {right});
    if (!missing.ok()) return missing.error();
    if (missing->empty()) rights.push_back(right);
  }
  return rights;
}

Result<std::string> create_job_with_account(Api& api, const Owner& owner, Rights rights,
                                            const std::string& job) {
  const Result<Right> reading = create_mailbox(api, owner);
  if (!reading.ok()) return reading.error();
  rights.push_back(*reading);
  for (const auto& [kind, body] : {std::pair("serviceaccounts", empty_manifest(owner)),
                                   {"roles", role_manifest(owner, rights)},
                                   {"rolebindings", binding_manifest(owner)}}) {
    if (const Status made = api.tell("POST", kind, body); !made.ok()) return made.error();
  }
  return api.ask({"POST", api.path("jobs"), job});
}

Status try_job(Api& api, const Settings& settings, const std::vector<SecretSource>& secrets) {
  const Owner owner{docker::draw_run_name()};
  const std::string job = job_manifest(owner, settings, seconds(60), secrets);
  Status admitted = try_object(api, "jobs", job, "Ordeal's Job");
  if (admitted.ok()) admitted = try_mailbox(api);
  return admitted.ok() ? try_pods_of(api, job) : admitted;
}

Result<int> run_job(const Access& access, JobOptions options) {
  const std::vector<std::string> program = options.settings.client_image.empty()
                                               ? std::vector<std::string>{"ordeal"}
                                               : copied_ordeal(kCopiedPrograms);
  options.orders.command.insert(options.orders.command.begin(), program.begin(), program.end());
  const std::string name = docker::draw_run_name();
  Api api(access);
  const auto give_back = [&] {
    Api own(access);
    static_cast<void>(remove_lent_namespaces(own, name).ok());  // Ignored: `ordeal doctor --clean` finds it.
  };
  docker::Caretaker lender =
      options.application == nullptr ? docker::Caretaker() : docker::Caretaker(give_back);
  const Result<Owner> owner = create_job_owner(api, name, options);
  if (!owner.ok()) {
    give_back();
    return owner.error();
  }
  lender.dismiss();
  const docker::Caretaker caretaker([&] {
    Api own(access);
    static_cast<void>(finish_job(own, *owner, options, true).ok());  // Ignored: there is nobody left to tell.
  });
  options.on_line(fmt::format("the controller runs as Job {} in namespace {}", name, access.name_space));
  const Status created = create_job(api, *owner, options);
  if (created.ok()) return finish_job(api, *owner, options, false);
  clear_job(api, name, options);
  return created.error();
}

Status relay_job_interrupt(const Access& access) {
  const std::string name = name_of_this_job();
  if (name.empty()) return {};
  const pid_t controller = ::getpid();
  const pid_t relay = ::fork();
  if (relay < 0) return Error{ErrorCode::kInternal, "cannot start a process"};
  if (relay > 0) return {};
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  Api api(access);
  for (Inbox inbox(api, name, name + kControllerEnding); !inbox.take();) {
  }
  ::kill(controller, SIGTERM);
  ::_exit(0);
}

Status start_store_sender() {
  const std::string name = name_of_this_job();
  if (name.empty()) return invalid_argument("only the Job of `ordeal run` starts this command");
  const auto access = find_access(Settings());
  if (!access.ok()) return access.error();
  const pid_t child = ::fork();
  if (child < 0) return Error{ErrorCode::kInternal, "cannot start a process"};
  if (child > 0) return {};
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  Api api(*access);
  StoreSender sender(kJobStore, [](const std::string& line) {
    std::puts(line.c_str());
    std::fflush(stdout);
  });
  for (Inbox inbox(api, name, name + kStoreEnding);;) {
    if (const std::optional<Letter> request = inbox.take()) sender.answer(*request);
  }
}

std::string name_of_this_job() {
  return os::variable(kJobVariable);
}

}  // namespace ordeal::env::k8s
