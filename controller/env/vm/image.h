#pragma once
// The image of a guest: a kernel, an initial RAM disk, and a root file system that is never written. The same
// files always give the same bytes.

#include "controller/env/guest_needs.h"
#include "controller/env/vm/cache.h"

#include <map>

namespace ordeal::env::vm {

// The files of an image's folder.
inline constexpr const char* kKernelFile = "vmlinuz";
inline constexpr const char* kInitrdFile = "initrd";
inline constexpr const char* kRootFile = "root.erofs";

struct Image {
  CacheEntry entry;
  std::string key;   ///< in the cache
  std::string hash;  ///< of its three files
  /// What it was made of, to tell how two images differ: "package redis-server" -> its version, and the
  /// hashes of the kernel and of the files that no package has.
  std::map<std::string, std::string> parts;
};

using Note = std::function<void(const std::string& text)>;

/// Of the files as they are now. Arguments and errors as of choose_image_files.
[[nodiscard]] Result<Image> make_image(const GuestNeeds& needs, const std::string& programs,
                                       const std::filesystem::path& system, const Note& note);

/// One that was made earlier, with the hash that its files have now.
[[nodiscard]] std::optional<Image> find_image(const std::string& key);

}  // namespace ordeal::env::vm
