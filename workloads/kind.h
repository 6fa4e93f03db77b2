#pragma once
// A workload as the catalogue lists it, and what a plan says of it. Each workload reads, checks and prints
// its own options in its own file.

#include "common/time.h"
#include "common/value.h"
#include "workloads/options.h"
#include "workloads/register.h"
#include "workloads/script.h"
#include "workloads/workload.h"

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal {

struct YamlNode;

/// The options of register and script have types, because the simulator draws and edits them; those of every
/// other workload are `value`.
struct WorkloadOptions : RegisterOptions {
  std::string name = "register";
  std::vector<ScriptedOp> operations;  ///< of the workload script
  Value value;                         ///< complete, as WorkloadKind::read left it

  friend bool operator==(const WorkloadOptions&, const WorkloadOptions&) = default;
};

/// What else of a plan a workload has to fit.
struct LoadShape {
  bool open = false;
  std::uint32_t concurrency = 1;
  Duration time_limit;
};

struct WorkloadKind {
  std::string_view name;
  std::string_view text;  ///< what it is, in a line
  std::string_view asks;  ///< the operations that a client must have, and what they answer, in a line
  /// Reads the section `workload` of a plan. Throws as the readers of common/yaml/fields.h do.
  void (*read)(const YamlNode& node, const std::string& path, WorkloadOptions& options);
  std::optional<OptionProblem> (*check)(const WorkloadOptions& options, const LoadShape& load);
  /// YAML of what `read` takes, each line with two blanks before it.
  std::string (*print)(const WorkloadOptions& options);
  /// Requires: `check` finds nothing.
  std::unique_ptr<Workload> (*make)(const WorkloadOptions& options);
  /// The built-in nodes lack its operations. A system may have a workload of its own under this name.
  bool is_external = false;
};

}  // namespace ordeal
