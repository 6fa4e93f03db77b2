#pragma once
// What the runs so far have shown besides points and failures: how fast the system is, which faults were
// tried together, what passing runs log, and how much time each method has had. Pure.

#include "common/prng.h"
#include "tools/search/record.h"

#include <array>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

/// How long things take in the system under test.
struct Timing {
  Duration pace;      ///< until a restarted cluster serves
  Duration recovery;  ///< from the heal of a typical fault until the next round

  /// Long enough for the other nodes to notice.
  [[nodiscard]] Duration draw_absence(Rng& rng) const {
    return rounded(pace.seconds() * (0.8 + 0.8 * rng.unit()));
  }
};

/// Counts single faults, and pairs that followed each other, for each workload.
class Coverage {
 public:
  void add(const Events& events, const std::string& workload);
  /// Higher for faults and pairs that were seldom tried.
  [[nodiscard]] double worth(const Events& events, const std::string& workload) const;

 private:
  std::map<std::string, std::uint32_t> counts_;
};

class Experience {
 public:
  struct Effort {
    Duration time;
    std::uint64_t trials = 0;
  };

  void add(const Record& record);
  /// Learns from an earlier search how fast the system is, and which faults were tried. Requires: it is
  /// empty.
  void inherit(const std::deque<Record>& earlier);

  [[nodiscard]] Timing timing() const;
  /// How long a run waits for the cluster to recover, so that a slow system is not accused.
  [[nodiscard]] Duration patience() const;
  /// What a run costs besides its load.
  [[nodiscard]] Duration overhead() const;
  [[nodiscard]] bool has_leader() const { return has_leader_; }
  [[nodiscard]] const Dependencies& dependencies() const { return dependencies_; }
  /// Whether a run has shown what the scene does, or enough runs have ended before they could.
  [[nodiscard]] bool knows_scene(const std::string& scene, const std::string& settings) const;
  /// It was asked for, and has never had an effect.
  [[nodiscard]] bool is_futile(const FaultRequest& request) const;
  /// How often the trials so far have asked for the rarest of these faults.
  [[nodiscard]] std::uint32_t times_of_rarest(const Events& events) const;
  /// Such faults have often passed, so no run needs to show that.
  [[nodiscard]] bool is_harmless(const Events& events, const std::string& workload) const;
  /// A passing run had a log line of this shape.
  [[nodiscard]] bool is_usual(std::uint64_t shape) const { return usual_.contains(shape); }
  [[nodiscard]] const Coverage& coverage() const { return coverage_; }
  [[nodiscard]] const Effort& effort(Method method) const {
    return efforts_.at(static_cast<std::size_t>(method));
  }

 private:
  void add_played(const Record& record, const Played& played);

  std::vector<Duration> restarts_;    ///< sorted, as are the next two
  std::vector<Duration> recoveries_;  ///< of the trials that passed
  std::vector<Duration> overheads_;
  bool has_leader_ = false;
  Dependencies dependencies_;
  std::map<std::string, double> scenes_;                                    ///< 1 and more: known
  std::map<std::string, std::pair<std::uint32_t, std::uint32_t>> effects_;  ///< asked, and had an effect
  std::map<std::string, std::uint32_t> passes_;                             ///< by workload and signature
  std::set<std::uint64_t> usual_;
  Coverage coverage_;
  std::array<Effort, kMethods> efforts_ = {};
};

}  // namespace ordeal::search
