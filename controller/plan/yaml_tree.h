#pragma once
// A YAML file as a Value whose single values are text, and where each part stands.

#include "common/result.h"
#include "common/value.h"

#include <functional>
#include <string>
#include <string_view>

namespace ordeal {

struct YamlNode;

struct YamlTree {
  Value value;  ///< a map
  /// The line of a part such as "node.processes", else of what it is in.
  std::function<int(const std::string& path)> line;
};

/// kInvalidArgument: "NAME:7: ...".
[[nodiscard]] Result<YamlTree> read_yaml(std::string_view text, std::string_view name);

/// Everything below a node. Single values are text, and an empty one is nil.
[[nodiscard]] Value yaml_value(const YamlNode& node);

struct YamlPlace {
  int line = 1;        ///< of the part, else of what it is in
  bool found = false;  ///< the part itself is there, and is not empty
};
/// `path` is such as "faults.events[1].when".
[[nodiscard]] YamlPlace find_in_yaml(const YamlNode& root, std::string_view path);

}  // namespace ordeal
