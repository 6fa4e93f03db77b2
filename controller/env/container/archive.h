#pragma once
// Tar archives (POSIX ustar), as an engine takes them for images.

#include "common/result.h"

#include <cstdint>
#include <string>
#include <string_view>

namespace ordeal::env::docker {

class Archive {
 public:
  /// Paths are absolute in the archive's root. Folders above a file need not be added.
  /// kUnsupported: a path is longer than the format can say.
  [[nodiscard]] Status add_file(std::string_view path, std::string_view content, std::uint32_t mode = 0644);
  [[nodiscard]] Status add_folder(std::string_view path, std::uint32_t mode = 0755);
  [[nodiscard]] Status add_link(std::string_view path, std::string_view target);

  /// All of it. Nothing can be added afterwards.
  [[nodiscard]] std::string finish() &&;

 private:
  [[nodiscard]] Status add(char type, std::string_view path, std::string_view target, std::uint32_t mode,
                           std::string_view content);

  std::string bytes_;
};

}  // namespace ordeal::env::docker
