// The keys of a plan (docs/formats/plan.md).

#include "common/quantity.h"
#include "common/user_text.h"
#include "common/yaml/fields.h"
#include "controller/plan/components.h"
#include "controller/plan/expectations.h"
#include "controller/plan/limit_rules.h"
#include "controller/plan/maelstrom_rules.h"
#include "controller/plan/model_rules.h"
#include "controller/plan/plan.h"
#include "controller/plan/plan_rules.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "nemesis/faults/catalog.h"
#include "node/protocols/catalog.h"
#include "workloads/catalog.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <utility>

namespace ordeal::plan_yaml {
namespace {

using namespace yaml;

/// A bare number counts MiB.
std::uint64_t read_mebibytes(const YamlNode& node, const std::string& path) {
  constexpr std::uint64_t kMebibyte = 1 << 20;
  if (parse_whole_number(read_text(node, path)).ok()) return read_integer(node, path, UINT32_MAX);
  const std::uint64_t bytes = read_size(node, path);
  if (bytes % kMebibyte != 0) fail(node, fmt::format("{} must be whole MiB, such as 64MiB", path));
  return bytes / kMebibyte;
}

/// A magnitude of a fault. Whether this fault takes it is checked later.
Field figure_field(const Figure& figure, Figures& into) {
  return {figure.key, [&into, key = figure.key, is_duration = figure.is_duration](const YamlNode& node,
                                                                                  const std::string& path) {
            const auto number = [&]() -> std::uint64_t {
              if (key == kShareKey)
                return read_text(node, path).ends_with('%') ? read_share(node, path, 1000)
                                                            : std::uint64_t{10} * read_share(node, path, 100);
              if (key == "rate" || key == "bytes") return read_size(node, path);
              return key == "headroom" ? read_mebibytes(node, path) : read_integer(node, path, UINT32_MAX);
            };
            into[std::string(key)] =
                is_duration ? read_duration(node, path).ns() : static_cast<std::int64_t>(number());
          }};
}

void read_maelstrom(const YamlNode& node, const std::string& path, Plan& plan) {
  read_map(node, path, maelstrom_fields(plan));
}

/// The workload reads what is said of it.
void read_workload(const YamlNode& node, const std::string& path, WorkloadPlan& workload) {
  if (node.is_null()) return;
  const YamlNode* name = node.is_scalar() ? &node : node.find("name");
  if (name != nullptr) workload.name = read_text(*name, path + ".name");
  if (const WorkloadKind* kind = find_workload(workload.name)) {
    kind->read(node.is_scalar() ? YamlNode() : node, path, workload);
  } else if (name != nullptr &&
             node.items.size() > 1) {  // A bare name may be that of the system's own workload.
    const std::vector<std::string_view> names = workload_names();
    fail(*name, fmt::format("{}.name is '{}'; allowed: {}{}", path, terminal_text(workload.name),
                            fmt::join(names, ", "), did_you_mean(workload.name, names)));
  }
}

void read_load(const YamlNode& node, const std::string& path, LoadPlan& load) {
  read_map(node, path,
           {choice_field("mode", load.open, "open", "closed"), integer_field("concurrency", load.concurrency),
            integer_field("rate", load.rate)});
}

void read_backoff(const YamlNode& node, const std::string& path, BackoffPolicy& backoff) {
  read_map(node, path,
           {duration_field("first", backoff.first), duration_field("most", backoff.most),
            enum_field("jitter", backoff.jitter, kJitterNames)});
}

void read_breaker(const YamlNode& node, const std::string& path, BreakerPolicy& breaker) {
  read_map(node, path,
           {choice_field("per", breaker.per_node, "node", "all"), integer_field("failures", breaker.failures),
            integer_field("of", breaker.of), duration_field("open", breaker.open),
            boolean_field("reroute", breaker.reroute)});
}

void read_view(const YamlNode& node, const std::string& path, BalancerView& view) {
  read_map(node, path, {integer_field("groups", view.groups), duration_field("age", view.age)});
}

void read_balance(const YamlNode& node, const std::string& path, Balance& into) {
  into = static_cast<Balance>(read_choice(node, path, {kBalanceNames.begin(), kBalanceNames.end()}));
}

/// The sign is required, because a bare number could be taken for a count of retries.
void read_budget(const YamlNode& node, const std::string& path, std::uint32_t& into) {
  if (!read_text(node, path).ends_with('%'))
    fail(node,
         fmt::format("{} must be a whole percentage such as 10%, not '{}'", path, terminal_text(node.text)));
  into = read_share(node, path, 100);
}

void read_node_names(const YamlNode& node, const std::string& path, std::vector<NodeId>& into) {
  Result<std::vector<NodeId>> nodes = parse_node_list(read_target(node, path));
  if (!nodes.ok()) fail(node, fmt::format("{} must be node names such as \"n1,n2\"", path));
  into = *std::move(nodes);
}

void read_client(const YamlNode& node, const std::string& path, ClientPlan& client) {
  ClientPolicy& policy = client.policy;
  read_map(node, path,
           {duration_field("operation_timeout", client.operation_timeout),
            duration_field("attempt_timeout", client.attempt_timeout), boolean_field("retry", client.retry),
            boolean_field("sticky", client.sticky), boolean_field("tokens", client.tokens),
            integer_field("attempts", policy.attempts), part_field("backoff", policy.backoff, read_backoff),
            part_field("budget", policy.budget, read_budget),
            part_field("breaker", policy.breaker, read_breaker), integer_field("open_max", policy.open_max),
            part_field("balance", policy.balance, read_balance), part_field("view", policy.view, read_view),
            part_field("nodes", policy.nodes, read_node_names), boolean_field("sessions", policy.sessions)});
}

void read_lock(const YamlNode& node, const std::string& path, LockPlan& lock) {
  read_map(node, path,
           {duration_field("ttl", lock.ttl), enum_field("fencing", lock.fencing, kFencingNames),
            duration_field("work", lock.work), duration_field("server_timeout", lock.server_timeout),
            duration_field("retry_delay", lock.retry_delay)});
}

/// A list has the shapes of partitions, and a map those of any kind.
void read_shapes(const YamlNode& node, const std::string& path, RandomFaults& random) {
  if (!node.is_map()) return list_field("shapes", random.shapes, read_text).second(node, path);
  for (const YamlNode& member : members_of(node, path)) {
    std::vector<std::string> shapes = read_texts(member, path + "." + member.key);
    if (fault_traits(member.key).kind == FaultKind::kPartition) {
      random.shapes = std::move(shapes);
      continue;
    }
    std::ranges::replace(shapes, std::string(kPlainShape), std::string());
    random.other_shapes[member.key] = std::move(shapes);
  }
}

void read_random(const YamlNode& node, const std::string& path, RandomFaults& random) {
  random.kinds = {"partition", "kill", "pause"};
  random.shapes = {"isolate-one", "halves", "majority-ring", "bridge", "one-way", "random"};
  random.targets = {"leader", "follower", "minority", "one"};
  read_map(
      node, path,
      {list_field("kinds", random.kinds, read_text), part_field("shapes", random, read_shapes),
       list_field("targets", random.targets, read_target), range_field("gap", random.gap_min, random.gap_max),
       range_field("duration", random.duration_min, random.duration_max),
       integer_field("overlap", random.overlap), text_field("role", random.role),
       boolean_field("dependencies", random.follows_dependencies), boolean_field("rounds", random.in_rounds),
       duration_field("outage", random.outage), boolean_field("overtime", random.overtime),
       list_field("only", random.only, read_text), list_field("skip", random.skip, read_text)});
  random.in_rounds = random.in_rounds || random.outage > Duration();
}

void read_when(const YamlNode& node, const std::string& path, FaultTrigger& into) {
  for (const ProtocolRow* protocol : protocol_rows()) {
    if (!node.is_scalar() || !names_event(*protocol, node.text)) continue;
    into.kind = NodeEventKind::kOwn;
    into.own_name = node.text;
    return;
  }
  std::vector<std::string_view> names;
  for (const NodeEventTraits& kind : node_event_kinds()) names.push_back(kind.name);
  std::vector<std::string_view> all = names;
  for (const ProtocolRow* protocol : protocol_rows()) {
    for (const CoveragePoint& point : protocol->coverage) all.push_back(point.event);
  }
  const std::optional<std::string_view> nearest = nearest_name(node.text, all);
  if (nearest && std::ranges::count(names, *nearest) == 0)
    fail(node, fmt::format("{} is '{}', which is not an event{}", path, terminal_text(node.text),
                           did_you_mean(node.text, all)));
  into.kind = node_event_kinds()[read_choice(node, path, names)].kind;
}

/// An empty text, as from an unset variable in a template, must not cut the nodes off from each other
/// instead.
std::string read_remote(const YamlNode& node, const std::string& path) {
  std::string to = read_text(node, path);
  if (to.empty()) fail(node, fmt::format("{} is empty. Name an address, a Service or `clients`", path));
  return to;
}

std::vector<std::string> read_some_names(const YamlNode& node, const std::string& path, const char* what) {
  std::vector<std::string> names = node.is_scalar() ? std::vector{node.text} : read_texts(node, path);
  if (names.empty()) fail(node, fmt::format("{} is empty. Name {}, or remove it", path, what));
  return names;
}

std::vector<Field> request_fields(FaultRequest& request) {
  std::vector<Field> fields = {
      text_field("fault", request.fault),
      text_field("shape", request.shape),
      value_field("target", request.target, read_target),
      text_field("role", request.role),
      value_field("to", request.to, read_remote),
      boolean_field("reject", request.reject),
      value_field("hosts", request.hosts, read_texts),
      value_field("files", request.files, read_some_names, "files, as in wal/*.log"),
      boolean_field("lasting", request.lasting),
      text_field("method", request.messages.method),
      text_field("path", request.messages.path),
      value_field("names", request.messages.names, read_some_names, "hosts"),
      value_field("messages", request.messages.kinds, read_some_names, "kinds of messages"),
      boolean_field("silent", request.messages.silent),
      boolean_field("reply", request.messages.reply),
      text_field("chart", request.next.chart),
      value_field("manifests", request.next.manifests, read_some_names, "files or folders"),
      value_field("values", request.next.values, read_some_names, "files"),
      map_field("set", request.next.settings, read_text)};
  for (const Figure& figure : all_figures()) fields.push_back(figure_field(figure, request.figures));
  return fields;
}

FaultEvent read_event(const YamlNode& node, const std::string& path) {
  FaultEvent event;
  FaultTrigger trigger;
  std::vector<Field> fields = {duration_field("at", event.at),
                               part_field("when", trigger, read_when),
                               value_field("node", trigger.node, read_target),
                               integer_field("count", trigger.count),
                               duration_field("after", trigger.after),
                               duration_field("within", trigger.within),
                               boolean_field("skip", trigger.skips),
                               text_field("call", trigger.point.call),
                               text_field("file", trigger.point.file),
                               text_field("follows", trigger.point.follows),
                               value_field("peer", trigger.send.peer, read_remote),
                               text_field("begins", trigger.send.begins),
                               boolean_field("unsynced", trigger.send.unsynced),
                               duration_field("for", event.length),
                               duration_field("every", event.every),
                               duration_field("rolling", event.rolling),
                               integer_field("round", event.round),
                               boolean_field("race", event.races)};
  for (Field& field : request_fields(event.request)) fields.push_back(std::move(field));
  read_map(node, path, fields);
  const bool waits = node.find("when") != nullptr;
  if (const YamlNode* round = node.find("round"); round != nullptr && event.round == 0)
    fail(*round, fmt::format("{}.round is 0, but rounds count from 1", path));
  for (const char* key : {waits ? "when" : event.round > 0 ? "round" : "at", "for", "fault"}) {
    if (node.find(key) == nullptr)
      fail(node, fmt::format("{} lacks '{}'. An event needs 'fault', 'for', and 'at' or 'when'. "
                             "Some faults also need 'shape' and 'target'",
                             path, key));
  }
  const bool at_file = trigger.kind == NodeEventKind::kFileCall;
  const bool at_send = trigger.kind == NodeEventKind::kNetCall;
  const auto refuse_unless = [&](bool applies, std::initializer_list<const char*> keys, const char* needed) {
    for (const char* key : keys) {
      if (const YamlNode* member = node.find(key); member != nullptr && !applies)
        fail(*member, fmt::format("{}.{} applies only to an event with {}", path, key, needed));
    }
  };
  refuse_unless(waits, {"node", "count", "after", "within", "race"}, "'when'. Add 'when', or remove it");
  refuse_unless(at_file, {"call", "follows"}, "'when: file-call'");
  refuse_unless(at_file || trigger.send.unsynced, {"file"}, "'when: file-call' or 'unsynced: true'");
  refuse_unless(at_file || at_send, {"skip"}, "'when: file-call' or 'when: net-call'");
  refuse_unless(at_send, {"peer", "begins", "unsynced"}, "'when: net-call'");
  if (waits) event.trigger = std::move(trigger);
  return event;
}

FaultRequest read_standing(const YamlNode& node, const std::string& path) {
  FaultRequest request;
  read_map(node, path, request_fields(request));
  if (node.find("fault") == nullptr)
    fail(node, fmt::format("{} lacks 'fault'; see `ordeal list faults`", path));
  return request;
}

void read_faults(const YamlNode& node, const std::string& path, Plan& plan) {
  read_map(node, path,
           {part_field("random", plan.random_faults, read_random),
            list_field("events", plan.fault_events, read_event), integer_field("repeat", plan.rounds_repeat),
            list_field("standing", plan.standing_faults, read_standing),
            choice_field("packets", plan.packets_by_tc, "tc", "auto")});
}

void read_sim(const YamlNode& node, const std::string& path, SimPlan& sim) {
  read_map(
      node, path,
      {range_field("delay", sim.delay_min, sim.delay_max),
       choice_field("delays", sim.exponential, "exponential", "uniform"), share_field("slow", sim.slow, 1000),
       duration_field("slow_max", sim.slow_max), share_field("loss", sim.loss, 1000),
       share_field("duplicates", sim.duplicates, 1000), boolean_field("overtaking", sim.overtaking),
       value_field("bandwidth", sim.bandwidth, read_size),
       share_field("kept_by_cuts", sim.kept_by_cuts, 1000), range_field("sync", sim.sync_min, sim.sync_max),
       range_field("client_delay", sim.client_delay_min, sim.client_delay_max),
       share_field("client_loss", sim.client_loss, 1000),
       duration_field("clock_offset", sim.clock_offset_max)});
}

/// A folder, or a map of `folder` and the system's own options.
void read_system(const YamlNode& node, const std::string& path, SystemPlan& system) {
  if (node.is_scalar()) {
    system.folder = node.text;
  } else {
    for (const YamlNode& member : members_of(node, path)) {
      std::string& into = member.key == "folder"         ? system.folder
                          : member.key == kSystemPromise ? system.level
                                                         : system.options[member.key];
      into = read_text(member, path + "." + member.key);
    }
  }
  // An empty name, as from an unset variable in a template, must not test the built-in nodes instead.
  if (system.folder.empty())
    fail(node, fmt::format("{} lacks 'folder', the folder that contains system.yaml", path));
}

void read_version(const YamlNode& node, const std::string& path) {
  if (read_text(node, path) != "1")
    fail(node,
         fmt::format("version is '{}', but this program reads only version 1", terminal_text(node.text)));
}

void read_time_limit(const YamlNode& node, const std::string& path, Duration& into) {
  into = value_or_fail(parse_time_limit(read_text(node, path)), node, path);
}

void read_expect(const YamlNode& node, const std::string& path, Plan& plan) {
  read_map(node, path,
           {integer_field("operations", plan.expect_operations),
            integer_field("faults", plan.expect_faults),
            duration_field("recovery", plan.expect_recovery),
            {"served",
             [&](const YamlNode& member, const std::string& at) {
               if (!read_text(member, at).ends_with('%'))
                 fail(member, at + " needs a percent sign. Write a share such as 95%");
               share_field("", plan.expect_served, 1000).second(member, at);
             }},
            part_field("latency", plan.expect_limits, read_latency_limits),
            part_field("metrics", plan.expect_limits, read_metric_limits),
            duration_field("settle", plan.expect_limits.settle),
            boolean_field("drain", plan.expect_drain),
            value_field("restarts", plan.expect_restarts, read_some_names, "liveness or memory"),
            value_field("lossless", plan.expect_lossless, read_boolean),
            value_field("every_node", plan.expect_every_node, read_boolean)});
}

void read_races(const YamlNode& node, const std::string& path, RacesPlan& races) {
  read_map(node, path,
           {list_field("only", races.only, read_text), list_field("skip", races.skip, read_text)});
}

Plan read_plan(const YamlNode& root) {
  if (root.is_null()) fail(root, "the plan is empty; write at least 'version: 1'");
  members_of(root, "the plan");  // The root has no path that a message could name.
  Plan plan;
  read_map(root, "",
           {{"version", read_version},
            text_field("name", plan.name),
            text_field("protocol", plan.protocol),
            part_field("system", plan.system, read_system),
            part_field("maelstrom", plan, read_maelstrom),
            integer_field("nodes", plan.nodes),
            integer_field("spares", plan.spares),
            part_field("time_limit", plan.time_limit, read_time_limit),
            boolean_field("stop_at_violation", plan.stop_at_violation),
            integer_field("seed", plan.seed),
            part_field("workload", plan.workload, read_workload),
            text_field("model", plan.model),
            part_field("load", plan.load, read_load),
            part_field("client", plan.client, read_client),
            part_field("lock", plan.lock, read_lock),
            part_field("faults", plan, read_faults),
            part_field("races", plan.races, read_races),
            // Rules about which flags there are come later, with the line of each.
            map_field("node", plan.node_flags, read_text),
            list_field("plants", plan.plants, read_text),
            part_field("sim", plan.sim, read_sim),
            part_field("expect", plan, read_expect)});
  if (root.find("version") == nullptr) fail(root, "the plan lacks 'version: 1'");
  return plan;
}

/// The system decides the number of nodes, and it has not been read. Until then, any number that fits will
/// do.
void assume_nodes(Plan& plan) {
  Plan tried = with_example_names(plan);
  for (std::uint32_t nodes = 1; find_problem(tried); tried.nodes = nodes++) {
    if (nodes > system_kind(plan).nodes_max) return;
  }
  plan.nodes = tried.nodes;
}

/// Fills in what follows from the written settings, and checks the whole plan.
Plan complete_plan(const YamlNode& root, std::string_view system) {
  Plan plan = read_plan(root);
  if (!system_kind(plan).has_folder) plan.system.folder = system;
  const auto written = [&](std::string_view path) { return find_in_yaml(root, path).found; };
  if (plan.maelstrom && written("workload")) {
    fail_at(root, "workload",
            "a plan for Maelstrom nodes names its workload in maelstrom.workload. Remove this section");
  }
  if (const ProtocolRow* protocol = find_protocol(plan.protocol);
      protocol != nullptr && !written("workload") && !plan.maelstrom)
    plan.workload.name = protocol->workload;
  if (!written("workload.mix")) fit_mix_to_protocol(plan);
  apply_model(plan);
  fit_random_faults(plan, written);
  if (!written("expect.operations"))
    plan.expect_operations = operations_expected(plan, plan.expect_operations);
  if (!written("expect.faults")) plan.expect_faults = faults_expected(plan);
  if (!written("expect.recovery")) plan.expect_recovery = recovery_expected(plan);
  if (system_kind(plan).has_folder && !written("nodes")) assume_nodes(plan);
  if (const auto problem = find_problem(with_example_names(plan)))
    fail_at(root, problem->path, terminal_text(fmt::format("{} {}", problem->path, problem->message), 2000));
  return plan;
}

/// Requires: parse_plan has taken the text.
YamlPlace find_in_plan(std::string_view text, std::string_view path) {
  return find_in_yaml(load_yaml(text, "").value(), path);
}

}  // namespace
}  // namespace ordeal::plan_yaml

namespace ordeal {

Result<Plan> parse_plan(std::string_view text, std::string_view name) {
  return parse_plan_for(text, name, "");
}

Result<Plan> parse_plan(const YamlNode& root) {
  return yaml::read_document(root, [](const YamlNode& node) { return plan_yaml::complete_plan(node, ""); });
}

Result<Plan> parse_plan_for(std::string_view text, std::string_view name, std::string_view system) {
  return yaml::read_document(load_yaml(text, name),
                             [&](const YamlNode& root) { return plan_yaml::complete_plan(root, system); });
}

int line_in_plan(std::string_view text, std::string_view path) {
  return plan_yaml::find_in_plan(text, path).line;
}

bool plan_says(std::string_view text, std::string_view path) {
  return !text.empty() && plan_yaml::find_in_plan(text, path).found;
}

}  // namespace ordeal
