#include "checkers/consistency/consistency.h"
#include "checkers/formats/edn.h"
#include "checkers/queries/query_excerpt.h"
#include "checkers/queries/query_step.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace ordeal::testing {
namespace {

struct Told {
  std::string steps;
  std::string type = "ok";
  std::string more = {};
};

/// Each transaction runs alone, in a process of its own.
History one_by_one(const std::vector<Told>& transactions) {
  std::string text;
  int process = 0;
  for (const auto& [steps, type, more] : transactions) {
    const std::string f = steps.starts_with('{') ? "init" : steps.starts_with(':') ? "alter" : "txn";
    for (const std::string& each : {std::string("invoke"), type})
      text += fmt::format("{{:process {} :type :{} :f :{} :value {} {}}}\n", process, each, f, steps, more);
    ++process;
  }
  return parse_edn_history(text)->history;
}

Finding check_rows(std::string_view level, const std::vector<Told>& transactions, const Budget& budget = {}) {
  return make_consistency_checker(level)->check(one_by_one(transactions), budget);
}

/// The anomaly's code, or else the verdict.
std::string outcome(std::string_view level, const std::vector<Told>& transactions) {
  const Finding finding = check_rows(level, transactions);
  return std::string(finding.verdict == Verdict::kInvalid ? anomaly_of(finding) : to_text(finding.verdict));
}

std::vector<Told> upsert_twice() {
  return {{"[[:rp [:= 5] {}] [:insert 1 5]]"}, {"[[:rp [:= 5] {}] [:insert 2 5]]"}};
}

TEST(Queries, ADoubleUpsertViolatesOnlySerializability) {
  EXPECT_EQ(outcome("repeatable-read", upsert_twice()), "valid");
  EXPECT_EQ(outcome("snapshot-isolation", upsert_twice()), "valid");
  const Finding finding = check_rows("serializable", upsert_twice());
  ASSERT_EQ(anomaly_of(finding), "g2");
  ASSERT_EQ(finding.witnesses.front().edges.size(), 2U);
  for (const WitnessEdge& edge : finding.witnesses.front().edges)
    EXPECT_EQ(queries::predicate_of_key(edge.key), (queries::Predicate{.low = 5, .high = 5}));
}

TEST(Queries, ACycleThroughAPredicateIsReportedBesideOneOfItems) {
  std::vector<Told> both = upsert_twice();
  both.push_back({"[[:r 3 nil] [:insert 4 1]]"});
  both.push_back({"[[:r 4 nil] [:insert 3 1]]"});
  both.push_back({"[[:insert 6 1] [:insert 7 1]]"});
  both.push_back({"[[:r 6 1] [:r 7 nil]]"});
  const Finding finding = check_rows("serializable", both);
  ASSERT_EQ(finding.witnesses.size(), 2U);
  EXPECT_EQ(finding.witnesses[0].anomaly, "g-single");
  EXPECT_EQ(finding.witnesses[1].anomaly, "g2");
}

TEST(Queries, CircularReadsDoNotHideACycleThroughAPredicate) {
  std::vector<Told> both = {{"[[:insert 3 1] [:r 4 1]]"}, {"[[:insert 4 1] [:r 3 1]]"}};
  for (const Told& upsert : upsert_twice()) both.push_back(upsert);
  const Finding finding = check_rows("serializable", both);
  ASSERT_EQ(finding.witnesses.size(), 2U);
  EXPECT_EQ(finding.witnesses[0].anomaly, "g1c");
  EXPECT_EQ(finding.witnesses[1].anomaly, "g2");
}

TEST(Queries, RepeatableReadAllowsAPhantom) {
  const std::vector<Told> phantom = {{"[[:insert :x 4]]"}, {"[[:rp :true {}] [:rp [:mod 2 0] {:x 4}]]"}};
  EXPECT_EQ(outcome("repeatable-read", phantom), "valid");
  EXPECT_EQ(outcome("snapshot-isolation", phantom), "phantom-read");
}

TEST(Queries, AnIndexIsComparedWithItsTableInOneSnapshot) {
  const std::vector<Told> early = {{"[[:insert 3 7]]"}, {"[[:r 3 7] [:rp [:= 7] {}]]"}};
  EXPECT_EQ(outcome("read-committed", early), "valid");
  EXPECT_EQ(outcome("serializable", early), "index-mismatch");
}

TEST(Queries, AnIndexIsComparedWithItsTableAtRest) {
  const auto final_read = [](const std::string& steps) {
    return outcome("read-committed", {{"[[:insert 3 7]]"}, {":drop-index"}, {steps, "ok", ":final true"}});
  };
  EXPECT_EQ(final_read("[[:scan :true {3 7}] [:rp :true {}] [:scan :true {3 7}]]"), "index-mismatch");
  EXPECT_EQ(final_read("[[:rp :true {3 7}] [:scan :true {}] [:rp :true {3 7}]]"), "index-mismatch");
  EXPECT_EQ(final_read("[[:scan :true {3 7}] [:rp :true {}] [:scan :true {}]]"), "valid");
  EXPECT_EQ(final_read("[[:scan :true {}] [:rp :true {}] [:scan :true {3 7}] [:rp :true {3 7}]]"), "valid");
}

TEST(Queries, AnUnknownDeleteExplainsAMissingRow) {
  const auto after_delete = [](const std::string& type) {
    return outcome("strict-serializable",
                   {{"[[:insert 1 7]]"}, {"[[:delete 1]]", type}, {"[[:rp [:= 7] {}]]"}});
  };
  EXPECT_EQ(after_delete("info"), "valid");
  EXPECT_EQ(after_delete("fail"), "g-single-realtime");
}

TEST(Queries, AnOmissionIsAccusedOnlyIfBothExplanationsFail) {
  const std::vector<Told> between = {{"[[:insert 1 7 []] [:insert 2 1 []]]"},
                                     {"[[:delete 1 nil [7]] [:w 2 2 [1]]]"},
                                     {"[[:r 2 [1]] [:rp [:= 7] {}]]"}};
  EXPECT_EQ(outcome("repeatable-read", between), "valid");
  const Finding finding = check_rows("serializable", between);
  EXPECT_EQ(anomaly_of(finding), "g-single");
  EXPECT_EQ(finding.witnesses.front().stuck.size(), 3U);
  EXPECT_EQ(check_rows("serializable", between, {.steps_max = 0, .stop = {}}).verdict, Verdict::kUnknown);
}

TEST(Queries, NameResultsThatAreWrongByThemselves) {
  const auto weak = [](const std::vector<Told>& transactions) {
    return outcome("read-committed", transactions);
  };
  EXPECT_EQ(weak({{"[[:rp :true {1 7}]]"}}), "thin-air-read");
  EXPECT_EQ(weak({{"[[:insert 1 7]]"}, {"[[:rp [:= 8] {1 7}]]"}}), "wrong-match");
  EXPECT_EQ(weak({{"[[:insert 1 7]]"}, {"[[:rp [:= 7] [[1 7] [1 7]]]]"}}), "duplicate-row");
  EXPECT_EQ(weak({{"{1 7}"}, {"[[:rp [:= 7] {}]]"}}), "missing-row");
  EXPECT_EQ(weak({{"[[:insert 1 7]]", "fail"}, {"[[:rp [:= 7] {1 7}]]"}}), "g1a");
  EXPECT_EQ(weak({{"[[:insert 1 7] [:w 1 8]]"}, {"[[:rp [:= 7] {1 7}]]"}}), "g1b");
  EXPECT_EQ(weak({{"[[:rp [:= 7] {1 7}] [:insert 1 7]]"}}), "future-read");
}

TEST(Queries, ReadUncommittedForbidsDirtyWrites) {
  const auto weakest = [](const std::vector<Told>& transactions) {
    return outcome("read-uncommitted", transactions);
  };
  EXPECT_EQ(weakest({{"[[:insert 1 1 []] [:w 2 1 [2]]]"}, {"[[:insert 2 2 []] [:w 1 2 [1]]]"}}), "g0");
  EXPECT_EQ(weakest({{"[[:insert 1 1]]", "fail"}, {"[[:w 1 2 [1]]]"}}), "dirty-update");
  EXPECT_EQ(weakest({{"[[:insert 1 1 []]]"}, {"[[:w 1 2 [1]]]"}, {"[[:w 1 3 [1]]]"}}), "incompatible-order");
}

TEST(Queries, AListBeginsAnewAfterADelete) {
  EXPECT_EQ(
      outcome("strict-serializable",
              {{"[[:insert 1 1 []]]"}, {"[[:delete 1 nil [1]]]"}, {"[[:insert 1 2 []]]"}, {"[[:r 1 [2]]]"}}),
      "valid");
}

TEST(Queries, SayWhyAHistoryCannotBeChecked) {
  const auto says = [](std::string_view level, const std::vector<Told>& transactions, std::string_view text) {
    const Finding finding = check_rows(level, transactions);
    EXPECT_EQ(finding.verdict, Verdict::kUnknown) << text;
    EXPECT_NE(finding.why.find(text), std::string::npos) << finding.why;
  };
  says("causal", upsert_twice(), "cannot be checked on a history of queries");
  says("monotonic-atomic-view", upsert_twice(), "cannot be checked on a history of queries");
  says("serializable", {{"[[:rp [:mod 0 0] {}]]"}}, "one of the predicates");
  says("serializable", {{"[[:rp :true nil]]"}}, "the rows that matched");
  says("serializable", {{"[[:rp :true {1 []}]]"}}, "at least one value");
  says("serializable", {{"[[:insert 1 :a]]"}}, "an integer");
  says("serializable", {{"[[:insert 1 1 5]]"}}, "earlier values");
  says("serializable", {{"[[:insert 1 1] [:append 1 2]]"}}, "[rp PREDICATE ROWS]");
  says("serializable", {{"[[:insert 1 1]]"}, {"[[:w 1 1]]"}}, "its own value");
  says("serializable", {{"[[:insert 1 1]]"}, {"{2 1}"}}, "before the first transaction");
}

TEST(Queries, ACounterexampleLeavesOutOtherRowsAndLaterWrites) {
  const HistoryTable history = one_by_one({{"[[:insert 9 5 []]]"},
                                           {"[[:rp [:= 5] {9 [5]}] [:insert 1 5 []] [:insert 8 1 []]]"},
                                           {"[[:rp [:= 5] {9 [5]}] [:insert 2 5 []]]"},
                                           {"[[:rp [:= 5] {1 [5], 2 [5], 9 [5]}] [:delete 8 nil [1]]]"}});
  const std::unique_ptr<Checker> level = make_consistency_checker("serializable");
  const std::optional<History> small =
      queries::minimise_queries(history, *level, level->check(history, {}), {});
  ASSERT_TRUE(small);
  ASSERT_EQ(small->size(), 4U);
  EXPECT_EQ(queries::transaction_words((*small)[1].value, true), "query value = 5 → no rows, insert 1 = 5");
}

}  // namespace
}  // namespace ordeal::testing
