#pragma once
// The agent API (docs/internals/agent-api.md), as bytes: bodies of requests, and what answers mean.

#include "common/environment.h"
#include "common/result.h"
#include "controller/env/wire/reach.h"
#include "controller/env/wire/transport.h"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace ordeal::env {

// --- Bodies ----------------------------------------------------------------------------------------------

/// "f1", and "/faults/f1".
[[nodiscard]] std::string fault_name(FaultId fault);
[[nodiscard]] std::string fault_path(FaultId fault);
/// Of PUT /peers.
[[nodiscard]] std::string peers_body(const std::vector<Endpoint>& endpoints);

[[nodiscard]] std::string partition_body(const std::vector<NodeId>& drop_from, Duration lease);
/// `kind` is kill or pause.
[[nodiscard]] std::string process_fault_body(std::string_view kind, Duration lease);
/// Of PUT /faults/{id}: what each agent concerned is asked for. kUnsupported: there is no way to ask agents
/// for this kind of fault.
[[nodiscard]] Result<std::map<NodeId, std::string>> fault_bodies(const FaultSpec& spec, Duration lease);
/// The same for a fault whose `to` stands for these addresses. fault_bodies refuses it, since it lacks them.
[[nodiscard]] std::map<NodeId, std::string> remote_bodies(const RemoteFault& fault,
                                                          const std::set<std::string>& addresses,
                                                          bool clients, Duration lease);
[[nodiscard]] std::string lease_body(Duration lease);
[[nodiscard]] std::string restart_body(const std::string& task, bool wipes);
[[nodiscard]] std::string process_probe_body();
/// `padding`: bytes that make each datagram longer.
[[nodiscard]] std::string emit_body(std::uint64_t nonce, std::uint32_t count, std::uint32_t padding = 0);
[[nodiscard]] std::string collect_body(std::uint64_t nonce);

// --- Answers ---------------------------------------------------------------------------------------------

/// Of PUT and DELETE: whether the agent says it is done. kUnsupported: it cannot, and did nothing;
/// kUnavailable: it could not be reached; kPermissionDenied: wrong token; kInternal: everything else, in its
/// words.
[[nodiscard]] Status judge_fault_answer(const HttpAnswer& answer, NodeId node,
                                        std::string_view expected_state);

/// Of GET /node: whether this node's own agent has answered.
[[nodiscard]] Status judge_node_answer(const HttpAnswer& answer, NodeId node);

/// A fault as an agent sees it.
struct FaultState {
  std::string state;                             ///< in-force, absent, failed
  std::string reason;                            ///< of failed
  std::map<std::string, std::int64_t> counters;  ///< what was asked, and what its mechanism counted
  std::string kept_file = {};  ///< of an emulated power loss: where most unsynced data survived
  /// Those that are not empty. `damaged`: files, from the node's data folder on. `survived`: of a power loss,
  /// a line for each file. `calls` and `reads`: statements that a database got.
  std::map<std::string, std::vector<std::string>> lists = {};
};
/// Of GET /faults and POST /lease: all faults of the agent by name.
[[nodiscard]] Result<std::map<std::string, FaultState>> parse_fault_states(const HttpAnswer& answer,
                                                                           NodeId node);

/// Of GET /connections. None: the agent did not say.
/// Closed ones add one if the last ended `within` that time.
[[nodiscard]] std::optional<std::int64_t> parse_connections(const HttpAnswer& answer, Duration within);

struct ProcessState {
  std::int64_t pid = 0;  ///< 0 when there is none
  bool alive = false;
  std::string state;             ///< of the kernel: R, S, D, T, ...
  bool threads_stopped = false;  ///< all of them
  std::uint64_t incarnation = 0;
  bool exited = false;  ///< this incarnation has ended, and not by SIGKILL
};
[[nodiscard]] Result<ProcessState> parse_process_state(const HttpAnswer& answer, NodeId node);

/// Of an emit: kInternal unless `count` datagrams left for every peer in each family that the two share. A
/// node that sent nothing would look like one that is cut off. `pairs`: those from other nodes are ignored.
[[nodiscard]] Status judge_emitted(const HttpAnswer& answer, NodeId node,
                                   const std::map<Cut, Families>& pairs, std::uint32_t count);

/// Adds the row of the node that collected: what arrived from each peer.
[[nodiscard]] Status parse_collected(const HttpAnswer& answer, NodeId node, ReachMatrix& matrix);

/// What a machine can do and what not, of GET /capabilities and `ordeal-agent --capabilities`.
struct Capability {
  std::string name;
  bool available = false;
  std::string detail;   ///< how, or why not
  std::string install;  ///< what to do about it; may be empty
};
[[nodiscard]] Result<std::vector<Capability>> parse_capabilities(std::string_view body);

/// Of any request: "n2's agent: 409 cannot_now: ...", or why there was no answer. Requires: it is no success.
[[nodiscard]] Error answer_error(const HttpAnswer& answer, NodeId node);

}  // namespace ordeal::env
