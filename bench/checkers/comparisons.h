#pragma once
// Which checkers are compared with ours, and on what. Each peer is a finished program that the caller gives.
// bench/README.md says what it must read and print. The output names each peer that is not given or fails.

#include "bench/checkers/compare.h"

#include <cstdint>
#include <string>
#include <vector>

namespace ordeal::bench {

/// The peers' programs and their histories. An empty text means that it was not given.
struct Peers {
  std::string porcupine;
  std::string porcupine_data;  ///< a folder
  std::string knossos;
  std::string knossos_data;  ///< a folder
  std::string awdit;
  std::string plume;
  std::vector<std::string> histories;  ///< files in Plume's format, beside the generated ones
};

struct Comparing {
  Peers peers;
  std::vector<std::uint64_t> transaction_operations;  ///< sizes of generated histories for AWDIT and Plume
  std::uint64_t plume_operations_max = 0;             ///< larger ones are not shown to Plume
  std::string program;                                ///< this one
  std::string checker;                                ///< bench-check-files
  std::string directory;                              ///< for histories and the programs' errors
  Rounds rounds;
};

/// How many comparisons had an answer from another checker.
[[nodiscard]] std::size_t compare_all(const Comparing& comparing);

}  // namespace ordeal::bench
