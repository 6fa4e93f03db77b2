#pragma once
// How our programs get into a cluster: as an image that is made without Docker, and from there into the
// images of others.

#include "common/result.h"
#include "controller/env/container/image.h"

#include <string>
#include <vector>

namespace ordeal::env::k8s {

/// Of this build, and so of its image.
#ifdef __aarch64__
inline constexpr const char* kArchitecture = "arm64";
#else
inline constexpr const char* kArchitecture = "amd64";
#endif

/// Checks the tag, and writes an archive as `docker save` does, with `ordeal` and its plans too. Returns its
/// size in bytes. Other errors are those of docker::pack_root.
[[nodiscard]] Result<std::size_t> write_image(const std::string& tag, const docker::ImageContent& content,
                                              const std::string& file);

/// Copies supervisor, shim and this program, with its libraries and their loader, to a folder. From there
/// they run in any image. kPermissionDenied.
[[nodiscard]] Status copy_programs(const std::string& folder);
/// The command that runs this program from there.
[[nodiscard]] std::vector<std::string> copied_ordeal(const std::string& folder);
/// The command that runs this program once more, from wherever it is.
[[nodiscard]] std::vector<std::string> this_ordeal();

}  // namespace ordeal::env::k8s
