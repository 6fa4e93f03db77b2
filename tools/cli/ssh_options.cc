#include "tools/cli/ssh_options.h"

#include "common/user_text.h"
#include "controller/env/ssh/place.h"
#include "controller/env/ssh/settings.h"
#include "controller/plan/system_kind.h"
#include "os/files.h"
#include "tools/cli/numbers.h"
#include "tools/cli/results.h"

#include <fmt/format.h>

namespace ordeal::cli {
namespace {

/// In the form of --hosts, so that the command that repeats a run does not need the file.
Result<std::string> read_hosts_file(const std::string& path) {
  const Result<std::string> bytes = os::read_file(path, std::uint64_t{64} << 10U, os::Pipes::kWait);
  if (!bytes.ok()) return bytes.error();
  const auto hosts = env::ssh::parse_hosts_file(*bytes, terminal_text(path));
  if (!hosts.ok()) return hosts.error();
  return env::ssh::hosts_text(*hosts);
}

}  // namespace

std::vector<CLI::Option*> add_ssh_options(CLI::App& command, env::PlaceSettings& all) {
  auto& settings = all.of<env::ssh::Settings>();
  CLI::Option* hosts = add_text(
      command, "--hosts", "HOST,...", settings.hosts,
      fmt::format("Log in to these machines with ssh, one for each of at most {} nodes. Separate them "
                  "with commas or blanks. Write HOST=ADDRESS if a node must not use the address that "
                  "SSH arrives at.",
                  kPlanNodesMax));
  CLI::Option* file = add_value(command, "--hosts-file", "FILE", settings.hosts,
                                "Read the machines of --hosts from this file, one on each line. A # begins a "
                                "comment.")
                          ->transform(found_by(read_hosts_file))
                          ->excludes(hosts);
  CLI::Option* config = add_text(command, "--ssh-config", "FILE", settings.config,
                                 "Give ssh this configuration file. Default: ~/.ssh/config.")
                            ->check(CLI::ExistingFile);
  return {hosts->group("SSH"), file->group("SSH"), config->group("SSH")};
}

bool has_ssh_options(env::PlaceSettings all) {
  return all.of<env::ssh::Settings>() != env::ssh::Settings();
}

Status check_ssh_options(const env::PlaceSettings& all, const env::Place& place) {
  if (place.name == env::ssh::kPlaceName || !has_ssh_options(all)) return {};
  return invalid_argument(
      "--hosts, --hosts-file and --ssh-config need --env ssh, and cannot be combined with --attach");
}

int clean_hosts_command(env::PlaceSettings all) {
  env::Place place = env::ssh::make_place();
  place.configure(place, all, "", /*here=*/true);
  const Result<std::vector<std::string>> removed = place.clean();
  if (!removed.ok()) return exit_with("doctor", removed.error(), Stage::kNoRun);
  for (const std::string& what : *removed) fmt::print("{}: removed {}\n", place.name, what);
  if (removed->empty()) fmt::print("{}: nothing was left\n", place.name);
  return kExitValid;
}

}  // namespace ordeal::cli
