#pragma once
// What every place does for the agent beside a node, and before it calls a cluster started.

#include "common/result.h"
#include "controller/env/cluster.h"
#include "controller/env/fault_support.h"
#include "controller/env/wire/transport.h"

#include <functional>
#include <string>
#include <vector>

namespace ordeal::env {

/// Writes a new secret word to a file that only its owner can read, and gives it. kPermissionDenied.
[[nodiscard]] Result<std::string> make_token(const std::string& file);

/// The file through which an agent tells libordeal_shim.so what to do to the node's programs. Made by whoever
/// comes first. Absolute, since a program may start in another folder.
[[nodiscard]] std::string shim_record(const NodeSite& site);
/// Where the system's processes keep their files.
[[nodiscard]] std::string system_data(const NodeSite& site);
/// What programs need so that their clocks and disks can be struck. `library`: where they find it.
[[nodiscard]] std::vector<std::string> shim_environment(const std::string& library, const NodeSite& site);

/// For a node's supervisor, so that the agent gets its file calls. Empty: nothing needs them, so the node
/// runs at full speed. `own_disk`: the kernel can carry out a plain power loss.
[[nodiscard]] std::vector<std::string> file_call_environment(const ClusterOptions& options,
                                                             bool own_disk = false);

struct AgentFiles {
  std::string program;           ///< ordeal-agent
  std::string token;             ///< file
  std::string state;             ///< folder
  std::string shim_record = {};  ///< empty: the node's programs were started without libordeal_shim.so
};
/// The command line of the agent at a node.
[[nodiscard]] std::vector<std::string> agent_command(const NodeSite& site, const AgentFiles& files);

/// The requests are in the order of the nodes.
[[nodiscard]] std::vector<HttpRequest> to_each_agent(const Cluster& cluster, const std::string& method,
                                                     const std::string& path, const std::string& body = "");

/// Everybody who has an agent: the nodes, then the clients at places of their own.
[[nodiscard]] std::vector<Endpoint> endpoints_with_clients(const Cluster& cluster);

/// Tells the agents that the system is set up: from now on a power loss takes what is not synced.
[[nodiscard]] Status begin_tracking_writes(const Cluster& cluster);

/// Has the agents sync the nodes' data, so that no power loss takes what was written before the load.
[[nodiscard]] Status make_data_durable(const Cluster& cluster);

/// Leaves out the random faults that the agents cannot inject into the programs that run now, which may have
/// come from an image or a script. kInvalidArgument: the plan cannot do without such a fault.
[[nodiscard]] Status fit_faults_to_nodes(const Cluster& cluster, Plan& plan);
/// The same for one node, whose agent has answered with `support`.
[[nodiscard]] Status fit_faults_to_node(FaultSupport support, NodeId node, Plan& plan);

/// Has link faults match the further addresses that nodes have, link-local ones included. Does nothing where
/// a runtime may move the nodes, since it tells their addresses then.
[[nodiscard]] Status cover_further_addresses(Cluster& cluster);

/// Something that must answer 200 before a cluster counts as started.
struct Healthy {
  std::string name;  ///< "ordeal-node of n1"
  HttpRequest request;
  std::function<std::string()> log_end;  ///< for the message when it does not
};
/// What to ask of a node, if anything, and of its agent.
[[nodiscard]] HttpRequest node_health_request(const System& system, const Endpoint& node);
[[nodiscard]] HttpRequest agent_health_request(const Endpoint& node, const std::string& token);
/// `find_dead`: an error ends the wait at once. kUnavailable: one did not answer in time.
[[nodiscard]] Status wait_until_healthy(const std::vector<Healthy>& all, Duration limit,
                                        const std::function<Status()>& find_dead);

}  // namespace ordeal::env
