#include "checkers/revisions/revisions.h"

#include "checkers/final_reads.h"
#include "checkers/formats/jsonl.h"
#include "tests/checkers/fuzz_range.h"
#include "tests/checkers/revisions/reference.h"
#include "tests/checkers/revisions/scripted.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace ordeal {
namespace {

using ::testing::HasSubstr;

Finding check_revisions(const std::string& script) {
  return testing::check_script(*make_revisions_checker(), script);
}

/// The anomaly, or else the verdict.
std::string outcome_of_store(const std::string& script) {
  const Finding finding = check_revisions(script);
  return std::string(finding.verdict == Verdict::kInvalid ? anomaly_of(finding) : to_text(finding.verdict));
}

const std::string kThreeChanges = R"(0 put ["a",1] -> 2  0 delete "a" -> [3,1]  0 put ["a",2] -> 4 )";

TEST(Revisions, AgreeWithBruteForce) {
  const testing::FuzzRange range = testing::fuzz_range(20270105);
  const auto checker = make_revisions_checker();
  std::map<std::string, std::uint64_t> counts;
  for (std::uint64_t i = 0; i < range.histories; ++i) {
    Rng rng(range.seed + i);
    const testing::StoreHistory made = testing::random_store_history(rng);
    const History history = testing::to_history(made);
    const Finding finding = checker->check(history, {});
    ASSERT_EQ(finding.verdict, testing::has_explanation(made) ? Verdict::kValid : Verdict::kInvalid)
        << "seed " << range.seed + i << ": " << finding.why << "\n"
        << print_jsonl(history);
    ++counts[finding.verdict == Verdict::kValid ? "valid" : std::string(anomaly_of(finding))];
    if (std::ranges::count(history, OpType::kInfo, &Op::type) > 0) ++counts["with unknown outcomes"];
  }
  for (const auto& [name, count] : counts) fmt::print("{}: {}\n", name, count);
  EXPECT_GT(counts["valid"], range.histories / 2);
  EXPECT_LT(counts["valid"], range.histories * 9 / 10);
  EXPECT_GT(counts["with unknown outcomes"], range.histories / 3);
}

TEST(Revisions, NameWhatAWatchDidWrong) {
  const std::string watch = kThreeChanges + R"(1 watch ["",null,3] -> 4 )";
  for (const auto& [polls, outcome] : std::map<std::string, std::string>{
           {R"(1 poll null -> [null,[["a",null,3]]]  1 poll 4 -> [4,[["a",2,4]]])", "valid"},
           {R"(1 poll null -> [null,[["a",2,4]]])", "watch-gap"},
           {R"(1 poll null -> [null,[["a",1,2]]])", "watch-stray"},
           {R"(1 poll null -> [null,[["a",null,3]]]  1 poll null -> [null,[["a",null,3]]])",
            "watch-disorder"},
           {R"(1 poll null -> [3,[]])", "watch-progress"},
           {R"(1 poll 4 -> [null,[["a",null,3]]])", "watch-stalled"},
           {R"(0 compact 3 -> 3  1 poll null -> "compacted")", "false-compaction"},
           {R"(0 compact 4 -> ?  1 poll null -> "compacted")", "valid"}})
    EXPECT_EQ(outcome_of_store(watch + polls), outcome) << polls;
  EXPECT_EQ(outcome_of_store(R"(0 transaction [[],[["put","a",1],["put","b",2]],[]] -> [2,1,[null,null]]
                                1 watch ["",null,1] -> 2  1 poll null -> [null,[["a",1,2]]])"),
            "watch-split");
}

TEST(Revisions, ShowABrokenWatchBesideTheChangeThatItMissed) {
  const Finding finding =
      check_revisions(kThreeChanges + R"(1 watch ["a","b",3] -> 4  1 poll null -> [null,[["a",2,4]]])");
  EXPECT_EQ(finding.why,
            "a watch from revision 3 went on to revision 4 without showing the delete of \"a\" at revision 3 "
            "(watch-gap)");
  std::vector<std::pair<std::size_t, bool>> steps;
  for (const WitnessStep& step : finding.witnesses.at(0).stuck)
    steps.emplace_back(step.invoke, step.bystander);
  EXPECT_THAT(steps, ::testing::ElementsAre(std::pair(2, true), std::pair(6, true), std::pair(8, false)));
}

TEST(Revisions, ListAWatchWhoseLastPollFailedAsNotChecked) {
  const std::string script = kThreeChanges + R"(1 watch ["",null,4] -> 4  1 poll 4 -> ! )";
  EXPECT_EQ(check_revisions(script).unchecked.at(0).code, "watches-unfinished");
  EXPECT_TRUE(check_revisions(script + R"(1 poll 4 -> [null,[["a",2,4]]])").unchecked.empty());
}

TEST(Revisions, SayWhenAHistoryCannotShowALostEvent) {
  const std::string whole = R"(2 watch ["",null,4] -> 4  2 poll null -> [null,[["a",2,4]]] )";
  const std::string behind = R"(1 watch ["",null,3] -> 4  1 poll null -> [null,[["a",null,3]]] )";
  for (const auto& [calls, expected] : std::map<std::string, std::string>{
           {"", "changes-unwatched "},
           {whole, ""},
           {behind, "watches-unfinished changes-unwatched "},
           {behind + whole, "watches-unfinished "},
           {behind + whole + R"(1 poll 3 -> [null,[]])", "watches-unfinished "},
           {behind + whole + R"(1 poll null -> !)", "watches-unfinished "},
           {behind + whole + R"(1 poll 4 -> ?)", "watches-unfinished "},
           {behind + whole + R"(1 poll 4 -> !  1 get "b" -> [4,[]])", "watches-unfinished "},
           {whole + R"(1 watch ["",null,1] -> 4)", "watches-unfinished "},
           {whole + R"(1 watch ["b",null,1] -> 4)", ""},
           // These watches have ended before the history does.
           {behind + R"(1 poll null -> ?)", "changes-unwatched "},
           {behind + R"(1 get "b" -> [4,[]])", "changes-unwatched "},
           {behind + R"(0 compact 5 -> 4  1 poll null -> "compacted")", "changes-unwatched "},
           {behind + whole + R"(1 poll null -> ?)", ""},
           {behind + whole + R"(1 get "b" -> [4,[]])", ""}}) {
    const Finding finding = check_revisions(kThreeChanges + calls);
    std::string codes;
    for (const Unchecked& entry : finding.unchecked) codes += entry.code + " ";
    EXPECT_EQ(finding.verdict, Verdict::kValid) << calls;
    EXPECT_EQ(codes, expected) << calls;
  }
}

TEST(Revisions, HaveNoVerdictIfEveryLastPollFailed) {
  const std::string watches = kThreeChanges + R"(1 watch ["",null,4] -> 4  2 watch ["",null,4] -> 4 )";
  for (const auto& [polls, verdict] :
       std::map<std::string, Verdict>{{"1 poll 4 -> !  2 poll 4 -> ?", Verdict::kUnknown},
                                      {R"(1 poll 4 -> !  2 poll 4 -> [4,[["a",2,4]]])", Verdict::kValid},
                                      {"1 poll null -> !", Verdict::kValid}}) {
    Finding finding = check_revisions(watches + polls);
    require_final_reads(HistoryTable(testing::history_of_script(watches + polls)), finding);
    EXPECT_EQ(finding.verdict, verdict) << polls;
  }
}

TEST(Revisions, ShowADeleteWithAWrongCountInEveryWitness) {
  for (const std::string miscounted :
       {R"(0 delete "a" -> [3,0] )", R"(0 transaction [[],[["delete","a"]],[]] -> [3,1,[0]] )"}) {
    for (const std::string later :
         {R"(1 watch ["",null,3] -> 3  1 poll null -> [null,[["a",null,3]]])", R"(1 get "a" -> [3,[]])",
          R"(1 delete "a" -> [3,0])", R"(1 transaction [[["a",2]],[],[]] -> [3,0,[]])"}) {
      const Finding finding = check_revisions(fmt::format(R"(0 put ["a",1] -> 2 {}{})", miscounted, later));
      EXPECT_EQ(finding.verdict, Verdict::kInvalid);
      for (const Witness& witness : finding.witnesses) {
        EXPECT_EQ(witness.anomaly, "wrong-reply") << witness.why;
        EXPECT_EQ(std::ranges::count(witness.stuck, 2U, &WitnessStep::invoke), 1) << witness.why;
      }
    }
  }
}

TEST(Revisions, ShowTheDeleteWhoseCountWasChangedInARandomHistory) {
  const auto checker = make_revisions_checker();
  for (std::uint64_t seed = 1; seed <= 3000; ++seed) {
    Rng rng(seed);
    History history = testing::to_history(testing::random_store_history(rng));
    const auto miscounted = std::ranges::find_if(history, [](const Op& op) {
      return op.f == "delete" && op.type == OpType::kOk && !op.value.as_list()->at(1).is_nil();
    });
    if (miscounted == history.end() || checker->check(history, {}).verdict != Verdict::kValid) continue;
    Value::List reply = *miscounted->value.as_list();
    reply[1] = 1 - *reply[1].as_int();
    miscounted->value = reply;
    const Finding finding = checker->check(history, {});
    if (finding.verdict != Verdict::kInvalid) continue;
    const auto is_it = [&](const WitnessStep& step) { return step.complete == miscounted - history.begin(); };
    EXPECT_TRUE(std::ranges::any_of(finding.witnesses.at(0).stuck, is_it))
        << "seed " << seed << ": " << finding.why << "\n"
        << print_jsonl(history);
  }
}

TEST(Revisions, LetACompactionInOneBucketExplainACancellationInAnother) {
  History history =
      testing::history_of_script(R"(0 compact 4 -> 4  0 range-at ["",null,0,3] -> "compacted")");
  history[0].key = history[1].key = "other";
  EXPECT_EQ(make_revisions_checker()->check(history, {}).verdict, Verdict::kValid);
}

TEST(Revisions, NameWhatAReplyDidWrong) {
  for (const auto& [calls, outcome] : std::map<std::string, std::string>{
           {R"(1 get "a" -> [2,[["a",1,2]]])", "revision-regressed"},
           {R"(1 stale-get "a" -> [2,[["a",1,2]]])", "valid"},
           {R"(1 stale-get "b" -> [4,[["b",7,4]]])", "revision-reused"},
           {R"(1 get "a" -> [9,[["a",2,5]]])", "revision-reused"},
           {R"(1 put ["a",7] -> !  1 get "a" -> [5,[["a",7,5]]])", "unexpected"},
           {R"(1 range ["",null,0] -> [4,[]])", "wrong-reply"},
           {R"(1 range ["",null,0] -> [9,[["a",true,4]]])", "valid"},
           {R"(1 get "a" -> [null,[["a",null,3]]])", "wrong-reply"},
           {R"(1 put ["a",7] -> 1800000000000000000  1 get "a" -> [9,[["a",2,4]]])", "revision-regressed"},
           {R"(1 expire "a" -> "a"  1 get "a" -> [5,[]])", "valid"}})
    EXPECT_EQ(outcome_of_store(kThreeChanges + calls), outcome) << calls;
}

TEST(Revisions, LetAnUnknownDeleteExplainOnlyOneAbsence) {
  std::string script;
  int revision = 0;
  // Many absences with an explanation come first, so that a search through all of them would not end.
  for (int i = 1; i <= 200; ++i, revision += 10) {
    script += fmt::format(R"( 0 put ["a",{0}] -> {1}  {0} delete "a" -> ?  0 get "a" -> [{2},[]] )", i,
                          revision + 1, revision + 10);
  }
  EXPECT_EQ(outcome_of_store(script), "valid");
  script += fmt::format(R"(0 put ["b",1] -> {0}  999 delete "b" -> ?  0 get "b" -> [{1},[]]
                           0 put ["b",2] -> {2}  0 get "b" -> [{3},[]])",
                        revision + 1, revision + 2, revision + 3, revision + 4);
  EXPECT_EQ(outcome_of_store(script), "wrong-reply");
}

TEST(Revisions, SayWhichOperationHasAWrongForm) {
  for (const auto& [script, why] : std::map<std::string, std::string>{
           {R"(0 put ["a",1] -> "two")", "operation 1, put: expected a revision from 1, found \"two\""},
           {R"(0 put ["a",1] -> 0)", "expected a revision from 1, found 0"},
           {R"(0 get "a" -> [1,[["a",1]]])", "[KEY, VALUE, REVISION]"},
           {R"(0 get 7 -> [1,[]])", "operation 0, get: expected a key as a string, found 7"},
           {R"(0 get "a" -> [1,[null]])",
            "operation 1, get: expected [REVISION, [[KEY, VALUE, REVISION], ...]]"},
           {R"(0 transaction [[],[["put","a",1],["delete","a"]],[]] -> ?)", "no key written twice"},
           {R"(0 transaction [[],[["put","a",1]],[]] -> [2,1,[]])", "a result for each step"},
           {R"(0 poll null -> [null,[]])", "operation 0 is a poll, but its process has opened no watch"},
           {R"(0 append "a" -> ?)", "operation 0 is \"append\", but the model supports only put, delete"}}) {
    const Finding finding = check_revisions(script);
    EXPECT_EQ(finding.verdict, Verdict::kUnknown) << script;
    EXPECT_THAT(finding.why, HasSubstr(why));
  }
}

}  // namespace
}  // namespace ordeal
