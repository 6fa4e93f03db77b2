#pragma once
// Where the values of `--secret` come from: a key of a Kubernetes Secret, or a variable of this process. A
// Job gets every secret in a variable by secretKeyRef, so that no value is in a pod's spec or on a command
// line.

#include "common/result.h"
#include "controller/env/k8s/api/api.h"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::k8s {

/// In a Job, this and a secret's name is the variable that has its value.
inline constexpr std::string_view kSecretVariablePrefix = "ORDEAL_SECRET_";

struct SecretSource {
  std::string name;         ///< of a secret option, or of a variable for the client program
  std::string secret = {};  ///< in the run's namespace; empty: the value is from this machine
  std::string key = {};
  std::string value = {};
  /// We may not read the Secret, though the kubelet can. `value` is then a random word, with which the system
  /// can be loaded and checked but not run.
  bool unread = false;
};

/// Of "NAME=SECRET/KEY" or "NAME". The error does not quote the entry, which may be a value by mistake.
[[nodiscard]] Result<SecretSource> parse_secret_source(std::string_view entry);

/// Fills in the value from the Secret. kInvalidArgument: it, or its key, does not exist.
[[nodiscard]] Status read_secret_value(Api& api, SecretSource& source);
/// With their values. In a Job, those that the Job was given.
[[nodiscard]] Result<std::vector<SecretSource>> read_secret_sources(const Settings& settings);
/// kPermissionDenied: a value is unread, so the controller cannot run here.
[[nodiscard]] Status check_secrets_read(const std::vector<SecretSource>& sources);

/// For a Job: all `values` that the loaded system has, each by reference if it came from one of `sources`.
[[nodiscard]] std::vector<SecretSource> secrets_for_job(const std::map<std::string, std::string>& values,
                                                        const std::vector<SecretSource>& sources);

}  // namespace ordeal::env::k8s
