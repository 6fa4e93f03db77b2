#include "controller/systems/builtin/builtin_system.h"

#include "controller/env/driver/http_contact.h"
#include "controller/run/parts.h"
#include "controller/systems/builtin/ordeal_system.h"
#include "node/host/duties/storage_plants.h"
#include "node/kv/plants.h"
#include "node/protocols/catalog.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <span>

namespace ordeal::env {
namespace {

/// kInvalidArgument: there is no such bug.
Status check_plants(const Plan& plan) {
  std::vector<std::string_view> known;
  const ProtocolRow* protocol = find_protocol(plan.protocol);
  ORDEAL_CHECK(protocol != nullptr);  // check_plan
  for (const Plant& plant : protocol->plants) known.push_back(plant.id);
  for (const Plant& plant : host::storage_plants()) known.push_back(plant.id);
  if (protocol->powers.log) {
    for (const Plant& plant : kv::plants()) known.push_back(plant.id);
  }
  for (const std::string& plant : plan.plants) {
    if (std::find(known.begin(), known.end(), plant) != known.end()) continue;
    return Error{ErrorCode::kInvalidArgument, fmt::format("unknown planted bug '{}' for {}; allowed: {}",
                                                          plant, plan.protocol, fmt::join(known, ", "))};
  }
  return {};
}

class BuiltinSystem final : public SystemUnderTest {
 public:
  [[nodiscard]] std::string name(const Plan& plan) const override { return plan.protocol; }
  /// Paired runs must share their service times. Any other choice of a node depends on the timing anyway.
  [[nodiscard]] bool starts_by_seed(const Plan& plan) const override {
    return find_setting(find_protocol(plan.protocol)->settings, "service-time") != nullptr;
  }

  [[nodiscard]] Status describe_nodes(const Plan& plan, const RunFolders& folders,
                                      ClusterOptions& options) const override {
    options.system = ordeal_system({.protocol = plan.protocol,
                                    .flags = plan.node_flags,
                                    .plants = plan.plants,
                                    .programs = folders.programs,
                                    .seed = plan.seed});
    options.data_directory = folders.data();
    return {};
  }

  [[nodiscard]] Result<Connection> connect(Plan& /*plan*/, const RunFolders& /*folders*/, Cluster& cluster,
                                           const Note& /*note*/) const override {
    return Connection{&make_client, http_contact(cluster.endpoints()), NodeApi::kOurs};
  }
};

}  // namespace

Result<std::shared_ptr<const SystemUnderTest>> load_builtin_system(const Plan& plan) {
  if (Status known = check_plants(plan); !known.ok()) return known.error();
  return std::shared_ptr<const SystemUnderTest>(std::make_shared<BuiltinSystem>());
}

std::vector<Plant> all_plants() {
  std::vector<Plant> plants;
  for (const ProtocolRow* row : protocol_rows())
    plants.insert(plants.end(), row->plants.begin(), row->plants.end());
  plants.insert(plants.end(), host::storage_plants().begin(), host::storage_plants().end());
  plants.insert(plants.end(), kv::plants().begin(), kv::plants().end());
  return plants;
}

std::string_view plant_text(std::string_view id) {
  const std::vector<Plant> plants = all_plants();
  const auto found = std::ranges::find(plants, id, &Plant::id);
  return found == plants.end() ? std::string_view() : found->text;
}

}  // namespace ordeal::env
