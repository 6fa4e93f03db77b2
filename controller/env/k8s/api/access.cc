#include "controller/env/k8s/api/access.h"

#include "common/byte_text.h"
#include "common/quantity.h"
#include "common/yaml/document.h"
#include "controller/env/k8s/api/json.h"
#include "controller/env/k8s/api/proxy.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <map>
#include <sstream>
#include <tuple>

namespace ordeal::env::k8s {
namespace {

namespace fs = std::filesystem;

/// A cluster, user or context of a kubeconfig.
struct ConfigEntry {
  YamlNode fields;
  fs::path folder;  ///< of its file, where its relative paths begin

  [[nodiscard]] std::string text(const std::string& name) const {
    const YamlNode* field = fields.find(name);
    return field != nullptr ? field->text : std::string();
  }
  [[nodiscard]] bool flag(const std::string& name) const {
    const Result<bool> value = parse_boolean(text(name));
    return value.ok() && *value;
  }
  /// Its fields are null if there is no such member.
  [[nodiscard]] ConfigEntry part(const std::string& name) const {
    const YamlNode* field = fields.find(name);
    return {field != nullptr ? *field : YamlNode(), folder};
  }
  [[nodiscard]] std::vector<ConfigEntry> list(const std::string& name) const {
    std::vector<ConfigEntry> items;
    if (const YamlNode* field = fields.find(name)) {
      for (const YamlNode& item : field->items) items.push_back({item, folder});
    }
    return items;
  }
  [[nodiscard]] Result<std::string> pem(const std::string& name) const {
    if (const std::string data = text(name + "-data"); data == "DATA+OMITTED" || data == "REDACTED")
      return invalid_argument(fmt::format(
          "{}-data in the kubeconfig is {}. Export the kubeconfig with `kubectl config view --raw`", name,
          data));
    std::string encoded = text(name + "-data");
    std::erase_if(encoded,
                  [](char c) { return c == '\n' || c == '\r' || c == ' '; });  // `base64` wraps lines
    const auto bytes = decode_base64(encoded);
    if (!bytes) return invalid_argument(fmt::format("{}-data in the kubeconfig is not base64", name));
    if (!bytes->empty() || text(name).empty()) return std::string(*bytes);
    return read_bytes(folder / text(name));
  }
};
using ConfigEntries = std::map<std::string, ConfigEntry>;  ///< by "cluster NAME" and the like

json::value config_as_json(const YamlNode& node) {
  if (node.is_map()) {
    json::object members;
    for (const YamlNode& item : node.items) members[item.key] = config_as_json(item);
    return members;
  }
  if (node.is_list()) {
    json::array items;
    for (const YamlNode& item : node.items) items.push_back(config_as_json(item));
    return items;
  }
  if (node.is_null()) return nullptr;
  if (node.plain) {
    if (const Result<bool> flag = parse_boolean(node.text); flag.ok()) return *flag;
    if (json::value number = read_json(node.text); number.is_number()) return number;
  }
  return json::string(node.text);
}

/// What `provideClusterInfo` tells a plugin.
std::string cluster_info(const ConfigEntry& cluster, const Access& access) {
  json::object info{{"server", cluster.text("server")}};
  if (!access.server_name.empty()) info["tls-server-name"] = access.server_name;
  if (access.insecure) info["insecure-skip-tls-verify"] = true;
  if (!access.authority.empty()) info["certificate-authority-data"] = to_base64(access.authority);
  if (!access.proxy.empty()) info["proxy-url"] = access.proxy;
  if (cluster.flag("disable-compression")) info["disable-compression"] = true;
  info["config"] = nullptr;
  for (const ConfigEntry& entry : cluster.list("extensions")) {
    if (entry.text("name") == "client.authentication.k8s.io/exec")
      info["config"] = config_as_json(entry.part("extension").fields);
  }
  return json::serialize(info);
}

Status read_plugin(const ConfigEntry& exec, const ConfigEntry& cluster, Access& access) {
  ExecPlugin& plugin = access.plugin;
  const std::string command = exec.text("command");
  if (command.empty()) return invalid_argument("`exec` in the kubeconfig needs a `command`");
  plugin.command = {command.find('/') == std::string::npos ? command : (exec.folder / command).string()};
  for (const ConfigEntry& word : exec.list("args")) plugin.command.push_back(word.fields.text);
  for (const ConfigEntry& pair : exec.list("env"))
    plugin.environment.push_back(pair.text("name") + "=" + pair.text("value"));
  plugin.api_version = exec.text("apiVersion");
  plugin.install_hint = exec.text("installHint");
  if (exec.flag("provideClusterInfo")) plugin.cluster = cluster_info(cluster, access);
  const std::string mode = exec.text("interactiveMode");
  if (mode == "Never") {
    plugin.interactive = ExecPlugin::Interactive::kNever;
  } else if (mode == "Always") {
    plugin.interactive = ExecPlugin::Interactive::kAlways;
  } else if (!mode.empty() && mode != "IfAvailable") {
    return invalid_argument(fmt::format(
        "invalid interactiveMode '{}' in the kubeconfig. Use Never, IfAvailable or Always", printable(mode)));
  }
  return {};
}

/// As a URL. kubectl takes HOST:PORT to mean plain HTTP.
Result<std::string> server_of(const ConfigEntry& cluster) {
  std::string server = cluster.text("server");
  while (server.ends_with('/')) server.pop_back();
  if (server.starts_with("https://") || server.starts_with("http://")) return server;
  if (!server.empty() && !server.ends_with(':') && server.find_first_of("/ ") == std::string::npos)
    return "http://" + server;
  return invalid_argument(fmt::format("invalid server '{}' in the kubeconfig. Write it as https://HOST:PORT",
                                      printable(cluster.text("server"))));
}

Status read_credentials(const ConfigEntry& user, const ConfigEntry& cluster, Access& access) {
  for (const auto& [entry, name, into] : {std::tuple(&cluster, "certificate-authority", &access.authority),
                                          std::tuple(&user, "client-certificate", &access.certificate),
                                          std::tuple(&user, "client-key", &access.key)}) {
    auto pem = entry->pem(name);
    if (!pem.ok()) return pem.error();
    *into = *std::move(pem);
  }
  access.token = user.text("token");
  if (!user.text("tokenFile").empty()) access.token_file = user.folder / user.text("tokenFile");
  const ConfigEntry exec = user.part("exec");
  // kubectl runs the plugin only for a user who has no other credentials.
  if (!exec.fields.is_map() || !access.token.empty() || !access.token_file.empty() ||
      (!access.certificate.empty() && !access.key.empty()))
    return {};
  return read_plugin(exec, cluster, access);
}

Result<Access> access_of(const ConfigEntries& entries, const ConfigEntry& context) {
  const auto missing = [&](const std::string& kind) {
    return invalid_argument(
        fmt::format("the kubeconfig has no {} '{}', but its context refers to it", kind, context.text(kind)));
  };
  if (!entries.contains("cluster " + context.text("cluster"))) return missing("cluster");
  const ConfigEntry& cluster = entries.at("cluster " + context.text("cluster"));
  const auto found = entries.find("user " + context.text("user"));
  const ConfigEntry user = found == entries.end() ? ConfigEntry() : found->second;
  // To pass over one of these would mean acting as somebody else than kubectl does.
  for (const char* field : {"as", "auth-provider", "username"}) {
    if (user.fields.find(field) != nullptr)
      return invalid_argument(
          fmt::format("`{}` in the kubeconfig is not supported. Use a context with a certificate, a token or "
                      "an exec plugin",
                      field));
  }
  const auto server = server_of(cluster);
  if (!server.ok()) return server.error();
  Access access;
  access.cluster = context.text("cluster");
  access.user = context.text("user");
  access.server = *server;
  access.server_name = cluster.text("tls-server-name");
  access.proxy = cluster.text("proxy-url");
  access.insecure = cluster.flag("insecure-skip-tls-verify");
  if (!context.text("namespace").empty()) access.name_space = context.text("namespace");
  // Anybody on the way could read credentials that travel without TLS. kubectl sends none either.
  if (!access.server.starts_with("https://")) return access;
  if (found == entries.end() && !context.text("user").empty()) return missing("user");
  if (Status read = read_credentials(user, cluster, access); !read.ok()) return read.error();
  return access;
}

Result<Access> read_service_account() {
  const std::string folder = "/var/run/secrets/kubernetes.io/serviceaccount/";
  const std::string host = os::variable("KUBERNETES_SERVICE_HOST");
  const auto authority = read_bytes(folder + "ca.crt");
  if (!authority.ok()) return authority.error();
  Access access;
  access.server = fmt::format("https://{}:{}", host.find(':') == std::string::npos ? host : "[" + host + "]",
                              os::variable("KUBERNETES_SERVICE_PORT"));
  access.in_pod = true;
  access.authority = *authority;
  access.token_file = folder + "token";
  if (const auto own = read_bytes(folder + "namespace"); own.ok()) access.name_space = *own;
  return access;
}

}  // namespace

Result<Access> read_kubeconfig(const std::vector<std::string>& files, std::string context) {
  // The certificates of many clusters make it larger than a plan.
  static constexpr YamlLimits kLimits{.bytes = std::size_t{4} << 20};
  ConfigEntries entries;
  for (const std::string& file : files) {
    const auto refuse = [&](const std::string& why) {
      // Only its first line, because the next one quotes the file, which holds credentials.
      return invalid_argument(
          fmt::format("{} is not a valid kubeconfig: {}", file, why.substr(0, why.find('\n'))));
    };
    const auto text = os::read_file(file, kLimits.bytes, os::Pipes::kWait);
    if (!text.ok()) return invalid_argument(text.error().message);
    Result<YamlNode> loaded = load_yaml(*text, file, kLimits);
    if (!loaded.ok()) return refuse(loaded.error().message);
    if (!loaded->is_map() && !loaded->is_null()) return refuse("it must be a map");
    const ConfigEntry root{*std::move(loaded), fs::absolute(file).parent_path()};
    if (context.empty()) context = root.text("current-context");
    for (const std::string kind : {"cluster", "user", "context"}) {
      for (const ConfigEntry& entry : root.list(kind + "s")) {
        if (entry.fields.find("name") == nullptr)
          return refuse(fmt::format("the {} in line {} has no name", kind, entry.fields.line));
        entries.emplace(kind + " " + entry.text("name"), entry.part(kind));
      }
    }
  }
  const auto chosen = entries.find("context " + context);
  if (chosen != entries.end()) {
    Result<Access> access = access_of(entries, chosen->second);
    if (access.ok()) access->context = context;
    return access;
  }
  return invalid_argument(
      fmt::format("{} has no context '{}'. Set --context to a name from `kubectl config get-contexts`",
                  fmt::join(files, ":"), context));
}

Result<Access> find_access(const Settings& settings) {
  const std::string named = settings.kubeconfig.empty() ? os::variable("KUBECONFIG") : settings.kubeconfig;
  std::istringstream paths(named.empty() ? os::variable("HOME") + "/.kube/config" : named);
  std::vector<std::string> files;
  for (std::string path; std::getline(paths, path, ':');) {
    if (std::error_code error; fs::exists(path, error)) files.push_back(path);
  }
  // Who names a cluster that cannot be found must not get the one that this pod happens to be in.
  const bool chosen = !named.empty() || !settings.context.empty();
  if (files.empty() && (chosen || os::variable("KUBERNETES_SERVICE_HOST").empty()))
    return invalid_argument(fmt::format(
        "no kubeconfig was found at {}. Set KUBECONFIG or --kubeconfig to the file for your cluster",
        paths.str()));
  auto access = files.empty() ? read_service_account() : read_kubeconfig(files, settings.context);
  if (!access.ok()) return access;
  for (const std::string& file : files) access->files.push_back(fs::absolute(file));
  if (const auto proxy = choose_proxy(access->server, access->proxy, ProxyVariables::read()); !proxy.ok())
    return proxy.error();
  if (!settings.name_space.empty()) access->name_space = settings.name_space;
  if (Status good = check_name("--namespace", access->name_space); !good.ok()) return good.error();
  if (Status fresh = refresh_credentials(*access, Login::kReuse); !fresh.ok()) return fresh.error();
  return access;
}

Status refresh_credentials(Access& access, Login login) {
  if (!access.plugin.command.empty()) {
    const auto credentials = run_plugin(access.plugin, login);
    if (!credentials.ok()) return credentials.error();
    access.token = credentials->token;
    access.certificate = credentials->certificate;
    access.key = credentials->key;
    access.expires = credentials->expires;
    return {};
  }
  if (access.token_file.empty()) return {};
  const auto token = read_bytes(access.token_file);
  if (!token.ok()) return token.error();
  access.token = token->substr(0, token->find_first_of("\r\n"));
  return {};
}

Status check_name(std::string_view what, std::string_view name) {
  constexpr std::size_t kSizeMax = 63;
  if (!name.empty() && name.size() <= kSizeMax && name.front() != '-' && name.back() != '-' &&
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == std::string_view::npos)
    return {};
  return invalid_argument(fmt::format(
      "{}: '{}' is not a valid Kubernetes name. Use 1 to {} characters from a-z, 0-9 and inner dashes", what,
      printable(name), kSizeMax));
}

Result<std::string> read_bytes(const std::string& file) {
  auto bytes = os::read_file(file, os::kNoSizeLimit, os::Pipes::kWait);
  if (!bytes.ok()) return invalid_argument(bytes.error().message);
  return bytes;
}

}  // namespace ordeal::env::k8s
