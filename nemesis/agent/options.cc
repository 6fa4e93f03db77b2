#include "nemesis/agent/options.h"

#include "nemesis/agent/target_faults.h"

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
      return invalid_argument(fmt::format("--client {}: name it with --peer too", client));
    options.clients.insert(member_id(client));
  }
  for (const auto& [flag, value] :
       {std::pair{"--node", node}, {"--listen", options.listen}, {"--state", options.state}}) {
    if (value.empty()) return invalid_argument(fmt::format("{} is missing; see --help", flag));
  }
  if (options.token_file.empty() && std::getenv(kTokenVariable) == nullptr)
    return invalid_argument(fmt::format("--token-file is missing, and so is {}; see --help", kTokenVariable));
  options.node = member_id(node);
  if (options.node == kNoNode)
    return invalid_argument(fmt::format("--node {}: a node's name is 1 to 253 of A-Z a-z 0-9 . _ -", node));
  if (options.peers.count(options.node) == 0)
    return invalid_argument(fmt::format("--peer names every member, this node too: {} is missing", node));
  return {};
}

}  // namespace

Result<ParsedOptions> parse_options(int argc, const char* const* argv) {
  ParsedOptions parsed;
  Options& options = parsed.options;
  std::string node;
  std::vector<std::string> peers;
  std::vector<std::string> clients;
  CLI::App app("ordeal-agent carries out faults on the node beside it.", "ordeal-agent");
  app.set_version_flag("--version", std::string("ordeal-agent ") + ORDEAL_VERSION);
  app.add_option("--node", node, "this node's name, such as n1 or etcd-0");
  app.add_option("--listen", options.listen, "IP:PORT of the API");
  app.add_option("--token-file", options.token_file,
                 "file with the bearer token; else it is in ORDEAL_AGENT_TOKEN");
  app.add_option("--pid-file", options.pid_file, "pid file of ordeal-node --supervised");
  pid_t target = 0;
  app.add_option("--target-pid", target,
                 "a program without our supervisor, to be paused and killed by ptrace")
      ->check(CLI::Range(1, INT32_MAX))
      ->excludes("--pid-file");
  app.add_flag("--open-metrics", options.open_metrics, "GET /metrics needs no token");
  app.add_option("--ready-file", options.ready_file,
                 "file that POST /ready makes, for a node that waits for it");
  app.add_option("--peer", peers,
                 "n1=IPV4,IPV6: a member with its addresses, if known; once per member, itself included");
  app.add_option("--client", clients, "a peer that is a client of the system: its requests can be reset");
  app.add_option("--probe-port", options.probe_port, "UDP port of the probes, the same on every node")
      ->check(CLI::Range(1, 65535))
      ->capture_default_str();
  app.add_option("--state", options.state,
                 "directory for what the next agent must undo if this one is killed");
  app.add_option("--shim-record", options.shim_record,
                 "file that libordeal_shim.so in the node's program reads, for clocks and disks");
  app.add_option("--data", options.data, "folder of the node's data, on the disk that disk faults strike");
  auto* image = app.add_option("--disk-image", options.disk_image,
                               "ext4 image that is mounted at --data, and that a power loss shuts down")
                    ->needs("--data");
  image->needs(app.add_option("--disk-device", options.disk_device, "loop device of --disk-image"));
  app.add_flag("--capabilities", options.capabilities, "print what this machine can do, as JSON, and exit");
  app.add_flag(
      "--in-place", options.in_place,
      "with --capabilities: in a container of its own, where no other network can be made to try them in");
  std::int64_t alone_seconds = 0;
  app.add_option("--alone-max", alone_seconds,
                 "seconds without a request after which the agent ends; 0: never")
      ->check(CLI::Range(0, 86'400));
  app.footer("Exit codes: 0 ended cleanly, with every fault removed; 254 bad arguments; 255 anything else.");
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& success) {
    app.exit(success);
    parsed.done = true;
    return parsed;
  } catch (const CLI::ParseError& error) {
    return invalid_argument(error.what());
  }
  options.alone_max = seconds(alone_seconds);
  if (options.capabilities) return parsed;
  if (Status completed = complete(options, node, peers, clients); !completed) return completed.error();
  if (target == 0) return parsed;
  const auto found = find_target(target);
  if (!found) return found.error();
  options.target = *found;
  return parsed;
}

}  // namespace ordeal::agent
