#include "controller/env/application/other_entries.h"

#include "controller/env/wire/transport.h"
#include "controller/plan/stand_ins.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::env {

std::optional<Entry> find_better_entry(Cluster& cluster, const Application& application,
                                       const std::set<std::string>& entry, const Dependencies& known) {
  std::vector<Entry> others = application.entries;
  std::erase_if(others, [&](const Entry& other) {
    return other.port == 0 || entry.contains(other.component) || !cluster.roles().contains(other.component);
  });
  if (others.empty()) return std::nullopt;
  Dependencies connections = known;
  const auto reaches_further = [&](const std::string& component) {
    return std::ranges::any_of(connections, [&](const auto& connection) {
      const std::string callee = far_component(connection.second);
      return connection.first == component && callee != component && !entry.contains(callee);
    });
  };
  connections.merge(connections_now(cluster));
  if (std::ranges::any_of(entry, reaches_further)) return std::nullopt;
  std::vector<HttpRequest> requests;
  for (const Entry& other : others) {
    const Endpoint& node = cluster.endpoints().at(cluster.roles().at(other.component).front().value() - 1);
    // A server of TLS answers plain HTTP with an error page, which shows as much.
    requests.push_back(
        {"GET", fmt::format("http://{}:{}{}", node.host(), other.port, other.path), "", "", "", seconds(3)});
  }
  const std::vector<HttpAnswer> answers = fetch_now(std::move(requests));
  connections.merge(connections_now(cluster));
  for (std::size_t i = 0; i < others.size(); ++i) {
    if (answers[i].answered && reaches_further(others[i].component)) return others[i];
  }
  return std::nullopt;
}

}  // namespace ordeal::env
