#include "controller/env/docker/copy/service_files.h"

#include "nemesis/shim/find_library.h"
#include "os/files.h"
#include "os/json.h"
#include "os/process.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <algorithm>
#include <cstdlib>

namespace ordeal::env::docker {
namespace {

namespace fs = std::filesystem;

constexpr const char* kFilled = "/filled";
constexpr const char* kFilledFile = "/filled/file";

/// Compose prints a mode as octal text, or in older versions as a number.
std::int64_t number_in_base(const boost::json::value& use, const char* pointer, int base) {
  const boost::json::value& part = os::part_at(use, pointer);
  return part.is_string() ? std::strtoll(part.get_string().c_str(), nullptr, base) : os::number_at(part, "");
}

fs::path real_source(const fs::path& source) {
  std::error_code error;
  const fs::path real = fs::weakly_canonical(source, error);
  return ((error ? source : real) / "").parent_path();
}

bool lies_below(const fs::path& path, const fs::path& folder) {
  return path.native() != folder.native() && path.native().starts_with((folder / "").native());
}

}  // namespace

RealPaths emptied_folders(const boost::json::value& model) {
  RealPaths folders;
  for (const boost::json::value& folder : os::list_at(model, "/x-emptied"))
    folders.insert(real_source(os::text_at(folder, "")));
  return folders;
}

Result<std::string> ServiceFiles::make_volume(const std::function<Status(CopiedFiles&)>& fill) {
  std::string name = fmt::format("{}-{}", run_, ++made_);
  const boost::json::object body{{"Name", name}, {"Labels", boost::json::value_from(labels_)}};
  if (const auto made = engine_.ask("POST", "/volumes/create", boost::json::serialize(body)); !made.ok())
    return made.error();
  if (!fill) return name;
  CopiedFiles files;
  if (Status filled = fill(files); !filled.ok()) return filled.error();
  // The engine writes to a volume only through a container. This one never runs.
  const ContainerSpec spec{
      .name = name, .image = image_, .command = {"none"}, .mounts = {{name, kFilled}}, .labels = labels_};
  const auto id = create_container(engine_, spec.name, create_body(spec));
  if (!id.ok()) return id.error();
  Status done = files.send(engine_, *id);
  if (done.ok()) done = remove_container(engine_, *id);
  if (!done.ok()) return done.error();
  return name;
}

Result<Mount> ServiceFiles::programs(const std::string& folder) {
  const auto volume = make_volume([&](CopiedFiles& files) -> Status {
    for (const std::filesystem::path program : {folder + "/ordeal-supervisor", shim::find_library(folder)}) {
      if (program.empty()) continue;
      const Result<std::string> bytes = os::read_file(program);
      if (!bytes.ok()) return bytes.error();
      files.add_file(kFilled / program.filename(), *bytes, {0755});
    }
    return {};
  });
  if (!volume.ok()) return volume.error();
  return Mount{*volume, kCopyPrograms, true};
}

Result<Mount> ServiceFiles::state() {
  const auto volume = make_volume([](CopiedFiles& files) {
    files.add_folder(kFilled, {0777});
    return Status();
  });
  if (!volume.ok()) return volume.error();
  return Mount{*volume, kCopyState};
}

Result<std::string> ServiceFiles::path_in(const Result<std::string>& volume, const std::string& name) const {
  const Result<std::string> facts = volume.ok() ? engine_.ask("GET", "/volumes/" + *volume) : volume;
  if (!facts.ok()) return facts.error();
  return os::text_at(os::read_json(*facts), "/Mountpoint") + "/" + name;
}

Result<std::string> ServiceFiles::make_file(const std::function<Status(CopiedFiles&)>& fill) {
  Result<std::string> path = path_in(make_volume(fill), "file");
  if (path.ok()) files_.insert(*path);
  return path;
}

void ServiceFiles::add_bind_sources(const Service& service) {
  for (const ServiceVolume& volume : service.volumes()) {
    if (volume.source.starts_with('/')) bound_.insert(real_source(volume.source));
  }
}

Status ServiceFiles::copy_folder(const fs::path& folder, CopiedFiles& files) const {
  const RealPaths emptied = emptied_folders(model_);
  Status done = files.add_copy(folder, kFilled, emptied);
  // Whatever another mount names must be in the copy.
  for (const fs::path& inner : bound_) {
    if (!done.ok() || !lies_below(inner, folder)) continue;
    const std::string path = kFilled / inner.lexically_relative(folder);
    if (std::error_code missing; !fs::exists(inner, missing)) {
      files.add_folder(path, {0755});
    } else if (std::ranges::any_of(emptied, [&](const fs::path& top) { return lies_below(inner, top); })) {
      done = files.add_copy(inner, path, emptied);
    }
  }
  return done;
}

Result<std::string> ServiceFiles::copy_of(const fs::path& source) {
  std::error_code missing;
  const bool is_folder = !fs::exists(source, missing) || fs::is_directory(source, missing);
  if (is_folder) return make_volume([&](CopiedFiles& files) { return copy_folder(source, files); });
  return make_file([&](CopiedFiles& files) { return files.add_copy(source, kFilledFile, {}); });
}

Result<std::string> ServiceFiles::volume_of(const std::string& source) {
  const bool is_bound = source.starts_with('/');
  const std::string key = is_bound ? real_source(source).string() : source;
  if (const auto known = volumes_.find(key); known != volumes_.end()) return known->second;
  Result<std::string> volume = is_bound ? copy_of(key) : make_volume(nullptr);
  if (volume.ok() && !key.empty()) volumes_[key] = *volume;
  return volume;
}

Status ServiceFiles::add_secrets(const Service& service, const std::string& kind,
                                 std::vector<Mount>& mounts) {
  for (const boost::json::value& use : os::list_at(service.spec(), "/" + kind)) {
    const std::string name = os::text_at(use, "/source");
    const std::string target = os::text_at(use, "/target");
    const std::string path =
        std::filesystem::path(kind == "secrets" ? "/run/secrets" : "/") / (target.empty() ? name : target);
    const boost::json::value& origin = os::part_at(model_, fmt::format("/{}/{}", kind, name));
    const std::string file = os::text_at(origin, "/file");
    const Result<std::string> content = file.empty() ? os::text_at(origin, "/content") : os::read_file(file);
    if (!content.ok())
      return invalid_argument(fmt::format("{} of the compose file: {}", kind, content.error().message));
    const auto mode = static_cast<std::uint32_t>(number_in_base(use, "/mode", 8));
    const CopiedFiles::Owner owner{mode == 0 ? 0444 : mode, number_in_base(use, "/uid", 10),
                                   number_in_base(use, "/gid", 10)};
    // Compose mounts a file, which therefore keeps its own mode and owner.
    const Result<std::string> copy = !file.empty() ? volume_of(file) : make_file([&](CopiedFiles& files) {
      files.add_file(kFilledFile, *content, owner);
      return Status();
    });
    if (!copy.ok()) return copy.error();
    // Compose copies any other into the container, where its program may change it.
    mounts.push_back({*copy, path, /*read_only=*/!file.empty()});
  }
  return {};
}

/// A path into the outer copy would be simpler. But a service could replace it with a link, and Docker would
/// then mount a folder of the machine.
Status ServiceFiles::add_inner_mounts(const Service& service, std::vector<Mount>& mounts) {
  const std::vector<ServiceVolume> own = service.volumes();
  for (const ServiceVolume& outer : own) {
    for (const fs::path& inner : outer.source.starts_with('/') ? bound_ : RealPaths()) {
      if (!lies_below(inner, real_source(outer.source))) continue;
      const fs::path target = outer.target / inner.lexically_relative(real_source(outer.source));
      const auto covers = [&](const ServiceVolume& other) {
        return lies_below(other.target, outer.target) && lies_below(target / "", other.target);
      };
      if (std::ranges::any_of(own, covers)) continue;
      const Result<std::string> volume = volume_of(inner);
      if (!volume.ok()) return volume.error();
      mounts.push_back({*volume, target, outer.read_only, /*stays_empty=*/!volume->starts_with('/')});
    }
  }
  return {};
}

Result<std::vector<Mount>> ServiceFiles::mounts_of(const Service& service) {
  std::vector<Mount> mounts;
  for (const ServiceVolume& wanted : service.volumes()) {
    const auto volume = volume_of(wanted.source);
    if (!volume.ok()) return volume.error();
    // Docker fills an empty volume from the image, but not a bind mount.
    mounts.push_back(
        {*volume, wanted.target, wanted.read_only,
         /*stays_empty=*/(wanted.no_copy || wanted.source.starts_with('/')) && !volume->starts_with('/')});
  }
  if (Status shared = add_inner_mounts(service, mounts); !shared.ok()) return shared.error();
  for (const char* kind : {"secrets", "configs"}) {
    if (Status added = add_secrets(service, kind, mounts); !added.ok()) return added.error();
  }
  return mounts;
}

}  // namespace ordeal::env::docker
