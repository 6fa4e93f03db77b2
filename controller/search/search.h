#pragma once
// `ordeal search`: runs plans that it writes itself until its time is up, each in a worker process.

#include "controller/campaign/make_plan.h"
#include "controller/env/place.h"
#include "controller/search/summary.h"

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::search {

struct Options {
  campaign::PlanOptions plan;
  const env::Place* place = nullptr;
  std::string store = "store";
  Duration length = seconds(3600);  ///< no run begins later
  std::uint32_t jobs = 1;
  std::uint32_t shard = 0;  ///< from 0
  std::uint32_t shards = 1;
  std::uint64_t bytes_max = std::uint64_t{2} << 30U;  ///< of the runs that are kept
  std::vector<std::string> argv = {};
};

struct Hooks {
  std::function<void(const std::string& line)> note;
  /// A few times a second.
  std::function<void(const Summary& summary, Duration elapsed)> progress;
};

struct Found {
  std::string name;
  std::string sentence;
  std::string says;  ///< the headline of one of its runs
  std::string repeat_text;
  std::string command;
  Repeats repeats;
  bool known = false;
};

struct Outcome {
  std::string system;
  Summary summary;
  std::vector<Found> problems;
  std::vector<std::string> notes;
  std::filesystem::path page;
  Status status = {};  ///< an error ended the search early
};

/// Continues the search that the store has for this system. Ends early once campaign::interrupted() is true.
/// Requires: no other thread.
[[nodiscard]] Result<Outcome> run_search(const Options& options, const Hooks& hooks);

}  // namespace ordeal::search
