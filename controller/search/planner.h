#pragma once
// Decides what a search runs next, from the records of its runs so far. Pure.

#include "controller/search/catalogue.h"
#include "controller/search/problems.h"
#include "controller/search/scenes.h"

#include <array>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

namespace ordeal::search {

struct Scope {
  std::vector<Plan> bases;  ///< one for each workload and choice of options
  Repertoire repertoire;
  std::vector<std::string> known = {};
  std::uint64_t seed = 0;
  /// Only the points whose hash leaves this remainder are tried.
  std::uint32_t shard = 0;
  std::uint32_t shards = 1;
};

class Planner {
 public:
  /// `replays` are run first: the problems of other versions of the system.
  Planner(Scope scope, std::vector<Job> replays) : scope_(std::move(scope)), replays_(std::move(replays)) {}
  Planner(const Planner&) = delete;
  Planner& operator=(const Planner&) = delete;

  /// In the order in which the runs ended.
  void add(std::vector<Record> records);
  /// `running`: the jobs that have no record yet. Each call gives a new number.
  [[nodiscard]] Job next(const std::vector<Job>& running);

  [[nodiscard]] const std::deque<Record>& records() const { return records_; }
  [[nodiscard]] const Catalogue& catalogue() const { return catalogue_; }
  [[nodiscard]] const std::vector<Problem>& problems() const { return problems_; }
  [[nodiscard]] bool is_in_shard(const FilePoint& point) const;

 private:
  struct Effort {
    std::uint64_t runs = 0;
    Duration time;

    void add(Duration took) {
      ++runs;
      time = time + took;
    }
  };

  [[nodiscard]] std::optional<Job> next_trial(const std::vector<Job>& running) const;
  [[nodiscard]] Job next_exploration(const std::vector<Job>& running) const;
  [[nodiscard]] Repertoire repertoire() const;
  [[nodiscard]] std::vector<Round> unplayed_scenes(const std::vector<Job>& running, Rng& rng) const;
  [[nodiscard]] std::vector<Round> aimed_rounds(const Job& job, const std::vector<Job>& running,
                                                Rng& rng) const;
  [[nodiscard]] std::vector<Round> failover_rounds(Rng& rng) const;
  [[nodiscard]] std::vector<Round> random_rounds(Rng& rng) const;

  const Scope scope_;
  std::vector<Job> replays_;
  std::deque<Record> records_;
  Catalogue catalogue_;
  std::vector<Problem> problems_;
  std::uint64_t last_number_ = 0;
  Duration exploring_;
  std::array<Effort, 4> efforts_ = {};  ///< of each method of exploring
  Duration shrinking_;
};

}  // namespace ordeal::search
