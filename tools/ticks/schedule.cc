#include "tools/ticks/schedule.h"

#include "checkers/formats/json_text.h"
#include "common/duration.h"
#include "common/user_text.h"
#include "common/yaml/fields.h"
#include "controller/env/pipes/network.h"
#include "os/files.h"
#include "tools/ticks/message_rules.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace ordeal::ticks {
namespace {

constexpr std::uint32_t kNodesMax = 25;
constexpr Duration kTimeMax = seconds(1'000'000);
constexpr YamlLimits kScheduleLimits{.bytes = std::size_t{16} << 20, .values = 2'000'000};
/// In the order of Verb.
constexpr std::array<std::string_view, 6> kVerbNames = {"deliver", "drop",   "timer",
                                                        "crash",   "invoke", "retry"};
constexpr std::array<std::string_view, 5> kFaultNames = {"partition", "loss", "duplicate", "kill", "retry"};
/// Every search has these, and Maelstrom's users are used to naming them.
constexpr std::array<std::string_view, 3> kAsynchronyNames = {"delay", "reorder", "pause"};

struct Example {
  std::string_view workload;
  const char* name;
  const char* key;    ///< JSON
  const char* value;  ///< JSON
};
constexpr std::array<Example, 19> kExamples = {{
    {"lin-kv", "write", "0", "1"},
    {"lin-kv", "read", "0", "null"},
    {"lin-kv", "cas", "0", "[1,2]"},
    {"broadcast", "broadcast", "null", "100"},
    {"broadcast", "read", "null", "null"},
    {"g-set", "add", "null", "100"},
    {"g-set", "read", "null", "null"},
    {"g-counter", "add", "null", "1"},
    {"g-counter", "read", "null", "null"},
    {"pn-counter", "add", "null", "1"},
    {"pn-counter", "read", "null", "null"},
    {"echo", "echo", "null", R"("hello")"},
    {"unique-ids", "generate", "null", "null"},
    {"txn-list-append", "txn", "null", R"([["append",0,100],["r",0,null]])"},
    {"txn-rw-register", "txn", "null", R"([["w",0,100],["r",0,null]])"},
    {"kafka", "send", "null", R"([["send","0",100]])"},
    {"kafka", "poll", "null", R"([["poll"]])"},
    {"kafka", "assign", "null", R"(["0"])"},
    {"kafka", "crash", "null", "null"},
}};

/// The same types in the same places. A text that begins a list is a keyword.
bool has_shape(const Value& value, const Value& example) {
  const Value::List* items = example.as_list();
  if (items == nullptr)
    return example.is_nil()              ? value.is_nil()
           : example.as_int() != nullptr ? value.as_int() != nullptr
                                         : value.as_string() != nullptr;
  return value.as_list() != nullptr && std::ranges::equal(*value.as_list(), *items, has_shape) &&
         (items->front().as_string() == nullptr || items->front() == value.as_list()->front());
}

bool is_like(const Step& step, const Step& example) {
  if (step.type != example.type || !has_shape(step.key, example.key)) return false;
  if (step.type != "txn" && step.type != "assign") return has_shape(step.value, example.value);
  // These take any number of items.
  return step.value.as_list() != nullptr &&
         std::ranges::all_of(*step.value.as_list(), [&](const Value& item) {
           return std::ranges::any_of(*example.value.as_list(),
                                      [&](const Value& one) { return has_shape(item, one); });
         });
}

Value read_json(const YamlNode& node, const std::string& path) {
  if (node.is_map()) {
    Value::Map members;
    for (const YamlNode& member : node.items) members[member.key] = read_json(member, path);
    return members;
  }
  if (node.is_null()) return {};
  if (node.is_scalar()) {
    const Result<Value> typed = parse_json(node.text);
    return node.plain && typed.ok() ? *typed : Value(node.text);
  }
  Value::List items;
  for (const YamlNode& item : node.items) items.push_back(read_json(item, path));
  return items;
}

std::string read_party(const YamlNode& node, const std::string& path, const Setup& setup,
                       bool may_be_service) {
  const std::string& name = yaml::read_text(node, path);
  if (std::ranges::count(setup.node_names(), name) == 0 &&
      (!may_be_service || std::ranges::count(env::pipes::kServiceNames, name) == 0))
    yaml::fail(node, fmt::format("{} must be one of the nodes n1 to n{}", path, setup.nodes));
  return name;
}

std::string print_step(const Step& step) {
  std::string text = fmt::format("{}: ", kVerbNames[static_cast<std::size_t>(step.verb)]);
  const bool is_word = !step.type.empty() && step.type != "null" &&
                       step.type.find_first_not_of("abcdefghijklmnopqrstuvwxyz_") == std::string::npos;
  const std::string type = is_word ? step.type : print_json(step.type);
  if (step.verb == Verb::kDeliver || step.verb == Verb::kDrop) {
    text += fmt::format("{}, from: {}, to: {}, number: {}", type, step.from, step.node, step.number);
  } else if (step.verb == Verb::kInvoke) {
    text += fmt::format("{}, node: {}", type, step.node);
    if (!step.key.is_nil()) text += ", key: " + print_json(step.key);
    if (!step.value.is_nil()) text += ", value: " + print_json(step.value);
  } else if (step.verb == Verb::kRetry) {
    text += fmt::format("{}, node: {}", step.number, step.node);
  } else {
    text += step.node + (step.number > 0 ? fmt::format(", keeps: {}", step.number) : "");
  }
  if (step.crash_after > 0) text += fmt::format(", crash_after: {}", step.crash_after);
  return "{" + text + (step.at > Duration() ? fmt::format(", at: {}ms", step.at.ms()) : "") + "}";
}

void check_operation(const YamlNode& node, const std::string& path, const Step& step, const Setup& setup) {
  if (setup.has_own_workload()) return;
  std::vector<std::string> examples;
  for (Step& example : example_operations(setup.workload)) {
    if (is_like(step, example)) return;
    example.node = step.node;
    examples.push_back(print_step(example));
  }
  if (examples.empty()) yaml::fail(node, path + " needs a workload");
  yaml::fail(node, fmt::format("{} is not an operation of {}. Write one like {}", path, setup.workload,
                               fmt::join(examples, " or ")));
}

Schedule read_schedule(const YamlNode& root, const OwnParts& own) {
  if (!root.is_map() || root.at("version").text != "1") yaml::fail(root, "a schedule needs `version: 1`");
  if (root.find("maelstrom") != nullptr)
    yaml::fail(root,
               "this plan is not a schedule. Remove --bin, or run it in real time with `ordeal maelstrom "
               "test --plan`");
  Schedule schedule;
  Setup& setup = schedule.setup;
  setup.own = own;
  const auto later = [](const YamlNode& /*node*/, const std::string& /*path*/) {};
  yaml::read_map(root, "",
                 {{"version", later},
                  yaml::integer_field("seed", schedule.seed),
                  yaml::text_field("workload", setup.workload),
                  yaml::integer_field("nodes", setup.nodes),
                  yaml::value_field("nemesis", setup.nemesis, yaml::read_texts),
                  yaml::text_field("invariants", setup.invariants),
                  yaml::choice_field("availability", setup.total_availability, "total", "any"),
                  yaml::duration_field("recovery", setup.recovery),
                  {"steps", later}});
  if (const Status checked = check_setup(setup); !checked.ok()) yaml::fail(root, checked.error().message);
  if (const YamlNode* steps = root.find("steps"))
    yaml::list_field("", schedule.steps.emplace(), read_step, std::cref(setup)).second(*steps, "steps");
  return schedule;
}

}  // namespace

bool Setup::has(std::string_view fault) const {
  return std::ranges::count(nemesis, fault) > 0;
}

std::vector<std::string> Setup::node_names() const {
  std::vector<std::string> names;
  for (std::uint32_t n = 1; n <= nodes; ++n) names.push_back(node_name(NodeId(n)));
  return names;
}

std::vector<Step> example_operations(std::string_view workload) {
  std::vector<Step> steps;
  for (const Example& example : kExamples) {
    if (example.workload == workload)
      steps.push_back(
          {Verb::kInvoke, "", "", example.name, 0, *parse_json(example.key), *parse_json(example.value)});
  }
  return steps;
}

Status check_setup(const Setup& setup) {
  if (Status known = setup.own.check_workload(setup.workload); !known.ok()) return known;
  if (setup.nodes < 1 || setup.nodes > kNodesMax)
    return invalid_argument(fmt::format("nodes is {}. Choose 1 to {}", setup.nodes, kNodesMax));
  for (const std::string& fault : setup.nemesis) {
    if (fault != "none" &&
        std::ranges::count(kFaultNames, fault) + std::ranges::count(kAsynchronyNames, fault) == 0)
      return invalid_argument(fmt::format("the nemesis has '{}'. For a program, choose among {}, or none",
                                          terminal_text(fault), fmt::join(kFaultNames, ", ")));
  }
  if (!setup.invariants.empty() && setup.invariants != kRulesName)
    return invalid_argument(fmt::format("invariants is '{}'. The only choice is {}",
                                        terminal_text(setup.invariants), kRulesName));
  if (setup.workload == kNoWorkload && setup.own.invariants.empty() &&
      (setup.invariants.empty() || setup.nodes == 1))
    return invalid_argument(
        "the workload none checks nothing without invariants and several nodes. Add them");
  if (setup.total_availability && setup.has("kill"))
    return invalid_argument("a node that is killed cannot answer every request. Remove kill or availability");
  if (setup.total_availability && setup.has_own_workload())
    return invalid_argument("availability is for Maelstrom's workloads. Let your workload's check decide it");
  if (setup.recovery < milliseconds(1) || setup.recovery > seconds(3600))
    return invalid_argument("recovery must be from 1ms to 1h");
  return {};
}

Step read_step(const YamlNode& node, const std::string& path, const Setup& setup) {
  const auto* verb =
      std::ranges::find_if(kVerbNames, [&](std::string_view name) { return node.find(name) != nullptr; });
  if (verb == kVerbNames.end())
    yaml::fail(node, fmt::format("{} needs one of {}", path, fmt::join(kVerbNames, ", ")));
  Step step;
  step.verb = static_cast<Verb>(verb - kVerbNames.begin());
  const auto party = [&](std::string_view key, std::string& into, bool may_be_service = false) {
    if (node.find(key) == nullptr) yaml::fail(node, fmt::format("{} needs `{}`", path, key));
    return yaml::value_field(key, into, read_party, std::cref(setup), may_be_service);
  };
  std::vector<yaml::Field> fields;
  if (step.verb == Verb::kDeliver || step.verb == Verb::kDrop) {
    step.number = 1;
    fields = {yaml::text_field(*verb, step.type), party("from", step.from, true),
              party("to", step.node, true), yaml::integer_field("number", step.number)};
  } else if (step.verb == Verb::kInvoke) {
    fields = {yaml::text_field(*verb, step.type), party("node", step.node),
              yaml::value_field("key", step.key, read_json),
              yaml::value_field("value", step.value, read_json)};
  } else if (step.verb == Verb::kRetry) {
    fields = {yaml::integer_field(*verb, step.number), party("node", step.node)};
  } else {
    fields = {party(*verb, step.node)};
    if (step.verb == Verb::kCrash) fields.push_back(yaml::integer_field("keeps", step.number));
  }
  if (step.verb != Verb::kCrash && step.verb != Verb::kDrop)
    fields.push_back(yaml::integer_field("crash_after", step.crash_after));
  fields.push_back(yaml::duration_field("at", step.at));
  yaml::read_map(node, path, fields);
  if (step.at > kTimeMax)
    yaml::fail(node, fmt::format("{}.at must be at most {}", path, print_duration(kTimeMax)));
  if (step.number == 0 && (!step.from.empty() || step.verb == Verb::kRetry))
    yaml::fail(node, path + " has the number 0. Count from 1");
  if (step.verb == Verb::kInvoke) check_operation(node, path, step, setup);
  return step;
}

Result<Schedule> load_schedule(const std::filesystem::path& file, const OwnParts& own) {
  const Result<std::string> text = os::read_file(file, kScheduleLimits.bytes);
  if (!text.ok()) return invalid_argument(text.error().message);
  return yaml::read_document(load_yaml(*text, file.string(), kScheduleLimits),
                             [&](const YamlNode& root) { return read_schedule(root, own); });
}

std::string print_schedule(const Schedule& schedule, const std::vector<std::string>& comments) {
  const Setup& setup = schedule.setup;
  std::string text =
      fmt::format("version: 1\nworkload: {}\nnodes: {}\nnemesis: [{}]\nrecovery: {}\n", setup.workload,
                  setup.nodes, fmt::join(setup.nemesis, ", "), print_duration(setup.recovery));
  if (!setup.invariants.empty()) text += fmt::format("invariants: {}\n", setup.invariants);
  if (setup.total_availability) text += "availability: total\n";
  if (schedule.seed) text += fmt::format("seed: {}\n", *schedule.seed);
  if (!schedule.steps) return text;
  text += "steps:\n";
  for (std::size_t i = 0; i < schedule.steps->size(); ++i) {
    if (i < comments.size()) text += fmt::format("  # {}. {}\n", i + 1, comments[i]);
    text += fmt::format("  - {}\n", print_step((*schedule.steps)[i]));
  }
  return text;
}

}  // namespace ordeal::ticks
