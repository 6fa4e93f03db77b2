#pragma once
// Where a store keeps what must stay exact, and must not be published. The exact form of `FOLDER/NAME` is
// `FOLDER/.private/NAME`. Only its owner can open that folder.

#include "common/result.h"
#include "os/files.h"

#include <filesystem>
#include <string_view>

namespace ordeal::os {

inline constexpr const char* kPrivateFolder = ".private";

/// Makes the private folder beside `path`, and returns the place of `path` in it.
[[nodiscard]] Result<std::filesystem::path> make_private_path(const std::filesystem::path& path);
/// The exact form of `path` if there is one, and otherwise `path` itself.
[[nodiscard]] std::filesystem::path exact_path(const std::filesystem::path& path);
/// Writes `masked` to `path`. If `exact` differs, that becomes its exact form.
[[nodiscard]] Status replace_both(const std::filesystem::path& path, std::string_view masked,
                                  std::string_view exact, Durable durable = Durable::kYes);

}  // namespace ordeal::os
