#include "controller/results/verdict_text.h"

#include "checkers/detail_members.h"
#include "common/byte_text.h"
#include "common/user_text.h"
#include "controller/maelstrom/conclusion.h"
#include "controller/report/anomaly_words.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace ordeal::report {
namespace {

constexpr std::size_t kStepsShownMax = 8;
constexpr std::size_t kExampleBytesMax = 600;

/// Keys, errors and the names of operations may contain line breaks.
std::string on_one_line(std::string_view text) {
  return terminal_text(text, text.size());
}

void append_steps(std::string& out, const std::vector<WitnessStep>& steps) {
  const std::size_t skipped = steps.size() > kStepsShownMax ? steps.size() - kStepsShownMax : 0;
  if (skipped > 0) out += fmt::format("    ({} earlier operations omitted)\n", skipped);
  for (std::size_t i = skipped; i < steps.size(); ++i) {
    out += fmt::format("    [{}] {}\n", steps[i].invoke, on_one_line(steps[i].text));
  }
}

std::vector<WitnessStep> those(std::vector<WitnessStep> steps, bool bystanders) {
  std::erase_if(steps, [&](const WitnessStep& step) { return step.bystander != bystanders; });
  return steps;
}

std::string_view guilty_heading(const Witness& witness, bool several, bool is_outage) {
  if (is_outage) return "what happened";
  if (witness.state.empty())
    return several ? "these operations contradict each other" : "this operation is impossible";
  return several ? "none of these operations can come next" : "this operation cannot come next";
}

/// `told`: what is wrong stands above.
std::string witness_text(const Witness& witness, bool told, bool is_outage) {
  const std::vector<WitnessStep> guilty = those(witness.stuck, /*bystanders=*/false);
  const std::vector<WitnessStep> others = those(witness.stuck, /*bystanders=*/true);
  const std::string key = witness.key.is_nil() ? "" : fmt::format("key {}: ", to_text(witness.key));
  std::string out;
  if (!witness.longest.empty()) {
    out += fmt::format("  {}the longest legal order of operations ends with\n", key);
    append_steps(out, witness.longest);
  }
  out += "  ";
  out += witness.longest.empty() ? key : "then ";
  if (!witness.state.empty()) out += on_one_line(witness.state) + ", and ";
  const std::string_view heading = guilty_heading(witness, guilty.size() > 1, is_outage);
  out += on_one_line(told || witness.why.empty() ? heading : std::string_view(witness.why)) + ":\n";
  append_steps(out, guilty);
  if (others.empty()) return out;
  out += "  related operations, for context:\n";
  append_steps(out, others);
  return out;
}

std::string anomalies_text(const Finding& finding) {
  const std::vector<AnomalyRow> rows = anomaly_table(finding);
  if (rows.empty()) return "";
  std::size_t name_width = std::string_view("anomaly").size();
  std::size_t count_width = std::string_view("count").size();
  for (const AnomalyRow& row : rows) {
    name_width = std::max(name_width, anomaly_words(row).size());
    count_width = std::max(count_width, occurrence_words(row).size());
  }
  const auto line = [&](std::string_view name, std::string_view count, std::string_view levels) {
    return fmt::format("    {:<{}}  {:>{}}  {}\n", on_one_line(name), name_width, count, count_width,
                       on_one_line(levels));
  };
  std::string out = finding.verdict == Verdict::kValid ? "  anomalies that this level allows:\n"
                                                       : "  all anomalies in this history:\n";
  out += line("anomaly", "count", "rules out");
  for (const AnomalyRow& row : rows) {
    out += line(anomaly_words(row), occurrence_words(row), ruled_out_words(row));
    out += fmt::format("      example: {}\n", terminal_text(row.example, kExampleBytesMax));
  }
  return out;
}

std::string lost_writes_text(const Finding& finding) {
  const std::optional<LostWrites> counts = lost_writes(finding);
  if (!counts) return "";
  std::string out = fmt::format("  acknowledged writes that were lost: {}\n",
                                share_words(counts->lost, counts->acknowledged));
  for (const ReplicaLoss& replica : counts->replicas) {
    out += fmt::format("    {} lacks {}{}{}\n", on_one_line(replica.node),
                       share_words(replica.missing, replica.acknowledged), replica.missing > 0 ? ": " : "",
                       on_one_line(missing_words(replica)));
  }
  return out;
}

}  // namespace

std::string headline_text(const Headline& headline) {
  return headline.text.empty() ? "" : "\n" + printable(headline.text) + "\n\n";
}

std::string finding_text(const Finding& finding) {
  std::string out = fmt::format("{}: {}", finding.checker, to_text(finding.verdict));
  const bool is_list =
      finding.checker == maelstrom::kResultsFinding || finding.checker == maelstrom::kProtocolFinding;
  if (!finding.why.empty()) out += " - " + (is_list ? finding.why : on_one_line(finding.why));
  out += '\n';
  const std::vector<std::string> hints = detail_texts(finding.details, "hints");
  const bool is_outage = finding.checker == "availability" || finding.checker == "races" ||
                         finding.details.find("hints") != nullptr;
  for (std::size_t i = 0; i < finding.witnesses.size(); ++i)
    out += witness_text(finding.witnesses[i], /*told=*/i == 0, is_outage);
  for (const std::string& event : detail_texts(finding.details, "events"))
    out += fmt::format("  event: {}\n", on_one_line(event));
  for (const std::string& hint : hints) out += fmt::format("  hint: {}\n", on_one_line(hint));
  return printable(out + anomalies_text(finding) + lost_writes_text(finding));
}

std::string differences_text(const std::vector<Finding>& findings) {
  std::string out;
  for (const Finding& finding : findings) {
    if (finding.checker != "footprints" || finding.details.find("differences") == nullptr) continue;
    for (const std::string& line : detail_texts(finding.details, "differences"))
      out += fmt::format("differs: {}\n", printable(line));
    out += "  To make this a rule, add to `commands`:\n";
    for (const std::string& line : detail_texts(finding.details, "rules"))
      out += fmt::format("    {}\n", printable(line));
    if (finding.details.find("ignore") != nullptr)
      out += fmt::format("  To ignore it:\n    {}\n", printable(detail_text(finding.details, "ignore")));
  }
  return out;
}

std::string unchecked_text(const std::vector<Unchecked>& unchecked) {
  std::string out;
  for (const Unchecked& entry : unchecked)
    out += fmt::format("not checked: {}\n", terminal_text(entry.text, 2000));
  return out;
}

}  // namespace ordeal::report
