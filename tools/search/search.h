#pragma once
// `ordeal search`: runs plans that it writes itself until its time is up, each in a worker process.

#include "tools/search/ledger.h"
#include "tools/search/scope.h"

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace ordeal::search {

struct Options {
  std::string store = "store";
  Duration length = seconds(3600);  ///< no run begins later
  std::uint32_t jobs = 0;           ///< 0: as many as the machine has room for
  std::uint32_t shard = 0;          ///< from 0
  std::uint32_t shards = 1;
  std::optional<std::uint64_t> seed = {};
  std::uint64_t bytes_max = std::uint64_t{2} << 30U;  ///< of the runs that are kept
  std::vector<std::string> argv = {};
  std::set<Method> without = {};
  bool ends_on_time = true;  ///< within 30 s of `length`. False: each run goes on to its end
  bool rechecks = false;     ///< it begins anew, plays the problems of the latest search, and ends
  std::set<std::uint32_t> problems = {};  ///< to recheck; empty: all
};

struct Hooks {
  Ledger::Note note;
  /// A few times a second. `faults` includes those of the runs that are going on.
  std::function<void(const Summary& summary, Duration elapsed, std::size_t running, std::uint64_t faults)>
      progress;
  /// Optional. A run has ended.
  std::function<void(const Record& record)> recorded = nullptr;
};

/// The folder of a shard, within a store. With one shard, it is that of the whole search.
[[nodiscard]] std::filesystem::path folder_of(const Setting& setting, std::uint32_t shard,
                                              std::uint32_t shards);

/// Continues the search that the store has for this system. Ends early once campaign::interrupted() is true.
/// Requires: no other thread.
[[nodiscard]] Result<Outcome> run_search(Setting setting, const Options& options, const Hooks& hooks);

}  // namespace ordeal::search
