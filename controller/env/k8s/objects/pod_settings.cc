#include "controller/env/k8s/objects/pod_settings.h"

#include "common/byte_text.h"
#include "controller/env/k8s/objects/image.h"
#include "controller/env/k8s/objects/obstacles.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>

namespace ordeal::env::k8s {
namespace {

/// "KEY=VALUE", split at the first sign.
struct Assignment {
  explicit Assignment(std::string_view entry)
      : key(entry.substr(0, entry.find('='))),
        has_value(key.size() < entry.size()),
        value(has_value ? entry.substr(key.size() + 1) : std::string_view()) {}

  std::string key;
  bool has_value;
  std::string value;
};

bool is_ascii_alphanumeric(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

/// A label's value, or its key after the prefix.
bool is_label_word(std::string_view word) {
  constexpr std::size_t kSizeMax = 63;
  const auto fits = [](char c) { return is_ascii_alphanumeric(c) || c == '-' || c == '_' || c == '.'; };
  return !word.empty() && word.size() <= kSizeMax && is_ascii_alphanumeric(word.front()) &&
         is_ascii_alphanumeric(word.back()) && std::all_of(word.begin(), word.end(), fits);
}

bool is_label_key(std::string_view key) {
  const std::size_t slash = key.find('/');
  if (slash == std::string_view::npos) return is_label_word(key);
  return check_object_name(key.substr(0, slash)).ok() && is_label_word(key.substr(slash + 1));
}

/// Of "500m", "1.5Gi" and the like, exact enough to compare two.
std::optional<double> amount_of(std::string_view quantity) {
  constexpr std::array<std::pair<std::string_view, double>, 10> kUnits = {{{"", 1},
                                                                           {"m", 1e-3},
                                                                           {"k", 1e3},
                                                                           {"M", 1e6},
                                                                           {"G", 1e9},
                                                                           {"T", 1e12},
                                                                           {"Ki", 0x1p10},
                                                                           {"Mi", 0x1p20},
                                                                           {"Gi", 0x1p30},
                                                                           {"Ti", 0x1p40}}};
  const std::size_t digits = std::min(quantity.find_first_not_of("0123456789."), quantity.size());
  double number = 0;
  const std::string_view text = quantity.substr(0, digits);
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  for (const auto& [unit, factor] : kUnits) {
    if (quantity.substr(digits) == unit) return number * factor;
  }
  return std::nullopt;
}

json::object& object_in(json::object& parent, const char* key) {
  json::value& part = parent[key];
  return part.is_object() ? part.get_object() : part.emplace_object();
}

void assign_all(json::object& parent, const char* key, const std::vector<std::string>& entries) {
  for (const std::string& entry : entries) {
    const Assignment pair(entry);
    object_in(parent, key)[pair.key] = pair.value;
  }
}

void apply_resources(const PodSettings& settings, json::object& container) {
  json::object& resources = object_in(container, "resources");
  assign_all(resources, "limits", settings.limits);
  for (const std::string& entry : settings.limits) {
    // Kubernetes refuses a request above the limit, and the user has not asked for ours.
    const Assignment limit(entry);
    json::value* request = object_in(resources, "requests").if_contains(limit.key);
    if (request != nullptr && amount_of(text_at(*request, "")) > amount_of(limit.value))
      *request = limit.value;
  }
  assign_all(resources, "requests", settings.requests);
}

json::object toleration_of(std::string_view entry) {
  const std::size_t colon = entry.find(':');
  const Assignment taint(entry.substr(0, colon));
  json::object toleration = {{"key", taint.key}, {"operator", taint.has_value ? "Equal" : "Exists"}};
  if (taint.has_value) toleration["value"] = taint.value;
  if (colon != std::string_view::npos) toleration["effect"] = std::string(entry.substr(colon + 1));
  return toleration;
}

/// A pod that takes as much of a quota as `count` of these. Only sidecars count among the init containers.
json::object multiplied(json::object pod, std::uint32_t count) {
  json::object& spec = object_in(pod, "spec");
  for (const char* kind : {"containers", "initContainers"}) {
    json::array& containers = list_in(spec, kind);
    const json::array originals = containers;
    for (json::value container : originals) {
      if (std::string_view(kind) != "containers" && text_at(container, "/restartPolicy") != "Always")
        continue;
      const std::string name = text_at(container, "/name");
      for (std::uint32_t copy = 1; copy < count; ++copy) {
        container.as_object()["name"] = fmt::format("{}-{}", name, copy);
        containers.push_back(container);
      }
    }
  }
  return pod;
}

/// Other rules than a quota may refuse the sum of several objects, and yet admit each of them.
Status try_sum(Api& api, std::string_view kind, const json::object& sum, std::string_view what) {
  const Status admitted = try_object(api, kind, json::serialize(sum), what);
  return admitted.ok() || admitted.error().code != ErrorCode::kResourceExhausted ? Status() : admitted;
}

}  // namespace

Status check_resource(std::string_view entry) {
  const Assignment pair(entry);
  if (pair.key != "cpu" && pair.key != "memory" && pair.key != "ephemeral-storage")
    return invalid_argument("write cpu=AMOUNT, memory=AMOUNT or ephemeral-storage=AMOUNT");
  const std::optional<double> amount = amount_of(pair.value);
  if (!amount) return invalid_argument("write the amount as in Kubernetes, such as cpu=500m or memory=1Gi");
  if (pair.key != "cpu" && pair.value.ends_with('m'))
    return invalid_argument("the unit m means thousandths of a byte. Write Mi");
  return {};
}

Status check_storage_size(std::string_view size) {
  if (amount_of(size).value_or(0) >= 1e6) return {};
  return invalid_argument("write a size of at least 1M as in Kubernetes, such as 500Mi or 1Gi");
}

Status check_toleration(std::string_view entry) {
  const json::value toleration = toleration_of(entry);
  const std::string value = text_at(toleration, "/value");
  const std::string effect = text_at(toleration, "/effect");
  if (!is_label_key(text_at(toleration, "/key")) || !(value.empty() || is_label_word(value)))
    return invalid_argument("write KEY[=VALUE][:EFFECT], such as dedicated=tests:NoSchedule");
  if (entry.find(':') != std::string_view::npos && effect != "NoSchedule" && effect != "PreferNoSchedule" &&
      effect != "NoExecute")
    return invalid_argument("the effect must be NoSchedule, PreferNoSchedule or NoExecute");
  return {};
}

Status check_node_label(std::string_view entry) {
  const Assignment pair(entry);
  if (pair.has_value && is_label_key(pair.key) && (pair.value.empty() || is_label_word(pair.value)))
    return {};
  return invalid_argument("write a Kubernetes label as KEY=VALUE, such as team=storage");
}

Status check_pod_label(std::string_view entry) {
  const Assignment pair(entry);
  if (pair.key == "app.kubernetes.io/managed-by" || pair.key == "app.kubernetes.io/instance")
    return invalid_argument("Ordeal finds its pods by this label. Choose another");
  return check_node_label(entry);
}

Status check_annotation(std::string_view entry) {
  const Assignment pair(entry);
  if (pair.has_value && is_label_key(pair.key) && is_utf8(pair.value)) return {};
  return invalid_argument("write KEY=VALUE, such as sidecar.istio.io/inject=false");
}

Status check_object_name(std::string_view entry) {
  constexpr std::size_t kSizeMax = 253;
  if (!entry.empty() && entry.size() <= kSizeMax && is_ascii_alphanumeric(entry.front()) &&
      is_ascii_alphanumeric(entry.back()) &&
      entry.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == std::string_view::npos)
    return {};
  return invalid_argument("write a Kubernetes name, which has lower-case letters, digits, '-' and '.'");
}

std::vector<std::string> pod_flags(const PodSettings& settings) {
  std::vector<std::string> flags;
  for (const auto& [flag, entries] : {std::pair("--requests=", &settings.requests),
                                      {"--limits=", &settings.limits},
                                      {"--toleration=", &settings.tolerations},
                                      {"--node-selector=", &settings.node_selector},
                                      {"--pull-secret=", &settings.pull_secrets},
                                      {"--pod-label=", &settings.labels},
                                      {"--pod-annotation=", &settings.annotations}}) {
    for (const std::string& entry : *entries) flags.push_back(flag + entry);
  }
  return flags;
}

void apply_pod_metadata(const PodSettings& settings, json::object& object) {
  json::object& metadata = object_in(object, "metadata");
  assign_all(metadata, "labels", settings.labels);
  assign_all(metadata, "annotations", settings.annotations);
}

void apply_pod_settings(const PodSettings& settings, json::object& pod) {
  apply_pod_metadata(settings, pod);
  json::object& spec = object_in(pod, "spec");
  for (const char* kind : {"initContainers", "containers"}) {
    if (!spec.contains(kind)) continue;
    for (json::value& container : list_in(spec, kind)) apply_resources(settings, container.as_object());
  }
  object_in(spec, "nodeSelector")["kubernetes.io/arch"] = kArchitecture;
  assign_all(spec, "nodeSelector", settings.node_selector);
  for (const std::string& entry : settings.tolerations)
    list_in(spec, "tolerations").push_back(toleration_of(entry));
  for (const std::string& name : settings.pull_secrets)
    list_in(spec, "imagePullSecrets").emplace_back(json::object_kind).as_object()["name"] = name;
}

Status try_object(Api& api, std::string_view kind, const std::string& manifest, std::string_view what) {
  const auto answer = api.ask({"POST", api.path(kind) + "?dryRun=All", manifest});
  if (answer.ok()) return {};
  const std::string& words = answer.error().message;
  if (words.find("cannot create resource") != std::string::npos) return {};
  if (answer.error().code != ErrorCode::kPermissionDenied &&
      answer.error().code != ErrorCode::kInvalidArgument)
    return answer.error();
  const bool full = words.find("exceeded quota") != std::string::npos;
  return Error{
      full ? ErrorCode::kResourceExhausted : ErrorCode::kInvalidArgument,
      fmt::format("namespace {} does not admit {}: {}", api.access().name_space, what, with_advice(words))};
}

Status try_pods_of(Api& api, std::string_view manifest, std::uint32_t count) {
  const json::value owner = read_json(manifest);
  const std::string name = text_at(owner, "/metadata/name");
  json::object pod = os::object_at(owner, "/spec/template");
  object_in(pod, "metadata")["name"] = name;
  // The run's own account does not exist yet, and a pod that names it would be refused for that.
  if (text_at(owner, "/spec/template/spec/serviceAccountName") == name)
    object_in(pod, "spec").erase("serviceAccountName");
  Status admitted = try_object(api, "pods", json::serialize(pod), "Ordeal's pod");
  if (!admitted.ok() || count <= 1) return admitted;
  return try_sum(api, "pods", multiplied(std::move(pod), count), fmt::format("{} of Ordeal's pods", count));
}

bool admits_only_second(Api& api, std::string_view first, std::string_view second) {
  const auto is_refused = [&](std::string_view manifest) {
    const Status admitted = try_pods_of(api, manifest);
    return !admitted.ok() && admitted.error().code == ErrorCode::kInvalidArgument;
  };
  return is_refused(first) && !is_refused(second);
}

Status try_claims_of(Api& api, std::string_view manifest, std::uint32_t count) {
  constexpr std::string_view kKind = "persistentvolumeclaims";
  const json::value set = read_json(manifest);
  json::object claim = os::object_at(set, "/spec/volumeClaimTemplates/0");
  if (claim.empty()) return {};
  object_in(claim, "metadata")["name"] = text_at(set, "/metadata/name");
  Status admitted = try_object(api, kKind, json::serialize(claim), "a node's volume");
  if (!admitted.ok() || count <= 1) return admitted;
  json::value& size = claim.at("spec").at("resources").at("requests").at("storage");
  size = fmt::format("{:.0f}", amount_of(text_at(size, "")).value_or(0) * count);
  return try_sum(api, kKind, claim, fmt::format("the volumes of {} nodes", count));
}

}  // namespace ordeal::env::k8s
