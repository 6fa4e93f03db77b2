#pragma once
// Where a run can take place, as `--env` names it. A new place is a file that implements Cluster, and a row
// in places.cc.

#include "controller/env/place.h"

#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env {

[[nodiscard]] const std::vector<Place>& places();
/// Null when there is none of this name.
[[nodiscard]] const Place* find_place(std::string_view name);

/// Where clusters that run already can be, as `--attach NAME:WHAT` names it.
[[nodiscard]] const std::vector<Place>& attachments();
struct Attachment {
  const Place* place;
  std::string what;  ///< ClusterOptions::attach
};
/// kInvalidArgument: "compose:shop" is of no such form; says which there are.
[[nodiscard]] Result<Attachment> find_attachment(std::string_view text);

}  // namespace ordeal::env
