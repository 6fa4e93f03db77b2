#include "node/service/service.h"

#include "node/kv/codec.h"
#include "node/service/message.h"
#include "tests/node/testing/fake_store.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::service {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr NodeId kSelf(1);
constexpr NodeId kOrigin(2);
constexpr NodeId kOther(3);

kv::Command get(const char* key = "x") {
  return {.session = {}, .steps = {{kv::StepKind::kGet, key, {}, {}}}};
}
kv::Command put(const char* value) {
  return {.session = {}, .steps = {{kv::StepKind::kPut, "x", value, {}}}};
}
kv::Command add_one() {
  return {.session = {}, .steps = {{kv::StepKind::kAdd, "x", "1", {}}}};
}

Bytes value_in(const Bytes& reply) {
  return std::get<Bytes>(kv::decode_reply(reply)->results.at(0).value);
}

/// One worker and exactly 10 ms for a request.
Config plain() {
  return {.self = kSelf, .service_time = milliseconds(10), .law = Law::kFixed};
}

/// Ten workers that need no time and call kOrigin.
Config front() {
  return {.self = kSelf,
          .workers = 10,
          .service_time = {},
          .dependencies = {{kOrigin}},
          .call_timeout = milliseconds(100)};
}

/// One core and its store. Times are in milliseconds.
class Server {
 public:
  explicit Server(Config config) : config_(std::move(config)) { restart(); }

  void restart() { core_ = *make_service(config_, store_, rng_); }

  Output step(std::int64_t ms, const std::vector<Input>& inputs = {}) {
    Output out = core_->step({MonotonicTime() + milliseconds(ms), {}}, rng_, inputs);
    for (const Write& write : out.writes) store_.write(write.batch);
    return out;
  }
  Output ask(std::int64_t ms, const Bytes& command) {
    return step(ms, {ClientRequest{++last_id_, command, false}});
  }
  Output ask(std::int64_t ms, const kv::Command& command) { return ask(ms, kv::encode(command)); }
  Output respond(std::int64_t ms, const Send& send, bool ok, const char* reply = "") {
    const Call call = std::get<Call>(*decode_message(send.payload));
    return step(ms, {PeerMessage{send.to, encode(Response{call.life, call.number, ok, reply})}});
  }

  [[nodiscard]] std::uint64_t figure(std::string_view name) const {
    for (const auto& figure : core_->status().figures) {
      if (figure.first == name) return figure.second;
    }
    ADD_FAILURE() << "no figure " << name;
    return 0;
  }

 private:
  Config config_;
  node_testing::FakeStore store_;
  Rng rng_{1};
  std::unique_ptr<Protocol> core_;
  RequestId last_id_;
};

std::vector<std::uint64_t> answered(const Output& out) {
  std::vector<std::uint64_t> ids;
  ids.reserve(out.forwarded_replies.size());
  for (const ForwardedReply& reply : out.forwarded_replies) ids.push_back(reply.id.value());
  return ids;
}

std::int64_t wake_ms(const Output& out) {
  return (out.next_wake - MonotonicTime()).ms();
}

Call call_in(const Send& send) {
  return std::get<Call>(*decode_message(send.payload));
}

TEST(ServiceQueue, ServesInOrderOfArrivalWithEachWorker) {
  Config config = plain();
  config.workers = 2;
  Server server(config);
  server.ask(0, get());
  server.ask(1, get());
  server.ask(2, get());
  EXPECT_EQ(wake_ms(server.ask(3, get())), 10);
  EXPECT_THAT(answered(server.step(9)), IsEmpty());
  EXPECT_THAT(answered(server.step(10)), ElementsAre(1));
  EXPECT_THAT(answered(server.step(11)), ElementsAre(2));
  EXPECT_THAT(answered(server.step(20)), ElementsAre(3));
  EXPECT_THAT(answered(server.step(21)), ElementsAre(4));
  EXPECT_EQ(server.figure("completed"), 4U);
}

TEST(ServiceQueue, LateWakeCostsNoCapacityButAPauseDoes) {
  Server server(plain());
  for (int i = 0; i < 5; ++i) server.ask(0, get());
  EXPECT_EQ(wake_ms(server.step(12)), 20);
  const Output resumed = server.step(1000);
  EXPECT_THAT(answered(resumed), ElementsAre(2));
  EXPECT_EQ(wake_ms(resumed), 1005);
}

TEST(ServiceQueue, DropsExpiredRequestsOnlyWhenAsked) {
  for (const bool drops : {false, true}) {
    Config config = plain();
    config.drop_expired = drops;
    Server server(config);
    server.ask(0, get());
    server.ask(0, kv::encode(get(), milliseconds(10)));
    server.ask(0, kv::encode(get(), milliseconds(11)));
    const Output out = server.step(10);
    ASSERT_THAT(out.refusals, SizeIs(drops ? 1 : 0));
    if (drops) {
      EXPECT_EQ(out.refusals[0].code, RefusalCode::kOverloaded);
    }
    EXPECT_THAT(answered(server.step(20)), ElementsAre(drops ? 3 : 2));
    EXPECT_EQ(server.figure("dropped"), drops ? 1U : 0U);
  }
}

TEST(ServiceQueue, RefusesRequestsWhenTheQueueIsFull) {
  Server server(plain());
  const std::vector<Input> flood(kQueueMax + 1, ClientRequest{RequestId(1), {}, true});
  EXPECT_THAT(server.step(0, flood).refusals, SizeIs(1));
}

TEST(ServiceStore, ReadSeesAWriteThatEndsAtTheSameTimeAndWaitsForTheDisk) {
  Config config = plain();
  config.workers = 2;
  Server server(config);
  server.ask(0, put("a"));
  server.ask(0, get());
  const Output write = server.step(10);
  ASSERT_THAT(answered(write), ElementsAre(1));
  EXPECT_EQ(write.forwarded_replies[0].after, write.writes.at(0).ticket);
  EXPECT_EQ(wake_ms(write), 10);
  const Output read = server.step(10);
  EXPECT_EQ(value_in(read.forwarded_replies.at(0).reply), "a");
  EXPECT_EQ(read.forwarded_replies[0].after, write.writes[0].ticket);
}

TEST(ServiceStore, ExecutesADuplicatedWriteOnceEvenAfterARestart) {
  Server server(plain());
  const PeerMessage call{kOther, encode(Call{7, 1, seconds(1), {kOther, 7, 1, 1}, kv::encode(add_one())})};
  server.step(0, {call});
  EXPECT_THAT(server.step(10).writes, SizeIs(1));
  server.restart();
  server.step(20, {call});
  EXPECT_THAT(server.step(30).writes, IsEmpty());
  server.ask(30, get());
  EXPECT_EQ(value_in(server.step(40).forwarded_replies.at(0).reply), "1");
}

TEST(ServiceCalls, HoldTheWorkerUntilTheResponse) {
  Config config = front();
  config.workers = 1;
  Server server(config);
  const Output first = server.ask(0, get());
  EXPECT_THAT(server.ask(1, get()).sends, IsEmpty());
  const Output out = server.respond(50, first.sends.at(0), true, "reply");
  EXPECT_EQ(out.forwarded_replies.at(0).reply, "reply");
  EXPECT_THAT(out.sends, SizeIs(1));
  EXPECT_THAT(answered(server.respond(51, first.sends[0], true)), IsEmpty());
}

TEST(ServiceCalls, OnlyTheFirstRequiredOneCarriesTheCommand) {
  Config config = front();
  config.dependencies = {{NodeId(4), true}, {kOrigin}, {kOther}};
  Server server(config);
  const Output out = server.ask(0, put("a"));
  ASSERT_THAT(out.sends, SizeIs(3));
  EXPECT_EQ(call_in(out.sends[0]).command, "");
  EXPECT_EQ(call_in(out.sends[1]).command, kv::encode(put("a")));
  EXPECT_EQ(call_in(out.sends[2]).command, "");
  EXPECT_EQ(server.figure("calls"), 3U);
}

TEST(ServiceCalls, SilentDependencyFailsTheRequestUnlessItIsOptional) {
  for (const bool optional : {false, true}) {
    Config config = front();
    config.dependencies = {{kOrigin}, {kOther, optional}};
    Server server(config);
    EXPECT_EQ(wake_ms(server.respond(1, server.ask(0, get()).sends.at(0), true)), 100);
    const Output out = server.step(100);
    EXPECT_THAT(out.forwarded_replies, SizeIs(optional ? 1 : 0));
    EXPECT_THAT(out.refusals, SizeIs(optional ? 0 : 1));
    EXPECT_EQ(server.figure("failed-calls"), 1U);
  }
}

TEST(ServiceCalls, FailureOfARequiredOneIsIndefiniteAndImmediate) {
  Config config = front();
  config.dependencies = {{kOrigin}, {kOther}};
  Server server(config);
  const Output out = server.respond(1, server.ask(0, put("a")).sends.at(1), false);
  EXPECT_EQ(out.refusals.at(0).code, RefusalCode::kTimeout);
}

TEST(ServiceCalls, PassOnTheRestOfTheDeadlineAndTheOrigin) {
  Config config = front();
  config.drop_expired = true;
  config.service_time = milliseconds(10);
  config.law = Law::kFixed;
  Server server(config);
  const kv::RequestStamp origin{kOther, 7, 5, 3};
  server.step(0, {PeerMessage{kOther, encode(Call{7, 5, milliseconds(40), origin, kv::encode(get())})}});
  const Call call = call_in(server.step(10).sends.at(0));
  EXPECT_EQ(call.timeout, milliseconds(30));
  EXPECT_EQ(call.origin, origin);
}

TEST(ServiceCalls, ResponseForAnEarlierProcessIsIgnored) {
  Server server(front());
  const Output before = server.ask(0, get());
  server.restart();
  server.ask(1, get("y"));
  EXPECT_THAT(answered(server.respond(2, before.sends.at(0), true)), IsEmpty());
}

Config caching(bool single_flight) {
  Config config = front();
  config.cache_ttl = milliseconds(50);
  config.single_flight = single_flight;
  return config;
}

TEST(ServiceCache, AnswersFromMemoryUntilTheTtlEnds) {
  Server server(caching(false));
  server.respond(10, server.ask(0, get()).sends.at(0), true, "old");
  EXPECT_EQ(server.ask(59, get()).forwarded_replies.at(0).reply, "old");
  EXPECT_THAT(server.ask(59, get("y")).sends, SizeIs(1));
  EXPECT_THAT(server.ask(60, get()).sends, SizeIs(1));
  EXPECT_EQ(server.figure("cache-hits"), 1U);
}

TEST(ServiceCache, WriteGoesThroughAndInvalidates) {
  Server server(caching(false));
  server.respond(1, server.ask(0, get()).sends.at(0), true, "old");
  server.respond(3, server.ask(2, put("a")).sends.at(0), true);
  server.respond(5, server.ask(4, get()).sends.at(0), true, "new");
  EXPECT_EQ(server.ask(6, get()).forwarded_replies.at(0).reply, "new");
}

TEST(ServiceCache, FetchThatOverlapsAWriteFillsNothing) {
  Server server(caching(true));
  const Output before = server.ask(0, get());
  const Output write = server.ask(1, put("a"));
  const Output during = server.ask(2, get());
  server.respond(3, write.sends.at(0), true);
  server.respond(4, before.sends.at(0), true, "old");
  server.respond(4, during.sends.at(0), true, "old");
  EXPECT_THAT(server.ask(5, get()).sends, SizeIs(1));
}

TEST(ServiceCache, SingleFlightSharesOneFetch) {
  for (const bool single_flight : {false, true}) {
    Server server(caching(single_flight));
    const Output first = server.ask(0, get());
    server.ask(1, get());
    server.ask(2, get());
    EXPECT_EQ(server.figure("calls"), single_flight ? 1U : 3U);
    EXPECT_THAT(answered(server.respond(3, first.sends.at(0), true)), SizeIs(single_flight ? 3 : 1));
  }
}

TEST(ServiceCache, FailedFetchFailsAllThatShareItAndIsNotKept) {
  Server server(caching(true));
  server.ask(0, get());
  server.ask(1, get());
  EXPECT_THAT(server.step(100).refusals, SizeIs(2));
  EXPECT_THAT(server.ask(101, get()).sends, SizeIs(1));
}

TEST(ServiceMessage, ComesBackAndEveryTruncationIsRefused) {
  const Call call{1, 2, seconds(3), {kOther, 4, 5, 6}, "command"};
  const Response response{1, 2, true, "reply"};
  EXPECT_EQ(decode_message(encode(call)), Message(call));
  EXPECT_EQ(decode_message(encode(response)), Message(response));
  for (const Bytes& bytes : {encode(call), encode(response)}) {
    for (std::size_t size = 0; size < bytes.size(); ++size)
      EXPECT_FALSE(decode_message(bytes.substr(0, size)).has_value()) << size;
  }
  Server server(plain());
  EXPECT_EQ(server.step(0, {PeerMessage{kOther, "noise"}}).events.at(0).name, "message-dropped");
}

}  // namespace
}  // namespace ordeal::service
