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

bool is_ubuntu() {
  const Result<std::string> release = os::read_file("/etc/os-release");
  return release.ok() && release->find("ubuntu") != std::string::npos;  // in ID, or a derivative's ID_LIKE
}

/// Debian's kernel, or else Ubuntu's. Empty: neither.
fs::path kernel_program_in(const fs::path& boot) {
  const fs::path debian = newest_in(boot, "vmlinuz-*-amd64");
  return debian.empty() ? newest_in(boot, "vmlinuz-*-generic") : debian;
}

Kernel kernel_in(const CacheEntry& root) {
  const std::string name = kernel_program_in(root.folder / "boot").filename();
  return {root, name.substr(std::min(name.size(), kKernelPrefix.size()))};
}

Status unpack(const fs::path& package, const fs::path& folder) {
  Result<std::string> done = run_tool({"dpkg-deb", "--extract", package, folder});
  const Kernel kernel = kernel_in({folder, nullptr});
  if (kernel.version.ends_with("-generic")) {  // Ubuntu ships the modules in packages of their own.
    for (const std::string_view part : {"modules", "modules-extra"}) {
      const fs::path modules =
          newest_in(package.parent_path(), fmt::format("linux-{}-{}_*.deb", part, kernel.version).c_str());
      if (done.ok() && (part == "modules" || !modules.empty()))
        done = run_tool({"dpkg-deb", "--extract", modules, folder});
    }
  }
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
  return package.empty() ? kernel_program_in("/boot") : package;
}

std::string how_to_get_kernel() {
  const char* const packages = is_ubuntu() ? "linux-image-generic | awk '/Depends: linux-(image|modules)/ "
                                             "{print $2; if (sub(/-image-/, \"-modules-\", $2)) print $2}'"
                                           : "linux-image-cloud-amd64 | awk '/Depends/ {print $2}'";
  return fmt::format("mkdir -p {0} && (cd {0} && apt-get download $(apt-cache depends {1}))",
                     cache_folder().string(), packages);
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
