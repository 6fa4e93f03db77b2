#pragma once
// The player: one self-contained page that shows a recording step by step (docs/guides/player.md).

#include "controller/player/recording.h"
#include "controller/report/page.h"

#include <string>
#include <utility>
#include <vector>

namespace ordeal::player {

inline constexpr const char* kPlayerFile = report::kPlayerFile;

/// All of it but `branching` is plain text.
struct Caption {
  std::string name;
  std::string violation = {};  ///< empty: none was found
  std::vector<std::string> notes = {};
  std::string verdict = {};  ///< of a stored run, which has a report beside the page; else empty
  /// A title, and a text that shows only after a click, because it may be the answer to an exercise.
  std::vector<std::pair<std::string, std::string>> folded = {};
  std::string branching = {};  ///< JSON for assets/player_branches.js; empty: the page has no server
};

/// The page is smaller than 5 MB. The window shrinks if that is necessary.
[[nodiscard]] std::string render_player(Recording recording, const Caption& caption);

}  // namespace ordeal::player
