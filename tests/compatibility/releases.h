#pragma once
// The folders that hold the fixtures of earlier releases.

#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <string>

#include "tests/paths.h"

namespace ordeal::test {

/// `path` begins with the release, as in "0.1/plans".
inline std::string fixture(const std::string& path) {
  return std::string(ORDEAL_SOURCE_DIR) + "/tests/compatibility/" + path;
}

/// Names a test after the `path` of its parameter.
struct NameByPath {
  template <class Parameter>
  std::string operator()(const ::testing::TestParamInfo<Parameter>& info) const {
    std::string name = info.param.path;
    std::replace_if(
        name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
    return name;
  }
};

/// The counts keep a test from passing because its fixtures were lost.
struct Release {
  const char* path;
  std::size_t commands;
  std::size_t names;
  std::size_t plans;
  std::size_t headers;
};

inline auto releases() {
  return ::testing::Values(Release{"0.1", 9, 128, 27, 146}, Release{"0.2", 18, 196, 106, 156},
                           Release{"0.3", 44, 302, 4, 161}, Release{"0.4", 57, 382, 57, 173},
                           Release{"0.4/f5a45a16", 17, 46, 8, 4}, Release{"0.4/ba5029ff", 15, 6, 2, 3});
}

}  // namespace ordeal::test
