#include "controller/env/ssh/place.h"

#include "controller/env/namespaces.h"
#include "controller/env/ssh/machine_cluster.h"
#include "os/process.h"

#include <fmt/format.h>

namespace ordeal::env::ssh {
namespace {

DoctorCheck look_for_ssh() {
  const auto program = os::find_program("ssh");
  return program ? optional_check("SSH", *program)
                 : optional_check("SSH", "the program `ssh` was not found",
                                  "for --env ssh: apt-get install openssh-client");
}

void configure_hosts(Place& place, PlaceSettings& all, const std::string& /*attach*/, bool /*here*/) {
  const Settings settings = all.of<Settings>();
  const auto machines = std::make_shared<std::vector<Machine>>();  // as last inspected
  const auto inspect = [settings, machines](const std::string& programs) -> Status {
    auto found = inspect_machines(settings, programs);
    if (!found.ok()) return found.error();
    *machines = *std::move(found);
    return {};
  };
  place.nodes_of = [inspect, machines](const std::string& /*what*/) -> Result<std::vector<std::string>> {
    if (Status inspected = inspect(os::program_folder()); !inspected.ok()) return inspected.error();
    std::vector<std::string> nodes;
    for (const Machine& machine : *machines)
      nodes.push_back(fmt::format("{} at {}, with SSH on port {}", machine.host.name, machine.host.address,
                                  machine.ssh_port));
    return nodes;
  };
  place.ask_faults = [inspect, machines](const std::string& programs) -> Result<FaultSupport> {
    if (Status inspected = machines->empty() ? inspect(programs) : Status(); !inspected.ok())
      return inspected.error();
    return common_support(*machines);
  };
  place.start = [settings, machines](ClusterOptions options) {
    return start_on_machines(settings, *machines, std::move(options));
  };
  place.clean = [settings] { return clean_machines(settings); };
  const Result<std::vector<Host>> hosts = parse_hosts(settings.hosts);
  if (!hosts.ok()) return;  // The first visit reports it.
  place.location = {{"hosts", hosts_text(*hosts)}};
  place.flags = {"--hosts", hosts_text(*hosts)};
  if (!settings.config.empty()) place.flags.insert(place.flags.end(), {"--ssh-config", settings.config});
}

}  // namespace

Place make_place() {
  Place place{kPlaceName, "your own Linux machines, which --hosts names", nullptr, run_in_these_namespaces,
              nullptr};
  place.configure = configure_hosts;
  place.runs_local_programs = false;
  place.look_for = look_for_ssh;
  return place;
}

}  // namespace ordeal::env::ssh
