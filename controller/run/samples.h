#pragma once
// A number that a user's node has measured itself (lessons/virtual-time.md).

#include "common/ids.h"
#include "common/time.h"

#include <string>

namespace ordeal {

struct NodeSample {
  std::string name;
  double value = 0;  ///< finite, and at least 0
  NodeId node = {};
  Duration time = {};  ///< on the history's clock
};

}  // namespace ordeal
