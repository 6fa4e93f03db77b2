#pragma once
// An agent sees the processes of one container. When --attach names several, each further container gets an
// agent that only kills and pauses, on a port of its own. The pod's first agent keeps the network.

#include "controller/env/k8s/api/pods.h"

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env::k8s {

/// Of the agent for Target::more_containers[index].
[[nodiscard]] std::uint16_t extra_agent_port(std::size_t index);
/// Of any attached agent, by the name of its container.
[[nodiscard]] std::uint16_t port_of_agent(std::string_view name);

/// The further agents of one node, in whichever pod the node has.
class ExtraAgents {
 public:
  struct Addition {
    std::string name;
    std::string container;  ///< whose processes it sees
    std::uint16_t port = 0;
  };
  struct Maker {
    std::function<std::string()> new_name;  ///< never the same twice
    std::function<Question(const Pod& pod, const Addition& addition)> patch;
  };

  /// `api` must outlive this.
  ExtraAgents(Api& api, const std::vector<std::string>& containers, Maker maker);

  /// Does the next thing that gets each running container an agent, without waiting. An agent ends with its
  /// container, so each start needs another. kUnavailable: not all of them run yet.
  [[nodiscard]] Status provide(const Pod& pod);

 private:
  struct Slot {
    std::string container;
    std::uint16_t port = 0;
    std::string agent;
    std::string joined;  ///< id of the container when `agent` was added
    std::optional<Request> change;
    Status refusal;  ///< of the last change
    MonotonicTime next_try;
  };
  [[nodiscard]] Status provide_one(Slot& slot, const Pod& pod);

  Api& api_;
  Maker maker_;
  std::deque<Slot> slots_;
};

}  // namespace ordeal::env::k8s
