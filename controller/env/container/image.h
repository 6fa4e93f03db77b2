#pragma once
// The image in which nodes and agents run: our programs as they are on this machine, the packet filter's
// tools, and the programs of a system that is not ours, each with its libraries. Nothing is downloaded or
// built.

#include "common/result.h"

#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::docker {

/// Where our programs are in the image.
inline constexpr const char* kProgramFolder = "/opt/ordeal/bin";

struct ImageContent {
  std::string programs;             ///< folder of ours
  std::vector<std::string> others;  ///< paths, or names found in PATH
  std::string user;                 ///< of /etc/passwd, whom the others become; empty: nobody
};

/// What is where in the image.
struct Packed {
  std::map<std::string, std::string> files;  ///< path -> file of this machine
  std::map<std::string, std::string> links;  ///< path -> path
};

/// The files of an image with this content. kNotFound: a program is not on this machine.
[[nodiscard]] Result<Packed> pack_programs(const ImageContent& content);
/// The same, and `ordeal`.
[[nodiscard]] Result<Packed> pack_with_controller(const ImageContent& content);
/// The text of /etc/passwd: root, and this user.
[[nodiscard]] std::string users_of(const std::string& user);
/// Another text as soon as any of the files is another one.
[[nodiscard]] std::string fingerprint(const Packed& packed, const std::string& users);
/// The image's root as a tar archive. kPermissionDenied: a file cannot be read.
[[nodiscard]] Result<std::string> make_archive(const Packed& packed, const std::string& users);

/// The same files as a tar archive, and `ordeal` with the plans and systems that come with it.
[[nodiscard]] Result<std::string> pack_root(const ImageContent& content);

/// Paths out of what `ldd` prints, the loader among them. kNotFound: a library is missing.
[[nodiscard]] Result<std::vector<std::string>> libraries_in(std::string_view ldd_output);

}  // namespace ordeal::env::docker
