#include "controller/plan/yaml_tree.h"

#include "common/yaml/document.h"

#include <fmt/format.h>

#include <memory>
#include <utility>

namespace ordeal {
namespace {

/// The item that `path` starts with, whose name is taken off the path. Null if there is none.
const YamlNode* step_into(const YamlNode& node, std::string_view& path) {
  const YamlNode* found = nullptr;
  std::size_t length = 0;
  for (std::size_t i = 0; i < node.items.size(); ++i) {
    const std::string name = node.is_list() ? fmt::format("[{}]", i) : node.items[i].key;
    const bool fits = path.starts_with(name) &&
                      (path.size() == name.size() || path[name.size()] == '.' || path[name.size()] == '[');
    // A key may contain dots, as a file's name does, so the longest one counts.
    if (!fits || name.size() < length) continue;
    found = &node.items[i];
    length = name.size();
  }
  path.remove_prefix(length);
  if (path.starts_with('.')) path.remove_prefix(1);
  return found;
}

}  // namespace

Value yaml_value(const YamlNode& node) {
  if (node.is_scalar()) return node.text;
  if (node.is_list()) {
    Value::List items;
    items.reserve(node.items.size());
    for (const YamlNode& item : node.items) items.push_back(yaml_value(item));
    return items;
  }
  if (!node.is_map()) return {};
  Value::Map members;
  for (const YamlNode& member : node.items) members[member.key] = yaml_value(member);
  return members;
}

YamlPlace find_in_yaml(const YamlNode& root, std::string_view path) {
  YamlPlace place;
  for (const YamlNode* node = step_into(root, path); node != nullptr; node = step_into(*node, path)) {
    place = {node->line, path.empty() && !node->is_null()};
    if (path.empty()) break;
  }
  return place;
}

Result<YamlTree> read_yaml(std::string_view text, std::string_view name) {
  Result<YamlNode> loaded = load_yaml_map(text, name);
  if (!loaded.ok()) return loaded.error();
  const auto root = std::make_shared<const YamlNode>(*std::move(loaded));
  return YamlTree{yaml_value(*root),
                  [root](const std::string& path) { return find_in_yaml(*root, path).line; }};
}

}  // namespace ordeal
