#pragma once
// The records of one search, in memory and in its folder, and the page and the plans that are made from them.

#include "tools/search/page.h"
#include "tools/search/summary.h"

#include <filesystem>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

/// One plan of a problem, as a user reads it.
struct Found {
  std::string name;
  std::string wide_name;
  std::string sentence;
  std::vector<std::string> steps;
  std::vector<std::string> known_entries;
  std::string says;  ///< the headline of one of its runs
  std::vector<std::string> log_lines;
  std::string repeat_text;
  std::string command;
  Repeats repeats;
  bool confirmed = false;
  bool known = false;
  bool has_repeated = false;
};

struct FoundProblem {
  std::uint32_t number = 0;
  std::vector<Found> routes = {};
};

struct Rechecked {
  std::uint32_t number = 0;
  Recheck::Result result = Recheck::Result::kUndecided;
  std::string title;
  std::string why;
  bool was_confirmed = false;
};

struct Outcome {
  Heading heading;
  Summary summary;
  std::vector<FoundProblem> problems;  ///< the confirmed ones first
  std::filesystem::path page;
  Status status = {};                     ///< an error ended the search early
  std::vector<std::string> unclear = {};  ///< trials, each with its reason
  std::vector<Rechecked> rechecked = {};
};

class Ledger {
 public:
  using Note = std::function<void(const std::string& line)>;

  Ledger(Heading heading, Folder folder, Scope scope, std::vector<Job> replays, std::uint64_t bytes_max,
         Note note)
      : heading_(std::move(heading)),
        folder_(std::move(folder)),
        planner_(std::move(scope), std::move(replays)),
        bytes_max_(bytes_max),
        note_(std::move(note)) {}

  /// Reads what the folder has, and writes the page.
  [[nodiscard]] Status open();
  /// The record is in the folder already.
  [[nodiscard]] Status add(Record record);
  /// Takes over the records of a shard that are new here, with the runs that `from` has of them. It may be
  /// null.
  [[nodiscard]] Status import(std::vector<Record> records, const Folder* from);

  [[nodiscard]] const Folder& folder() const { return folder_; }
  [[nodiscard]] Planner& planner() { return planner_; }
  [[nodiscard]] const Summary& summary() const { return summary_; }
  [[nodiscard]] Outcome outcome() const;

 private:
  [[nodiscard]] Status publish();
  void tell_news();
  [[nodiscard]] std::filesystem::path page() const;

  const Heading heading_;
  const Folder folder_;
  Planner planner_;
  const std::uint64_t bytes_max_;
  const Note note_;
  Summary summary_;
  std::set<std::string> told_;
  std::set<std::uint32_t> numbers_told_;
};

}  // namespace ordeal::search
