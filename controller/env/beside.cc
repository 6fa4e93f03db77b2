#include "controller/env/beside.h"

#include "controller/env/addresses.h"
#include "controller/env/fault_support.h"
#include "controller/env/wire/agent_wire.h"
#include "controller/plan/listed_faults.h"
#include "nemesis/faults/disk.h"
#include "nemesis/faults/traits.h"
#include "nemesis/shim/record.h"
#include "os/clocks.h"
#include "os/fd.h"
#include "os/file_call_filter.h"
#include "os/json.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <boost/json/value.hpp>

#include <fcntl.h>
#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <map>
#include <set>

namespace ordeal::env {
namespace {

constexpr Duration kAskAgain = milliseconds(50);
constexpr Duration kHealthTimeout = seconds(1);
constexpr Duration kFirstLease = seconds(10);
constexpr Duration kFirstLeaseLimit = seconds(20);

struct HealthCheck {
  const Healthy* wanted;
  HttpAnswer last = {};
  bool healthy = false;
  bool open = false;
};

Status not_in_time(const HealthCheck& sick, Duration limit) {
  const std::string& name = sick.wanted->name;
  if (sick.last.answered && sick.last.status == 401)
    return Error{ErrorCode::kPermissionDenied,
                 fmt::format("{} rejected this run's token: {}", name, sick.last.body)};
  const std::string why =
      sick.last.answered ? fmt::format("{} {}", sick.last.status, sick.last.body) : sick.last.reason;
  return Error{ErrorCode::kUnavailable, fmt::format("{} did not become healthy within {}: {}; {}", name,
                                                    to_text(limit), why, sick.wanted->log_end())};
}

}  // namespace

std::vector<HttpRequest> to_each_agent(const Cluster& cluster, const std::string& method,
                                       const std::string& path, const std::string& body) {
  std::vector<HttpRequest> requests;
  for (const Endpoint& node : cluster.endpoints())
    requests.push_back(
        {method, node.agent_url() + path, body, cluster.token(), node.agent_socket, kFirstLeaseLimit});
  return requests;
}

Result<std::string> make_token(const std::string& file) {
  std::array<unsigned char, 24> bytes{};
  if (::getrandom(bytes.data(), bytes.size(), 0) != static_cast<ssize_t>(bytes.size()))
    return Error{ErrorCode::kInternal, "getrandom returned too few bytes"};
  std::string token;
  for (const unsigned char byte : bytes) token += fmt::format("{:02x}", byte);
  const os::Fd written(::open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (written.open() &&
      ::write(written.get(), token.data(), token.size()) == static_cast<ssize_t>(token.size()))
    return token;
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("cannot write {}: {}. Choose another data directory, or free some space", file,
                           std::strerror(errno))};
}

std::string shim_record(const NodeSite& site) {
  return std::filesystem::absolute(site.data) / "shim";
}

std::string system_data(const NodeSite& site) {
  return site.data_folder.empty() ? site.data
                                  : (std::filesystem::path(site.data) / site.data_folder).string();
}

std::vector<std::string> shim_environment(const std::string& library, const NodeSite& site) {
  return {"LD_PRELOAD=" + library, fmt::format("{}={}", shim::kRecordVariable, shim_record(site))};
}

std::vector<std::string> file_call_environment(const ClusterOptions& options, bool own_disk) {
  if (options.plan == nullptr || os::variable(os::kFileCallsVariable) == "off") return {};
  const Plan& plan = *options.plan;
  const std::vector<FaultRequest> faults = possible_faults(plan);
  const auto has_shape = [&](FaultShape shape) {
    return std::ranges::any_of(faults, [&](const FaultRequest& fault) { return fault.is(shape); });
  };
  const bool reads = has_shape(FaultShape::kDiskReadError) ||
                     std::ranges::any_of(plan.fault_events, [](const FaultEvent& event) {
                       return event.trigger && event.trigger->point.call == "read";
                     });
  // These also work without the listener, but then a full disk cuts no write, a failed sync drops no data,
  // and a loss misses more.
  const bool may_fail = has_shape(FaultShape::kDiskFull) || has_shape(FaultShape::kDiskSyncError);
  const bool emulates_power = !own_disk && may_lose_power(plan);
  if (!options.lists_file_calls && std::ranges::none_of(faults, needs_file_calls) && !may_fail &&
      !emulates_power)
    return {};
  const bool sends =
      options.lists_sends || std::ranges::any_of(plan.fault_events, [](const FaultEvent& event) {
        return event.trigger && event.trigger->kind == NodeEventKind::kNetCall;
      });
  return {fmt::format("{}={}{}{}", os::kFileCallsVariable, os::kFilterChanges, reads ? os::kFilterReads : "",
                      sends ? os::kFilterSends : "")};
}

std::vector<std::string> agent_command(const NodeSite& site, const AgentFiles& files) {
  const Endpoint& self = site.self;
  std::vector<std::string> command = {files.program,
                                      "--node",
                                      node_name(self.node),
                                      "--listen",
                                      fmt::format("{}:{}", self.host(), self.agent_port),
                                      "--probe-port",
                                      fmt::format("{}", kProbePort),
                                      "--state",
                                      files.state};
  if (!files.token.empty()) command.insert(command.end(), {"--token-file", files.token});
  if (!site.pid_file.empty())
    command.insert(command.end(), {"--pid-file", site.pid_file, "--data", system_data(site)});
  if (!files.shim_record.empty()) command.insert(command.end(), {"--shim-record", files.shim_record});
  for (const Endpoint& peer : site.all) {
    const std::vector<std::string> addresses = peer.addresses();
    command.insert(command.end(),
                   {"--peer", fmt::format("{}{}{}", node_name(peer.node), addresses.empty() ? "" : "=",
                                          fmt::join(addresses, ","))});
    if (peer.client) command.insert(command.end(), {"--client", node_name(peer.node)});
  }
  return command;
}

std::vector<Endpoint> endpoints_with_clients(const Cluster& cluster) {
  std::vector<Endpoint> all = cluster.endpoints();
  for (const Cluster::PlacedClient& client : cluster.clients()) all.push_back(client.endpoint);
  return all;
}

// An agent begins at its first lease, which would otherwise come seconds into the load.
Status begin_tracking_writes(const Cluster& cluster) {
  std::vector<Healthy> agents;
  for (const Endpoint& node : cluster.endpoints()) {
    agents.push_back(
        {"the agent of " + node_name(node.node),
         {"POST", node.agent_url() + "/lease", lease_body(kFirstLease), cluster.token(), node.agent_socket},
         [] { return std::string("see its log"); }});
  }
  return wait_until_healthy(agents, kFirstLeaseLimit, [] { return Status(); });
}

Status make_data_durable(const Cluster& cluster) {
  const std::vector<HttpAnswer> answers = fetch_now(to_each_agent(cluster, "POST", "/sync"));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i].answered || answers[i].status != 200)
      return answer_error(answers[i], cluster.endpoints()[i].node);
  }
  return {};
}

Status fit_faults_to_node(FaultSupport support, NodeId node, Plan& plan) {
  if (support.is_traced) {
    // A system's own faults need no agent. The environment has accepted them before the nodes started.
    support.runs_commands = true;
    support.leave_to_platform();
    support.limit_to_traced("the program on " + node_name(node));
    if (const auto problem = support.find_problem(plan))
      return invalid_argument(fmt::format("{} {}", problem->path, problem->message));
  }
  support.leave_out_impossible(plan);
  return {};
}

Status fit_faults_to_nodes(const Cluster& cluster, Plan& plan) {
  const std::vector<HttpAnswer> answers = fetch_now(to_each_agent(cluster, "GET", "/capabilities"));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const NodeId node = cluster.endpoints()[i].node;
    auto support = parse_fault_support(answers[i].body);
    if (!support.ok()) return answer_error(answers[i], node);
    if (Status fits = fit_faults_to_node(*std::move(support), node, plan); !fits.ok()) return fits.error();
  }
  return {};
}

Status cover_further_addresses(Cluster& cluster) {
  if (cluster.runtime() != nullptr) return {};
  std::map<std::string, std::set<std::size_t>> owners;
  std::vector<HttpAnswer> answers = fetch_now(to_each_agent(cluster, "GET", "/connections"));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    const boost::json::value root = os::read_json(answers[i].body);
    for (const boost::json::value& address : os::list_at(root, "/addresses"))
      owners[os::text_at(address, "")].insert(i);
  }
  std::vector<Endpoint> all = endpoints_with_clients(cluster);
  for (const Endpoint& endpoint : all) {
    for (const std::string& known : endpoint.addresses()) owners.erase(known);
  }
  // An address that several nodes have says nothing about who sent a packet.
  std::erase_if(owners, [](const auto& entry) { return entry.second.size() > 1; });
  if (owners.empty()) return {};
  for (const auto& [address, nodes] : owners) all[*nodes.begin()].more_addresses.push_back(address);
  answers = fetch_now(to_each_agent(cluster, "PUT", "/peers", peers_body(all)));
  for (std::size_t i = 0; i < answers.size(); ++i) {
    if (!answers[i].answered || answers[i].status != 200) return answer_error(answers[i], all[i].node);
  }
  return {};
}

HttpRequest node_health_request(const System& system, const Endpoint& node) {
  return {"GET", node.api_url() + system.health_path, "", "", "", kHealthTimeout};
}

HttpRequest agent_health_request(const Endpoint& node, const std::string& token) {
  // This route needs the token.
  return {"GET", node.agent_url() + "/faults", "", token, node.agent_socket, kHealthTimeout};
}

Status wait_until_healthy(const std::vector<Healthy>& all, Duration limit,
                          const std::function<Status()>& find_dead) {
  Transport transport;
  const MonotonicTime deadline = os::monotonic_now() + limit;
  std::vector<HealthCheck> checks;
  for (const Healthy& wanted : all) checks.push_back({&wanted});
  for (;;) {
    if (Status status = find_dead(); !status.ok()) return status;
    for (HealthCheck& check : checks) {
      if (check.healthy || check.open) continue;
      check.open = true;
      transport.start(HttpRequest(check.wanted->request), [&check](HttpAnswer answer) {
        check.open = false;
        check.healthy = answer.answered && answer.status == 200;
        check.last = std::move(answer);
      });
    }
    const MonotonicTime gap_end = os::monotonic_now() + kAskAgain;
    while (os::monotonic_now() < gap_end) transport.wait(gap_end);
    const auto sick =
        std::find_if(checks.begin(), checks.end(), [](const HealthCheck& check) { return !check.healthy; });
    if (sick == checks.end()) return {};
    const bool refused = sick->last.answered && sick->last.status == 401;
    if (refused || os::monotonic_now() >= deadline) return not_in_time(*sick, limit);
  }
}

}  // namespace ordeal::env
