#include "controller/env/vm/kernel.h"

#include "os/files.h"

#include <fmt/format.h>
#include <fnmatch.h>
#include <unistd.h>

#include <cstring>

namespace ordeal::env::vm {
namespace {

namespace fs = std::filesystem;

constexpr CacheKind kKernels{"kernel", 2};
constexpr std::string_view kKernelPrefix = "vmlinuz-";

/// The readable one with the highest version. Empty: none.
fs::path newest_in(const fs::path& folder, const char* pattern) {
  fs::path newest;
  for (const fs::path& file : os::list_folder(folder)) {
    if (::fnmatch(pattern, file.filename().c_str(), 0) == 0 && ::access(file.c_str(), R_OK) == 0 &&
        ::strverscmp(file.c_str(), newest.c_str()) > 0)
      newest = file;
  }
  return newest;
}

Kernel kernel_in(const CacheEntry& root) {
  const std::string name = newest_in(root.folder / "boot", "vmlinuz-*-amd64").filename();
  return {root, name.substr(std::min(name.size(), kKernelPrefix.size()))};
}

Status unpack(const fs::path& package, const fs::path& folder) {
  Result<std::string> done = run_tool({"dpkg-deb", "--extract", package, folder});
  const Kernel kernel = kernel_in({folder, nullptr});
  if (!done.ok() || kernel.version.empty())
    return Error{
        ErrorCode::kUnsupported,
        fmt::format(
            "no kernel could be unpacked from {}. Unless that disk is full, remove the file, and run: {}",
            package.string(), how_to_get_kernel())};
  std::error_code ignored;  // Ignored: it exists, unless the package has its modules in /usr.
  fs::create_directory_symlink("usr/lib", folder / "lib", ignored);
  done = run_tool({"depmod", "-b", folder, kernel.version});
  return done.ok() ? Status() : done.error();
}

}  // namespace

fs::path find_kernel_file() {
  const fs::path package = newest_in(cache_folder(), "linux-image-*.deb");
  return package.empty() ? newest_in("/boot", "vmlinuz-*-amd64") : package;
}

std::string how_to_get_kernel() {
  return fmt::format(
      "mkdir -p {0} && (cd {0} && apt-get download $(apt-cache depends linux-image-cloud-amd64 | awk "
      "'/Depends/ {{print $2}}'))",
      cache_folder().string());
}

Result<Kernel> open_kernel() {
  const fs::path file = find_kernel_file();
  if (file.extension() != ".deb") return kernel_in({"/", nullptr});
  const Result<std::string> hash = hash_file(file);
  const Result<CacheEntry> root =
      hash.ok()
          ? find_or_make_entry(kKernels, *hash, [&](const fs::path& folder) { return unpack(file, folder); })
          : hash.error();
  return root.ok() ? Result<Kernel>(kernel_in(*root)) : root.error();
}

}  // namespace ordeal::env::vm
