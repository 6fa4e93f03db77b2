#include "controller/env/vm/image_files.h"

#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/env/container/image.h"
#include "controller/env/interpreters.h"
#include "controller/env/vm/packages.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>
#include <glob.h>
#include <unistd.h>

#include <array>
#include <fstream>

namespace ordeal::env::vm {
namespace {

namespace fs = std::filesystem;

/// The last two are for the shell, and may be missing.
constexpr std::array kBasePackages = {"bash",       "coreutils",    "dash",     "e2fsprogs", "findutils",
                                      "grep",       "iproute2",     "iptables", "kmod",      "libc-bin",
                                      "mount",      "ncurses-base", "netbase",  "procps",    "sed",
                                      "util-linux", "curl",         "gdb"};
constexpr std::array kUnusedFolders = {"/usr/share/doc/",    "/usr/share/i18n/", "/usr/share/info/",
                                       "/usr/share/locale/", "/usr/share/man/",  "/var/"};
constexpr std::array kModuleFolders = {"modules.",
                                       "kernel/arch/x86/crypto/",
                                       "kernel/crypto/",
                                       "kernel/lib/",
                                       "kernel/net/",
                                       "kernel/fs/configfs/",
                                       "kernel/fs/ext4/",
                                       "kernel/fs/fuse/",
                                       "kernel/fs/jbd2/",
                                       "kernel/fs/mbcache",
                                       "kernel/drivers/block/loop",
                                       "kernel/drivers/block/null_blk/",
                                       "kernel/drivers/net/ifb",
                                       "kernel/drivers/net/veth"};

bool begins_with_any(std::string_view text, const auto& prefixes) {
  return std::ranges::any_of(prefixes, [&](std::string_view prefix) { return text.starts_with(prefix); });
}

bool lies_in(const fs::path& path, const fs::path& folder) {
  return !folder.empty() && (path / "").string().starts_with((folder / "").string());
}

bool has_right(const fs::path& file, fs::perms right) {
  std::error_code ignored;  // Ignored: it then has none.
  const fs::file_status status = fs::status(file, ignored);
  return fs::is_regular_file(status) && (status.permissions() & right) != fs::perms::none;
}

fs::path real_path(const fs::path& path) {
  std::error_code ignored;  // Ignored: it is then empty.
  return fs::canonical(path, ignored);
}

/// Empty for a binary.
std::vector<std::string> interpreter_of(const fs::path& file) {
  std::string start(256, '\n');
  std::ifstream(file, std::ios::binary).read(start.data(), std::ssize(start));
  return split_at<std::string>(start.starts_with("#!") ? start.substr(2, start.find('\n') - 2) : "", " \t\r");
}

std::vector<fs::path> files_below(const fs::path& folder) {
  std::vector<fs::path> files;
  std::error_code error;  // Ignored: a file has nothing below it.
  for (fs::recursive_directory_iterator at(folder, fs::directory_options::skip_permission_denied, error), end;
       at != end; at.increment(error)) {
    const std::string name = at->path().filename();
    if (name == ".git" || name == ".env" || name.starts_with(".env.")) {
      at.disable_recursion_pending();
    } else {
      files.push_back(at->path());
    }
  }
  return files;
}

class Chooser {
 public:
  Chooser(const GuestNeeds& needs, Packages packages) : needs_(needs), packages_(std::move(packages)) {}

  Result<ImageFiles> choose(const Kernel& kernel, const std::string& programs, const fs::path& system) && {
    if (Status added = add_paths(); !added.ok()) return added.error();
    std::set<std::string> words = needs_.words;
    for (const fs::path& file : files_below(system)) note_program(file, words);
    while (!words.empty()) words = add_programs(words);
    add_as(os::find_program("busybox").value_or(""), "/opt/ordeal/tools/busybox");
    const Result<docker::Packed> linked = docker::pack_with_controller({programs, binaries_, ""});
    if (!linked.ok()) return Error{ErrorCode::kUnsupported, linked.error().message};
    for (const auto& [path, file] : linked->files) {
      if (path != file) {
        add_as(file, path);
      } else if (!lies_in(real_path(file), real_path(system))) {
        add(file);
      }
    }
    for (const auto& [path, file] : chosen_.files) chosen_.unpackaged.insert(path);
    if (Status added = add_packages(); !added.ok()) return added.error();
    for (const fs::path& file : files_below(kernel.modules())) {
      const fs::path relative = file.lexically_relative(kernel.modules());
      if (begins_with_any(relative.string(), kModuleFolders))
        add_as(file, add("/lib") / "modules" / kernel.version / relative);
    }
    return std::move(chosen_);
  }

 private:
  void add_as(const fs::path& file, const fs::path& path) {
    if (has_right(file, fs::perms::all)) chosen_.files[path] = file;
  }

  /// Adds the path's file and the links on the way to it. Gives the canonical path.
  fs::path add(const fs::path& path, bool only_public = false) {
    if (!path.has_relative_path()) return "/";
    if (const auto known = resolved_.find(path); known != resolved_.end()) return known->second;
    const fs::path folder = add(path.parent_path());
    fs::path here = path.filename() == ".."                          ? folder.parent_path()
                    : path.filename() == "." || !path.has_filename() ? folder
                                                                     : folder / path.filename();
    resolved_[path] = here;  // Ends a loop of links.
    std::error_code no_link;
    if (const fs::path target = fs::read_symlink(here, no_link); !no_link) {
      chosen_.links[here] = target;
      here = resolved_[path] = add(folder / target, only_public);
    } else if (has_right(here, only_public ? fs::perms::others_read : fs::perms::all)) {
      chosen_.files[here] = here;
    }
    return here;
  }

  Status add_paths() {
    if (Status fit = check_paths(needs_); !fit.ok()) return fit;
    for (const std::string& given : needs_.paths) {
      add(given);
      for (const fs::path& file : files_below(real_path(given))) {
        // A link may lead anywhere, so its target is not taken.
        std::error_code no_link;
        const fs::path target = fs::read_symlink(file, no_link);
        no_link ? void(add(file)) : void(chosen_.links[file] = target);
      }
    }
    return {};
  }

  void note_program(const fs::path& file, std::set<std::string>& words) {
    if (!has_right(file, fs::perms::owner_exec)) return;
    const std::vector<std::string> interpreter = interpreter_of(file);
    words.insert(interpreter.begin(), interpreter.end());
    if (interpreter.empty()) binaries_.push_back(fs::absolute(file));
  }

  [[nodiscard]] static std::vector<fs::path> find(const std::string& word) {
    if (word.find('/') == std::string::npos) {
      const std::optional<std::string> found = os::find_program(word);
      return found && found->starts_with('/') ? std::vector<fs::path>{*found} : std::vector<fs::path>();
    }
    glob_t matches{};
    std::vector<fs::path> found;
    if (word.starts_with('/') && ::glob(word.c_str(), 0, nullptr, &matches) == 0)
      found.assign(matches.gl_pathv, matches.gl_pathv + matches.gl_pathc);
    ::globfree(&matches);
    std::erase_if(found, [](const fs::path& file) { return !has_right(file, fs::perms::all); });
    return found;
  }

  /// Gives the words that these programs bring up.
  std::set<std::string> add_programs(const std::set<std::string>& words) {
    std::multimap<std::string, fs::path> found;
    std::set<std::string> files;
    for (const std::string& word : words) {
      for (const fs::path& file : seen_.insert(word).second ? find(word) : std::vector<fs::path>())
        files.insert(real_path(found.emplace(word, file)->second));
    }
    const std::map<std::string, std::string> owners = packages_.owners(files);
    std::set<std::string> more;
    for (const auto& [word, file] : found) {
      const bool is_name = word.find('/') == std::string::npos;
      const std::string usual = "/usr/bin/" + word;
      if (const auto owner = owners.find(real_path(file)); owner != owners.end()) {
        wanted_.push_back(owner->second);
      } else if (is_name && names_interpreter(word) && !chosen_.files.contains(real_path(file)) &&
                 has_right(usual, fs::perms::others_exec)) {
        chosen_.notes.push_back(
            fmt::format("the guest runs {} in place of {}, which no package has installed", usual,
                        terminal_text(file.string())));
        more.insert(usual);
        continue;
      } else if (has_right(file, fs::perms::owner_exec)) {
        note_program(file, more);
      } else {
        continue;
      }
      const bool is_packaged = owners.contains(real_path(file));
      // The image must not depend on which link in PATH has led to the program.
      const fs::path program = add(is_name ? real_path(file) : file, is_packaged);
      if (is_name && program != real_path(usual)) chosen_.links["/opt/ordeal/path/" + word] = program;
      if (is_name && program == real_path(usual)) add(usual);
    }
    return more;
  }

  Status add_packages() {
    wanted_.insert(wanted_.end(), kBasePackages.begin(), kBasePackages.end());
    wanted_.insert(wanted_.end(), needs_.packages.begin(), needs_.packages.end());
    chosen_.packages = packages_.closure(wanted_);
    const Result<std::vector<std::string>> paths = packages_.paths(chosen_.packages);
    if (!paths.ok()) return paths.error();
    for (const fs::path path : *paths) {
      if (begins_with_any(path.string(), kUnusedFolders)) continue;
      // What others may not read, such as a server's settings, may hold a password.
      chosen_.unpackaged.erase(add(path, /*only_public=*/true));
      // Without it, each start of Python compiles the module.
      if (path.extension() == ".py" && seen_.insert(path.parent_path() / "__pycache__").second)
        for (const fs::path& compiled : os::list_folder(path.parent_path() / "__pycache__"))
          add(compiled, true);
    }
    // No package lists the links that update-alternatives makes.
    for (const char* folder : {"/usr/bin", "/usr/sbin", "/usr/lib/x86_64-linux-gnu"}) {
      for (const fs::path& link : os::list_folder(folder)) {
        std::error_code ignored;  // Ignored: it is then no link.
        if (fs::read_symlink(link, ignored).string().starts_with("/etc/alternatives/") &&
            chosen_.files.contains(real_path(link)))
          add(link);
      }
    }
    return {};
  }

  const GuestNeeds& needs_;
  const Packages packages_;
  ImageFiles chosen_;
  std::map<std::string, fs::path> resolved_;
  std::set<std::string> seen_;
  std::vector<std::string> wanted_;    ///< packages
  std::vector<std::string> binaries_;  ///< of no package
};

}  // namespace

Status check_paths(const GuestNeeds& needs) {
  for (const std::string& given : needs.paths) {
    const fs::path path = given.starts_with('/') ? real_path(given) : "";
    if (path.empty())
      return invalid_argument(fmt::format(
          "vm.paths in system.yaml names {}, which is not the absolute path of a file or a folder",
          terminal_text(given)));
    if (lies_in(real_path(os::variable("HOME")), path) || lies_in("/root", path) || lies_in("/home", path) ||
        path.parent_path() == "/home")
      return invalid_argument(fmt::format(
          "vm.paths in system.yaml names {}, which holds a home folder. Name only the program's own folder",
          terminal_text(given)));
  }
  return {};
}

Result<ImageFiles> choose_image_files(const GuestNeeds& needs, const Kernel& kernel,
                                      const std::string& programs, const fs::path& system) {
  Result<Packages> packages = Packages::read();
  return packages.ok() ? Chooser(needs, *std::move(packages)).choose(kernel, programs, system)
                       : packages.error();
}

}  // namespace ordeal::env::vm
