#include "controller/report/report.h"

#include "checkers/anomaly_table.h"
#include "checkers/formats/json_text.h"
#include "checkers/lost_writes.h"
#include "checkers/simple/outages.h"
#include "common/byte_text.h"
#include "controller/report/encode.h"
#include "controller/run/replica_log.h"
#include "controller/timeline/events.h"
#include "controller/timeline/faults.h"
#include "controller/timeline/wording.h"
#include "tests/controller/report/sample.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>

namespace ordeal::report {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

// What an attacker would like a page to take for its own.
const std::string kHostile =
    "</script><script>alert(1)</script>\"'><img src=x onerror=alert(1)>&amp;<!--\xff\x01";

std::string testid(const std::string& id, const std::string& text) {
  return "data-testid=\"" + id + "\">" + text + "<";
}

TEST(Report, GivesTheFiguresOfTheHistory) {
  const ReportInput input = make_sample({.seed = 3});
  const std::string html = render_report(input).value();
  const OutcomeCounts counts = count_outcomes(input.history);
  EXPECT_THAT(html, HasSubstr(testid("verdict", "Valid")));
  EXPECT_THAT(html, HasSubstr(testid("operations", count_words(counts.invoked))));
  EXPECT_THAT(html, HasSubstr(testid("ok", count_words(counts.ok))));
  EXPECT_THAT(html, HasSubstr(testid("fail", count_words(counts.fail))));
  EXPECT_THAT(html, HasSubstr(testid("info", count_words(counts.info + counts.open))));
  EXPECT_THAT(html, HasSubstr(testid("faults-verified", "6")));
  EXPECT_THAT(html, HasSubstr(testid("seed", "3")));
  EXPECT_THAT(html, HasSubstr(testid("repeat", "ordeal run --plan plan.executed.yaml --seed 3")));
}

TEST(Report, CountsAnomaliesAndLostWritesAndKeepsTheirTextAsText) {
  ReportInput input = make_sample({});
  EXPECT_THAT(render_report(input).value(), Not(HasSubstr("Anomalies")));
  Finding& finding = input.findings.front();
  add_to_anomaly_table({{"G-single", 70, true, {kHostile}, {kHostile}, kHostile, {{0, 1, kHostile}}},
                        {kHostile, 2, false, {}, {}, "", {}}},
                       finding);
  set_lost_writes({480, 12, {{kHostile, 400, 100, {kHostile}}}}, finding);
  const std::string html = render_report(input).value();
  for (const char* text :
       {"read skew (G-single)", ">70<", ">at least 2<", "12 of 480 (2.5%)", "100 of 400 (25.0%)"})
    EXPECT_THAT(html, HasSubstr(text));
  EXPECT_THAT(html, Not(HasSubstr("<img")));
}

TEST(Report, SaysThatAKillShowsRecoveryAndNotDurability) {
  EXPECT_THAT(render_report(make_sample({})).value(), HasSubstr("not-durability"));
  EXPECT_THAT(render_report(make_sample({.faults = false})).value(), Not(HasSubstr("not-durability")));
}

/// An operation that was refused like this by the node.
void add_refused(ReportInput& input, std::uint32_t node, const std::string& error) {
  Op op;
  op.time = last_time(input.history);
  op.process = ProcessId(100'000);
  op.f = "read";
  op.key = "r1";
  op.node = NodeId(node);
  ASSERT_TRUE(input.history.add(op).ok());
  op.type = OpType::kFail;
  op.error = error;
  ASSERT_TRUE(input.history.add(op).ok());
}

TEST(Report, SaysOfEachFaultWhoWasNotServed) {
  ReportInput input = make_sample({});
  const FaultRecord first = faults_of(input.history).front();
  Outages outages;
  outages.faults = {{.fault = first.id,
                     .kind = first.kind,
                     .in_force = {first.asked, first.asked + seconds(3)},
                     .nobody = TimeSpan{first.asked, first.asked + milliseconds(1200)},
                     .some = TimeSpan{first.asked, first.asked + seconds(5)},
                     .node = NodeId(4)}};
  Value::Map details;
  note_outages(outages, details);
  input.findings.push_back({"availability", Verdict::kValid, "", {}, details});
  EXPECT_THAT(render_report(input).value(),
              HasSubstr("<td data-label=\"Outage\">all clients for 1.20 s; clients of n4 for 5.00 s</td>"));
}

TEST(Report, GroupsFailuresByWhatWentWrongAndNamesTheNodes) {
  ReportInput input = make_sample({.faults = false});
  add_refused(input, 5, "not sent: Failed to connect to 10.118.0.5 port 8000 after 0 ms: Couldn't connect");
  add_refused(input, 5, "not sent: Failed to connect to 10.118.0.5 port 8000 after 12 ms: Couldn't connect");
  add_refused(input, 2, "Operation timed out after 401 milliseconds with 0 bytes received");
  const std::string html = render_report(input).value();
  EXPECT_THAT(html, HasSubstr("<td data-label=\"Reason\">not sent: Failed to connect to n5 after 0 ms: "
                              "Couldn&#39;t connect</td>"
                              "<td data-label=\"Nodes\">n5 (2)</td><td data-label=\"Count\">2</td>"));
  EXPECT_THAT(html, HasSubstr("Operation timed out after 401 milliseconds with 0 bytes received"));
  EXPECT_THAT(html, Not(HasSubstr("10.118")));
}

TEST(Report, TellsErrorsApartAsTheVerdictDoes) {
  ReportInput input = make_sample({.faults = false});
  for (const char* error : {"error 123", "error 124", "HTTP status 404", "HTTP status 503"})
    add_refused(input, 5, error);
  const std::string html = render_report(input).value();
  EXPECT_THAT(html, HasSubstr(">error 123</td><td data-label=\"Nodes\">n5 (2)</td>"));
  EXPECT_THAT(html, HasSubstr(">HTTP status 404</td><td data-label=\"Nodes\">n5 (1)</td>"));
  EXPECT_THAT(html, HasSubstr(">HTTP status 503</td><td data-label=\"Nodes\">n5 (1)</td>"));
}

TEST(Report, GivesTheReasonsOfAVacuousRun) {
  ReportInput input = make_sample({.length = seconds(1)});
  input.summary.vacuous = {{"too-few-faults", "no fault was seen in force"}};
  const std::string html = render_report(input).value();
  EXPECT_THAT(html, HasSubstr(testid("verdict", "Vacuous")));
  EXPECT_THAT(html, HasSubstr(testid("vacuous", "no fault was seen in force")));
}

TEST(Report, SaysFirstWhatHappened) {
  const ReportInput input = make_sample({.violation = true});
  const std::string html = render_report(input).value();
  const std::string headline = make_verdict(input).headline.text;
  EXPECT_THAT(headline, HasSubstr(" of r1 at "));
  const std::size_t at = html.find(escape_html(headline));
  ASSERT_NE(at, std::string::npos);
  const std::size_t model = html.find("This run violates <strong>linearizability</strong>.");
  ASSERT_NE(model, std::string::npos);
  EXPECT_LT(at, model);
  EXPECT_THAT(render_report(make_sample({})).value(), Not(HasSubstr("data-testid=\"headline\"")));
}

/// The verdict, and what else stands above the navigation.
std::string top_of(const ReportInput& input) {
  const std::string html = render_report(input).value();
  const std::size_t from = html.find("<main>");
  return html.substr(from, html.find("<nav") - from);
}

std::string first_section_of(const ReportInput& input) {
  const std::string html = render_report(input).value();
  const std::size_t from = html.find("<section id=");
  return html.substr(from, html.find("</section>", from) - from);
}

TEST(Report, NamesTheModelsThatHeld) {
  ReportInput input = make_sample({.length = seconds(1)});
  EXPECT_THAT(top_of(input), HasSubstr("This run satisfies <strong>linearizability</strong>."));
  input.findings = {{"crdt-set", Verdict::kValid, "", {}, {}}, {"replicas", Verdict::kValid, "", {}, {}}};
  EXPECT_THAT(top_of(input), HasSubstr("satisfies the <strong>crdt-set</strong> check and <strong>replica "
                                       "convergence</strong>."));
  input.summary.vacuous = {{"too-few-operations", "too few operations"}};
  EXPECT_THAT(top_of(input), Not(HasSubstr("satisfies")));
}

TEST(Report, NamesTheVersionAndOptionsOfTheSystem) {
  ReportInput input = make_sample({.length = seconds(1)});
  input.info.protocol = "toydb";
  EXPECT_THAT(top_of(input), Not(HasSubstr("data-testid=\"version\""))) << "Ordeal's version is not toydb's";
  input.info.versions["toydb"] = "7.1";
  input.options = {{"reads", "local"}, {"sync", "off"}};
  EXPECT_THAT(top_of(input), HasSubstr(testid("version", "7.1")));
  EXPECT_THAT(top_of(input), HasSubstr(testid("options", "reads=local, sync=off")));
  input.options["zone"] = std::string(500, 'x');
  EXPECT_THAT(top_of(input), HasSubstr("x… <a href=\"#plan\">all 3</a>"));
}

TEST(Report, ExplainsAPlantedBug) {
  ReportInput input = make_sample({.length = seconds(2), .violation = true});
  input.plant_texts = {{"R12", "a node votes twice"}};
  EXPECT_THAT(top_of(input), HasSubstr("Planted bug R12 is switched on:</strong> a node votes twice.<"));
}

TEST(Report, BeginsWithTheWitnessOfTheHeadlineAndFoldsTheOthers) {
  ReportInput input = make_sample({.length = seconds(2), .violation = true});
  input.headline = make_verdict(input).headline;
  input.headline->checker.clear();  // as an earlier release stored it
  std::vector<Witness>& witnesses = input.findings[0].witnesses;
  Witness other = witnesses[0];
  other.key = "other";
  witnesses.insert(witnesses.begin(), 2, other);
  const std::string section = first_section_of(input);
  const std::size_t fold = section.find(R"(<details data-testid="more-violations"><summary>2 more)");
  ASSERT_NE(fold, std::string::npos);
  const std::string open = section.substr(0, fold);
  EXPECT_THAT(open, HasSubstr("Violation on key r1</h2>"));
  ASSERT_THAT(open, HasSubstr("<svg"));
  EXPECT_EQ(open.find("<svg"), open.rfind("<svg"));
  EXPECT_THAT(section.substr(fold), HasSubstr("Violation on key other"));
}

TEST(Report, AViolationWithoutAWitnessStillBeginsWithAPicture) {
  ReportInput input = make_sample({.length = seconds(1)});
  input.diagram = R"(<svg><line data-violation=""/></svg>)";
  EXPECT_THAT(first_section_of(input), HasSubstr("id=\"summary\""));
  input.findings = {{"election-safety", Verdict::kInvalid, "two leaders", {}, {}}};
  EXPECT_THAT(first_section_of(input), HasSubstr("class=\"scroll diagram from-end\""));
  input.diagram.clear();
  EXPECT_THAT(first_section_of(input), HasSubstr("id=\"timeline\""));
}

TEST(Report, OfReplicasBeginsWithTheirConvergence) {
  ReportInput input = make_sample({.nodes = 25, .length = seconds(2)});
  const auto log = std::make_shared<ReplicaLog>();
  log->samples.assign(25, {ReplicaSample{milliseconds(1300), std::vector<std::uint64_t>(25, 1)}});
  log->heals = {{milliseconds(500), seconds(1), seconds(2), true}};
  input.summary.replicas = log;
  const std::string section = first_section_of(input);
  EXPECT_THAT(section, HasSubstr("The replicas converged after 1 of 1 heal, within 300 ms."));
  EXPECT_THAT(section, HasSubstr(">n25</text>"));
  EXPECT_THAT(section, Not(HasSubstr(">n25</th>"))) << "25 columns do not fit";
}

TEST(Report, AnInvalidRunThatIsAlsoVacuousStaysInvalid) {
  ReportInput input = make_sample({.violation = true});
  input.summary.vacuous = {{"too-few-operations", "too few operations"}};
  const std::string html = render_report(input).value();
  EXPECT_THAT(html, HasSubstr(testid("verdict", "Invalid")));
  EXPECT_THAT(html, HasSubstr("too few operations"));
}

TEST(Report, WithoutFindingsTheVerdictIsUnknown) {
  ReportInput input = make_sample({.length = seconds(1)});
  input.findings.clear();
  EXPECT_THAT(render_report(input).value(), HasSubstr(testid("verdict", "Unknown")));
}

TEST(Report, TellsTheReasonOfEachViolationOnce) {
  ReportInput input = make_sample({.violation = true});
  for (const std::string name : {"first", "second"}) {
    Finding finding = input.findings.front();
    finding.checker = name;
    finding.witnesses.front().why = "the reason of the " + name;
    finding.why = "key 1: the reason of the " + name;
    input.findings.push_back(std::move(finding));
  }
  const std::string html = render_report(input).value();
  const std::string section = html.substr(html.find("<section id=\"violation\""));
  const std::string told = section.substr(0, section.find("</section>"));
  for (const std::string reason : {"the reason of the first", "the reason of the second"}) {
    const std::size_t at = told.find(reason);
    ASSERT_NE(at, std::string::npos) << reason;
    EXPECT_EQ(told.find(reason, at + 1), std::string::npos) << reason << " is told twice";
  }
}

TEST(Report, NeedsNoNetwork) {
  const std::string html = render_report(make_sample({.violation = true})).value();
  // Everything that could load something: the sources of elements, of styles and of scripts.
  EXPECT_FALSE(std::regex_search(html, std::regex(R"((src|href)\s*=\s*["']?(https?:)?//)")));
  EXPECT_THAT(html, Not(HasSubstr("@import")));
  EXPECT_THAT(html, Not(HasSubstr("<link")));
  EXPECT_FALSE(std::regex_search(html, std::regex(R"(url\(\s*["']?[a-z]+:)")));
}

TEST(Report, LinksTheMessagesBesideTheirDiagram) {
  ReportInput input = make_sample({.length = seconds(1)});
  EXPECT_THAT(render_report(input).value(), Not(HasSubstr("id=\"messages\"")));
  input.diagram = "<svg>the diagram</svg>";
  const std::string without = render_report(input).value();
  EXPECT_THAT(without, HasSubstr("<svg>the diagram</svg>"));
  EXPECT_THAT(without, HasSubstr("<a href=\"#messages\">Messages</a>"));
  EXPECT_THAT(without, Not(HasSubstr("messages.jsonl")));
  input.files = {"messages.jsonl"};
  EXPECT_THAT(render_report(input).value(),
              HasSubstr("<a href=\"./messages.jsonl\">messages.jsonl</a> lists every message"));
}

ReportInput hostile_input() {
  ReportInput input = make_sample({.length = seconds(2), .violation = true});
  History history = input.history.to_history();
  for (Op& op : history) {
    if (op.process == kNemesisProcess) continue;
    op.key = kHostile;
    if (!op.value.is_nil()) op.value = kHostile;
    if (!op.error.empty()) op.error = kHostile;
  }
  input.history = history;
  input.info.name = input.info.protocol = input.info.environment = kHostile;
  input.info.plants = input.info.repeat = input.info.command = {kHostile};
  input.info.versions = {{kHostile, kHostile}};
  input.info.phases = {{kHostile, {}, {}}};
  input.info.machine.kernel = input.info.machine.distribution = kHostile;
  input.plan_text = input.info.workload = kHostile;
  input.options = input.plant_texts = {{kHostile, kHostile}};
  input.files = {kHostile, "javascript:alert(1)"};
  input.summary.vacuous = {{"unfinished", kHostile}};
  Finding& finding = input.findings[0];
  finding.checker = finding.why = kHostile;
  finding.details = Value::Map{{kHostile, kHostile}};
  finding.witnesses[0].key = finding.witnesses[0].state = kHostile;
  for (WitnessStep& step : finding.witnesses[0].longest) step.text = kHostile;
  for (WitnessStep& step : finding.witnesses[0].stuck) step.text = kHostile;
  return input;
}

TEST(Report, TextOfTheRunNeverBecomesMarkup) {
  const std::string html = render_report(hostile_input()).value();
  EXPECT_THAT(html, Not(HasSubstr("<script>alert")));
  EXPECT_THAT(html, Not(HasSubstr("<img")));
  EXPECT_THAT(html, Not(HasSubstr("href=\"javascript:")));
  EXPECT_TRUE(is_utf8(html));
  EXPECT_EQ(html.find('\x01'), std::string::npos);
  const auto count_scripts = [](const std::string& text) {
    const std::regex script("<script");
    return std::distance(std::sregex_iterator(text.begin(), text.end(), script), std::sregex_iterator());
  };
  EXPECT_EQ(count_scripts(html),
            count_scripts(render_report(make_sample({.length = seconds(2), .violation = true})).value()))
      << "ours alone";
}

TEST(Report, HostileFaultsNeverBecomeMarkup) {
  ReportInput input = make_sample({.length = seconds(2)});
  History history = input.history.to_history();
  for (Op& op : history) {
    if (op.process != kNemesisProcess) continue;
    const std::size_t dash = op.f.find('-');
    op.f = op.f.substr(0, dash + 1) + kHostile;
    op.value = Value::Map{
        {"fault", kHostile}, {"kind", kHostile}, {"nodes", Value::List{kHostile}}, {"measured", kHostile}};
    if (op.type == OpType::kOk) op.type = OpType::kInfo, op.error = kHostile;
  }
  input.history = history;
  const std::string html = render_report(input).value();
  EXPECT_THAT(html, Not(HasSubstr("<script>alert")));
  EXPECT_THAT(html, Not(HasSubstr("<img")));
}

TEST(Report, DataIsJsonAfterTheBrowserReadsIt) {
  const std::string html = render_report(hostile_input()).value();
  const std::string open = "<script type=\"application/json\" id=\"data\">";
  const std::size_t from = html.find(open) + open.size();
  const Result<Value> data = parse_json(html.substr(from, html.find("</script>", from) - from));
  ASSERT_TRUE(data.ok()) << data.error().message;
  EXPECT_NE(data->find("operations"), nullptr);
}

TEST(Report, SaysWhenItShowsNotEveryOperation) {
  const ReportInput input = make_sample({});
  EXPECT_THAT(render_report(input).value(), Not(HasSubstr("data-testid=\"sampled\"")));
  const std::string html = render_report(input, {.operations_max = 500}).value();
  EXPECT_THAT(html, HasSubstr("data-testid=\"sampled\""));
  EXPECT_THAT(html,
              HasSubstr("the timeline shows 500 of " + count_words(count_outcomes(input.history).invoked)));
  EXPECT_THAT(html, HasSubstr("The rest is in <a href=\"./history.jsonl\">"));
}

TEST(Report, HoldsNoMoreThanItsBytes) {
  const ReportInput input = make_sample({.violation = true});
  const std::string whole = render_report(input).value();
  const std::string html = render_report(input, {.bytes_max = 20'000}).value();
  EXPECT_THAT(html, HasSubstr("data-testid=\"sampled\""));
  EXPECT_LT(html.size() + 20'000, whole.size());
}

TEST(Report, OfAnotherToolsHistorySaysNothingOfARun) {
  ReportInput input = make_sample({.length = seconds(1)});
  input.info = {};
  input.info.name = "jepsen.edn";
  input.plan_text.clear();
  input.files.clear();
  const std::string html = render_report(input).value();
  EXPECT_THAT(html, HasSubstr(testid("plan-name", "jepsen.edn")));
  for (const std::string absent : {"1970", "data-testid=\"seed\"", "final heal", "id=\"plan\""})
    EXPECT_THAT(html, Not(HasSubstr(absent)));
}

TEST(Report, ARunWithoutOperationsStillHasAReport) {
  ReportInput input;
  input.info.nodes = 5;
  EXPECT_TRUE(render_report(input).ok());
}

TEST(Report, RefusesAHistoryThatIsNotWellFormed) {
  ReportInput input = make_sample({.length = seconds(1)});
  ASSERT_TRUE(input.history.add(input.history.op(0)).ok());
  const Result<std::string> html = render_report(input);
  ASSERT_FALSE(html.ok());
  EXPECT_EQ(html.error().code, ErrorCode::kInvalidArgument);
  EXPECT_THAT(html.error().message, HasSubstr("its time is earlier than that of the previous operation"));
}

TEST(Report, RefusesTimesBeforeTheRun) {
  ReportInput input = make_sample({.length = seconds(1)});
  History history = input.history.to_history();
  history.front().time = Duration(-1);
  input.history = history;
  const Result<std::string> html = render_report(input);
  ASSERT_FALSE(html.ok());
  EXPECT_THAT(html.error().message, HasSubstr("begin before"));
}

TEST(Report, IsTheSameForTheSameInput) {
  const ReportInput input = make_sample({.length = seconds(3)});
  EXPECT_EQ(render_report(input).value(), render_report(input).value());
}

}  // namespace
}  // namespace ordeal::report
