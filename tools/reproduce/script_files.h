#pragma once
// The files of the folder script/, which are compiled in. Every export has the same ones.

#include <map>
#include <string>

namespace ordeal::reproduce {

/// Their texts, by their paths in an export.
[[nodiscard]] std::map<std::string, std::string> fixed_script_files();

}  // namespace ordeal::reproduce
