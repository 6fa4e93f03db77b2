#include "controller/env/application/application.h"

#include "checkers/formats/json_text.h"
#include "common/json_fields.h"
#include "controller/env/beside.h"
#include "controller/env/faults/runtime.h"
#include "os/json.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

namespace ordeal::env {

std::vector<Replica> Application::replicas() const {
  std::vector<Replica> all;
  for (const Component& component : components) {
    for (std::uint32_t i = 0; !component.is_job && i < component.replicas; ++i)
      all.push_back({component.name, replica_name(component.name, i + component.first_ordinal.value_or(1)),
                     component.grace, replica_name(component.name, i + 1)});
  }
  return all;
}

static void json_fields(JsonFields& json, Component& component) {
  json.field("name", component.name);
  json.field("replicas", component.replicas);
  json.field("is_job", component.is_job);
  if (const auto restart = json.converted("restart", static_cast<std::uint8_t>(component.restart)))
    component.restart = static_cast<RestartPolicy>(*restart);
  json.field("grace", component.grace);
  json.field("image", component.image);
  json.field("spec", component.spec);
  json.field_if_set("first_ordinal", component.first_ordinal);
}

static void json_fields(JsonFields& json, Entry& entry) {
  json.field("component", entry.component);
  if (const auto port = json.converted("port", std::uint32_t{entry.port}))
    entry.port = static_cast<std::uint16_t>(*port);
  json.field("path", entry.path);
  json.field("uses_tls", entry.uses_tls);
}

static void json_fields(JsonFields& json, Application& application) {
  json.field("environment", application.environment);
  json.field("components", application.components);
  json.field("shared", application.shared);
  json.field("allowed", application.allowed);
  json.field("entries", application.entries);
  json.field("is_entry_confirmed", application.is_entry_confirmed);
  json.field("notes", application.notes);
  json.field("lent_namespace", application.lent_namespace);
  json.field("applies_on_server", application.applies_on_server);
  json.field_if_set("upgrades", application.upgrades);
}

std::string print_application(const Application& application) {
  return print_json(JsonFields::write(application));
}

Result<Application> parse_application(std::string_view text) {
  const Result<Value> value = parse_json(text);
  if (!value.ok() || value->as_map() == nullptr)
    return invalid_argument(
        fmt::format("{} names a file that is no application. Unset it", kApplicationVariable));
  return JsonFields::read<Application>(*value->as_map());
}

std::vector<std::string> supervisor_prefix(const Supervised& how) {
  std::vector<std::string> words = {how.programs + "/ordeal-supervisor", "--container", how.site.pid_file,
                                    fmt::format("stop={}", how.stop_signal)};
  if (how.restart != RestartPolicy::kNever)
    words.emplace_back(how.restart == RestartPolicy::kAlways ? "restart=always" : "restart=on-failure");
  if (how.options != nullptr) {
    for (const std::string& variable : file_call_environment(*how.options))
      words.push_back("calls" + variable.substr(variable.find('=')));
  }
  if (how.options != nullptr && how.options->preloads) {
    for (const std::string& variable : shim_environment(how.programs + "/libordeal_shim.so", how.site))
      words.push_back("env=" + variable);
  }
  words.emplace_back("--");
  return words;
}

std::vector<std::string> confinement_flags(const std::vector<std::string>& allowed) {
  std::vector<std::string> flags = {"--confine"};
  for (const std::string& remote : allowed) flags.insert(flags.end(), {"--allow", remote});
  return flags;
}

bool is_data_path(const std::string& path) {
  static constexpr auto kOwnFolders = std::to_array<std::string_view>(
      {"/bin/", "/dev/shm/", "/etc/", "/lib/", "/lib64/", "/opt/ordeal/", "/ordeal/", "/run/", "/sbin/",
       "/tmp/", "/usr/bin/", "/usr/lib/", "/usr/sbin/", "/var/run/"});
  const std::string folder = (std::filesystem::path(path) / "").lexically_normal();
  return folder.starts_with('/') &&
         std::ranges::none_of(kOwnFolders, [&](std::string_view own) { return own.starts_with(folder); });
}

static Dependencies find_dependencies(const Cluster& cluster, const std::vector<HttpAnswer>& answers) {
  std::map<std::string, std::string> role_at;
  std::map<NodeId, std::string> role_of;
  for (const auto& [role, nodes] : cluster.roles()) {
    for (const std::string& address : cluster.service_addresses(role)) role_at[address] = role;
    for (const NodeId node : nodes) role_of[node] = role;
  }
  for (const Endpoint& endpoint : cluster.endpoints()) {
    for (const std::string& address : endpoint.addresses()) role_at[address] = role_of[endpoint.node];
  }
  Dependencies found;
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const boost::json::value root = os::read_json(answers[i].body);
    const Endpoint& self = cluster.endpoints()[i];
    const auto add = [&](const char* list, bool calls) {
      for (const boost::json::value& entry : os::list_at(root, list)) {
        const auto other = role_at.find(os::text_at(entry, ""));
        if (other == role_at.end() || std::ranges::count(self.addresses(), other->first) > 0) continue;
        const std::string& own = role_of[self.node];
        found.emplace(calls ? own : other->second, calls ? other->second : own);
      }
    };
    add("/callees", true);
    add("/callers", false);
    for (const boost::json::value& entry : os::list_at(root, "/http")) {
      const std::string server = os::text_at(entry, "");
      const std::size_t colon = std::min(server.find(':'), server.size());
      if (const auto other = role_at.find(server.substr(0, colon)); other != role_at.end())
        found.emplace(role_of[self.node], other->second + server.substr(colon));
    }
  }
  return found;
}

Dependencies connections_now(const Cluster& cluster) {
  std::vector<HttpRequest> requests = to_each_agent(cluster, "GET", "/connections");
  for (HttpRequest& each : requests) each.timeout = seconds(2);
  return find_dependencies(cluster, fetch_now(std::move(requests)));
}

Async<Checkup> check_up(Cluster& cluster, Transport& transport, CheckupRequest request) {
  Checkup checkup;
  const std::vector<NodeId> finished = cluster.take_finished();
  for (const auto& [role, nodes] : cluster.roles()) {
    if (std::ranges::find_first_of(nodes, finished) == nodes.end()) checkup.running.emplace(role, nodes);
  }
  if (request.connections && (cluster.runtime() == nullptr || cluster.runtime()->has_agents())) {
    std::vector<HttpRequest> requests = to_each_agent(cluster, "GET", "/connections");
    for (HttpRequest& each : requests) each.timeout = seconds(2);
    const std::vector<HttpAnswer> answers = co_await fetch(transport, std::move(requests));
    checkup.connections = find_dependencies(cluster, answers);
  }
  if (request.health) co_await cluster.check_health(transport, checkup);
  checkup.restarts = cluster.restarts();
  co_return checkup;
}

}  // namespace ordeal::env
