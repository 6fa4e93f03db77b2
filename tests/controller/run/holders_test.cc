// The client pool with holders at places of their own: what is asked of them and of the environment, and
// when.

#include "controller/run/client_pool.h"
#include "controller/run/holder_link.h"
#include "controller/run/parts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using ::testing::ElementsAre;

class Holders : public ::testing::Test {
 protected:
  void arm(std::uint64_t id, const FaultRequest& request) {
    pool.faults().apply(EnvironmentRequestId(id), FaultId(id), make_client_fault(request, 3).value(), {});
  }

  void invoke() {
    Op op;
    op.process = pool.process(slot);
    op.f = "update";
    op.key = "l1";
    op.value = "\xff\n";
    EXPECT_EQ(pool.invoke(slot, op, {}, output).node, kNoNode);
    EXPECT_EQ(output.calls.back().endpoint, holder);
    EXPECT_EQ(parse_holder_question(output.calls.back().body).value().invoke, op);
  }

  std::optional<ClientPool::Ended> answer(std::string line) {
    return pool.reply({output.calls.back().call, 200, std::move(line)}, {}, output);
  }

  void reach_the_write() {
    invoke();
    EXPECT_FALSE(answer(holder_answer(HolderStage::kWriting)));
  }

  template <class Kind>
  Kind asked() {
    const std::vector<EnvironmentRequest> requests = pool.faults().take_requests();
    EXPECT_EQ(requests.size(), 1U);
    return std::get<Kind>(std::get<ApplyFault>(requests.at(0).verb).spec);
  }

  Value verify(std::uint64_t id) {
    return pool.faults()
        .settle({EnvironmentRequestId(id), EnvironmentOutcome::kVerified, "", {}, {}, Value::Map()})
        .measured;
  }

  const Plan plan =
      parse_plan("{version: 1, protocol: redlock, nodes: 3, load: {concurrency: 2}}", "plan").value();
  ClientPool pool{plan, &make_client, Rng(1), ClientHosting::kOwnPlaces};
  const ClientPool::Slot slot = pool.add(ProcessId(3));
  const NodeId holder{5};
  RunOutput output;
};

TEST_F(Holders, OneThatIsStoppedIsToldToGoOnSoThatOnlyTheSignalHoldsIt) {
  arm(1, {"pause", "", "client"});
  reach_the_write();
  EXPECT_THAT(asked<PauseFault>().nodes, ElementsAre(holder));
  EXPECT_TRUE(pool.faults().take_results({}).empty());
  EXPECT_FALSE(pool.next_timer());
  EXPECT_EQ(verify(1), Value(Value::Map{{"process", 3}}));
  ASSERT_TRUE(pool.next_timer());
  EXPECT_FALSE(pool.fire_timer({}, output));
  EXPECT_FALSE(parse_holder_question(output.calls.back().body).value().invoke);
}

TEST_F(Holders, AClockIsVerifiedBeforeAPauseBegins) {
  arm(1, {"pause", "", "client"});
  arm(2, {"clock", "freeze", "client"});
  reach_the_write();
  EXPECT_EQ(asked<ClockFault>().rate_ppm, -1'000'000);
  verify(2);
  EXPECT_FALSE(pool.next_timer());
  EXPECT_THAT(asked<PauseFault>().nodes, ElementsAre(holder));
}

TEST_F(Holders, AFaultThatIsGivenUpLetsItsHolderGo) {
  arm(1, {"partition", "bare-majority", "client"});
  reach_the_write();
  EXPECT_THAT(asked<PartitionFault>().cuts, ElementsAre(Cut{NodeId(3), holder}, Cut{holder, NodeId(3)}));
  pool.faults().remove(EnvironmentRequestId(2), FaultId(1), {});
  EXPECT_TRUE(pool.next_timer());
  EXPECT_EQ(std::get<RemoveFault>(pool.faults().take_requests().at(0).verb).fault, FaultId(1));
}

TEST_F(Holders, CutOffFromAllNodesTheyStillHearTheController) {
  arm(1, {"partition", "isolate-one", "clients"});
  EXPECT_EQ(asked<PartitionFault>().cuts.size(), 12U);
  EXPECT_TRUE(pool.faults().cutting_all());
  verify(1);
  EXPECT_FALSE(pool.faults().cutting_all());
  invoke();
  ClientOutcome outcome;
  outcome.type = OpType::kFail;
  outcome.extra["fence"] = 7;
  EXPECT_EQ(answer(holder_answer(outcome)).value().outcome.extra, outcome.extra);
}

TEST_F(Holders, ALostHolderFailsOnlyWhatItNeverHeardOf) {
  const auto lose = [this] {
    return pool.closed({output.calls.back().call, false, "gone"}, {}, output).value().outcome.type;
  };
  invoke();
  EXPECT_EQ(lose(), OpType::kFail);
  reach_the_write();
  EXPECT_FALSE(pool.fire_timer({}, output));
  EXPECT_EQ(lose(), OpType::kInfo);
  invoke();
  EXPECT_EQ(answer("nonsense").value().outcome.type, OpType::kInfo);
}

TEST(EmulatedClientFaults, SaySoBesideRealNodes) {
  ClientFaults faults(ClientHosting::kInController, 3, 2);
  faults.apply(EnvironmentRequestId(1), FaultId(1),
               make_client_fault({"partition", "", "clients"}, 3).value(), {});
  EXPECT_EQ(faults.take_results({}).at(0).measured, Value(Value::Map{{"emulated", true}}));
}

}  // namespace
}  // namespace ordeal
