// What several faults together want of one mechanism, and that everything goes through the list of them.

#include "nemesis/agent/mechanisms.h"

#include "common/prng.h"
#include "nemesis/agent/api.h"
#include "nemesis/agent/damage.h"
#include "nemesis/agent/messages/message_faults.h"
#include "nemesis/agent/partitions.h"
#include "nemesis/agent/replica_faults.h"
#include "tests/support/program.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

namespace ordeal::agent {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr MonotonicTime moment(std::int64_t second) {
  return MonotonicTime(second * 1'000'000'000);
}

constexpr NodeId kTwo{2};
constexpr NodeId kThree{3};

WantedFault partition(const std::string& id, const std::vector<std::string>& from, MonotonicTime deadline) {
  boost::json::array names;
  for (const std::string& name : from) names.emplace_back(name);
  return {id, {"partition", {{"drop_from", names}}}, deadline};
}
WantedFault kill_fault(const std::string& id, MonotonicTime deadline = {}) {
  return {id, {"kill", {}}, deadline};
}
WantedFault pause_fault(const std::string& id, MonotonicTime deadline = {}) {
  return {id, {"pause", {}}, deadline};
}

TEST(Partitions, PeerStaysCutWhileAnyPartitionNamesIt) {
  const WantedFault a = partition("a", {"n2", "n3"}, moment(10));
  const WantedFault b = partition("b", {"n2"}, moment(20));
  EXPECT_EQ(
      drop_rules({a, b}),
      (std::vector<DropRule>{{kTwo, "a", moment(10)}, {kTwo, "b", moment(20)}, {kThree, "a", moment(10)}}));
  EXPECT_EQ(drop_rules({b}), (std::vector<DropRule>{{kTwo, "b", moment(20)}}));
  EXPECT_THAT(drop_rules({}), IsEmpty());
}

/// A note with a deadline that has passed would set the guardian on rules that the agent is just removing.
TEST(Partitions, KeepTheGuardsNoteUntilTheRulesAreGone) {
  Metrics metrics("n1");
  Partitions partitions(PacketFilter({}, {}, true), {kTwo}, {}, metrics);
  std::vector<UndoNote> notes;
  const Guard guard = [&](const UndoNote& note) {
    notes.push_back(note);
    return Status();
  };
  EXPECT_TRUE(partitions.set({partition("a", {"n2"}, moment(10))}, guard).ok());
  EXPECT_TRUE(partitions.set({}, guard).ok());
  EXPECT_TRUE(partitions.set({}, guard).ok());
  EXPECT_THAT(notes, ElementsAre(UndoNote{"rules", moment(10)}, UndoNote{}));
}

TEST(ReplicaFaults, KillOutranksPauseWhicheverCameFirstByName) {
  EXPECT_EQ(replica_target({kill_fault("a"), pause_fault("b")}), ReplicaTarget::kDead);
  EXPECT_EQ(replica_target({pause_fault("a"), kill_fault("b")}), ReplicaTarget::kDead);
  EXPECT_EQ(replica_target({pause_fault("a")}), ReplicaTarget::kStopped);
  EXPECT_EQ(replica_target({}), ReplicaTarget::kRunning);
}

TEST(ReplicaFaults, RefusePauseOfKilledReplicaAndNameTheKiller) {
  const ReplicaFaults faults(Replica(""), PowerLoss(UnsyncedWrites("", "", Status()), make_listener({})));
  const Status refused = faults.check(pause_fault("p1"), {pause_fault("a"), kill_fault("k1")});
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, ErrorCode::kUnavailable);
  EXPECT_THAT(refused.error().message, HasSubstr("fault k1"));
  // Replacing the kill itself by a pause is no contradiction: it is not among the others.
  EXPECT_TRUE(faults.check(pause_fault("k1"), {pause_fault("a")}).ok());
  EXPECT_TRUE(faults.check(kill_fault("k2"), {pause_fault("a"), kill_fault("k1")}).ok());
}

TEST(ReplicaFaults, LetReplicaGoBeforeItIsStruckAgain) {
  using enum ReplicaTarget;
  EXPECT_THAT(plan_actions(kDead, kStopped), ElementsAre(ReplicaAction::kStart, ReplicaAction::kStop));
  EXPECT_THAT(plan_actions(kStopped, kDead), ElementsAre(ReplicaAction::kKill));
  EXPECT_THAT(plan_actions(kStopped, kRunning), ElementsAre(ReplicaAction::kContinue));
  EXPECT_THAT(plan_actions(kDead, kRunning), ElementsAre(ReplicaAction::kStart));
  for (const ReplicaTarget same : {kRunning, kStopped, kDead})
    EXPECT_THAT(plan_actions(same, same), IsEmpty());
}

TEST(ReplicaFaults, NoteReadsBackAsItWasWritten) {
  const ReplicaUndo undo{{12, 345}, {67, 890}, true};
  const auto read = parse_undo(undo_text(undo));
  ASSERT_TRUE(read.ok());
  EXPECT_EQ(read->paused, undo.paused);
  EXPECT_EQ(read->supervisor, undo.supervisor);
  EXPECT_TRUE(read->silenced);
  EXPECT_FALSE(parse_undo(R"({"paused_pid": -1})").ok());
}

/// The naive twin: carries actions out and refuses those that make no sense.
void carry_out(ReplicaAction action, ReplicaTarget& replica) {
  switch (action) {
    case ReplicaAction::kStop:
      EXPECT_EQ(std::exchange(replica, ReplicaTarget::kStopped), ReplicaTarget::kRunning);
      break;
    case ReplicaAction::kContinue:
      EXPECT_EQ(std::exchange(replica, ReplicaTarget::kRunning), ReplicaTarget::kStopped);
      break;
    case ReplicaAction::kStart:
      EXPECT_EQ(std::exchange(replica, ReplicaTarget::kRunning), ReplicaTarget::kDead);
      break;
    case ReplicaAction::kKill:
      EXPECT_NE(std::exchange(replica, ReplicaTarget::kDead), ReplicaTarget::kDead);
      break;
  }
}

/// What `fault` asks for: a kill, a pause, or the peers that it cuts.
FaultBody random_body(Rng& rng) {
  const std::uint64_t kind = rng.below(4);
  if (kind == 0) return kill_fault("").body;
  if (kind == 1) return pause_fault("").body;
  std::vector<std::string> from;
  for (const char* name : {"n2", "n3", "n4", "n5"}) {
    if (rng.chance(1, 2)) from.emplace_back(name);
  }
  return partition("", from, {}).body;
}

/// Which peers are cut and how the replica is, from the set of faults alone.
std::pair<std::set<NodeId>, ReplicaTarget> union_of(const Reconciler& reconciler) {
  std::set<NodeId> cut;
  bool dead = false;
  bool stopped = false;
  for (const auto& [name, entry] : reconciler.faults()) {
    dead = dead || entry.body.kind == "kill";
    stopped = stopped || entry.body.kind == "pause";
    if (entry.body.kind != "partition") continue;
    for (const auto& peer : entry.body.members.at("drop_from").as_array())
      cut.insert(parse_node_name(std::string_view(peer.as_string())));
  }
  return {cut, dead ? ReplicaTarget::kDead : stopped ? ReplicaTarget::kStopped : ReplicaTarget::kRunning};
}

TEST(Mechanisms, RandomRequestsAlwaysEndInTheUnionOfTheFaults) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    Rng rng(seed);
    Reconciler reconciler;
    ReplicaTarget replica = ReplicaTarget::kRunning;
    std::int64_t now = 0;
    for (int step = 0; step < 60; ++step) {
      const std::string fault(1, static_cast<char>('a' + rng.below(5)));
      now += rng.between(0, 2);
      switch (rng.below(6)) {
        case 0:
          reconciler.remove(fault);
          break;
        case 1:
          reconciler.renew(moment(now + 5));
          break;
        case 2:
          reconciler.expire(moment(now));
          break;
        default:
          reconciler.put(fault, random_body(rng), moment(now + 5));
      }
      const ReplicaTarget wanted = replica_target(reconciler.wanted({{"kill"}, {"pause"}}));
      for (const ReplicaAction action : plan_actions(replica, wanted)) carry_out(action, replica);
      std::set<NodeId> dropped;
      for (const DropRule& drop : drop_rules(reconciler.wanted({{"partition"}}))) dropped.insert(drop.from);
      EXPECT_EQ(std::pair(dropped, replica), union_of(reconciler));
    }
  }
}

/// A machine on which nothing was tried, or that has what it is given.
Capabilities capabilities(bool filter_ipv4, bool filter_ipv6) {
  return {{{std::string(kIpv6), true, "", ""},
           {std::string(kFilterIpv4), filter_ipv4, "no iptables", "apt-get install iptables"},
           {std::string(kFilterIpv6), filter_ipv6, "no ip6tables", ""},
           {std::string(kKernelExpiry), true, "", ""},
           {std::string(kPacketQueue), filter_ipv4, "no queue", "a kernel with it"}}};
}

TEST(Mechanisms, SayWhichFaultsThisMachineCanDo) {
  Metrics metrics("n1");
  const auto faults = [&](bool ipv4, bool ipv6) {
    const Capabilities found = capabilities(ipv4, ipv6);
    const auto body = boost::json::parse(capabilities_body(found, make_mechanisms({}, found, metrics)));
    return body.at("faults").as_object();
  };
  EXPECT_EQ(faults(true, true).at("partition").at("available"), true);
  EXPECT_EQ(faults(true, true).at("kill").at("available"), true);
  EXPECT_EQ(faults(true, true).at("pause").at("available"), true);
  EXPECT_THAT(std::string(faults(false, true).at("partition").at("detail").as_string()),
              HasSubstr("no iptables; needed: apt-get install iptables"));
  EXPECT_EQ(faults(true, false).at("partition").at("available"), false) << "a cut in one family is none";
  EXPECT_EQ(faults(true, false).at("kill").at("available"), true);
  EXPECT_THAT(std::string(faults(false, true).at("packets").at("detail").as_string()),
              HasSubstr("no packet queue: no queue; needed: a kernel with it"));
}

TEST(Mechanisms, NeedNoFilterForAFamilyInWhichNobodyHasAnAddress) {
  Metrics metrics("n1");
  Options options;
  options.node = NodeId(1);
  ASSERT_TRUE(add_peer(options.peers, "n1=10.0.0.1").ok());
  ASSERT_TRUE(add_peer(options.peers, "n2=10.0.0.2").ok());
  const Mechanisms mechanisms = make_mechanisms(options, capabilities(true, false), metrics);
  EXPECT_TRUE(check_kind(mechanisms, "partition").ok());
  EXPECT_EQ(check_kind(mechanisms, "melt").error().message,
            "kind must be partition, packets, kill, power, pause, cpu, clock, disk, flip, damage, memory, "
            "requests, dependency, reject, request or dns, not melt");
}

/// Anything at all, to see that a mechanism is a file and a line in the list.
class Melting : public Mechanism {
 public:
  explicit Melting(std::vector<std::string>& undone) : undone_(undone) {}

  std::string_view name() const override { return "melting"; }
  std::vector<FaultKind> kinds() const override { return {{"melt", {"slowly"}}}; }
  boost::json::object read(std::string_view, JsonObject& body) const override {
    return {{"degrees", body.integer("degrees", 1, 100)}};
  }
  Status check(const WantedFault&, const std::vector<WantedFault>&) const override { return {}; }
  Status set(const std::vector<WantedFault>&, const Guard&) override { return {}; }
  Result<std::map<std::string, FaultSeen>> observe() override { return std::map<std::string, FaultSeen>(); }
  Status undo(std::string_view what) const override {
    if (what == "too hot") return Error{ErrorCode::kInternal, "ouch"};
    undone_.emplace_back(what);
    return {};
  }
  bool may_strike_late(std::string_view) const override { return false; }

 private:
  std::vector<std::string>& undone_;
};

TEST(Mechanisms, AreReachedByApiAndCapabilitiesThroughTheirKinds) {
  std::vector<std::string> undone;
  Mechanisms mechanisms;
  mechanisms.push_back(std::make_unique<Melting>(undone));
  const auto put = parse_put(R"({"kind": "melt", "ttl_ms": 1000, "degrees": 90})", mechanisms);
  ASSERT_TRUE(put.ok());
  EXPECT_EQ(put->body, (FaultBody{"melt", {{"degrees", 90}}}));
  EXPECT_THAT(parse_put(R"({"kind": "melt", "ttl_ms": 1000})", mechanisms).error().message,
              HasSubstr("degrees is missing"));
  EXPECT_FALSE(parse_put(R"({"kind": "kill", "ttl_ms": 1000})", mechanisms).ok());
  EXPECT_THAT(capabilities_body({}, mechanisms),
              HasSubstr(R"("faults":{"melt":{"available":true,"shapes":["slowly"]}})"));
}

TEST(Guardian, UndoesThroughTheListWhatIsDueAndKeepsWhatFails) {
  std::vector<std::string> undone;
  std::vector<std::string> said;
  Mechanisms mechanisms;
  mechanisms.push_back(std::make_unique<Melting>(undone));
  const auto say = [&](const std::string& text) { said.push_back(text); };
  UndoList list = decode_undo(encode_undo({{"melting", {"the ice", moment(10)}}}));
  EXPECT_EQ(list, (UndoList{{"melting", {"the ice", moment(10)}}}));
  undo(mechanisms, list, moment(10), say);
  EXPECT_THAT(undone, IsEmpty()) << "the agent has its grace";
  undo(mechanisms, list, moment(10) + kGuardianGrace, say);
  EXPECT_THAT(undone, ElementsAre("the ice"));
  EXPECT_THAT(list, IsEmpty());
  list = {{"melting", {"too hot", moment(10)}}};
  undo(mechanisms, list, std::nullopt, say);
  EXPECT_EQ(list.size(), 1u);
  EXPECT_THAT(said, ElementsAre("ouch"));
  EXPECT_THAT(decode_undo(encode_undo({})), IsEmpty());
}

WantedFault fault_read_by(const Mechanism& mechanism, const std::string& kind, std::string_view members) {
  JsonObject body = JsonObject::parse(members);
  return {"f", {kind, mechanism.read(kind, body)}, moment(10)};
}

TEST(ActiveFaults, DamageCannotChange) {
  const ordeal::test::TemporaryDirectory folder;
  static_cast<void>(folder.write("wal", "data"));
  Damage damage(Replica(""), {folder.path()}, Status());
  const WantedFault restore = fault_read_by(damage, "damage", R"({"shape":"restore","files":["wal"]})");
  ASSERT_TRUE(damage.set({restore}, [](const UndoNote&) { return Status(); }).ok());
  EXPECT_TRUE(damage.check(restore, {}).ok());
  const Status refused = damage.check(fault_read_by(damage, "flip", "{}"), {});
  ASSERT_FALSE(refused.ok());
  EXPECT_EQ(refused.error().code, ErrorCode::kUnavailable);
}

TEST(ActiveFaults, AHeldCallMayOnlyGainItsReply) {
  MessageFaults faults({}, {}, Status(), MessageFaults::Site::kOwnNetwork);
  const auto hold = [&](const std::string& more) {
    return fault_read_by(faults, "request",
                         R"({"shape":"hold","addresses":["10.0.0.2"],"call":"COMMIT")" + more + "}");
  };
  // A guard that refuses keeps the mechanism from this machine's packet queues.
  EXPECT_FALSE(faults.set({hold("")}, [](const UndoNote&) -> Status { return invalid_argument("no"); }).ok());
  EXPECT_TRUE(faults.check(hold(""), {}).ok());
  EXPECT_TRUE(faults.check(hold(R"(,"reply":true)"), {}).ok());
  EXPECT_FALSE(faults.check(hold(R"(,"call_number":2)"), {}).ok());
}

}  // namespace
}  // namespace ordeal::agent
