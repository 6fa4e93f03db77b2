#include "controller/env/k8s/objects/image.h"

#include "controller/env/container/archive.h"
#include "controller/env/k8s/api/json.h"
#include "nemesis/shim/find_library.h"
#include "os/files.h"
#include "os/process.h"
#include "os/sha256.h"
#include "os/version.h"

#include <fmt/format.h>

#include <link.h>
#include <sys/auxv.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>

namespace ordeal::env::k8s {
namespace {

using FilesByName = std::map<std::string, std::string>;

int note_library(dl_phdr_info* library, std::size_t, void* files) {
  const std::filesystem::path path = library->dlpi_name;
  const bool loader = library->dlpi_addr == ::getauxval(AT_BASE);
  if (path.is_absolute()) static_cast<FilesByName*>(files)->emplace(loader ? "ld.so" : path.filename(), path);
  return 0;
}

Result<std::string> make_image_archive(const std::string& tag, const docker::ImageContent& content) {
  const auto layer = docker::pack_root(content);
  if (!layer.ok()) return layer.error();
  const std::string config = fmt::format(
      R"({{"architecture":"{}","os":"linux","rootfs":{{"type":"layers","diff_ids":["{}"]}},)"
      R"("config":{{"Entrypoint":["ordeal"],"Env":["PATH={}:/usr/local/bin:/usr/bin:/usr/sbin:/bin"],)"
      R"("Labels":{{"org.opencontainers.image.version":"{}","org.opencontainers.image.revision":"{}"}}}}}})",
      kArchitecture, os::sha256_digest(*layer), docker::kProgramFolder, os::version(), os::commit());
  docker::Archive archive;
  archive.add_file("manifest.json",
                   fmt::format(R"([{{"Config":"config.json","RepoTags":[{}],"Layers":["layer.tar"]}}])",
                               json::serialize(json::value(tag))));
  archive.add_file("config.json", config);
  archive.add_file("layer.tar", *layer);
  return std::move(archive).finish();
}

}  // namespace

Result<std::size_t> write_image(const std::string& tag, const docker::ImageContent& content,
                                const std::string& file) {
  const std::size_t last = tag.find_last_of(":/");
  const auto fits = [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("._-:/").find(static_cast<char>(c)) != std::string_view::npos;
  };
  if (last == std::string::npos || last == 0 || tag[last] != ':' || last + 1 == tag.size() ||
      !std::all_of(tag.begin(), tag.end(), fits))
    return invalid_argument(fmt::format("--tag {}: write [REGISTRY/]NAME:VERSION", tag));
  const auto archive = make_image_archive(tag, content);
  if (!archive.ok()) return archive.error();
  if (!(std::ofstream(file, std::ios::binary) << *archive << std::flush))
    return os::path_error("write", file, errno);
  return archive->size();
}

Status copy_programs(const std::string& folder) {
  const std::string programs = os::program_folder();
  FilesByName files = {{"ordeal", programs + "/ordeal"},
                       {"ordeal-supervisor", programs + "/ordeal-supervisor"}};
  if (const std::string shim = shim::find_library(programs); !shim.empty()) files["libordeal_shim.so"] = shim;
  ::dl_iterate_phdr(&note_library, &files);
  for (const auto& [name, from] : files) {
    std::error_code error;
    std::filesystem::copy_file(from, std::filesystem::path(folder) / name,
                               std::filesystem::copy_options::overwrite_existing, error);
    if (error)
      return Error{ErrorCode::kPermissionDenied,
                   fmt::format("cannot copy {} to {}: {}", from, folder, error.message())};
  }
  return {};
}

std::vector<std::string> copied_ordeal(const std::string& folder) {
  return {folder + "/ld.so", "--library-path", folder, folder + "/ordeal"};
}

std::vector<std::string> this_ordeal() {
  std::error_code ignored;  // Ignored: starting it then fails.
  const std::filesystem::path self = std::filesystem::read_symlink("/proc/self/exe", ignored);
  return self.filename() == "ld.so" ? copied_ordeal(self.parent_path()) : std::vector{self.string()};
}

}  // namespace ordeal::env::k8s
