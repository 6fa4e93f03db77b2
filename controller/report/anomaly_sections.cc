#include "controller/report/anomaly_sections.h"

#include "controller/report/anomaly_words.h"
#include "controller/report/encode.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::report {
namespace {

Html example_html(const AnomalyRow& row) {
  Html items;
  for (const WitnessStep& step : row.transactions) items += markup("<li>{}</li>", step.text);
  return markup("<div>{}<details><summary>Transactions</summary><ul>{}</ul></details></div>", row.example,
                items);
}

Html anomaly_table_html(const Finding& finding) {
  std::vector<Cells> rows;
  for (const AnomalyRow& row : anomaly_table(finding)) {
    const bool forbidden = std::ranges::find(row.rules_out, finding.checker) != row.rules_out.end();
    const std::string name = anomaly_words(row);
    rows.push_back({forbidden ? markup(R"(<span class="bad">{}</span>)", name) : Content(name),
                    occurrence_words(row), ruled_out_words(row), example_html(row)});
  }
  if (rows.empty()) return {};
  return cards_table(fmt::format("Anomalies that the {} check found{}", finding.checker,
                                 finding.verdict == Verdict::kValid ? ". It allows all of them" : ""),
                     {"Anomaly", "Count", "Rules out", "Example"}, rows, "anomaly");
}

Html replica_table_html(const LostWrites& counts) {
  std::vector<Cells> rows;
  rows.reserve(counts.replicas.size());
  for (const ReplicaLoss& replica : counts.replicas)
    rows.push_back(
        {replica.node, share_words(replica.missing, replica.acknowledged), missing_words(replica)});
  if (rows.empty()) return {};
  return cards_table("Acknowledged writes that each node's last reads lacked", {"Node", "Missing", "Writes"},
                     rows, "replica-loss");
}

}  // namespace

SectionContent anomalies_section(const ReportFacts& facts) {
  Html html;
  for (const Finding& finding : facts.input.findings) html += anomaly_table_html(finding);
  if (html.empty()) return {};
  return {
      "Anomalies",
      markup(
          R"(<p class="lead">A count is the number of transactions that show the anomaly, and a transaction )"
          "can count in several rows. For G0, G1c, G-nonadjacent and G2-item, it is the number of separate "
          "groups of cycles.</p>{}",
          html)};
}

SectionContent lost_writes_section(const ReportFacts& facts) {
  for (const Finding& finding : facts.input.findings) {
    const std::optional<LostWrites> counts = lost_writes(finding);
    if (!counts) continue;
    return {"Lost writes",
            markup(R"(<p data-testid="lost-writes">Acknowledged writes that were lost: {}.</p>{})",
                   share_words(counts->lost, counts->acknowledged), replica_table_html(*counts))};
  }
  return {};
}

}  // namespace ordeal::report
