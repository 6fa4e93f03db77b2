#pragma once
// The command line of ordeal-agent.

#include "common/result.h"
#include "common/time.h"
#include "nemesis/agent/peers.h"
#include "nemesis/agent/proc.h"

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace ordeal::agent {

/// Holds the token where there is no --token-file.
inline constexpr const char* kTokenVariable = "ORDEAL_AGENT_TOKEN";

struct Options {
  NodeId node;
  std::string listen;
  std::string token_file;
  std::string pid_file;
  ProcessRef target;          ///< instead of a pid file: a program that somebody else has started
  bool only_target = false;   ///< another agent has the network: this one only kills and pauses
  bool open_metrics = false;  ///< GET /metrics needs no token
  std::string ready_file;     ///< made by POST /ready; empty: none
  Peers peers;
  bool is_unnamed = false;           ///< `node` is none of the peers. PUT /copy says which one this is
  bool confines = false;             ///< the node may connect only to its peers and to `allowed`
  bool limits_lookups = false;       ///< it may look up only the names of its cluster, and `allowed`
  std::vector<std::string> allowed;  ///< addresses and host names, as parse_remote takes them
  std::set<NodeId> clients;          ///< those peers that are clients of the system
  std::uint16_t probe_port = 7001;
  std::vector<std::uint16_t> ssh_ports;  ///< not empty: the node shares its network with a whole machine
  std::string state;
  std::string shim_record;     ///< empty: the node's program was started without libordeal_shim.so
  std::string data;            ///< folder of the node's data, for faults of its disk
  std::string disk_image;      ///< of the file system at `data`; empty: the node has no disk of its own
  std::string disk_device;     ///< the loop device that the image is attached to
  bool capabilities = false;   ///< print them and exit; the rest is not needed then
  bool in_place = false;       ///< they may be tried in our own network namespace
  bool whole_machine = false;  ///< they are those of an agent with `ssh_ports`
  bool own_network = false;    ///< its network namespace ends with the run, and so do the queues of tc
  bool prefers_tc = false;
  bool bypasses_proxy = false;  ///< a sidecar's rules must not redirect the agents' ports
  bool is_guest = false;        ///< the kernel is known to have everything, and trials are slow
  Duration alone_max;           ///< ends after so long without a request; 0: never
  Duration first_request_max;  ///< ends if the first request takes longer to come; 0: only `alone_max` counts

  [[nodiscard]] std::string agent_port() const { return listen.substr(listen.rfind(':') + 1); }
};

struct ParsedOptions {
  Options options;
  bool done = false;  ///< help or version was asked for and printed
};

/// kInvalidArgument with one line that names the flag and what it must be.
[[nodiscard]] Result<ParsedOptions> parse_options(int argc, const char* const* argv);

}  // namespace ordeal::agent
