#include "controller/report/report.h"

#include "checkers/lost_writes.h"
#include "controller/report/anomaly_sections.h"
#include "controller/report/application_section.h"
#include "controller/report/assets.h"
#include "controller/report/headline/headline.h"
#include "controller/report/headline/subject.h"
#include "controller/report/health/disagreements.h"
#include "controller/report/health/health_section.h"
#include "controller/report/lock_section.h"
#include "controller/report/node_names.h"
#include "controller/report/page.h"
#include "controller/report/replicas.h"
#include "controller/report/report_data.h"
#include "controller/report/sections.h"
#include "controller/report/sides.h"
#include "controller/report/violation.h"
#include "controller/timeline/events.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>
#include <utility>

namespace ordeal::report {
namespace {

struct SectionRow {
  std::string_view id;
  std::string_view link;
  SectionContent (*make)(const ReportFacts& facts);
};

SectionContent sides_of_report(const ReportFacts& facts) {
  return sides_section(count_sides(facts.input.history, facts.input.info.nodes));
}

SectionContent replicas_of_report(const ReportFacts& facts) {
  return replicas_section(facts.input.summary.replicas.get(), facts.input.history);
}

SectionContent faults_of_report(const ReportFacts& facts) {
  return faults_section(facts, /*is_over=*/true);
}

/// The sections below the verdict. See make_sections for the two exceptions to this order.
constexpr std::array kReportSections = {
    SectionRow{"races", "Races", races_section},
    SectionRow{"commands", "Commands", commands_section},
    SectionRow{"locks", "Locks", lock_section},
    SectionRow{"violation", "Violation", violation_section},
    SectionRow{"anomalies", "Anomalies", anomalies_section},
    SectionRow{"lost-writes", "Lost writes", lost_writes_section},
    SectionRow{"convergence", "Convergence", replicas_of_report},
    SectionRow{"limits", "Limits", limits_section},
    SectionRow{"summary", "Summary", summary_section},
    SectionRow{"application", "Application", application_section},
    SectionRow{"messages", "Messages", messages_section},
    SectionRow{"timeline", "Timeline", timeline_section},
    SectionRow{"latency", "Latency", latency_section},
    SectionRow{"health", "Health", health_section},
    SectionRow{"faults", "Faults", faults_of_report},
    SectionRow{"sides", "Sides", sides_of_report},
    SectionRow{"leaders", "Leaders", leaders_section},
    SectionRow{"checks", "Checks", checks_section},
    SectionRow{"machine", "Machine", machine_section},
    SectionRow{"plan", "Plan", plan_section},
};

std::vector<PageSection> make_sections(const ReportFacts& facts) {
  std::vector<PageSection> sections;
  for (const SectionRow& row : kReportSections) {
    SectionContent content = row.make(facts);
    if (!content.heading.empty())
      sections.push_back({std::string(row.id), std::string(row.link), std::move(content)});
  }
  // Summary and Timeline are never empty, so both sections that move down have a successor.
  if (facts.verdict.verdict == RunVerdict::kInvalid) {
    // A violation without a drawing of its own still gets a picture on the first screen.
    if (sections.front().id == "summary") std::swap(sections[0], sections[1]);
  } else if (const auto messages = std::ranges::find(sections, "messages", &PageSection::id);
             messages != sections.end()) {
    std::iter_swap(messages, messages + 1);
  }
  return sections;
}

Page page_of_verdict(const ReportFacts& facts) {
  const std::string& name = facts.input.info.name;
  return {.title = fmt::format("{}: {}", to_text(facts.verdict.verdict), name),
          .heading = name,
          .summary = verdict_section(facts),
          .sections = make_sections(facts)};
}

/// `rounds` has the nodes' own names already.
std::string assemble(const ReportFacts& facts, Page page, SectionContent rounds, std::string data) {
  page.scripts = {&assets::page_js, &assets::data_js,     &assets::plot_js,    &assets::operations_js,
                  &assets::logs_js, &assets::timeline_js, &assets::latency_js, &assets::violation_js};
  page.data = std::move(data);
  std::vector<std::string> names;
  for (const std::string& name : facts.input.info.node_names) names.push_back(Content(name).source());
  const auto rename = [&](Html& html) { html = Html::trusted(with_node_names(html.source(), names)); };
  rename(page.summary);
  for (PageSection& section : page.sections) {
    // A plan has to stay as it can be read back.
    if (section.id != "plan") rename(section.content.body);
  }
  // After the renaming, which must not change what a node logged.
  if (!rounds.heading.empty())
    page.sections.insert(page.sections.begin(), {"rounds", "Rounds", std::move(rounds)});
  return render_page(page);
}

void use_node_names(const std::vector<std::string>& names, VerdictRecord& record) {
  const auto rename = [&](std::string& text) { text = with_node_names(text, names); };
  rename(record.headline.text);
  std::ranges::for_each(record.gray_failures, rename);
  for (VacuousReason& reason : record.vacuous) rename(reason.text);
  for (Unchecked& entry : record.unchecked) rename(entry.text);
  for (Excused& entry : record.excused) rename(entry.what);
  for (RoundResult& round : record.rounds) {
    rename(round.fault);
    rename(round.name);
    rename(round.why);
    for (RoundExit& exit : round.exits) rename(exit.node);
  }
  for (Finding& finding : record.findings) {
    rename(finding.why);
    if (std::optional<LostWrites> counts = lost_writes(finding)) {
      for (ReplicaLoss& replica : counts->replicas) rename(replica.node);
      set_lost_writes(*counts, finding);
    }
    for (Unchecked& entry : finding.unchecked) rename(entry.text);
    for (Witness& witness : finding.witnesses) {
      rename(witness.why);
      for (WitnessStep& step : witness.longest) rename(step.text);
      for (WitnessStep& step : witness.stuck) rename(step.text);
    }
  }
}

/// A stored run has its excuses already, with the nodes' own names and the reasons of its own version.
void drop_repeats(std::vector<Excused>& excused) {
  std::set<std::pair<std::string, std::string>> seen;
  std::erase_if(excused, [&](const Excused& old) { return !seen.emplace(old.anomaly, old.what).second; });
}

}  // namespace

VerdictRecord make_verdict(const ReportInput& input) {
  if (input.joined) return *input.joined;
  VerdictRecord record;
  record.verdict = verdict::judge(input.findings, input.summary.vacuous);
  record.without_known = input.without_known;
  record.exit_code = exit_code(input.without_known.value_or(record.verdict));
  record.vacuous = input.summary.vacuous;
  record.operations = count_outcomes(input.history);
  record.faults = count_faults(faults_of(input.history));
  record.healed = input.summary.healed;
  record.length = last_time(input.history);
  record.gray_failures = gray_failures(input.info, input.history);
  record.findings = input.findings;
  record.excused = input.excused;
  record.rounds = input.rounds;
  record.unchecked = gather_unchecked(input.summary.unchecked, input.findings);
  if (record.verdict == RunVerdict::kInvalid)
    record.headline =
        input.headline ? with_subject(input.history, input.findings, *input.headline)
                       : make_headline(input.history, input.findings, input.info.leaders, input.info.nodes);
  if (record.verdict == RunVerdict::kInvalid) record.log_lines = input.log_lines;
  use_node_names(input.info.node_names, record);
  drop_repeats(record.excused);
  return record;
}

/// `make` gets the facts, and the data for the scripts.
template <class Make>
static Result<std::string> render_with(const ReportInput& input, const ReportLimits& limits, Make make) {
  if (const Status status = input.history.check_well_formed(); !status.ok()) {
    return invalid_argument("cannot make a report of this history: " + status.error().message);
  }
  if (!input.history.empty() && input.history.time(0) < Duration()) {
    return invalid_argument("cannot make a report of this history, because its times begin before 0");
  }
  const VerdictRecord verdict = make_verdict(input);
  const std::vector<FaultRecord> faults = faults_of(input.history);
  const Digest summary = digest(input.history);
  std::set<std::size_t> always = witness_invokes(input.findings);
  always.insert(verdict.headline.operations.begin(), verdict.headline.operations.end());
  std::set<std::size_t> guilty = guilty_invokes(input.findings);
  if (verdict.headline.offending) guilty.insert(*verdict.headline.offending);
  std::vector<std::size_t> shown;
  std::string data;
  for (std::size_t shown_max = limits.operations_max;;) {
    shown = choose_shown(summary, always, shown_max);
    data =
        print_report_data({input.history, summary, faults, input.info.leaders, shown, guilty,
                           input.info.nodes, input.info.node_names, verdict.headline.offending, &input.logs});
    if (data.size() <= limits.bytes_max || shown.size() <= always.size() + 1) break;
    // Some operations are longer than others, so this aims a little lower.
    shown_max = std::min(shown.size() - 1, shown.size() * (limits.bytes_max / 10 * 9) / data.size());
  }
  return make(ReportFacts{input, verdict, summary, faults, shown.size()}, std::move(data));
}

Result<std::string> render_report(const ReportInput& input, const ReportLimits& limits) {
  return render_with(input, limits, [](const ReportFacts& facts, std::string data) {
    return assemble(facts, page_of_verdict(facts), rounds_section(facts), std::move(data));
  });
}

Result<std::string> render_report_so_far(const ReportInput& input, const Html& top) {
  constexpr int kRefreshSeconds = 3;
  // The browser gets all of it again at each refresh.
  constexpr ReportLimits kLimits{.operations_max = 50'000};
  return render_with(input, kLimits, [&](const ReportFacts& facts, std::string data) {
    Page page{.title = "running: " + input.info.name,
              .heading = input.info.name,
              .summary = top,
              .sections = {{"latency", "Latency", latency_section(facts)},
                           {"timeline", "Timeline", timeline_section(facts)},
                           {"faults", "Faults", faults_section(facts, /*is_over=*/false)}},
              .refresh_seconds = kRefreshSeconds};
    return assemble(facts, std::move(page), rounds_so_far_section(facts), std::move(data));
  });
}

}  // namespace ordeal::report
