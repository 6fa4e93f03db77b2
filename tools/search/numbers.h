#pragma once
// The numbers of the problems. Problems are computed anew after each run, so each number is tied to one
// failure, and belongs to the problem that has that failure. Pure.

#include "common/json_fields.h"
#include "tools/search/problems.h"

#include <cstdint>
#include <vector>

namespace ordeal::search {

class Numbers {
 public:
  struct Entry {
    std::uint32_t number = 0;
    FailureId failure = {};  ///< run 0: it is an earlier search's, and has not failed here
    bool is_in_use = true;   ///< false: its problem has turned out to be part of another
  };

  /// Keeps the number for a problem of an earlier search, and gives it to the problem that has `failure`.
  void inherit(std::uint32_t number, FailureId failure = {});
  /// Of two problems that become one, the better understood keeps its number. No number is given twice.
  void assign(std::vector<Problem>& problems);

  friend void json_fields(JsonFields& json, Numbers& numbers);

 private:
  std::vector<Entry> entries_;  ///< only grows
};

}  // namespace ordeal::search
