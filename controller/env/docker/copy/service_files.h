#pragma once
// The volumes and files of a copy of a compose project. Each volume is fresh and has the run's name. A folder
// that the project mounts becomes a volume with a copy, and a file is copied into its container. A mount of
// something inside such a folder shares that copy.

#include "controller/env/docker/copy/copied_files.h"
#include "controller/env/docker/copy/service.h"

#include <boost/json/value.hpp>

#include <functional>
#include <map>
#include <string>
#include <vector>

namespace ordeal::env::docker {

// Folders in the containers of a copy.
inline constexpr const char* kCopyPrograms = "/ordeal/bin";
inline constexpr const char* kCopyState = "/ordeal/node";  ///< shared by a node and its agent

/// The folders that start empty, which the reader of the compose file adds to the model's top level.
[[nodiscard]] RealPaths emptied_folders(const boost::json::value& model);

class ServiceFiles {
 public:
  /// `image`: any that the engine has. `model`: the compose model's top level.
  ServiceFiles(Engine engine, std::string run, Labels labels, std::string image, boost::json::value model)
      : engine_(std::move(engine)),
        run_(std::move(run)),
        labels_(std::move(labels)),
        image_(std::move(image)),
        model_(std::move(model)) {}

  /// A volume with the supervisor and the shim from this folder.
  [[nodiscard]] Result<Mount> programs(const std::string& folder);
  /// A fresh volume in which any user can write.
  [[nodiscard]] Result<Mount> state();
  void add_bind_sources(const Service& service);
  /// For one container of the service, in the order of Service::volumes. Requires: add_bind_sources has seen
  /// every service.
  [[nodiscard]] Result<std::vector<Mount>> mounts_of(const Service& service);
  [[nodiscard]] bool is_file(const Mount& mount) const { return files_.contains(mount.source); }

 private:
  /// What another bind mount names within a folder of this service has its own copy, which both share.
  [[nodiscard]] Status add_inner_mounts(const Service& service, std::vector<Mount>& mounts);
  /// `fill` may be null. Its paths start with kFilled.
  [[nodiscard]] Result<std::string> make_volume(const std::function<Status(CopiedFiles&)>& fill);
  [[nodiscard]] Result<std::string> volume_of(const std::string& source);
  /// A volume's name, or a path of the engine.
  [[nodiscard]] Result<std::string> copy_of(const std::filesystem::path& source);
  [[nodiscard]] Status copy_folder(const std::filesystem::path& folder, CopiedFiles& files) const;
  [[nodiscard]] Result<std::string> path_in(const Result<std::string>& volume, const std::string& name) const;
  /// The engine's own path of the file that `fill` puts at kFilledFile in a fresh volume. Older engines can
  /// mount a single file only by its path.
  [[nodiscard]] Result<std::string> make_file(const std::function<Status(CopiedFiles&)>& fill);
  [[nodiscard]] Status add_secrets(const Service& service, const std::string& kind,
                                   std::vector<Mount>& mounts);

  Engine engine_;
  std::string run_;
  Labels labels_;
  std::string image_;
  boost::json::value model_;
  std::map<std::string, std::string> volumes_;  ///< by ServiceVolume::source
  RealPaths bound_;                             ///< the sources of all bind mounts
  std::set<std::string> files_;                 ///< the values of Mount::source that are not folders
  unsigned made_ = 0;
};

}  // namespace ordeal::env::docker
