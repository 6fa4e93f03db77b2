#pragma once
// A YAML file as a Value whose single values are text, and where each part stands. Implemented in
// plan_yaml.cc, the one file that knows YAML.

#include "common/result.h"
#include "common/value.h"

#include <functional>
#include <string>
#include <string_view>

namespace ordeal {

struct YamlTree {
  Value value;  ///< a map
  /// The line of a part such as "node.processes", else of what it is in.
  std::function<int(const std::string& path)> line;
};

/// kInvalidArgument: "NAME:7: ...".
[[nodiscard]] Result<YamlTree> read_yaml(std::string_view text, std::string_view name);

}  // namespace ordeal
