#include "controller/env/container/image.h"

#include "controller/env/container/archive.h"
#include "nemesis/shim/find_library.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>

#include <pwd.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <sstream>

namespace ordeal::env::docker {
namespace {

namespace fs = std::filesystem;

constexpr const char* kLoaderCache = "/etc/ld.so.cache";
constexpr std::array kFilterTools = {"iptables",  "iptables-save",  "iptables-restore",
                                     "ip6tables", "ip6tables-save", "ip6tables-restore"};

Error lacks(const std::string& program, std::string_view remedy) {
  return {ErrorCode::kNotFound,
          fmt::format("{} is missing on this machine. To fix this: {}", program, remedy)};
}

/// The programs of the portable archive look for their libraries relative to their own folder.
std::string path_in_image(const std::string& library) {
  const std::size_t bundled = library.rfind("/../lib/ordeal/");
  if (bundled == std::string::npos) return library;
  return fs::path(kProgramFolder + library.substr(bundled)).lexically_normal();
}

/// A file with all that the loader will look for.
Status pack(Packed& packed, const std::string& path, const std::string& file) {
  if (!packed.files.emplace(path, file).second) return {};
  const auto said = os::run_command({"ldd", file});
  if (!said.ok()) return lacks("ldd", "apt-get install libc-bin");
  if (said->exit_code != 0) return {};  // static
  const auto libraries = libraries_in(said->text);
  if (!libraries.ok()) return Error{libraries.error().code, file + ": " + libraries.error().message};
  for (const std::string& library : *libraries) packed.files.emplace(path_in_image(library), library);
  return {};
}

Status pack_ours(Packed& packed, const std::string& programs) {
  for (const char* name : {"ordeal-agent", "ordeal-node", "ordeal-supervisor"}) {
    const std::string file = programs + "/" + name;
    if (!fs::exists(file)) return lacks(file, fmt::format("build it (target {})", name));
    if (Status done = pack(packed, fmt::format("{}/{}", kProgramFolder, name), file); !done.ok()) return done;
  }
  const std::string shim = shim::find_library(programs);
  if (shim.empty()) return {};  // the agents say which faults cannot be had without it
  return pack(packed, fmt::format("{}/{}", kProgramFolder, fs::path(shim).filename().string()), shim);
}

/// The tools are names of one program, which looks for its extensions beside its library.
Status pack_packet_filter(Packed& packed) {
  for (const char* tool : kFilterTools) {
    const auto found = os::find_program(tool);
    if (!found) return lacks(tool, "apt-get install iptables");
    std::error_code error;
    const std::string program = fs::canonical(*found, error);
    if (error) return lacks(*found, "apt-get install iptables");
    if (Status done = pack(packed, program, program); !done.ok()) return done;
    const std::string name = fmt::format("/usr/sbin/{}", tool);
    if (name != program) packed.links[name] = program;
  }
  std::set<fs::path> folders;
  for (const auto& [path, file] : packed.files) {
    std::error_code error;
    if (path.find("libxtables") != std::string::npos)
      folders.insert(fs::canonical(file, error).parent_path() / "xtables");
  }
  for (const fs::path& folder : folders) {
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(folder, error))
      packed.files.emplace(entry.path(), entry.path());
  }
  return {};
}

bool is_script(const std::string& file) {
  std::ifstream stream(file, std::ios::binary);
  return stream.get() == '#' && stream.get() == '!';
}

Status pack_others(Packed& packed, const std::vector<std::string>& programs) {
  for (const std::string& program : programs) {
    const auto found = program.find('/') == std::string::npos ? os::find_program(program)
                       : fs::exists(program)                  ? std::optional(program)
                                                              : std::nullopt;
    if (!found) return lacks(program, "install it, or set `node.image` to an image that contains it");
    std::error_code error;
    const std::string file = fs::canonical(*found, error);
    if (is_script(file))
      return Error{ErrorCode::kUnsupported,
                   fmt::format("{} is a script, so Ordeal cannot copy its dependencies from this machine. "
                               "Set `node.image` in system.yaml to an image that contains them",
                               *found)};
    if (Status done = pack(packed, file, file); !done.ok()) return done;
    if (file != *found) packed.links[*found] = file;
  }
  return {};
}

}  // namespace

Result<Packed> pack_programs(const ImageContent& content) {
  Packed packed;
  Status done = pack_ours(packed, content.programs);
  if (done.ok()) done = pack_packet_filter(packed);
  if (done.ok()) done = pack_others(packed, content.others);
  if (!done.ok()) return done.error();
  // The loader finds a library outside its default folders only through its cache.
  if (fs::exists(kLoaderCache)) packed.files.emplace(kLoaderCache, kLoaderCache);
  return packed;
}

std::string fingerprint(const Packed& packed, const std::string& users) {
  std::uint64_t hash = 14695981039346656037U;  // FNV-1a
  const auto add = [&](std::string_view text) {
    for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 1099511628211U;
  };
  add(users);
  for (const auto& [path, file] : packed.files) {
    struct stat facts {};
    ::stat(file.c_str(), &facts);
    add(fmt::format("{} {} {} {}.{}\n", path, file, facts.st_size, facts.st_mtim.tv_sec,
                    facts.st_mtim.tv_nsec));
  }
  for (const auto& [path, target] : packed.links) add(fmt::format("{} -> {}\n", path, target));
  return fmt::format("{:016x}", hash);
}

std::string users_of(const std::string& user) {
  std::string text = "root:x:0:0:root:/root:/usr/sbin/nologin\n";
  const passwd* entry = user.empty() ? nullptr : ::getpwnam(user.c_str());  // NOLINT(concurrency-mt-unsafe)
  if (entry != nullptr && entry->pw_uid != 0)
    text +=
        fmt::format("{}:x:{}:{}::{}:/usr/sbin/nologin\n", user, entry->pw_uid, entry->pw_gid, entry->pw_dir);
  return text;
}

Result<std::string> make_archive(const Packed& packed, const std::string& users) {
  Archive archive;
  archive.add_folder("tmp", 01777);
  archive.add_folder("run");
  archive.add_folder("store", 01777);  // `ordeal`'s default, for a user other than root
  archive.add_file("etc/passwd", users);
  for (const auto& [path, file] : packed.files) {
    const auto content = os::read_file(file, os::kNoSizeLimit);
    if (!content.ok()) return Error{ErrorCode::kPermissionDenied, fmt::format("cannot read {}", file)};
    archive.add_file(path, *content, 0755);
  }
  for (const auto& [path, target] : packed.links) archive.add_link(path, target);
  return std::move(archive).finish();
}

Result<std::vector<std::string>> libraries_in(std::string_view ldd_output) {
  std::vector<std::string> found;
  std::istringstream lines{std::string(ldd_output)};
  for (std::string line; std::getline(lines, line);) {
    if (line.find("not found") != std::string::npos)
      return Error{ErrorCode::kNotFound,
                   "a library is missing: " + line.substr(line.find_first_not_of("\t "))};
    // "libc.so.6 => /lib/libc.so.6 (0x7f...)", and the loader: "/lib64/ld-linux-x86-64.so.2 (0x7f...)".
    // A path may have spaces.
    line = line.substr(0, line.rfind(" (0x"));
    const std::size_t blank = std::min(line.find("\t/"), line.find(" /"));
    if (blank == std::string::npos) continue;
    line.erase(0, blank + 1);
    found.push_back(line.substr(0, line.find(" => ")));
  }
  return found;
}

Result<Packed> pack_with_controller(const ImageContent& content) {
  Result<Packed> packed = pack_programs(content);
  if (!packed.ok()) return packed;
  const Status done = pack(*packed, fmt::format("{}/ordeal", kProgramFolder), content.programs + "/ordeal");
  return done.ok() ? packed : done.error();
}

Result<std::string> pack_root(const ImageContent& content) {
  Result<Packed> packed = pack_with_controller(content);
  if (!packed.ok()) return packed.error();
  for (const char* shipped : {"../share/ordeal/plans", "../share/ordeal/systems"}) {
    std::error_code absent;
    for (const auto& entry : fs::recursive_directory_iterator(fs::path(content.programs) / shipped, absent)) {
      const fs::path there = kProgramFolder + entry.path().string().substr(content.programs.size());
      if (entry.is_regular_file()) packed->files.emplace(there.lexically_normal(), entry.path());
    }
  }
  return make_archive(*packed, users_of(content.user));
}

}  // namespace ordeal::env::docker
