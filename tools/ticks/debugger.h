#pragma once
// The player under `ordeal serve`, with branches. A branch is a replay of some first steps with one more
// step. Requests can only choose steps for the one program that the server was started with.
//
//   GET  /debug/TOKEN/N                 replays branch N, and shows it
//   GET  /debug/TOKEN/N/schedule.yaml   gives its file
//   POST /debug/TOKEN/N                 with {after: STEPS, step: STEP} makes a branch, and gives its number.
//                                       Without a step, the branch goes on with the fault-free period

#include "tools/serve/browse.h"
#include "tools/ticks/world.h"

namespace ordeal::ticks {

class Debugger {
 public:
  /// The program must outlive this. The schedule becomes branch 0.
  Debugger(const Program& program, Schedule schedule);

  /// Of branch 0, without a slash in front. Whoever knows it can run the program.
  [[nodiscard]] std::string path() const;
  /// Requires: the request's Host is this server's.
  [[nodiscard]] report::BrowseResponse handle(const report::BrowseRequest& request);

 private:
  struct Branch {
    Schedule schedule;
    bool heals = true;
  };

  [[nodiscard]] Result<Run> replay(const Branch& branch) const;
  [[nodiscard]] report::BrowseResponse branch_from(const Run& run, const std::string& body);

  const Program& program_;
  const std::string token_;
  std::vector<Branch> branches_;
};

}  // namespace ordeal::ticks
