#pragma once
// What a real run needs of the system that it tests: the processes of each node, the clients, the transport
// of their requests, and the nodes' status. builtin/ and external/ implement it, and catalog.h picks one for
// a plan. The traits that pure code needs are in controller/plan/system_kind.h.

#include "common/result.h"
#include "controller/env/cluster.h"
#include "controller/env/driver/contact.h"
#include "controller/env/driver/fault_injector.h"
#include "controller/env/guest_needs.h"
#include "controller/plan/plan.h"
#include "controller/run/run_loop.h"
#include "controller/systems/external/client_programs.h"
#include "controller/systems/secrets.h"

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env {

/// The folder of a run that holds a copy of the system's folder, so that the run can be repeated after the
/// original has changed.
inline constexpr const char* kSystemCopy = "system";

/// The folder of a run that holds what must not stay in the store. It exists only while the run lasts.
inline constexpr const char* kWorkFolder = ".work";

struct RunFolders {
  std::filesystem::path run;  ///< the run's directory in the store
  std::string programs;       ///< holds ordeal-node, ordeal-agent and ordeal-supervisor
  bool is_hidden = false;     ///< logs and data are in the work folder

  [[nodiscard]] std::filesystem::path logs() const { return (is_hidden ? run / kWorkFolder : run) / "nodes"; }
  [[nodiscard]] std::filesystem::path data() const { return (is_hidden ? run / kWorkFolder : run) / "data"; }
};

/// How the load reaches a cluster that is up.
struct Connection {
  ClientFactory make_client = nullptr;
  ContactFactory make_contact;  ///< carries the clients' requests and polls the nodes' status
  NodeApi node_api = NodeApi::kNone;
  ClientPrograms::Options holder_programs = {};  ///< for start_holders
  /// Optional. Called before the run loop begins, with the instant from which the history counts.
  std::function<void(MonotonicTime)> on_start = {};
  /// Optional. Is told of each event of the history, before the event has any effect.
  std::function<void(const Op&)> on_event = {};
  /// Makes the workload if it is the system's own. Empty: it is a built-in one.
  std::function<std::unique_ptr<Workload>()> own_workload = {};
  /// Optional. Ends the system's own workload after the run, and says why it leaves the run vacuous, if it
  /// does.
  std::function<std::optional<std::string>()> workload_shortfall = {};
  /// Optional. Adds the system's own faults to those of the environment.
  std::function<FaultInjectorFactory(FaultInjectorFactory)> add_own_faults = {};
  Value set_up_calls = {};  ///< as calls_in_answer gives them

  void also_on_event(std::function<void(const Op&)> next) {
    on_event = [first = std::move(on_event), next = std::move(next)](const Op& event) {
      if (first) first(event);
      next(event);
    };
  }
};

/// What `ordeal search` may vary, and what it is expected to find.
struct SearchScope {
  std::vector<std::string> workloads;             ///< empty: that of the default plan
  std::map<std::string, std::string> own_faults;  ///< each with its target, which may be empty
  std::map<std::string, std::vector<std::string>> options;
  std::vector<std::string> known;
  /// Its own faults that stop a node or run beside Ordeal. They expect a healthy cluster, which a search does
  /// not leave them.
  std::vector<std::string> stopping_faults = {};
  bool has_members = true;  ///< false: an external system lacks the commands that change them
};

/// Every `plan` is the one that the system was loaded for, or a copy with another seed.
class SystemUnderTest {
 public:
  using Note = std::function<void(const std::string&)>;

  SystemUnderTest() = default;
  SystemUnderTest(const SystemUnderTest&) = delete;
  SystemUnderTest& operator=(const SystemUnderTest&) = delete;
  virtual ~SystemUnderTest() = default;

  /// "raft", "etcd".
  [[nodiscard]] virtual std::string name(const Plan& plan) const = 0;
  /// The cluster size for a plan that names none. Empty: the plan's default.
  [[nodiscard]] virtual std::optional<std::uint32_t> usual_nodes() const { return std::nullopt; }
  /// Whether containers get its programs from an image, and not from this machine.
  [[nodiscard]] virtual bool has_image() const { return false; }
  /// What a run starts a copy of. Null: it starts processes, or attaches.
  [[nodiscard]] virtual const Application* application() const { return nullptr; }
  /// Its nodes and client programs have a folder in common, which only local nodes can.
  [[nodiscard]] virtual bool needs_shared_folder() const { return false; }
  /// Whether its clients can reach a cluster that Ordeal did not start.
  [[nodiscard]] virtual bool can_attach() const { return false; }
  /// What it needs and this machine lacks, each with the way to install it.
  [[nodiscard]] virtual std::vector<std::string> missing_needs(const Plan& /*plan*/) const { return {}; }
  /// The programs that its nodes start, each a path or a name in PATH. Empty: they are Ordeal's own.
  [[nodiscard]] virtual std::vector<std::string> programs(const Plan& /*plan*/) const { return {}; }
  /// Whether its nodes talk to each other by addresses that it chooses itself. A run must then show that link
  /// faults reach that traffic.
  [[nodiscard]] virtual bool has_peer_traffic() const { return false; }
  /// Of the programs on this machine. Empty: unknown, or the same as Ordeal's.
  [[nodiscard]] virtual std::string version(const Plan& /*plan*/) const { return {}; }

  [[nodiscard]] virtual GuestNeeds guest_needs(const Plan& /*plan*/) const { return {}; }
  /// Whether describe_nodes or connect uses the plan's seed.
  [[nodiscard]] virtual bool starts_by_seed(const Plan& /*plan*/) const { return false; }
  /// Makes the run's kSystemCopy, for a run that does not call describe_nodes in this process.
  [[nodiscard]] virtual Status store_copy(const Plan& /*plan*/, const std::filesystem::path& /*run*/) const {
    return {};
  }

  [[nodiscard]] virtual SearchScope search_scope() const { return {}; }

  /// kInvalidArgument: the run is certain to fail once the cluster is up. Requires: nothing is missing.
  [[nodiscard]] virtual Status check_clients(const Plan& /*plan*/) const { return {}; }
  /// kInvalidArgument: this machine cannot start a program of the nodes or of their faults.
  [[nodiscard]] virtual Status check_nodes(const Plan& /*plan*/) const { return {}; }

  /// The values that the run must neither store nor print.
  [[nodiscard]] virtual const Secrets& secrets() const {
    static const Secrets none;
    return none;
  }
  /// Whether describe_nodes makes a kWorkFolder.
  [[nodiscard]] virtual bool uses_work_folder() const { return false; }
  /// Gives the store the logs, without secrets. Requires: the cluster is down, and the checkers have ended.
  [[nodiscard]] virtual Status store_logs(const std::filesystem::path& /*run*/) const { return {}; }
  /// Stores what the run's work folder still has, and removes that folder. Does nothing if there is none.
  [[nodiscard]] virtual Status close_work_folder(const std::filesystem::path& /*run*/) const { return {}; }

  /// Sets what the nodes run (`system`) and where they keep their data (`data_directory`).
  [[nodiscard]] virtual Status describe_nodes(const Plan& plan, const RunFolders& folders,
                                              ClusterOptions& options) const = 0;
  /// Readies a started cluster for the load. It may remove from `plan` what the clients cannot do, and
  /// reports that through `note`.
  [[nodiscard]] virtual Result<Connection> connect(Plan& plan, const RunFolders& folders, Cluster& cluster,
                                                   const Note& note) const = 0;
  /// The checkers that the system brings. They run before store_logs, so they see no masks.
  [[nodiscard]] virtual std::vector<std::unique_ptr<Checker>> own_checkers(
      const Plan& /*plan*/, const RunFolders& /*folders*/) const {
    return {};
  }
  /// Copies logs that stopping the cluster would remove. Returns a sentence for each that a check needs and
  /// that is missing.
  [[nodiscard]] virtual std::vector<std::string> keep_logs(const Plan& /*plan*/,
                                                           const RunFolders& /*folders*/,
                                                           const Cluster& /*cluster*/) const {
    return {};
  }
};

}  // namespace ordeal::env
