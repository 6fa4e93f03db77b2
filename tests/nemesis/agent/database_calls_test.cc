// The calls to a database that Conversations lists and holds, from the packets of one connection.

#include "nemesis/agent/messages/conversations.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>

namespace ordeal::agent {
namespace {

using namespace std::string_literals;
using Texts = std::vector<std::string>;

std::string little(std::size_t number, std::size_t size) {
  std::string bytes;
  for (; size > 0; --size, number >>= 8U) bytes += static_cast<char>(number);
  return bytes;
}

std::string big(std::size_t number, std::size_t size) {
  std::string bytes = little(number, size);
  std::ranges::reverse(bytes);
  return bytes;
}

std::string postgres(char type, const std::string& body) {
  return type + big(body.size() + 4, 4) + body;
}
std::string pg_query(const std::string& sql) {
  return postgres('Q', sql + '\0');
}
std::string pg_parse(const std::string& name, const std::string& sql) {
  return postgres('P', name + '\0' + sql + "\0\0\0"s);
}
std::string pg_execute(const std::string& name, const std::string& value = "7") {
  return postgres('B', '\0' + name + "\0\0\0\0\1"s + big(value.size(), 4) + value + "\0\0"s) +
         postgres('D', "P\0"s) + postgres('E', "\0\0\0\0\0"s);
}
std::string pg_sync() {
  return postgres('S', "");
}
std::string pg_startup() {
  return big(16, 4) + "\0\3\0\0user\0u\0\0"s;
}

std::string mysql(const std::string& body, char number = 0) {
  return little(body.size(), 3) + number + body;
}
std::string my_execute(std::size_t id, const std::string& values = "") {
  return mysql("\x17" + little(id, 4) + "\0\1\0\0\0"s + values);
}
std::string my_greeting() {
  return mysql("\n8.4.0\0abcdefghijkl"s);
}

std::string redis(const Texts& words) {
  std::string bytes = fmt::format("*{}\r\n", words.size());
  for (const std::string& word : words) bytes += fmt::format("${}\r\n{}\r\n", word.size(), word);
  return bytes;
}

std::string mongo_message(std::size_t opcode, const std::string& body) {
  return little(body.size() + 16, 4) + little(3, 4) + little(0, 4) + little(opcode, 4) + body;
}
/// The documents come before the command, which the protocol allows.
std::string mongo(const std::string& command, const std::string& collection, const std::string& documents) {
  const std::string members = '\2' + command + '\0' + little(collection.size() + 1, 4) + collection + "\0\0"s;
  return mongo_message(2013, "\0\0\0\0\1"s + little(documents.size() + 6, 4) + "d\0"s + documents + '\0' +
                                 little(members.size() + 4, 4) + members);
}

std::string tls(char type, std::size_t size = 40) {
  return type + "\3\3"s + big(size, 2) + std::string(size, 'x');
}

MessageRule call_rule(const std::string& shape, const std::string& call, const std::string& more = "") {
  auto body = JsonObject::parse(fmt::format(
      R"({{"shape": "{}", "addresses": ["1.1.1.1"], "clients": true, "call": "{}", "call_number": {}{}}})",
      shape, call, call.empty() ? 0 : 1, more));
  return MessageRule(read_message_fault(false, body));
}

/// A connection to the node, which is a database. It notes which bytes have reached each end.
class Link : public PacketActions {
 public:
  explicit Link(const MessageRule& rule = call_rule("hold", ""), std::uint16_t port = 1000,
                std::uint32_t first = 1)
      : port_(port), first_(first) {
    set({{"f1", rule}});
  }

  void set(std::map<std::string, MessageRule> rules) {
    conversations_.set_rules(std::move(rules), {.agent_port = "", .first_ephemeral_port = 32'768});
  }
  void open() { put(true, first_ - 1, "", Segment::kSyn); }
  void send(const std::string& bytes) { send_parts(bytes, {{0, bytes.size()}}); }
  /// Each part is a packet, with its start and its end.
  void send_parts(std::string_view bytes, const std::vector<std::pair<std::size_t, std::size_t>>& parts) {
    for (const auto& [from, to] : parts)
      put(true, first_ + static_cast<std::uint32_t>(sent_ + from), bytes.substr(from, to - from));
    sent_ += bytes.size();
  }
  /// Whether it has passed.
  bool reply(const std::string& bytes = "reply") {
    put(false, replied_, bytes);
    replied_ += static_cast<std::uint32_t>(bytes.size());
    return last_passed_ == packets_.size() - 1;
  }

  [[nodiscard]] const MessageRule& rule() { return conversations_.rules().at("f1"); }
  [[nodiscard]] const Texts& calls() { return rule().calls; }
  [[nodiscard]] std::size_t sent() const { return sent_; }
  /// How many bytes the server can read.
  [[nodiscard]] std::size_t received() const {
    std::size_t end = 0;
    for (const auto& [from, size] : arrived_) end = from <= end ? std::max(end, from + size) : end;
    return end;
  }

  void accept(QueuedPacket packet) override {
    last_passed_ = packet.id;
    if (packet.is_incoming) arrived_.insert(packets_[packet.id]);
  }
  void drop(QueuedPacket) override {}
  void forge(const Segment& segment) override {
    if (segment.to.port == port_) arrived_.emplace(segment.sequence - first_, segment.data.size());
  }
  void repeat(const std::string&, const Ends&, std::string) override {}

 private:
  void put(bool from_caller, std::uint32_t sequence, std::string_view data,
           std::uint8_t flags = Segment::kAck) {
    const SocketAddress caller{"\1\1\1\1", 40'000};
    const SocketAddress server{"\2\2\2\2", port_};
    const std::uint32_t acknowledged =
        from_caller ? replied_ : first_ + static_cast<std::uint32_t>(received());
    // write_segment would spend most of the test's time on checksums.
    std::string packet = "\x45\0\0\0\0\0\0\0\0\6\0\0"s;
    packet += from_caller ? caller.host + server.host + big(caller.port, 2) + big(server.port, 2)
                          : server.host + caller.host + big(server.port, 2) + big(caller.port, 2);
    packet += big(sequence, 4) + big(acknowledged, 4) + '\x50' + static_cast<char>(flags) + "\0\0\0\0\0\0"s;
    packets_.emplace_back(sequence - first_, data.size());
    conversations_.take({from_caller, static_cast<std::uint32_t>(packets_.size() - 1)}, packet.append(data),
                        {});
  }

  Conversations conversations_{*this};
  std::uint16_t port_;
  std::uint32_t first_;
  std::size_t sent_ = 0;
  std::uint32_t replied_ = 500;
  std::vector<std::pair<std::size_t, std::size_t>> packets_;
  std::set<std::pair<std::size_t, std::size_t>> arrived_;
  std::size_t last_passed_ = SIZE_MAX;
};

/// Cuts bytes into packets of Ethernet's size or of any. Some come again with other bounds, or out of order.
std::vector<std::pair<std::size_t, std::size_t>> any_parts(std::size_t size, Rng& rng) {
  std::vector<std::pair<std::size_t, std::size_t>> parts;
  const bool is_regular = rng.chance(1, 3);
  for (std::size_t at = 0; at < size; at = parts.back().second) {
    const std::size_t most = rng.chance(1, 2) ? 12 : size;
    parts.emplace_back(at, std::min(size, at + (is_regular ? 1448 : 1 + rng.below(most))));
  }
  for (std::uint64_t again = rng.below(3); again > 0; --again) {
    const std::size_t from = rng.pick(parts).first;
    parts.emplace_back(from, from + 1 + rng.below(size - from));
  }
  if (rng.chance(1, 2)) rng.shuffle(parts);
  return parts;
}

/// A statement of exactly this length.
std::string sql_of_length(std::size_t length) {
  return length < 4 ? "x"s.append(length - 1, ' ') : "x '"s.append(length - 4, 'v') + "'";
}

/// Sends one call of each length, on a new connection or on one of a pool. It must be listed once. If it is
/// chosen, the server must lack a part of it until the release, whatever `rest` bytes follow it.
void check_every_length(const std::function<std::string(std::size_t)>& call_of, const std::string& name,
                        std::size_t rest = 0) {
  const std::vector rules = {call_rule("hold", ""), call_rule("hold", name)};
  for (std::size_t length = 1; length <= 20'000; ++length) {
    Rng rng(length);
    const std::string expected = name == "x ?" && length < 4 ? "x" : name;
    const bool holds = expected == name && rng.chance(1, 2);
    // The sequence numbers of some wrap around.
    Link link(rules[holds ? 1 : 0], 1000, static_cast<std::uint32_t>(0 - rng.below(40'000)));
    if (rng.chance(1, 2)) link.open();
    const std::string call = call_of(length);
    link.send_parts(call, any_parts(call.size(), rng));
    if (!holds) link.reply();
    ASSERT_EQ(link.calls(), Texts{expected}) << "length and seed " << length;
    if (holds) {
      ASSERT_LT(link.received(), call.size() - rest) << "length and seed " << length;
      link.set({});
    }
    ASSERT_EQ(link.received(), call.size()) << "length and seed " << length;
  }
}

TEST(EveryLength, PostgresSimple) {
  check_every_length([](std::size_t length) { return pg_query(sql_of_length(length)); }, "x ?");
}

TEST(EveryLength, PostgresExtended) {
  check_every_length(
      [](std::size_t length) { return pg_parse("", sql_of_length(length)) + pg_execute("") + pg_sync(); },
      "x ?", 22);
}

TEST(EveryLength, PostgresParameters) {
  check_every_length([](std::size_t length) { return pg_execute("s", std::string(length, 'v')) + pg_sync(); },
                     "a prepared statement", 22);
}

TEST(EveryLength, Mysql) {
  check_every_length([](std::size_t length) { return mysql('\3' + sql_of_length(length)); }, "x ?");
}

TEST(EveryLength, Redis) {
  check_every_length(
      [](std::size_t length) {
        return redis({"SET", "k", std::string(length, 'v')});
      },
      "SET k");
}

TEST(EveryLength, Mongo) {
  check_every_length([](std::size_t length) { return mongo("insert", "users", std::string(length, 'v')); },
                     "insert users");
}

/// The replies separate the requests.
Texts calls_in_turn(const Texts& requests, std::uint16_t port = 1000) {
  Link link(call_rule("hold", ""), port);
  for (const std::string& request : requests) {
    link.send(request);
    link.reply();
  }
  return link.calls();
}

TEST(DatabaseCalls, PostgresExecutionsHaveTheTextOfTheirOwnStatement) {
  EXPECT_EQ(calls_in_turn({pg_parse("a", "SELECT a") + pg_parse("b", "SELECT b") + pg_sync(), pg_execute("a"),
                           pg_execute("older"), pg_execute("b"), postgres('C', "Sb\0"s) + pg_execute("b")}),
            (Texts{"SELECT a", "a prepared statement", "SELECT b", "a prepared statement"}));
}

TEST(DatabaseCalls, MysqlExecutionsHaveTheTextOfTheirOwnStatement) {
  Link link;
  for (const std::size_t id : {5, 6}) {
    link.send(mysql(fmt::format("\x16SELECT c{}", id)));
    link.reply(mysql('\0' + little(id, 4) + "1234567", 1));
  }
  // MariaDB takes the highest id for the latest statement.
  for (const std::size_t id : {5U, 4U, UINT32_MAX}) {
    link.send(mysql("\x19" + little(1, 4)) + my_execute(id));
    link.reply();
  }
  EXPECT_EQ(link.calls(), (Texts{"SELECT c5", "a prepared statement", "SELECT c6"}));
}

TEST(DatabaseCalls, LoginsAreNotCalls) {
  EXPECT_EQ(calls_in_turn({big(8, 4) + big(80'877'103, 4), pg_startup(), postgres('p', "secret\0"s),
                           pg_query(";"), pg_query("COMMIT"), postgres('X', "")},
                          5432),
            Texts{"COMMIT"});
  EXPECT_EQ(calls_in_turn({redis({"AUTH", "secret"}), redis({"get", "k"})}, 6379), Texts{"get k"});
  EXPECT_EQ(calls_in_turn({mongo_message(2004, "\0\0\0\0admin.$cmd\0"s + little(0, 8) +
                                                   "\x13\0\0\0\x10isMaster\0\1\0\0\0\0"s),
                           mongo("saslStart", "secret", ""), mongo("find", "t", "")},
                          27017),
            Texts{"find t"});
  Link link(call_rule("hold", ""), 3306);
  link.open();
  link.reply(my_greeting());
  for (const std::string& request : {mysql("\3secret", 1), mysql("\3secret", 3), mysql("\3\0\1COMMIT"s)}) {
    link.send(request);
    link.reply();
  }
  EXPECT_EQ(link.calls(), Texts{"COMMIT"});
}

TEST(DatabaseCalls, EachCallOfAPipelineIsListed) {
  EXPECT_EQ(calls_in_turn(
                {redis({"GET", "a"}) + redis({"SET", "a", "1"}), redis({"PING"}) + redis({"SET", "b", "1"})}),
            (Texts{"GET a", "SET a", "SET b"}));
}

TEST(DatabaseCalls, ACallOfAPipelineIsHeldAfterThoseBeforeIt) {
  for (const auto& [before, rest] :
       {std::pair(redis({"GET", "a"}), redis({"SET", "a"}) + redis({"GET", "b"})),
        std::pair(pg_parse("", "GET a") + pg_execute(""),
                  pg_parse("", "SET a") + pg_execute("") + pg_sync())}) {
    Link link(call_rule("hold", "SET a"));
    link.send(before + rest);
    EXPECT_EQ(link.received(), before.size());
    EXPECT_EQ(link.calls(), (Texts{"GET a", "SET a"}));
    link.set({});
    EXPECT_EQ(link.received(), link.sent());
  }
}

TEST(DatabaseCalls, ACallThatHasOvertakenAnotherIsNotHeldWithIt) {
  Link link(call_rule("hold", "SET a"));
  link.open();
  const std::string get = redis({"GET", "a"});
  const std::string both = get + redis({"SET", "a"});
  link.send_parts(both, {{get.size(), both.size()}, {0, get.size()}});
  EXPECT_EQ(link.calls(), (Texts{"GET a", "SET a"}));
  EXPECT_EQ(link.rule().struck, 0U);
  EXPECT_EQ(link.received(), link.sent());
}

TEST(DatabaseCalls, CallsBehindTheHeldOneAreCountedUntilItsReplyPasses) {
  Link link(call_rule("hold", "SET a"));
  link.send(redis({"SET", "a"}));
  link.send(redis({"GET", "a"}));
  EXPECT_EQ(link.received(), 0U);
  EXPECT_EQ(link.rule().queued, 1U);
  link.set({{"f1", call_rule("hold", "SET a", R"(, "reply": true)")}});
  EXPECT_EQ(link.received(), link.sent());
  EXPECT_FALSE(link.reply());
  EXPECT_TRUE(link.reply(""));
  link.send(redis({"GET", "b"}));
  EXPECT_EQ(link.rule().queued, 2U);
  EXPECT_EQ(link.calls(), Texts{"SET a"});
}

TEST(DatabaseCalls, TheReplyToALongCallIsLost) {
  Link link(call_rule("lose-reply", "x ?"));
  const std::string call = pg_parse("", sql_of_length(2000)) + pg_execute("") + pg_sync();
  link.send_parts(call, {{0, 1448}, {1448, call.size()}});
  EXPECT_EQ(link.received(), call.size());
  EXPECT_FALSE(link.reply());
}

TEST(DatabaseCalls, CompressedCallsAreKnownByTheirPosition) {
  const std::string zlib = "\x78\x9c" + std::string(30, 'z');
  const std::string plain = mysql("\3COMMIT");
  // The length before compression begins as a query does.
  EXPECT_EQ(calls_in_turn({little(zlib.size(), 4) + little(0x103, 3) + zlib,
                           little(plain.size(), 4) + little(0, 3) + plain}),
            (Texts{"a compressed call", "COMMIT"}));
  EXPECT_EQ(calls_in_turn({mongo_message(2012, little(2013, 4) + little(90, 4) + '\2' + zlib)}),
            Texts{"a compressed call"});
}

TEST(DatabaseCalls, EncryptedCallsAreKnownByTheirPosition) {
  const std::string change_cipher = tls('\x14', 1);
  for (const std::string& hello : {tls('\x16'), mysql(std::string(32, '\0'), 1) + tls('\x16')}) {
    for (const std::string& finish : {change_cipher + tls('\x17'), tls('\x16') + change_cipher + tls('\x16')})
      EXPECT_EQ(calls_in_turn({hello, finish, tls('\x17', 16'000) + tls('\x17'), tls('\x17')}, 3306),
                Texts(2, "an encrypted call"));
  }
}

TEST(DatabaseCalls, OtherBytesAreListedOnlyAtADatabase) {
  const std::string other = "POST / HTTP/1.1\r\n\r\n";
  const std::string end_of_call = pg_query("SELECT something").substr(9);
  EXPECT_EQ(calls_in_turn({other}), Texts());
  EXPECT_EQ(calls_in_turn({end_of_call, pg_query("END")}, 5432), (Texts{"an unreadable call", "END"}));
  EXPECT_EQ(calls_in_turn({pg_query("BEGIN"), other, pg_query("END")}),
            (Texts{"BEGIN", "an unreadable call", "END"}));
}

TEST(DatabaseCalls, AReplyDoesNotEndACallThatIsOnItsWay) {
  Link link;
  const std::string set = redis({"SET", "a", "1"});
  link.send(redis({"PING"}) + set.substr(0, 9));
  link.reply();
  link.send(set.substr(9));
  EXPECT_EQ(link.calls(), Texts{"SET a"});
}

TEST(DatabaseCalls, DamagedStreamsGiveShortPrintableTexts) {
  const Texts requests = {mysql("\3INSERT INTO t (a) VALUES ('b') /* c */ -- d\n" + std::string(200, 'e')),
                          mysql("\x16SELECT 1") + my_execute(1),
                          pg_startup() + pg_parse("s", "SELECT $$a$$ FROM t") + pg_execute("s"),
                          mongo("insert", "users", "abc"),
                          little(6, 4) + little(0, 3) + mysql("\3x"),
                          tls('\x17'),
                          redis({"GET", "k"})};
  const MessageRule rule = call_rule("hold", "");
  for (std::uint64_t seed = 1; seed <= 5000; ++seed) {
    Rng rng(seed);
    Link link(rule, 5432);
    for (int i = 0; i < 4; ++i) {
      std::string bytes = rng.pick(requests);
      bytes[rng.below(bytes.size())] = static_cast<char>(rng.below(256));
      if (rng.chance(1, 2)) bytes.resize(1 + rng.below(bytes.size()));
      link.send_parts(bytes, any_parts(bytes.size(), rng));
      if (rng.chance(2, 3)) link.reply();
    }
    ASSERT_EQ(link.received(), link.sent()) << seed;
    for (const std::string& text : link.calls()) {
      ASSERT_LE(text.size(), 124U) << seed;
      ASSERT_TRUE(std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; })) << seed;
    }
  }
}

}  // namespace
}  // namespace ordeal::agent
