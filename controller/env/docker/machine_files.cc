#include "controller/env/docker/machine_files.h"

#include "controller/env/interpreters.h"
#include "os/process.h"

#include <algorithm>
#include <filesystem>
#include <fstream>

namespace ordeal::env::docker {

std::vector<Mount> machine_mounts() {
  std::vector<Mount> mounts;
  for (const char* path :
       {"/usr", "/bin", "/sbin", "/lib", "/lib64", "/etc/alternatives", "/etc/ld.so.cache", "/etc/group"}) {
    std::error_code missing;
    const std::string source = std::filesystem::canonical(path, missing);
    if (!missing) mounts.push_back({source, path, true});
  }
  return mounts;
}

std::vector<std::string> programs_to_pack(const System& system) {
  if (!system.image.empty()) return {};
  const std::vector<Mount> mounts = machine_mounts();
  std::vector<std::string> programs = system.programs;
  std::erase_if(programs, [&](const std::string& program) {
    // Before the nodes' folders are known, "{{folder}}/server" is a path that does not exist.
    const std::string path =
        program.find('/') == std::string::npos ? os::find_program(program).value_or("") : program;
    std::error_code missing;
    const std::string file = std::filesystem::canonical(path, missing);
    if (missing) return !path.empty();
    // Neither an interpreter nor the script of its version manager works alone. In the container, PATH then
    // leads on to /usr/bin.
    if (path != program && (names_interpreter(program) || std::ifstream(file).get() == '#') &&
        std::filesystem::exists("/usr/bin/" + program, missing))
      return true;
    return std::any_of(mounts.begin(), mounts.end(), [&](const Mount& mount) {
      return path.starts_with(mount.target + "/") && file.starts_with("/usr/");
    });
  });
  return programs;
}

}  // namespace ordeal::env::docker
