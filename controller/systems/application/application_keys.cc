// The keys of system.yaml that describe an application.

#include "controller/systems/external/system_reader.h"

#include "common/remote.h"
#include "common/user_text.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace ordeal {
namespace system_yaml {

using namespace yaml;

namespace {

// The time is only a bound: the load ends when each component and connection has met each of its faults.
constexpr std::string_view kApplicationDefaults = R"yaml(
plan:
  time_limit: 15m
  load: {concurrency: 6, rate: 40}
  client: {operation_timeout: 2s}
  faults:
    random: {kinds: [partition, packets, kill, pause, shutdown, request], dependencies: true, targets: [one],
             gap: [1500ms, 2500ms], duration: [2s, 3s]}
  expect: {recovery: 30s}
)yaml";

/// For a copy of a chart or of manifests, after those kinds.
constexpr std::array kDefaultChanges = {"rollout", "evict"};

constexpr std::string_view kHttpDefaults = R"yaml(
independent_nodes: true
options: {path: /, port: 8080, status: 200-299, text: "", timeout: 2s, hostname: "", https: "no", verify: "no",
          wait: 50s, availability: if-replicated, success: 95%, outage: 3s, recovery: 60s,
          header: {secret: true, optional: true, env: ORDEAL_HTTP_HEADER}}
client: [ordeal, http-system, client, "path={{path}}", "port={{port}}", "status={{status}}", "text={{text}}",
         "hostname={{hostname}}", "https={{https}}", "verify={{verify}}", "wait={{wait}}"]
workloads:
  requests:
    generate: [ordeal, http-system, generate]
    check: [ordeal, http-system, check, "path={{path}}", "availability={{availability}}", "success={{success}}",
            "outage={{outage}}"]
plan:
  client: {operation_timeout: "{{timeout}}"}
  expect: {recovery: "{{recovery}}", every_node: true}
)yaml";

constexpr const char* kNeedsSource = " applies only with compose, chart or manifests";

void read_source(const YamlNode& node, const std::string& path, SystemDescription& system) {
  using Kind = ApplicationSource::Kind;
  if (node.is_null()) return;
  if (system.source)
    fail(node,
         path + " is a second description of the application. Keep one of compose, chart and manifests");
  ApplicationSource& source = system.source.emplace();
  source.kind = path == "compose" ? Kind::kCompose : path == "chart" ? Kind::kChart : Kind::kManifests;
  const bool is_chart = source.kind == Kind::kChart;
  if (!node.is_map() || source.kind == Kind::kManifests) {
    source.paths = read_texts(node, path);
  } else {
    read_map(node, path,
             {texts_field("path", source.paths),
              is_chart ? texts_field("values", source.values) : texts_field("profiles", source.profiles),
              map_field("set", source.settings, read_text)});
  }
  if (source.paths.empty() || (is_chart && source.paths.size() > 1))
    fail(node, path + (is_chart ? " needs the path of one chart" : " needs a path"));
}

Field source_field(std::string_view name, std::vector<std::string> ApplicationSource::*member,
                   SystemDescription& system) {
  return {name, [member, &system](const YamlNode& node, const std::string& path) {
            std::vector<std::string> words = read_words(node, path);
            if (!system.source && !words.empty()) fail(node, path + kNeedsSource);
            if (system.source) (*system.source).*member = std::move(words);
          }};
}

void read_entry_confirmed(const YamlNode& node, const std::string& path, SystemDescription& system) {
  if (!system.source) fail(node, path + kNeedsSource);
  system.source->is_entry_confirmed = read_boolean(node, path);
}

/// A list of components, or a map of them to host names.
void read_stand_ins(const YamlNode& node, const std::string& path, SystemDescription& system) {
  std::map<std::string, std::vector<std::string>> stand_ins;
  if (node.is_map()) {
    map_field("", stand_ins, read_words).second(node, path);
  } else {
    for (const std::string& name : read_words(node, path)) stand_ins[name];
  }
  if (!system.source && !stand_ins.empty()) fail(node, path + kNeedsSource);
  if (system.source) system.source->stand_ins = std::move(stand_ins);
}

void check_stand_ins(const YamlNode& root, const SystemDescription& system) {
  std::set<std::string> replaced;
  for (const auto& [name, hosts] : system.source->stand_ins) {
    const std::string path = "stand_ins." + name;
    if (std::ranges::count(system.entry, name) > 0)
      fail_at(root, path, path + " is an entry too. A stand-in takes no load");
    for (const std::string& host : hosts) {
      const Result<Remote> remote = parse_remote(host);
      if (!remote.ok() || remote->kind != Remote::Kind::kHost || remote->port != 0)
        fail_at(root, path,
                fmt::format("{} has '{}'. Write a host name without a port, such as api.example.com", path,
                            terminal_text(host)));
      if (!replaced.insert(host).second)
        fail_at(root, path,
                fmt::format("{} has {}, which has a stand-in already", path, terminal_text(host)));
    }
  }
}

}  // namespace

void add_application_defaults(YamlNode& root) {
  if (root.find("entry") == nullptr) return;
  if (root.find("client") == nullptr && root.find("workloads") == nullptr && !has_load(root.at("commands")))
    fill_in_defaults(root, load_yaml(kHttpDefaults, "").value());
  YamlNode defaults = load_yaml(kApplicationDefaults, "").value();
  YamlNode* kinds = &defaults;
  for (const char* key : {"plan", "faults", "random", "kinds"})
    kinds = &*std::ranges::find(kinds->items, key, &YamlNode::key);
  const bool on_kubernetes = root.find("chart") != nullptr || root.find("manifests") != nullptr;
  for (const char* change : kDefaultChanges) {
    if (on_kubernetes && root.at("faults").find(change) == nullptr)
      kinds->items.push_back({.kind = YamlNode::Kind::kScalar, .text = change});
  }
  fill_in_defaults(root, defaults);
}

std::vector<Field> application_fields(SystemDescription& system) {
  return {part_field("compose", system, read_source),
          part_field("chart", system, read_source),
          part_field("manifests", system, read_source),
          texts_field("entry", system.entry),
          integer_field("lossless_replicas", system.lossless_replicas),
          source_field("jobs", &ApplicationSource::jobs, system),
          source_field("leave_out", &ApplicationSource::left_out, system),
          source_field("allow", &ApplicationSource::allowed, system),
          source_field("other_entries", &ApplicationSource::other_entries, system),
          part_field("entry_confirmed", system, read_entry_confirmed),
          part_field("stand_ins", system, read_stand_ins)};
}

void check_application(const YamlNode& root, const SystemDescription& system) {
  if (system.lossless_replicas == 0)
    fail_at(root, "lossless_replicas", "lossless_replicas must be at least 1");
  if (!system.source) return;
  if (system.entry.empty())
    fail_at(root, "entry", "entry is missing. List the components that take requests, as in `entry: [web]`");
  for (const std::string key : {"node", "roles", "nodes", "lists"}) {
    if (root.find(key) != nullptr)
      fail_at(root, key,
              key + " does not apply to an application, whose own files describe its nodes. Remove it");
  }
  for (const std::string& text : system.source->allowed) {
    const Result<Remote> remote = parse_remote(text);
    if (!remote.ok() || remote->kind == Remote::Kind::kService || remote->kind == Remote::Kind::kClients)
      fail_at(root, "allow",
              fmt::format("allow has '{}'. Write a host or an address outside the copy, such as "
                          "api.example.com:443 or 10.0.0.0/24",
                          terminal_text(text)));
  }
  check_stand_ins(root, system);
  const auto changes_node = [](const FaultStep& step) {
    return step.action == FaultStep::Action::kWipe || !step.options.empty() || !step.processes.empty();
  };
  for (const auto& [name, fault] : system.faults) {
    if (std::ranges::any_of(fault.inject, changes_node) || std::ranges::any_of(fault.heal, changes_node))
      fail(root.at("faults").at(name),
           "faults." + name + " wipes a node or changes its command, which an application does not allow");
  }
}

}  // namespace system_yaml

bool are_application_defaults(const std::vector<std::string>& kinds) {
  const YamlNode defaults = load_yaml(system_yaml::kApplicationDefaults, "").value();
  auto end = kinds.end();
  while (end != kinds.begin() && std::ranges::count(system_yaml::kDefaultChanges, *(end - 1)) > 0) --end;
  return yaml_value(defaults.at("plan").at("faults").at("random").at("kinds")) ==
         Value(Value::List(kinds.begin(), end));
}

}  // namespace ordeal
