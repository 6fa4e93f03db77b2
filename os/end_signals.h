#pragma once
// The signals that ask a command to end in good order.

#include <csignal>
#include <vector>

namespace ordeal::os {

/// SIGINT, SIGTERM and SIGHUP, but not SIGHUP if it is ignored, as under nohup. An ignored SIGINT says
/// nothing about the user's wishes: a script's shell ignores it for every background job, and may still send
/// it.
[[nodiscard]] inline std::vector<int> end_signals() {
  struct sigaction hangup {};
  if (::sigaction(SIGHUP, nullptr, &hangup) == 0 && hangup.sa_handler == SIG_IGN) return {SIGINT, SIGTERM};
  return {SIGINT, SIGTERM, SIGHUP};
}

}  // namespace ordeal::os
