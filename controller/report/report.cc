#include "controller/report/report.h"

#include "common/byte_text.h"
#include "controller/report/assets.h"
#include "controller/report/encode.h"
#include "controller/report/events.h"
#include "controller/report/headline/headline.h"
#include "controller/report/health/disagreements.h"
#include "controller/report/health/health_section.h"
#include "controller/report/lock_section.h"
#include "controller/report/replicas.h"
#include "controller/report/report_data.h"
#include "controller/report/sections.h"
#include "controller/report/sides.h"
#include "controller/report/violation.h"

#include <fmt/format.h>

#include <array>
#include <charconv>

namespace ordeal::report {
namespace {

const std::array kScripts = {&assets::data_js,     &assets::plot_js,    &assets::operations_js,
                             &assets::timeline_js, &assets::latency_js, &assets::violation_js};

/// 'sha256-...' of an asset, as a content security policy names it.
std::string policy_hash(const Asset& asset) {
  std::string bytes;
  for (std::size_t i = 0; i + 1 < asset.sha256.size(); i += 2) {
    unsigned byte = 0;
    std::from_chars(asset.sha256.data() + i, asset.sha256.data() + i + 2, byte, 16);
    bytes += static_cast<char>(byte);
  }
  return "'sha256-" + to_base64(bytes) + "'";
}

std::string policy() {
  std::string scripts;
  for (const Asset* script : kScripts) scripts += " " + policy_hash(*script);
  return fmt::format("default-src 'none'; style-src {}; script-src{}; base-uri 'none'; form-action 'none'",
                     policy_hash(assets::report_css), scripts);
}

std::string navigation(bool violated, bool messages, bool timed, bool led, bool merged, bool planned,
                       bool watched) {
  std::string links;
  const auto link = [&](std::string_view id, std::string_view name) {
    links += fmt::format(R"(<li><a href="#{}">{}</a></li>)", id, name);
  };
  if (violated) link("violation", "Violation");
  if (messages) link("messages", "Messages");
  link("timeline", "Timeline");
  if (timed) link("latency", "Latency");
  if (watched) link("health", "Health");
  link("faults", "Faults");
  if (merged) link("convergence", "Convergence");
  if (led) link("leaders", "Leaders");
  link("checks", "Checks");
  link("machine", "Machine");
  if (planned) link("plan", "Plan");
  return R"(<nav aria-label="Sections"><ul>)" + links + "</ul></nav>";
}

std::string assemble(const ReportFacts& facts, std::string_view data) {
  const RunInfo& info = facts.input.info;
  const std::string violation = violation_section(facts);
  const std::string replicas = replicas_section(facts.input.summary.replicas.get(), facts.input.history);
  const std::string sides = sides_section(count_sides(facts.input.history, info.nodes));
  const std::string plan = plan_section(facts);
  std::string html = fmt::format(
      R"(<!DOCTYPE html>
<html lang="en"><head><meta charset="utf-8"><meta http-equiv="Content-Security-Policy" content="{}">
<meta name="viewport" content="width=device-width, initial-scale=1"><meta name="color-scheme" content="light dark">
<title>{}: {} – Ordeal</title>
<style>{}</style></head>
<body><header><p class="brand">Ordeal</p><h1>{}</h1></header>
<main>
)",
      policy(), to_text(facts.verdict.verdict), escape_html(info.name), assets::report_css.text,
      escape_html(info.name));
  html += verdict_section(facts);
  html += navigation(!violation.empty(), !facts.input.diagram.empty(), facts.input.timed,
                     !info.leaders.empty(), !replicas.empty(), !plan.empty(), !info.health.empty());
  for (const std::string& part :
       {lock_section(facts), violation, messages_section(facts), timeline_section(facts),
        latency_section(facts), health_section(facts), faults_section(facts), sides, replicas,
        leaders_section(facts), checks_section(facts), machine_section(facts), plan}) {
    html += part;
    html += '\n';
  }
  html += "</main>\n<footer><p>Made by Ordeal. This file needs no network.</p></footer>\n";
  html += fmt::format("<script type=\"application/json\" id=\"data\">{}</script>\n", escape_script(data));
  for (const Asset* script : kScripts) html += fmt::format("<script>{}</script>\n", script->text);
  return html + "</body></html>\n";
}

}  // namespace

VerdictRecord make_verdict(const ReportInput& input) {
  VerdictRecord record;
  record.verdict = judge(input.findings, input.summary.vacuous);
  record.exit_code = exit_code(record.verdict);
  record.vacuous = input.summary.vacuous;
  record.operations = count_outcomes(input.history);
  record.faults = count_faults(faults_of(input.history));
  record.healed = input.summary.healed;
  record.length = last_time(input.history);
  record.gray_failures = gray_failures(input.info, input.history);
  record.findings = input.findings;
  if (record.verdict == RunVerdict::kInvalid)
    record.headline =
        input.headline ? *input.headline
                       : make_headline(input.history, input.findings, input.info.leaders, input.info.nodes);
  return record;
}

Result<std::string> render_report(const ReportInput& input, const ReportLimits& limits) {
  if (const Status status = input.history.check_well_formed(); !status.ok()) {
    return Error{ErrorCode::kInvalidArgument,
                 "no report can be made of this history: " + status.error().message};
  }
  if (!input.history.empty() && input.history.time(0) < Duration()) {
    return Error{ErrorCode::kInvalidArgument,
                 "no report can be made of this history: its times begin before the run did, at 0"};
  }
  const VerdictRecord verdict = make_verdict(input);
  const std::vector<FaultRecord> faults = faults_of(input.history);
  const Digest summary = digest(input.history);
  const std::set<std::size_t> always = witness_invokes(input.findings);
  const std::set<std::size_t> guilty = guilty_invokes(input.findings);
  std::vector<std::size_t> shown;
  std::string data;
  for (std::size_t shown_max = limits.operations_max;;) {
    shown = choose_shown(summary, always, shown_max);
    data = print_report_data(
        {input.history, summary, faults, input.info.leaders, shown, guilty, input.info.nodes});
    if (data.size() <= limits.bytes_max || shown.size() <= always.size() + 1) break;
    // Some operations are longer than others, so this aims a little lower.
    shown_max = std::min(shown.size() - 1, shown.size() * (limits.bytes_max / 10 * 9) / data.size());
  }
  return assemble({input, verdict, summary, faults, shown.size()}, data);
}

}  // namespace ordeal::report
