// What a headline says of the faults of a Jepsen history, which no probe has seen.

#include "checkers/formats/edn.h"
#include "checkers/linearizability/linearizable.h"
#include "checkers/simple/set_full.h"
#include "controller/report/headline/headline.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace ordeal::report {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// Each step is an `f` with the other members of its completion. A step begins every ten seconds.
std::string jepsen_headline(const std::vector<std::string>& steps,
                            const Checker& checker = *make_linearizable_register_checker()) {
  std::string edn;
  Duration time;
  for (const std::string& step : steps) {
    const std::string f = step.substr(0, step.find(' '));
    const bool is_client = f == ":read" || f == ":add";
    time += seconds(10);
    edn += fmt::format("{{:time {} :process {} :f {}}}\n", time.ns(),
                       is_client ? "0 :type :invoke" : ":nemesis :type :info", f == ":add" ? step : f);
    edn += fmt::format("{{:time {} :process {} :f {}}}\n", (time + seconds(1)).ns(),
                       is_client ? "0 :type :ok" : ":nemesis :type :info", step);
  }
  const History history = parse_edn_history(edn).value().history;
  return make_headline(history, {checker.check(history, {})}, {}, 0).text;
}

constexpr const char* kUnwrittenRead = ":read :value 7";

TEST(JepsenHeadline, NamesAFaultFromItsStartToItsEnd) {
  const std::vector<std::array<std::string, 3>> cases = {
      {":start", ":stop", "a fault"},
      {R"(:start :value [:isolated {"n1" #{"n2"}}])", ":stop", "the partition fault"},
      {R"(:start :value "Cut off {:n1 #{:n2}}")", ":stop", "the partition fault"},
      {R"(:start :value {"n1" [:paused "java"]})", ":stop", "the pause fault"},
      {R"(:start :value {"n1" [:killed "java"]})", ":stop", "the kill fault"},
      {":start-partition", ":stop-partition", "the partition fault"},
      {":start-partition", ":heal", "the partition fault"},
      {":kill", ":start", "the kill fault"},
      {":pause", ":resume", "the pause fault"}};
  for (const auto& [start, stop, name] : cases) {
    SCOPED_TRACE(start);
    const auto is_named = HasSubstr("At that time, " + name + " was possibly active.");
    EXPECT_THAT(jepsen_headline({start, kUnwrittenRead, stop}), is_named);
    EXPECT_THAT(jepsen_headline({start, kUnwrittenRead}), is_named);
    EXPECT_THAT(jepsen_headline({start, stop, start, start, kUnwrittenRead, stop}), is_named);
    const auto is_calm = HasSubstr("No fault was active");
    EXPECT_THAT(jepsen_headline({kUnwrittenRead, start, stop}), is_calm);
    EXPECT_THAT(jepsen_headline({start, start, stop, kUnwrittenRead}), is_calm);
    EXPECT_THAT(jepsen_headline({start, stop, kUnwrittenRead, stop}), is_calm);
  }
}

TEST(JepsenHeadline, NamesAllFaultsThatOverlap) {
  EXPECT_THAT(jepsen_headline({":start-partition", ":kill", ":pause", kUnwrittenRead}),
              HasSubstr("the partition fault was possibly active, the kill fault was possibly active, and "
                        "the pause fault was possibly active."));
  EXPECT_THAT(
      jepsen_headline({":kill", ":pause", ":start", kUnwrittenRead}),
      HasSubstr("At that time, the pause fault was possibly active. There was 1 earlier fault (kill)."));
}

TEST(JepsenHeadline, CountsFaultsWithoutAName) {
  EXPECT_THAT(jepsen_headline({":start", ":stop", ":start", ":stop", kUnwrittenRead}),
              HasSubstr("There were 2 earlier faults (of unknown kind)."));
}

TEST(JepsenHeadline, NamesAFaultWhoseHealFailed) {
  EXPECT_THAT(jepsen_headline({":pause", ":resume :error :timeout", kUnwrittenRead}),
              HasSubstr("the pause fault was possibly active"));
}

TEST(JepsenHeadline, ClaimsNoAbsenceAfterAnUnknownOrAmbiguousAction) {
  EXPECT_THAT(jepsen_headline({":pause", ":resume", ":bump-clock", kUnwrittenRead}),
              Not(HasSubstr("No fault")));
  EXPECT_THAT(jepsen_headline({":start", kUnwrittenRead, ":stop", ":kill"}), Not(HasSubstr("No fault")));
}

TEST(JepsenHeadline, NamesTheFaultOfALostWrite) {
  EXPECT_THAT(jepsen_headline({":start-partition", ":add :value 7", ":stop-partition", ":read :value []"},
                              *make_set_full_checker(StaleReads::kForbidden)),
              HasSubstr(", possibly during a fault (partition)"));
}

}  // namespace
}  // namespace ordeal::report
