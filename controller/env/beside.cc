#include "controller/env/beside.h"

#include "controller/env/addresses.h"
#include "controller/env/wire/agent_wire.h"
#include "nemesis/shim/record.h"
#include "os/clocks.h"
#include "os/fd.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <fcntl.h>
#include <sys/random.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <filesystem>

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
                 fmt::format("{} does not take the token of this run: {}", name, sick.last.body)};
  const std::string why =
      sick.last.answered ? fmt::format("{} {}", sick.last.status, sick.last.body) : sick.last.reason;
  return Error{ErrorCode::kUnavailable, fmt::format("{} is not healthy after {}: {}; {}", name,
                                                    to_text(limit), why, sick.wanted->log_end())};
}

}  // namespace

Result<std::string> make_token(const std::string& file) {
  std::array<unsigned char, 24> bytes{};
  if (::getrandom(bytes.data(), bytes.size(), 0) != static_cast<ssize_t>(bytes.size()))
    return Error{ErrorCode::kInternal, "getrandom gave too few bytes"};
  std::string token;
  for (const unsigned char byte : bytes) token += fmt::format("{:02x}", byte);
  const os::Fd written(::open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600));
  if (written.open() &&
      ::write(written.get(), token.data(), token.size()) == static_cast<ssize_t>(token.size()))
    return token;
  return Error{ErrorCode::kPermissionDenied,
               fmt::format("cannot write {}: {}; choose another data directory, or free space", file,
                           std::strerror(errno))};
}

std::string shim_record(const NodeSite& site) {
  return std::filesystem::absolute(site.data) / "shim";
}

std::vector<std::string> shim_environment(const std::string& library, const NodeSite& site) {
  return {"LD_PRELOAD=" + library, fmt::format("{}={}", shim::kRecordVariable, shim_record(site))};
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
  if (!site.pid_file.empty()) command.insert(command.end(), {"--pid-file", site.pid_file});
  if (!files.shim_record.empty())
    command.insert(command.end(), {"--shim-record", files.shim_record, "--data", site.data});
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
    agents.push_back({"the agent of " + node_name(node.node),
                      {"POST", node.agent_url() + "/lease", lease_body(kFirstLease), cluster.token()},
                      [] { return std::string("see its log"); }});
  }
  return wait_until_healthy(agents, kFirstLeaseLimit, [] { return Status(); });
}

HttpRequest node_health_request(const System& system, const Endpoint& node) {
  HttpRequest request;
  request.url = node.api_url() + system.health_path;
  request.timeout = kHealthTimeout;
  return request;
}

HttpRequest agent_health_request(const Endpoint& node, const std::string& token) {
  HttpRequest request;
  request.url = node.agent_url() + "/faults";  // needs the token
  request.bearer_token = token;
  request.timeout = kHealthTimeout;
  return request;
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
