#pragma once
// The episodes of the series that the claims come from: claims/series/episodes.yaml.

#include "common/result.h"

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::experiments {

struct Episode {
  std::string id;  ///< "S1.E12", or a range of episodes that share a reason
  std::string topic;
  std::string untested;                  ///< what no experiment can test, and why; empty: nothing to say
  std::vector<std::string> errata = {};  ///< corrections that need no experiment
  /// Programs and labs on the topic: a title, and a path from the top of the source tree.
  std::vector<std::pair<std::string, std::string>> examples = {};
};

struct Series {
  std::string about;
  std::vector<Episode> episodes;
  std::string title = "The series' claims, tested";
  std::string numbering = {};  ///< how a listener finds the id of an episode
};

/// kInvalidArgument: "FILE:7: ...".
[[nodiscard]] Result<Series> parse_series(std::string_view text, const std::string& file);

}  // namespace ordeal::experiments
