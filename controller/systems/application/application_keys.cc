// The keys of system.yaml that describe an application.

#include "controller/systems/external/system_reader.h"

#include "common/remote.h"
#include "common/user_text.h"
#include "controller/plan/yaml_tree.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace ordeal {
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

}  // namespace

void fill_in_defaults(Value& tree, const Value& defaults) {
  if (tree.as_map() == nullptr || defaults.as_map() == nullptr) return;
  for (const auto& [key, usual] : *defaults.as_map()) {
    const auto [member, is_new] = tree.as_map()->try_emplace(key, usual);
    if (!is_new && key != "faults") fill_in_defaults(member->second, usual);
  }
}

void add_application_defaults(Value& tree) {
  if (tree.find("entry") == nullptr) return;
  if (tree.find("client") == nullptr && tree.find("workloads") == nullptr && !has_load_commands(tree))
    fill_in_defaults(tree, read_yaml(kHttpDefaults, "").value().value);
  Value defaults = read_yaml(kApplicationDefaults, "").value().value;
  const Value* own = tree.find("faults");
  for (const char* change : kDefaultChanges) {
    if ((tree.find("chart") == nullptr && tree.find("manifests") == nullptr) ||
        (own != nullptr && own->find(change) != nullptr))
      continue;
    Value* kinds = &defaults;
    for (const char* key : {"plan", "faults", "random", "kinds"}) kinds = &kinds->as_map()->at(key);
    kinds->as_list()->emplace_back(change);
  }
  fill_in_defaults(tree, defaults);
}

bool are_application_defaults(const std::vector<std::string>& kinds) {
  const Value defaults = read_yaml(kApplicationDefaults, "").value().value;
  const Value* usual = defaults.find("plan")->find("faults")->find("random")->find("kinds");
  auto end = kinds.end();
  while (end != kinds.begin() && std::ranges::count(kDefaultChanges, *(end - 1)) > 0) --end;
  return *usual == Value(Value::List(kinds.begin(), end));
}

void SystemReader::read_source(ApplicationSource::Kind kind, const char* key, SystemDescription& system) {
  using Kind = ApplicationSource::Kind;
  const Value value = value_of(root_, key);
  if (value.is_nil()) return;
  if (system.source)
    return fail(key, "is a second description of the application. Keep one of compose, chart and manifests");
  ApplicationSource& source = system.source.emplace();
  source.kind = kind;
  const std::string path = std::string(key) + ".";
  if (value.as_map() == nullptr || kind == Kind::kManifests) {
    take_texts(value, key, source.paths);
  } else {
    OptionReader reader(value, key);
    texts(reader, "path", path + "path", source.paths);
    if (kind == Kind::kChart) texts(reader, "values", path + "values", source.values);
    if (kind == Kind::kCompose) texts(reader, "profiles", path + "profiles", source.profiles);
    pairs(reader, "set", path + "set", source.settings);
    adopt(reader.finish());
  }
  if (source.paths.empty() || (kind == Kind::kChart && source.paths.size() > 1))
    fail(key, kind == Kind::kChart ? "needs the path of one chart" : "needs a path");
}

void SystemReader::read_application(SystemDescription& system) {
  read_source(ApplicationSource::Kind::kCompose, "compose", system);
  read_source(ApplicationSource::Kind::kChart, "chart", system);
  read_source(ApplicationSource::Kind::kManifests, "manifests", system);
  texts(root_, "entry", "entry", system.entry);
  root_.integer("lossless_replicas", system.lossless_replicas);
  if (system.lossless_replicas == 0) fail("lossless_replicas", "must be at least 1");
  ApplicationSource unused;
  ApplicationSource& source = system.source ? *system.source : unused;
  for (const auto& [key, into] :
       {std::pair("jobs", &source.jobs), {"leave_out", &source.left_out}, {"allow", &source.allowed}}) {
    texts(root_, key, key, *into);
    if (!system.source && !into->empty()) fail(key, "applies only with compose, chart or manifests");
  }
  if (root_.has("other_entries"))
    texts(root_, "other_entries", "other_entries", source.other_entries.emplace());
  const Value stand_ins = value_of(root_, "stand_ins");
  if (stand_ins.as_map() == nullptr) {
    std::vector<std::string> names;
    take_texts(stand_ins, "stand_ins", names);
    for (const std::string& name : names) source.stand_ins[name];
  } else {
    for (const auto& [name, hosts] : *stand_ins.as_map())
      take_texts(hosts, "stand_ins." + name, source.stand_ins[name]);
  }
  if (!system.source && !source.stand_ins.empty())
    fail("stand_ins", "applies only with compose, chart or manifests");
  if (system.source && system.entry.empty())
    fail("entry", "is missing. List the components that take requests, as in `entry: [web]`");
}

void SystemReader::check_application(const SystemDescription& system) {
  if (!system.source) return;
  for (const char* key : {"node", "roles", "nodes", "lists"}) {
    if (root_.has(key))
      fail(key, "does not apply to an application, whose own files describe its nodes. Remove it");
  }
  for (const std::string& text : system.source->allowed) {
    const Result<Remote> remote = parse_remote(text);
    if (!remote.ok() || remote->kind == Remote::Kind::kService || remote->kind == Remote::Kind::kClients)
      fail("allow", fmt::format("has '{}'. Write a host or an address outside the copy, such as "
                                "api.example.com:443 or 10.0.0.0/24",
                                terminal_text(text)));
  }
  std::set<std::string> replaced;
  for (const auto& [name, hosts] : system.source->stand_ins) {
    const std::string path = "stand_ins." + name;
    if (std::ranges::count(system.entry, name) > 0) fail(path, "is an entry too. A stand-in takes no load");
    for (const std::string& host : hosts) {
      const Result<Remote> remote = parse_remote(host);
      if (!remote.ok() || remote->kind != Remote::Kind::kHost || remote->port != 0)
        fail(path, fmt::format("has '{}'. Write a host name without a port, such as api.example.com",
                               terminal_text(host)));
      if (!replaced.insert(host).second)
        fail(path, fmt::format("has {}, which has a stand-in already", terminal_text(host)));
    }
  }
  const auto changes_node = [](const FaultStep& step) {
    return step.action == FaultStep::Action::kWipe || !step.options.empty() || !step.processes.empty();
  };
  for (const auto& [name, fault] : system.faults) {
    if (std::ranges::any_of(fault.inject, changes_node) || std::ranges::any_of(fault.heal, changes_node))
      fail("faults." + name, "wipes a node or changes its command, which an application does not allow");
  }
}

}  // namespace ordeal
