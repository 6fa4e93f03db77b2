#pragma once
// The interface of an environment. places.h is the registry of those that exist.

#include "controller/env/cluster.h"
#include "controller/env/fault_support.h"
#include "controller/env/faults/agent_injector.h"

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace ordeal::env {

namespace k8s {
struct Settings;
}

struct Place {
  std::string_view name;
  std::string_view text;  ///< for `--help`
  /// What can be done there to nodes, asked before anything is started. `programs`: folder of ordeal-agent.
  std::function<Result<FaultSupport>(const std::string& programs)> ask_faults;
  /// Runs `inside` where `start` may be called, and gives its exit code. Requires: no other thread.
  Result<int> (*enter)(const std::function<int()>& inside);
  /// Returns when every node and agent answers. kUnsupported: this place cannot; else the error says what
  /// does not answer, with the end of its log.
  std::function<Result<std::unique_ptr<Cluster>>(ClusterOptions options)> start;
  /// Removes what dead runs have left there, and says what. kUnsupported: there is no such place here. Null:
  /// nothing can be left.
  Result<std::vector<std::string>> (*clean)() = nullptr;
  /// The nodes of a cluster that runs already, in words: n1 first. Null: this place starts one.
  std::function<Result<std::vector<std::string>>(const std::string& what)> nodes_of = nullptr;
  /// Completes a copy of a row that needs settings. Null: the row is complete.
  void (*configure)(Place& place, const k8s::Settings& settings, const std::string& attach) = nullptr;
  char separator = ':';  ///< after its name in `--attach`
  /// kInvalidArgument: the plan's faults are possible there, but not as it has them. May be null.
  std::function<Status(const Plan& plan)> check_plan = nullptr;
  std::vector<std::string> flags = {};  ///< that give its settings again
  bool remote = false;                  ///< its nodes do not run this machine's programs
  /// Makes what injects faults into a cluster that `start` returned.
  FaultInjectorFactory (*injector)(Cluster& cluster, NodeApi nodes) = agent_injector;
  /// Where the nodes are, to be shown before a run: {"namespace", "test"} and the like.
  std::vector<std::pair<std::string, std::string>> location = {};
  /// What the user should read before a run starts. It changes nothing there. Requires: nodes_of, if any, has
  /// succeeded. May be null.
  std::function<std::vector<std::string>()> warnings = nullptr;
};

}  // namespace ordeal::env
