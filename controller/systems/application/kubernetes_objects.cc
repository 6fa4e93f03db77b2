#include "controller/systems/application/kubernetes_objects.h"

#include "common/user_text.h"
#include "common/yaml/document.h"
#include "controller/systems/application/read_application.h"
#include "os/files.h"
#include "os/json.h"
#include "os/process.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <algorithm>
#include <array>
#include <cerrno>
#include <climits>
#include <cmath>
#include <cstdlib>
#include <filesystem>
#include <set>

namespace ordeal::env {
namespace {

namespace json = boost::json;
using Objects = std::vector<KubernetesObject>;

/// Kubernetes reads YAML 1.1, in which `yes` is true and 0644 is octal.
json::value typed_scalar(const YamlNode& node) {
  static constexpr auto kTrue = std::to_array<std::string_view>({"true", "yes", "on", "y"});
  static constexpr auto kFalse = std::to_array<std::string_view>({"false", "no", "off", "n"});
  const std::string word = ascii_lower(node.text);
  if (!node.plain || word.empty()) return json::value(node.text);
  if (std::ranges::count(kTrue, word) > 0) return json::value(true);
  if (std::ranges::count(kFalse, word) > 0) return json::value(false);
  char* end = nullptr;
  errno = 0;
  const std::string digits = word.starts_with("0o") ? "0" + word.substr(2) : word;
  const std::int64_t whole = std::strtoll(digits.c_str(), &end, 0);
  if (*end == '\0' && errno == 0) return json::value(whole);
  const double real = std::strtod(word.c_str(), &end);
  const bool is_real =
      *end == '\0' && errno == 0 && word.find_first_not_of("0123456789.e+-") == std::string::npos;
  // Helm prints a million as 1e+06, which Kubernetes takes for an integer.
  constexpr double kExactMax = 9e15;
  if (is_real && std::abs(real) < kExactMax && std::floor(real) == real)
    return json::value(static_cast<std::int64_t>(real));
  return is_real ? json::value(real) : json::value(node.text);
}

json::value json_of_yaml(const YamlNode& node) {
  if (node.is_scalar()) return typed_scalar(node);
  json::value value;
  if (node.is_list()) value.emplace_array();
  if (node.is_map()) value.emplace_object();
  for (const YamlNode& item : node.items) {
    if (node.is_list()) value.as_array().push_back(json_of_yaml(item));
    if (node.is_map() && !item.is_null()) value.as_object()[item.key] = json_of_yaml(item);
  }
  return value;
}

/// A template prints nothing for an empty value. The API server keeps such a key of a Secret or a ConfigMap.
json::value with_empty_keys(json::value object, const YamlNode& node) {
  if (node.at("kind").text != "Secret" && node.at("kind").text != "ConfigMap") return object;
  for (const char* part : {"data", "stringData", "binaryData"}) {
    for (const YamlNode& item : node.at(part).items) {
      if (node.at(part).is_map() && item.is_null()) object.at(part).as_object()[item.key] = "";
    }
  }
  return object;
}

Status add_document(std::string_view text, std::string origin, int lines_before, Objects& objects) {
  constexpr std::string_view kSource = "# Source: ";  // Helm begins each document with its template.
  if (const std::size_t at = text.find(kSource); at <= 1) {
    const std::string_view rest = text.substr(at + kSource.size());
    origin = fmt::format("{}, {}", terminal_text(rest.substr(0, rest.find('\n')), PATH_MAX), origin);
  }
  constexpr YamlLimits kLimits{.bytes = 8 << 20, .depth = 64, .is_foreign = true};
  const Result<YamlNode> root = load_yaml(std::string(lines_before, '\n').append(text), "", kLimits);
  // The loader's message begins with a colon and the line.
  if (!root.ok()) return invalid_argument(origin + root.error().message.substr(1));
  const bool is_list = root->at("kind").text.ends_with("List");
  for (const YamlNode& node : is_list ? root->at("items").items : std::vector{*root}) {
    if (!node.is_null()) objects.push_back({with_empty_keys(json_of_yaml(node), node), node, origin});
  }
  return {};
}

Result<Objects> objects_of_tool(const std::vector<std::string>& command, std::string_view remedy) {
  if (!os::find_program(command.front()))
    return Error{ErrorCode::kUnsupported,
                 fmt::format("{} is missing. Ordeal reads this application with `{} {}`. {}", command[0],
                             command[0], command[1], remedy)};
  const Result<std::string> text = run_tool({command, ""});
  if (!text.ok()) return text.error();
  return parse_kubernetes_objects(*text, fmt::format("as `{} {}` prints it, line ", command[0], command[1]));
}

/// Helm allows 53 characters of a DNS label.
std::string release_name(const std::string& system) {
  constexpr std::size_t kReleaseBytesMax = 40;
  std::string name = ascii_lower(system).substr(0, kReleaseBytesMax);
  std::ranges::replace_if(
      name, [](char c) { return (c < 'a' || c > 'z') && (c < '0' || c > '9'); }, '-');
  name.erase(0, name.find_first_not_of("-0123456789"));
  name.erase(name.find_last_not_of('-') + 1);
  return name.empty() ? "test" : name;
}

/// `helm template` always renders the revision 1. A dry run of `helm upgrade` counts on from the last
/// release, which Helm's memory driver takes from a file. `command`: that of `helm template`, for a cluster.
Result<Objects> objects_of_revision(std::vector<std::string> command, const Rendering& rendering) {
  command[1] = "upgrade";
  std::erase_if(command, [](const std::string& word) {
    return word == "--skip-tests" || word == "--is-upgrade" || word.starts_with("--kube-version=") ||
           word.starts_with("--api-versions=");
  });
  command.insert(command.end(), {"--output=json", "--disable-openapi-validation"});
  const std::string last = fmt::format(
      R"([{{name: "{}", namespace: "{}", version: {}, info: {{status: deployed}}, chart: {{metadata: {{name: last}}}}}}])",
      command[2], rendering.name_space, rendering.revision - 1);
  const Result<std::string> text =
      run_tool({command, "", {"HELM_DRIVER=memory", "HELM_MEMORY_DRIVER_DATA=/dev/stdin"}}, last);
  if (!text.ok()) return text.error();
  const json::value release = os::read_json(*text);
  std::string all = os::text_at(release, "/manifest");
  for (const json::value& hook : os::list_at(release, "/hooks"))
    all += fmt::format("\n---\n# Source: {}\n{}", os::text_at(hook, "/path"), os::text_at(hook, "/manifest"));
  return parse_kubernetes_objects(all, "as `helm upgrade` prints it, line ");
}

Result<Objects> objects_of_chart(const ApplicationSource& source, const std::string& name,
                                 const Rendering& rendering) {
  std::vector<std::string> command = {"helm",
                                      "template",
                                      release_name(name),
                                      source.paths.front(),
                                      "--skip-tests",
                                      "--namespace=" + rendering.name_space};
  if (!rendering.version.empty()) command.push_back("--kube-version=" + rendering.version);
  for (const std::string& api : rendering.apis) command.push_back("--api-versions=" + api);
  if (rendering.next) command.emplace_back("--is-upgrade");
  if (rendering.cluster) {
    command.emplace_back("--dry-run=server");
    command.insert(command.end(), rendering.cluster->begin(), rendering.cluster->end());
  }
  for (const std::string& file : source.values) command.push_back("--values=" + file);
  for (const auto& [key, value] : source.settings) {
    // To Helm, a comma begins the next value.
    std::string escaped;
    for (const char c : value) escaped += c == ',' || c == '\\' ? std::string{'\\', c} : std::string{c};
    command.push_back(fmt::format("--set={}={}", key, escaped));
  }
  if (rendering.cluster && rendering.revision > 1) return objects_of_revision(std::move(command), rendering);
  constexpr std::string_view kRemedy = "Install Helm 3 or later, such as conda-forge's kubernetes-helm";
  Result<Objects> objects = objects_of_tool(command, kRemedy);
  // Many charts refuse an upgrade if they cannot look up the passwords that they generated.
  if (objects.ok() || rendering.cluster || std::erase(command, "--is-upgrade") == 0) return objects;
  return objects_of_tool(command, kRemedy);
}

Result<Objects> objects_of_path(const std::filesystem::path& path) {
  std::error_code error;
  if (!std::filesystem::is_directory(path, error)) {
    const Result<std::string> text = os::read_file(path);
    if (!text.ok()) return invalid_argument(text.error().message);
    return parse_kubernetes_objects(to_utf8(*text).value_or(*text),
                                    terminal_text(path.string(), PATH_MAX) + ":");
  }
  for (const char* name : {"kustomization.yaml", "kustomization.yml", "Kustomization"}) {
    if (std::filesystem::exists(path / name, error))
      return objects_of_tool({"kubectl", "kustomize", path}, "Install it, or name the rendered manifests");
  }
  // As `kubectl apply -f FOLDER` does.
  const std::set<std::filesystem::path> endings = {".yaml", ".yml", ".json"};
  Objects all;
  for (const std::filesystem::path& file : os::list_folder(path)) {
    if (!endings.contains(file.extension()) || !std::filesystem::is_regular_file(file, error)) continue;
    Result<Objects> objects = objects_of_path(file);
    if (!objects.ok()) return objects;
    std::ranges::move(*objects, std::back_inserter(all));
  }
  return all;
}

}  // namespace

std::string KubernetesObject::place_of(std::string_view path) const {
  return origin + std::to_string(std::max(find_in_yaml(yaml, path).line, yaml.line));
}

Result<Objects> parse_kubernetes_objects(std::string_view text, const std::string& origin) {
  Objects objects;
  int lines_before = 0;
  while (!text.empty()) {
    std::size_t end = text.find("\n---");
    while (end != std::string_view::npos && end + 4 < text.size() && std::isspace(text[end + 4]) == 0)
      end = text.find("\n---", end + 1);
    std::string_view document = text.substr(0, end);
    if (document.starts_with("---")) document.remove_prefix(3);
    // A block scalar keeps its last line end.
    if (Status added = add_document(std::string(document) + "\n", origin, lines_before, objects); !added.ok())
      return added.error();
    lines_before += static_cast<int>(std::ranges::count(document, '\n')) + 1;
    text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
  }
  return objects;
}

Result<Application> read_kubernetes_application(const ApplicationSource& source, const std::string& name,
                                                const Rendering& rendering) {
  const bool is_chart = source.kind == ApplicationSource::Kind::kChart;
  Objects all;
  for (const std::string& path : source.paths) {
    Result<Objects> objects = is_chart ? objects_of_chart(source, name, rendering) : objects_of_path(path);
    if (!objects.ok()) return objects.error();
    std::ranges::move(*objects, std::back_inserter(all));
  }
  Result<Application> application = application_of_objects(all, source, rendering);
  if (!application.ok()) return application;
  // Each may hold a Secret's values.
  application->secret_files = is_chart ? source.values : source.paths;
  application->has_role = std::ranges::any_of(all, [](const KubernetesObject& object) {
    return os::text_at(object.body, "/kind").ends_with("Role");
  });
  if (!is_chart) return application;
  const Result<std::string> version = run_tool({{"helm", "version", "--short"}, ""});
  if (!version.ok()) return version.error();
  application->applies_on_server = !version->starts_with("v3.");
  return application;
}

}  // namespace ordeal::env
