// Every row keeps what the readers of the catalogue count on.

#include "node/protocols/catalog.h"

#include "node/host/duties/map_state.h"
#include "node/raft/raft.h"
#include "workloads/catalog.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

namespace ordeal {
namespace {

using ::testing::Contains;

CoreConfig single_node() {
  CoreConfig config;
  config.self = NodeId(1);
  config.voters = {NodeId(1)};
  return config;
}

TEST(Protocols, AreFoundByTheirNames) {
  std::set<std::string_view> names;
  for (const ProtocolRow* row : protocol_rows()) {
    EXPECT_TRUE(names.insert(row->name).second) << row->name;
    EXPECT_EQ(find_protocol(row->name), row);
  }
  EXPECT_EQ(find_protocol("paxoz"), nullptr);
}

TEST(Protocols, RunWithTheirUsualSettings) {
  for (const ProtocolRow* row : protocol_rows()) {
    const host::MapState nothing;
    Rng rng(1);
    const auto core = row->make(single_node(), nothing, LogIndex(), Now{}, rng);
    ASSERT_TRUE(core.ok()) << row->name << ": " << core.error().message;
    EXPECT_EQ((*core)->leadership() != nullptr, row->powers.transfer) << row->name;
    // Nodes that merge can only be removed for good, which no plan asks for.
    EXPECT_EQ((*core)->membership() != nullptr, row->powers.members || row->powers.merges) << row->name;
    EXPECT_GT(row->endurance(single_node()).patience, Duration()) << row->name;
    EXPECT_FALSE(row->read_message("no message").has_value()) << row->name;
  }
}

// Flags are one list for all protocols: a name must mean the same kind of value wherever it stands.
TEST(Protocols, AgreeOnTheirSettings) {
  std::map<std::string_view, CoreSetting::Kind> kinds;
  for (const ProtocolRow* row : protocol_rows()) {
    for (const CoreSetting& setting : row->settings) {
      EXPECT_TRUE(check_value(setting, setting.usual).ok()) << row->name << " " << setting.name;
      EXPECT_FALSE(setting.help.empty()) << row->name << " " << setting.name;
      EXPECT_EQ(kinds.emplace(setting.name, setting.kind).first->second, setting.kind) << setting.name;
    }
  }
}

TEST(Protocols, HavePlantsOfTheirOwn) {
  std::set<std::string_view> ids;
  for (const ProtocolRow* row : protocol_rows()) {
    for (const Plant& plant : row->plants) {
      EXPECT_TRUE(ids.insert(plant.id).second) << plant.id;
      EXPECT_EQ(plant.protocol, row->name) << plant.id;
      CoreConfig config = single_node();
      config.plants = {std::string(plant.id)};
      const host::MapState nothing;
      Rng rng(1);
      EXPECT_TRUE(row->make(config, nothing, LogIndex(), Now{}, rng).ok()) << plant.id;
    }
  }
}

TEST(Protocols, AreJudgedByWhatTheyPromise) {
  for (const ProtocolRow* row : protocol_rows()) {
    WorkloadOptions options;
    options.name = row->workload;
    const auto workload = make_workload(options);
    ASSERT_TRUE(workload.ok()) << row->name;
    std::vector<std::string_view> checkers;
    for (const auto& checker : (*workload)->checkers()) checkers.push_back(checker->name());
    EXPECT_THAT(checkers, Contains(row->model)) << row->name;
  }
}

// The defaults stand in the row; the core has the same, for those who make one by hand.
TEST(Protocols, RaftsUsualSettingsAreItsCores) {
  const SettingValues none;
  const SettingReader settings(find_protocol("raft")->settings, none);
  const raft::RaftConfig config;
  EXPECT_EQ(settings.duration("election-timeout"), config.election_timeout);
  EXPECT_EQ(settings.duration("heartbeat"), config.heartbeat);
  EXPECT_EQ(settings.duration("clock-drift-max"), config.clock_drift_max);
  EXPECT_EQ(settings.on("pre-vote"), config.pre_vote);
  EXPECT_EQ(settings.on("check-quorum"), config.check_quorum);
  EXPECT_EQ(settings.text("read-mode"), "read-index");
  EXPECT_EQ(settings.count("snapshot-every"), config.snapshot_every);
  EXPECT_EQ(settings.count("snapshot-keep"), config.snapshot_keep);
  EXPECT_EQ(settings.count("snapshot-chunk-bytes"), config.snapshot_chunk_bytes);
  EXPECT_EQ(settings.count("append-bytes-max"), config.append_bytes_max);
  EXPECT_EQ(settings.count("inflight-messages-max"), config.inflight_messages_max);
}

}  // namespace
}  // namespace ordeal
