#pragma once
// Chooses the files of a guest's image: Ordeal, the kernel's modules, and the installed programs that a
// system names. They have the same paths in the guest as here.

#include "controller/env/guest_needs.h"
#include "controller/env/vm/kernel.h"

#include <map>
#include <set>

namespace ordeal::env::vm {

struct ImageFiles {
  std::map<std::string, std::string> files;     ///< path in the guest -> file of this machine
  std::map<std::string, std::string> links;     ///< path -> target
  std::map<std::string, std::string> packages;  ///< name -> version
  std::set<std::string> unpackaged;             ///< the paths of the files that came from elsewhere
  std::vector<std::string> notes;
};

/// kInvalidArgument: one of `needs.paths` is missing, or holds a home folder.
[[nodiscard]] Status check_paths(const GuestNeeds& needs);

/// `programs` is the folder of Ordeal's own. `system` is the system's folder, and need not exist. Its files
/// stay out of the image, but their libraries and interpreters go in. kInvalidArgument: one of `needs.paths`
/// is wrong.
[[nodiscard]] Result<ImageFiles> choose_image_files(const GuestNeeds& needs, const Kernel& kernel,
                                                    const std::string& programs,
                                                    const std::filesystem::path& system);

}  // namespace ordeal::env::vm
