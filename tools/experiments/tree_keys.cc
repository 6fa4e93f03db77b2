#include "tools/experiments/tree_keys.h"

#include "common/user_text.h"
#include "common/yaml/fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::experiments {

void allow_keys(const Tree& tree, const std::string& what, const Words& keys) {
  for (const Tree& member : yaml::members_of(tree, what)) yaml::check_key(member, keys, " in " + what);
}

const Tree& required(const Tree& tree, std::string_view key, std::string_view what) {
  const Tree* member = tree.find(key);
  if (member == nullptr) yaml::fail(tree, fmt::format("{} lacks '{}'", what, key));
  return *member;
}

std::string text_of(const Tree& tree) {
  const std::size_t last = tree.text.find_last_not_of(" \n");
  if (last == std::string::npos)
    yaml::fail(tree, fmt::format("{} must be a single value", tree.key.empty() ? "this item" : tree.key));
  return tree.text.substr(0, last + 1);
}

std::string optional_text(const Tree& tree, std::string_view key) {
  const Tree* member = tree.find(key);
  return member == nullptr ? std::string() : text_of(*member);
}

std::size_t choice_of(const Tree& tree, const Words& choices) {
  const auto found = std::find(choices.begin(), choices.end(), text_of(tree));
  if (found == choices.end())
    yaml::fail(tree, fmt::format("'{}' is not allowed here. Allowed: {}{}", terminal_text(tree.text),
                                 fmt::join(choices, ", "), did_you_mean(tree.text, choices)));
  return static_cast<std::size_t>(found - choices.begin());
}

std::vector<std::string> names_of(const Tree& tree) {
  std::vector<std::string> names;
  if (tree.kind == Tree::Kind::kList) {
    for (const Tree& item : tree.items) names.push_back(text_of(item));
  } else {
    names.emplace_back();
    for (const char c : text_of(tree)) {
      if (c == ',') names.emplace_back();
      if (c != ',' && c != ' ') names.back() += c;
    }
  }
  if (names.empty()) yaml::fail(tree, fmt::format("{} is empty", tree.key));
  return names;
}

}  // namespace ordeal::experiments
