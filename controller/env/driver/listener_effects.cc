#include "controller/env/driver/listener_effects.h"

#include "common/user_text.h"
#include "controller/env/wire/transport.h"
#include "os/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::env {
namespace {

/// In the order of the nodes.
std::vector<HttpAnswer> ask_listeners(const Cluster& cluster, const char* method, const char* path) {
  std::vector<HttpRequest> requests;
  for (const Endpoint& node : cluster.endpoints())
    requests.push_back(
        {method, node.agent_url() + path, "", cluster.token(), node.agent_socket, seconds(10)});
  return fetch_now(std::move(requests));
}

}  // namespace

std::vector<std::string> end_node_starts(const Cluster& cluster) {
  const std::vector<HttpAnswer> answers = ask_listeners(cluster, "POST", "/file-calls/started");
  std::map<std::string, std::vector<std::string>> nodes;
  // Ignored: an agent that does not answer fails the run at its next lease.
  for (std::size_t i = 0; i < answers.size(); ++i)
    nodes[os::text_at(os::read_json(answers[i].body), "/io_uring")].push_back(
        node_name(cluster.endpoints()[i].node));
  std::vector<std::string> notes;
  if (nodes.contains("refused"))
    notes.push_back(fmt::format("io_uring was refused to {}, because disk faults cannot see its requests",
                                fmt::join(nodes["refused"], ", ")));
  if (nodes.contains("allowed"))
    notes.push_back(
        fmt::format("{} did not start without io_uring, so it is allowed. Disk faults miss its requests",
                    fmt::join(nodes["allowed"], ", ")));
  return notes;
}

std::optional<std::string> blame_listener(const Cluster& cluster, const NodeDeath& death) {
  // The kernel restarts most interrupted calls, and does not say which. So the program must name the error.
  const std::string words = ascii_lower(death.words);
  if (words.find("interrupted system call") == std::string::npos &&
      death.words.find("EINTR") == std::string::npos)
    return std::nullopt;
  const std::vector<HttpAnswer> answers = ask_listeners(cluster, "GET", "/file-calls");
  const std::size_t place = death.node.value() - 1;
  if (place >= answers.size() || os::count_at(os::read_json(answers[place].body), "/interrupted") == 0)
    return std::nullopt;
  return fmt::format(
      "it ended with {} after EINTR. A signal interrupted a call that waited for Ordeal's listener of file "
      "calls, which cannot happen on a local disk. Install the program's signal handlers with SA_RESTART, or "
      "use faults that need no listener",
      death.how);
}

}  // namespace ordeal::env
