#pragma once
// A planner's search of the imagined system.

#include "tests/tools/search/imagined_system.h"
#include "tools/search/planner.h"

#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

namespace ordeal::search::imagined {

inline Scope imagined_scope() {
  Plan base = default_plan();
  base.nodes = 3;
  return {{Job{0, true, base, {}}.plan()}, {{kKill, kPowerOfAll, kPause, {"partition", "halves", ""}}}};
}

/// With one trial for each request.
inline Job job_of(const std::vector<FaultRequest>& requests) {
  Job job{1, true, imagined_scope().bases.front(), {}};
  for (const FaultRequest& request : requests) {
    job.trials.push_back({{{Duration(), kBrief, request}}});
    job.trials.back().events.front().round = 1;
  }
  return job;
}

inline void explore(Planner& planner, int runs, const std::function<Record(const Job&)>& run) {
  for (int i = 0; i < runs; ++i) {
    const Job job = planner.next({});
    const Status fits = check_plan(job.plan());
    ASSERT_TRUE(fits.ok()) << fits.error().message;
    planner.add({run(job)});
  }
}

inline void explore(Planner& planner, int runs, const Bug& bug) {
  explore(planner, runs, [&](const Job& job) { return imagine(job, bug); });
}

inline std::vector<std::string> sentences(const Planner& planner) {
  std::vector<std::string> all;
  for (const Problem& problem : planner.problems()) all.push_back(problem.main().title());
  return all;
}

}  // namespace ordeal::search::imagined
