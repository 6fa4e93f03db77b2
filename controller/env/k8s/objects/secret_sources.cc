#include "controller/env/k8s/objects/secret_sources.h"

#include "common/byte_text.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/job/job.h"
#include "controller/env/k8s/objects/pod_settings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <unistd.h>

#include <algorithm>
#include <cstdlib>

namespace ordeal::env::k8s {
namespace {

/// As a Secret's key must be. It also fits the names of options and variables.
bool is_secret_key(std::string_view word) {
  constexpr std::string_view kAllowed = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.";
  return !word.empty() && word.find_first_not_of(kAllowed) == std::string_view::npos;
}

std::vector<SecretSource> secrets_of_this_job() {
  std::vector<SecretSource> sources;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    std::string_view variable = *entry;
    if (!variable.starts_with(kSecretVariablePrefix)) continue;
    variable.remove_prefix(kSecretVariablePrefix.size());
    const std::size_t sign = variable.find('=');
    sources.push_back(
        {std::string(variable.substr(0, sign)), "", "", std::string(variable.substr(sign + 1))});
  }
  return sources;
}

Status read_local_secret(SecretSource& source) {
  const char* value = std::getenv(source.name.c_str());  // NOLINT(concurrency-mt-unsafe): nobody sets it
  if (value == nullptr)
    return invalid_argument(fmt::format(
        "--secret {0}: the variable is not set. Set it, or name a Secret as in --secret {0}=SECRET/KEY",
        source.name));
  source.value = value;
  return {};
}

}  // namespace

Result<SecretSource> parse_secret_source(std::string_view entry) {
  const std::size_t sign = entry.find('=');
  const std::size_t slash = entry.find('/');
  SecretSource source{std::string(entry.substr(0, sign))};
  if (is_secret_key(source.name) && sign == std::string_view::npos) return source;
  if (is_secret_key(source.name) && slash != std::string_view::npos) {
    source.secret = entry.substr(sign + 1, slash - sign - 1);
    source.key = entry.substr(slash + 1);
    if (check_object_name(source.secret).ok() && is_secret_key(source.key)) return source;
  }
  return invalid_argument(
      "write NAME=SECRET/KEY for a key of a Kubernetes Secret, or NAME for a variable of this shell. Do not "
      "write the value itself");
}

Status read_secret_value(Api& api, SecretSource& source) {
  const auto answer = api.get("secrets/" + source.secret);
  if (!answer.ok() && answer.error().code == ErrorCode::kPermissionDenied) {
    source.unread = true;
    source.value = "unread-" + docker::draw_run_name();
    return {};
  }
  if (!answer.ok() && answer.error().code == ErrorCode::kNotFound)
    return invalid_argument(fmt::format(
        "--secret {0}: namespace {1} has no Secret {2}. Find it with `kubectl -n {1} get secrets`",
        source.name, api.access().name_space, source.secret));
  if (!answer.ok()) return answer.error();
  std::vector<std::string> keys;
  for (const auto& entry : os::object_at(*answer, "/data")) {
    keys.emplace_back(entry.key());
    if (keys.back() != source.key) continue;
    source.value = decode_base64(text_at(entry.value(), "")).value_or("");
    return {};
  }
  return invalid_argument(
      printable(fmt::format("--secret {}: the Secret {} has no key {}. Its keys are: {}", source.name,
                            source.secret, source.key, fmt::join(keys, ", "))));
}

Result<std::vector<SecretSource>> read_secret_sources(const Settings& settings) {
  if (!name_of_this_job().empty()) return secrets_of_this_job();
  std::vector<SecretSource> sources;
  if (settings.secrets.empty()) return sources;
  const auto access = find_access(settings);
  if (!access.ok()) return access.error();
  Api api(*access);
  for (const std::string& entry : settings.secrets) {
    Result<SecretSource> source = parse_secret_source(entry);
    if (!source.ok()) return source.error();
    if (std::ranges::find(sources, source->name, &SecretSource::name) != sources.end())
      return invalid_argument(fmt::format("--secret {} is given twice. Remove one", source->name));
    const Status read = source->secret.empty() ? read_local_secret(*source) : read_secret_value(api, *source);
    if (!read.ok()) return read.error();
    sources.push_back(*std::move(source));
  }
  return sources;
}

Status check_secrets_read(const std::vector<SecretSource>& sources) {
  for (const SecretSource& source : sources) {
    if (source.unread)
      return Error{ErrorCode::kPermissionDenied,
                   fmt::format("--secret {}: you may not get the Secret {}, and a controller on this machine "
                               "needs its value. Ask for that permission, or use --controller job",
                               source.name, source.secret)};
  }
  return {};
}

std::vector<SecretSource> secrets_for_job(const std::map<std::string, std::string>& values,
                                          const std::vector<SecretSource>& sources) {
  std::vector<SecretSource> handed;
  for (const auto& [name, value] : values) {
    // By value, because a source may have named an option by its variable.
    const auto source = std::ranges::find(sources, value, &SecretSource::value);
    if (source == sources.end() || source->secret.empty()) {
      handed.push_back({name, "", "", value});
    } else {
      handed.push_back({name, source->secret, source->key});
    }
  }
  return handed;
}

}  // namespace ordeal::env::k8s
