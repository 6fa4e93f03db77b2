// The table of rounds in a report, and the logs that its rows link to.

#include "common/user_text.h"
#include "controller/report/known_text.h"
#include "controller/report/node_names.h"
#include "controller/report/round_table.h"
#include "controller/report/sections.h"
#include "os/percent.h"

#include <fmt/format.h>

namespace ordeal::report {
namespace {

/// Those of the nodes, without those of agents and clients.
Html whole_log_links(const ReportInput& input) {
  constexpr std::string_view kFolder = "nodes/";
  Html links;
  for (const std::string& file : input.files) {
    if (!file.starts_with(kFolder)) continue;
    const std::string name = file.substr(kFolder.size());
    if (name.starts_with("node-") || parse_node_name(name.substr(0, name.find('/'))) != kNoNode)
      links += markup(R"(<li><a href="./{}">{}</a></li>)", os::percent_encode(file, os::Slash::kKeep), name);
  }
  if (links.empty()) return {};
  return markup(
      R"(<div id="whole-logs" class="round-logs"><h3>Whole logs</h3><ul class="files">{}</ul></div>)", links);
}

Html round_logs_html(const RoundResult& round, const ReportInput& input) {
  const auto logs = input.round_logs.find(round.number);
  if (logs == input.round_logs.end()) return {};
  Html html = markup(
      R"(<div id="round-{0}" class="round-logs"><h3>Logs of round {0}: {1}</h3>)"
      R"(<p>Lines have their numbers. Repeated lines and the middle of a long excerpt are left out. <a href="#rounds">Close</a></p>)",
      round.number, round.fault);
  for (const auto& [node, text] : logs->second)
    html += markup(R"(<details open><summary>{}</summary><pre class="tall" tabindex="0">{}</pre></details>)",
                   with_node_names(node_name(node), input.info.node_names), text);
  return html + markup("</div>");
}

Cells round_row(const RoundResult& round, const Html& logs_link) {
  constexpr std::array kTags = {"valid", "unknown", "invalid"};  // By RoundOutcome.
  const RoundCells texts = round_cells(round);
  Cells cells(texts.begin(), texts.end());
  const bool is_accepted = has_only_known(round);
  cells.back() = markup(R"(<span class="tag {}">{}</span> <small>{}</small>)",
                        is_accepted ? "unknown" : kTags.at(static_cast<std::size_t>(round.outcome)),
                        cells.back(), is_accepted ? known_reasons(round) : round.why);
  cells.emplace_back(
      markup(R"(<a href="#timeline" data-from="{0:.3f}" data-to="{1:.3f}">at {0:.1f} s</a> {2})",
             round.began.seconds(), round.ended.seconds(), logs_link));
  return cells;
}

/// Its operations and logs are in the report of its copy.
Cells other_copy_row(const RoundResult& round) {
  Cells cells = round_row(round, {});
  cells.back() = markup(R"(<a href="./copies/{0}/report.html#rounds">copy {0}</a>)", round.copy);
  return cells;
}

Html copies_html(const VerdictRecord& verdict) {
  if (verdict.copies.empty()) return {};
  Html html = markup(
      R"(<p data-testid="copies">{} copies of the application shared the rounds. Round 2.3 is the third of copy 2. )"
      "The other sections show copy {}.</p>",
      verdict.copies.size() + 1, verdict.copy);
  for (const CopyResult& copy : verdict.copies) {
    if (!copy.headline.empty()) html += markup("<p>Copy {}: {}</p>", copy.number, copy.headline);
  }
  return html;
}

Html failed_rounds_html(const ReportFacts& facts) {
  Html html;
  for (const RoundResult& round : first_failures(all_rounds(facts.verdict))) {
    const std::string command = replay_command(facts.input.info, round);
    if (command.empty()) continue;
    html += markup(
        R"(<p class="repeat"><span>Repeat round {} alone</span><code data-testid="only">{}</code></p>)",
        round_label(round), command);
    for (const std::string& entry : facts.input.info.system_folder.empty()
                                        ? std::vector<std::string>()
                                        : known_entries(facts.verdict, round))
      html +=
          markup(R"(<p class="repeat"><span>or accept it under <code>known</code></span><code>{}</code></p>)",
                 entry);
  }
  if (html.empty()) return {};
  return markup("<details><summary>Repeat or accept a failed round</summary>{}</details>", html);
}

}  // namespace

SectionContent rounds_so_far_section(const ReportFacts& facts) {
  const std::vector<RoundResult>& rounds = facts.verdict.rounds;
  std::vector<Cells> rows;
  for (auto round = rounds.rbegin(); round != rounds.rend(); ++round) {
    const bool is_open = round == rounds.rbegin() && !round->recovered_in;
    const std::string unsettled = unsettled_words(*round);
    rows.push_back({std::to_string(round->number), round_cell(*round, "fault"), round_cell(*round, "served"),
                    is_open ? "not yet" : round_cell(*round, "recovered in"), unsettled,
                    round_cell(*round, "exits")});
  }
  if (rows.empty()) return {};
  return {plural(rounds.size(), "round") + " so far",
          markup(R"(<div class="tall">{}</div>)",
                 cards_table("The latest comes first. The data is checked after the last round.",
                             {"round", "fault", "served", "recovered in", "data", "exits"}, rows, "round"))};
}

SectionContent rounds_section(const ReportFacts& facts) {
  const std::vector<RoundResult> rounds = all_rounds(facts.verdict);
  if (rounds.empty()) return {};
  const Html whole = whole_log_links(facts.input);
  const Html whole_link = whole.empty() ? Html() : markup(R"(<a href="#whole-logs">whole logs</a>)");
  std::vector<Cells> rows;
  Html logs;
  for (const RoundResult& round : worst_first(rounds)) {
    if (round.copy != facts.verdict.copy) {
      rows.push_back(other_copy_row(round));
      continue;
    }
    const Html own = round_logs_html(round, facts.input);
    rows.push_back(
        round_row(round, own.empty() ? whole_link : markup(R"(<a href="#round-{}">logs</a>)", round.number)));
    logs += own;
  }
  Cells heads(kRoundColumns.begin(), kRoundColumns.end());
  heads.emplace_back("see");
  const Html table = cards_table(
      "The worst come first. Served is the share of requests during the fault. Recovery counts from the "
      "heal.",
      heads, rows, "round");
  return {round_counts_words(rounds),
          markup(R"(<div class="tall">{}</div>{}{}{}{})", table, copies_html(facts.verdict),
                 failed_rounds_html(facts), logs, whole)};
}

}  // namespace ordeal::report
