#include "controller/env/k8s/api/pods.h"

#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/pod_spec.h"
#include "controller/env/k8s/cluster/fault_events.h"
#include "controller/env/namespaces.h"
#include "os/clocks.h"
#include "os/percent.h"

#include <fmt/format.h>

#include <algorithm>
#include <ctime>

namespace ordeal::env::k8s {
namespace {

constexpr Duration kWatchAgain = milliseconds(250);
/// The kubelet pulls again after 10 s, and then after 20 s more.
constexpr Duration kPullPatience = seconds(60);

/// Whether waiting for another pull is in vain. The words are those of container runtimes and registries.
bool pull_is_hopeless(const Container& container) {
  for (const char* words : {"not found", "manifest unknown", "access denied", "Unauthorized", "unauthorized",
                            "Forbidden", "no match for platform", "no matching manifest"}) {
    if (container.waiting.find(words) != std::string::npos) return true;
  }
  return container.pull_failed && os::monotonic_now() >= *container.pull_failed + kPullPatience;
}

/// 0: it is not a time.
std::int64_t seconds_since_1970(const std::string& time) {
  std::tm parts{};
  return ::strptime(time.c_str(), "%Y-%m-%dT%H:%M:%S", &parts) == nullptr ? 0 : ::timegm(&parts);
}

Container read_container(const json::value& status) {
  Container container;
  container.id = text_at(status, "/containerID");
  container.running = part_at(status, "/state/running").is_object();
  container.start = text_at(status, "/state/running/startedAt");
  container.restarts = static_cast<std::uint64_t>(number_at(status, "/restartCount"));
  container.waiting = text_at(status, "/state/waiting/reason");
  if (const std::string words = text_at(status, "/state/waiting/message"); !words.empty())
    container.waiting += ": " + words;
  const json::value& now = part_at(status, "/state/terminated");
  const json::value& end = now.is_object() ? now : part_at(status, "/lastState/terminated");
  container.ended_id = text_at(end, "/containerID");
  container.exit_code = static_cast<int>(number_at(end, "/exitCode"));
  container.end_reason = text_at(end, "/reason");
  container.ended_start = text_at(end, "/startedAt");
  container.ended_at = seconds_since_1970(text_at(end, "/finishedAt"));
  if (container.end_reason == "StartError") container.waiting = "StartError: " + text_at(end, "/message");
  return container;
}

/// What lets the kubelet end a container.
void read_limits(const json::value& spec, Pod& pod) {
  Container& container = pod.containers[text_at(spec, "/name")];
  container.is_sidecar = text_at(spec, "/restartPolicy") == "Always";
  container.is_supervised = text_at(spec, "/command/0").ends_with("/ordeal-supervisor");
  container.has_pre_stop = part_at(spec, "/lifecycle/preStop").is_object();
  container.has_readiness = part_at(spec, "/readinessProbe").is_object();
  container.memory_limit = text_at(spec, "/resources/limits/memory");
  container.probed =
      part_at(spec, "/livenessProbe").is_object() || part_at(spec, "/startupProbe").is_object();
  const json::value& probe = part_at(spec, "/livenessProbe");
  container.patience =
      seconds(std::max(number_at(probe, "/periodSeconds"), number_at(probe, "/timeoutSeconds")) *
              (number_at(probe, "/failureThreshold") + 1));
}

Pod read_pod(const json::value& object) {
  Pod pod;
  pod.name = text_at(object, "/metadata/name");
  pod.uid = text_at(object, "/metadata/uid");
  pod.version = text_at(object, "/metadata/resourceVersion");
  pod.failed = text_at(object, "/status/phase") == "Failed";
  pod.succeeded = text_at(object, "/status/phase") == "Succeeded";
  pod.owner = controller_of(object);
  for (const auto& label : os::object_at(object, "/metadata/labels"))
    pod.labels[std::string(label.key())] = text_at(label.value(), "");
  pod.deleted = !text_at(object, "/metadata/deletionTimestamp").empty();
  // The timestamp is that of the end of the grace period.
  pod.deleted_at = seconds_since_1970(text_at(object, "/metadata/deletionTimestamp")) -
                   number_at(object, "/metadata/deletionGracePeriodSeconds");
  pod.main_container = text_at(default_container(object), "/name");
  pod.machine = text_at(object, "/spec/nodeName");
  pod.grace_seconds = number_at(object, "/spec/terminationGracePeriodSeconds");
  for (const json::value& owner : list_at(object, "/metadata/ownerReferences")) {
    const std::string kind = text_at(owner, "/kind");
    if (flag_at(owner, "/controller") &&
        (kind == "ReplicaSet" || kind == "DaemonSet" || pod.owner.is_custom()))
      pod.lineage =
          text_at(owner, "/uid") + "/" + text_at(object, "/metadata/labels/controller-revision-hash");
  }
  pod.machine_address = text_at(object, "/status/hostIP");
  for (const json::value& entry : list_at(object, "/status/podIPs")) {
    const std::string address = text_at(entry, "/ip");
    (address.find(':') == std::string::npos ? pod.ipv4 : pod.ipv6) = address;
  }
  for (const json::value& condition : list_at(object, "/status/conditions")) {
    const std::string type = text_at(condition, "/type");
    if (type == "PodScheduled") pod.unscheduled = text_at(condition, "/message");
    if (type == "Ready") pod.ready = text_at(condition, "/status") == "True";
    if (type == "DisruptionTarget") pod.disrupted = text_at(condition, "/status") == "True";
    if (text_at(condition, "/reason") == "DeletionByTaintManager") pod.stranded = pod.deleted;
  }
  pod.stranded = pod.stranded && !pod.ready;
  for (const json::value& added : list_at(object, "/spec/ephemeralContainers"))
    pod.containers[text_at(added, "/name")] = {};
  for (const char* kind :
       {"/status/initContainerStatuses", "/status/containerStatuses", "/status/ephemeralContainerStatuses"}) {
    for (const json::value& status : list_at(object, kind))
      pod.containers[text_at(status, "/name")] = read_container(status);
  }
  for (const char* kind : {"/spec/initContainers", "/spec/containers"}) {
    for (const json::value& spec : list_at(object, kind)) read_limits(spec, pod);
  }
  return pod;
}

/// A container may be followed by the next without a word about its end, which must not go unnoticed.
Pod with_untold_ends(Pod pod, const Pod& before) {
  if (pod.uid != before.uid) return pod;
  for (auto& [name, now] : pod.containers) {
    const Container& last = before.container(name);
    if (!now.end_reason.empty()) continue;
    const bool untold = last.running && now.id != last.id;
    now.ended_id = untold ? last.id : last.ended_id;
    now.ended_start = untold ? last.start : last.ended_start;
    now.end_reason = untold ? kEndNotKept : last.end_reason;
    now.exit_code = untold ? 0 : last.exit_code;
  }
  return pod;
}

}  // namespace

// A ReplicaSet of a Deployment is named after it, so that finding the Deployment needs no other permission.
WorkloadName controller_of(const json::value& pod) {
  for (const json::value& owner : list_at(pod, "/metadata/ownerReferences")) {
    if (!flag_at(owner, "/controller")) continue;
    const std::string version = text_at(owner, "/apiVersion");
    const std::string kind = text_at(owner, "/kind");
    const std::string name = text_at(owner, "/name");
    if (version != "apps/v1" && version != "batch/v1")
      return {fmt::format("{}.{}", kind, version.substr(0, version.find('/'))), name};
    const std::string hash = "-" + text_at(pod, "/metadata/labels/pod-template-hash");
    if (kind == "ReplicaSet" && hash.size() > 1 && name.ends_with(hash))
      return {"Deployment", name.substr(0, name.size() - hash.size())};
    return {kind, name};
  }
  return {};
}

Pod parse_pod(std::string_view text) {
  return read_pod(read_json(text));
}

std::string why_stopped(Api& api, const Pod& pod, const std::string& container) {
  const std::string fields =
      fmt::format("reason=Killing,involvedObject.uid={},involvedObject.fieldPath=spec.{}{{{}}}", pod.uid,
                  pod.container(container).is_sidecar ? "initContainers" : "containers", container);
  // Ignored if it fails: then the exit code decides.
  const json::value events = api.get_or_null("events?fieldSelector=" + os::percent_encode(fields));
  for (const json::value& event : list_at(events, "/items")) {
    // Times of one machine and of one width compare as text.
    if (text_at(event, "/lastTimestamp") > pod.container(container).ended_start)
      return text_at(event, "/message");
  }
  return {};
}

bool may_be_stopped_unseen(Api& api, const Pod& pod, const std::string& container) {
  // A kubelet sends 25 events for a pod, and then one every five minutes. Events expire after an hour, so
  // with fewer than this in sight it was still allowed to send.
  constexpr std::int64_t kEventsPerHour = 12;
  if (!pod.container(container).probed) return false;
  const auto events = api.get("events?fieldSelector=" + os::percent_encode("involvedObject.uid=" + pod.uid));
  if (!events.ok()) return true;
  std::int64_t sent = 0;
  for (const json::value& event : list_at(*events, "/items")) {
    if (text_at(event, "/source/component") != kEventSource)
      sent += std::max<std::int64_t>(number_at(event, "/count"), 1);
  }
  return sent >= kEventsPerHour;
}

bool Container::starting() const {
  return !running && end_reason.empty() &&
         (waiting.empty() || waiting == "ContainerCreating" || waiting == "PodInitializing");
}

bool Container::meets_back_off(WallTime now) const {
  constexpr std::int64_t kForgottenAfterSeconds = 600;
  return restarts > 0 && now.ns() / seconds(1).ns() - seconds_since_1970(start) < kForgottenAfterSeconds;
}

bool Container::failed_pull() const {
  return waiting.starts_with("ErrImagePull") || waiting.starts_with("ImagePullBackOff") ||
         waiting.starts_with("RegistryUnavailable");
}

const Container& Pod::container(const std::string& called) const {
  static const Container missing;
  const auto found = containers.find(called);
  return found == containers.end() ? missing : found->second;
}

bool Pod::runs(const std::string& called) const {
  return !deleted && !ipv4.empty() && container(called).running;
}

std::string Pod::hindrance(const std::string& called) const {
  if (uid.empty()) return fmt::format("pod {} does not exist. `kubectl get events` may say why", name);
  if (deleted) return fmt::format("pod {} is being deleted", name);
  if (!unscheduled.empty()) return fmt::format("pod {} cannot be scheduled: {}", name, unscheduled);
  const Container& wanted = container(called);
  if (wanted.running) return fmt::format("pod {} has no IPv4 address", name);
  if (wanted.waiting.empty() && !wanted.ended_id.empty())
    return fmt::format("container {} of pod {} ended with exit code {}", called, name, wanted.exit_code);
  return fmt::format("container {} of pod {} is not running ({})", called, name,
                     wanted.waiting.empty() ? "pending" : wanted.waiting);
}

Status Pod::check_image(const std::string& called) const {
  const Container& wanted = container(called);
  const auto waits_for = [&](const char* reason) { return wanted.waiting.starts_with(reason); };
  const bool in_vain = wanted.failed_pull() ? pull_is_hopeless(wanted)
                                            : waits_for("ErrImage") || waits_for("InvalidImageName") ||
                                                  waits_for("StartError");
  if (!in_vain) return {};
  return invalid_argument(hindrance(called) +
                          "\nCheck that the cluster can pull the image, and that --image contains "
                          "Ordeal's programs. `ordeal image` builds such an image. For a private registry, "
                          "add --pull-secret NAME.");
}

ListWatch::ListWatch(Api& api, const std::string& resource, const std::string& selector)
    : api_(api), path_(api.path(resource + "?labelSelector=" + os::percent_encode(selector))) {}

void ListWatch::poll() {
  if (os::monotonic_now() < next_try_) return;
  const bool watching = !version_.empty();
  if (!request_) {
    const std::string from =
        "&watch=true&allowWatchBookmarks=true&resourceVersion=" + os::percent_encode(version_);
    request_.emplace(api_, Question{"GET", watching ? path_ + from : path_, "", watching});
  }
  const auto result = request_->poll();
  if (watching) {
    for (const std::string& line : request_->take_lines()) take_event(line);
  }
  const bool expired = watching && version_.empty();
  if (!result && !expired) return;
  request_.reset();
  if (result && !result->ok()) {
    failure_ = result->error();
    if (result->error().code == ErrorCode::kNotFound) version_.clear();
  } else if (!watching) {
    take_list(**result);
  }
  if (watching || version_.empty()) next_try_ = os::monotonic_now() + kWatchAgain;
}

void ListWatch::take_list(const std::string& body) {
  const json::value list = read_json(body);
  version_ = text_at(list, "/metadata/resourceVersion");
  if (version_.empty()) {
    failure_ = Error{ErrorCode::kInternal,
                     fmt::format("{} answers, but is not a Kubernetes API server", api_.access().server)};
    return;
  }
  listed_ = true;
  take_all(list_at(list, "/items"));
}

void PodWatch::take_one(const json::value& object, bool is_gone) {
  const Pod changed = read_pod(object);
  if (!is_gone) return take_pod(changed, pod(changed.name));
  gone_[changed.uid] = with_untold_ends(changed, pod(changed.name));
  pods_.erase(changed.name);
}

const Pod* PodWatch::last_state(const Pod& pod) const {
  if (const auto now = pods_.find(pod.name); now != pods_.end() && now->second.uid == pod.uid)
    return &now->second;
  const auto gone = gone_.find(pod.uid);
  return gone == gone_.end() ? nullptr : &gone->second;
}

void PodWatch::take_all(const json::array& objects) {
  std::map<std::string, Pod> before = std::exchange(pods_, {});
  for (const json::value& item : objects) {
    const std::string name = text_at(item, "/metadata/name");
    take_pod(read_pod(item), before[name]);
  }
}

void PodWatch::take_pod(Pod changed, const Pod& before) {
  for (auto& [name, container] : changed.containers) {
    if (!container.id.empty()) started_.insert(name);
    if (!container.failed_pull()) continue;
    if (changed.uid == before.uid) container.pull_failed = before.container(name).pull_failed;
    if (!container.pull_failed) container.pull_failed = os::monotonic_now();
  }
  const std::string name = changed.name;
  pods_[name] = with_untold_ends(std::move(changed), before);
}

void ListWatch::take_event(const std::string& line) {
  if (version_.empty()) return;
  const json::value event = read_json(line);
  const std::string type = text_at(event, "/type");
  // An ERROR, such as 410, has no version, and so a new list follows.
  version_ = text_at(event, "/object/metadata/resourceVersion");
  if (type == "ADDED" || type == "MODIFIED" || type == "DELETED")
    take_one(part_at(event, "/object"), type == "DELETED");
}

Status ListWatch::wait_until(Duration limit, const std::function<Status()>& reached) {
  const MonotonicTime end = os::monotonic_now() + limit;
  for (const unsigned before = interrupts(); interrupts() == before; api_.wait()) {
    poll();
    if (!listed_ && !failure_.ok()) return failure_;
    Status status = listed_ ? reached() : not_yet("Kubernetes has not listed the pods");
    if (status.ok() || status.error().code != ErrorCode::kUnavailable) return status;
    if (os::monotonic_now() >= end)
      return not_yet(fmt::format("after {}: {}", to_text(limit), status.error().message));
  }
  return not_yet("interrupted");
}

Status PodWatch::wait_until_gone(Duration limit) {
  return wait_until(limit, [this]() -> Status {
    for (const auto& [name, pod] : pods_) {
      if (!pod.stranded) return not_yet(fmt::format("pod {} still exists", name));
    }
    if (pods_.empty()) return {};
    return Error{ErrorCode::kInternal,
                 fmt::format("pod {} stays until its machine returns, or until you delete it with --force",
                             pods_.begin()->first)};
  });
}

Pod PodWatch::pod(const std::string& name) const {
  if (const auto found = pods_.find(name); found != pods_.end()) return found->second;
  Pod missing;
  missing.name = name;
  return missing;
}

}  // namespace ordeal::env::k8s
