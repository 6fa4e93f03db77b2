#pragma once
// The page of a search.

#include "tools/search/folder.h"
#include "tools/search/planner.h"

#include <string>
#include <vector>

namespace ordeal::search {

/// What the page says of a search besides its records.
struct Heading {
  std::string system;
  std::vector<std::string> notes;  ///< what cannot be done there
  std::string flags;               ///< that choose its environment, each after a space
};

[[nodiscard]] std::string replay_command(const std::filesystem::path& plan, const std::string& flags);

[[nodiscard]] std::string render_search_page(const Heading& heading, const Planner& planner,
                                             const Folder& folder);

}  // namespace ordeal::search
