#pragma once
// Learns which parts of file names vary. file_pattern masks numbers, but not a folder such as `data/ab`, or a
// random word without digits. Each such name would be a point that no node reaches again. Pure.

#include "nemesis/faults/file_point.h"

#include <map>
#include <set>
#include <string>

namespace ordeal::search {

class NameMask {
 public:
  /// True: it masks more than before.
  bool learn(const std::string& file);

  /// With `*` for each word that varies.
  [[nodiscard]] std::string apply(const std::string& file) const;
  /// It keeps what a call follows only if that is in the same folder. Other threads change other folders at
  /// any time, and each such pair would count as new.
  [[nodiscard]] FilePoint apply(FilePoint call) const;

 private:
  /// The words that were seen after one beginning of a name.
  struct Words {
    std::set<std::string> odd;  ///< they look random
    std::set<std::string> plain;

    [[nodiscard]] bool varies(const std::string& word) const;
  };

  std::map<std::string, Words> after_;
};

}  // namespace ordeal::search
