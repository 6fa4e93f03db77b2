#include "controller/env/k8s/attach/attach_label.h"

#include "common/user_text.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/job/job.h"
#include "os/percent.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <deque>
#include <map>
#include <set>

namespace ordeal::env::k8s {
namespace {

/// An object that may have the label.
struct LabelBearer {
  std::string version;  ///< "v1", "apps/v1"
  std::string kind;     ///< "StatefulSet"
  std::string name;

  /// As kubectl takes it: "statefulset/etcd".
  [[nodiscard]] std::string text() const { return terminal_text(ascii_lower(kind) + "/" + name, 400); }
};

std::string root_of_version(const std::string& version) {
  const std::size_t slash = version.find('/');
  if (slash == std::string::npos) return "/api/" + os::percent_encode(version);
  return fmt::format("/apis/{}/{}", os::percent_encode(version.substr(0, slash)),
                     os::percent_encode(version.substr(slash + 1)));
}

/// An operator's resource can own pods too, and only the API server knows its plural.
Result<std::string> path_of_bearer(Api& api, const LabelBearer& bearer) {
  static const std::map<std::string, std::string> usual = {{"v1 Pod", "pods"},
                                                           {"apps/v1 StatefulSet", "statefulsets"},
                                                           {"apps/v1 ReplicaSet", "replicasets"},
                                                           {"apps/v1 Deployment", "deployments"},
                                                           {"apps/v1 DaemonSet", "daemonsets"}};
  const std::string root = root_of_version(bearer.version);
  const auto path = [&](const std::string& plural, bool namespaced) {
    return fmt::format("{}{}/{}/{}", root, namespaced ? "/namespaces/" + api.access().name_space : "",
                       os::percent_encode(plural), os::percent_encode(bearer.name));
  };
  if (bearer.version == "v1" && bearer.kind == "Namespace") return path("namespaces", false);
  if (const auto known = usual.find(bearer.version + " " + bearer.kind); known != usual.end())
    return path(known->second, true);
  const auto offered = api.get(root);
  if (!offered.ok()) return offered.error();
  for (const json::value& resource : list_at(*offered, "/resources")) {
    const std::string plural = text_at(resource, "/name");
    if (text_at(resource, "/kind") == bearer.kind && plural.find('/') == std::string::npos)
      return path(plural, flag_at(resource, "/namespaced"));
  }
  return Error{ErrorCode::kNotFound, "the cluster does not have this kind"};
}

Status judge_attach_label(const Access& access, const LabelBearer& bearer, const json::value& object) {
  const json::value& label = part_at(object, fmt::format("/metadata/labels/{}", kAttachLabel));
  if (label.is_null() || text_at(label, "") == "allowed") return {};
  return invalid_argument(
      fmt::format("attaching is forbidden: {}{} has the label {}={}. No flag overrides this label. Test a "
                  "copy of the system in another namespace, or ask the administrator who set the label",
                  bearer.text(), bearer.kind == "Namespace" ? "" : " in namespace " + access.name_space,
                  kAttachLabel, terminal_text(text_at(label, ""))));
}

/// A Deployment names its ReplicaSets after itself. So its label counts even if we may not read those.
void guess_deployment(const LabelBearer& replica_set, const json::value& pod, std::deque<LabelBearer>& due) {
  const std::string suffix = "-" + text_at(pod, "/metadata/labels/pod-template-hash");
  const std::string& name = replica_set.name;
  if (replica_set.kind == "ReplicaSet" && suffix.size() > 1 && name.size() > suffix.size() &&
      name.ends_with(suffix))
    due.push_back({"apps/v1", "Deployment", name.substr(0, name.size() - suffix.size())});
}

}  // namespace

Status check_attach_label(Api& api, const std::vector<std::string>& pods) {
  std::deque<LabelBearer> due = {{"v1", "Namespace", api.access().name_space}};
  for (const std::string& pod : pods) due.push_back({"v1", "Pod", pod});
  std::set<std::string> seen;
  std::vector<std::string> unread;
  for (; !due.empty(); due.pop_front()) {
    const LabelBearer bearer = due.front();
    if (!seen.insert(fmt::format("{} {} {}", bearer.version, bearer.kind, bearer.name)).second) continue;
    const auto path = path_of_bearer(api, bearer);
    const auto answer = path.ok() ? api.get(*path) : path.error();
    if (!answer.ok()) {
      const ErrorCode code = answer.error().code;
      if (code == ErrorCode::kPermissionDenied) unread.push_back(bearer.text());
      if (code == ErrorCode::kPermissionDenied || code == ErrorCode::kNotFound) continue;
      return answer.error();
    }
    const json::value& object = *answer;
    if (!object.is_object())
      return Error{ErrorCode::kInternal,
                   fmt::format("{} answers, but is not a Kubernetes API server", api.access().server)};
    if (Status allowed = judge_attach_label(api.access(), bearer, object); !allowed.ok())
      return allowed.error();
    for (const json::value& reference : list_at(object, "/metadata/ownerReferences")) {
      const LabelBearer owner{text_at(reference, "/apiVersion"), text_at(reference, "/kind"),
                              text_at(reference, "/name")};
      due.push_back(owner);
      guess_deployment(owner, object, due);
    }
  }
  // A Job has no rights for an operator's resources. The command that has started it has read those.
  if (unread.empty() || !name_of_this_job().empty()) return {};
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("you may not read {}, so Ordeal cannot tell whether the label {} forbids "
                           "attaching. Ask an administrator of namespace {} for the permission `get` on {}",
                           fmt::join(unread, ", "), kAttachLabel, api.access().name_space,
                           unread.size() == 1 ? "that object" : "those objects")};
}

}  // namespace ordeal::env::k8s
