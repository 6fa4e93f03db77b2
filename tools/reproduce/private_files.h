#pragma once
// Lists the files that an export could include, and decides which of them are private. Only the files that
// start the nodes and the client are public. Every other file gets a kind, and stays out unless `--with`
// names that kind. `public_system.h` has the tests for a single file.

#include "controller/systems/application/system_components.h"
#include "tools/reproduce/failed_run.h"
#include "tools/reproduce/private.h"

#include <filesystem>
#include <map>
#include <optional>
#include <set>

namespace ordeal::reproduce {

/// Resolves `.` and `..`, and drops a final slash, so that equal paths compare equal.
[[nodiscard]] std::filesystem::path normal_path(const std::filesystem::path& path);
/// Whether `path` is `folder` or lies below it. It compares only the names.
[[nodiscard]] bool is_within(const std::filesystem::path& path, const std::filesystem::path& folder);

class PrivateFiles {
 public:
  struct File {
    std::filesystem::path from;
    std::optional<Private> kind;  ///< A public file has none.
    bool is_mentioned = false;    ///< A public program or setting has its name.

    /// Whether nothing suggests that the receiver needs the file.
    [[nodiscard]] bool is_unrelated() const { return kind == Private::kFiles && !is_mentioned; }
  };

  /// `origin` is the system's own folder, which has the files that the store leaves out. `draft` is where the
  /// export is being written, which may be inside `origin`. `with` has the kinds that the user has asked for.
  /// kInvalidArgument: the system or its application cannot be read.
  [[nodiscard]] static Result<PrivateFiles> of_run(const FailedRun& run, std::filesystem::path origin,
                                                   std::filesystem::path draft, std::set<Private> with);

  /// The key is the file's path in the export.
  [[nodiscard]] const std::map<std::filesystem::path, File>& all() const { return files_; }
  /// The paths in the export of the links to folders, which are not followed.
  [[nodiscard]] const std::vector<std::filesystem::path>& linked_folders() const { return linked_folders_; }
  /// Drops the file that system.yaml names by this path, so that no `--with` can include it.
  void remove(const std::string& written) { files_.erase(place_of(resolve(written))); }

  /// The kinds that the export includes. For a shipped system, these are more than the user has asked for.
  [[nodiscard]] const std::set<Private>& with() const { return with_; }
  [[nodiscard]] bool is_left_out(const File& file) const { return file.kind && !with_.contains(*file.kind); }
  /// A user who includes such a file wants the receiver to have its values.
  [[nodiscard]] bool is_wanted(const File& file) const {
    return !is_left_out(file) && (file.kind == Private::kEnv || file.kind == Private::kApplication);
  }
  /// Whether Ordeal itself started a system that comes with it. Such a run shows nothing of the user's own.
  [[nodiscard]] bool is_shipped() const { return is_shipped_; }

  /// A built-in protocol has no description.
  [[nodiscard]] const std::optional<SystemDescription>& system() const { return system_; }
  /// It has no components unless the system is an application.
  [[nodiscard]] const env::Application& application() const { return application_; }
  [[nodiscard]] bool is_description(const File& file) const { return file.from == description_; }

  /// The paths in system.yaml start from this folder.
  [[nodiscard]] const std::filesystem::path& origin() const { return origin_; }
  /// Returns the paths of the application that are wrong in the export: first as system.yaml has each, and
  /// then as it must have it there.
  [[nodiscard]] std::vector<std::pair<std::string, std::string>> moved_paths() const;
  /// Where the export has the application's files that were outside the system's folder.
  [[nodiscard]] std::filesystem::path place_of_outside() const { return place_of(outside_); }

 private:
  PrivateFiles(std::filesystem::path origin, std::filesystem::path draft, std::set<Private> with)
      : origin_(std::move(origin)), draft_(std::move(draft)), with_(std::move(with)) {}

  [[nodiscard]] std::filesystem::path resolve(const std::string& written) const {
    return normal_path(origin_ / written);
  }
  [[nodiscard]] Status read_system(const FailedRun& run);
  [[nodiscard]] Status read_application(SystemPlan plan);
  [[nodiscard]] std::vector<std::string> application_paths() const;
  [[nodiscard]] std::filesystem::path find_outside() const;
  void add_folder(const std::filesystem::path& from, const std::filesystem::path& to,
                  std::optional<Private> kind, bool is_original = false);
  void mark(const std::filesystem::path& path, Private kind);
  [[nodiscard]] std::filesystem::path place_of(const std::filesystem::path& path) const;
  [[nodiscard]] bool equals_shipped_system() const;
  void classify(const SystemPlan& plan);

  std::filesystem::path origin_;
  std::filesystem::path draft_;
  std::set<Private> with_;
  bool is_shipped_ = false;
  std::filesystem::path description_;  ///< This is the system.yaml in the run's copy.
  std::optional<SystemDescription> system_;
  env::Application application_;
  /// This folder holds all files of the application that are outside `origin_`. It is empty if none are.
  std::filesystem::path outside_;
  std::map<std::filesystem::path, File> files_;
  std::vector<std::filesystem::path> linked_folders_;
};

}  // namespace ordeal::reproduce
