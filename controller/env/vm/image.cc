#include "controller/env/vm/image.h"

#include "common/text_parts.h"
#include "controller/env/container/image.h"
#include "controller/env/vm/image_files.h"
#include "controller/env/vm/layout.h"
#include "controller/env/vm/scripts.h"
#include "os/files.h"
#include "os/json.h"
#include "os/process.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <boost/json/serialize.hpp>

#include <array>
#include <cerrno>

namespace ordeal::env::vm {
namespace {

namespace fs = std::filesystem;

constexpr CacheKind kImages{"image", 12};
constexpr const char* kImageFacts = "image.json";
/// Linux maps persistent memory in such sections.
constexpr std::uint64_t kSectionBytes = std::uint64_t{128} << 20U;

using Texts = std::map<std::string, std::string>;

Texts texts_of_image(const std::string& user) {
  Texts texts{{"/etc/passwd", "root:x:0:0::/root:/bin/bash\nnobody:x:65534:65534::/tmp:/bin/sh\n"},
              {"/etc/group", "root:x:0:\nnogroup:x:65534:\n"},
              {"/etc/hosts", "127.0.0.1 localhost guest\n::1 localhost\n"},
              {kShellScript, std::string(kShellScriptText)}};
  if (user.empty() || user == "root" || user == "nobody") return texts;
  texts["/etc/passwd"] += fmt::format("{}:x:1000:1000::/tmp:/bin/sh\n", user);
  texts["/etc/group"] += fmt::format("{}:x:1000:\n", user);
  return texts;
}

/// In cpio's "new ASCII" format, as the kernel reads it. No archiver leaves out the times and the inodes.
Result<std::string> make_initrd(const Kernel& kernel) {
  const std::string busybox = os::find_program("busybox").value_or("busybox");
  const Result<std::string> order =
      run_tool({"modprobe", "--config", "/dev/null", "--dirname", kernel.root.folder, "--set-version",
                kernel.version, "--show-depends", "--all", "nd_e820", "nd_pmem", "erofs", "overlay"});
  if (!order.ok()) return order.error();
  Texts files{{"/bin/busybox", busybox}};
  const Result<std::string> linked = run_tool({"ldd", busybox});  // It fails for a static one.
  if (const auto libraries = docker::libraries_in(linked.ok() ? *linked : ""); libraries.ok())
    for (const std::string& library : *libraries) files[library] = library;
  std::set<std::string> modules;
  for (const std::string_view line : split_at(*order, "\n")) {
    const fs::path module = without_blanks(line.substr(std::min(line.find('/'), line.size())));
    if (line.starts_with("insmod") && modules.insert(module).second)
      files[fmt::format("/modules/{:02}-{}", modules.size(), module.filename().string())] = module;
  }
  std::string archive;
  const auto add = [&](const std::string& path, unsigned mode, std::string_view content) {
    archive += fmt::format("070701{0:08x}{1:08x}{0:016x}{2:08x}{0:08x}{3:08x}{0:032x}{4:08x}{0:08x}{5}", 0,
                           mode, 1, content.size(), path.size() + 1, path);
    archive.resize((archive.size() + 4) / 4 * 4);
    archive += content;
    archive.resize((archive.size() + 3) / 4 * 4);
  };
  for (const auto& [path, file] : files) {
    const Result<std::string> content = os::read_file(file);
    if (!content.ok()) return content.error();
    for (std::size_t slash = 0; (slash = path.find('/', slash + 1)) != std::string::npos;)
      add(path.substr(0, slash), S_IFDIR | 0755, "");
    add(path, S_IFREG | 0755, *content);
  }
  add("/init", S_IFREG | 0755, kBootScript);
  add("TRAILER!!!", 0, "");
  return archive;
}

/// Links come last, so that nothing is written through one.
Status stage(const ImageFiles& chosen, const Texts& texts, const std::string& root) {
  std::error_code error;
  for (const Texts* paths : {&chosen.files, &texts, &chosen.links}) {
    for (const auto& [path, what] : *paths)
      fs::create_directories(fs::path(root + path).parent_path(), error);
  }
  for (const auto& [path, file] : chosen.files) {
    if (!fs::copy_file(file, root + path, error)) return os::path_error("copy", file, error.value());
  }
  for (const auto& [path, text] : texts) {
    if (Status written = os::replace_file(root + path, text, os::Durable::kNo); !written.ok()) return written;
  }
  for (const auto& [path, target] : chosen.links) fs::create_symlink(target, root + path, error);
  const auto make_plain = [&](const std::string& staged) {
    const std::string path = staged.substr(root.size());
    struct stat facts {};
    ::lstat(staged.c_str(), &facts);
    if (!S_ISLNK(facts.st_mode))
      ::chmod(staged.c_str(), (facts.st_mode & S_IXUSR) != 0 || path == kShellScript ? 0755 : 0644);
    // Python compares the time of a module with that in its compiled form.
    if (!path.ends_with(".py") || !chosen.files.contains(path) ||
        ::stat(chosen.files.at(path).c_str(), &facts) != 0)
      facts.st_mtime = 1;
    const std::array<timespec, 2> times{{{facts.st_mtime, 0}, {facts.st_mtime, 0}}};
    ::utimensat(AT_FDCWD, staged.c_str(), times.data(), AT_SYMLINK_NOFOLLOW);
  };
  for (const auto& entry : fs::recursive_directory_iterator(root, error)) make_plain(entry.path());
  make_plain(root);
  return {};
}

Result<std::string> hash_image(const fs::path& folder) {
  std::string hashes;
  for (const char* name : {kKernelFile, kInitrdFile, kRootFile}) {
    Result<std::string> hash = hash_file(folder / name);
    if (!hash.ok()) return hash;
    hashes += *hash;
  }
  return short_hash(hashes);
}

Status pack_image(const ImageFiles& chosen, const Texts& texts, const Kernel& kernel,
                  const fs::path& folder) {
  const Result<std::string> initrd = make_initrd(kernel);
  Status status = initrd.ok() ? os::replace_file(folder / kInitrdFile, *initrd) : initrd.error();
  if (status.ok()) status = stage(chosen, texts, folder / "root");
  if (!status.ok()) return status;
  // The variable fixes the time of the build, and leaves the earlier times of files.
  const Result<std::string> made =
      run_tool({"env", "SOURCE_DATE_EPOCH=4000000000", os::find_program("mkfs.erofs").value_or("mkfs.erofs"),
                "--quiet", "--all-root", "-x-1", "-Enoinline_data", "-U",
                "6f726465-616c-4000-8000-000000000000", folder / kRootFile, folder / "root"});
  if (!made.ok()) return made.error();
  std::error_code error;
  fs::remove_all(folder / "root", error);
  fs::resize_file(folder / kRootFile,
                  (fs::file_size(folder / kRootFile, error) / kSectionBytes + 1) * kSectionBytes, error);
  if (!fs::copy_file(kernel.program(), folder / kKernelFile, error))
    return os::path_error("copy", kernel.program(), error.value());
  boost::json::object parts;
  for (const auto& [name, version] : chosen.packages) parts["package " + name] = version;
  for (const std::string& path : chosen.unpackaged) {
    const Result<std::string> hash = hash_file(chosen.files.at(path));
    parts["file " + path] = hash.ok() ? *hash : "";
  }
  const Result<std::string> of_kernel = hash_file(kernel.program());
  const Result<std::string> hash = of_kernel.ok() ? hash_image(folder) : of_kernel;
  if (!hash.ok()) return hash.error();
  parts["kernel"] = fmt::format("{} ({})", kernel.version, *of_kernel);
  return os::replace_file(folder / kImageFacts,
                          serialize(boost::json::object{{"hash", *hash}, {"parts", parts}}));
}

Image read_image(const CacheEntry& entry, const std::string& key) {
  const Result<std::string> text = os::read_file(entry.folder / kImageFacts);
  const boost::json::value facts = os::read_json(text.ok() ? *text : "");
  Image image{entry, key, os::text_at(facts, "/hash"), {}};
  for (const auto& part : os::object_at(facts, "/parts"))
    image.parts[std::string(part.key())] = os::text_at(part.value(), "");
  return image;
}

}  // namespace

Result<Image> make_image(const GuestNeeds& needs, const std::string& programs, const fs::path& system,
                         const Note& note) {
  const Result<Kernel> kernel = open_kernel();
  const Result<ImageFiles> chosen =
      kernel.ok() ? choose_image_files(needs, *kernel, programs, system) : kernel.error();
  if (!chosen.ok()) return chosen.error();
  for (const std::string& text : chosen->notes) note("note: " + text);
  const Texts texts = texts_of_image(needs.user);
  docker::Packed all{chosen->files, chosen->links};
  all.files[kKernelFile] = kernel->program();
  // The scripts are part of `ordeal`.
  const std::string key = docker::fingerprint(all, needs.user);
  const Result<CacheEntry> entry = find_or_make_entry(kImages, key, [&](const fs::path& folder) {
    note(fmt::format("packing an image of {} packages into {}", chosen->packages.size(),
                     cache_folder().string()));
    return pack_image(*chosen, texts, *kernel, folder);
  });
  return entry.ok() ? Result<Image>(read_image(*entry, key)) : entry.error();
}

std::optional<Image> find_image(const std::string& key) {
  const std::optional<CacheEntry> entry = find_entry(kImages, key);
  if (!entry) return std::nullopt;
  Image image = read_image(*entry, key);
  const Result<std::string> hash = hash_image(entry->folder);
  image.hash = hash.ok() ? *hash : "";
  return image;
}

}  // namespace ordeal::env::vm
