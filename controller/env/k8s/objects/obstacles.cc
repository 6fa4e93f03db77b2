#include "controller/env/k8s/objects/obstacles.h"

#include "common/byte_text.h"
#include "controller/env/k8s/api/json.h"
#include "os/clocks.h"
#include "os/percent.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

namespace ordeal::env::k8s {
namespace {

struct KnownRefusal {
  std::string_view words;  ///< that Kubernetes has in it
  bool lasting;
  std::string_view advice;
};

/// A message of the scheduler may have several of these, one for each group of nodes.
constexpr std::array<KnownRefusal, 21> kKnownRefusals = {{
    {"must specify limits", true,
     "The namespace's quota needs limits. Add them, as in --limits cpu=1,memory=1Gi."},
    {"must specify requests", true,
     "The namespace's quota needs requests. Add them, as in --requests cpu=100m,memory=64Mi."},
    {"cpu=", false, "Lower --requests or --limits, which apply to each container."},
    {"memory=", false, "Lower --requests or --limits, which apply to each container."},
    {"requests.storage", false, "Lower --storage-size."},
    {"exceeded quota", false, "The namespace's quota is full. Its owner can make room."},
    {"usage per Container", true, "The namespace has a LimitRange. Fit --requests and --limits to it."},
    {"usage per Pod", true, "The namespace has a LimitRange. Fit --requests and --limits to it."},
    {"usage per PersistentVolumeClaim", true, "The namespace has a LimitRange. Fit --storage-size to it."},
    {"limit to request ratio", true, "The namespace has a LimitRange. Fit --requests and --limits to it."},
    {"must be less than or equal to", true, "Lower --requests, or raise --limits."},
    {"denied the request", true,
     "If the policy asks for a label, an annotation or limits, use --pod-label, --pod-annotation or "
     "--limits."},
    {"denied request", true,
     "If the policy asks for a label, an annotation or limits, use --pod-label, --pod-annotation or "
     "--limits."},
    {"violates PodSecurity", true, ""},
    {"is invalid", true, ""},
    {"untolerated taint", false, "To use a tainted node, add --toleration KEY[=VALUE][:EFFECT]."},
    {"node affinity/selector", false,
     "Compare --node-selector with `kubectl get nodes --show-labels`. The label kubernetes.io/arch must be "
     "that of this build, unless you select another."},
    {"Insufficient ", false, "Lower --requests, or wait for the cluster to have room."},
    {"PersistentVolumeClaims", false, "Check --storage-class. The value none needs no volumes."},
    {"CreateContainerConfigError: secret ", true,
     "Create the Secret in this namespace, or correct --secret."},
    {"couldn't find key", true, "Add the key to the Secret, or correct --secret."},
}};

bool mentions(std::string_view refusal, std::string_view words) {
  return refusal.find(words) != std::string_view::npos;
}

/// In the pods of a copy, the names of Ordeal's own containers have a prefix.
bool is_of_application(const Pod& pod, const std::string& container) {
  const auto is_own = [](const auto& each) { return each.first.starts_with("ordeal-"); };
  return !container.starts_with("ordeal-") && std::ranges::any_of(pod.containers, is_own);
}

Obstacle obstacle_from(std::string_view what, std::string_view refusal) {
  const bool lasting = std::any_of(kKnownRefusals.begin(), kKnownRefusals.end(), [&](const auto& known) {
    return known.lasting && mentions(refusal, known.words);
  });
  return {fmt::format("{}: {}", what, with_advice(refusal)), lasting};
}

}  // namespace

std::string with_advice(std::string_view refusal) {
  // What comes before has the pod's name, which is another at each try. The scheduler's thoughts on
  // preemption repeat its reasons.
  constexpr std::string_view kForbidden = "\" is forbidden: ";
  if (const std::size_t at = refusal.find(kForbidden); at != std::string_view::npos)
    refusal.remove_prefix(at + kForbidden.size());
  refusal = refusal.substr(0, refusal.find(" preemption: "));
  std::string advice;
  for (const KnownRefusal& known : kKnownRefusals) {
    if (mentions(refusal, known.words) && !mentions(advice, known.advice))
      advice.append(advice.empty() ? "" : " ").append(known.advice);
  }
  return printable(refusal) + (advice.empty() ? "" : "\n") + advice;
}

std::optional<Obstacle> obstacle_of(const Pod& pod, const std::set<std::string>& proven) {
  // The scheduler tries again by itself when it has raced with the provisioner of a volume.
  if (pod.deleted || mentions(pod.unscheduled, "the object has been modified")) return std::nullopt;
  if (!pod.unscheduled.empty()) return obstacle_from("a pod cannot be scheduled", pod.unscheduled);
  for (const auto& [name, container] : pod.containers) {
    const Status pulled = pod.check_image(name);
    if (container.failed_pull() && (pulled.ok() || proven.contains(name)))
      return Obstacle{
          fmt::format("machine {} could not pull an image, and tries again", printable(pod.machine))};
    if (container.waiting.starts_with("StartError") && is_of_application(pod, name))
      return Obstacle{printable(pod.hindrance(name)) + "\nCheck its image and its `command`.", true};
    if (!pulled.ok()) return Obstacle{printable(pulled.error().message), true};
    if (container.waiting.starts_with("CreateContainer"))
      return obstacle_from(fmt::format("container {} cannot start", name), container.waiting);
  }
  return std::nullopt;
}

std::vector<Obstacle> find_obstacles(Api& api, const std::string& owner, const PodWatch& watch) {
  std::vector<Obstacle> found;
  for (const auto& entry : watch.pods()) {
    if (auto obstacle = obstacle_of(entry.second, watch.started_containers()))
      found.push_back(*std::move(obstacle));
  }
  if (owner.empty()) return found;
  const std::string fields =
      os::percent_encode("reason=FailedCreate" + (owner == kAnyOwner ? "" : ",involvedObject.name=" + owner));
  // Ignored if it fails: the permission is optional.
  const json::value events = api.get_or_null("events?fieldSelector=" + fields);
  for (const json::value& event : list_at(events, "/items")) {
    const std::string words = text_at(event, "/message");
    // The account is made a moment before the Job, and the API server may not have seen it yet.
    if (!mentions(words, "error looking up service account"))
      found.push_back(obstacle_from("Kubernetes cannot create a pod", words));
  }
  return found;
}

ObstacleWatch::ObstacleWatch(Api& api, std::string owner,
                             std::function<void(const std::string& line)> on_note)
    : api_(api), owner_(std::move(owner)), on_note_(std::move(on_note)) {}

Status ObstacleWatch::look(const PodWatch& watch) {
  // A new pod waits a moment for its volume, which is not worth a note.
  constexpr int kLooksBeforeNote = 3;
  if (os::monotonic_now() < next_look_) return {};
  std::set<std::string> passing;
  for (Obstacle& obstacle : find_obstacles(api_, owner_, watch)) {
    if (obstacle.lasting) return invalid_argument(std::move(obstacle.text));
    passing.insert(std::move(obstacle.text));
  }
  for (const std::string& text : passing) {
    if (++looks_[text] == kLooksBeforeNote) on_note_("waiting, because " + text);
  }
  next_look_ = os::monotonic_now() + seconds(1);
  return {};
}

}  // namespace ordeal::env::k8s
