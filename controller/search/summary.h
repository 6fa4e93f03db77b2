#pragma once
// What a search has found so far, in figures and as its page.

#include "controller/search/folder.h"
#include "controller/search/planner.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::search {

struct Summary {
  std::uint64_t runs = 0;
  std::uint64_t decided = 0;  ///< of those: valid or invalid
  std::uint64_t points = 0;
  std::uint64_t points_tried = 0;
  std::uint64_t problems = 0;
  std::uint64_t known = 0;  ///< of those
  Duration time;            ///< during which a run was going on

  /// "2 problems in 8 h. 870 runs, 212 of 230 crash points tried."
  [[nodiscard]] std::string text() const;
  /// 1 for a problem that is not known, 2 if little was tested.
  [[nodiscard]] int exit_code() const;
  /// The text, and the reason for an exit code of 2.
  [[nodiscard]] std::string conclusion() const;
  /// Why too little was tested. Empty: it was enough.
  [[nodiscard]] std::string shortfall() const;
};
[[nodiscard]] Summary summarise(const Planner& planner);

/// The command that runs the problem's plan. `flags` choose the environment.
[[nodiscard]] std::string replay_command(const Folder& folder, std::size_t problem, const std::string& flags);

[[nodiscard]] std::string render_search_page(const std::string& system, const Planner& planner,
                                             const Folder& folder, const std::vector<std::string>& notes,
                                             const std::string& flags);

}  // namespace ordeal::search
