#pragma once
// Shrinks and confirms a failure on real processes. The state is nothing but the runs that have taken place:
// each call goes through the same steps again, and asks for the first run that is missing. Pure.

#include "tools/search/catalogue.h"
#include "tools/search/cause.h"
#include "tools/search/experience.h"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::search {

/// What the runs so far say about failures.
class Evidence {
 public:
  /// The records are in the order in which the runs ended. All must outlive this.
  Evidence(const std::deque<Record>& records, const Catalogue& catalogue, const Experience& experience);

  [[nodiscard]] const Catalogue& catalogue() const { return catalogue_; }
  [[nodiscard]] const Experience& experience() const { return experience_; }
  /// The runs of the job with this key that did not explore.
  [[nodiscard]] std::vector<const Record*> of(std::uint64_t key) const;
  /// One bug shows as several anomalies, so `loosely` tells wrong answers apart only if one needs no fault.
  [[nodiscard]] bool are_alike(const Failure& one, const Failure& other, bool loosely) const;
  /// The same, or both are crashes of one component after the same faults. The same damage may stop a node
  /// with other words each time. Two stacks must come after the same point, too.
  [[nodiscard]] bool repeats(const Failure& one, const Failure& other, bool loosely) const;

 private:
  const Catalogue& catalogue_;
  const Experience& experience_;
  std::map<std::uint64_t, std::vector<const Record*>> by_key_;
  std::set<std::string> without_faults_;  ///< symptoms
};

struct Repeats {
  std::uint32_t failed = 0;
  std::uint32_t runs = 0;
};

struct Shrunk {
  Job job;                       ///< the smallest that has failed, as one trial
  Failure example;               ///< of that job
  Repeats repeats;               ///< of runs after the one that made it the smallest
  Repeats control;               ///< without its last fault
  std::optional<Job> next;       ///< none: it is done
  std::set<std::uint64_t> keys;  ///< of the jobs that it has asked for
  bool has_repeated = false;     ///< another run has failed in the same way
  bool is_inherited = false;     ///< an earlier search has confirmed it, and a recheck has failed

  [[nodiscard]] const Events& events() const { return job.trials.front().events; }
  /// Its plan failed twice more, and the control passed.
  [[nodiscard]] bool is_confirmed() const {
    return is_inherited || (repeats.failed >= 2 && (events().empty() || control.runs > control.failed));
  }
  /// It needs all of its faults, as far as shrinking can tell.
  [[nodiscard]] bool is_minimal() const { return is_confirmed() || (has_repeated && !next); }
};

/// A search has other things to do, and spends the least.
struct Effort {
  std::int64_t lengths = 1;  ///< a run plays its faults this many times as long
  std::uint32_t runs = 0;    ///< the least that the failure rate counts. The control gets half as many
};

/// The records must outlive the result.
[[nodiscard]] Shrunk shrink(const Failure& failure, const Evidence& evidence, Effort effort = {});

}  // namespace ordeal::search
