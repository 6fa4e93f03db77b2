#pragma once
// The folder of one search in the store: search/NAME/HASH (docs/guides/search.md). Each run adds one record
// by a rename, so a search that is killed leaves whole files only.

#include "controller/systems/secrets.h"
#include "os/fd.h"
#include "tools/search/planner.h"

#include <deque>
#include <filesystem>
#include <string>
#include <vector>

namespace ordeal::search {

class Folder {
 public:
  /// Within a store.
  [[nodiscard]] static std::filesystem::path place_of(const std::string& name, const std::string& identity);
  /// `system` is the system's folder; none: the one that each record names. kInvalidArgument: another search
  /// is using the folder. `secrets` are withheld from the records and the plans.
  [[nodiscard]] static Result<Folder> open(const std::filesystem::path& path,
                                           std::optional<std::string> system,
                                           const env::Secrets& secrets = env::Secrets::by_form());
  /// Only to read it, so it changes nothing and takes no lock.
  [[nodiscard]] Folder other(std::filesystem::path path) const {
    return {std::move(path), system_, secrets_, os::Fd()};
  }

  [[nodiscard]] const std::filesystem::path& path() const { return path_; }
  /// The store of its runs.
  [[nodiscard]] std::filesystem::path kept() const { return path_ / "kept"; }
  [[nodiscard]] std::filesystem::path plan_of(const Problem& problem, std::size_t route) const;

  [[nodiscard]] Status write_record(const Record& record) const;
  [[nodiscard]] Result<Record> read_record(std::uint64_t number) const;
  /// In the order in which the runs ended. kInvalidArgument: one is damaged, and may have been a failure's.
  [[nodiscard]] Result<std::vector<Record>> read_records() const;
  /// The shrunk plans of this system's other versions, and those that version 1 of the search has left here.
  [[nodiscard]] std::vector<Job> read_earlier_problems() const;
  /// Writes a plan and a record for each route, and the numbers.
  [[nodiscard]] Status write_problems(const Planner& planner) const;
  /// Gives the planner all that the folder has. Errors as of read_records.
  [[nodiscard]] Status load(Planner& planner) const;

  /// This system's searches that have runs, the latest first. This one may be among them.
  [[nodiscard]] std::vector<Folder> versions() const;
  /// Renames the folder, unless it is unused, and opens an empty one with `legacy` in its place.
  [[nodiscard]] Result<Folder> begin_anew(const std::vector<Record>& legacy) &&;

  /// Copies the run of a record of `from`, unless it is here. `record.run` is its name here.
  void copy_run(const Folder& from, const std::string& run, const Record& record) const;
  /// Removes the runs that passed, and the oldest others beyond the limit. The problems' examples and the
  /// runs of the doubts go last.
  void prune(const std::deque<Record>& records, const std::vector<Problem>& problems,
             const std::vector<Doubt>& doubts, std::uint64_t bytes_max) const;
  /// Removes the runs of a search that was killed. Requires: no run is going on.
  void remove_unrecorded(const std::deque<Record>& records) const;

 private:
  Folder(std::filesystem::path path, std::optional<std::string> system, std::shared_ptr<env::Secrets> secrets,
         os::Fd lock)
      : path_(std::move(path)),
        system_(std::move(system)),
        secrets_(std::move(secrets)),
        lock_(std::move(lock)) {}

  [[nodiscard]] Result<Record> read_file(const std::filesystem::path& file) const;
  [[nodiscard]] Result<std::vector<Record>> read_files(const std::filesystem::path& folder) const;

  std::filesystem::path path_;
  std::optional<std::string> system_;
  std::shared_ptr<env::Secrets> secrets_;  ///< It learns what the records that were read have withheld.
  os::Fd lock_;
};

}  // namespace ordeal::search
