#pragma once
// What comes with Ordeal and is found by name: plans, systems and claims. It lies beside the programs, in
// ../share/ordeal, both where a package put it and in a build, where it leads to the sources.

#include "common/result.h"

#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::campaign {

/// The plan that was meant: a file as it was given, or one that comes with Ordeal, such as `partition` or
/// `plants/R5`. A file of the caller's outranks a name. What is neither comes back as it was given, for its
/// reader to refuse. kInvalidArgument, with the names that there are, when it can only be a name.
[[nodiscard]] Result<std::string> find_plan(const std::string& given);

/// The same for the folder of a system: `etcd`.
[[nodiscard]] Result<std::string> find_system(const std::string& given);
/// For a name that is written in `file`. It looks beside that file first.
[[nodiscard]] Result<std::string> find_system_beside(const std::string& name, const std::string& file);

/// Names of the plans that come with Ordeal, in order; empty when they are not installed.
[[nodiscard]] std::vector<std::string> shipped_plans();

/// The same for systems.
[[nodiscard]] std::vector<std::string> shipped_systems();

/// For `ordeal list`: a line for each, with the first sentence of the comment at the top of its file.
[[nodiscard]] std::string shipped_plans_text();
[[nodiscard]] std::string shipped_systems_text();

/// The folder of the systems that come with Ordeal.
[[nodiscard]] std::string shipped_systems_folder();

/// The folder of the lessons that come with Ordeal.
[[nodiscard]] std::string shipped_lessons();

/// The folder of the claims that come with Ordeal.
[[nodiscard]] std::string shipped_claims_folder();

/// Appends a line "Manual: PATH" for each installed page that the text names as docs/NAME.md. The text itself
/// stays as it is, because it may quote a user's own files. Requires: it is empty or ends with a line break.
[[nodiscard]] std::string with_manual_paths(std::string text);

}  // namespace ordeal::campaign
