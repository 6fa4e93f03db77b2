#pragma once
// Made-up results of rounds: one passed, one inconclusive, and one failed.

#include "controller/store/run_info.h"

namespace ordeal::report {

inline std::vector<RoundResult> sample_rounds() {
  std::vector<RoundResult> rounds(3);
  for (std::uint32_t i = 0; i < rounds.size(); ++i) {
    rounds[i].number = i + 1;
    rounds[i].began = seconds(5) * (i + 1);
    rounds[i].ended = rounds[i].began + seconds(5);
    rounds[i].requests = 1000;
  }
  rounds[0].fault = "pause db";
  rounds[0].served = 999;
  rounds[0].recovered_in = milliseconds(400);
  rounds[0].data_checked = true;
  rounds[0].exits = {{"worker", "restarted", 2}};
  rounds[1].fault = "cut web → db";
  rounds[1].served = 1;
  rounds[1].outcome = RoundOutcome::kInconclusive;
  rounds[1].why = "the load ended first";
  rounds[2].fault = "kill <redis>";
  rounds[2].outcome = RoundOutcome::kFailed;
  rounds[2].why = "nobody was served for 30 s after the heal";
  rounds[2].never_recovered = true;
  rounds[2].anomalies = {{"lost", 373, true, true, 3, 3}, {"recovery-too-long", 1, true, false, 3, 3}};
  return rounds;
}

}  // namespace ordeal::report
