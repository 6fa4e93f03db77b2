// A node starts on the data that each earlier release stored, and has all of it.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "tests/node/host/cluster.h"
#include "tests/paths.h"
#include "tests/support/program.h"

namespace ordeal::test {
namespace {

namespace fs = std::filesystem;
using ::testing::AllOf;
using ::testing::HasSubstr;

fs::path stored(const fs::path& path) {
  return fs::path(ORDEAL_SOURCE_DIR) / "tests/stored" / path;
}

/// A folder is named after its protocol, except that of 0.1, when Raft was the only one.
std::string protocol_of(const fs::path& folder) {
  return folder.filename() == "n1" ? "raft" : folder.filename().string();
}

/// Finds the data folders of these protocols in all releases. Without a protocol, it finds all.
std::vector<std::string> folders_of(const std::set<std::string>& protocols) {
  std::vector<std::string> folders;
  for (const auto& entry : fs::recursive_directory_iterator(stored("."))) {
    const fs::path folder = entry.path().parent_path();
    if (entry.path().filename() == "CURRENT" &&
        (protocols.empty() || protocols.contains(protocol_of(folder))))
      folders.push_back(folder.lexically_relative(stored(".")));
  }
  std::sort(folders.begin(), folders.end());
  return folders;
}

std::string name_by_folder(const ::testing::TestParamInfo<std::string>& info) {
  std::string name = info.param;
  std::replace_if(
      name.begin(), name.end(), [](unsigned char c) { return std::isalnum(c) == 0; }, '_');
  return name;
}

TEST(StoredFolders, AreAllFound) {
  EXPECT_GE(folders_of({}).size(), 18U);
}

class StoredNode : public ::testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    const auto ports = host::free_ports(2);
    port_ = ports[0];
    const std::string client = "127.0.0.1:" + std::to_string(ports[0]);
    const std::string peer = "127.0.0.1:" + std::to_string(ports[1]);
    // The node writes to its folder, so it gets a copy.
    const std::string data = folder_.path() + "/copy";
    fs::copy(stored(GetParam()), data, fs::copy_options::recursive);
    std::vector<std::string> command = {
        "ordeal-node", "--id",          "n1",     "--cluster", "kept",
        "--protocol",  protocol_,       "--data", data,        "--listen",
        client,        "--peer-listen", peer,     "--peer",    "n1=" + peer + '/' + client};
    if (protocol_ == "tendermint")
      command.insert(command.end(), {"--config", stored(GetParam() + "-keys.yaml").string()});
    if (protocol_ == "raft" || protocol_ == "multipaxos")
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

  const std::string protocol_ = protocol_of(GetParam());
  TemporaryDirectory folder_;
  std::uint16_t port_ = 0;
  std::unique_ptr<Program> node_;
};

TEST_P(StoredNode, HasItsKeys) {
  // Quorum has neither lists nor deletions.
  const bool has_only_registers = protocol_ == "quorum";
  for (int i = 0; i < 70; ++i) {
    const std::string key = (i < 10 ? "k0" : "k") + std::to_string(i);
    const bool is_deleted = i == 1 && !has_only_registers;
    const std::string value = is_deleted ? "null" : "\"value " + std::to_string(i) + '"';
    EXPECT_THAT(get(key), HasSubstr("\"value\":" + value)) << key;
  }
  for (int i = 0; i < 5; ++i)
    EXPECT_THAT(get("last" + std::to_string(i)), HasSubstr("\"value " + std::to_string(i) + '"'));
  if (!has_only_registers) {
    EXPECT_THAT(get("list"), HasSubstr("[\"a\",\"b\"]"));
  }
  EXPECT_THAT(get("bytes"), HasSubstr("{\"base64\":\"/wA=\"}"));
  EXPECT_THAT(get("a%20b%2Fc"), HasSubstr("\"ü\""));
  EXPECT_THAT(get("once"), HasSubstr("\"second\""));
  EXPECT_EQ(host::number_at(ask("GET", "/v1/status").body, {"incarnation"}), 3);
}

INSTANTIATE_TEST_SUITE_P(Releases, StoredNode, ::testing::ValuesIn(folders_of({})), name_by_folder);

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

INSTANTIATE_TEST_SUITE_P(Releases, StoredSessions,
                         ::testing::ValuesIn(folders_of({"raft", "multipaxos", "single-copy", "service",
                                                         "tendermint"})),
                         name_by_folder);

constexpr const char* kCommitted = R"("committed":true)";
constexpr const char* kRefused = R"("committed":false)";

using NodeApi = StoredNode;

/// Leaves out the data of 0.1 and of Quorum, which has no sums.
std::vector<std::string> folders_with_sums() {
  std::vector<std::string> folders = folders_of({});
  std::erase_if(folders, [](const std::string& folder) {
    return folder.starts_with("0.1/") || protocol_of(folder) == "quorum";
  });
  return folders;
}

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
  EXPECT_EQ(host::text_at(status, {"protocol"}), protocol_);
  for (const std::string member :
       {"node", "cluster", "serving", "role", "term", "leader", "commit", "applied", "first_index",
        "last_index", "voters", "learners", "peers", "plants", "figures", "events", "disk_full", "pid"})
    EXPECT_THAT(status, HasSubstr('"' + member + "\":"));
}

INSTANTIATE_TEST_SUITE_P(Releases, NodeApi, ::testing::ValuesIn(folders_with_sums()), name_by_folder);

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

INSTANTIATE_TEST_SUITE_P(Releases, StoredLocks, ::testing::ValuesIn(folders_of({"redlock"})), name_by_folder);

using StoredReplica = StoredNode;

TEST_P(StoredReplica, AcceptsTheTokenThatItGave) {
  const host::HttpReply reply = ask("POST", "/v1/txn", read_file(stored(GetParam() + "-request.json")));
  EXPECT_THAT(reply.body, AllOf(HasSubstr(R"("value":"second")"), HasSubstr(R"("token":)")));
  const std::string status = ask("GET", "/v1/status").body;
  for (const std::string member : {"digest", "updates", "entries_live", "entries_held"})
    EXPECT_THAT(status, HasSubstr('"' + member + "\":"));
}

INSTANTIATE_TEST_SUITE_P(Releases, StoredReplica, ::testing::ValuesIn(folders_of({"crdt"})), name_by_folder);

}  // namespace
}  // namespace ordeal::test
