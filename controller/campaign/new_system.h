#pragma once
// `ordeal init`: writes the folder of a new system.

#include "common/result.h"

#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::campaign {

/// A copy of the template, or of the one for the included client `like`. kInvalidArgument: the folder exists
/// and is not empty, or there is no such client.
[[nodiscard]] Status write_starter(const std::filesystem::path& folder, const std::string& like = {});

struct NewApplication {
  std::string environment;
  std::string entry;    ///< the component that was guessed
  std::string request;  ///< "/live at port 8080"
  std::string refusal;  ///< why it cannot run as it is; empty: it can
  std::vector<std::string> left_out;
  std::vector<std::string> other_entries;  ///< "api:8000"
  bool is_port_known = true;
};
/// A system that points to `from`: a compose file, a chart, manifests, or the folder of one of those. Errors
/// as above, and those of its tools.
[[nodiscard]] Result<NewApplication> write_application(const std::filesystem::path& folder,
                                                       const std::filesystem::path& from);

}  // namespace ordeal::campaign
