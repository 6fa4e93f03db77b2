#pragma once
// Whose seeds the files of a lesson were made with. A file that was copied from another student keeps theirs.

#include "tools/learn/course.h"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace ordeal::learn {

inline constexpr std::uint64_t kSeedsOfAStudent = 1000;

/// A mark stands for one lesson's range of seeds, or for the history of one sample run.
struct Origins {
  struct Foreign {
    std::string file;  ///< such as 04/plan.yaml
    std::string mark;
    bool generated = false;  ///< unlike a seed such as 42, the student is unlikely to have chosen it
  };

  std::set<std::string> own;  ///< the marks that follow from the student's name
  std::vector<Foreign> foreign;
};

/// As in `seed: 5`, `seed 5` and `--seeds 5..9`.
[[nodiscard]] std::set<std::uint64_t> seeds_named_in(const std::string& text);

void add_origins(const Work& work, Origins& origins);

}  // namespace ordeal::learn
