#include "nemesis/agent/mechanisms.h"

#include "nemesis/agent/damage.h"
#include "nemesis/agent/links/links.h"
#include "nemesis/agent/links/netem.h"
#include "nemesis/agent/memory_limit.h"
#include "nemesis/agent/messages/message_faults.h"
#include "nemesis/agent/partitions.h"
#include "nemesis/agent/program_faults.h"
#include "nemesis/agent/remotes/remote_cuts.h"
#include "nemesis/agent/replica_faults.h"
#include "nemesis/agent/request_resets.h"
#include "nemesis/agent/target_faults.h"
#include "nemesis/shim/find_library.h"
#include "os/version.h"

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <filesystem>

namespace ordeal::agent {
namespace {

/// In which families there are packets to drop. Without peers, as when only the machine is looked at, those
/// that the kernel has.
std::vector<Family> needed_families(const Options& options, const Capabilities& capabilities) {
  std::vector<Family> needed;
  for (const Family family : kFamilies) {
    const bool used = std::any_of(options.peers.begin(), options.peers.end(),
                                  [&](const auto& peer) { return !peer.second.of(family).empty(); });
    const bool there = family == Family::kIpv4 || capabilities.has(kIpv6);
    if (used || (there && (options.peers.empty() || may_use(options.peers, family))))
      needed.push_back(family);
  }
  return needed;
}

std::unique_ptr<Mechanism> make_partitions(const Options& options, const Capabilities& capabilities,
                                           Metrics& metrics) {
  Status possible;
  std::vector<Family> families;
  for (const Family family : needed_families(options, capabilities)) {
    const Capability& filter = capabilities.at(filter_name(family));
    if (filter.available) {
      families.push_back(family);
    } else if (possible) {
      // A cut in one family alone is none.
      possible = Error{ErrorCode::kUnsupported,
                       fmt::format("no packet filter for {}: {}{}", to_text(family), filter.detail,
                                   filter.install.empty() ? "" : "; needed: " + filter.install)};
    }
  }
  if (const Capability& expiry = capabilities.at(kKernelExpiry);
      capabilities.is_whole_machine && !expiry.available)
    possible = Error{ErrorCode::kUnsupported,
                     fmt::format("its firewall rules could not expire by themselves: {}; needed: {}",
                                 expiry.detail, expiry.install)};
  return std::make_unique<Partitions>(
      PacketFilter(options.peers, std::move(families), capabilities.has(kKernelExpiry), options.probe_port),
      others_than(options.node, options.peers), std::move(possible), metrics);
}

RemoteRuleSettings remote_rule_settings(const Options& options, const Capabilities& capabilities) {
  return {options.agent_port(), options.probe_port, capabilities.has(kPacketQueue)};
}

std::unique_ptr<Mechanism> make_remote_cuts(const Options& options, const Capabilities& capabilities,
                                            const Mechanism& partitions) {
  RemoteRuleSettings settings = remote_rule_settings(options, capabilities);
  settings.has_queues = settings.has_queues && !capabilities.uses_nft;
  return std::make_unique<RemoteCuts>(options.peers, options.node, filtered_families(capabilities),
                                      std::move(settings), capabilities.has(kKernelExpiry),
                                      partitions.kinds().front().possible);
}

std::unique_ptr<Mechanism> make_links(const Options& options, const Capabilities& capabilities) {
  const Capability& queue = capabilities.at(kPacketQueue);
  Status possible;
  if (!queue.available)
    possible = Error{ErrorCode::kUnsupported,
                     fmt::format("no packet queue: {}{}", queue.detail,
                                 queue.install.empty() ? "" : "; needed: " + queue.install)};
  auto engine = std::make_unique<Links>(
      options.peers, options.node,
      queue.available ? needed_families(options, capabilities) : std::vector<Family>(), std::move(possible),
      options.probe_port,
      RemoteChains({"mangle", {{"ORDEAL_REMOTE_LINKS", "INPUT"}}},
                   queue.available ? filtered_families(capabilities) : std::vector<Family>(),
                   remote_rule_settings(options, capabilities)));
  if (!uses_tc(options, capabilities)) return engine;
  return std::make_unique<NetemLinks>(std::move(engine), options.peers, options.probe_port);
}

std::unique_ptr<Mechanism> make_message_faults(const Options& options, const Capabilities& capabilities,
                                               const Mechanism& links) {
  Status possible = links.kinds().front().possible;
  if (possible && !capabilities.has(kPacketQueue))
    possible = Error{ErrorCode::kUnsupported, "no packet queue: " + capabilities.at(kPacketQueue).detail};
  if (possible && capabilities.uses_nft)
    possible =
        Error{ErrorCode::kUnsupported, "it needs iptables, and Ordeal has to use nftables on this machine"};
  std::vector<Family> families = possible ? filtered_families(capabilities) : std::vector<Family>();
  auto site = options.bypasses_proxy ? MessageFaults::Site::kPod : MessageFaults::Site::kOwnNetwork;
  if (capabilities.is_whole_machine || !options.ssh_ports.empty()) site = MessageFaults::Site::kWholeMachine;
  return std::make_unique<MessageFaults>(std::move(families), remote_rule_settings(options, capabilities),
                                         std::move(possible), site);
}

std::unique_ptr<Mechanism> make_request_resets(const Options& options, const Capabilities& capabilities) {
  Status possible;
  if (const Capability& expiry = capabilities.at(kKernelExpiry); !expiry.available)
    possible =
        Error{ErrorCode::kUnsupported, "its firewall rule could not expire automatically: " + expiry.detail};
  if (capabilities.uses_nft)
    possible = Error{ErrorCode::kUnsupported,
                     "it needs the string match of iptables, and Ordeal has to use nftables on this machine"};
  auto resets = std::make_unique<RequestResets>(options.peers, options.clients, options.agent_port(),
                                                needed_families(options, capabilities), std::move(possible));
  if (!options.ssh_ports.empty()) resets->limit_to_ports_of(Replica(options.pid_file));
  return resets;
}

/// Whether libordeal_shim.so may be in the node's program.
Status find_shim(const Options& options) {
  std::error_code error;
  const auto program = std::filesystem::read_symlink("/proc/self/exe", error);
  if (shim::find_library(program.parent_path()).empty())
    return Error{ErrorCode::kUnsupported, "libordeal_shim.so is not in the same directory as ordeal-agent"};
  // Without a node, as when only the machine is looked at, nothing can be said of it.
  if (!options.peers.empty() && options.shim_record.empty())
    return Error{ErrorCode::kUnsupported, "the node's program was started without libordeal_shim.so"};
  return {};
}

/// As /proc shows an open file. It need not exist yet.
std::string kernel_name(const std::string& path) {
  std::error_code error;
  return path.empty() ? "" : std::filesystem::weakly_canonical(std::filesystem::absolute(path, error), error);
}

PowerLoss make_power_loss(const Options& options, const Status& shim,
                          std::shared_ptr<FileCallListener> calls) {
  UnsyncedWrites writes(options.shim_record, kernel_name(options.data), shim);
  if (options.disk_image.empty()) return {std::move(writes), std::move(calls)};
  return {std::move(writes), std::move(calls),
          os::LoopDisk{options.disk_image, options.disk_device, kernel_name(options.data)}};
}

Silence make_silence(const Options& options, const Capabilities& capabilities) {
  // It would silence all other programs of the machine too, such as its NTP client.
  if (!options.ssh_ports.empty()) return {};
  std::vector<Family> families = needed_families(options, capabilities);
  if (!std::ranges::all_of(families, [&](Family family) { return capabilities.has(filter_name(family)); }))
    return {};
  return Silence(
      {std::move(families), capabilities.has(kKernelExpiry), options.agent_port(), options.probe_port});
}

/// For a message: "partition, kill or pause".
std::string names(const Mechanisms& mechanisms) {
  std::vector<std::string_view> all;
  for (const auto& mechanism : mechanisms) {
    for (const FaultKind& kind : mechanism->kinds()) all.push_back(kind.name);
  }
  std::string text;
  for (std::size_t i = 0; i < all.size(); ++i)
    text += fmt::format("{}{}", i == 0 ? "" : i + 1 == all.size() ? " or " : ", ", all[i]);
  return text;
}

boost::json::object to_json(const FaultKind& kind) {
  boost::json::object entry{{"available", kind.possible.ok()}};
  if (!kind.possible) entry["detail"] = kind.possible.error().message;
  if (!kind.shapes.empty()) entry["shapes"] = boost::json::array(kind.shapes.begin(), kind.shapes.end());
  return entry;
}

}  // namespace

bool uses_tc(const Options& options, const Capabilities& capabilities) {
  return options.own_network && capabilities.has(kNetem) &&
         (options.prefers_tc || !capabilities.has(kPacketQueue));
}

std::shared_ptr<FileCallListener> make_listener(const Options& options) {
  return std::make_shared<FileCallListener>(kernel_name(options.data), kernel_name(options.shim_record));
}

Mechanisms make_mechanisms(const Options& options, const Capabilities& capabilities, Metrics& metrics,
                           const std::shared_ptr<FileCallListener>& calls) {
  Mechanisms all;
  if (options.only_target) {
    all.push_back(std::make_unique<TargetFaults>(options.target, options.state));
    return all;
  }
  all.push_back(make_partitions(options, capabilities, metrics));
  all.push_back(make_links(options, capabilities));
  // An agent that runs, beside a node that our supervisor has not started.
  if (!options.listen.empty() && options.pid_file.empty()) {
    all.push_back(std::make_unique<TargetFaults>(options.target, options.state));
  } else {
    const Status shim = find_shim(options);
    const Replica replica(options.pid_file);
    all.push_back(std::make_unique<ReplicaFaults>(replica, make_power_loss(options, shim, calls),
                                                  make_silence(options, capabilities)));
    all.push_back(std::make_unique<ProgramFaults>(options.shim_record, kernel_name(options.data), replica,
                                                  calls, shim));
    DataFolder data{kernel_name(options.data),
                    {options.shim_record, options.pid_file, options.state, options.token_file},
                    [calls] { calls->with_changes([](UnsyncedChanges& changes) { changes.sync_all(); }); }};
    all.push_back(std::make_unique<Damage>(replica, std::move(data), shim));
    all.push_back(std::make_unique<MemoryLimit>(replica));
  }
  all.push_back(make_request_resets(options, capabilities));
  all.push_back(make_remote_cuts(options, capabilities, *all.front()));
  all.push_back(make_message_faults(options, capabilities, *all[1]));
  return all;
}

Mechanism* find_mechanism(const Mechanisms& mechanisms, std::string_view kind) {
  for (const auto& mechanism : mechanisms) {
    for (const FaultKind& known : mechanism->kinds()) {
      if (known.name == kind) return mechanism.get();
    }
  }
  return nullptr;
}

Status check_kind(const Mechanisms& mechanisms, std::string_view kind) {
  for (const auto& mechanism : mechanisms) {
    for (const FaultKind& known : mechanism->kinds()) {
      if (known.name == kind) return known.possible;
    }
  }
  return invalid_argument(fmt::format("kind must be {}, not {}", names(mechanisms), kind));
}

std::string capabilities_body(const Capabilities& capabilities, const Mechanisms& mechanisms,
                              const Options& options) {
  boost::json::object faults;
  for (const auto& mechanism : mechanisms) {
    for (const FaultKind& kind : mechanism->kinds()) faults[kind.name] = to_json(kind);
  }
  boost::json::object traced;
  for (const FaultKind& kind : traced_kinds(!options.disk_image.empty(), capabilities.file_calls()))
    traced[kind.name] = to_json(kind);
  boost::json::object body{{"version", 1},
                           {"build", os::version_and_commit()},
                           {"capabilities", to_json(capabilities)},
                           {"faults", std::move(faults)},
                           {"traced_faults", std::move(traced)}};
  if (!options.shim_record.empty() && find_traced(Replica(options.pid_file))) body["traced"] = true;
  return boost::json::serialize(body);
}

}  // namespace ordeal::agent
