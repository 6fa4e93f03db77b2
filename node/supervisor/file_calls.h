#pragma once
// Puts a replica under the filter of file calls, with the agent beside it as the listener
// (os/file_call_filter.h). No call may wait for an agent that is gone, so a standby process keeps a copy of
// the listener. It answers the calls after the agent has ended in good order. If the agent dies, it kills the
// replica, because nobody can answer the calls that the agent had taken.

#include <string>

namespace ordeal::supervisor {

/// In the new replica. Does nothing unless os::kFileCallsVariable is set, and waits for the agent otherwise.
/// If the filter cannot be loaded, the replica runs without it, and the agent knows.
/// Requires: no other thread runs, and the parent adopts orphans and ends them with the replica.
void submit_file_calls(const std::string& pid_file);

/// After a program has failed. True: the agent had refused it io_uring during the node's start, and allows
/// that from now on.
[[nodiscard]] bool ask_for_io_uring(const std::string& pid_file);

}  // namespace ordeal::supervisor
