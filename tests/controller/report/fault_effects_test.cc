#include "controller/timeline/effects.h"
#include "controller/verdict/rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::report {
namespace {

using testing::ElementsAre;
using testing::FieldsAre;
using testing::HasSubstr;
using testing::IsEmpty;

FaultRecord fault_with_totals(std::string kind, Value::Map counters, std::optional<int> connections = {}) {
  FaultRecord fault;
  fault.kind = std::move(kind);
  fault.began = TimeBounds{};
  Value::Map after{{"totals", Value::Map{{"n2", std::move(counters)}}}};
  if (connections) after["peer_connections"] = *connections;
  fault.measured_after = std::move(after);
  return fault;
}

TEST(FaultEffects, CutsThatHitNothingCountOnlyIfTheNodesUseThoseAddresses) {
  const FaultRecord missed = fault_with_totals("partition", {{"system_packets", 0}}, 0);
  const FaultRecord idle = fault_with_totals("partition", {{"system_packets", 0}}, 4);
  const FaultRecord hit = fault_with_totals("packets", {{"system_packets", 1200}});
  EXPECT_THAT(verdict::missing_effects({missed, missed}, {.peer_traffic = true}),
              ElementsAre(FieldsAre("no-peer-traffic", HasSubstr("2 network faults hit none"))));
  EXPECT_THAT(verdict::missing_effects({missed}, {}), IsEmpty());
  EXPECT_THAT(verdict::missing_effects({missed, idle}, {.peer_traffic = true}), IsEmpty());
  EXPECT_THAT(verdict::missing_effects({missed, hit}, {.peer_traffic = true}), IsEmpty());
  EXPECT_EQ(describe_effect(missed), "dropped 0 of the system's packets");
  EXPECT_EQ(describe_effect(hit), "affected 1,200 of the system's packets");
}

verdict::EffectsJudged judge(const std::vector<FaultRecord>& faults, std::uint64_t count,
                             bool peer_traffic = true) {
  return verdict::judge_effects(faults, 3, {Duration(), seconds(10), count, peer_traffic});
}

TEST(FaultEffects, AFaultWithoutEffectIsListedAndDoesNotCount) {
  const FaultRecord hit = fault_with_totals("partition", {{"system_packets", 9}});
  FaultRecord late = fault_with_totals("drain", {});
  late.began->latest = seconds(11);
  FaultRecord met_late = fault_with_totals("disk", {{"syncs", 1}});
  met_late.probed = seconds(11);
  for (const FaultRecord& idle :
       {fault_with_totals("partition", {{"system_packets", 0}}, 4),
        fault_with_totals("gray", {{"system_packets", 0}, {"system_packets_seen", 38}}, 0),
        fault_with_totals("cpu", {{"held", 0}}), late, met_late}) {
    SCOPED_TRACE(idle.kind);
    EXPECT_THAT(judge({idle}, 1).vacuous,
                ElementsAre(FieldsAre("fault-without-effect", HasSubstr("`expect: {faults: 0}`"))));
    const verdict::EffectsJudged among_others = judge({idle, hit}, 1);
    EXPECT_THAT(among_others.vacuous, IsEmpty());
    EXPECT_THAT(among_others.unchecked, ElementsAre(FieldsAre("fault-without-effect", HasSubstr(idle.kind))));
  }
}

TEST(FaultEffects, AKindThatWasDeclinedEachTimeIsListed) {
  FaultRecord declined;
  declined.kind = "partition";
  declined.declined = true;
  const auto hit = [](const char* kind) { return fault_with_totals(kind, {{"system_packets", 9}}); };
  EXPECT_THAT(judge({declined, hit("packets")}, 1).unchecked,
              ElementsAre(FieldsAre("fault-declined", HasSubstr("partition"))));
  EXPECT_THAT(judge({declined, hit("partition")}, 1).unchecked, IsEmpty());
}

TEST(FaultEffects, NodesThatNeedNotTalkMayMissEveryNetworkFault) {
  const verdict::EffectsJudged judged =
      judge({fault_with_totals("partition", {{"system_packets", 0}}, 0)}, 1, false);
  EXPECT_THAT(judged.vacuous, IsEmpty());
  EXPECT_EQ(judged.unchecked.size(), 1U);
}

TEST(FaultEffects, AFaultTowardsADependencyMustMeetAPacketEvenIfTheNodesNeedNotTalk) {
  for (FaultRecord idle :
       {fault_with_totals("partition", {{"system_packets", 0}}, 0), fault_with_totals("packets", {})}) {
    idle.remote = "redis:6379";
    EXPECT_THAT(judge({idle}, 1, false).vacuous,
                ElementsAre(FieldsAre("fault-without-effect", HasSubstr("redis:6379"))));
  }
}

TEST(FaultEffects, PacketsOfADependencyDoNotShowThatTheNodesTalk) {
  FaultRecord hit = fault_with_totals("partition", {{"system_packets", 7}});
  hit.remote = "redis";
  const FaultRecord missed = fault_with_totals("partition", {{"system_packets", 0}}, 0);
  EXPECT_EQ(verdict::missing_effects({hit, missed}, {.peer_traffic = true}).size(), 1U);
}

TEST(FaultEffects, OneStandingFaultMustHaveAnEffect) {
  FaultRecord idle = fault_with_totals("packets", {{"system_packets", 0}}, 4);
  FaultRecord hit = fault_with_totals("packets", {{"system_packets", 1}});
  idle.asked = hit.asked = seconds(-1);
  EXPECT_EQ(judge({idle}, 0).vacuous.size(), 1U);
  EXPECT_THAT(judge({idle, hit}, 0).vacuous, IsEmpty());
}

TEST(FaultEffects, APowerLossMayTakeNothingButMustReachTheData) {
  const auto reasons = [](Value::Map counters) {
    return verdict::missing_effects({fault_with_totals("power", std::move(counters))}, {.data_files = true});
  };
  EXPECT_THAT(reasons({{"own_disk", 1}, {"written_files", 2}, {"lost_bytes", 0}}), IsEmpty());
  EXPECT_THAT(reasons({{"own_disk", 1}, {"written_files", 0}, {"lost_bytes", 0}}),
              ElementsAre(FieldsAre("no-data-files", HasSubstr("found no file in {{data}}"))));
  EXPECT_THAT(reasons({{"own_disk", 0}, {"written_files", 1}, {"kept_bytes", 4096}, {"kept_file", "wal"}}),
              ElementsAre(FieldsAre("unsynced-writes-kept",
                                    HasSubstr("could not discard the unsynced writes to wal on n2"))));
}

TEST(FaultEffects, APowerLossThatReachedOnlyLogsTestedNothing) {
  const Plan plan = parse_plan("version: 1\nsystem: toy\nfaults: {random: {kinds: [power]}}", "plan").value();
  Value::Map counters{{"written_files", 1}, {"outside", Value::List{"/srv/notes"}}};
  RunSummary named;
  verdict::judge_faults(plan, /*has_peer_traffic=*/false, {fault_with_totals("power", counters)}, named);
  EXPECT_THAT(named.vacuous, IsEmpty());
  EXPECT_THAT(named.unchecked, ElementsAre(FieldsAre("durability", HasSubstr("/srv/notes, which n2 wrote"))));
  counters["only_logs"] = 1;
  // By the second loss, the kernel has written the log by itself.
  EXPECT_THAT(verdict::missing_effects(
                  {fault_with_totals("power", counters), fault_with_totals("power", {{"written_files", 1}})},
                  {.data_files = true}),
              ElementsAre(FieldsAre("no-data-files", HasSubstr("no power loss reached /srv/notes"))));
}

TEST(FaultEffects, APartitionSaysItsShareOfTheTrafficIfThatIsSmall) {
  const auto effect = [](int dropped) {
    return describe_effect(
        fault_with_totals("partition", {{"system_packets", dropped}, {"received_packets", 400}}));
  };
  EXPECT_THAT(effect(10), HasSubstr("only 2.5% of the 400 packets that reached its nodes"));
  EXPECT_EQ(effect(40), "dropped 40 of the system's packets");
}

TEST(FaultEffects, ARandomTornLossThatKeptWritesNeedsAWholeLossBesideIt) {
  const FaultRecord whole = fault_with_totals("power", {{"own_disk", 1}, {"written_files", 1}});
  FaultRecord torn = fault_with_totals("power", {{"written_files", 1}, {"kept_file", "mapped"}});
  torn.shape = "torn";
  Plan plan = parse_plan("version: 1\nsystem: toy\nfaults: {random: {kinds: [power]}}", "plan").value();
  const auto judged = [&](const std::vector<FaultRecord>& faults) {
    RunSummary summary;
    verdict::judge_faults(plan, /*has_peer_traffic=*/false, faults, summary);
    return summary;
  };
  EXPECT_THAT(judged({whole, torn}).vacuous, IsEmpty());
  EXPECT_THAT(judged({whole, torn}).unchecked.at(0).text, HasSubstr("torn and strict"));
  EXPECT_EQ(judged({torn}).vacuous.size(), 1U);
  plan.fault_events.push_back({seconds(1), seconds(1), {"power", "torn", "one"}});
  EXPECT_EQ(judged({whole, torn}).vacuous.size(), 1U);
}

TEST(FaultEffects, APowerLossProvesNothingAboutWritesThatWereNeverFlushed) {
  const FaultRecord loss = fault_with_totals("power", {{"own_disk", 1},
                                                       {"written_files", 1},
                                                       {"written_file_bytes", 9000},
                                                       {"lost_bytes", 0},
                                                       {"unflushed_bytes", 8192},
                                                       {"silent", 1}});
  EXPECT_THAT(verdict::missing_effects({loss}, {.data_files = true}),
              ElementsAre(FieldsAre("unsynced-writes-kept", HasSubstr("n2 wrote 8,192 bytes to its disk"))));
  EXPECT_EQ(describe_effect(loss),
            "shut down the data file system and lost 0 unsynced bytes. The load had written to 1 file of "
            "9,000 bytes");
}

TEST(FaultEffects, AKillOnKubernetesSaysHowLongEachNodeWasDown) {
  FaultRecord fault;
  fault.downtimes = {{NodeId(1), seconds(1), seconds(4), milliseconds(1500)},
                     {NodeId(2), seconds(1), seconds(4), seconds(87)}};
  EXPECT_EQ(describe_effect(fault),
            "n1 was down for 0.5 s, and the orchestrator started it 2.5 s before the heal; "
            "n2 was down for 86.0 s, and the orchestrator started it 83.0 s after the heal");
}

TEST(FaultEffects, NoneAreMissingWhereNobodyCounts) {
  const std::vector<FaultRecord> faults = {fault_with_totals("partition", {}),
                                           fault_with_totals("power", {{"lost_bytes", 0}})};
  EXPECT_THAT(verdict::missing_effects(faults, {.peer_traffic = true, .data_files = true}), IsEmpty());
  EXPECT_EQ(effects_text(faults, 3), "");
}

}  // namespace
}  // namespace ordeal::report
