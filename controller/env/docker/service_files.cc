#include "controller/env/docker/service_files.h"

#include "nemesis/shim/find_library.h"
#include "os/files.h"
#include "os/json.h"
#include "os/process.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <cstdlib>

namespace ordeal::env::docker {
namespace {

constexpr const char* kFilled = "/filled";
constexpr const char* kFilledFile = "/filled/file";

/// Compose prints a mode as octal text, or in older versions as a number.
std::int64_t number_in_base(const boost::json::value& use, const char* pointer, int base) {
  const boost::json::value& part = os::part_at(use, pointer);
  return part.is_string() ? std::strtoll(part.get_string().c_str(), nullptr, base) : os::number_at(part, "");
}

}  // namespace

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

Result<std::string> ServiceFiles::make_file(const std::function<Status(CopiedFiles&)>& fill) {
  const Result<std::string> name = make_volume(fill);
  const Result<std::string> facts = name.ok() ? engine_.ask("GET", "/volumes/" + *name) : name;
  if (!facts.ok()) return facts.error();
  return os::text_at(os::read_json(*facts), "/Mountpoint") + "/file";
}

Result<std::string> ServiceFiles::volume_of(const std::string& source) {
  if (const auto known = volumes_.find(source); known != volumes_.end()) return known->second;
  std::error_code missing;
  const bool is_file = source.starts_with('/') && std::filesystem::exists(source, missing) &&
                       !std::filesystem::is_directory(source, missing);
  const auto copy = [&](CopiedFiles& files) {
    return files.add_copy(source, is_file ? kFilledFile : kFilled);
  };
  Result<std::string> volume = is_file                   ? make_file(copy)
                               : source.starts_with('/') ? make_volume(copy)
                                                         : make_volume(nullptr);
  if (volume.ok() && !source.empty()) volumes_[source] = *volume;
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
    // Compose mounts a file, and then ignores the mode and the owner.
    const CopiedFiles::Owner owner =
        file.empty() ? CopiedFiles::Owner{mode == 0 ? 0444 : mode, number_in_base(use, "/uid", 10),
                                          number_in_base(use, "/gid", 10)}
                     : CopiedFiles::Owner{0555};
    const Result<std::string> copy = make_file([&](CopiedFiles& files) {
      files.add_file(kFilledFile, *content, owner);
      return Status();
    });
    if (!copy.ok()) return copy.error();
    // Compose copies any other into the container, where its program may change it.
    mounts.push_back({*copy, path, /*read_only=*/!file.empty()});
  }
  return {};
}

Result<std::vector<Mount>> ServiceFiles::mounts_of(const Service& service) {
  std::vector<Mount> mounts;
  for (const ServiceVolume& wanted : service.volumes()) {
    const auto volume = volume_of(wanted.source);
    if (!volume.ok()) return volume.error();
    // Docker fills an empty volume from the image, but not a bind mount.
    mounts.push_back({*volume, wanted.target, wanted.read_only,
                      /*stays_empty=*/wanted.source.starts_with('/') && !volume->starts_with('/')});
  }
  for (const char* kind : {"secrets", "configs"}) {
    if (Status added = add_secrets(service, kind, mounts); !added.ok()) return added.error();
  }
  return mounts;
}

}  // namespace ordeal::env::docker
