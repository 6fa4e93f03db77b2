#include "nemesis/agent/options.h"

#include "nemesis/agent/target_faults.h"
#include "os/version.h"

#include <fmt/format.h>
#include <CLI/CLI.hpp>

#include <cstdlib>
#include <iostream>

namespace ordeal::agent {
namespace {

/// What CLI11 cannot check by itself.
Status complete(Options& options, const std::string& node, const std::vector<std::string>& peers,
                const std::vector<std::string>& clients) {
  for (const std::string& peer : peers) {
    if (Status added = add_peer(options.peers, peer); !added) return added;
  }
  for (const std::string& client : clients) {
    if (!options.peers.contains(member_id(client)))
      return invalid_argument(fmt::format("--client {} must also be listed with --peer", client));
    options.clients.insert(member_id(client));
  }
  for (const auto& [flag, value] :
       {std::pair{"--node", node}, {"--listen", options.listen}, {"--state", options.state}}) {
    if (value.empty()) return invalid_argument(fmt::format("{} is missing. See --help", flag));
  }
  if (options.token_file.empty() && std::getenv(kTokenVariable) == nullptr)
    return invalid_argument(fmt::format("no token was given. Use --token-file or set {}", kTokenVariable));
  options.node = member_id(node);
  if (options.node == kNoNode)
    return invalid_argument(
        fmt::format("--node {}: a node name must be 1 to 253 characters from A-Z a-z 0-9 . _ -", node));
  if (options.is_unnamed ? options.peers.empty() : options.peers.count(options.node) == 0)
    return invalid_argument(
        fmt::format("--peer must list every member, including this node. {} is missing", node));
  return {};
}

void add_clock_and_disk_options(CLI::App& app, Options& options) {
  app.add_option("--shim-record", options.shim_record,
                 "Write clock and disk faults to this file, which libordeal_shim.so reads inside the node.");
  app.add_option("--data", options.data,
                 "Inject disk faults into this directory, which holds the node's data.");
  auto* image = app.add_option("--disk-image", options.disk_image,
                               "Shut down this ext4 image on a power loss. It must be mounted at --data.")
                    ->needs("--data");
  image->needs(app.add_option("--disk-device", options.disk_device, "Name the loop device of --disk-image."));
}

void add_network_options(CLI::App& app, Options& options) {
  auto* confines = app.add_flag("--confine", options.confines,
                                "Refuse the node's connections to anything but its peers and name servers, "
                                "for as long as its network namespace exists.");
  app.add_option("--allow", options.allowed,
                 "Also let the node connect to this address or host. May be repeated.")
      ->needs(confines);
  app.add_flag("--limit-lookups", options.limits_lookups,
               "Refuse the node's DNS queries, except for its cluster's domain and for what is allowed.")
      ->needs(confines);
  app.add_flag("--unnamed", options.is_unnamed,
               "Learn from the controller which of the peers this node is, and what it may connect to.")
      ->needs(confines);
  app.add_flag("--bypass-proxy", options.bypasses_proxy,
               "Keep the agent's TCP ports from being redirected to a sidecar proxy, as in a service mesh.");
  auto* own = app.add_flag("--own-network", options.own_network,
                           "Use tc for packet faults if the kernel lacks NFQUEUE. The network namespace must "
                           "end with the run, because the queues of tc outlive an agent.");
  app.add_flag("--prefer-tc", options.prefers_tc, "Use tc for every packet fault that it can inject.")
      ->needs(own);
  app.add_flag("--guest", options.is_guest, "Assume the kernel of --env vm, without trying its capabilities.")
      ->envname("ORDEAL_GUEST");
  app.add_option("--probe-port", options.probe_port,
                 "Use this UDP port for probes. It must be the same on every node.")
      ->check(CLI::Range(1, 65535))
      ->capture_default_str();
  app.add_option(
         "--ssh-port", options.ssh_ports,
         "Never disturb this TCP port or loopback, and spare the machine's other programs. May be repeated.")
      ->check(CLI::Range(1, 65535))
      ->needs("--pid-file");
}

void add_silence_options(CLI::App& app, Options& options) {
  const auto add = [&](const char* flag, Duration& limit, const char* text) {
    app.add_option_function<std::int64_t>(
           flag, [&limit](const std::int64_t& given) { limit = seconds(given); }, text)
        ->check(CLI::Range(0, 86'400));
  };
  add("--alone-max", options.alone_max, "Exit after this many seconds without a request. 0 means never.");
  add("--first-request-max", options.first_request_max,
      "Exit if the first request does not arrive within this many seconds. 0 means never.");
}

}  // namespace

Result<ParsedOptions> parse_options(int argc, const char* const* argv) {
  ParsedOptions parsed;
  Options& options = parsed.options;
  std::string node;
  std::vector<std::string> peers;
  std::vector<std::string> clients;
  CLI::App app("ordeal-agent injects faults into the node that it runs next to.", "ordeal-agent");
  app.set_version_flag("--version", std::string("ordeal-agent ") + os::version_and_commit());
  app.add_option("--node", node, "Set the name of this node, such as n1 or etcd-0.");
  app.add_option("--listen", options.listen, "Serve the API on IP:PORT.");
  app.add_option("--token-file", options.token_file,
                 "Read the bearer token from this file. The default is the variable ORDEAL_AGENT_TOKEN.");
  app.add_option("--pid-file", options.pid_file,
                 "Find the node through this pid file, which ordeal-node --supervised writes.");
  pid_t target = 0;
  app.add_option("--target-pid", target,
                 "Inject faults into this process and its descendants with ptrace. For programs that run "
                 "without Ordeal's supervisor.")
      ->check(CLI::Range(1, INT32_MAX))
      ->excludes("--pid-file");
  app.add_flag("--only-target", options.only_target,
               "Only pause and kill --target-pid. Leave the network to another agent in the same namespace.")
      ->needs("--target-pid");
  app.add_flag("--open-metrics", options.open_metrics, "Allow GET /metrics without a token.");
  app.add_option("--ready-file", options.ready_file,
                 "Create this file on POST /ready, for a node that waits for it before starting.");
  app.add_option("--peer", peers,
                 "Declare a cluster member and its known addresses, as n1=IPV4,IPV6. Repeat for every "
                 "member, including this node.");
  app.add_option("--client", clients,
                 "Mark a peer as a client of the system, so that its requests can be reset.");
  add_network_options(app, options);
  app.add_option(
      "--state", options.state,
      "Record active faults in this directory, so that the next agent can undo them if this one is killed.");
  add_clock_and_disk_options(app, options);
  app.add_flag("--capabilities", options.capabilities,
               "Print the capabilities of this machine as JSON, and exit.");
  app.add_flag("--in-place", options.in_place,
               "With --capabilities, test in the current network namespace. Use this only in a dedicated "
               "container that cannot create a temporary one.");
  app.add_flag(
      "--whole-machine", options.whole_machine,
      "With --capabilities, also read this machine's own firewall, as an agent with --ssh-port does.");
  add_silence_options(app, options);
  app.footer(
      "Exit codes: 0 after a clean exit with all faults removed, 254 for bad arguments, 255 for any other "
      "error.");
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& success) {
    app.exit(success);
    parsed.done = true;
    return parsed;
  } catch (const CLI::ParseError& error) {
    return invalid_argument(error.what());
  }
  if (options.capabilities) return parsed;
  if (Status completed = complete(options, node, peers, clients); !completed) return completed.error();
  if (target == 0) return parsed;
  const auto found = find_target(target);
  if (!found) return found.error();
  options.target = *found;
  return parsed;
}

}  // namespace ordeal::agent
