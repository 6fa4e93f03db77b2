#include "tools/serve/pages.h"

#include "common/text_parts.h"
#include "controller/report/encode.h"
#include "controller/report/known_text.h"
#include "controller/report/page.h"
#include "controller/store/copy_totals.h"
#include "controller/store/live.h"
#include "controller/timeline/wording.h"
#include "os/percent.h"
#include "tools/compare/page.h"
#include "tools/serve/run_views.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <map>

namespace ordeal::report {
namespace {

constexpr int kListRefreshSeconds = 3;
constexpr int kRunRefreshSeconds = 1;

/// `refresh_seconds` is as in Page.
std::string page(const std::string& title, int refresh_seconds, Html body) {
  return render_page({.title = title,
                      .heading = title,
                      .summary = std::move(body),
                      .extra_styles = {&assets::serve_css},
                      .has_server = true,
                      .refresh_seconds = refresh_seconds});
}

Html tag(std::string_view outcome) {
  return markup(R"(<span class="tag {0}">{0}</span>)", outcome);
}

std::string run_url(const RunEntry& entry) {
  return "/runs/" + os::percent_encode(entry.id, os::Slash::kKeep) + "/";
}

std::string started_words(const RunEntry& entry) {
  if (entry.info) return to_iso_text(entry.info->started);
  return entry.id.substr(entry.id.find('/') + 1);
}

std::string where_it_ran(const RunInfo& info) {
  if (info.environment.empty()) return {};
  return info.is_simulated() ? "simulator" : fmt::format("real ({})", info.environment);
}

Html row(const RunEntry& entry, bool is_chosen) {
  const std::string name = entry.info ? entry.info->name : entry.id.substr(0, entry.id.find('/'));
  const std::optional<VerdictRecord>& verdict = entry.verdict;
  const Html kind = verdict && !verdict->headline.kind.empty()
                        ? markup(" <small>{}</small>", verdict->headline.kind)
                        : Html();
  const Html choice = markup(R"(<input type="checkbox" name="run" value="{0}" aria-label="Compare {0}"{1}>)",
                             entry.id, is_chosen ? " checked" : "");
  Html html = table_cell("Compare", verdict ? choice : Html());
  html += table_cell("Verdict", tag(outcome_word(entry)) + kind);
  html +=
      table_cell("Name", markup(R"(<a href="{}">{}</a>)", run_url(entry), name.empty() ? "(no name)" : name));
  html += table_cell("Started", started_words(entry));
  html += table_cell("Environment", entry.info ? where_it_ran(*entry.info) : "");
  html += table_cell("Protocol", entry.info ? entry.info->protocol : "");
  html += table_cell("Seed", entry.info ? fmt::format("{}", entry.info->seed) : "");
  html += table_cell("Duration", verdict ? length_words(verdict->length) : "");
  html += table_cell("Operations", verdict ? count_words(all_operations(*verdict).invoked) : "");
  html += table_cell(
      "Faults",
      verdict ? fmt::format("{} of {}", all_faults(*verdict).took_effect(), all_faults(*verdict).asked) : "");
  // By its id, a row keeps its tick when new runs come above it.
  return markup(R"(<tr data-testid="run" id="run-{}">{}</tr>)",
                os::percent_encode(entry.id, os::Slash::kKeep), html);
}

/// A column's head: a link that sorts by it, or turns the order round.
Html head(const RunQuery& query, RunOrder order, std::string_view name) {
  RunQuery next = query;
  const bool current = query.order == order;
  next.order = order;
  next.descending = current ? !query.descending : order != RunOrder::kName;
  next.page = 1;
  const Html sorted =
      current ? markup(R"( aria-sort="{}")", query.descending ? "descending" : "ascending") : Html();
  const std::string_view arrow = !current ? "" : query.descending ? " ↓" : " ↑";
  return markup(R"(<th scope="col"{}><a href="/?{}">{}{}</a></th>)", sorted, print_run_query(next), name,
                arrow);
}

Html list_controls(const RunQuery& query) {
  Html hidden;
  if (query.order != RunOrder::kTime)
    hidden += markup(R"(<input type="hidden" name="sort" value="{}">)", to_text(query.order));
  if (!query.descending) hidden += markup(R"(<input type="hidden" name="order" value="asc">)");
  return markup(
      R"(<div class="search" role="search"><label for="q">Search</label><input id="q" type="search" name="q" value="{}" )"
      R"(placeholder="name, verdict, violation, date, seed=42">{}<button type="submit">Search</button>)"
      R"(<button type="submit" id="compare" formaction="{}">Compare the ticked runs</button></div>)",
      query.text, hidden, kComparePath);
}

Html page_links(const RunQuery& query, std::size_t pages) {
  if (pages <= 1) return {};
  const auto link = [&](std::size_t number, std::string_view name) {
    RunQuery other = query;
    other.page = number;
    return markup(R"(<a href="/?{}">{}</a> )", print_run_query(other), name);
  };
  Html html;
  if (query.page > 1) html += link(query.page - 1, "← newer page");
  html += markup("page {} of {} ", query.page, pages);
  if (query.page < pages) html += link(query.page + 1, "next page →");
  return markup(R"(<nav aria-label="Pages">{}</nav>)", html);
}

/// A long list starts closed, so that the runs stay on the first screen.
Html results_html(const std::vector<ResultPage>& results) {
  constexpr std::size_t kOpenMax = 8;
  if (results.empty()) return {};
  Html items;
  for (const ResultPage& result : results) {
    const auto written = std::chrono::file_clock::to_sys(result.written).time_since_epoch();
    items += markup(R"(<li>{}: <a href="/runs/{}">{}</a> <small>{}</small></li>)", result.kind,
                    os::percent_encode(result.path, os::Slash::kKeep), result.name,
                    to_iso_text(WallTime(std::chrono::nanoseconds(written).count())));
  }
  return markup(
      R"(<section id="results"><details{}><summary>Experiments, searches and tours ({})</summary><ul>{}</ul></details></section>)",
      results.size() <= kOpenMax ? " open" : "", results.size(), items);
}

Html live_html(const LiveRecord& record) {
  const RunProgress& live = record.progress;
  Html says = markup(R"(<p class="says">Running: {}{}. {}</p>)", to_text(live.phase),
                     live.left ? fmt::format(", {} left", time_left_words(*live.left)) : "",
                     live.faults_in_force.empty()
                         ? "No fault is active."
                         : fmt::format("Active: {}.", fmt::join(live.faults_in_force, "; ")));
  if (!record.violation.empty())
    says += markup(R"(<p class="bad" data-testid="violation">Violation at {}</p>)", record.violation);
  const Html counts =
      definition_html("Elapsed", length_words(live.elapsed)) +
      definition_html("Operations", count_words(live.invoked)) + definition_html("ok", count_words(live.ok)) +
      definition_html("fail", failure_words(live.fail, live.mismatch)) +
      definition_html("info", count_words(live.info)) + definition_html("open", count_words(live.open)) +
      definition_html("Leader", live.leader == kNoNode
                                    ? ""
                                    : fmt::format("{}, term {}", node_name(live.leader), live.term)) +
      definition_html("Faults", fmt::format("{} requested, {} took effect, {} healed", live.faults_asked,
                                            live.faults_verified, live.faults_healed));
  return verdict_banner("unknown", "…", "Running",
                        says + markup(R"(<p class="why">This page updates itself.</p>)"),
                        markup(R"(<dl class="system" data-testid="live">{}</dl>)", counts));
}

bool has_file(const std::vector<RunFile>& files, std::string_view name) {
  return std::ranges::any_of(files, [&](const RunFile& file) { return file.path == name && file.bytes > 0; });
}

/// A run says nothing of itself before its nodes are up, and after they have stopped.
Html progress_html(const std::vector<RunFile>& files, const std::optional<LiveRecord>& live) {
  if (live) return live_html(*live);
  const bool has_begun = has_file(files, file_names::kHistory);
  return verdict_banner("unknown", "…", has_begun ? "Checking" : "Starting",
                        markup(R"(<p class="says">{}</p><p class="why">This page updates itself.</p>)",
                               has_begun ? "Ordeal is checking the history." : "The nodes are starting."));
}

Html verdict_html(const VerdictRecord& verdict) {
  Html reasons;
  for (const VacuousReason& reason : verdict.vacuous) reasons += markup("<li>{}</li>", reason.text);
  for (const Finding& finding : verdict.findings) {
    reasons += markup("<li>{} {}: {}</li>", tag(to_text(finding.verdict)), finding.checker, finding.why);
  }
  const OutcomeCounts ops = all_operations(verdict);
  const FaultCounts faults = all_faults(verdict);
  const Html headline =
      verdict.headline.text.empty()
          ? Html()
          : markup(R"(<p class="says" data-testid="headline">{}</p>)", verdict.headline.text);
  const std::string known = known_words(verdict);
  const Html figures =
      definition_html("Duration", length_words(verdict.length)) +
      definition_html("Operations", count_words(ops.invoked)) + definition_html("ok", count_words(ops.ok)) +
      definition_html("fail", count_words(ops.fail)) +
      definition_html("info", count_words(ops.info + ops.open)) +
      definition_html("Faults", fmt::format("{} requested, {} took effect, {} healed", faults.asked,
                                            faults.took_effect(), faults.healed)) +
      definition_html("Exit code", fmt::format("{}", verdict.exit_code));
  return markup(R"({}{}<dl class="identity">{}</dl><ul>{}</ul>)", headline,
                known.empty() ? Html() : markup(R"(<p class="notice">{}</p>)", known), figures, reasons);
}

Html info_html(const RunInfo& info) {
  const std::string repeat = command_words(info.repeat);
  return markup(R"(<dl class="identity">{}</dl>)",
                definition_html("Plan", info.name) + definition_html("Seed", fmt::format("{}", info.seed)) +
                    definition_html("Protocol", info.protocol) +
                    definition_html("Nodes", fmt::format("{}", info.nodes)) +
                    definition_html("Environment", where_it_ran(info)) +
                    definition_html("Started", to_iso_text(info.started)) +
                    definition_html("Ended", info.ended ? to_iso_text(*info.ended) : "")) +
         (repeat.empty()
              ? Html()
              : markup(R"(<p class="repeat"><span>Run it again</span><code>{}</code></p>)", repeat));
}

Html files_html(const RunEntry& entry, const std::vector<RunFile>& files) {
  Html rows;
  for (const RunFile& file : files) {
    rows += markup(R"(<tr><td><a href="{}{}">{}</a></td><td class="number">{}</td></tr>)", run_url(entry),
                   os::percent_encode(file.path, os::Slash::kKeep), file.path, bytes_words(file.bytes));
  }
  return markup(
      R"(<section aria-labelledby="files-h"><h2 id="files-h">Files</h2><table><thead><tr><th scope="col">File</th>)"
      R"(<th scope="col">Size</th></tr></thead><tbody>{}</tbody></table></section>)",
      rows);
}

Html runs_table(const RunQuery& query, const Html& rows) {
  return markup(
      R"(<table class="cards"><thead><tr><th scope="col">Compare</th>{}{}{}<th scope="col">Environment</th>)"
      R"(<th scope="col">Protocol</th><th scope="col">Seed</th>{}{}<th scope="col">Faults</th></tr></thead>)"
      "<tbody>{}</tbody></table>",
      head(query, RunOrder::kVerdict, "Verdict"), head(query, RunOrder::kName, "Name"),
      head(query, RunOrder::kTime, "Started"), head(query, RunOrder::kDuration, "Duration"),
      head(query, RunOrder::kOperations, "Operations"), rows);
}

/// The other pages that show the run.
Html run_links(const RunEntry& entry, const std::vector<RunFile>& files,
               const std::optional<RunEntry>& previous) {
  Html actions;
  for (const auto& [file, words] : {std::pair{file_names::kReport, "Open the report"},
                                    {kPlayerFile, "Watch step by step"},
                                    {compare::kComparisonFile, "Open the tour's comparison"}}) {
    if (has_file(files, file))
      actions += markup(R"(<a class="action" href="{}{}">{}</a> )", run_url(entry), file, words);
  }
  Html html = actions.empty() ? Html() : markup("<p>{}</p>", actions);
  if (previous)
    html += markup(
        R"(<p><a data-testid="previous" href="{}?{}">Compare with the previous run</a> of {}, which was {}.</p>)",
        kComparePath, print_run_query({.chosen = {previous->id, entry.id}}), started_words(*previous),
        tag(outcome_word(*previous)));
  return html;
}

std::string label_value(std::string_view text) {
  return replace_all(replace_all(replace_all(printable(text), "\\", "\\\\"), "\"", "\\\""), "\n", "\\n");
}

std::string metric(std::string_view name, std::string_view help) {
  return fmt::format("# HELP {0} {1}\n# TYPE {0} gauge\n", name, help);
}

std::string last_run_metrics(const RunEntry& entry) {
  const VerdictRecord& verdict = *entry.verdict;
  const OutcomeCounts ops = all_operations(verdict);
  const FaultCounts faults = all_faults(verdict);
  std::string out = metric("ordeal_last_run_info", "The newest finished run.");
  out += fmt::format("ordeal_last_run_info{{run=\"{}\",verdict=\"{}\"}} 1\n", label_value(entry.id),
                     to_text(verdict.verdict));
  out += metric("ordeal_last_run_operations", "Client operations of the newest finished run.");
  for (const auto& [outcome, count] :
       {std::pair{"ok", ops.ok}, {"fail", ops.fail}, {"info", ops.info}, {"open", ops.open}}) {
    out += fmt::format("ordeal_last_run_operations{{outcome=\"{}\"}} {}\n", outcome, count);
  }
  out += metric("ordeal_last_run_faults", "Faults of the newest finished run.");
  for (const auto& [state, count] :
       {std::pair{"asked", faults.asked}, {"verified", faults.verified}, {"healed", faults.healed}}) {
    out += fmt::format("ordeal_last_run_faults{{state=\"{}\"}} {}\n", state, count);
  }
  out += metric("ordeal_last_run_duration_seconds", "Length of the newest finished run's history.");
  out += fmt::format("ordeal_last_run_duration_seconds {:.3f}\n", verdict.length.seconds());
  if (!entry.info) return out;
  out +=
      metric("ordeal_last_run_started_timestamp_seconds", "When the newest finished run started, Unix time.");
  return out + fmt::format("ordeal_last_run_started_timestamp_seconds {}\n",
                           entry.info->started.ns() / 1'000'000'000);
}

}  // namespace

std::string list_page(const std::vector<RunEntry>& runs, std::size_t total, const RunQuery& query,
                      const std::vector<ResultPage>& results) {
  const std::size_t pages = std::max<std::size_t>(1, (runs.size() + kRunsPerPage - 1) / kRunsPerPage);
  RunQuery shown = query;
  shown.page = std::min(query.page, pages);
  const std::size_t from = (shown.page - 1) * kRunsPerPage;
  Html rows;
  for (std::size_t i = from; i < std::min(runs.size(), from + kRunsPerPage); ++i)
    rows += row(runs[i], query.has_chosen(runs[i]));

  const std::string count = query.text.empty() ? count_words(total, "run", "runs")
                                               : fmt::format("{} of {}", count_words(runs.size()),
                                                             count_words(total, "run", "runs"));
  Html list = runs_table(shown, rows) + page_links(shown, pages);
  if (rows.empty())
    list = total == 0
               ? markup(
                     "<p>The store has no runs. Start a test with <code>ordeal run</code> or <code>ordeal "
                     "sim</code>.</p>")
               : markup("<p>No run has all these words.</p>");
  // One form, so that the ticked runs stay ticked through a search.
  return page(
      "Runs", kListRefreshSeconds,
      markup(
          R"({}<section id="runs"><form method="get" action="/">{}<p data-testid="count">{}</p>{}</form></section>)",
          results_html(results), list_controls(shown), count, list));
}

std::string run_page(const RunEntry& entry, const std::vector<RunFile>& files,
                     const std::optional<LiveRecord>& live, const std::optional<RunEntry>& previous) {
  const bool is_running = entry.state == RunState::kRunning;
  Html body = markup(R"(<p class="outcome">{}</p>)", tag(outcome_word(entry)));
  if (entry.state == RunState::kInterrupted)
    body += markup(
        "<p>This run has no verdict, because Ordeal was stopped before it checked the history. To check the "
        "recorded part, run <code>ordeal check history.jsonl</code>.</p>");
  // A run that is starting has not written its files yet.
  if (!entry.problem.empty() && !is_running) body += markup(R"(<p class="bad">{}</p>)", entry.problem);
  body += run_links(entry, files, previous);
  if (entry.verdict) body += verdict_html(*entry.verdict);
  if (entry.info) body += info_html(*entry.info);
  // The report is the last thing that a run writes.
  return page(entry.id, entry.verdict && has_file(files, file_names::kReport) ? 0 : kRunRefreshSeconds,
              markup(R"({}<section id="run">{}</section>{})",
                     is_running ? progress_html(files, live) : Html(), body, files_html(entry, files)));
}

Html running_html(const RunEntry& entry, const std::vector<RunFile>& files,
                  const std::optional<LiveRecord>& live) {
  return markup("{}<details><summary>Files and details</summary>{}{}</details>", progress_html(files, live),
                entry.info ? info_html(*entry.info) : Html(), files_html(entry, files));
}

std::string error_page(int status, std::string_view message) {
  return page(std::to_string(status), 0,
              markup(R"(<section><p>{}</p><p><a href="/">All runs</a></p></section>)", message));
}

std::string metrics_text(const std::vector<RunEntry>& runs) {
  std::map<std::string_view, std::uint64_t> counts;
  for (const std::string_view word : {"valid", "invalid", "unknown", "vacuous", "running", "interrupted"})
    counts[word] = 0;
  for (const RunEntry& run : runs) ++counts[outcome_word(run)];
  std::string out =
      metric("ordeal_store_runs", "Runs in the store by verdict; running and interrupted ones have none.");
  for (const auto& [word, count] : counts)
    out += fmt::format("ordeal_store_runs{{verdict=\"{}\"}} {}\n", word, count);
  const auto last =
      std::find_if(runs.begin(), runs.end(), [](const RunEntry& run) { return run.verdict.has_value(); });
  return last == runs.end() ? out : out + last_run_metrics(*last);
}

}  // namespace ordeal::report
