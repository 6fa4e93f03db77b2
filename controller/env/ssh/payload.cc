#include "controller/env/ssh/payload.h"

#include "controller/env/container/image.h"
#include "nemesis/keeper/protocol.h"
#include "nemesis/shim/find_library.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>

namespace ordeal::env::ssh {
namespace {

namespace fs = std::filesystem;

/// Its libraries work only with the loader of the same version, which is the machine's.
bool is_part_of_glibc(const std::string& name) {
  constexpr std::array kParts = {"ld-linux", "libc.so",    "libm.so",   "libmvec.so",    "libdl.so",
                                 "librt.so", "libutil.so", "libanl.so", "libpthread.so", "libresolv.so"};
  return std::ranges::any_of(kParts, [&](const char* part) { return name.starts_with(part); });
}

/// `files`: path in the run's folder -> file of this machine.
Status add_program(std::map<std::string, std::string>& files, const std::string& file) {
  const std::string name = fs::path(file).filename();
  if (std::error_code missing; !fs::exists(file, missing))
    return Error{ErrorCode::kNotFound, fmt::format("{} is missing. Build the target {}", file, name)};
  files[fmt::format("{}/{}", keeper::kProgramsFolder, name)] = file;
  const auto said = os::run_command({"ldd", file});
  if (!said.ok()) return said.error();
  if (said->exit_code != 0) return {};  // static
  const auto libraries = docker::libraries_in(said->text);
  if (!libraries.ok()) return libraries.error();
  for (const std::string& library : *libraries) {
    const std::string library_name = fs::path(library).filename();
    if (!is_part_of_glibc(library_name))
      files[fmt::format("{}/{}", keeper::kLibrariesFolder, library_name)] = library;
  }
  return {};
}

/// Everybody may read and execute it, because the node's user is not its owner. The run's folder is closed.
Status add_copy(docker::Archive& archive, const std::string& path, const fs::path& file) {
  const Result<std::string> content = os::read_file(file, os::kNoSizeLimit);
  if (!content.ok()) return content.error();
  archive.add_file(path, *content, 0755);
  return {};
}

Status add_system(docker::Archive& archive, const std::string& folder) {
  archive.add_folder(kSystemFolder);
  Status done;
  std::error_code error;
  for (fs::recursive_directory_iterator it(folder, error), end; done.ok() && !error && it != end;
       it.increment(error)) {
    const std::string path = kSystemFolder / it->path().lexically_relative(folder);
    std::error_code dangling;
    if (it->is_regular_file(dangling))
      done = add_copy(archive, path, it->path());
    else if (it->is_symlink(dangling))
      archive.add_link(path, fs::read_symlink(it->path(), dangling).string());
    else if (it->is_directory(dangling))
      archive.add_folder(path);
  }
  return error ? os::path_error("read", folder, error.value()) : done;
}

}  // namespace

Result<Payload> pack_payload(const std::string& programs, std::vector<std::string> others,
                             const std::string& system) {
  std::map<std::string, std::string> files;
  others.emplace_back("ordeal-keeper");
  for (const std::string& name : others) {
    if (Status added = add_program(files, fmt::format("{}/{}", programs, name)); !added.ok())
      return added.error();
  }
  // Without it, the agent says which faults are not available.
  if (const std::string shim = shim::find_library(programs); !shim.empty())
    files[fmt::format("{}/{}", keeper::kProgramsFolder, kShimName)] = shim;
  docker::Archive archive;
  for (const auto& [path, file] : files) {
    if (Status added = add_copy(archive, path, file); !added.ok()) return added.error();
  }
  if (Status added = system.empty() ? Status() : add_system(archive, system); !added.ok())
    return added.error();
  Payload payload;
  std::string bytes = std::move(archive).finish();
  bytes.resize(bytes.size() - payload.own.size());  // The mark of the end is in the second part.
  payload.common = std::make_shared<const std::string>(std::move(bytes));
  return payload;
}

}  // namespace ordeal::env::ssh
