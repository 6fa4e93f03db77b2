#pragma once
// An application of several images, as its compose file or its Kubernetes objects describe it. The readers
// are in controller/systems/application. An environment starts a private copy of it for each run.

#include "common/result.h"
#include "controller/env/cluster.h"
#include "controller/plan/components.h"

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace ordeal::env {

enum class RestartPolicy : std::uint8_t { kNever, kOnFailure, kAlways };

/// A service of a compose file, or a workload of Kubernetes.
struct Component {
  std::string name;
  std::uint32_t replicas = 1;
  bool is_job = false;  ///< it runs once, and is not a node
  RestartPolicy restart = RestartPolicy::kNever;
  Duration grace;
  std::string image;  ///< empty: it is built
  /// Its definition, in JSON. It may hold secrets, so it must reach neither the store nor a message.
  std::string spec;
  /// Its restart policy shows that it is meant to end, although nothing waits for that.
  bool may_finish = false;
  std::vector<std::string> stands_in_for = {};      ///< outside hosts, whose names lead to it in the copy
  std::optional<std::uint32_t> first_ordinal = {};  ///< of a StatefulSet, whose pods are named by these
};

/// Where a component takes requests.
struct Entry {
  std::string component;
  std::uint16_t port = 0;
  std::string path = {};  ///< of its health check at that port; empty: it has none
  bool uses_tls = false;
};

/// For what a chart is rendered. It may put any of this into any value.
struct Rendering {
  std::string name_space;
  std::string version = {};              ///< of the cluster; empty: Helm's default
  std::vector<std::string> apis = {};    ///< of the cluster: "policy/v1", "policy/v1/PodDisruptionBudget"
  std::optional<NextRelease> next = {};  ///< set: for an upgrade to this
  /// Helm's flags that lead to the cluster. Set: the chart's `lookup` finds what is installed there.
  std::optional<std::vector<std::string>> cluster = {};
  std::uint32_t revision = 1;  ///< of the release. Helm heeds another than 1 only with `cluster`
};

/// A component of a copy that is starting.
struct StartingComponent {
  std::vector<std::string> exec = {};  ///< as Cluster::exec_prefix. Empty: its container does not run yet
  bool is_settled = false;             ///< the whole copy is up, or one of its programs has exited
  std::string exit = {};               ///< of the first program that has ended for good. Empty: none has
};
/// Lets the start go on for a moment, and looks at a component. An error ends the start.
using TendStart = std::function<Result<StartingComponent>(const std::string& component)>;

struct Application {
  std::string environment;  ///< the name of the Place that can start it
  std::vector<Component> components;
  /// The rest, in JSON and as secret: the compose model, or the list of the other Kubernetes objects.
  std::string shared;
  std::vector<std::string> allowed = {};       ///< what the copy may reach outside itself
  std::vector<std::string> notes = {};         ///< how the copy differs from the original, as sentences
  std::vector<std::string> secret_files = {};  ///< that its definition takes values from
  std::vector<Entry> entries = {};             ///< the components that may be its entry, the likeliest first
  bool is_entry_confirmed = false;             ///< by `entry_confirmed` in system.yaml
  std::string refusal = {};                    ///< why no isolated copy can be started; empty: one can
  /// For `leave_out`: the refused components, objects and privileges that a test can do without, such as a
  /// monitor of the machine.
  std::set<std::string> dispensable = {};
  /// Reads it again. Null for a compose file, and in a pod that runs the controller.
  std::function<Result<Application>(const Rendering& rendering)> render = nullptr;
  /// Not empty: each run uses this namespace, which somebody else has made, and empties it afterwards.
  std::string lent_namespace = {};
  /// Runs the system's `prepare` commands. Until it returns, a program may exit. Null: there are none.
  std::function<Status(const TendStart& tend)> prepare = nullptr;
  /// In place of `render`: the release of each upgrade of the plan, in order.
  std::vector<Application> upgrades = {};
  bool has_role = false;           ///< of Kubernetes, so it calls the API server
  bool applies_on_server = false;  ///< it is a chart, and the installed Helm uses server-side apply

  /// The nodes, n1 first.
  [[nodiscard]] std::vector<Replica> replicas() const;
};

/// In a pod that runs the controller, and has no Helm: the path of a file with print_application.
inline constexpr const char* kApplicationVariable = "ORDEAL_SHARD_APPLICATION";
/// All that a run needs of it, secrets included.
[[nodiscard]] std::string print_application(const Application& application);
[[nodiscard]] Result<Application> parse_application(std::string_view text);

/// For the copy to become healthy, unless the system declares a longer time.
inline constexpr Duration kApplicationStartLimit = seconds(180);

/// In each container of a copy.
inline constexpr const char* kSupervisorInCopy = "/ordeal/bin/ordeal-supervisor";

/// How a container's own program runs under the supervisor.
struct Supervised {
  std::string programs;  ///< the folder in the container that has the supervisor and the shim
  NodeSite site;
  RestartPolicy restart = RestartPolicy::kNever;
  int stop_signal = 0;
  const ClusterOptions* options =
      nullptr;  ///< say what the run puts between it and the kernel; null: nothing
};
/// The words that go before the container's own command.
[[nodiscard]] std::vector<std::string> supervisor_prefix(const Supervised& how);

/// The agent's flags that keep a node inside the copy.
[[nodiscard]] std::vector<std::string> confinement_flags(const std::vector<std::string>& allowed);
/// Whether the agent's container can have a volume at this path, without hiding its own files.
[[nodiscard]] bool is_data_path(const std::string& path);

/// As Checkup::connections, but waits for the agents.
[[nodiscard]] Dependencies connections_now(const Cluster& cluster);

/// Ignores an agent that does not answer.
Async<Checkup> check_up(Cluster& cluster, Transport& transport, CheckupRequest request);

}  // namespace ordeal::env
