#pragma once
// The interface of an environment. places.h is the registry of those that exist.

#include "controller/env/cluster.h"
#include "controller/env/doctor.h"
#include "controller/env/fault_support.h"
#include "controller/env/faults/agent_injector.h"
#include "controller/plan/components.h"

#include <any>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <typeindex>
#include <utility>
#include <vector>

namespace ordeal::env {

inline constexpr std::string_view kDefaultPlace = "local";

/// What the flags say to the environments. Each environment has a type of its own for its part.
class PlaceSettings {
 public:
  template <class Own>
  [[nodiscard]] Own& of() {
    return std::any_cast<Own&>(parts_.try_emplace(typeid(Own), Own()).first->second);
  }

 private:
  std::map<std::type_index, std::any> parts_;
};

/// The runs of one command, as a controller on another machine needs them.
struct HandOver {
  Plan plan;
  std::vector<std::string> flags;  ///< of `ordeal run`, besides those of the plan, the store and the place
  Duration limit;                  ///< after which that controller is ended
  std::string store;
  std::map<std::string, std::string> secrets = {};  ///< of the loaded system, by name
  bool dry_run = false;
  bool is_shard = false;
  bool exports_metrics = false;
  bool needs_client_image = false;  ///< the system has programs that are not part of `ordeal`
  /// Calls its argument with a temporary copy of the system's folder. Null: the system has none.
  std::function<Status(const std::function<Status(const std::string& copy)>&)> with_system = nullptr;
  /// Calls its argument with an empty folder, and moves the runs that it finds there afterwards to the store.
  std::function<Status(const std::function<Status(const std::filesystem::path& folder)>&)> import = nullptr;
  std::function<void(const std::string& line)> on_line = nullptr;
  const Application* application = nullptr;  ///< of which the runs start copies; outlives them
};
/// Starts that controller, and returns its exit code.
using RemoteRuns = std::function<Result<int>()>;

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
  std::function<Result<std::vector<std::string>>()> clean = nullptr;
  /// The user's own nodes or machines, in words: n1 first. They decide the size of the cluster, and the user
  /// is asked before a run. Null: this place makes its own.
  std::function<Result<std::vector<std::string>>(const std::string& what)> nodes_of = nullptr;
  /// Completes a copy of a row, and fixes in the settings where its cluster is. `here`: the controller cannot
  /// be handed over. Null: the row is complete.
  void (*configure)(Place& place, PlaceSettings& settings, const std::string& attach, bool here) = nullptr;
  char separator = ':';  ///< after its name in `--attach`. Before a slash, the name is part of the target
  std::vector<std::string> aliases = {};  ///< other spellings of its name in `--attach`, in lower case
  /// kInvalidArgument: the plan's faults are possible there, but not as it has them. May be null.
  std::function<Status(const Plan& plan)> check_plan = refuse_services;
  std::vector<std::string> flags = {};  ///< that give its settings again
  bool runs_local_programs = true;      ///< the nodes that it starts run this machine's programs
  bool uses_images = false;             ///< they run the system's image instead, if it has one
  bool runs_commands = false;           ///< a system's own faults can run commands beside a node
  bool keeps_output = false;            ///< it keeps what the nodes print, where no secret can be masked
  bool is_guest = false;                ///< the whole run, with its controller, is in a virtual machine
  /// Makes what injects faults into a cluster that `start` returned.
  FaultInjectorFactory (*injector)(Cluster& cluster, NodeApi nodes) = agent_injector;
  /// Where the nodes are, to be shown before a run: {"namespace", "test"} and the like.
  std::vector<std::pair<std::string, std::string>> location = {};
  /// What the user should read before a run starts. It changes nothing there. Requires: nodes_of, if any, has
  /// succeeded. May be null.
  std::function<std::vector<std::string>()> warnings = nullptr;
  /// For `ordeal doctor`: whether this machine has what the place needs. It contacts nothing. May be null.
  DoctorCheck (*look_for)() = nullptr;
  /// The values for the system's secrets that its settings name. May be null.
  std::function<Result<std::map<std::string, std::string>>()> read_secrets = nullptr;
  /// Makes the last checks, and gives null if this process is to be the controller. Requires: ask_faults and
  /// read_secrets, if any, has succeeded. Null: this process always is.
  std::function<Result<RemoteRuns>(const HandOver& runs)> hand_over = nullptr;
  /// With `here`. kUnsupported: the nodes cannot be reached from this machine. May be null.
  std::function<Status()> check_reach = nullptr;
  /// The component and the name of each of the user's own nodes, n1 first. Requires: nodes_of has succeeded.
  /// May be null.
  std::function<Result<std::vector<Replica>>(const std::string& what)> replicas_of = nullptr;
  /// In place of ask_faults, check_plan and warnings, when it is to start a copy of an application. Null: it
  /// starts none.
  std::function<Result<FaultSupport>(const Application&, const std::string& programs)> examine_application =
      nullptr;
  /// For `configure`: nodes_of may undo what a dead run has left on the user's nodes. A dry run may not.
  bool may_tidy = false;
};

}  // namespace ordeal::env
