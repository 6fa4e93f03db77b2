#pragma once
// The guest's kernel: a Debian package in the cache folder, which is unpacked and never installed. Without
// one, a kernel that Debian has installed on this machine serves.

#include "controller/env/vm/cache.h"

namespace ordeal::env::vm {

struct Kernel {
  CacheEntry root;  ///< has boot/ and lib/modules/
  std::string version;

  [[nodiscard]] std::filesystem::path program() const {
    return root.folder / "boot" / ("vmlinuz-" + version);
  }
  [[nodiscard]] std::filesystem::path modules() const { return root.folder / "lib/modules" / version; }
};

/// The package, or the installed vmlinuz. Empty: there is neither.
[[nodiscard]] std::filesystem::path find_kernel_file();
/// The commands that fetch a package.
[[nodiscard]] std::string how_to_get_kernel();

/// Requires: find_kernel_file finds one.
[[nodiscard]] Result<Kernel> open_kernel();

}  // namespace ordeal::env::vm
