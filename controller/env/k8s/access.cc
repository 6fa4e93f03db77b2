#include "controller/env/k8s/access.h"

#include "common/byte_text.h"
#include "common/quantity.h"
#include "common/yaml/document.h"
#include "controller/env/k8s/json.h"
#include "os/fd.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <sys/mman.h>

#include <cstdlib>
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
    const auto bytes = decode_base64(text(name + "-data"));
    if (!bytes) return invalid_argument(fmt::format("{}-data in the kubeconfig is not base64", name));
    if (!bytes->empty() || text(name).empty()) return std::string(*bytes);
    return read_bytes(folder / text(name));
  }
};
using ConfigEntries = std::map<std::string, ConfigEntry>;  ///< by "cluster NAME" and the like

std::string variable(const char* name) {
  const char* value = std::getenv(name);  // NOLINT(concurrency-mt-unsafe): nobody sets it
  return value == nullptr ? "" : value;
}

void read_plugin(const ConfigEntry& user, Access& access) {
  const ConfigEntry exec = user.part("exec");
  if (!exec.fields.is_map()) return;
  const std::string command = exec.text("command");
  access.plugin = {command.find('/') == std::string::npos ? command : (user.folder / command).string()};
  for (const ConfigEntry& word : exec.list("args")) access.plugin.push_back(word.fields.text);
  for (const ConfigEntry& pair : exec.list("env"))
    access.plugin_environment.push_back(pair.text("name") + "=" + pair.text("value"));
  access.plugin_environment.push_back(fmt::format(
      R"(KUBERNETES_EXEC_INFO={{"apiVersion":{},"kind":"ExecCredential","spec":{{"interactive":false}}}})",
      json::serialize(json::value(exec.text("apiVersion")))));
}

Result<Access> access_of(const ConfigEntries& entries, const ConfigEntry& context) {
  for (const std::string kind : {"cluster", "user"}) {
    if (!entries.contains(kind + " " + context.text(kind)))
      return invalid_argument(fmt::format("the kubeconfig has no {} '{}', but its context refers to it", kind,
                                          context.text(kind)));
  }
  const ConfigEntry& cluster = entries.at("cluster " + context.text("cluster"));
  const ConfigEntry& user = entries.at("user " + context.text("user"));
  // To pass over one of these would mean acting as somebody else than kubectl does.
  for (const char* field : {"as", "auth-provider", "username"}) {
    if (user.fields.find(field) != nullptr)
      return invalid_argument(
          fmt::format("`{}` in the kubeconfig is not supported. Use a context with a certificate, a token or "
                      "an exec plugin",
                      field));
  }
  Access access;
  access.cluster = context.text("cluster");
  access.server = cluster.text("server");
  while (access.server.ends_with('/')) access.server.pop_back();
  if (!access.server.starts_with("https://") && !access.server.starts_with("http://"))
    return invalid_argument(
        fmt::format("invalid server '{}' in the kubeconfig. Write it as https://HOST:PORT", access.server));
  access.server_name = cluster.text("tls-server-name");
  access.proxy = cluster.text("proxy-url");
  const Result<bool> insecure = parse_boolean(cluster.text("insecure-skip-tls-verify"));
  access.insecure = insecure.ok() && *insecure;
  if (!context.text("namespace").empty()) access.name_space = context.text("namespace");
  for (const auto& [entry, name, into] : {std::tuple(&cluster, "certificate-authority", &access.authority),
                                          std::tuple(&user, "client-certificate", &access.certificate),
                                          std::tuple(&user, "client-key", &access.key)}) {
    auto pem = entry->pem(name);
    if (!pem.ok()) return pem.error();
    *into = *std::move(pem);
  }
  access.token = user.text("token");
  if (!user.text("tokenFile").empty()) access.token_file = user.folder / user.text("tokenFile");
  read_plugin(user, access);
  return access;
}

Result<Access> read_service_account() {
  const std::string folder = "/var/run/secrets/kubernetes.io/serviceaccount/";
  const std::string host = variable("KUBERNETES_SERVICE_HOST");
  const auto authority = read_bytes(folder + "ca.crt");
  if (!authority.ok()) return authority.error();
  Access access;
  access.server = fmt::format("https://{}:{}", host.find(':') == std::string::npos ? host : "[" + host + "]",
                              variable("KUBERNETES_SERVICE_PORT"));
  access.in_pod = true;
  access.authority = *authority;
  access.token_file = folder + "token";
  if (const auto own = read_bytes(folder + "namespace"); own.ok()) access.name_space = *own;
  return access;
}

Status run_plugin(Access& access) {
  const os::Fd output(::memfd_create("credentials", MFD_CLOEXEC));
  const os::Fd errors(::memfd_create("errors", MFD_CLOEXEC));
  const auto path = [](const os::Fd& file) { return fmt::format("/proc/self/fd/{}", file.get()); };
  auto process = os::Process::start({.name = "the kubeconfig's credential plugin",
                                     .command = access.plugin,
                                     .environment = access.plugin_environment,
                                     .log = path(errors),
                                     .output = output.get()});
  if (!process.ok()) return process.error();
  process->wait(seconds(60));
  const auto said = read_bytes(path(output));
  if (!said.ok()) return said.error();
  const json::value credential = read_json(*said);
  access.token = text_at(credential, "/status/token");
  if (const std::string key = text_at(credential, "/status/clientKeyData"); !key.empty()) {
    access.key = key;
    access.certificate = text_at(credential, "/status/clientCertificateData");
  } else if (access.token.empty()) {
    return Error{ErrorCode::kPermissionDenied,
                 fmt::format("{} returned no credentials. Log in, and check that `kubectl get pods` works. "
                             "The plugin printed:\n{}",
                             access.plugin[0], os::tail(path(errors)))};
  }
  return {};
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
  const std::string named = settings.kubeconfig.empty() ? variable("KUBECONFIG") : settings.kubeconfig;
  std::istringstream paths(named.empty() ? variable("HOME") + "/.kube/config" : named);
  std::vector<std::string> files;
  for (std::string path; std::getline(paths, path, ':');) {
    if (std::error_code error; fs::exists(path, error)) files.push_back(path);
  }
  // Who names a cluster that cannot be found must not get the one that this pod happens to be in.
  const bool chosen = !named.empty() || !settings.context.empty();
  if (files.empty() && (chosen || variable("KUBERNETES_SERVICE_HOST").empty()))
    return invalid_argument(fmt::format(
        "no kubeconfig was found at {}. Set KUBECONFIG or --kubeconfig to the file for your cluster",
        paths.str()));
  auto access = files.empty() ? read_service_account() : read_kubeconfig(files, settings.context);
  if (!access.ok()) return access;
  if (!settings.name_space.empty()) access->name_space = settings.name_space;
  if (Status good = check_name("--namespace", access->name_space); !good.ok()) return good.error();
  if (Status fresh = refresh_credentials(*access); !fresh.ok()) return fresh.error();
  return access;
}

Status refresh_credentials(Access& access) {
  if (!access.plugin.empty()) return run_plugin(access);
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
