#include "controller/env/driver/listener_effects.h"

#include "common/user_text.h"
#include "controller/env/wire/transport.h"
#include "os/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::env {
namespace {

HttpRequest to_agent_of(const Cluster& cluster, const Endpoint& node, const char* method, const char* path) {
  return {method, node.agent_url() + path, "", cluster.token(), node.agent_socket, seconds(10)};
}

}  // namespace

std::vector<std::string> end_node_starts(const Cluster& cluster) {
  std::vector<HttpRequest> requests;
  for (const Endpoint& node : cluster.endpoints())
    requests.push_back(to_agent_of(cluster, node, "POST", "/file-calls/started"));
  const std::vector<HttpAnswer> answers = fetch_now(std::move(requests));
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

void add_listener_evidence(const Cluster& cluster, NodeDeath& death) {
  const Endpoint& node = cluster.endpoints().at(death.node.value() - 1);
  // Ignored: an agent that does not answer fails the run at its next lease.
  const boost::json::value seen =
      os::read_json(fetch_now({to_agent_of(cluster, node, "GET", "/file-calls")}).front().body);
  death.has_synced_again = os::flag_at(seen, "/synced_again");
  const bool names_error = ascii_lower(death.words).find("interrupted system call") != std::string::npos ||
                           death.words.find("EINTR") != std::string::npos;
  // Threads that die together also leave calls that nobody takes, so a bad access needs the program's word.
  if (names_error ? os::count_at(seen, "/interrupted") > 0
                  : os::flag_at(seen, "/just_interrupted") && !death.bad_access)
    death.side_effect =
        "A signal had interrupted a call that waited for Ordeal's listener of file calls. The call may have "
        "failed with EINTR, which cannot happen on a local disk. Install the program's signal handlers with "
        "SA_RESTART, or use faults that need no listener";
}

}  // namespace ordeal::env
