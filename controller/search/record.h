#pragma once
// What a search keeps of one run. Everything that it knows is rebuilt from these. Pure.

#include "common/result.h"
#include "controller/search/round.h"
#include "controller/store/run_info.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::search {

/// A run that is to take place.
struct Job {
  std::uint64_t number = 0;  ///< also the run's seed
  bool explores = true;      ///< false: it shrinks or confirms a failure
  Plan base;
  std::vector<Round> rounds;

  /// Equal for jobs with the same faults, workload and options.
  [[nodiscard]] std::uint64_t key() const;
  /// The options of the system, which decide how it uses its files.
  [[nodiscard]] std::string settings() const;
};

/// A point that nodes reached during a round.
struct Sighting {
  std::size_t round = 0;
  FilePoint point;
  Duration first;  ///< from the start of the round
  NodeId node;     ///< kNoNode: not one that a fault of the round names
  std::uint64_t calls = 0;
};

/// A fault that was injected at a file call.
struct Hit {
  std::size_t event = 0;            ///< among all of the plan
  Duration at;                      ///< from the start of the load
  std::vector<std::string> before;  ///< the node's latest calls
};

/// Its times are the plan's, so they include what was skipped.
struct Record {
  Job job;
  report::RunVerdict verdict = report::RunVerdict::kUnknown;
  std::string says;                    ///< the headline, or why the run proves nothing
  std::string symptom;                 ///< "stale read", "crash"
  std::optional<Duration> symptom_at;  ///< from the start of the load
  /// The last call of the symptom's node before its latest crash.
  std::optional<FilePoint> landed;
  bool is_outage = false;                 ///< the symptom is that nobody was served
  NodeId node;                            ///< that showed it
  std::optional<std::string> last_words;  ///< of the first node that crashed
  WallTime ended;
  Duration took;
  Duration load;  ///< when it ended
  Duration skipped;
  bool had_leader = false;
  std::vector<Duration> restarts;  ///< from each restart of all nodes until a change was served
  std::vector<Sighting> sightings;
  std::vector<Hit> hits;
  std::string run;  ///< its folder, from that of the search on; empty: it was not kept
  std::uint64_t bytes = 0;

  [[nodiscard]] bool failed() const { return verdict == report::RunVerdict::kInvalid; }
  [[nodiscard]] bool is_decided() const { return failed() || verdict == report::RunVerdict::kValid; }
  /// The same for every crash with one cause. Empty: no node crashed.
  [[nodiscard]] std::string crash_words() const;
  [[nodiscard]] const Hit* find_hit(std::size_t round, std::size_t event) const;
  /// From the start of the load.
  [[nodiscard]] Duration start_of(std::size_t round) const;
  /// The rounds that began before the symptom, without the crashes that never came.
  [[nodiscard]] std::vector<Round> suspects() const;
};

[[nodiscard]] std::string print_record(const Record& record);
/// `system` is the folder that the system has now. kCorruption, kInvalidArgument: the text is no record.
[[nodiscard]] Result<Record> parse_record(std::string_view text, const std::string& system);

}  // namespace ordeal::search
