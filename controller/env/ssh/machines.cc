#include "controller/env/ssh/machines.h"

#include "common/user_text.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/ssh/session.h"
#include "controller/plan/system_kind.h"
#include "nemesis/keeper/protocol.h"
#include "os/clocks.h"
#include "os/own_addresses.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <poll.h>

#include <algorithm>
#include <sstream>

namespace ordeal::env::ssh {
namespace {

struct Visit {
  Host host;
  std::unique_ptr<Session> session;
  std::vector<Message> messages = {};
};

/// All at once. Each session is over when it returns.
Result<std::vector<Visit>> visit_all(const Settings& settings, std::string_view mode,
                                     const Result<Payload>& payload) {
  const Result<std::vector<Host>> hosts = parse_hosts(settings.hosts);
  if (!hosts.ok()) return hosts.error();
  // A cleanup is not a cluster, so it may visit more.
  if (mode != keeper::kClean && hosts->size() > kPlanNodesMax)
    return invalid_argument(
        fmt::format("a cluster has at most {} nodes, but {} machines are named. Name fewer", kPlanNodesMax,
                    hosts->size()));
  if (!payload.ok()) return payload.error();
  const Errand errand{mode, draw_run_folder()};
  std::vector<Visit> visits;
  for (const Host& host : *hosts) {
    auto session = Session::open({host.name, settings.config, errand, *payload});
    if (!session.ok()) return session.error();
    visits.push_back({host, *std::move(session)});
  }
  const MonotonicTime deadline = os::monotonic_now() + kLoginLimit;
  for (Visit& visit : visits) {
    while (!visit.session->is_over()) {
      ::poll(nullptr, 0, 10);
      if (os::monotonic_now() >= deadline) visit.session->drop();
      for (Message& message : visit.session->take()) visit.messages.push_back(std::move(message));
    }
  }
  return visits;
}

Machine machine_of(const Visit& visit) {
  Machine machine{visit.host};
  for (const auto& [kind, text] : visit.messages) {
    if (kind == keeper::kAddress) machine.addresses.push_back(text);
    if (kind == keeper::kCapabilities) machine.capabilities = text;
    if (kind != kMachine) continue;
    std::string client;
    std::string server;
    std::istringstream(text) >> machine.boot_id >> client >> client >> server >> machine.ssh_port;
    if (machine.host.address.empty()) machine.host.address = server;
  }
  // It goes into the next login script.
  if (machine.boot_id.find_first_not_of("0123456789abcdef-") != std::string::npos) machine.boot_id.clear();
  return machine;
}

Status check_distinct(const std::vector<Machine>& machines) {
  for (const Machine& machine : machines) {
    const Machine& first = *std::ranges::find(machines, machine.boot_id, &Machine::boot_id);
    if (&first != &machine && !machine.boot_id.empty())
      return invalid_argument(
          fmt::format("{} and {} have the same boot ID, so they are one machine. Each node needs a "
                      "machine of its own",
                      first.host.name, machine.host.name));
  }
  return {};
}

}  // namespace

std::string draw_run_folder() {
  return fmt::format("{}/{}", keeper::kFoldersParent, docker::draw_run_name());
}

Result<std::vector<Machine>> inspect_machines(const Settings& settings, const std::string& programs) {
  const auto visits = visit_all(settings, keeper::kInspect, pack_payload(programs, {"ordeal-agent"}));
  if (!visits.ok()) return visits.error();
  std::vector<Machine> machines;
  for (const Visit& visit : *visits) machines.push_back(machine_of(visit));
  // First, because the second session to one machine finds it locked.
  if (Status distinct = check_distinct(machines); !distinct.ok()) return distinct.error();
  for (std::size_t i = 0; i < machines.size(); ++i) {
    if (Status outcome = (*visits)[i].session->outcome(); !outcome.ok()) return outcome.error();
    if (machines[i].boot_id.empty() || machines[i].ssh_port == 0)
      return Error{
          ErrorCode::kUnsupported,
          fmt::format(
              "{} did not report its boot ID and SSH_CONNECTION, which Ordeal needs to protect the SSH "
              "connection. Use OpenSSH's server on Linux",
              machines[i].host.name)};
  }
  if (Status fit = check_addresses(machines, os::own_addresses()); !fit.ok()) return fit.error();
  return machines;
}

Status check_addresses(const std::vector<Machine>& machines, const std::vector<std::string>& own) {
  for (const Machine& machine : machines) {
    const std::string& address = machine.host.address;
    const auto refuse = [&](const std::string& why) {
      return invalid_argument(
          fmt::format("the node on {0} cannot have the address {1}, because {2}. Choose another machine, "
                      "or name the address with --hosts {0}=ADDRESS",
                      machine.host.name, terminal_text(address), why));
    };
    if (address.starts_with("127.") || address == "::1") return refuse("that is a loopback address");
    if (std::ranges::count(own, address) > 0) return refuse("it belongs to the controller's machine");
    if (std::ranges::count(machine.addresses, address) == 0) return refuse("no interface there has it");
    for (const Machine& other : machines) {
      if (&other != &machine && std::ranges::count(other.addresses, address) > 0)
        return refuse(other.host.name + " has it too");
    }
  }
  return {};
}

Result<FaultSupport> common_support(const std::vector<Machine>& machines) {
  Result<FaultSupport> common = parse_fault_support(machines.at(0).capabilities);
  for (const Machine& machine : machines) {
    const Result<FaultSupport> support = parse_fault_support(machine.capabilities);
    if (!support.ok()) return support.error();
    if (!support->file_calls.ok())
      common->file_calls = Error{ErrorCode::kUnsupported,
                                 fmt::format("on {}: {}", machine.host.name,
                                             terminal_text(support->file_calls.error().message, 1000))};
    for (const auto& [name, kind] : support->kinds) {
      if (!kind.available)
        common->kinds[name] = {
            false, fmt::format("on {}: {}", machine.host.name, terminal_text(kind.detail, 1000)), {}};
    }
  }
  return common;
}

Result<std::vector<std::string>> clean_machines(const Settings& settings) {
  const auto visits = visit_all(settings, keeper::kClean, pack_payload(os::program_folder(), {}));
  if (!visits.ok()) return visits.error();
  std::vector<std::string> removed;
  std::vector<std::string> problems;
  for (const Visit& visit : *visits) {
    for (const auto& [kind, text] : visit.messages) {
      if (kind == keeper::kRemoved)
        removed.push_back(fmt::format("{} on {}", terminal_text(text), visit.host.name));
      if (kind == keeper::kProblem)
        problems.push_back(fmt::format("{}: {}", visit.host.name, terminal_text(text, 1000)));
    }
    if (Status outcome = visit.session->outcome(); !outcome.ok()) problems.push_back(outcome.error().message);
  }
  if (problems.empty()) return removed;
  for (const std::string& what : removed) problems.push_back("removed " + what);
  return Error{ErrorCode::kInternal, fmt::format("{}", fmt::join(problems, "\n"))};
}

}  // namespace ordeal::env::ssh
