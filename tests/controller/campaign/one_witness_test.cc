// The headline, the first picture, the timeline's mark, the player and the minimised history of a run tell
// the same violation, whatever the planted bug and the workload.

#include "checkers/formats/json_text.h"
#include "checkers/micro_op.h"
#include "controller/campaign/campaign.h"
#include "controller/campaign/check_run.h"
#include "controller/campaign/make_plan.h"
#include "controller/player/cues.h"
#include "controller/report/encode.h"
#include "controller/report/headline/subject.h"
#include "controller/store/store.h"
#include "controller/timeline/wording.h"
#include "tests/paths.h"
#include "tests/support/program.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <ostream>

namespace ordeal::campaign {
namespace {

using ::testing::Contains;
using ::testing::EndsWith;
using ::testing::Pair;

struct Case {
  std::string plan;
  std::string workload = {};  ///< empty: the plan's
  bool minimisable = true;

  friend std::ostream& operator<<(std::ostream& out, const Case& each) {
    return out << each.plan << ' ' << each.workload;
  }
};

std::string part_of(const std::string& text, std::string_view from, std::string_view to) {
  const std::size_t begin = text.find(from);
  if (begin == std::string::npos) return "";
  return text.substr(begin + from.size(), text.find(to, begin) - begin - from.size());
}

bool touches(const Op& op, const Value& key) {
  if (op.key == key) return true;
  const Value::List* steps = op.value.as_list();
  return steps != nullptr && std::ranges::any_of(*steps, [&](const Value& step) {
           const std::optional<MicroOp> micro = as_micro_op(step);
           return micro && *micro->key == key;
         });
}

void expect_in_report(const RunResult& run) {
  const report::Headline& headline = run.verdict.headline;
  const std::string page = test::read_file(run.directory / report::file_names::kReport);
  const std::string section = part_of(page, R"(<section id="violation")", "</article>");
  if (!headline.key.is_nil()) {
    EXPECT_THAT(part_of(section, "<h2", "</h2>"), EndsWith("on key " + report::value_words(headline.key)));
  }
  const std::string picture = part_of(section, "<svg", "</svg>");
  for (const std::size_t invoke : headline.operations) {
    const std::string bar = fmt::format(", from {} to ", report::moment_words(run.history.time(invoke)));
    std::string drawn = picture;
    if (invoke == headline.offending && picture.find("bar guilty") != std::string::npos) {
      drawn.clear();
      for (std::size_t at = 0; (at = picture.find("bar guilty", at + 1)) != std::string::npos;)
        drawn += picture.substr(at, picture.find("</title>", at) - at);
    }
    const std::string box = fmt::format(">T{}<", invoke);
    EXPECT_TRUE(drawn.find(bar) != std::string::npos || drawn.find(box) != std::string::npos) << invoke;
  }
  const Value data = parse_json(part_of(page, R"(id="data">)", "</script>")).value();
  const auto marked = static_cast<std::size_t>(*data.find("operations")->find("offending")->as_int());
  EXPECT_EQ(run.history.operations().at(marked).invoke, headline.offending);
}

void expect_in_player(const RunResult& run) {
  const player::Violation violation = player::find_violation(run.history, run.verdict);
  EXPECT_EQ(violation.at, run.verdict.headline.time);
  EXPECT_THAT(violation.operations, Contains(Pair(*run.verdict.headline.offending, true)));
}

void expect_in_minimised(const RunResult& run) {
  const report::Headline& headline = run.verdict.headline;
  CheckOptions options;
  options.minimise = true;
  const Result<CheckedRun> checked = check_run(run.directory / report::file_names::kHistory, options);
  ASSERT_TRUE(checked.ok()) << checked.error().message;
  EXPECT_EQ(checked->run.verdict.headline, headline);
  const History& small = checked->file.minimised;
  const Op offending = run.history.op(*headline.offending);
  EXPECT_TRUE(std::ranges::any_of(small, [&](const Op& op) {
    return op.type == OpType::kInvoke && op.time == offending.time && op.process == offending.process;
  }));
  if (headline.key.is_nil()) return;
  EXPECT_TRUE(std::ranges::any_of(small, [&](const Op& op) { return touches(op, headline.key); }));
}

class OneWitness : public testing::TestWithParam<Case> {};

TEST_P(OneWitness, IsToldEverywhere) {
  constexpr int kRuns = 1;
  constexpr std::uint64_t kSeedsMax = 20;
  constexpr std::uint32_t kRateMax = 80;
  PlanOptions asked{.plan_file = fmt::format("{}/plans/{}.yaml", ORDEAL_SOURCE_DIR, GetParam().plan),
                    .simulated = true};
  if (!GetParam().workload.empty()) asked.workload = GetParam().workload;
  const Result<MadePlan> made = make_plan(asked);
  ASSERT_TRUE(made.ok()) << made.error().message;
  Plan plan = made->plan;
  plan.load.rate = plan.load.rate == 0 ? kRateMax : std::min(plan.load.rate, kRateMax);
  plan.time_limit = std::min(plan.time_limit, seconds(12));
  std::erase_if(plan.fault_events, [&](const auto& event) { return event.at >= seconds(8); });
  plan.expect_faults = 0;
  const test::TemporaryDirectory store;
  int runs = 0;
  for (std::uint64_t seed = 1; seed <= kSeedsMax && runs < kRuns; ++seed) {
    CampaignOptions options;
    options.plan = plan;
    options.plan.seed = seed;
    options.store = store.path();
    options.for_real_nodes = true;  // An invariant would end the run before a client sees the bug.
    const Result<RunResult> run = run_campaign(options);
    ASSERT_TRUE(run.ok()) << run.error().message;
    const report::Headline& headline = run->verdict.headline;
    if (!headline.offending || headline.checker == "availability") continue;
    ++runs;
    SCOPED_TRACE(fmt::format("seed {}: {}", seed, headline.text));
    EXPECT_EQ(run->history.time(report::completion_of(run->history, *headline.offending).value()),
              headline.time);
    expect_in_report(*run);
    expect_in_player(*run);
    if (GetParam().minimisable) expect_in_minimised(*run);
  }
  EXPECT_EQ(runs, kRuns);
}

INSTANTIATE_TEST_SUITE_P(Plants, OneWitness,
                         testing::Values(Case{"plants/R5"}, Case{"plants/R5", "list-append"},
                                         Case{"plants/R5", "rw-register"}, Case{"plants/R5", "set"},
                                         Case{"plants/R5", "counter"}, Case{"plants/R9"}, Case{"plants/R19"},
                                         Case{"plants/R19", "list-append"}, Case{"plants/R19", "set"},
                                         Case{"plants/R20"}, Case{"plants/R20", "queue"},
                                         Case{"plants/R20", "unique-ids"}, Case{"plants/B1"},
                                         Case{"plants/K1"}, Case{"plants/L1"}, Case{"locks/pause"},
                                         Case{"locks/restart"}, Case{"crdt/no-tokens"},
                                         Case{"plants/C5", "", false}, Case{"plants/C9", "", false}));

}  // namespace
}  // namespace ordeal::campaign
