#pragma once
// Runs the credential plugin of a kubeconfig, by the ExecCredential protocol of client.authentication.k8s.io.
// The plugin writes to our standard error, so the user sees its login prompt. At a terminal it may also read
// our standard input.

#include "common/result.h"
#include "common/time.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// The `exec` section of a user.
struct ExecPlugin {
  /// Whether it gets the terminal: `interactiveMode`.
  enum class Interactive : std::uint8_t { kNever, kIfAvailable, kAlways };

  std::vector<std::string> command;      ///< empty: the user has no plugin
  std::vector<std::string> environment;  ///< NAME=VALUE, added to ours
  std::string api_version;
  std::string install_hint;
  std::string cluster;  ///< JSON for `provideClusterInfo`; empty: it is off
  Interactive interactive = Interactive::kIfAvailable;

  friend bool operator==(const ExecPlugin&, const ExecPlugin&) = default;
};

/// Has a token, or a certificate and its key in PEM, or both.
struct PluginCredentials {
  std::string token;
  std::string certificate;
  std::string key;
  std::optional<WallTime> expires = {};
};

enum class Login : std::uint8_t {
  kReuse,  ///< the credentials that this process already got from the plugin will do until they expire
  kRenew,  ///< the server has rejected them
};

/// kNotFound: the plugin is not installed. kPermissionDenied: it gave no credentials, or needs a terminal.
/// Requires: no other thread calls it.
[[nodiscard]] Result<PluginCredentials> run_plugin(const ExecPlugin& plugin, Login login);

}  // namespace ordeal::env::k8s
