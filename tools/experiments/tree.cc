#include "tools/experiments/tree.h"

#include "checkers/formats/json_text.h"
#include "common/byte_text.h"
#include "common/text_parts.h"
#include "common/yaml/fields.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::experiments {
namespace {

constexpr int kTreeDepthMax = 32;

void check_texts(const Tree& tree) {
  if (!is_utf8(tree.key) || !is_utf8(tree.text))
    yaml::fail(tree, "this text is not UTF-8. Save the file as UTF-8.");
  for (const Tree& item : tree.items) {
    check_texts(item);
    if (tree.is_map() && item.key.empty()) yaml::fail(item, "a key must not be empty");
  }
}

/// The position of a step of a path among the items. One past the last item if it is not there yet.
Result<std::size_t> position_in(const Tree& tree, std::string_view step) {
  if (step.empty()) return invalid_argument("it has an empty part");
  if (tree.kind == Tree::Kind::kScalar)
    return invalid_argument(fmt::format("'{}' is a single value, so it has no '{}'", tree.text, step));
  if (tree.kind == Tree::Kind::kMap) {
    const Tree* member = tree.find(step);
    return member == nullptr ? tree.items.size() : static_cast<std::size_t>(member - tree.items.data());
  }
  if (const auto index = to_number<std::size_t>(step); index && *index <= tree.items.size()) return *index;
  return invalid_argument(fmt::format("'{}' is not an index of the list. Allowed: 0 to {}, where {} appends",
                                      step, tree.items.size(), tree.items.size()));
}

Status change_at(Tree& tree, std::string_view path, const Tree& change, int depth) {
  if (depth > kTreeDepthMax) return invalid_argument("it has too many parts");
  const std::string_view step = path.substr(0, path.find('.'));
  const bool removes = change.kind == Tree::Kind::kNull;
  if (tree.kind == Tree::Kind::kNull) tree.kind = step == "0" ? Tree::Kind::kList : Tree::Kind::kMap;
  const Result<std::size_t> position = position_in(tree, step);
  if (!position.ok()) return position.error();
  const std::string key(tree.kind == Tree::Kind::kMap ? step : "");
  if (*position == tree.items.size()) {
    if (removes) return invalid_argument("the plan has no such setting to remove");
    tree.items.push_back({.key = key, .file = change.file, .line = change.line});
  }
  Tree& item = tree.items[*position];
  if (step.size() < path.size()) return change_at(item, path.substr(step.size() + 1), change, depth + 1);
  if (removes) {
    tree.items.erase(tree.items.begin() + static_cast<std::ptrdiff_t>(*position));
  } else {
    item = change;
    item.key = key;
  }
  return {};
}

std::string yaml_scalar(const std::string& text) {
  const auto is_word = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_';
  };
  const auto is_plain = [&](char c) { return is_word(c) || c == '-' || c == '.' || c == '/'; };
  const bool is_null = text == "null" || text == "Null" || text == "NULL";
  if (!text.empty() && !is_null && is_word(text[0]) && std::all_of(text.begin(), text.end(), is_plain))
    return text;
  std::string quoted;
  append_json_string(quoted, text);
  return quoted;
}

/// `lead` replaces the indentation of the first line, so that a map can begin beside the dash of its list.
void print_items(const Tree& tree, const std::string& indent, std::string lead, std::string& out) {
  for (const Tree& item : tree.items) {
    const std::string head = lead + (tree.kind == Tree::Kind::kMap ? yaml_scalar(item.key) + ":" : "-");
    lead = indent;
    if (tree.kind == Tree::Kind::kList && !item.items.empty()) {
      print_items(item, indent + "  ", head + " ", out);
      continue;
    }
    out += head;
    if (item.kind == Tree::Kind::kScalar) {
      out += " " + yaml_scalar(item.text);
    } else if (item.items.empty()) {
      out += item.kind == Tree::Kind::kNull ? " ~" : item.kind == Tree::Kind::kList ? " []" : " {}";
    }
    out += '\n';
    print_items(item, indent + "  ", indent + "  ", out);
  }
}

}  // namespace

Result<Tree> read_tree(std::string_view text, const std::string& file) {
  return yaml::read_document(load_yaml_map(text, file), [](const Tree& root) {
    check_texts(root);
    return root;
  });
}

Status apply_change(Tree& root, const Tree& change) {
  const Status changed = change_at(root, change.key, change, 0);
  if (changed.ok()) return {};
  return invalid_argument(
      fmt::format("{}: cannot change {}: {}", change.place(), change.key, changed.error().message));
}

std::string print_tree(const Tree& root) {
  std::string printed;
  print_items(root, "", "", printed);
  return printed;
}

std::string tree_words(const Tree& tree) {
  if (tree.kind == Tree::Kind::kScalar) return tree.text;
  if (tree.items.empty()) return "none";
  std::vector<std::string> parts;
  parts.reserve(tree.items.size());
  for (const Tree& item : tree.items)
    parts.push_back((item.key.empty() ? "" : item.key + ": ") + tree_words(item));
  const bool list = tree.kind == Tree::Kind::kList;
  return fmt::format("{}{}{}", list ? '[' : '{', fmt::join(parts, ", "), list ? ']' : '}');
}

}  // namespace ordeal::experiments
