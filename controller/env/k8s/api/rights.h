#pragma once
// What each kind of run needs to be allowed in its namespace, asked before anything is made there.

#include "controller/env/k8s/api/api.h"

#include <string>
#include <vector>

namespace ordeal::env::k8s {

struct Right {
  std::string resource;  ///< "pods/log"
  std::vector<std::string> verbs;
  std::string name = {};  ///< of the one object that it is for; empty: all
};
using Rights = std::vector<Right>;

[[nodiscard]] Rights rights_to_start(const Settings& settings);
/// What attaching to `what` needs.
[[nodiscard]] Rights rights_for_target(std::string_view what, const std::string& name_space);
/// Beside those of the run, which the Job gets from who starts it.
[[nodiscard]] Rights rights_for_job();

/// "patch pods/ephemeralcontainers" for each that we lack.
[[nodiscard]] Result<std::vector<std::string>> missing_rights(Api& api, const Rights& rights);
/// kPermissionDenied: says what is missing, and gives a Role and a RoleBinding of this name to apply. That
/// Role has the `optional` ones too.
[[nodiscard]] Status check_rights(Api& api, const Rights& rights, const std::string& role,
                                  const Rights& optional = {});
/// A rule of a Role, in JSON.
[[nodiscard]] std::string rule_of(const Right& right);

/// What to do when Pod Security has refused an agent; any other error as it is.
[[nodiscard]] Error explain_policy(const Error& refusal, const std::string& name_space);

}  // namespace ordeal::env::k8s
