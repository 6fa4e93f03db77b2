#include "tools/learn/script.h"

#include "checkers/formats/json_text.h"
#include "common/yaml/fields.h"
#include "tools/learn/pattern.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal::learn::script {
namespace {

using Names = std::set<std::string>;

bool is_numbered(const std::string& name, char letter) {
  return name.size() > 1 && name.size() < 6 && name.front() == letter &&
         name.find_first_not_of("0123456789", 1) == std::string::npos;
}

/// The variables must be among `known`, or else they are added to `binds`. Null: it cannot bind any.
Value read_value(const YamlNode& node, const Names& known, Names* binds, bool is_pattern) {
  if (node.is_null()) return {};
  if (node.is_scalar()) {
    if (node.text.starts_with('$') && !known.contains(node.text)) {
      if (binds == nullptr) yaml::fail(node, node.text + " has no value here. Bind it in an earlier pattern");
      binds->insert(node.text);
    }
    const Result<Value> typed = parse_json(node.text);
    return node.plain && typed.ok() ? *typed : Value(node.text);
  }
  Value::List items;
  Value::Map members;
  for (const YamlNode& item : node.items) {
    const bool is_operator = item.key.starts_with('$');
    if (is_operator && !is_pattern) yaml::fail(item, item.key + " belongs in a pattern, not in a message");
    if (is_operator) yaml::check_key(item, {kPatternOperators.begin(), kPatternOperators.end()});
    Value value = read_value(item, known, is_operator && item.key != "$is" ? nullptr : binds, is_pattern);
    if (item.key == "$any" && !item.is_list()) yaml::fail(item, "$any needs a list of patterns");
    if (item.key == "$above" && value.as_int() == nullptr && !item.text.starts_with('$'))
      yaml::fail(item, "$above needs an integer or a variable");
    (node.is_list() ? items.emplace_back() : members[item.key]) = std::move(value);
  }
  return node.is_list() ? Value(std::move(items)) : Value(std::move(members));
}

/// Nil if the action has no such key.
Value read_message(const YamlNode& action, std::string_view key, const Names& known, Names* binds = nullptr) {
  const YamlNode* node = action.find(key);
  if (node == nullptr) return {};
  if (!node->is_map()) yaml::fail(*node, fmt::format("{} must be a map, such as {{type: read}}", key));
  return read_value(*node, known, binds, binds != nullptr);
}

Value read_pattern(const YamlNode& action, std::string_view key, Names& known) {
  return read_message(action, key, Names(known), &known);
}

class ActionReader {
 public:
  explicit ActionReader(Scenario& scenario) : scenario_(scenario) {}

  /// Lists may be nested, so that an alias can stand for several actions.
  void read(const YamlNode& node, const std::string& path) {
    if (node.is_list()) {
      for (const YamlNode& item : node.items) read(item, path);
      return;
    }
    Action action;
    fields_ = {yaml::text_field("else", action.rule)};
    read_verb(node, action);
    yaml::read_map(node, path, fields_);
    if (const auto* expect = std::get_if<Expect>(&action.verb); expect != nullptr && expect->count == 0)
      yaml::fail(node, "count must be at least 1. Use `never` for a message that must not come");
    checks_ = checks_ || node.find("reply") != nullptr || node.find("expect") != nullptr;
    scenario_.actions.push_back(std::move(action));
  }

  [[nodiscard]] bool checks() const { return checks_; }

 private:
  /// If the action has the first of these keys, it may have all of them.
  bool is(const YamlNode& node, std::initializer_list<std::string_view> keys) {
    if (node.find(*keys.begin()) == nullptr) return false;
    for (const std::string_view key : keys) fields_.emplace_back(key, [](const auto&...) {});
    return true;
  }

  void read_verb(const YamlNode& node, Action& action) {
    Names local = known_;
    if (is(node, {"send", "reply", "retry", "end_if"})) {
      read_send(node, action.verb.emplace<Send>());
    } else if (is(node, {"expect"})) {
      auto& expect = action.verb.emplace<Expect>();
      expect.pattern = read_pattern(node, "expect", known_);
      fields_.push_back(yaml::integer_field("count", expect.count));
      fields_.push_back(yaml::duration_field("within", expect.within));
      fields_.push_back(yaml::boolean_field("or_end", expect.or_end));
    } else if (is(node, {"never", "after"})) {
      Value after = read_pattern(node, "after", local);
      action.verb = Never{read_pattern(node, "never", local), std::move(after)};
    } else if (is(node, {"answer", "with"})) {
      action.verb = Answer{read_pattern(node, "answer", local), read_message(node, "with", local)};
    } else if (is(node, {"restart"})) {
      action.verb = Restart{read_nodes(node.at("restart"))};
    } else if (is(node, {"partition"})) {
      action.verb = Partition{read_nodes(node.at("partition"))};
    } else if (is(node, {"packets"})) {
      auto& packets = action.verb.emplace<Packets>();
      yaml::read_map(
          node.at("packets"), "packets",
          {yaml::share_field("loss", packets.loss, 100),
           yaml::share_field("duplicate", packets.duplicate, 100),
           yaml::duration_field("delay", packets.delay), yaml::duration_field("jitter", packets.jitter)});
    } else if (is(node, {"repeat"})) {
      action.verb = Repeat{read_pattern(node, "repeat", local)};
    } else if (is(node, {"wait"})) {
      action.verb = Wait{yaml::read_duration(node.at("wait"), "wait")};
    } else {
      yaml::fail(
          node,
          "an action needs one of send, expect, never, answer, restart, partition, packets, repeat, wait");
    }
  }

  void read_send(const YamlNode& node, Send& send) {
    send.message = read_message(node, "send", known_);
    const YamlNode& message = node.at("send");
    const std::string& src = message.at("src").text;
    if (!is_client_name(src) && !is_one_of(src, scenario_.peers))
      yaml::fail(message, "send.src must be one of the peers, or a client such as c1");
    if (!is_one_of(message.at("dest").text, scenario_.nodes))
      yaml::fail(message, "send.dest must be one of the scenario's nodes");
    Names local = known_;
    send.retry = read_pattern(node, "retry", local);
    send.end_if = read_pattern(node, "end_if", local);
    send.reply = read_pattern(node, "reply", known_);
    for (const char* key : {"retry", "end_if", "for", "within"}) {
      if (send.reply.is_nil() && node.find(key) != nullptr)
        yaml::fail(node, fmt::format("`{}` needs a `reply` beside it", key));
    }
    fields_.push_back(yaml::duration_field("for", send.lasting));
    fields_.push_back(yaml::duration_field("within", send.within));
  }

  [[nodiscard]] Value read_nodes(const YamlNode& list) const {
    const std::vector<std::string> names = yaml::read_texts(list, list.key);
    for (const std::string& name : names) {
      if (!is_one_of(name, scenario_.nodes))
        yaml::fail(list,
                   fmt::format("{} has '{}', which is not one of the scenario's nodes", list.key, name));
    }
    return Value::List(names.begin(), names.end());
  }

  /// Or a variable, which only the run can check.
  [[nodiscard]] bool is_one_of(const std::string& name, const std::vector<std::string>& names) const {
    return known_.contains(name) || std::ranges::count(names, name) > 0;
  }

  Scenario& scenario_;
  Names known_ = {kSeedVariable};
  std::vector<yaml::Field> fields_;  ///< of the action that is being read
  bool checks_ = false;
};

}  // namespace

bool is_client_name(const std::string& name) {
  return is_numbered(name, 'c');
}

Scenario read_scenario(const YamlNode& node, const std::string& path) {
  Scenario scenario;
  yaml::read_map(node, path,
                 {yaml::text_field("name", scenario.name),
                  yaml::value_field("nodes", scenario.nodes, yaml::read_texts),
                  yaml::value_field("peers", scenario.peers, yaml::read_texts),
                  {"do", [](const auto&...) {}}});
  if (scenario.name.empty() || !node.at("do").is_list())
    yaml::fail(node, path + " needs a name and a list `do`");
  Names all(scenario.nodes.begin(), scenario.nodes.end());
  all.insert(scenario.peers.begin(), scenario.peers.end());
  if (scenario.nodes.empty() || all.size() > 25 ||
      all.size() != scenario.nodes.size() + scenario.peers.size() ||
      !std::ranges::all_of(all, [](const std::string& name) { return is_numbered(name, 'n'); }))
    yaml::fail(node, path + " needs 1 to 25 nodes and peers, with different names such as n1");
  ActionReader reader(scenario);
  reader.read(node.at("do"), path + ".do");
  if (!reader.checks())
    yaml::fail(node, path + " would pass a program that does nothing. Add a `reply` or an `expect`");
  return scenario;
}

}  // namespace ordeal::learn::script
