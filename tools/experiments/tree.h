#pragma once
// Changes a YAML document and prints it again. Each node keeps the file and the line that it came from.

#include "common/result.h"
#include "common/yaml/document.h"

#include <string>
#include <string_view>

namespace ordeal::experiments {

using Tree = YamlNode;

/// The document must be one map. kInvalidArgument: "FILE:7: ...".
[[nodiscard]] Result<Tree> read_tree(std::string_view text, const std::string& file);

/// Puts `change` at the path that its key names, such as "faults.events.0.for". Null removes what is there.
/// kInvalidArgument names the line of the change.
[[nodiscard]] Status apply_change(Tree& root, const Tree& change);

/// YAML with one value a line.
[[nodiscard]] std::string print_tree(const Tree& root);

/// On one line, for labels: "40", "[a, b]", "none".
[[nodiscard]] std::string tree_words(const Tree& tree);

}  // namespace ordeal::experiments
