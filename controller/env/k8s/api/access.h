#pragma once
// Where the API server is and who we are to it: from the kubeconfig, or in a pod from its service account.

#include "common/result.h"
#include "controller/env/k8s/api/exec_plugin.h"
#include "controller/env/k8s/settings.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::k8s {

/// How a pod reaches the API server.
inline constexpr const char* kApiServerHost = "kubernetes.default.svc";

struct Access {
  // Their names in the kubeconfig. Both are empty for a pod's service account.
  std::string context;
  std::string cluster;
  std::string server;       ///< "https://10.0.0.1:6443"
  std::string server_name;  ///< in its certificate; empty: the host of `server`
  std::string proxy;        ///< `proxy-url`; empty: as the environment says (proxy.h)
  std::string name_space = "default";
  bool in_pod = false;
  bool insecure = false;
  // In PEM; each may be empty.
  std::string authority;
  std::string certificate;
  std::string key;
  std::string token;
  std::optional<WallTime> expires;  ///< when the plugin has to run again
  // Where fresh credentials come from; each may be empty.
  std::string token_file;
  ExecPlugin plugin;
  std::string user;                ///< its name in the kubeconfig
  std::vector<std::string> files;  ///< of the kubeconfig, as absolute paths
};

/// From the kubeconfig, else the pod's service account. kInvalidArgument says what to mend.
[[nodiscard]] Result<Access> find_access(const Settings& settings);
/// From these files, of which the first that has a name decides what it means, as for kubectl.
[[nodiscard]] Result<Access> read_kubeconfig(const std::vector<std::string>& files, std::string context);
/// Reads the token file, or runs the credential plugin, again. Tokens last an hour or less; campaigns longer.
[[nodiscard]] Status refresh_credentials(Access& access, Login login = Login::kRenew);

/// kInvalidArgument unless it can be the name of an object. Names become parts of URLs. `what`: the flag.
[[nodiscard]] Status check_name(std::string_view what, std::string_view name);
/// kInvalidArgument: it cannot be read.
[[nodiscard]] Result<std::string> read_bytes(const std::string& file);

}  // namespace ordeal::env::k8s
