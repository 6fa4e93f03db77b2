#include "controller/env/k8s/place.h"

#include "controller/env/addresses.h"
#include "controller/env/container/caretaker.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/pods.h"
#include "controller/env/k8s/api/services.h"
#include "controller/env/k8s/attach/attach_label.h"
#include "controller/env/k8s/attach/attached.h"
#include "controller/env/k8s/attach/target.h"
#include "controller/env/k8s/attach/target_pods.h"
#include "controller/env/k8s/cluster/pod_cluster.h"
#include "controller/env/k8s/cluster/started.h"
#include "controller/env/k8s/copy/application_copy.h"
#include "controller/env/k8s/copy/copy_namespace.h"
#include "controller/env/k8s/objects/build_check.h"
#include "controller/env/k8s/objects/manifests.h"
#include "controller/env/k8s/objects/obstacles.h"
#include "controller/env/k8s/objects/pod_settings.h"
#include "controller/env/k8s/preflight/briefing.h"
#include "controller/env/namespaces.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <set>
#include <sstream>

namespace ordeal::env::k8s {
namespace {

Status check_image_given(const Settings& settings) {
  if (!settings.image.empty()) return {};
  return invalid_argument(
      "--image is missing. Give an image that contains Ordeal's programs and that the cluster can pull. See "
      "`ordeal image --help` to build one");
}

FaultSupport support_of_own_pods() {
  FaultSupport support;
  for (const char* kind : {"partition", "packets", "kill", "pause", "clock", "cpu", "disk", "flip", "damage",
                           "power", "dependency", "reject", "request", "dns"})
    support.kinds[kind] = {
        true, "if the Kubernetes nodes support it. Ordeal asks the agents before the load starts", {}};
  support.file_calls = support.places = Status();
  return support;
}

Result<FaultSupport> examine_namespace(const Settings& settings, const Result<Access>& access) {
  if (!access.ok()) return access.error();
  Api api(*access);
  const bool borrows = !settings.stateful_set.empty();
  Status fit = borrows ? check_name("--statefulset", settings.stateful_set) : check_image_given(settings);
  if (fit.ok()) fit = check_rights(api, rights_to_start(settings), "ordeal-run", rights_for_safety());
  if (fit.ok()) fit = try_nodes(api, settings, 1);
  // A run waits for a full quota, which may still count the pods of the run before.
  if (!fit.ok() && fit.error().code != ErrorCode::kResourceExhausted) return fit.error();
  if (borrows) {
    if (const auto set = find_idle_stateful_set(api, settings.stateful_set); !set.ok()) return set.error();
  }
  return support_of_own_pods();
}

Result<FaultSupport> examine_cluster(const Settings& settings, const Result<Access>& access,
                                     const Application& application) {
  if (!access.ok()) return access.error();
  if (!settings.stateful_set.empty())
    return invalid_argument("a copy of an application has its own workloads. Remove --statefulset");
  Api api(*access);
  Status fit = check_image_given(settings);
  if (fit.ok() && application.lent_namespace.empty()) fit = try_namespace(api);
  if (!fit.ok()) return fit.error();
  FaultSupport support = support_of_own_pods();
  support.leave_to_platform();
  if (!application.render && application.upgrades.empty())
    support.kinds["upgrade"] = {false, "a pod of --parallel has neither Helm nor the chart. Use --jobs", {}};
  support.unseen = {
      "whether the cluster admits the objects and can pull the images, and their entrypoints",
      "whether the application starts without anything outside its copy, and whether its entry answers"};
  return support;
}

/// A run that was killed together with its caretaker may have left a Deployment scaled.
Result<Target> with_replicas_restored(Api& api, const std::string& what, Target target) {
  if (const auto label = check_attach_label(api, target.pods); !label.ok()) return label.error();
  std::vector<WorkloadName> restored;
  for (const WorkloadName& workload : target.workloads) {
    const Result<bool> undone = restore_replicas(api, workload, "");
    if (!undone.ok()) return undone.error();
    if (!*undone) continue;
    std::fprintf(stderr, "note: an earlier run left Deployment %s scaled, which is now undone\n",
                 workload.name.c_str());
    restored.push_back(workload);
  }
  if (restored.empty()) return target;
  const Status settled = PodWatch(api, target.selector).wait_until(kPodStartLimit, [&]() -> Status {
    for (const WorkloadName& workload : restored) {
      const auto object = api.get(resource_of(workload));
      if (!object.ok()) return object.error();
      if (!read_workload(*object).is_settled) return not_yet(workload.name + " is still being scaled");
    }
    return {};
  });
  return settled.ok() ? find_target(api, what) : settled.error();
}

Result<Target> examine_target(const Settings& settings, const Result<Access>& access, const std::string& what,
                              bool may_tidy) {
  if (!access.ok()) return access.error();
  Api api(*access);
  // The namespace first, so that nobody is told to ask for permissions where attaching is forbidden.
  if (const Status label = check_attach_label(api, {});
      !label.ok() && label.error().code != ErrorCode::kPermissionDenied)
    return label.error();
  const Rights optional = rights_for_safety();
  Rights rights = rights_for_target(what, access->name_space);
  Status agents = check_rights(api, rights, "ordeal-attach", optional);
  std::erase_if(rights, [](const Right& right) { return right.resource == "pods/ephemeralcontainers"; });
  if (!agents.ok() && !check_rights(api, rights, "ordeal-attach", optional).ok()) return agents.error();
  auto target = find_target(api, what);
  if (target.ok() && may_tidy) target = with_replicas_restored(api, what, *std::move(target));
  if (!target.ok()) return target;
  if (const auto label = check_attach_label(api, target->pods); !label.ok()) return label.error();
  heed_quota(api, *target);
  heed_changes(api, *target);
  if (agents.ok()) agents = check_image_given(settings);
  target->admits_agents = agents.ok() ? heed_policy(api, *target, settings.image) : agents;
  return target;
}

/// No agent listens yet, so a pod that can be reached refuses the connection.
bool can_reach(const std::string& address) {
  sockaddr_in pod{};
  pod.sin_family = AF_INET;
  pod.sin_port = htons(kAgentPort);
  if (::inet_pton(AF_INET, address.c_str(), &pod.sin_addr) != 1) return false;
  const os::Fd socket(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const timeval limit{3, 0};
  ::setsockopt(socket.get(), SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  return ::connect(socket.get(), reinterpret_cast<const sockaddr*>(&pod), sizeof pod) != 0 &&
         errno == ECONNREFUSED;
}

/// kInvalidArgument: the image is of no use. `like`: as for scout_manifest.
Result<bool> scout_is_out_of_reach(Api& api, const Settings& settings, std::string_view like = {}) {
  const std::string name = docker::draw_run_name();
  const docker::Caretaker caretaker(
      [&] { static_cast<void>(Api(api.access()).remove("pods/" + name).ok()); });
  if (const auto made = api.ask({"POST", api.path("pods"), scout_manifest(name, settings, like)}); !made.ok())
    return not_yet("Kubernetes cannot create a pod: " + with_advice(made.error().message));
  PodWatch watch(api, run_selector(name));
  ObstacleWatch obstacles(api, "",
                          [](const std::string& line) { std::fprintf(stderr, "%s\n", line.c_str()); });
  const Status runs = watch.wait_until(kPodStartLimit, [&]() -> Status {
    if (Status clear = obstacles.look(watch); !clear.ok()) return clear;
    const Pod pod = watch.pod(name);
    if (Status usable = check_build_of(pod, settings.image); !usable.ok()) return usable;
    if (Status pulled = pod.check_image(kAgentContainer); !pulled.ok()) return pulled;
    if (pod.failed) return Error{ErrorCode::kInternal, pod.hindrance(kAgentContainer)};
    return pod.runs(kAgentContainer) ? Status() : not_yet(pod.hindrance(kAgentContainer));
  });
  const bool reached = runs.ok() && can_reach(watch.pod(name).ipv4);
  const Status removed = api.remove("pods/" + name);
  if (!runs.ok()) return runs.error();
  if (!removed.ok()) return removed.error();
  return !reached;
}

/// Searches as find_access does. That function cannot be used, because it runs credential plugins.
DoctorCheck look_for_kubernetes() {
  const std::string named = os::variable("KUBECONFIG");
  std::istringstream paths(named.empty() ? os::variable("HOME") + "/.kube/config" : named);
  for (std::string path; std::getline(paths, path, ':');) {
    if (std::error_code ignored;
        std::filesystem::is_regular_file(path, ignored) && ::access(path.c_str(), R_OK) == 0)
      return optional_check("Kubernetes", fmt::format("kubeconfig {} (cluster not contacted)", path));
  }
  if (named.empty() && !os::variable("KUBERNETES_SERVICE_HOST").empty())
    return optional_check("Kubernetes", "running in a pod (cluster not contacted)");
  return optional_check("Kubernetes", "no readable kubeconfig at " + paths.str(),
                        "for --env k8s, set KUBECONFIG, or pass --kubeconfig to `ordeal run`");
}

void add_controller_hooks(Place& place, const Settings& settings, const Result<Access>& access,
                          const std::string& attach) {
  const auto sources = std::make_shared<std::vector<SecretSource>>();
  place.read_secrets = [settings, sources]() -> Result<std::map<std::string, std::string>> {
    auto read = read_secret_sources(settings);
    if (!read.ok()) return read.error();
    *sources = *std::move(read);
    std::map<std::string, std::string> values;
    for (const SecretSource& source : *sources) values[source.name] = source.value;
    return values;
  };
  place.hand_over = [settings, access, attach, sources](const HandOver& runs) {
    return hand_to_job(*access, settings, attach, *sources, runs);
  };
  place.check_reach = [settings, attach]() -> Status {
    const Result<bool> unreachable = needs_job(settings, attach);
    if (!unreachable.ok()) return unreachable.error();
    if (!*unreachable) return {};
    return Error{ErrorCode::kUnsupported,
                 "This machine cannot reach the pods. Add --parallel, or run the command from a machine that "
                 "can, such "
                 "as a pod or a node of the cluster."};
  };
}

void configure_place(Place& place, PlaceSettings& all, const std::string& attach, bool here) {
  auto& given = all.of<Settings>();
  Settings settings = given;
  if (here) settings.controller = "here";
  for (const auto& [flag, value] :
       {std::pair("--context=", settings.context), {"--kubeconfig=", settings.kubeconfig}}) {
    if (!value.empty()) place.flags.push_back(flag + value);
  }
  for (std::string& flag : namespace_flags(settings)) place.flags.push_back(std::move(flag));
  // Read once: a `kubectl config use-context` during a series of runs must not send the next to another
  // cluster. Each start comes after an examination, which has refused an error.
  const Result<Access> access = find_access(settings);
  if (access.ok()) place.location = location_of(*access);
  for (const auto& [name, value] : place.location) {
    if (name == "context") given.context = value;
    if (name == "namespace") given.name_space = value;
  }
  add_controller_hooks(place, given, access, attach);
  if (attach.empty()) {
    place.warnings = [settings, access] {
      if (!access.ok()) return std::vector<std::string>();
      std::vector<std::string> warnings = warnings_before_run(settings, *access, nullptr, "");
      if (Api api(*access); settings.stateful_set.empty() && refuses_tracing_sidecars(api, settings))
        warnings.emplace_back(
            "warning: a policy of the cluster refuses SYS_PTRACE. Without it, clock faults cannot reach "
            "static or Go programs");
      return warnings;
    };
    place.ask_faults = [settings, access](const std::string&) { return examine_namespace(settings, access); };
    place.check_plan = [access](const Plan& plan) { return check_services(*access, plan); };
    place.examine_application = [settings, access](const Application& application, const std::string&) {
      return examine_cluster(settings, access, application);
    };
    place.start = [settings, access](ClusterOptions options) {
      if (options.system.application) return start_application_copy(settings, *access, std::move(options));
      return start_stateful_set(settings, *access, std::move(options));
    };
    return;
  }
  const auto target = std::make_shared<Target>();  // nodes_of is asked first
  place.nodes_of = [settings, access, target,
                    may_tidy = place.may_tidy](const std::string& what) -> Result<std::vector<std::string>> {
    auto found = examine_target(settings, access, what, may_tidy);
    if (!found.ok()) return found.error();
    *target = *std::move(found);
    std::vector<std::string> names;
    for (std::size_t i = 0; i < target->pods.size(); ++i) {
      std::vector<std::string> containers = target->more_containers;
      containers.insert(containers.begin(), target->containers[i]);
      names.push_back(fmt::format("{} (container{} {}) at {}, in namespace {} of {}", target->pods[i],
                                  containers.size() > 1 ? "s" : "", fmt::join(containers, ", "),
                                  target->addresses[i], access->name_space, access->server));
    }
    return names;
  };
  place.replicas_of = [target](const std::string&) { return target->replicas; };
  place.warnings = [settings, access, target, attach] {
    return warnings_before_run(settings, *access, target.get(), attach);
  };
  place.ask_faults = [target](const std::string&) { return support_of(*target); };
  place.check_plan = [target, access](const Plan& plan) {
    if (!target->admits_agents.ok() && needs_agents(plan)) return target->admits_agents;
    const Status pauses = check_pauses(*target, plan);
    return pauses.ok() ? check_services(*access, plan) : pauses;
  };
  place.start = [settings, access](ClusterOptions options) {
    return attach_to_stateful_set(settings, *access, std::move(options));
  };
}

}  // namespace

Place make_place() {
  Place place{"k8s", "pods in the Kubernetes cluster that kubectl uses", nullptr, run_in_these_namespaces,
              nullptr};
  place.configure = configure_place;
  place.runs_local_programs = false;
  place.keeps_output = true;
  place.injector = PodCluster::injector;
  place.look_for = look_for_kubernetes;
  return place;
}

Place make_attachment(std::string_view kind, std::string_view brief, std::string_view text) {
  Place place = make_place();
  place.name = kind;
  place.text = text;
  place.separator = '/';
  const std::string one(kind.substr(0, kind.size() - (kind.ends_with('s') ? 1 : 0)));
  for (const std::string& name : {one, one + 's', std::string(brief)}) {
    for (const char* group : {"", ".apps", ".v1", ".v1.apps"}) place.aliases.push_back(name + group);
  }
  return place;
}

bool is_kubernetes(const Place& place) {
  return place.configure == configure_place;
}

Status try_image(Api& api, const Settings& settings, const std::string& attach) {
  const auto missing = missing_rights(api, {{"pods", {"create", "delete"}}});
  if (!missing.ok()) return missing.error();
  if (!missing->empty()) return {};
  const auto target = find_target(api, attach);
  if (!target.ok()) return target.error();
  // Machines differ in their architecture, and in the registries that they reach.
  std::set<std::string> machines;
  for (const std::string& name : target->pods) {
    const auto pod = api.ask({"GET", api.path("pods/" + name)});
    if (!pod.ok()) return pod.error();
    if (!machines.insert(parse_pod(*pod).machine).second) continue;
    const auto tried = scout_is_out_of_reach(api, settings, *pod);
    // Ignored: a quota or a full machine that keeps the scout out says nothing about the image.
    if (!tried.ok() && tried.error().code == ErrorCode::kInvalidArgument) return tried.error();
  }
  return {};
}

Status try_nodes(Api& api, const Settings& settings, std::uint32_t nodes) {
  if (!settings.stateful_set.empty()) return {};
  const std::string set = stateful_set_manifest({docker::draw_run_name()}, settings, System(), nodes,
                                                !refuses_tracing_sidecars(api, settings));
  Status admitted = try_pods_of(api, set, nodes);
  if (admitted.ok()) admitted = try_claims_of(api, set, nodes);
  if (admitted.ok()) admitted = try_object(api, "statefulsets", set, "Ordeal's StatefulSet");
  return admitted.ok() ? admitted : explain_policy(admitted.error(), api.access().name_space);
}

Result<bool> needs_job(const Settings& settings, const std::string& attach) {
  if (settings.controller == "here" || (settings.controller == "auto" && !settings.stateful_set.empty()))
    return false;
  const Status given = check_image_given(settings);
  const Result<bool> job = given.ok() ? Result<bool>(true) : given.error();
  if (settings.controller == "job" || (attach.empty() && !given.ok())) return job;
  const auto access = find_access(settings);
  if (!access.ok()) return access.error();
  if (access->in_pod) return false;
  Api api(*access);
  if (attach.empty()) return scout_is_out_of_reach(api, settings);
  const auto target = find_target(api, attach);
  if (!target.ok()) return target.error();
  return can_reach(target->addresses.front()) ? false : job;
}

}  // namespace ordeal::env::k8s
