#include "controller/env/docker/agent_container.h"

#include "controller/env/beside.h"
#include "controller/env/container/run_owner.h"
#include "controller/env/docker/engine_kind.h"
#include "controller/env/docker/image.h"
#include "controller/env/docker/leftovers.h"

#include <fmt/format.h>

#include <linux/capability.h>
#include <sys/prctl.h>

#include <filesystem>

namespace ordeal::env::docker {
namespace {

/// An agent that hears nothing for so many seconds has lost its controller. A system may take a minute to be
/// set up.
constexpr Duration kAloneMax = seconds(120);

std::string agent_program() {
  return std::string(kProgramFolder) + "/ordeal-agent";
}

void give_rights(ContainerSpec& spec, bool strikes_processes) {
  spec.user = "0:0";
  // Rules; copies of packets; the token and data, which belong to another user.
  spec.capabilities = {"NET_ADMIN", "NET_RAW", "DAC_OVERRIDE"};
  // An engine that runs in a container itself starts nothing that asks for more than it has.
  const auto wish = [&](const char* name, long number) {
    if (::prctl(PR_CAPBSET_READ, number) == 1) spec.capabilities.emplace_back(name);
  };
  wish("SYS_NICE", CAP_SYS_NICE);  // delays that end on time
  if (strikes_processes) {
    wish("CHOWN", CAP_CHOWN);  // a deleted file that a power loss brings back
    wish("KILL", CAP_KILL);
    wish("SYS_PTRACE", CAP_SYS_PTRACE);      // file calls, and the clocks of programs in Go
    wish("SYS_RESOURCE", CAP_SYS_RESOURCE);  // the memory of another user's process
  }
  spec.fixed_files = true;
}

Result<std::string> run_to_its_end(const Engine& engine, const ContainerSpec& spec) {
  const auto id = run_container(engine, spec);
  if (!id.ok()) return id;
  const auto code = wait_for_container(engine, *id, seconds(30));
  if (!code.ok()) return code.error();
  auto output = read_output(engine, *id);
  if (output.ok() && *code != 0)
    return Error{ErrorCode::kInternal, fmt::format("ordeal-agent failed to run in a container: {}", *output)};
  return output;
}

}  // namespace

std::string agent_name(const std::string& run, NodeId node) {
  return fmt::format("{}-{}-agent", run, node_name(node));
}

ContainerSpec agent_container(const AgentContainer& agent, const NodeSite& site) {
  ContainerSpec spec{.name = agent_name(agent.run, site.self.node), .image = agent.image, .command = {}};
  spec.command =
      agent_command(site, {agent_program(), agent.token, "/run/ordeal", agent.shim ? shim_record(site) : ""});
  spec.command.insert(spec.command.end(),
                      {"--alone-max", std::to_string((kAloneMax + agent.longer_silence).ms() / 1000)});
  give_rights(spec, !site.pid_file.empty());
  const std::string folder = std::filesystem::path(agent.token).parent_path();
  if (!folder.empty()) spec.mounts = {{folder, folder}};
  spec.labels = {{kRunLabel, agent.run}, {kControllerLabel, controller_name()}, {kLogLabel, agent.log}};
  return spec;
}

Result<FaultSupport> ask_agent_container(const std::string& programs) {
  const auto engine = find_usable_engine();
  if (!engine.ok()) return engine.error();
  const auto image = provide_image(*engine, {programs, {}, {}});
  if (!image.ok()) return image.error();
  const std::string run = draw_run_name();
  ContainerSpec spec{
      .name = run, .image = *image, .command = {agent_program(), "--capabilities", "--in-place"}};
  give_rights(spec, true);
  spec.labels = labels_of_run(run);
  const auto said = run_to_its_end(*engine, spec);
  const Status removed = remove_run(*engine, run);
  if (!said.ok()) return said.error();
  if (!removed.ok()) return removed.error();
  return parse_fault_support(*said);
}

}  // namespace ordeal::env::docker
