#pragma once
// Files that reach containers through the engine's API, so that nothing of this machine is mounted. A copy of
// an application can then change nothing of the user's, and the controller may be in a container itself.

#include "common/result.h"
#include "controller/env/container/archive.h"
#include "controller/env/docker/engine.h"

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>

namespace ordeal::env::docker {

/// Of what one bind mount holds.
inline constexpr std::uint64_t kCopiedBytesMax = std::uint64_t{512} << 20U;

/// Without links in them. A folder comes before what is in it.
using RealPaths = std::set<std::filesystem::path>;

/// kInvalidArgument: the file or folder is too large to be copied. One that is missing is fine.
[[nodiscard]] Status check_copy_size(const std::filesystem::path& source, const RealPaths& emptied);

/// A tar archive. Paths in it are absolute.
class CopiedFiles {
 public:
  struct Owner {
    std::uint32_t mode = 0;
    std::int64_t user = 0;
    std::int64_t group = 0;
  };
  void add_folder(const std::string& path, const Owner& owner);
  void add_file(const std::string& path, const std::string& content, const Owner& owner);
  /// A file, or a folder with all below it, with its owners and modes. Sockets and stored runs are left out.
  /// So is the content of the folders in `emptied`.
  [[nodiscard]] Status add_copy(const std::filesystem::path& source, const std::string& path,
                                const RealPaths& emptied);

  /// Unpacks it in a container, which need not run, and in its volumes. Nothing can be added afterwards.
  [[nodiscard]] Status send(const Engine& engine, const std::string& container);

 private:
  void add(const std::string& path, mode_t type, const Owner& owner, const std::string& content,
           std::int64_t changed = 0);
  [[nodiscard]] Status add_one(const std::filesystem::path& source, const std::string& path);

  Archive archive_;
};

}  // namespace ordeal::env::docker
