#pragma once
// The points that runs have revealed, the ways to reach each, and what was tried there. Pure.

#include "tools/search/name_mask.h"
#include "tools/search/record.h"

#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

class Catalogue {
 public:
  /// What a node was doing when it reached a point. The same call may be part of something else in each.
  enum class Phase : std::uint8_t { kSteady, kRestart, kCatchUp, kBystander, kSecondFault };

  /// Faults after which a node has reached a point. The way without any has the key "".
  struct Way {
    Events events;
    Phase phase = Phase::kSteady;
    bool at_that_node = false;
    Watch watch = Watch::kAlways;
    Duration delay = {};  ///< the longest, from the last of the faults
    std::uint64_t calls = 0;
    std::uint32_t reached = 0;
    std::uint32_t hits = 0;    ///< of the triggers that waited on this way
    std::uint32_t misses = 0;  ///< likewise
  };
  struct Tries {
    std::uint32_t passed = 0;
    std::uint32_t failed = 0;
    std::uint32_t unclear = 0;  ///< the fault had no effect, or the run proved nothing about it
    std::set<std::string> workloads = {};
    std::uint32_t passed_before = 0;  ///< in an earlier search, so it says nothing certain of this build

    [[nodiscard]] std::uint32_t hits() const { return passed + failed + unclear; }
  };
  struct Entry {
    std::uint64_t calls = 0;
    Duration found_after;            ///< the time of all runs until then
    std::set<std::string> settings;  ///< as of Job, with which it was seen
    std::map<std::string, Way> ways;
    std::map<std::pair<Action, Phase>, Tries> tries;
    bool was_seen_earlier = false;  ///< by an earlier search
    bool is_inherited = false;      ///< only that search has seen it
  };

  /// Learns the points of an earlier search, and the ways to them. The records must outlive this. Requires:
  /// it is empty.
  void inherit(const std::deque<Record>& earlier);
  /// Takes in the last of the records, which are in the order in which the runs ended.
  void add_last(const std::deque<Record>& records);

  [[nodiscard]] const std::map<Point, Entry>& entries() const { return entries_; }
  [[nodiscard]] const NameMask& mask() const { return mask_; }
  /// The entry's key. A call that follows too many others has one entry for the rest.
  [[nodiscard]] Point key_of(Point point) const;
  /// Between two calls of a node while no fault is active. Requires: the way has no faults.
  [[nodiscard]] double seconds_between(const Way& way) const;
  /// That a trigger on this way fires within `window`.
  [[nodiscard]] double chance(const Way& way, Duration window) const;
  /// It is reached all the time.
  [[nodiscard]] bool is_common(const Point& point) const;
  /// It is reached without any fault.
  [[nodiscard]] bool is_periodic(const Point& point) const;
  [[nodiscard]] bool was_seen_earlier(const Point& point) const;
  /// Whether both may be part of one sequence of calls: both are common, periodic, or only follow faults.
  [[nodiscard]] bool are_alike(const Point& one, const Point& other) const;

 private:
  void add(const Record& record);
  void add_sighting(const Record& record, const Sighting& sighting);
  void add_try(const Record& record, const Played& played, std::size_t place);

  const std::deque<Record>* earlier_ = nullptr;
  NameMask mask_;
  std::map<Point, Entry> entries_;
  std::map<Point, std::uint64_t> sends_;  ///< how often each was seen
  /// The next two count only the runs that could have seen such a point.
  std::map<std::pair<Watch, std::string>, std::uint32_t> plays_;  ///< by the signature of the faults
  std::map<Watch, double> steady_;  ///< the operations before the first fault of a trial
  double rate_ = 1;                 ///< the highest of any run but the dense ones
  Duration took_;
  std::uint32_t nodes_ = 1;
};

}  // namespace ordeal::search
