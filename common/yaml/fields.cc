#include "common/yaml/fields.h"

#include "common/duration.h"
#include "common/quantity.h"
#include "common/user_text.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::yaml {
namespace {

[[noreturn]] void fail_kind(const YamlNode& node, std::string_view path, std::string_view wanted) {
  const std::string_view found = node.is_map()      ? "a map"
                                 : node.is_list()   ? "a list"
                                 : node.is_scalar() ? "a value"
                                                    : "nothing";
  const bool joined = node.text.find(':') != std::string::npos;
  fail(node, fmt::format("{} must be {}, not {}{}", terminal_text(path), wanted, found,
                         joined ? fmt::format(". Is a space missing after the colon in '{}'?",
                                              terminal_text(node.text))
                                : ""));
}

std::uint64_t at_most(std::uint64_t value, std::uint64_t high, const YamlNode& node,
                      const std::string& path) {
  if (value > high) fail(node, fmt::format("{} is {}; allowed: up to {}", path, node.text, high));
  return value;
}

std::string_view without_line_end(std::string_view text) {
  return text.substr(0, text.find_last_not_of(" \n") + 1);
}

std::vector<std::string_view> keys_of(const std::vector<Field>& fields) {
  std::vector<std::string_view> keys;
  keys.reserve(fields.size());
  for (const Field& field : fields) keys.push_back(field.first);
  return keys;
}

std::string path_of(const YamlNode& member, const std::string& parent) {
  return parent.empty() ? member.key : parent + "." + member.key;
}

}  // namespace

void fail(const YamlNode& node, std::string_view message) {
  throw FieldError{node.line == 0 ? std::string(message) : fmt::format("{}: {}", node.place(), message)};
}

void fail_at(const YamlNode& root, std::string_view path, std::string_view message) {
  fail({.file = root.file, .line = find_in_yaml(root, path).line}, message);
}

const std::vector<YamlNode>& members_of(const YamlNode& node, std::string_view path) {
  if (!node.is_map() && !node.is_null()) fail_kind(node, path, "a map");
  return node.items;
}

const std::vector<YamlNode>& items_of(const YamlNode& node, std::string_view path) {
  if (!node.is_list() && !node.is_null()) fail_kind(node, path, "a list");
  return node.items;
}

std::size_t check_key(const YamlNode& member, const std::vector<std::string_view>& keys,
                      std::string_view where) {
  const auto found = std::find(keys.begin(), keys.end(), member.key);
  if (found != keys.end()) return static_cast<std::size_t>(found - keys.begin());
  std::string hint = did_you_mean(member.key, keys);
  if (member.is_null() && hint.empty())
    hint =
        ". If it is the rest of a value in braces, where a comma ends a value, put quotes around that value";
  if (member.key.find(':') != std::string::npos) hint = ". Is a space missing after the colon?";
  fail(member, fmt::format("unknown key '{}'{}; allowed: {}{}", terminal_text(member.key), where,
                           fmt::join(keys, ", "), hint));
}

void check_keys(const YamlNode& node, const std::string& what, const std::vector<std::string_view>& keys) {
  for (const YamlNode& member : members_of(node, what)) check_key(member, keys, " in " + what);
}

const YamlNode& required_member(const YamlNode& node, std::string_view key, std::string_view what) {
  const YamlNode* member = node.find(key);
  if (member == nullptr) fail(node, fmt::format("{} lacks '{}'", what, key));
  return *member;
}

void read_map(const YamlNode& node, const std::string& path, const std::vector<Field>& fields) {
  const std::vector<std::string_view> keys = keys_of(fields);
  for (const YamlNode& member : members_of(node, path))
    fields[check_key(member, keys)].second(member, path_of(member, path));
}

void read_map_in_order(const YamlNode& node, const std::string& path, const std::vector<Field>& fields) {
  const std::vector<std::string_view> keys = keys_of(fields);
  for (const YamlNode& member : members_of(node, path)) check_key(member, keys);
  for (const auto& [key, read] : fields) {
    if (const YamlNode* member = node.find(key)) read(*member, path_of(*member, path));
  }
}

const std::string& read_text(const YamlNode& node, std::string_view path) {
  if (!node.is_scalar()) fail_kind(node, path, "a single value");
  return node.text;
}

std::string read_trimmed(const YamlNode& node, std::string_view path) {
  const std::string_view text = without_line_end(read_text(node, path));
  if (text.empty()) fail(node, fmt::format("{} is empty. Give it a value", path));
  return std::string(text);
}

std::vector<std::string> read_comma_list(const YamlNode& node, const std::string& path) {
  std::vector<std::string> names;
  if (node.is_list()) {
    list_field("", names, read_trimmed).second(node, path);
  } else {
    names.emplace_back();
    for (const char c : read_trimmed(node, path)) {
      if (c == ',') names.emplace_back();
      if (c != ',' && c != ' ') names.back() += c;
    }
  }
  if (names.empty()) fail(node, path + " is empty. Give it a value");
  return names;
}

bool read_boolean(const YamlNode& node, const std::string& path) {
  const Result<bool> truth = parse_boolean(without_line_end(read_text(node, path)));
  return truth.ok() ? *truth : read_choice(node, path, {"true", "false"}) == 0;
}

std::vector<std::string> read_texts(const YamlNode& node, const std::string& path) {
  if (node.is_map()) fail_kind(node, path, "a single value or a list");
  if (!node.is_list()) return {read_text(node, path)};
  std::vector<std::string> texts;
  list_field("", texts, read_text).second(node, path);
  return texts;
}

std::uint64_t read_integer(const YamlNode& node, const std::string& path, std::uint64_t high) {
  const std::string& text = read_text(node, path);
  if (const Result<std::uint64_t> number = parse_whole_number(text); number.ok())
    return at_most(*number, high, node, path);
  if (!text.empty() && text.find_first_not_of("0123456789") == std::string::npos)
    fail(node, fmt::format("{} is {}; allowed: up to {}", path, terminal_text(text), high));
  fail(node, fmt::format("{} must be a non-negative whole number, not '{}'", path, terminal_text(text)));
}

Duration read_duration(const YamlNode& node, const std::string& path) {
  return value_or_fail(parse_duration(read_text(node, path)), node, path);
}

std::uint64_t read_size(const YamlNode& node, const std::string& path) {
  return at_most(value_or_fail(parse_size(read_text(node, path)), node, path), INT64_MAX, node, path);
}

std::uint32_t read_share(const YamlNode& node, const std::string& path, std::uint32_t whole) {
  const std::uint64_t parts = value_or_fail(parse_share(read_text(node, path), whole), node, path);
  return static_cast<std::uint32_t>(at_most(parts, UINT32_MAX, node, path));
}

std::size_t read_choice(const YamlNode& node, const std::string& path,
                        const std::vector<std::string_view>& choices) {
  const std::string word = ascii_lower(without_line_end(read_text(node, path)));
  const auto found = std::find(choices.begin(), choices.end(), word);
  if (found != choices.end()) return static_cast<std::size_t>(found - choices.begin());
  fail(node, fmt::format("{} is '{}'; allowed: {}{}", path, terminal_text(node.text),
                         fmt::join(choices, ", "), did_you_mean(word, choices)));
}

std::string read_target(const YamlNode& node, const std::string& path) {
  std::vector<std::string> names = read_texts(node, path);
  // An empty target would mean the fault's default.
  if (node.is_list() && (names.empty() || names.front().empty()))
    fail(node, path + " is empty. Name a node, or leave the key out");
  std::string text = fmt::format("{}", fmt::join(names, ","));
  if (text.find('>') != std::string::npos) std::erase(text, ' ');  // Links, such as "n1>n2, n2>n3".
  const Result<std::vector<NodeId>> nodes = parse_node_list(text);
  if (!nodes.ok()) return text;
  names.clear();
  for (const NodeId one : *nodes) names.push_back(node_name(one));
  return fmt::format("{}", fmt::join(names, ","));
}

Field text_field(std::string_view name, std::string& into) {
  return value_field(name, into, read_text);
}

Field texts_field(std::string_view name, std::vector<std::string>& into) {
  return {name, [&into](const YamlNode& node, const std::string& path) {
            if (!node.is_null()) into = read_texts(node, path);
          }};
}

Field boolean_field(std::string_view name, bool& into) {
  return value_field(name, into, read_boolean);
}

Field choice_field(std::string_view name, bool& into, std::string_view yes, std::string_view no) {
  return {name, [&into, yes, no](const YamlNode& node, const std::string& path) {
            into = read_choice(node, path, {yes, no}) == 0;
          }};
}

Field range_field(std::string_view name, Duration& low, Duration& high) {
  return {name, [&low, &high](const YamlNode& node, const std::string& path) {
            std::vector<Duration> bounds;
            list_field("", bounds, read_duration).second(node, path);
            if (bounds.size() != 2) fail(node, fmt::format("{} must be a pair such as [1s, 3s]", path));
            low = bounds[0];
            high = bounds[1];
          }};
}

Field share_field(std::string_view name, std::uint32_t& into, std::uint32_t whole) {
  return value_field(name, into, read_share, whole);
}

}  // namespace ordeal::yaml
