#pragma once
// The image in which nodes and agents run: our programs as they are on this machine, the packet filter's
// tools, and the programs of a system that is not ours, each with its libraries. Nothing is downloaded or
// built.

#include "common/result.h"
#include "controller/env/docker/engine.h"

#include <string>
#include <vector>

namespace ordeal::env::docker {

/// Where our programs are in the image.
inline constexpr const char* kProgramFolder = "/opt/ordeal/bin";
/// Of images that were made here.
inline constexpr const char* kImageLabel = "ordeal.image";

struct ImageContent {
  std::string programs;             ///< folder of ours
  std::vector<std::string> others;  ///< paths, or names found in PATH
  std::string user;                 ///< of /etc/passwd, whom the others become; empty: nobody
};

/// The name of an image with this content, which is sent to the engine when it has none. kNotFound: a program
/// is not on this machine.
[[nodiscard]] Result<std::string> provide_image(const Engine& engine, const ImageContent& content);

/// The same files as a tar archive, and `ordeal` with the plans and systems that come with it.
[[nodiscard]] Result<std::string> pack_root(const ImageContent& content);

/// Paths out of what `ldd` prints, the loader among them. kNotFound: a library is missing.
[[nodiscard]] Result<std::vector<std::string>> libraries_in(std::string_view ldd_output);

}  // namespace ordeal::env::docker
