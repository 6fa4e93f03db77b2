#pragma once
// One line for each round of a run, as soon as it is over. The figures come from the history so far, by the
// code that later makes the table, so the two agree.

#include "controller/plan/plan.h"
#include "controller/run/run_loop.h"
#include "controller/store/run_info.h"

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::cli {

/// "round 3  kill db  0% served  recovered in 0.3 s  2 min left".
[[nodiscard]] std::string round_line(const report::RoundResult& round, std::optional<Duration> left);

class RoundLines {
 public:
  /// `plan` must outlive this.
  RoundLines(const Plan& plan, std::filesystem::path run) : plan_(plan), run_(std::move(run)) {}

  /// The lines of the rounds that have ended since the last call. Cheap while none has.
  [[nodiscard]] std::vector<std::string> take(const RunProgress& progress);
  /// From now on, the lines name the rounds as those of this copy.
  void set_copy(std::uint32_t copy) { copy_ = copy; }

 private:
  const Plan& plan_;
  std::filesystem::path run_;
  std::uint32_t copy_ = 0;
  std::size_t shown_ = 0;
  std::uint64_t faults_read_ = 1;  ///< the first fault ends no round
  bool is_done_ = false;
  MonotonicTime rests_until_;
};

}  // namespace ordeal::cli
