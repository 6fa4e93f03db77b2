#include "controller/env/faults/runtime.h"

namespace ordeal::env {

Async<Status> NodeRuntime::shut_down(Transport&, NodeId, Duration) {
  co_return Error{ErrorCode::kUnsupported,
                  "this environment can kill nodes, but cannot shut them down gracefully"};
}

Async<Status> NodeRuntime::delete_pod(Transport&, NodeId) {
  co_return Error{ErrorCode::kUnsupported, "this environment has no pods to delete"};
}

Async<Status> NodeRuntime::limit_cpu(Transport&, NodeId, double) {
  co_return Error{ErrorCode::kUnsupported, "this environment cannot limit CPU time"};
}

Async<Result<CpuPeriods>> NodeRuntime::count_periods(Transport&, NodeId) {
  co_return Error{ErrorCode::kUnsupported, "this environment does not measure CPU time"};
}

}  // namespace ordeal::env
