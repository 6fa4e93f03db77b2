#include "checkers/formats/etcd.h"

#include "checkers/formats/json_text.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// One record.
std::string record(int client, int call, int completed, std::string_view input, std::string_view output) {
  return fmt::format(
      "{{\n  \"ClientId\": {},\n  \"Input\": {},\n  \"Call\": {},\n  \"Output\": {},\n  \"Return\": {}\n}}\n",
      client, input, call, output, completed);
}

std::string get(std::string_view key) {
  return fmt::format(
      R"({{"Type":"range","Txn":null,"Range":{{"Start":"{}","End":"","Limit":0,"KeysOnly":false,"Revision":0}}}})",
      key);
}
std::string found(std::string_view key, std::string_view value, int revision) {
  return fmt::format(
      R"({{"KVs":[{{"Key":"{}","Value":{{"Value":"{}"}},"ModRevision":{},"Version":1}}],"Count":1}})", key,
      value, revision);
}
std::string got(const std::string& range, int revision) {
  return fmt::format(R"({{"Range":{},"ClientError":"","Revision":{},"Persisted":false,"Error":""}})", range,
                     revision);
}
std::string put_step(std::string_view key, std::string_view value, int lease = 0) {
  return fmt::format(
      R"({{"Type":"put-operation","Put":{{"Key":"{}","Value":{{"Value":"{}"}},"LeaseID":{}}}}})", key, value,
      lease);
}
std::string delete_step(std::string_view key) {
  return fmt::format(R"({{"Type":"delete-operation","Delete":{{"Key":"{}"}}}})", key);
}
std::string txn(const std::string& conditions, const std::string& then, const std::string& otherwise = "") {
  return fmt::format(
      R"({{"Type":"txn","Txn":{{"Conditions":[{}],"OperationsOnSuccess":[{}],"OperationsOnFailure":[{}]}}}})",
      conditions, then, otherwise);
}
std::string revision_is(std::string_view key, int revision) {
  return fmt::format(R"({{"Key":"{}","ExpectedRevision":{},"ExpectedVersion":0}})", key, revision);
}
std::string done(bool failure, const std::string& results, int revision) {
  return fmt::format(
      R"({{"Txn":{{"Failure":{},"Results":[{}]}},"Revision":{},"member-id":"8e9e05c52164694d"}})", failure,
      results, revision);
}
constexpr std::string_view kNothing = R"({"KVs":null,"Count":0,"Deleted":0})";
constexpr std::string_view kTimedOut = R"({"Error":"etcdserver: request timed out"})";

ParsedHistory parse_report(const std::string& text) {
  const NamedBytes file{.name = "operations.json", .bytes = text};
  Result<ParsedHistory> parsed = parse_etcd({&file, 1});
  EXPECT_TRUE(parsed.ok()) << parsed.error().message;
  if (!parsed.ok()) return {};
  const Status well_formed = check_well_formed(parsed->history);
  EXPECT_TRUE(well_formed.ok()) << well_formed.error().message;
  return *std::move(parsed);
}

/// Each operation on a line, in the order of the completions.
std::string told(const ParsedHistory& parsed) {
  std::string out;
  std::map<ProcessId, Value> arguments;
  for (const Op& op : parsed.history) {
    if (op.type == OpType::kInvoke) {
      arguments[op.process] = op.value;
      continue;
    }
    out += fmt::format("p{} {} {} -> {}\n", op.process.value(), op.f, print_json(arguments[op.process]),
                       op.type == OpType::kOk ? print_json(op.value) : std::string(to_text(op.type)));
  }
  return out;
}

std::string report_error(const std::string& text) {
  const NamedBytes file{.name = "operations.json", .bytes = text};
  const Result<ParsedHistory> parsed = parse_etcd({&file, 1});
  return parsed.ok() ? "no error" : parsed.error().message;
}

TEST(Etcd, GetsPutsAndDeletesKeepTheirRevisions) {
  const ParsedHistory parsed =
      parse_report(record(1, 10, 20, txn("", put_step("a", "1")), done(false, std::string(kNothing), 2)) +
                   record(1, 30, 40, get("a"), got(found("a", "1", 2), 2)) +
                   record(1, 50, 60, txn("", delete_step("a")), done(false, R"({"Deleted":1})", 3)) +
                   record(1, 70, 80, txn("", delete_step("a")), done(false, R"({"Deleted":0})", 3)) +
                   record(1, 90, 95, get("a"), got(R"({"KVs":[],"Count":0})", 3)));
  EXPECT_EQ(told(parsed), R"(p1 put ["a","1"] -> 2
p1 get "a" -> [2,[["a","1",2]]]
p1 delete "a" -> [3,1]
p1 delete "a" -> [3,0]
p1 get "a" -> [3,[]]
)");
  EXPECT_EQ(parsed.history[1].extra, (Value::Map{{"member", "8e9e05c52164694d"}}));
  EXPECT_THAT(parsed.notes, ElementsAre());
}

TEST(Etcd, TransactionsKeepTheirConditionsAndBothBranches) {
  const std::string range_a = R"({"Type":"range-operation","Range":{"Start":"a","End":"b"}})";
  const ParsedHistory parsed = parse_report(
      record(1, 50, 60, txn(revision_is("a", 2), put_step("a", "3"), range_a),
             done(true, found("a", "2", 3), 3)) +
      record(1, 70, 80, txn(R"({"Key":"a","ExpectedVersion":4})", delete_step("a")), std::string(kTimedOut)));
  EXPECT_EQ(told(parsed),
            R"(p1 transaction [[["a",2]],[["put","a","3"]],[["range","a","b",0]]] -> [3,0,[[["a","2",3]]]]
p1 transaction [[["a",null]],[["delete","a"]],[]] -> info
)");
}

TEST(Etcd, RangesCompactionsAndLeasesHaveTheirOperations) {
  const ParsedHistory parsed = parse_report(
      record(1, 10, 20, txn("", put_step("a", "1", 77)), done(false, std::string(kNothing), 2)) +
      record(1, 30, 40, R"({"Type":"range","Range":{"Start":"a","End":"\u0000","Limit":5,"KeysOnly":true}})",
             got(found("a", "", 2), 2)) +
      record(1, 50, 60, R"({"Type":"range","Range":{"Start":"a","End":"b","Revision":1}})",
             R"({"ClientError":"etcdserver: mvcc: required revision has been compacted"})") +
      record(1, 70, 80, R"({"Type":"compact","Compact":{"Revision":2}})", R"({"Compact":{},"Revision":-1})") +
      record(1, 82, 84, txn("", delete_step("a")), R"({"Persisted":true,"PersistedRevision":4})") +
      record(2, 90, 95, R"({"Type":"leaseGrant","LeaseGrant":{"LeaseID":77}})", R"({"LeaseGrant":{}})"));
  EXPECT_EQ(told(parsed), R"(p3 expire "a" -> "a"
p1 put ["a","1"] -> 2
p1 range ["a",null,5] -> [2,[["a",true,2]]]
p1 range-at ["a","b",0,1] -> "compacted"
p1 compact 2 -> 2
p1 delete "a" -> info
)");
  EXPECT_THAT(parsed.notes, ElementsAre(HasSubstr("1 grants and revocations of leases were left out")));
}

TEST(Etcd, AWatchHasAPollForEachResponse) {
  const std::string watches = R"({"Request":{"Key":"k/","WithPrefix":true},"Responses":[
      {"Events":[{"Type":"delete-operation","Key":"k/a","Revision":4}],"Revision":9,"Time":20},
      {"IsProgressNotify":true,"Revision":9,"Time":20},
      {"Error":"mvcc: required revision has been compacted","Time":30}]})";
  const NamedBytes file{.name = "client-1/watch.json", .bytes = watches};
  EXPECT_EQ(told(*parse_etcd({&file, 1})), R"(p1 watch ["k/","k0",4] -> null
p1 poll null -> [null,[["k/a",null,4]]]
p1 poll null -> [9,[]]
p1 poll null -> "compacted"
)");
  for (const char* damaged : {"", R"({"Request":{},"responses":[]})"}) {
    const NamedBytes other{.name = file.name, .bytes = damaged};
    EXPECT_FALSE(parse_etcd({&other, 1}).ok()) << damaged;
  }
  const std::string marked = "\xef\xbb\xbf" + watches;
  const NamedBytes saved{.name = file.name, .bytes = marked};
  EXPECT_TRUE(parse_etcd({&saved, 1}).ok());
  const NamedBytes cut{.name = file.name, .bytes = R"({"Request":{},"Responses":[{"Events":[]}]})"};
  EXPECT_EQ(parse_etcd({&cut, 1}).error().message, "line 1: \"Time\" is missing, expected an integer");
}

TEST(Etcd, AtEqualTimesCallsComeBeforeReturns) {
  const std::string absent = R"({"KVs":null,"Count":0})";
  const std::string first = record(1, 10, 20, get("a"), got(absent, 1));
  const std::string second = record(2, 20, 30, get("b"), got(absent, 1));
  const std::vector<NamedBytes> files = {{.name = "client-2/operations.json", .bytes = second},
                                         {.name = "client-1/operations.json", .bytes = first},
                                         {.name = "client-1/other.json", .bytes = "{}"}};
  const auto parsed = parse_etcd(files);
  ASSERT_TRUE(parsed.ok()) << parsed.error().message;
  EXPECT_EQ(parsed->history.at(1).type, OpType::kInvoke);
  EXPECT_THAT(parsed->notes, ElementsAre(HasSubstr("1 files were skipped")));
}

TEST(Etcd, LongValuesAreKnownByTheirHash) {
  const ParsedHistory parsed = parse_report(record(
      1, 10, 20, get("a"), got(R"({"KVs":[{"Key":"a","Value":{"Hash":4294967295},"ModRevision":2}]})", 2)));
  EXPECT_THAT(told(parsed), HasSubstr(R"([2,[["a",{"hash":4294967295},2]]])"));
}

TEST(Etcd, NamesTheLineAndWhatWasExpected) {
  const std::string good = record(1, 10, 20, get("a"), got(found("a", "1", 2), 2));
  EXPECT_EQ(report_error(good + "7"), "line 8: expected a JSON object, found '7'");
  EXPECT_EQ(report_error("{}"), "line 1: \"ClientID\" is missing, expected an integer");
  EXPECT_EQ(report_error(record(1, 20, 10, get("a"), "{}")),
            "line 1: \"Return\" is 10, expected a time at or after the call");
  EXPECT_EQ(report_error(good + record(1, 15, 30, get("a"), got(found("a", "1", 2), 2))),
            "line 8: client 1 calls at 15, but its previous call (line 1) returns at 20. A client must make "
            "one call at a time");
  EXPECT_EQ(
      report_error(record(1, 10, 20, R"({"Type":"watch"})", "{}")),
      "line 1: \"Type\" is \"watch\", expected range, txn, leaseGrant, leaseRevoke, defragment or compact");
  EXPECT_EQ(report_error(record(1, 10, 20, get("a"), "{}")),
            "line 1: \"Range\" is missing, expected an object");
  EXPECT_EQ(report_error(record(1, 10, 20, txn("", put_step("a", "1")), done(false, "", 2))),
            "line 1: \"Results\" is [], expected one result for each of the 1 operations");
  EXPECT_EQ(report_error(record(1, 10, 20, txn("", R"({"Type":"x"})"), "{}")),
            "line 1: \"Type\" is \"x\", expected range-operation, put-operation or delete-operation");
  const std::vector<NamedBytes> files = {{.name = "client-1/operations.json", .bytes = good},
                                         {.name = "client-2/operations.json", .bytes = "{"}};
  EXPECT_EQ(parse_etcd(files).error().message,
            "client-2/operations.json: line 1: the JSON object that starts on this line is not closed, "
            "expected '}'");
}

}  // namespace
}  // namespace ordeal
