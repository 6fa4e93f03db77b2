#pragma once
// A copy of a course for students, without the folders that give its answers away.

#include "common/result.h"

#include <filesystem>

namespace ordeal::learn {

/// Copies course.yaml, and each lesson without solution/ and wrong/. Links become files. `to` must not exist,
/// and still does not after an error.
[[nodiscard]] Status write_handout(const std::filesystem::path& lessons, const std::filesystem::path& to);

}  // namespace ordeal::learn
