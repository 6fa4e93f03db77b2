// What a report shows of a system's `commands`: the rows of wrong writes, or the output of its test.

#include "checkers/simple/stall_times.h"
#include "controller/report/sections.h"
#include "controller/run/commands/footprints.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace ordeal::report {
namespace {

Html marked_rows_html(const Value& example, const std::string& place) {
  const std::int64_t count = counts_in(example.find("counts"))[place];
  Html html = markup("<strong>{}</strong>", place == kReadPlace ? count_words(count, "time", "times")
                                                                : count_words(count, "row", "rows"));
  if (const Value* rows = example.find("rows")) {
    for (const std::string& row : detail_texts(*rows, place)) html += markup("<p><code>{}</code></p>", row);
  }
  return html;
}

SectionContent footprints_content(std::span<const Value> examples) {
  if (examples.empty()) return {};
  Cells heads = {"location"};
  for (const Value& example : examples)
    heads.push_back(fmt::format("{}: {}", detail_text(example, "state"), detail_text(example, "mark")));
  std::vector<Cells> rows;
  for (const auto& [place, count] : counts_in(examples.front().find("counts"))) {
    Cells& cells = rows.emplace_back(1, place);
    for (const Value& example : examples) cells.push_back(marked_rows_html(example, place));
  }
  if (std::ranges::any_of(examples, [](const Value& each) { return !detail_text(each, "reply").empty(); })) {
    Cells& cells = rows.emplace_back(1, "the reply");
    for (const Value& example : examples)
      cells.push_back(markup("<code>{}</code>", detail_text(example, "reply")));
  }
  return {"Wrong writes beside a right one",
          cards_table(
              markup("The rows that hold each write's mark, or refer to such a row. If a table is only best "
                     "effort, list it under <code>ignore</code>."),
              heads, rows)};
}

Html differences_html(const Value& details) {
  Html items;
  for (const std::string& line : detail_texts(details, "differences")) items += markup("<li>{}</li>", line);
  if (items.empty()) return {};
  const std::string ignore = detail_text(details, "ignore");
  return markup(
      "<p>These writes differ from those of the baseline. Correct systems may do that too, so the verdict "
      "does not "
      "change.</p><ul>{}</ul><p>To make it a rule, add this to <code>commands</code>:</p><pre>{}</pre>"
      "{}",
      items, fmt::to_string(fmt::join(detail_texts(details, "rules"), "\n")),
      ignore.empty() ? Html() : markup("<p>To ignore it:</p><pre>{}</pre>", ignore));
}

SectionContent test_content(std::span<const Value> outputs) {
  Html html;
  for (const Value& run : outputs) {
    const std::string error = detail_text(run, "error");
    const bool is_overdue = run.find("overdue") != nullptr;
    html +=
        markup(R"(<details{}><summary>At {}: {}</summary><pre class="tall" tabindex="0">{}</pre></details>)",
               is_overdue ? " open" : "", moment_words(Duration(detail_number(run, "began"))),
               error.empty()                     ? "passed"
               : is_overdue                      ? "still failed after the time to recover"
               : run.find("in_fault") != nullptr ? "failed during a fault, which is allowed"
                                                 : "failed while no fault was active",
               detail_text(run, "output"));
  }
  return {html.empty() ? "" : "The output of test", html};
}

}  // namespace

SectionContent commands_section(const ReportFacts& facts) {
  for (const Finding& finding : facts.verdict.findings) {
    if (finding.checker != kFootprintsChecker) continue;
    auto [title, html] = footprints_content(detail_list(finding.details, "examples"));
    html += differences_html(finding.details);
    return {title.empty() && !html.empty() ? "Writes that differ" : title, html};
  }
  // From the history, because a run that is vacuous for its test has no finding about it.
  constexpr std::size_t kOutputsMax = 10;
  const HistoryTable& history = facts.input.history;
  Value::List outputs;
  for (const std::size_t position : nemesis_lines(history, kTestRun)) {
    Op line = history.op(position);
    const bool is_overdue = line.value.find("overdue") != nullptr;
    if (line.value.find("output") == nullptr || (!is_overdue && outputs.size() >= kOutputsMax)) continue;
    set_detail(line.value, "error", line.error);
    outputs.insert(is_overdue ? outputs.begin() : outputs.end(), std::move(line.value));
  }
  return test_content(outputs);
}

}  // namespace ordeal::report
