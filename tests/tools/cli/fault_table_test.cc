// The table of fault traits agrees with the policies, the agents' requests, `ordeal list faults`, --dry-run,
// the simulator and random faults.

#include "controller/env/fault_support.h"
#include "controller/env/wire/agent_wire.h"
#include "controller/sim/search/swarm.h"
#include "controller/sim/settings.h"
#include "nemesis/faults/catalog.h"
#include "nemesis/faults/schedule.h"
#include "os/file_call_filter.h"
#include "tools/cli/list_command.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

namespace ordeal {
namespace {

template <class Check>
void for_each_shape(const Check& check) {
  for (const FaultTraits& fault : fault_table()) {
    for (const ShapeTraits& shape : fault.shapes) {
      SCOPED_TRACE(fmt::format("{} {}", fault.name, shape.name));
      check(FaultRequest{std::string(fault.name), std::string(shape.name), ""}, shape);
    }
  }
}

Plan plan_with(const FaultRequest& request) {
  Plan plan = default_plan();
  plan.random_faults.reset();
  plan.fault_events = {{seconds(1), seconds(1), request}};
  return plan;
}

Result<FaultSpec> spec_of(const FaultRequest& request) {
  const ClusterView cluster{{NodeId(1), NodeId(2), NodeId(3), NodeId(4), NodeId(5)}, NodeId(1), {}};
  Rng rng(1);
  return find_fault(request.fault)->choose(request, cluster, rng);
}

TEST(FaultTable, HasOneNameAndOnePolicyForEachKind) {
  for (const FaultTraits& fault : fault_table()) {
    EXPECT_EQ(fault_traits(fault.name).kind, fault.kind) << fault.name;
    ASSERT_NE(find_fault(fault.name), nullptr) << fault.name;
    EXPECT_EQ(find_fault(fault.name)->kind(), fault.kind) << fault.name;
  }
}

TEST(FaultTable, AssumesNothingOfOtherNames) {
  EXPECT_EQ(fault_traits("meteor").kind, FaultKind::kUnknown);
  EXPECT_EQ(fault_traits("").kind, FaultKind::kUnknown);
  EXPECT_FALSE(fault_traits("meteor").shape("large").takes_node_down());
  EXPECT_EQ(fault_traits("disk").find_shape("melt"), nullptr);
  EXPECT_TRUE(fault_traits("partition").shape("bare-majority").is_simulated());
}

TEST(FaultTable, ClaimsRealNodesExactlyWhereARequestExists) {
  for_each_shape([](const FaultRequest& request, const ShapeTraits& shape) {
    const auto spec = spec_of(request);
    ASSERT_TRUE(spec.ok()) << spec.error().message;
    const auto* remote = std::get_if<RemoteFault>(&*spec);
    const bool needs_addresses =
        remote != nullptr && env::remote_bodies(*remote, {"10.0.0.9"}, true, seconds(1))
                                 .begin()
                                 ->second.starts_with(R"({"kind":"request")");
    const bool needs_no_agent = is_asked_of_cluster(*spec) || std::holds_alternative<ChangeFault>(*spec);
    EXPECT_EQ(needs_no_agent || needs_addresses || env::fault_bodies(*spec, seconds(1)).ok(),
              shape.is_for_real_nodes());
  });
}

TEST(FaultTable, AgreesWithDryRunsWhereAgentsCanDoEverything) {
  for_each_shape([](const FaultRequest& request, const ShapeTraits& shape) {
    env::FaultSupport support;
    support.file_calls = Status();
    support.kinds[std::string(fault_kind(spec_of(request).value()))].available = true;
    support.kinds["flip"].available = support.kinds["damage"].available = true;
    EXPECT_EQ(!support.find_problem(plan_with(request)), shape.is_for_real_nodes());
  });
}

TEST(FaultTable, UsersSeeOnlyNamesThatAPlanTakes) {
  env::FaultSupport support;
  for (const char* kind : {"partition", "kill", "disk", "damage", "dependency", "reject", "requests"})
    support.kinds[kind].available = true;
  support.kinds["flip"] = {false, "no reason", {}};
  const auto kinds = support.kinds_for_users();
  for (const auto& [name, kind] : kinds) EXPECT_NE(find_fault(name), nullptr) << name;
  EXPECT_TRUE(kinds.at("shutdown").available);
  EXPECT_EQ(kinds.at("disk").detail, "not with the shape flip-bit: no reason");
}

TEST(FaultTable, FaultsOnFileCallsNeedTheListener) {
  env::FaultSupport support;
  support.kinds["disk"].available = support.kinds["power"].available = true;
  support.file_calls = Error{ErrorCode::kUnsupported, os::explain_filter_error(EBUSY)};
  for (const FaultRequest& request :
       {FaultRequest{"power", "torn", "n1"}, FaultRequest{"disk", "full", "n1", {{"calls", 1}}},
        FaultRequest{.fault = "disk", .shape = "slow", .target = "n1", .files = {"wal"}}}) {
    EXPECT_THAT(support.find_problem(plan_with(request)).value().message,
                testing::HasSubstr("another seccomp listener"));
    EXPECT_FALSE(sim::Settings::read(plan_with(request)).ok());
  }
  EXPECT_FALSE(support.find_problem(plan_with({"disk", "full", "n1"})));
  EXPECT_FALSE(support.find_problem(plan_with({"power", "", "n1"})));
}

TEST(FaultTable, AgreesWithTheSimulator) {
  for_each_shape([](const FaultRequest& request, const ShapeTraits& shape) {
    EXPECT_EQ(sim::Settings::read(plan_with(request)).ok(), shape.is_simulated());
  });
}

TEST(FaultTable, AgreesWithTheList) {
  const std::string list = cli::list_text("faults");
  for (const FaultTraits& fault : fault_table()) {
    const ShapeTraits& first = fault.shapes.front();
    const char* where = !first.is_simulated()        ? "on real nodes"
                        : !first.is_for_real_nodes() ? "in the simulator"
                                                     : "everywhere";
    std::vector<std::string_view> shapes;
    for (const ShapeTraits& shape : fault.shapes) {
      if (!shape.name.empty()) shapes.push_back(shape.name);
    }
    EXPECT_THAT(list, testing::ContainsRegex(
                          fmt::format("\n{} +{} +{}\n", fault.name, where, fmt::join(shapes, ", "))));
  }
}

TEST(FaultTable, AgreesWithRandomFaults) {
  const RandomFaults random = default_plan().random_faults.value();
  for_each_shape([&](const FaultRequest& request, const ShapeTraits& shape) {
    std::set<std::string> drawn;
    for (const FaultRequest& fitting : fitting_requests(random, request.fault, 5))
      drawn.insert(fitting.shape);
    EXPECT_EQ(drawn.contains(request.shape), shape.draw == FaultDraw::kRandom);
  });
}

TEST(FaultTable, AgreesWithTheSimulatorsRandomPlans) {
  std::set<std::pair<std::string, std::string>> drawn;
  std::set<std::string> kinds;
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    for (const FaultEvent& event : sim::draw_plan({}, seed).fault_events) {
      drawn.emplace(event.request.fault, event.request.shape);
      kinds.insert(event.request.fault);
    }
  }
  ASSERT_FALSE(kinds.empty());
  for_each_shape([&](const FaultRequest& request, const ShapeTraits& shape) {
    if (!kinds.contains(request.fault)) return;
    const bool is_drawn = drawn.contains({request.fault, request.shape});
    EXPECT_EQ(is_drawn, shape.draw == FaultDraw::kRandom && shape.is_simulated() &&
                            shape.id != FaultShape::kPacketsCorrupt);
  });
}

}  // namespace
}  // namespace ordeal
