// What a report shows of each finding of the workload `races`: the calls of the two requests side by side,
// and the rows that they left beside those that they leave in turn.

#include "checkers/detail_members.h"
#include "controller/report/round_table.h"
#include "controller/report/sections.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/races/race_play.h"
#include "controller/timeline/anomaly_kinds.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

namespace ordeal::report {
namespace {

/// A longer row of reads is folded, apart from its last ones, which often are the check that the race
/// defeats.
constexpr std::size_t kReadsShownMax = 3;

Html calls_html(std::span<const DatabaseCall> calls) {
  const auto line = [](const DatabaseCall& call) {
    return markup(R"(<p class="call{}"><code>{}</code></p>)", call.may_write ? " writes" : "", call.text);
  };
  Html html;
  while (!calls.empty()) {
    const auto reads =
        static_cast<std::size_t>(std::ranges::find(calls, true, &DatabaseCall::may_write) - calls.begin());
    const std::size_t folded = reads > kReadsShownMax + 1 ? reads - kReadsShownMax : 0;
    if (folded > 0) html += markup("<details><summary>{} reads</summary>", folded);
    for (const DatabaseCall& call : calls.first(std::max<std::size_t>(folded, 1))) html += line(call);
    if (folded > 0) html += markup("</details>");
    calls = calls.subspan(std::max<std::size_t>(folded, 1));
  }
  return html;
}

Html reply_html(const RacePlay& play, std::size_t who) {
  const std::string error = who < play.errors.size() ? play.errors[who] : "";
  return markup("<p>{}</p>", error.empty() ? "It is acknowledged." : "It " + error);
}

Html race_table(const Cells& heads, const std::vector<Cells>& rows) {
  Html html;
  for (const Content& head : heads) html += markup(R"(<th scope="col">{}</th>)", head);
  for (const Cells& row : rows) {
    html += markup("</tr><tr>");
    for (const Content& cell : row) html += markup("<td>{}</td>", cell);
  }
  return markup(R"(<table class="race"><tr>{}</tr></table>)", html);
}

/// The calls before the held one are the first request's, and those after it the second's.
Html schedule_html(const RacePlay& play) {
  const auto chosen = std::ranges::find(play.calls, play.call);
  if (chosen == play.calls.end()) return {};
  const Html before = calls_html({play.calls.begin(), chosen});
  const Html after = calls_html({chosen + 1, play.calls.end()});
  const auto event = [&](const char* what) {
    return markup(R"(<div class="held"><strong>{}</strong>{}</div>)", what, calls_html({chosen, chosen + 1}));
  };
  if (play.timing == Timing::kLostReply)
    return race_table({"The request"},
                      {{before + event("The reply is lost:") + after + reply_html(play, 0)}});
  const Html waits = markup("<p>It has not ended yet.</p>");
  return race_table(
      {"The first request", "The second request"},
      {{before + event("Held:"), ""},
       {"", after + (play.second_waited ? waits : reply_html(play, 1))},
       {event("Released:") + reply_html(play, 0), play.second_waited ? reply_html(play, 1) : Html()}});
}

Html changes_html(const StoreChange& left, const StoreChange& right, const std::string& wrong) {
  std::vector<std::string> tables;
  if (!wrong.empty()) tables.push_back(wrong);
  for (const StoreChange* change : {&left, &right}) {
    for (const auto& table : *change) {
      if (std::ranges::count(tables, table.first) == 0) tables.push_back(table.first);
    }
  }
  std::vector<Cells> rows;
  for (const std::string& table : tables) {
    Cells& cells = rows.emplace_back();
    for (const StoreChange* change : {&left, &right}) {
      Html lines;
      for (const std::string& row :
           change->contains(table) ? change->at(table).rows : std::vector<std::string>())
        lines += markup(R"(<p class="call"><code>{}</code></p>)", row);
      cells.push_back(markup(R"(<div{}><strong>{}</strong>{}</div>)",
                             table == wrong && change == &left ? markup(R"( class="held")") : Html(), table,
                             lines.empty() ? markup("<p>No change.</p>") : lines));
    }
  }
  return race_table({"What it left", "What it should have left"}, rows);
}

Html race_html(const Value& finding, const RunInfo& info) {
  const Value::Map members = finding.as_map() != nullptr ? *finding.as_map() : Value::Map();
  const auto play = JsonFields::member<RacePlay>(members, "play");
  RoundResult round;
  round.name = detail_text(finding, "round");
  const std::string command = replay_command(info, round);
  return markup("<h3>{}</h3><p><strong>{}:</strong> {}. It showed in {}.</p>{}{}{}", round.name,
                symptom_of(detail_text(finding, "code")), detail_text(finding, "text"),
                count_words(detail_list(finding, "rounds").size(), "round", "rounds"), schedule_html(play),
                changes_html(play.reading.change, JsonFields::member<StoreChange>(members, "right"),
                             detail_text(finding, "table")),
                command.empty() ? Html() : markup("<p>To repeat it:</p><pre>{}</pre>", command));
}

}  // namespace

SectionContent races_section(const ReportFacts& facts) {
  Html html;
  for (const Finding& finding : facts.verdict.findings) {
    if (finding.checker != kRaces) continue;
    for (const Value& each : detail_list(finding.details, "races")) html += race_html(each, facts.input.info);
  }
  if (html.empty()) return {};
  return {
      "Races",
      markup("<p>Time runs downwards. <code>$MARK_A</code> and <code>$MARK_B</code> are the marks of the two "
             "requests. "
             "Ids and times are left out. If a difference is harmless, list its table or column under "
             "<code>ignore</code>.</p>{}",
             html)};
}

}  // namespace ordeal::report
