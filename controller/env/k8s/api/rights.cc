#include "controller/env/k8s/api/rights.h"

#include "controller/env/k8s/api/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::env::k8s {

Rights rights_to_start(const Settings& settings) {
  Rights rights = {{"pods", {"list", "watch"}}, {"pods/log", {"get"}}};
  if (const std::string& name = settings.stateful_set; !name.empty()) {
    rights.push_back({"statefulsets", {"get"}, name});
    rights.push_back({"statefulsets/scale", {"patch"}, name});
    rights.push_back({"secrets", {"patch"}, name});
    return rights;
  }
  for (const char* resource : {"pods", "secrets", "services", "statefulsets"})
    rights.push_back({resource, {"create", "delete"}});
  rights.push_back({"persistentvolumeclaims", {"deletecollection"}});
  return rights;
}

Rights rights_for_target(std::string_view what, const std::string& name_space) {
  Rights rights = {{"statefulsets", {"get"}},
                   {"pods", {"get", "list", "watch"}},
                   {"pods/log", {"get"}},
                   {"events", {"list"}},
                   {"pods/ephemeralcontainers", {"patch"}},
                   {"namespaces", {"get"}, name_space}};
  if (what.starts_with("deployment/") || what.starts_with("pods/"))
    rights.insert(rights.end(), {{"deployments", {"get"}}, {"replicasets", {"get"}}});
  return rights;
}

Rights rights_for_job() {
  return {{"jobs", {"create", "delete"}},  {"secrets", {"create", "delete"}},
          {"serviceaccounts", {"create"}}, {"roles", {"create"}},
          {"rolebindings", {"create"}},    {"configmaps", {"create", "get"}}};
}

Result<std::vector<std::string>> missing_rights(Api& api, const Rights& rights) {
  std::vector<std::string> missing;
  for (const Right& right : rights) {
    const std::size_t slash = right.resource.find('/');
    for (const std::string& verb : right.verbs) {
      const json::object attributes = {
          {"namespace", api.access().name_space},
          {"verb", verb},
          {"group", std::string(group_of(right.resource))},
          {"resource", right.resource.substr(0, slash)},
          {"subresource", slash == std::string::npos ? "" : right.resource.substr(slash + 1)},
          {"name", right.name}};
      const auto review =
          api.ask({"POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews",
                   fmt::format(R"({{"spec":{{"resourceAttributes":{}}}}})", json::serialize(attributes))});
      if (!review.ok()) return review.error();
      if (!flag_at(read_json(*review), "/status/allowed")) missing.push_back(verb + " " + right.resource);
    }
  }
  return missing;
}

Status check_rights(Api& api, const Rights& rights, const std::string& role, const Rights& optional) {
  const auto missing = missing_rights(api, rights);
  if (!missing.ok()) return missing.error();
  if (missing->empty()) return {};
  const auto review = api.ask({"POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}"});
  const std::string user = review.ok() ? text_at(read_json(*review), "/status/userInfo/username") : "USER";
  std::string rules;
  for (const Right& right : rights) rules += "\n- " + rule_of(right);
  for (const Right& right : optional) rules += "\n- " + rule_of(right) + " # optional";
  return Error{ErrorCode::kPermissionDenied,
               fmt::format(R"({0} may not {1} in namespace {2}. Ask an administrator to apply this:
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{name: {3}, namespace: "{2}"}}
rules:{4}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{name: {3}, namespace: "{2}"}}
roleRef: {{apiGroup: rbac.authorization.k8s.io, kind: Role, name: {3}}}
subjects: [{{kind: User, name: {0}}}])",
                           json::serialize(json::value(user)), fmt::join(*missing, ", "),
                           api.access().name_space, role, rules)};
}

std::string rule_of(const Right& right) {
  return fmt::format(R"({{"apiGroups": ["{}"], "resources": ["{}"], "verbs": ["{}"]{}}})",
                     group_of(right.resource), right.resource, fmt::join(right.verbs, R"(", ")"),
                     right.name.empty() ? "" : fmt::format(R"(, "resourceNames": ["{}"])", right.name));
}

Error explain_policy(const Error& refusal, const std::string& name_space) {
  constexpr std::string_view kMark = "violates PodSecurity \"";
  const std::size_t at = refusal.message.find(kMark);
  if (at == std::string::npos) return refusal;
  const std::string level = refusal.message.substr(at + kMark.size());
  return {ErrorCode::kPermissionDenied,
          fmt::format("namespace {0} does not allow containers with NET_ADMIN (Pod Security: {1}), which the "
                      "agents need. Nothing was changed. Use another namespace, or ask its owner to run\n  "
                      "kubectl label --overwrite namespace {0} pod-security.kubernetes.io/enforce=privileged",
                      name_space, level.substr(0, level.find(':')))};
}

}  // namespace ordeal::env::k8s
