#include "controller/env/faults/runtime.h"

namespace ordeal::env {

Async<Status> NodeRuntime::shut_down(Transport&, NodeId) {
  co_return Error{ErrorCode::kUnsupported, "nodes can be killed here, but not asked to end"};
}

Async<Status> NodeRuntime::limit_cpu(Transport&, NodeId, std::uint32_t) {
  co_return Error{ErrorCode::kUnsupported, "processor time cannot be limited here"};
}

Async<Result<CpuPeriods>> NodeRuntime::count_periods(Transport&, NodeId) {
  co_return Error{ErrorCode::kUnsupported, "processor time is not counted here"};
}

}  // namespace ordeal::env
