#pragma once
// What a search keeps of one run. Everything that it knows is rebuilt from these. Times count from the start
// of the load. Pure.

#include "common/result.h"
#include "controller/store/run_info.h"
#include "tools/search/aim.h"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::search {

/// A fault that was asked for.
struct Injected {
  std::size_t event = 0;  ///< among those of its trial
  Duration at;
  NodeId node;                      ///< the latest that a fault had as its only target
  bool had_effect = true;           ///< it was verified, and the system met it
  std::vector<std::string> before;  ///< if a file call was held for it: the node's latest calls
};

/// A trial that began.
struct Played {
  std::size_t trial = 0;
  Duration began;
  Duration ended;
  Duration recovery;      ///< the longest of its rounds
  bool is_whole = false;  ///< the cluster recovered from its last round
  std::vector<Injected> faults = {};
  std::string doubt = {};  ///< why a round of it was excused or inconclusive, if it is blamed for no symptom
};

/// A point that nodes reached during a trial.
struct Sighting {
  std::size_t played = 0;
  std::size_t after = 0;  ///< so many of the trial's faults
  Point point;
  Duration delay;             ///< from the last of those to the first call
  bool at_that_node = false;  ///< of that fault
  std::uint64_t calls = 0;
};

/// One thing that was wrong in a run.
struct Symptom {
  enum class Kind : std::uint8_t {
    kAnswer,
    kOutage,
    kCrash,
    kLogLine,
    kStop,  ///< a node exited because a call failed, as it may
  };

  Kind kind = Kind::kAnswer;
  std::string name;  ///< "stale read", "crash"
  std::string says;  ///< its headline
  Duration at;
  std::optional<Duration> since = {};  ///< the first operation that it contradicts
  NodeId node = {};                    ///< that showed it
  std::string words = {};              ///< the last of a node that exited
  bool has_rounds = false;  ///< the verdict has counted it, and blames the rounds from `since` to `at`
  std::optional<report::CrashName> stack = {};

  /// Its name, with the place of a crash.
  [[nodiscard]] std::string label() const { return stack ? name + " in " + stack->place() : name; }
};

/// A checker that cannot tell two anomalies apart names both, as in "stale read or lost write".
[[nodiscard]] inline bool are_like_names(const std::string& one, const std::string& other) {
  return one.find(other) != std::string::npos || other.find(one) != std::string::npos;
}

/// A line whose shape no passing run had shown when this one began.
struct OddLine {
  report::LogQuote quote;
  std::uint64_t shape = 0;
  Duration at;
};

/// The problem of an earlier search that a plan has shown.
struct Origin {
  std::uint32_t number = 0;
  std::string title;
  std::uint32_t failures = 0;
  std::uint32_t passes = 0;  ///< of the plan's faults, with those that failed
  bool was_confirmed = false;
  std::uint32_t whole_passes = 0;  ///< those in which each fault had an effect
};

struct Record {
  Job job;
  report::RunVerdict verdict = report::RunVerdict::kUnknown;
  std::string says;  ///< why the run, or some of its faults, prove nothing
  std::vector<Symptom> symptoms;
  std::vector<Played> played;
  std::vector<Sighting> sightings;
  std::vector<OddLine> odd_lines;     ///< of a failure, the most telling first
  std::vector<std::uint64_t> shapes;  ///< of the new log lines of a run that passed
  Roles roles;
  std::vector<std::string> node_names;  ///< of an application
  std::map<std::string, std::vector<std::string>> dependencies;
  WallTime ended;
  Duration took;
  Duration load;
  bool had_leader = false;
  bool was_starved = false;  ///< the controller often woke late
  /// An interrupt ended it, and nothing else speaks against it. It has not made all checks, so it is
  /// undecided.
  bool was_stopped = false;
  bool was_cut_off = false;        ///< it ended before its trials were checked
  std::vector<Duration> restarts;  ///< from each restart of all nodes until a change was served
  std::string run;                 ///< its folder, from that of the search on; empty: it was not kept
  std::uint64_t bytes = 0;
  std::uint64_t key = 0;     ///< of its job; set by the planner
  bool is_migrated = false;  ///< it was read from version 1
  /// Set: it is no run, but a plan to recheck. It has only its job, and the symptoms of that problem.
  std::optional<Origin> origin;

  [[nodiscard]] bool failed() const { return verdict == report::RunVerdict::kInvalid; }
  [[nodiscard]] bool is_decided() const { return failed() || verdict == report::RunVerdict::kValid; }
  [[nodiscard]] bool has_doubt() const;
  /// Whether any of its faults did.
  [[nodiscard]] bool had_effect() const;
  [[nodiscard]] const Trial& trial_of(const Played& each) const { return job.trials.at(each.trial); }
  [[nodiscard]] std::string name_of(NodeId node) const {
    return node != kNoNode && node.value() <= node_names.size() ? node_names[node.value() - 1]
                                                                : node_name(node);
  }
  /// The first `count` of its faults, as a trial of their own.
  [[nodiscard]] Events events_of(const Played& each, std::size_t count = SIZE_MAX) const;
  [[nodiscard]] bool had_all_faults(const Played& each) const;
  [[nodiscard]] bool may_have_failed(const Played& each) const;
  /// It was played to its end, and no symptom can be due to it.
  [[nodiscard]] bool has_passed(const Played& each) const;
};

[[nodiscard]] std::string print_record(const Record& record);
/// `system` is the folder that the system has now; none: the stored one. kCorruption, kInvalidArgument: the
/// text is no record.
[[nodiscard]] Result<Record> parse_record(std::string_view text, const std::optional<std::string>& system);

/// Completes a record of version 1, whose `job.base` is its whole plan and whose other fields are read.
[[nodiscard]] Status migrate_record(const Value::Map& document, Record& record);

}  // namespace ordeal::search
