#pragma once
// Lets the pods of a copy in. The agent of a new pod lets nothing out, and holds the pod's containers back.
// The gate tells every agent the addresses of the copy's pods and Services, and which node it is. Only then
// does it release a new pod, so that the others can reach it from its start.

#include "controller/env/k8s/api/pods.h"
#include "controller/env/wire/transport.h"

#include <map>
#include <set>
#include <string>

namespace ordeal::env::k8s {

class CopyGate {
 public:
  /// Does what is due, without waiting. `nodes`: by the names of their pods. `services`: their addresses.
  void tend(const std::map<std::string, Pod>& pods, const std::map<std::string, NodeId>& nodes,
            std::set<std::string> services, const std::string& token);

  /// kUnavailable: the pod's agent does not know yet that it is this node.
  [[nodiscard]] Status check_named(const Pod& pod, NodeId node) const;

 private:
  struct Agent {
    std::string told;  ///< the last body that it has accepted
    NodeId node;       ///< in that body
    bool is_asked = false;
    bool is_released = false;
    std::string failure;  ///< of the last request
    MonotonicTime next_try;
  };

  void ask(const Pod& pod, HttpRequest request, std::function<void(Agent&)> accepted);

  std::map<std::string, Agent> agents_;  ///< by the id of its container
  Transport transport_;
};

}  // namespace ordeal::env::k8s
