// The one file that knows YAML (docs/internals/decisions/001-yaml-in-the-plan.md). yaml-cpp throws; nothing
// leaves this file.

#include "controller/plan/expectations.h"
#include "controller/plan/plan.h"
#include "controller/plan/plan_rules.h"
#include "controller/plan/yaml_tree.h"
#include "nemesis/faults/catalog.h"
#include "node/protocols/catalog.h"
#include "workloads/catalog.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <yaml-cpp/yaml.h>

#include <charconv>
#include <functional>
#include <limits>
#include <map>
#include <sstream>
#include <utility>

namespace ordeal {
namespace {

constexpr std::size_t kTextSizeMax = std::size_t{1024} * 1024;

/// Thrown and caught in this file alone.
struct PlanError {
  int line;
  std::string message;
};

int line_of(const YAML::Mark& mark) {
  return mark.line + 1;
}

[[noreturn]] void fail(const YAML::Node& node, std::string message) {
  throw PlanError{line_of(node.Mark()), std::move(message)};
}

std::string_view kind_of(const YAML::Node& node) {
  switch (node.Type()) {
    case YAML::NodeType::Map:
      return "a map";
    case YAML::NodeType::Sequence:
      return "a list";
    case YAML::NodeType::Scalar:
      return "a value";
    case YAML::NodeType::Null:
      return "nothing";
    case YAML::NodeType::Undefined:
      break;
  }
  return "undefined";
}

/// Where each setting stands in the file, so that a rule that is broken names a line.
class Reader {
 public:
  using Field = std::pair<std::string_view, std::function<void(const YAML::Node&, const std::string&)>>;

  /// Gives each member to its field. Refuses unknown and repeated members.
  void map(const YAML::Node& node, const std::string& path, const std::vector<Field>& fields) {
    if (!node.IsMap())
      fail(node, fmt::format("{} must be a map, not {}", path.empty() ? "the plan" : path, kind_of(node)));
    std::map<std::string, int> seen;
    for (const auto& member : node) {
      const std::string key = scalar(member.first, "a key");
      const auto [first, is_new] = seen.emplace(key, line_of(member.first.Mark()));
      if (!is_new)
        fail(member.first, fmt::format("key '{}' stands twice, first in line {}", key, first->second));
      const Field* field = find(fields, key);
      if (field == nullptr)
        fail(member.first, fmt::format("unknown key '{}'; allowed: {}", key, allowed(fields)));
      const std::string inner = path.empty() ? key : path + "." + key;
      lines_[inner] = line_of(member.first.Mark());
      field->second(member.second, inner);
    }
  }

  void list(const YAML::Node& node, const std::string& path,
            const std::function<void(const YAML::Node&, const std::string&)>& read) {
    if (!node.IsSequence()) fail(node, fmt::format("{} must be a list, not {}", path, kind_of(node)));
    std::size_t number = 0;
    for (const auto& item : node) {
      const std::string inner = fmt::format("{}[{}]", path, number++);
      lines_[inner] = line_of(item.Mark());
      read(item, inner);
    }
  }

  /// Everything below a node, as it stands there: single values are text.
  Value value(const YAML::Node& node, const std::string& path) {
    if (node.IsScalar()) return node.Scalar();
    if (node.IsSequence()) {
      Value::List items;
      list(node, path,
           [&](const YAML::Node& item, const std::string& inner) { items.push_back(value(item, inner)); });
      return items;
    }
    if (!node.IsMap()) return {};
    Value::Map members;
    std::vector<std::string> names;
    for (const auto& member : node) names.push_back(scalar(member.first, "a key"));
    std::vector<Field> fields;
    for (const std::string& name : names) {
      fields.emplace_back(name, [&](const YAML::Node& member, const std::string& inner) {
        members[name] = value(member, inner);
      });
    }
    map(node, path, fields);
    return members;
  }

  [[nodiscard]] bool has(const std::string& path) const { return lines_.contains(path); }
  /// The line of a setting, else of what it is in.
  [[nodiscard]] int line(std::string path) const {
    for (;;) {
      if (const auto it = lines_.find(path); it != lines_.end()) return it->second;
      const std::size_t cut = path.find_last_of(".[");
      if (cut == std::string::npos) return 1;
      path.resize(cut);
    }
  }

  static std::string scalar(const YAML::Node& node, std::string_view path) {
    if (!node.IsScalar()) fail(node, fmt::format("{} must be a single value, not {}", path, kind_of(node)));
    return node.Scalar();
  }

 private:
  static const Field* find(const std::vector<Field>& fields, std::string_view key) {
    for (const Field& field : fields) {
      if (field.first == key) return &field;
    }
    return nullptr;
  }
  static std::string allowed(const std::vector<Field>& fields) {
    std::vector<std::string_view> names;
    for (const Field& field : fields) names.push_back(field.first);
    return fmt::format("{}", fmt::join(names, ", "));
  }

  std::map<std::string, int> lines_;
};

// --- Single values ----------------------------------------------------------------------------------------

template <class Integer>
void read_integer(const YAML::Node& node, const std::string& path, Integer& into) {
  const std::string text = Reader::scalar(node, path);
  std::uint64_t value = 0;
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, value);
  const bool whole = error != std::errc::invalid_argument && stop == end && !text.empty();
  if (!whole) fail(node, fmt::format("{} must be a whole number from 0, not '{}'", path, text));
  if (error == std::errc::result_out_of_range || value > std::numeric_limits<Integer>::max()) {
    fail(node, fmt::format("{} is {}; allowed: up to {}", path, text, std::numeric_limits<Integer>::max()));
  }
  into = static_cast<Integer>(value);
}

void read_duration(const YAML::Node& node, const std::string& path, Duration& into) {
  const auto duration = parse_duration(Reader::scalar(node, path));
  if (!duration.ok()) fail(node, fmt::format("{}: {}", path, duration.error().message));
  into = *duration;
}

/// The index of the text among the choices.
std::size_t read_choice(const YAML::Node& node, const std::string& path,
                        const std::vector<std::string_view>& choices) {
  const std::string text = Reader::scalar(node, path);
  for (std::size_t i = 0; i < choices.size(); ++i) {
    if (choices[i] == text) return i;
  }
  fail(node, fmt::format("{} is '{}'; allowed: {}", path, text, fmt::join(choices, ", ")));
}

Reader::Field text_field(std::string_view name, std::string& into) {
  return {name,
          [&into](const YAML::Node& node, const std::string& path) { into = Reader::scalar(node, path); }};
}
template <class Integer>
Reader::Field integer_field(std::string_view name, Integer& into) {
  return {name, [&into](const YAML::Node& node, const std::string& path) { read_integer(node, path, into); }};
}
Reader::Field integer_field(std::string_view name, std::optional<std::uint32_t>& into) {
  return {name, [&into](const auto& node, const auto& path) { read_integer(node, path, into.emplace()); }};
}
Reader::Field duration_field(std::string_view name, Duration& into) {
  return {name,
          [&into](const YAML::Node& node, const std::string& path) { read_duration(node, path, into); }};
}
Reader::Field duration_field(std::string_view name, std::optional<Duration>& into) {
  return {name, [&into](const YAML::Node& node, const std::string& path) {
            read_duration(node, path, into.emplace());
          }};
}
/// True for the first of the two choices.
Reader::Field choice_field(std::string_view name, bool& into, std::string_view yes, std::string_view no) {
  return {name, [&into, yes, no](const YAML::Node& node, const std::string& path) {
            into = read_choice(node, path, {yes, no}) == 0;
          }};
}
Reader::Field texts_field(std::string_view name, std::vector<std::string>& into, Reader& reader) {
  return {name, [&into, &reader](const YAML::Node& node, const std::string& path) {
            into.clear();
            reader.list(node, path, [&](const YAML::Node& item, const std::string& inner) {
              into.push_back(Reader::scalar(item, inner));
            });
          }};
}
/// [low, high]
Reader::Field range_field(std::string_view name, Duration& low, Duration& high, Reader& reader) {
  return {name, [&](const YAML::Node& node, const std::string& path) {
            std::vector<Duration> bounds;
            reader.list(node, path, [&](const YAML::Node& item, const std::string& inner) {
              read_duration(item, inner, bounds.emplace_back());
            });
            if (bounds.size() != 2) fail(node, fmt::format("{} must be a pair such as [1s, 3s]", path));
            low = bounds[0];
            high = bounds[1];
          }};
}

/// A magnitude of a fault. Whether this fault takes it is checked later.
Reader::Field figure_field(const Figure& figure, Figures& into) {
  return {figure.key,
          [&into, key = std::string(figure.key), figure](const YAML::Node& node, const std::string& path) {
            if (figure.is_duration) {
              Duration length;
              read_duration(node, path, length);
              into[key] = length.ns();
            } else {
              std::uint32_t number = 0;
              read_integer(node, path, number);
              into[key] = number;
            }
          }};
}

// --- The parts of a plan ----------------------------------------------------------------------------------

/// The workload reads what is said of it.
void read_workload(const YAML::Node& node, const std::string& path, WorkloadPlan& workload, Reader& reader) {
  const Value value = reader.value(node, path);
  OptionReader options(value, path);
  options.text("name", workload.name);
  std::optional<OptionProblem> problem;
  if (const WorkloadKind* kind = find_workload(workload.name)) {
    kind->read(options, workload);
    problem = options.finish();
  } else {
    problem = OptionProblem{path + ".name", fmt::format("is '{}'; allowed: {}", workload.name,
                                                        fmt::join(workload_names(), ", "))};
  }
  if (!problem) return;
  throw PlanError{reader.line(problem->path),
                  problem->whole ? problem->message : problem->path + " " + problem->message};
}

void read_load(const YAML::Node& node, const std::string& path, LoadPlan& load, Reader& reader) {
  reader.map(node, path,
             {choice_field("mode", load.open, "open", "closed"),
              integer_field("concurrency", load.concurrency), integer_field("rate", load.rate)});
}

void read_backoff(const YAML::Node& node, const std::string& path, BackoffPolicy& backoff, Reader& reader) {
  const auto read_jitter = [&](const YAML::Node& word, const std::string& inner) {
    backoff.jitter =
        static_cast<Jitter>(read_choice(word, inner, {kJitterNames.begin(), kJitterNames.end()}));
  };
  reader.map(node, path,
             {duration_field("first", backoff.first),
              duration_field("most", backoff.most),
              {"jitter", read_jitter}});
}

void read_breaker(const YAML::Node& node, const std::string& path, BreakerPolicy& breaker, Reader& reader) {
  reader.map(
      node, path,
      {choice_field("per", breaker.per_node, "node", "all"), integer_field("failures", breaker.failures),
       integer_field("of", breaker.of), duration_field("open", breaker.open)});
}

void read_view(const YAML::Node& node, const std::string& path, BalancerView& view, Reader& reader) {
  reader.map(node, path, {integer_field("groups", view.groups), duration_field("age", view.age)});
}

void read_balance(const YAML::Node& node, const std::string& path, Balance& into, Reader& /*reader*/) {
  into = static_cast<Balance>(read_choice(node, path, {kBalanceNames.begin(), kBalanceNames.end()}));
}

void read_percent(const YAML::Node& node, const std::string& path, std::uint32_t& into, Reader& /*reader*/) {
  const std::string text = Reader::scalar(node, path);
  const char* end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, into);
  if (error != std::errc() || std::string_view(stop, end) != "%")
    fail(node, fmt::format("{} must be a whole percentage such as 10%, not '{}'", path, text));
}

void read_node_names(const YAML::Node& node, const std::string& path, std::vector<NodeId>& into) {
  std::istringstream names(node.IsScalar() ? node.Scalar() + "," : ",");
  for (std::string name; std::getline(names >> std::ws, name, ',');) {
    into.push_back(parse_node_name(name));
    if (into.back() == kNoNode) fail(node, fmt::format("{} must be node names such as \"n1,n2\"", path));
  }
}

template <auto Read, class Part>
Reader::Field optional_field(std::string_view name, std::optional<Part>& into, Reader& reader) {
  return {name, [&](const auto& node, const auto& path) { Read(node, path, into.emplace(), reader); }};
}

void read_client(const YAML::Node& node, const std::string& path, ClientPlan& client, Reader& reader) {
  ClientPolicy& policy = client.policy;
  const auto read_nodes = [&](const auto& text, const auto& at) { read_node_names(text, at, policy.nodes); };
  reader.map(
      node, path,
      {duration_field("operation_timeout", client.operation_timeout),
       duration_field("attempt_timeout", client.attempt_timeout),
       choice_field("retry", client.retry, "true", "false"),
       choice_field("sticky", client.sticky, "true", "false"),
       choice_field("tokens", client.tokens, "true", "false"), integer_field("attempts", policy.attempts),
       optional_field<read_backoff>("backoff", policy.backoff, reader),
       optional_field<read_percent>("budget", policy.budget, reader),
       optional_field<read_breaker>("breaker", policy.breaker, reader),
       integer_field("open_max", policy.open_max),
       optional_field<read_balance>("balance", policy.balance, reader),
       optional_field<read_view>("view", policy.view, reader), Reader::Field("nodes", read_nodes),
       choice_field("sessions", policy.sessions, "true", "false")});
}

void read_lock(const YAML::Node& node, const std::string& path, LockPlan& lock, Reader& reader) {
  const auto read_fencing = [&](const YAML::Node& word, const std::string& inner) {
    lock.fencing =
        static_cast<Fencing>(read_choice(word, inner, {kFencingNames.begin(), kFencingNames.end()}));
  };
  reader.map(node, path,
             {duration_field("ttl", lock.ttl),
              {"fencing", read_fencing},
              duration_field("work", lock.work),
              duration_field("server_timeout", lock.server_timeout),
              duration_field("retry_delay", lock.retry_delay)});
}

RandomFaults read_random(const YAML::Node& node, const std::string& path, Reader& reader) {
  RandomFaults random;
  random.kinds = {"partition", "kill", "pause"};
  random.shapes = {"isolate-one", "halves", "majority-ring", "bridge", "one-way", "random"};
  random.targets = {"leader", "follower", "minority", "one"};
  reader.map(node, path,
             {texts_field("kinds", random.kinds, reader), texts_field("shapes", random.shapes, reader),
              texts_field("targets", random.targets, reader),
              range_field("gap", random.gap_min, random.gap_max, reader),
              range_field("duration", random.duration_min, random.duration_max, reader)});
  return random;
}

void read_when(const YAML::Node& node, const std::string& path, NodeEventKind& into) {
  std::vector<std::string_view> names;
  for (const NodeEventTraits& kind : node_event_kinds()) names.push_back(kind.name);
  into = node_event_kinds()[read_choice(node, path, names)].kind;
}

FaultEvent read_event(const YAML::Node& node, const std::string& path, Reader& reader) {
  FaultEvent event;
  FaultTrigger trigger;
  std::vector<Reader::Field> fields = {
      duration_field("at", event.at),
      {"when",
       [&](const YAML::Node& when, const std::string& inner) { read_when(when, inner, trigger.kind); }},
      text_field("node", trigger.node),
      integer_field("count", trigger.count),
      duration_field("after", trigger.after),
      duration_field("for", event.length),
      text_field("fault", event.request.fault),
      text_field("shape", event.request.shape),
      text_field("target", event.request.target),
      duration_field("every", event.every),
      duration_field("rolling", event.rolling)};
  for (const Figure& figure : all_figures()) fields.push_back(figure_field(figure, event.request.figures));
  reader.map(node, path, fields);
  const bool waits = reader.has(path + ".when");
  for (const char* key : {waits ? "when" : "at", "for", "fault"}) {
    if (!node[key])
      fail(node, fmt::format(
                     "{} lacks '{}'; an event has at or when, for, fault, and shape, target where they apply",
                     path, key));
  }
  for (const char* key : {"node", "count", "after"}) {
    if (!waits && node[key])
      fail(node[key], fmt::format("{}.{} is for an event that waits; give it a 'when' too", path, key));
  }
  if (waits) event.trigger = std::move(trigger);
  return event;
}

FaultRequest read_standing(const YAML::Node& node, const std::string& path, Reader& reader) {
  FaultRequest request;
  std::vector<Reader::Field> fields = {text_field("fault", request.fault), text_field("shape", request.shape),
                                       text_field("target", request.target)};
  for (const Figure& figure : all_figures()) fields.push_back(figure_field(figure, request.figures));
  reader.map(node, path, fields);
  if (!node["fault"]) fail(node, fmt::format("{} lacks 'fault'; see `ordeal list faults`", path));
  return request;
}

void read_faults(const YAML::Node& node, const std::string& path, Plan& plan, Reader& reader) {
  const auto read_all_standing = [&](const YAML::Node& faults, const std::string& inner) {
    reader.list(faults, inner, [&](const YAML::Node& fault, const std::string& at) {
      plan.standing_faults.push_back(read_standing(fault, at, reader));
    });
  };
  reader.map(
      node, path,
      {{"random", [&](const YAML::Node& random,
                      const std::string& inner) { plan.random_faults = read_random(random, inner, reader); }},
       {"events",
        [&](const YAML::Node& events, const std::string& inner) {
          reader.list(events, inner, [&](const YAML::Node& event, const std::string& at) {
            plan.fault_events.push_back(read_event(event, at, reader));
          });
        }},
       {"standing", read_all_standing}});
}

/// Flags by name: rules about which there are come later, with the line of each.
void read_node_flags(const YAML::Node& node, const std::string& path, Plan& plan, Reader& reader) {
  if (!node.IsMap()) fail(node, fmt::format("{} must be a map of flags, not {}", path, kind_of(node)));
  std::vector<std::string> names;
  for (const auto& member : node) names.push_back(Reader::scalar(member.first, "a key"));
  std::vector<Reader::Field> fields;
  for (const std::string& name : names) {
    fields.emplace_back(name, [&plan, &name](const YAML::Node& value, const std::string& inner) {
      plan.node_flags[name] = Reader::scalar(value, inner);
    });
  }
  reader.map(node, path, fields);
}

void read_sim(const YAML::Node& node, const std::string& path, SimPlan& sim, Reader& reader) {
  reader.map(node, path,
             {range_field("delay", sim.delay_min, sim.delay_max, reader),
              choice_field("delays", sim.exponential, "exponential", "uniform"),
              integer_field("slow", sim.slow), duration_field("slow_max", sim.slow_max),
              integer_field("loss", sim.loss), integer_field("duplicates", sim.duplicates),
              choice_field("overtaking", sim.overtaking, "true", "false"),
              integer_field("bandwidth", sim.bandwidth), integer_field("kept_by_cuts", sim.kept_by_cuts),
              range_field("sync", sim.sync_min, sim.sync_max, reader),
              range_field("client_delay", sim.client_delay_min, sim.client_delay_max, reader),
              integer_field("client_loss", sim.client_loss)});
}

/// A folder, or a map of `folder` and the system's own options.
void read_system(const YAML::Node& node, const std::string& path, SystemPlan& system, Reader& reader) {
  if (node.IsScalar()) {
    system.folder = node.Scalar();
    return;
  }
  const Value value = reader.value(node, path);
  for (const auto& [name, member] : *value.as_map()) {
    if (member.as_string() == nullptr) fail(node, fmt::format("{}.{} must be a single value", path, name));
    std::string& into = name == "folder"         ? system.folder
                        : name == kSystemPromise ? system.level
                                                 : system.options[name];
    into = *member.as_string();
  }
  if (system.folder.empty()) fail(node, fmt::format("{} lacks 'folder', where its system.yaml is", path));
}

void read_version(const YAML::Node& node, const std::string& path) {
  if (Reader::scalar(node, path) != "1")
    fail(node, fmt::format("version is '{}'; this program reads version 1", node.Scalar()));
}

void read_plan(const YAML::Node& root, Plan& plan, Reader& reader) {
  const auto part = [&](auto read, auto& into) {
    return [&reader, &into, read](const YAML::Node& node, const std::string& path) {
      read(node, path, into, reader);
    };
  };
  reader.map(root, "",
             {{"version", read_version},
              text_field("name", plan.name),
              text_field("protocol", plan.protocol),
              {"system", part(read_system, plan.system)},
              integer_field("nodes", plan.nodes),
              {"time_limit",
               [&](const YAML::Node& node, const std::string& path) {
                 const auto limit = parse_time_limit(Reader::scalar(node, path));
                 if (!limit.ok()) fail(node, fmt::format("{}: {}", path, limit.error().message));
                 plan.time_limit = *limit;
               }},
              choice_field("stop_at_violation", plan.stop_at_violation, "true", "false"),
              {"seed", [&](const YAML::Node& node,
                           const std::string& path) { read_integer(node, path, plan.seed.emplace()); }},
              {"workload", part(read_workload, plan.workload)},
              {"load", part(read_load, plan.load)},
              {"client", part(read_client, plan.client)},
              {"lock", part(read_lock, plan.lock)},
              {"faults", part(read_faults, plan)},
              {"node", part(read_node_flags, plan)},
              texts_field("plants", plan.plants, reader),
              {"sim", part(read_sim, plan.sim)},
              {"expect", [&](const YAML::Node& node, const std::string& path) {
                 reader.map(node, path,
                            {integer_field("operations", plan.expect_operations),
                             integer_field("faults", plan.expect_faults),
                             duration_field("recovery", plan.expect_recovery)});
               }}});
  if (!root["version"]) fail(root, "the plan lacks 'version: 1'");
}

Plan parse(std::string_view text) {
  const std::vector<YAML::Node> documents = YAML::LoadAll(std::string(text));
  if (documents.empty() || documents.front().IsNull())
    throw PlanError{1, "the plan is empty; write at least 'version: 1'"};
  if (documents.size() > 1) fail(documents[1], "a second document; a plan is one");
  Plan plan;
  Reader reader;
  read_plan(documents.front(), plan, reader);
  if (const ProtocolRow* protocol = find_protocol(plan.protocol);
      protocol != nullptr && !reader.has("workload"))
    plan.workload.name = protocol->workload;
  if (!reader.has("expect.operations"))
    plan.expect_operations = operations_expected(plan, plan.expect_operations);
  if (!reader.has("expect.faults")) plan.expect_faults = faults_expected(plan);
  if (!reader.has("expect.recovery")) plan.expect_recovery = recovery_expected(plan);
  if (const auto problem = find_problem(plan)) {
    throw PlanError{reader.line(problem->path), fmt::format("{} {}", problem->path, problem->message)};
  }
  return plan;
}

/// Runs what may throw, and turns that into an error with the file's name and the line.
template <class Read>
auto read_safely(std::string_view name, Read read) -> Result<decltype(read())> {
  const auto refuse = [&](int line, std::string_view message) {
    return Error{ErrorCode::kInvalidArgument, fmt::format("{}:{}: {}", name, line, message)};
  };
  try {
    return read();
  } catch (const PlanError& error) {
    return refuse(error.line, error.message);
  } catch (const YAML::Exception& error) {
    return refuse(line_of(error.mark), fmt::format("not YAML: {}", error.msg));
  }
}

}  // namespace

Result<Plan> parse_plan(std::string_view text, std::string_view name) {
  return read_safely(name, [&] {
    if (text.size() > kTextSizeMax)
      throw PlanError{1, fmt::format("{} bytes; a plan has at most {}", text.size(), kTextSizeMax)};
    return parse(text);
  });
}

namespace {

/// What stands where in a text that parse_plan has taken.
Reader read_again(std::string_view text) {
  const auto reader = read_safely("", [&] {
    const std::vector<YAML::Node> documents = YAML::LoadAll(std::string(text));
    Plan ignored;
    Reader read;
    read_plan(documents.front(), ignored, read);
    return read;
  });
  ORDEAL_CHECK(reader.ok());
  return *reader;
}

}  // namespace

Result<YamlTree> read_yaml(std::string_view text, std::string_view name) {
  return read_safely(name, [&] {
    const std::vector<YAML::Node> documents = YAML::LoadAll(std::string(text));
    if (documents.size() != 1 || !documents.front().IsMap())
      throw PlanError{1, "must be one map, such as 'version: 1' and more keys"};
    Reader reader;
    YamlTree tree;
    tree.value = reader.value(documents.front(), "");
    tree.line = [reader](const std::string& path) { return reader.line(path); };
    return tree;
  });
}

int line_in_plan(std::string_view text, std::string_view path) {
  return read_again(text).line(std::string(path));
}

bool plan_says(std::string_view text, std::string_view path) {
  return read_again(text).has(std::string(path));
}

}  // namespace ordeal
