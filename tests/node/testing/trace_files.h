#pragma once
// The golden traces of a folder as tests. ORDEAL_REWRITE=1 writes what really happens into the files; the
// difference is for a person to judge.

#include "tests/paths.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

namespace ordeal::node_testing {

/// Names without extension. `folder` is one of tests/traces.
inline std::vector<std::string> trace_files(const std::string& folder) {
  std::vector<std::string> names;
  for (const auto& entry :
       std::filesystem::directory_iterator(std::string(ORDEAL_SOURCE_DIR) + "/tests/traces/" + folder)) {
    if (entry.path().extension() == ".txt") names.push_back(entry.path().stem().string());
  }
  std::sort(names.begin(), names.end());
  return names;
}

template <class Trace>
void run_trace(const std::string& folder, const std::string& name) {
  const std::string path = std::string(ORDEAL_SOURCE_DIR) + "/tests/traces/" + folder + "/" + name + ".txt";
  std::ostringstream written;
  written << std::ifstream(path).rdbuf();
  const std::string happened = Trace().run(written.str());
  if (std::getenv("ORDEAL_REWRITE") != nullptr) {
    std::ofstream(path) << happened;
  } else {
    EXPECT_EQ(happened, written.str());
  }
  // No trace, not even a rewritten one, may show a broken invariant or a command that does not exist.
  EXPECT_EQ(happened.find("INVARIANT BROKEN"), std::string::npos);
  EXPECT_EQ(happened.find("unknown command"), std::string::npos);
}

}  // namespace ordeal::node_testing
