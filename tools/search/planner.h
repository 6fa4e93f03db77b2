#pragma once
// Decides what a search runs next, from the records of its runs so far. Pure.

#include "tools/search/doubts.h"
#include "tools/search/numbers.h"
#include "tools/search/problems.h"
#include "tools/search/scenes.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

struct Scope {
  std::vector<Plan> bases;  ///< one for each workload and choice of options
  Repertoire repertoire;
  std::vector<KnownSymptom> known = {};
  std::uint64_t seed = 0;
  /// Only the points whose hash leaves this remainder are tried.
  std::uint32_t shard = 0;
  std::uint32_t shards = 1;
  std::uint32_t crowd = 0;  ///< the clients of some runs; 0: all runs have those of their base
  /// Whether the environment can run a valid plan. Null: any.
  std::function<bool(const Plan&)> can_run = nullptr;
  std::uint32_t value_size = 0;  ///< of the registers of some runs; 0: all runs have short values
  std::uint32_t low_rate = 0;    ///< of some runs; 0: all runs have that of their base
  std::set<Method> without = {};
  bool may_be_patient = false;             ///< the clients of some runs wait for kPatientTimeout
  bool only_rechecks = false;              ///< it tries nothing new
  std::set<std::uint32_t> rechecked = {};  ///< the numbers of the problems to recheck; empty: all

  [[nodiscard]] bool allows(const Job& job) const;
  /// The same for a job of another version of the system, which may have had other workloads and faults.
  [[nodiscard]] bool can_replay(const Job& job) const;
};

class Planner {
 public:
  /// `replays` are run first: the problems of other versions of the system.
  Planner(Scope scope, std::vector<Job> replays) : scope_(std::move(scope)), replays_(std::move(replays)) {}
  Planner(const Planner&) = delete;
  Planner& operator=(const Planner&) = delete;

  /// What the folder has besides its records: the numbers, and the result of `legacy` in an earlier search.
  /// Requires: it has no records yet.
  void inherit(Numbers numbers, std::vector<Record> legacy);
  /// For a search that rechecks this one: the plans of the problems, and the runs that have found the points.
  [[nodiscard]] std::vector<Record> legacy() const;
  /// In the order in which the runs ended.
  void add(std::vector<Record> records);
  /// `running`: the jobs that have no record yet. `left`: of the search's time. Each call gives a new number.
  /// Requires: the scope has bases.
  [[nodiscard]] Job next(const std::vector<Job>& running, Duration left = seconds(3600));
  /// The job that `next` gives while a problem needs a further run to be rechecked.
  [[nodiscard]] std::optional<Job> next_recheck(const std::vector<Job>& running) const;

  [[nodiscard]] const Scope& scope() const { return scope_; }
  [[nodiscard]] const Numbers& numbers() const { return numbers_; }
  /// Of the problems that the scope names.
  [[nodiscard]] const std::vector<Recheck>& rechecks() const { return rechecks_; }
  [[nodiscard]] const std::deque<Record>& records() const { return records_; }
  [[nodiscard]] const Catalogue& catalogue() const { return catalogue_; }
  [[nodiscard]] const Experience& experience() const { return experience_; }
  [[nodiscard]] const std::vector<Problem>& problems() const { return problems_; }
  [[nodiscard]] const std::vector<Doubt>& doubts() const { return doubts_; }
  /// The run that shows why the search uses only short values. Null: there is none.
  [[nodiscard]] const Record* refusal_of_long_values() const {
    return takes_long_values_ ? nullptr : refusal_;
  }
  [[nodiscard]] bool is_in_shard(const Point& point) const;
  /// Those that were tried, and all.
  [[nodiscard]] std::pair<std::uint64_t, std::uint64_t> count_points() const;

 private:
  [[nodiscard]] std::optional<Job> next_repetition(const std::vector<Job>& running) const;
  [[nodiscard]] Duration time_for_shrinking() const;
  [[nodiscard]] std::optional<Job> next_shrinking(const std::vector<Job>& running, Duration left) const;
  [[nodiscard]] std::vector<Method> methods_due(const std::vector<Job>& running) const;
  [[nodiscard]] Job next_exploration(const std::vector<Job>& running, Duration left) const;

  const Scope scope_;
  std::vector<Job> replays_;
  std::deque<Record> plans_;    ///< to recheck
  std::deque<Record> earlier_;  ///< the runs of an earlier search
  std::deque<Record> records_;
  Catalogue catalogue_;
  Experience experience_;
  std::vector<Problem> problems_;
  Numbers numbers_;
  std::vector<Recheck> rechecks_;
  std::vector<Doubt> doubts_;
  std::uint64_t last_number_ = 0;
  std::uint64_t explorations_ = 0;
  bool has_begun_ = false;
  std::size_t inherited_ = 0;  ///< the records from before that
  bool takes_long_values_ = false;
  std::uint32_t long_value_tries_ = 0;
  const Record* refusal_ = nullptr;  ///< the latest of those tries that had no verdict
  Duration exploring_;
  Duration in_trials_;     ///< its part of that
  Duration in_vain_;       ///< its part in the runs that followed kQuietAfter without a new problem
  Duration last_problem_;  ///< `exploring_` when the latest problem came
  Duration shrinking_;
};

}  // namespace ordeal::search
