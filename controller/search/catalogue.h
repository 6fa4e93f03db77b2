#pragma once
// The crash points that runs have revealed, the ways to reach each, and what was tried there. Pure.

#include "common/prng.h"
#include "controller/search/record.h"

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

class Catalogue {
 public:
  struct Tries {
    std::uint32_t passed = 0;
    std::uint32_t failed = 0;
    std::uint32_t unclear = 0;  ///< the run failed after a later round
    std::uint32_t missed = 0;   ///< no node reached the point, or the run proved nothing
  };
  /// Faults after which a node has reached a point.
  struct Way {
    std::vector<FaultEvent> events;
    Duration first;  ///< when it did, from the start of the round
    NodeId node;     ///< the one that the faults name, if it was this one
    std::uint32_t reached = 0;
    std::uint32_t missed = 0;
    std::uint32_t crashes = 0;
    bool is_avoided = false;
  };
  struct Entry {
    std::uint64_t calls = 0;
    Duration found_after;             ///< the time of all runs until then
    std::set<std::string> settings;   ///< as of Job, with which it was seen
    std::map<std::string, Way> ways;  ///< by scene
    std::map<Crash, Tries> tries;

    [[nodiscard]] std::uint32_t hits() const;
  };

  /// In the order in which the runs ended.
  void add(const Record& record);
  /// Prefers other ways to those whose faults are known to fail by themselves.
  void avoid(const std::function<bool(const Round&)>& fails);

  [[nodiscard]] const std::map<FilePoint, Entry>& entries() const { return entries_; }
  /// How long the cluster takes to serve again after a restart.
  [[nodiscard]] Duration pace() const;
  /// How long a run waits for the cluster to recover, so that a slow system is not accused.
  [[nodiscard]] Duration patience() const;
  [[nodiscard]] bool has_leader() const { return has_leader_; }
  /// Whether a run has shown what the scene does, or enough runs have failed during it.
  [[nodiscard]] bool knows(const std::string& scene) const;
  /// Whether both are rare, and part of one sequence of calls.
  [[nodiscard]] bool are_neighbours(const FilePoint& one, const FilePoint& other) const;

  /// The least tried of those that are `allowed`, the rarest and the quickest to reach first.
  [[nodiscard]] std::optional<Aim> choose(const std::function<bool(const Aim&, const Entry&)>& allowed,
                                          Rng& rng) const;
  /// Sets the scene that is most likely to reach the point soon, and crashes there.
  [[nodiscard]] Round round_for(const Aim& aim, Rng& rng) const;

 private:
  void add_sighting(const Record& record, const Sighting& sighting);
  void add_try(const Record& record, std::size_t round);
  [[nodiscard]] std::uint32_t plays(const std::string& scene) const;
  using NamedWay = std::pair<const std::string, Way>;
  /// Requires: it has one.
  [[nodiscard]] const NamedWay& best_way(const Entry& entry) const;
  [[nodiscard]] double seconds_to_reach(const Entry& entry, const NamedWay& named) const;
  [[nodiscard]] double seconds_between(const Entry& entry) const;
  /// From the start of the round.
  [[nodiscard]] Duration opens(const Way& way) const;
  [[nodiscard]] Duration window_of(const Entry& entry, const Way& way) const;

  std::map<FilePoint, Entry> entries_;
  std::map<std::string, std::uint32_t> plays_;
  std::set<std::string> finished_;  ///< scenes
  std::vector<Duration> restarts_;  ///< sorted
  Duration took_;
  Duration watched_;  ///< the loads of all runs
  std::uint32_t nodes_ = 1;
  bool has_leader_ = false;
};

}  // namespace ordeal::search
