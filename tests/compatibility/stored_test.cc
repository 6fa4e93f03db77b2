// What earlier releases stored is opened, whole, by the programs of this one.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tests/compatibility/releases.h"
#include "tests/node/host/cluster.h"
#include "tests/support/program.h"

namespace ordeal::test {
namespace {

namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::HasSubstr;

/// A copy that a program may write to.
std::string copy_of(const std::string& name, const TemporaryDirectory& folder) {
  std::string copy = folder.path() + "/copy";
  fs::copy(fixture(name), copy, fs::copy_options::recursive | fs::copy_options::copy_symlinks);
  return copy;
}

/// Targets of the links of a page that lead to the runs.
std::set<std::string> links_to_runs(const std::string& page) {
  const std::string begin = "href=\"/runs/";
  std::set<std::string> links;
  for (std::size_t at = page.find(begin); at != std::string::npos; at = page.find(begin, at + 1)) {
    const std::size_t from = at + begin.size() - std::string("/runs/").size();
    links.insert(page.substr(from, page.find('"', from) - from));
  }
  return links;
}

struct RunFixture {
  const char* path;   ///< RELEASE/store/NAME
  const char* model;  ///< for the history alone; null: the default
  bool certified;     ///< RELEASE/certificates/NAME.cert exists
};

class StoredRun : public ::testing::TestWithParam<RunFixture> {
 protected:
  const fs::path path_ = GetParam().path;
  const std::string name_ = path_.filename();
  const std::string folder_ = fixture(path_ / "latest");
  const std::string verdict_ = read_file(folder_ + "/verdict.json");
};

TEST_P(StoredRun, KeepsItsVerdict) {
  const std::int64_t before = host::number_at(verdict_, {"exit_code"});
  ASSERT_GE(before, 0);
  EXPECT_EQ(run_program({"ordeal", "check", folder_}).exit_code, before);
  std::vector<std::string> alone = {"ordeal", "check", folder_ + "/history.jsonl"};
  if (GetParam().model != nullptr) alone.insert(alone.end(), {"--model", GetParam().model});
  EXPECT_EQ(run_program(alone).exit_code, before);
  if (!GetParam().certified) return;
  const std::string certificate = fixture(*path_.begin() / "certificates" / (name_ + ".cert"));
  const Finished verified = run_program({"ordeal-verify", folder_ + "/history.jsonl", certificate});
  EXPECT_EQ(verified.exit_code, 0) << verified.out << verified.err;
}

TEST_P(StoredRun, IsServed) {
  const TemporaryDirectory folder;
  const std::uint16_t port = host::free_ports(1)[0];
  Program serve(
      {"ordeal", "serve", "--store", copy_of(path_.parent_path(), folder), "--port", std::to_string(port)});
  ASSERT_TRUE(serve.wait_for_text("serving the store", std::chrono::seconds(60)));
  const std::string id = name_ + '/' + fs::read_symlink(folder_).string() + '/';
  EXPECT_THAT(host::http(port, "GET", "/").body, HasSubstr("/runs/" + id));
  const std::string page = host::http(port, "GET", "/runs/" + id).body;
  EXPECT_THAT(page, HasSubstr('>' + host::text_at(verdict_, {"verdict"}) + '<'));
  const std::set<std::string> links = links_to_runs(page);
  EXPECT_GE(links.size(), 5U);
  for (const std::string& link : links) EXPECT_EQ(host::http(port, "GET", link).status, 200) << link;
  EXPECT_THAT(host::http(port, "GET", "/files").body, HasSubstr(id + "verdict.json\n"));
  EXPECT_EQ(host::http(port, "GET", "/files/" + id + "verdict.json").body, verdict_);
  EXPECT_EQ(host::http(port, "GET", "/metrics").status, 200);
}

INSTANTIATE_TEST_SUITE_P(Compatibility, StoredRun,
                         ::testing::Values(RunFixture{"0.1/store/small", nullptr, true},
                                           RunFixture{"0.1/store/stale-read", nullptr, true},
                                           RunFixture{"0.2/store/crdt", "crdt-set", false},
                                           RunFixture{"0.2/store/lock", "lock-harm", false},
                                           RunFixture{"0.2/store/ledger", "register", true},
                                           RunFixture{"0.4/store/many-real", nullptr, true},
                                           RunFixture{"0.4/store/many-simulated", nullptr, true}),
                         NameByPath());

struct NodeFixture {
  const char* path;
  const char* protocol;  ///< null: the default
  bool elects = false;   ///< it serves only after an election timeout
  /// A file with settings that the node needs, or null.
  const char* config = nullptr;
  /// It has neither lists nor deletions.
  bool only_registers = false;
};
constexpr NodeFixture kFirstRaft{"0.1/node/n1", nullptr, true};
constexpr NodeFixture kRaft{"0.2/node/raft", "raft", true};
constexpr NodeFixture kMultiPaxos{"0.2/node/multipaxos", "multipaxos", true};
constexpr NodeFixture kCrdt{"0.2/node/crdt", "crdt"};
constexpr NodeFixture kRedlock{"0.2/node/redlock", "redlock"};
constexpr NodeFixture kSingleCopy{"0.2/node/single-copy", "single-copy"};
constexpr NodeFixture kTendermint{"0.4/node/tendermint", "tendermint", false,
                                  "0.4/node/tendermint-keys.yaml"};
constexpr NodeFixture kSharded{"0.4/node/sharded", "sharded"};
constexpr NodeFixture kQuorum{"0.4/node/quorum", "quorum", false, nullptr, true};
constexpr NodeFixture kRaft05{"0.5/node/raft", "raft", true};
constexpr NodeFixture kMultiPaxos05{"0.5/node/multipaxos", "multipaxos", true};
constexpr NodeFixture kCrdt05{"0.5/node/crdt", "crdt"};
constexpr NodeFixture kRedlock05{"0.5/node/redlock", "redlock"};
constexpr NodeFixture kSingleCopy05{"0.5/node/single-copy", "single-copy"};
constexpr NodeFixture kService05{"0.5/node/service", "service"};
constexpr NodeFixture kTendermint05{"0.5/node/tendermint", "tendermint", false,
                                    "0.5/node/tendermint-keys.yaml"};
constexpr NodeFixture kSharded05{"0.5/node/sharded", "sharded"};
constexpr NodeFixture kQuorum05{"0.5/node/quorum", "quorum", false, nullptr, true};

class StoredNode : public ::testing::TestWithParam<NodeFixture> {
 protected:
  void SetUp() override {
    const auto ports = host::free_ports(2);
    port_ = ports[0];
    const std::string client = "127.0.0.1:" + std::to_string(ports[0]);
    const std::string peer = "127.0.0.1:" + std::to_string(ports[1]);
    std::vector<std::string> command = {"ordeal-node",
                                        "--id",
                                        "n1",
                                        "--cluster",
                                        "kept",
                                        "--data",
                                        copy_of(GetParam().path, folder_),
                                        "--listen",
                                        client,
                                        "--peer-listen",
                                        peer,
                                        "--peer",
                                        "n1=" + peer + '/' + client};
    if (GetParam().protocol != nullptr) command.insert(command.end(), {"--protocol", GetParam().protocol});
    if (GetParam().config != nullptr) command.insert(command.end(), {"--config", fixture(GetParam().config)});
    if (GetParam().elects)
      command.insert(command.end(), {"--election-timeout", "200ms", "--heartbeat", "20ms"});
    node_ = std::make_unique<Program>(command);
    ASSERT_TRUE(host::eventually([&] { return ask("GET", "/v1/kv/k00").status == 200; }));
  }

  host::HttpReply ask(const std::string& method, const std::string& target, const std::string& body = {}) {
    return host::http(port_, method, target, body);
  }
  std::string get(const std::string& key) { return ask("GET", "/v1/kv/" + key).body; }
  /// Sends a transaction of one step, given as the members of its JSON object.
  std::string step(const std::string& members) {
    return ask("POST", "/v1/txn", R"({"steps": [{)" + members + "}]}").body;
  }

  TemporaryDirectory folder_;
  std::uint16_t port_ = 0;
  std::unique_ptr<Program> node_;
};

TEST_P(StoredNode, HasItsKeys) {
  for (int i = 0; i < 70; ++i) {
    const std::string key = (i < 10 ? "k0" : "k") + std::to_string(i);
    const bool is_deleted = i == 1 && !GetParam().only_registers;
    const std::string value = is_deleted ? "null" : "\"value " + std::to_string(i) + '"';
    EXPECT_THAT(get(key), HasSubstr("\"value\":" + value)) << key;
  }
  for (int i = 0; i < 5; ++i)
    EXPECT_THAT(get("last" + std::to_string(i)), HasSubstr("\"value " + std::to_string(i) + '"'));
  if (!GetParam().only_registers) {
    EXPECT_THAT(get("list"), HasSubstr("[\"a\",\"b\"]"));
  }
  EXPECT_THAT(get("bytes"), HasSubstr("{\"base64\":\"/wA=\"}"));
  EXPECT_THAT(get("a%20b%2Fc"), HasSubstr("\"ü\""));
  EXPECT_THAT(get("once"), HasSubstr("\"second\""));
  EXPECT_EQ(host::number_at(ask("GET", "/v1/status").body, {"incarnation"}), 3);
}

INSTANTIATE_TEST_SUITE_P(Compatibility, StoredNode,
                         ::testing::Values(kFirstRaft, kRaft, kMultiPaxos, kCrdt, kRedlock, kSingleCopy,
                                           kTendermint, kSharded, kQuorum, kRaft05, kMultiPaxos05, kCrdt05,
                                           kRedlock05, kSingleCopy05, kService05, kTendermint05, kSharded05,
                                           kQuorum05),
                         NameByPath());

using StoredSessions = StoredNode;

TEST_P(StoredSessions, AreKnown) {
  const std::string retry = R"({"session": 17, "sequence": 5,
    "steps": [{"op": "cas", "key": "once", "expected": "first", "value": "second"}]})";
  const host::HttpReply again = ask("POST", "/v1/txn", retry);
  EXPECT_EQ(again.status, 200);
  EXPECT_THAT(again.body, HasSubstr("\"duplicate\":true"));
  EXPECT_THAT(again.body, HasSubstr("\"committed\":true"));
  const std::string next =
      R"({"session": 17, "sequence": 6, "steps": [{"op": "append", "key": "list", "value": "c"}]})";
  EXPECT_THAT(ask("POST", "/v1/txn", next).body, HasSubstr("[\"a\",\"b\",\"c\"]"));
}

INSTANTIATE_TEST_SUITE_P(Compatibility, StoredSessions,
                         ::testing::Values(kFirstRaft, kRaft, kMultiPaxos, kSingleCopy, kTendermint, kRaft05,
                                           kMultiPaxos05, kSingleCopy05, kService05, kTendermint05),
                         NameByPath());

constexpr const char* kCommitted = R"("committed":true)";
constexpr const char* kRefused = R"("committed":false)";

using NodeApi = StoredNode;

TEST_P(NodeApi, AddsAndRemoves) {
  EXPECT_THAT(get("sum"), HasSubstr(R"("value":"7")"));
  EXPECT_THAT(step(R"("op": "add", "key": "sum", "value": "-8", "least": "0")"), HasSubstr(kRefused));
  EXPECT_THAT(step(R"("op": "add", "key": "sum", "value": "-5", "least": "0")"), HasSubstr(R"("value":"2")"));
  EXPECT_THAT(get("shorter"), HasSubstr(R"("value":["y"])"));
  EXPECT_THAT(step(R"("op": "remove", "key": "list", "value": "a")"), HasSubstr(kCommitted));
  EXPECT_THAT(get("list"), HasSubstr(R"("value":["b"])"));
}

TEST_P(NodeApi, HasEveryRoute) {
  EXPECT_EQ(ask("PUT", "/v1/kv/k00", "new").status, 200);
  EXPECT_THAT(get("k00"), HasSubstr(R"("value":"new")"));
  EXPECT_EQ(ask("DELETE", "/v1/kv/k00").status, 200);
  EXPECT_THAT(get("k00"), HasSubstr(R"("value":null)"));
  for (const std::string route : {"/v1/kv/k02", "/v1/status", "/healthz", "/metrics"}) {
    EXPECT_EQ(ask("GET", route).status, 200) << route;
    const std::string head = "HEAD " + route + " HTTP/1.1\r\nHost: n1\r\nConnection: close\r\n\r\n";
    EXPECT_THAT(host::raw(port_, head), ::testing::StartsWith("HTTP/1.1 200")) << route;
  }
  for (const char* route : {"/v1/txn", "/v1/leadership", "/v1/members"})
    EXPECT_EQ(host::text_at(ask("POST", route, "[]").body, {"error", "code"}), "bad_request") << route;
  const std::string status = ask("GET", "/v1/status").body;
  EXPECT_EQ(host::text_at(status, {"protocol"}), GetParam().protocol);
  for (const std::string member :
       {"node", "cluster", "serving", "role", "term", "leader", "commit", "applied", "first_index",
        "last_index", "voters", "learners", "peers", "plants", "figures", "events", "disk_full", "pid"})
    EXPECT_THAT(status, HasSubstr('"' + member + "\":"));
}

INSTANTIATE_TEST_SUITE_P(Compatibility, NodeApi,
                         ::testing::Values(kRaft, kMultiPaxos, kCrdt, kRedlock, kSingleCopy, kTendermint,
                                           kSharded, kRaft05, kMultiPaxos05, kCrdt05, kRedlock05,
                                           kSingleCopy05, kService05, kTendermint05, kSharded05),
                         NameByPath());

using StoredLocks = StoredNode;

TEST_P(StoredLocks, KeepOwnersCountersAndFences) {
  EXPECT_THAT(step(R"("op": "acquire", "key": "held", "value": "bob", "ttl_ms": "1000")"),
              HasSubstr(kRefused));
  EXPECT_THAT(step(R"("op": "extend", "key": "held", "value": "alice", "ttl_ms": "86400000")"),
              HasSubstr(kCommitted));
  EXPECT_THAT(step(R"("op": "release", "key": "held", "value": "alice")"), HasSubstr(kCommitted));
  EXPECT_THAT(step(R"("op": "acquire", "key": "free", "value": "bob", "ttl_ms": "1000")"),
              HasSubstr(R"("value":"42")"));
  EXPECT_THAT(step(R"("op": "advance", "key": "free", "value": "50")"), HasSubstr(R"("value":"50")"));
  EXPECT_THAT(step(R"("op": "raise", "key": "fence", "value": "9")"), HasSubstr(kRefused));
  EXPECT_THAT(step(R"("op": "raise", "key": "fence", "value": "10")"), HasSubstr(kCommitted));
}

INSTANTIATE_TEST_SUITE_P(Compatibility, StoredLocks, ::testing::Values(kRedlock, kRedlock05), NameByPath());

using StoredReplica = StoredNode;

TEST_P(StoredReplica, AcceptsTheTokenThatItGave) {
  const host::HttpReply reply = ask("POST", "/v1/txn", read_file(fixture(GetParam().path) + "-request.json"));
  EXPECT_THAT(reply.body, AllOf(HasSubstr(R"("value":"second")"), HasSubstr(R"("token":)")));
  const std::string status = ask("GET", "/v1/status").body;
  for (const std::string member : {"digest", "updates", "entries_live", "entries_held"})
    EXPECT_THAT(status, HasSubstr('"' + member + "\":"));
}

INSTANTIATE_TEST_SUITE_P(Compatibility, StoredReplica, ::testing::Values(kCrdt, kCrdt05), NameByPath());

}  // namespace
}  // namespace ordeal::test
