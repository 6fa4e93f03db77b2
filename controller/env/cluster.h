#pragma once
// The port of places. A place starts what a System says on nodes of its own, with an agent beside each, and
// gives a Cluster, which is all that a run knows of it. places.h lists them; local.h is the first.

#include "common/ids.h"
#include "common/result.h"
#include "common/time.h"
#include "controller/env/wire/async.h"
#include "controller/run/run_loop.h"

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env {

struct Application;  // application.h
class NodeRuntime;   // runtime.h

/// What the controller and the other nodes need to know of a node, wherever it runs.
struct Endpoint {
  NodeId node;
  std::string ipv4;  ///< empty: it has none, and then it has an ipv6
  std::string ipv6;  ///< the same the other way round
  std::uint16_t api_port = 0;
  std::uint16_t peer_port = 0;
  std::uint16_t agent_port = 0;
  std::vector<std::string> more_addresses = {};  ///< by which others may reach it too: a cut closes them all
  bool client = false;  ///< no node of the system: a client at a place of its own, numbered after the nodes
  std::string agent_socket = {};  ///< a Unix socket that leads to its agent; empty: agent_url() does

  /// What other nodes and the controller call it: its IPv4 address if it has one, else "[fd00::2]".
  [[nodiscard]] std::string host() const;
  [[nodiscard]] std::string api_url() const;                 ///< "http://10.118.0.2:8000"
  [[nodiscard]] std::string agent_url() const;               ///< "http://10.118.0.2:61700"
  [[nodiscard]] std::vector<std::string> addresses() const;  ///< all of them, that of host() first

  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};

/// Replaces the endpoint of a node, and gives all that have changed. No two share an address: a node that
/// still had one of the new ones must be away, and gets the one that became free until its own is known.
[[nodiscard]] std::vector<Endpoint> move_endpoint(std::vector<Endpoint>& all, const Endpoint& moved);

/// In which families packets can go from one node to another: those in which both have an address.
struct Families {
  bool ipv4 = true;
  bool ipv6 = true;

  friend bool operator==(const Families&, const Families&) = default;
};
[[nodiscard]] Families common_families(const Endpoint& one, const Endpoint& other);

/// A program that a node runs, in the foreground.
struct NodeProcess {
  std::string name;                      ///< of its log: "node" writes node-1.log
  std::vector<std::string> command;      ///< [0] is a path, or is looked for in PATH
  std::vector<std::string> environment;  ///< NAME=VALUE, added to the place's own
  std::string user = {};                 ///< who runs it; empty: who runs the agent
  /// Path -> text, to be written before it starts. Only at a site with a remote_folder.
  std::map<std::string, std::string> files = {};
};

/// A node that is about to be started.
struct NodeSite {
  Endpoint self;
  std::vector<Endpoint> all;  ///< itself included, in order
  std::string data;           ///< a folder of its own, which belongs to the processes' user
  /// Where the agent looks for the process that it kills, stops and starts: the format is that of
  /// `ordeal-node --supervised`. A node without it takes no such faults.
  std::string pid_file;
  /// Not empty: the node shares no files with this machine. System::folder is copied here, and its logs go to
  /// standard output.
  std::string remote_folder = {};
  std::string data_folder = {};  ///< System::data_folder, or the absolute path of a container's volume
};

/// What runs on the nodes of a cluster.
struct System {
  std::string name;  ///< for messages
  std::function<std::vector<NodeProcess>(const NodeSite& site)> processes;
  /// Whose the nodes' folders are, for processes that become somebody else by themselves; empty: nobody
  /// else's.
  std::string user = {};
  /// Answered with 200 at the node's API by a node that is ready; empty: it is ready when it runs.
  std::string health_path;
  /// With which a process refuses its settings, which is the plan's mistake and not the machine's.
  int bad_settings_exit_code = -1;
  // For places that run nodes in containers.
  std::string image = {};                  ///< has the programs; empty: they are taken from this machine
  std::vector<std::string> programs = {};  ///< that the processes start; paths, or names found in PATH
  std::string folder = {};                 ///< of files that they read; empty: none
  /// The name of the folder below NodeSite::data in which the processes keep their files. Disk faults and
  /// power losses affect only that one. Empty: all of NodeSite::data.
  std::string data_folder = {};
  /// Set: each local node has a private /tmp and /run. It shares the files in /tmp that this text names.
  std::optional<std::string> private_tmp = {};
  std::map<NodeId, std::string> role_images = {};  ///< in place of `image`
  /// Not null: a copy of this is started, and there are no `processes`.
  std::shared_ptr<const Application> application = nullptr;
  /// The exit codes that are no crash in an attached container that its platform restarts.
  std::vector<std::uint32_t> restart_codes = {};
  /// Those options of the HTTP check that say how to ask an entry, such as `port` and `path`.
  std::map<std::string, std::string> request_options = {};
  /// With at least this many replicas, a rolling update must lose no request.
  std::uint32_t lossless_replicas = 1;
};

struct ClusterOptions {
  System system;
  std::uint32_t nodes = 5;
  std::string log_directory;   ///< where logs() are written; must exist
  std::string data_directory;  ///< made by the place, one folder per node, and removed at the end
  std::string programs;        ///< folder of ordeal-agent; empty: that of the running program
  std::string attach = {};     ///< what runs already, in the words of the place; empty: a cluster is started
  /// Faults of clocks and disks are to come: the system's programs are started with libordeal_shim.so.
  bool preloads = false;
  bool lists_file_calls = false;  ///< also if no fault needs them
  bool lists_sends = false;       ///< likewise
  /// `stop` leaves the nodes' data for `save_data`. `remove_data` or the destructor removes it.
  bool defers_removal = false;
  bool stops_by_kill = false;  ///< a clean stop can take seconds, and no verdict depends on it
  Duration start_timeout = seconds(20);
  const Plan* plan = nullptr;  ///< for places that learn only at the start what they can do; valid until then
  /// So many clients want a place of their own, with address and agent. A place gives one to all or to none.
  std::uint32_t clients = 0;
  std::function<NodeProcess(const NodeSite& site)> client_process = {};
  std::vector<std::string> node_names = {};  ///< SystemPlan::node_names

  /// For logs and messages: "web-1", or else "n3".
  [[nodiscard]] std::string name_of(NodeId node) const {
    return node.value() <= node_names.size() ? node_names[node.value() - 1] : node_name(node);
  }
};

/// A cluster that a run can be driven against, wherever it is.
class Cluster {
 public:
  Cluster() = default;
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;
  virtual ~Cluster() = default;

  /// In order, n1 first.
  [[nodiscard]] virtual const std::vector<Endpoint>& endpoints() const = 0;
  /// What the agents take as the controller's.
  [[nodiscard]] virtual const std::string& token() const = 0;

  struct PlacedClient {
    Endpoint endpoint;
    int channel = -1;  ///< a stream socket whose other end is its standard input; open until stop()
  };
  /// In order; empty: none was wanted, or this place cannot do it.
  [[nodiscard]] virtual std::vector<PlacedClient> clients() const { return {}; }

  /// What the user should know about how the cluster was set up, as sentences.
  [[nodiscard]] virtual std::vector<std::string> notes() const { return {}; }

  /// The names by which the nodes of an attached cluster know each other, such as those of their containers.
  /// A node may have several.
  [[nodiscard]] virtual std::map<std::string, NodeId> names() const { return {}; }

  /// The nodes of each role or component. Set by who runs it.
  [[nodiscard]] const std::map<std::string, std::vector<NodeId>>& roles() const { return roles_; }
  void set_roles(std::map<std::string, std::vector<NodeId>> roles) { roles_ = std::move(roles); }
  /// The addresses that lead to any node of the role, such as those of a Service.
  [[nodiscard]] virtual std::vector<std::string> service_addresses(const std::string& /*role*/) const {
    return {};
  }
  /// How often the platform's restart policy has started each node again.
  [[nodiscard]] virtual std::map<NodeId, std::int64_t> restarts() { return {}; }
  /// The nodes that turned out to be one-off jobs, and have finished. Later exits are not such.
  [[nodiscard]] virtual std::vector<NodeId> take_finished() { return {}; }
  /// Asks the application's own health checks once, and fills in what Checkup has about them.
  virtual Async<Nothing> check_health(Transport& transport, Checkup& checkup);
  /// The address to which the platform's Service sends the load's next request for this node. Empty: the
  /// node's own. An error: the Service has none.
  [[nodiscard]] virtual Result<std::string> route(NodeId /*node*/) { return std::string(); }
  [[nodiscard]] virtual Placement placement() const { return {}; }

  // For the faults whose commands run beside Ordeal.
  /// The values of the placeholders `pod`, `machine`, `zone` and `namespace` that the node has just now.
  [[nodiscard]] virtual std::map<std::string, std::string> whereabouts(NodeId /*node*/) const { return {}; }
  /// The variables, as NAME=VALUE, that lead the platform's own tools to this cluster.
  [[nodiscard]] virtual Result<std::vector<std::string>> tool_environment() const {
    return std::vector<std::string>();
  }
  /// Between a call with true and one with false, the platform may replace any node.
  virtual void expect_replacements(bool /*expected*/) {}
  /// Whether no node is being replaced.
  [[nodiscard]] virtual bool has_all_nodes() const { return true; }

  /// The words that run a command in the node's container, also once that is replaced. Empty: it has none.
  [[nodiscard]] virtual std::vector<std::string> exec_prefix(NodeId /*node*/) const { return {}; }

  /// What a user types for a shell in the node's container. Empty: it has none.
  [[nodiscard]] virtual std::vector<std::string> shell_command(NodeId /*node*/) const { return {}; }

  /// Of nodes that only their own runtime can end and start; null: their agents do it.
  [[nodiscard]] virtual NodeRuntime* runtime() { return nullptr; }

  /// Whether `stop` leaves the nodes' data, which only some places can.
  [[nodiscard]] virtual bool holds_data() const { return false; }
  /// Copies each node's data to a folder below this one, up to so many bytes for each. Gives the files that
  /// it left out. Requires: holds_data(), and stop().
  virtual std::vector<std::string> save_data(const std::string& /*folder*/, std::uint64_t /*bytes_max*/) {
    return {};
  }
  /// Says what it could not remove. Requires: holds_data(), and stop().
  [[nodiscard]] virtual std::vector<std::string> remove_data() { return {}; }

  /// A descriptor of the node's network namespace, open until stop(). -1: no program can be started there.
  [[nodiscard]] virtual int network_namespace(NodeId /*node*/) const { return -1; }
  /// The folder in /proc of a process that has the node's mounts. Empty: they are those of this process.
  [[nodiscard]] virtual std::string mounts_of(NodeId /*node*/) const { return {}; }

  struct Death {
    NodeId node;
    std::string reason;  ///< which program, how it ended, and the end of its log
    /// Of the replica itself, also when an agent has killed it: who asked for that knows.
    std::optional<NodeDeath> replica = {};
  };
  /// Programs of nodes and agents that have ended by themselves since the last call. Cheap.
  [[nodiscard]] virtual std::vector<Death> deaths() = 0;

  /// Files of the log directory: what nodes and agents have written. Complete after stop().
  [[nodiscard]] virtual std::vector<std::string> logs() const = 0;

  /// Ends what was started here, agents first, and removes its data. What had to be killed, or was left, as
  /// sentences. The second call does nothing.
  virtual std::vector<std::string> stop() = 0;

 private:
  std::map<std::string, std::vector<NodeId>> roles_;
};

}  // namespace ordeal::env
