#include "nemesis/agent/messages/conversations.h"

#include "tests/fuzz/message_properties.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace ordeal::agent {
namespace {

using namespace std::string_literals;

const std::vector<std::string> kMessages = {
    "POST /pay?a=1 HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n",
    "GET / HTTP/1.1\r\nContent-Length: 2\r\n\r\nab",
    "GET http://bank:80/pay?a=1 HTTP/1.1\r\n\r\n",
    "HTTP/1.1 100 Continue\r\n\r\n",
    "id\1\0\0\1\0\0\0\0\0\0\2db\3lab\0\0\1\0\1"s,
    "\x16\3\3\0\2ab\x17\3\3\0\1a"s,
    ""};

class Recorder : public PacketActions {
 public:
  void accept(QueuedPacket packet) override { verdicts[packet.id] += 'a'; }
  void drop(QueuedPacket packet) override { verdicts[packet.id] += 'd'; }
  void forge(const Segment& segment) override {
    ++forged;
    (segment.to.port == 80 ? to_server : to_caller) += segment.has(Segment::kReset) ? "reset;"
                                                       : segment.data.empty()       ? "close;"
                                                                                    : "status;";
  }
  void repeat(const std::string&, const Ends&, std::string) override { ++forged; }

  std::map<std::uint32_t, std::string> verdicts;
  int forged = 0;
  std::string to_server;
  std::string to_caller;
};

MessageRule rule_of(std::string_view shape, bool clients, int share_ppm) {
  const bool of_lookups = shape == "fail" || shape == "timeout";
  auto body = JsonObject::parse(fmt::format(
      R"({{"shape": "{}", "delay_us": 30000, "share_ppm": {}, "addresses": ["1.1.1.1"], "clients": {}}})",
      shape, share_ppm, clients));
  const boost::json::object members = read_message_fault(of_lookups, body);
  ORDEAL_CHECK(body.status().ok());
  return MessageRule(members);
}

constexpr std::uint32_t kPackets = 300;

void send_any_packets(Conversations& conversations, int share_ppm, Rng& rng) {
  const std::vector<std::string_view> shapes = {"lose-reply", "status", "delay",  "repeat",
                                                "hold",       "fail",   "timeout"};
  for (std::uint32_t id = 0; id < kPackets; ++id) {
    if (id % 50 == 0) {
      const std::string_view shape = rng.pick(shapes);
      conversations.set_rules({{std::string(shape), rule_of(shape, rng.chance(1, 2), share_ppm)}});
    }
    const bool is_incoming = rng.chance(1, 2);
    Segment segment{{"\2\2\2\2", static_cast<std::uint16_t>(1023 + rng.below(3))},
                    {"\1\1\1\1", 53},
                    rng.chance(3, 4),
                    id * 100 - static_cast<std::uint32_t>(rng.below(150)),
                    id,
                    static_cast<std::uint8_t>(rng.chance(1, 8) ? rng.next() : Segment::kAck),
                    rng.pick(kMessages)};
    if (is_incoming) std::swap(segment.from, segment.to);
    const MonotonicTime now = MonotonicTime() + milliseconds(10) * id;
    conversations.take({is_incoming, id}, write_segment(segment), now);
    EXPECT_GT(conversations.run_due(now), now);
  }
  conversations.set_rules({});
}

TEST(Conversations, EachPacketGetsOneVerdictByTheHeal) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    Recorder recorder;
    Conversations conversations(recorder);
    Rng rng(seed);
    send_any_packets(conversations, 500'000, rng);
    ASSERT_EQ(recorder.verdicts.size(), kPackets) << seed;
    for (const auto& [id, verdicts] : recorder.verdicts) ASSERT_EQ(verdicts.size(), 1U) << seed;
  }
}

TEST(Conversations, AShareOfZeroChangesNoPacket) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    Recorder recorder;
    Conversations conversations(recorder);
    Rng rng(seed);
    send_any_packets(conversations, 0, rng);
    ASSERT_EQ(recorder.verdicts.size(), kPackets) << seed;
    for (const auto& [id, verdicts] : recorder.verdicts) ASSERT_EQ(verdicts, "a") << seed;
    EXPECT_EQ(recorder.forged, 0);
  }
}

TEST(Conversations, OneDatagramIsHeldWhileTheOthersFlow) {
  Recorder recorder;
  Conversations conversations(recorder);
  MessageRule rule = rule_of("hold", false, 1'000'000);
  rule.calls_max = 1;
  conversations.set_rules({{"f1", rule}});
  for (const std::uint32_t id : {1U, 2U})
    conversations.take({false, id}, write_segment({{"\2\2\2\2", 1}, {"\1\1\1\1", 2}, false, 0, 0, 0, "vote"}),
                       {});
  EXPECT_EQ(recorder.verdicts, (std::map<std::uint32_t, std::string>{{2, "a"}}));
  conversations.set_rules({});
  EXPECT_EQ(recorder.verdicts[1], "a");
}

/// The node calls 1.1.1.1.
class Calls : public testing::Test {
 protected:
  /// Gives the verdict so far.
  std::string send(bool from_node, std::string_view data, std::uint8_t flags = Segment::kAck) {
    std::uint32_t& sequence = from_node ? sent_ : received_;
    Segment segment{
        {"\2\2\2\2", 40'000}, {"\1\1\1\1", 80}, true, sequence, from_node ? received_ : sent_, flags, data};
    if (!from_node) std::swap(segment.from, segment.to);
    sequence = segment.end();
    conversations_.take({!from_node, ++last_}, write_segment(segment), {});
    return recorder_.verdicts[last_];
  }

  void reach(Duration time) { static_cast<void>(conversations_.run_due(MonotonicTime() + time)); }

  Recorder recorder_;
  Conversations conversations_{recorder_};
  std::uint32_t sent_ = 0;
  std::uint32_t received_ = 0;
  std::uint32_t last_ = 0;
};

TEST_F(Calls, OnlyTheRuleOfTheirDirectionApplies) {
  conversations_.set_rules(
      {{"f1", rule_of("status", true, 1'000'000)}, {"f2", rule_of("lose-reply", false, 1'000'000)}});
  EXPECT_EQ(send(true, kMessages[1]), "a");
  EXPECT_EQ(send(false, "reply"), "d");
}

TEST_F(Calls, TheEndOfATls13HandshakeIsNoRequest) {
  conversations_.set_rules({{"f1", rule_of("lose-reply", false, 1'000'000)}});
  const std::string data = "\x17\3\3\0\1a"s;
  for (const std::string& flight : {"\x16\3\1\0\1a"s, "\x14\3\3\0\1\1"s + data}) {
    send(true, flight);
    EXPECT_EQ(send(false, data), "a");
  }
  send(true, data);
  EXPECT_EQ(send(false, data), "d");
}

TEST_F(Calls, ACallerThatPipelinesGetsNoStatus) {
  conversations_.set_rules({{"f1", rule_of("status", false, 1'000'000)}});
  send(true, kMessages[1] + kMessages[1]);
  send(false, "the first reply");
  EXPECT_EQ(send(true, kMessages[1]), "a");
  EXPECT_EQ(recorder_.forged, 0);
}

TEST_F(Calls, ARequestPassesIfAnEarlierOneIsAnsweredMeanwhile) {
  conversations_.set_rules({{"f1", rule_of("status", false, 1'000'000)}});
  EXPECT_EQ(send(true, kMessages[1]), "");
  EXPECT_EQ(send(false, "an earlier reply"), "a");
  EXPECT_EQ(recorder_.verdicts[1], "a");
  EXPECT_EQ(recorder_.forged, 0);
}

TEST_F(Calls, AStatusWaitsUntilTheServerHasClosedWithoutData) {
  for (const std::string data : {"", "a slow reply"}) {
    conversations_.set_rules({{"f" + data, rule_of("status", false, 1'000'000)}});
    recorder_.to_caller.clear();
    send(true, kMessages[1]);
    reach(Conversations::kQuietFor);
    EXPECT_EQ(recorder_.verdicts[last_], "d");
    EXPECT_EQ(recorder_.to_caller, "");
    send(false, data, Segment::kFin);
    EXPECT_EQ(recorder_.to_caller, data.empty() ? "status;" : "reset;");
  }
}

TEST_F(Calls, AServerWorksOnAfterItsCallerIsReset) {
  conversations_.set_rules({{"f1", rule_of("lose-reply", false, 1'000'000)}});
  send(true, "request");
  send(false, "a control frame");
  reach(Conversations::kResetAfter);
  EXPECT_EQ(recorder_.to_caller, "reset;");
  EXPECT_EQ(send(false, "reply") + send(true, "", Segment::kReset), "dd");
  EXPECT_EQ(recorder_.to_server, "");
  reach(Conversations::kResetAfter + Conversations::kServerWorks);
  EXPECT_EQ(recorder_.to_server, "reset;");
}

TEST(MessageRule, MatchesWholePathsAndNames) {
  MessageRule rule = rule_of("status", true, 1);
  const auto applies = [&](const char* target) {
    return rule.applies_to(read_request_line(fmt::format("GET {} HTTP/1.1\r\n", target)));
  };
  EXPECT_TRUE(applies("/healthcare"));
  for (const char* check : {"/health", "/healthz?a", "/health/live", "http://a/readyz"})
    EXPECT_FALSE(applies(check)) << check;
  rule.path = "/pay/*";
  EXPECT_TRUE(applies("http://bank:80/pay/1?a"));
  EXPECT_FALSE(applies("/to/http://bank/pay/1"));
  rule = rule_of("fail", false, 1);
  rule.names = {"api"};
  rule.add_search_domains("# search example.com\nsearch Lab. svc.local\n");
  for (const char* name : {"api", "api.lab", "api.svc.local"})
    EXPECT_TRUE(rule.applies_to(DnsQuery{name, ""})) << name;
  EXPECT_FALSE(rule.applies_to(DnsQuery{"api.example.com", ""}));
}

TEST_F(Calls, TheReplyWaitsUntilTheCopyIsAnswered) {
  conversations_.set_rules({{"f1", rule_of("repeat", false, 1'000'000)}});
  send(true, kMessages[1]);
  EXPECT_EQ(send(false, "reply"), "");
  conversations_.end_repeat("f1", {{"\2\2\2\2", 40'000}, {"\1\1\1\1", 80}});
  EXPECT_EQ(recorder_.verdicts[last_], "a");
}

TEST_F(Calls, AStreamIsHeldAgainWhileAnotherFaultStays) {
  for (const char* fault : {"f2", "f3"}) {
    conversations_.set_rules({{"f1", rule_of("fail", false, 0)}, {fault, rule_of("hold", false, 1'000'000)}});
    EXPECT_EQ(send(true, "entry"), "") << fault;
  }
}

TEST(MessageReaders, ClosingAMysqlStatementAsksForNoReply) {
  const std::string commit = "\7\0\0\0\3COMMIT"s;
  EXPECT_EQ(unanswered_size("\5\0\0\0\x19\1\0\0\0"s + commit), 9U);
  EXPECT_EQ(unanswered_size(commit), 0U);
}

TEST(MessageReaders, TakeMutatedMessages) {
  Rng rng(1);
  int requests = 0;
  int queries = 0;
  for (int round = 0; round < 50'000; ++round) {
    std::string bytes = rng.pick(kMessages);
    if (rng.chance(1, 4))
      bytes = write_segment({{"\2\2\2\2", 1}, {"\1\1\1\1", 2}, rng.chance(1, 2), 0, 0, 0, bytes});
    for (std::uint64_t changes = rng.below(4); changes > 0; --changes)
      bytes.replace(rng.below(bytes.size() + 1), rng.below(3), rng.below(3), static_cast<char>(rng.next()));
    fuzz::check_messages(bytes);
    requests += whole_request_size(bytes) > 0 ? 1 : 0;
    queries += read_dns_query(bytes) ? 1 : 0;
  }
  EXPECT_GT(std::min(requests, queries), 1000);
}

}  // namespace
}  // namespace ordeal::agent
