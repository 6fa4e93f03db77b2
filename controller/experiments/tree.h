#pragma once
// A YAML document that can be changed and printed again. Unlike YamlTree it keeps the order of keys, which
// gives the order of cells, and each node keeps its file and line when it is moved into another document.

#include "common/result.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::experiments {

struct Tree {
  enum class Kind : std::uint8_t { kNull, kScalar, kList, kMap };

  Kind kind = Kind::kNull;
  std::string key = {};   ///< in the map that holds it; empty in a list
  std::string text = {};  ///< of a scalar
  std::vector<Tree> items = {};
  std::string file = {};
  int line = 1;

  /// Null when this is not a map, or has no such member.
  [[nodiscard]] const Tree* find(std::string_view name) const;
  /// "file:line".
  [[nodiscard]] std::string place() const;
};

/// The document must be one map. kInvalidArgument: "FILE:7: ...".
[[nodiscard]] Result<Tree> read_tree(std::string_view text, const std::string& file);

/// Puts `change` at the path that its key names, such as "faults.events.0.for". Null removes what is there.
/// kInvalidArgument names the line of the change.
[[nodiscard]] Status apply_change(Tree& root, const Tree& change);

struct PrintedTree {
  std::string text;                 ///< YAML with one value a line
  std::vector<std::string> places;  ///< where each of its lines came from
};
[[nodiscard]] PrintedTree print_tree(const Tree& root);

/// On one line, for labels: "40", "[a, b]", "none".
[[nodiscard]] std::string tree_words(const Tree& tree);

}  // namespace ordeal::experiments
