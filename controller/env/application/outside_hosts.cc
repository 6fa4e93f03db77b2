#include "controller/env/application/outside_hosts.h"

#include "common/remote.h"
#include "common/user_text.h"
#include "controller/env/wire/transport.h"
#include "nemesis/faults/remote_fault.h"
#include "os/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

namespace ordeal::env {
namespace {

/// A fault's rules refuse connections too, but only to addresses that the copy may reach.
bool may_be_reached(const std::string& address, const std::set<std::string>& inside,
                    const Application& application) {
  const Result<Remote> asked = parse_remote(address);
  return !asked.ok() || inside.contains(asked->name) ||
         std::ranges::any_of(application.allowed, [&](const std::string& text) {
           const Result<Remote> allowed = parse_remote(text);
           return allowed.ok() && allowed->kind == Remote::Kind::kAddress &&
                  allowed->contains(asked->bytes) && (allowed->port == 0 || allowed->port == asked->port);
         });
}

/// By its name if it has one, and with its port if a connection was tried.
std::set<std::string> unreached_hosts(const boost::json::value& seen, const std::set<std::string>& inside,
                                      const Application& application) {
  std::set<std::string> hosts;
  std::map<std::string, std::string> names;
  for (const auto& lookup : os::object_at(seen, "/lookups")) {
    const boost::json::array& addresses = os::list_at(lookup.value(), "");
    if (addresses.empty()) hosts.emplace(lookup.key());
    for (const boost::json::value& address : addresses)
      names[os::text_at(address, "")] = std::string(lookup.key());
  }
  for (const boost::json::value& each : os::list_at(seen, "/refused")) {
    const std::string address = os::text_at(each, "");
    if (may_be_reached(address, inside, application)) continue;
    const std::size_t colon = std::min(address.find(':'), address.size());
    const auto name = names.find(address.substr(0, colon));
    hosts.insert(name == names.end() ? address : name->second + address.substr(colon));
  }
  std::erase_if(hosts, [&](const std::string& host) {
    const std::string name = host.substr(0, host.find(':'));
    const auto answers_to_it = [&](const Component& component) {
      return component.name == name || std::ranges::contains(component.stands_in_for, name);
    };
    // The agents look up the components and the API server, when a fault names them.
    return std::ranges::contains(application.allowed, host) ||
           std::ranges::contains(application.allowed, name) || name == "localhost" || name == kApiServer ||
           std::ranges::any_of(application.components, answers_to_it);
  });
  return hosts;
}

}  // namespace

std::string outside_hosts_text(const Cluster& cluster, const Application& application,
                               std::multimap<std::string, Endpoint> jobs) {
  constexpr std::size_t kHostsShownMax = 12;
  std::multimap<std::string, Endpoint> agents = std::move(jobs);
  const std::vector<Replica> replicas = application.replicas();
  for (std::size_t i = 0; i < std::min(replicas.size(), cluster.endpoints().size()); ++i)
    agents.emplace(replicas[i].component, cluster.endpoints()[i]);
  std::set<std::string> inside;
  std::vector<HttpRequest> requests;
  for (const auto& [component, endpoint] : agents) {
    for (const auto& addresses : {endpoint.addresses(), cluster.service_addresses(component)})
      inside.insert(addresses.begin(), addresses.end());
    requests.push_back({"GET", endpoint.agent_url() + "/connections", "", cluster.token(),
                        endpoint.agent_socket, seconds(2)});
  }
  std::map<std::string, std::set<std::string>> callers;
  auto agent = agents.begin();
  for (const HttpAnswer& answer : fetch_now(std::move(requests))) {
    for (const std::string& host : unreached_hosts(os::read_json(answer.body), inside, application))
      callers[host].insert(agent->first);
    ++agent;
  }
  std::vector<std::string> parts;
  for (const auto& [host, components] : callers) {
    if (parts.size() < kHostsShownMax)
      parts.push_back(fmt::format("{} ({})", terminal_text(host), fmt::join(components, ", ")));
  }
  if (callers.size() > parts.size())
    parts.push_back(fmt::format("and {} more", callers.size() - parts.size()));
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string outside_hosts_line(const std::string& hosts) {
  return hosts.empty() ? "" : fmt::format("\nThe copy tried in vain to reach {}. {}", hosts, kOutsideAdvice);
}

}  // namespace ordeal::env
