#pragma once
// Carries out the run loop's environment requests on real nodes. The agents (env/faults/agents.h) are one
// implementation. An environment whose nodes have no agent brings its own.

#include "common/environment.h"
#include "controller/env/cluster.h"
#include "controller/env/wire/transport.h"
#include "controller/run/run_loop.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace ordeal::env {

/// Whether nodes can be asked for their health and told to change leader and members.
enum class NodeApi : std::uint8_t { kOurs, kNone };

/// No call may block: the load runs in the same thread.
class FaultInjector {
 public:
  struct Events {
    std::function<void(EnvironmentResult)> result;  ///< once for each request, but see command_faults.h
    /// An agent that is lost, at most once for each; a fault that let go by itself, at most once per node.
    std::function<void(Trouble)> trouble;
    /// From now on the node is to be asked there. Optional, as is the next.
    std::function<void(const Endpoint&)> moved = {};
    std::function<void(const std::string&)> note = {};
  };

  FaultInjector() = default;
  FaultInjector(const FaultInjector&) = delete;
  FaultInjector& operator=(const FaultInjector&) = delete;
  virtual ~FaultInjector() = default;

  virtual void request(EnvironmentRequest request) = 0;
  virtual void run_due(MonotonicTime now) = 0;
  /// When run_due next has work.
  [[nodiscard]] virtual std::optional<MonotonicTime> next_due() const = 0;
};

/// `transport` outlives the injector. Events come from `request`, `run_due` and the transport's wait.
using FaultInjectorFactory =
    std::function<std::unique_ptr<FaultInjector>(Transport& transport, FaultInjector::Events events)>;

}  // namespace ordeal::env
