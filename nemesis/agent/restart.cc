#include "nemesis/agent/restart.h"

#include "nemesis/agent/replica.h"
#include "os/node_data.h"

namespace ordeal::agent {

Status restart_with_task(const Options& options, FileCallListener& calls, const std::string& task,
                         bool wipes) {
  if (options.pid_file.empty() || options.data.empty())
    return Error{ErrorCode::kUnsupported, "only a node that Ordeal has started can get another task"};
  const Replica replica(options.pid_file);
  if (const Result<ProcessRef> running = replica.find_replica()) {
    if (Status killed = replica.kill(*running); !killed) return killed;
  }
  if (wipes) {
    if (Status wiped = os::wipe_node_data(options.data); !wiped) return wiped;
    // Or a power loss would put old bytes into the new files.
    calls.with_changes([](UnsyncedChanges& changes) { changes.sync_all(); });
  }
  if (Status written = os::replace_file(options.data + os::kLaterTaskSuffix, task); !written) return written;
  return replica.start();
}

}  // namespace ordeal::agent
