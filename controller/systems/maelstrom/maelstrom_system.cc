#include "controller/systems/maelstrom/maelstrom_system.h"

#include "controller/clients/maelstrom_client.h"
#include "controller/env/pipes/node_program.h"
#include "controller/env/pipes/pipes.h"
#include "controller/plan/maelstrom_rules.h"

namespace ordeal::env {
namespace {

std::unique_ptr<Client> make_node_client(ProcessId process, const Plan& plan) {
  const auto client = static_cast<std::uint32_t>(process.value() % plan.load.concurrency);
  return make_maelstrom_client({.workload = plan.workload.name,
                                .name = maelstrom_client_name(plan, process),
                                .home = maelstrom_node(plan, client % plan.nodes),
                                .timeout = plan.client.operation_timeout});
}

class MaelstromSystem final : public SystemUnderTest {
 public:
  [[nodiscard]] std::string name(const Plan& plan) const override {
    return std::filesystem::path(plan.maelstrom->bin).filename();
  }

  [[nodiscard]] Status describe_nodes(const Plan& plan, const RunFolders& folders,
                                      ClusterOptions& options) const override {
    options.system.name = name(plan);
    options.data_directory = folders.data();
    return {};
  }

  [[nodiscard]] Result<Connection> connect(Plan& /*plan*/, const RunFolders& /*folders*/, Cluster& cluster,
                                           const Note& /*note*/) const override {
    Connection connection;
    connection.make_client = make_node_client;
    connection.make_contact = pipes::make_contact(cluster);
    connection.on_start = [&cluster](MonotonicTime start) { pipes::begin_run(cluster, start); };
    return connection;
  }
};

}  // namespace

Result<std::shared_ptr<const SystemUnderTest>> load_maelstrom_system(Plan& plan) {
  if (const auto problem = find_problem_in_real_time(plan))
    return invalid_argument("plan: " + problem->path + " " + problem->message);
  Result<std::string> path = pipes::find_node_program(plan.maelstrom->bin);
  if (!path.ok()) return path.error();
  plan.maelstrom->bin = *std::move(path);
  return std::shared_ptr<const SystemUnderTest>(std::make_shared<MaelstromSystem>());
}

}  // namespace ordeal::env
