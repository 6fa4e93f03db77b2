#include "controller/systems/holders.h"

#include "checkers/formats/json_text.h"
#include "controller/env/namespaces.h"
#include "controller/env/wire/line_channel.h"
#include "controller/plan/lock_rules.h"
#include "controller/run/parts.h"
#include "controller/systems/holder_process.h"
#include "os/clocks.h"

#include <fmt/format.h>

#include <deque>
#include <filesystem>
#include <fstream>

namespace ordeal::env {
namespace {

/// Probes go between all pairs, and each pair takes entries of the kernel's neighbour tables. All namespaces
/// of the machine share those, and by default they hold 1,024.
constexpr std::uint32_t kNodesAndHoldersMax = 20;
constexpr Duration kHolderStartLimit = seconds(60);
constexpr Duration kHolderLookAgain = milliseconds(50);

/// Under the supervisor, where the agent finds it as it finds a replica.
NodeProcess supervised_holder(const std::string& programs, const NodeSite& site) {
  std::error_code ignored;  // The supervisor says what it cannot read or run.
  const std::string self = std::filesystem::read_symlink("/proc/self/exe", ignored);
  const Value process = Value::Map{{"name", "holder"}, {"command", Value::List{self, kHolderCommand}}};
  const std::string task = site.data + "/task.json";
  std::ofstream(task) << print_json(Value::Map{{"processes", Value::List{process}}});
  return {"holder", {programs + "/ordeal-supervisor", "--task", task, "--pid-file", site.pid_file}, {}};
}

}  // namespace

void ask_for_holders(const Plan& plan, ClusterOptions& options) {
  if (!uses_locks(plan) || plan.nodes + clients_max(plan) > kNodesAndHoldersMax) return;
  options.clients = clients_max(plan);
  options.client_process = [programs = options.programs](const NodeSite& site) {
    return supervised_holder(programs, site);
  };
}

Result<ClientHosting> start_holders(const Plan& plan, const ClientPrograms::Options& programs,
                                    Cluster& cluster) {
  if (cluster.clients().empty()) return ClientHosting::kInController;
  HolderSetup setup{plan, {}, programs};
  for (const Endpoint& node : cluster.endpoints()) setup.api_urls.push_back(node.api_url());
  Transport transport;
  std::deque<LineChannel> channels;
  std::size_t ready = 0;
  for (const Cluster::PlacedClient& holder : cluster.clients()) {
    setup.programs.logs = programs.logs + "/" + node_name(holder.endpoint.node);
    channels.emplace_back(holder.channel, transport)
        .ask(print_holder_setup(setup), [&ready](const HttpAnswer& answer) {
          if (answer.answered) ++ready;
        });
  }
  const MonotonicTime end = os::monotonic_now() + kHolderStartLimit;
  while (ready < channels.size()) {
    if (const auto deaths = cluster.deaths(); !deaths.empty())
      return Error{ErrorCode::kUnavailable,
                   fmt::format("{}: {}", node_name(deaths.front().node), deaths.front().reason)};
    if (interrupts() > 0)
      return Error{ErrorCode::kUnavailable, "interrupted while starting the lock clients"};
    if (os::monotonic_now() >= end)
      return Error{ErrorCode::kUnavailable,
                   fmt::format("only {} of {} lock clients were ready after {}. Lower load.concurrency",
                               ready, channels.size(), to_text(kHolderStartLimit))};
    transport.wait(os::monotonic_now() + kHolderLookAgain);
  }
  return ClientHosting::kOwnPlaces;
}

std::string describe_holders(const Plan& plan, ClientHosting hosting) {
  if (!uses_locks(plan)) return "";
  if (hosting == ClientHosting::kOwnPlaces)
    return fmt::format("lock clients: each is a process with its own network and agent, numbered from n{}",
                       plan.nodes + 1);
  return fmt::format(
      "lock clients: inside the controller, which emulates their faults. Separate processes need --env local "
      "and at most {} nodes and clients in total",
      kNodesAndHoldersMax);
}

}  // namespace ordeal::env
