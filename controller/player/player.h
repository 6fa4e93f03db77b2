#pragma once
// The player: one self-contained page that shows a recording step by step (docs/guides/player.md).

#include "controller/player/recording.h"
#include "controller/report/page.h"

#include <string>
#include <vector>

namespace ordeal::player {

using report::kPlayerFile;

/// All of it is plain text.
struct Caption {
  std::string name;
  std::string violation = {};           ///< empty: none was found
  std::vector<std::string> notes = {};  ///< such as the planted bugs
  std::string verdict = {};             ///< of a stored run, which has a report beside the page; else empty
};

/// The page is smaller than 5 MB. The window shrinks if that is necessary.
[[nodiscard]] std::string render_player(Recording recording, const Caption& caption);

}  // namespace ordeal::player
