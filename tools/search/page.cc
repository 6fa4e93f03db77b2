#include "tools/search/page.h"

#include "common/shell_word.h"
#include "common/user_text.h"
#include "controller/report/encode.h"
#include "controller/report/page.h"
#include "controller/svg/svg.h"
#include "tools/search/summary.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>
#include <ranges>

namespace ordeal::search {
namespace {

namespace fs = std::filesystem;
using report::escape_html;
using report::Html;
using report::markup;
using report::SectionContent;

std::string run_links(const Folder& folder, const Record& record) {
  std::vector<std::string> links;
  for (const auto& [file, words] : {std::pair("report.html", "report"), {"nodes", "logs"}}) {
    if (std::error_code ignored;
        !record.run.empty() && fs::exists(folder.path() / record.run / file, ignored))
      links.push_back(fmt::format(R"(<a href="./{}/{}">{}</a>)", escape_html(record.run), file, words));
  }
  return links.empty() ? "" : fmt::format("{}", fmt::join(links, ", "));
}

/// What the logs and the file calls of its example show.
Html clues_html(const Planner& planner, const Route& route) {
  const Failure& example = route.shrunk.example;
  Html html;
  std::string lines;
  for (const auto& [node, text] : route.telling_lines(planner.experience()))
    lines += fmt::format("{}: {}\n", example.record->name_of(node), text);
  if (!lines.empty()) html += markup("<p>Log lines that no passing run has:</p><pre>{}</pre>", lines);
  const std::vector<Played> earlier = example.earlier();
  if (!route.cause.aim || earlier.empty()) return html;
  for (const Injected& fault : earlier.back().faults) {
    const FaultEvent& event = example.record->trial_of(earlier.back()).events[fault.event];
    if (fault.before.empty() || !event.trigger) continue;
    html += markup("<p>The node's last file calls:</p><pre>{}\n{} (held)</pre>",
                   fmt::to_string(fmt::join(fault.before, "\n")), event.trigger->point.name());
  }
  return html;
}

Html example_html(const Folder& folder, const Failure& example) {
  const std::string links = run_links(folder, *example.record);
  if (links.empty()) return markup("<p>Its run was not kept.</p>");
  std::set<std::string> others;
  for (const Symptom& symptom : example.record->symptoms) {
    if (symptom.kind != Symptom::Kind::kStop && symptom.name != example.symptom->name)
      others.insert(symptom.name);
  }
  return markup("<p>One such run: {}.{}</p>", Html::trusted(links),
                others.empty() ? ""
                               : fmt::format(" Its report may begin with another symptom of that run: {}.",
                                             fmt::join(others, ", ")));
}

Html route_html(const Planner& planner, const Folder& folder, const Route& route,
                const std::string& command) {
  Html steps;
  for (const std::string& step : steps_of(route.cause)) steps += markup("<li>{}</li>", step);
  Html html = markup(
      R"(<p class="says">{}</p>{}<p>{}</p><p>Status: {}. The search met it {} in the workload {}, as: {}.{}</p>)"
      "<p>To repeat it, run this in the folder of this page:</p><pre>{}</pre>",
      route.title(), steps.empty() ? steps : markup("<ol>{}</ol>", steps), route.shrunk.example.symptom->says,
      route.repeat_text(), plural(route.failures, "time"), route.cause.workload,
      fmt::to_string(fmt::join(route.symptoms | std::views::keys, "; ")),
      route.known ? " system.yaml lists it as known." : "", command);
  html += clues_html(planner, route) + example_html(folder, route.shrunk.example);
  if (route.known) return html;
  Html entries;
  for (const std::string& entry : route.known_entries()) entries += markup("<br><code>{}</code>", entry);
  return html + markup(R"(<p class="caption">To accept it, add to <code>known</code> in system.yaml:{}</p>)",
                       entries);
}

Html problem_html(const Planner& planner, const Folder& folder, const Problem& problem,
                  const std::string& flags) {
  Html html;
  Html others;
  for (std::size_t i = 0; i < problem.routes.size(); ++i) {
    // The folder may be copied anywhere.
    const fs::path plan = folder.plan_of(problem, i).lexically_relative(folder.path());
    (i == 0 ? html : others) += route_html(planner, folder, problem.routes[i], replay_command(plan, flags));
  }
  if (!others.empty())
    html += markup(
        "<details><summary>{} with the same cause, as far as the search can tell</summary>{}</details>",
        plural(problem.routes.size() - 1, "further plan"), others);
  if (problem.former_numbers.empty()) return html;
  return html + markup(R"(<p class="caption">It includes what was first listed as problem {}.</p>)",
                       fmt::to_string(fmt::join(problem.former_numbers, ", ")));
}

Html tag_html(std::string_view colour, std::string_view word, const std::string& note) {
  return markup(R"(<span class="tag {}">{}</span> <small>{}</small>)", colour, word, note);
}

SectionContent confirmed_section(const Planner& planner) {
  std::vector<report::Cells> rows;
  for (const Problem& problem : planner.problems() | std::views::filter(&Problem::is_confirmed)) {
    const Route& route = problem.main();
    rows.push_back(
        {markup(R"(<a href="#problem-{0}">Problem {0}</a>)", problem.number), route.title(),
         tag_html(route.known ? "unknown" : "invalid", route.known ? "known" : "new", route.repeat_text())});
  }
  if (rows.empty()) return {};
  return {plural(rows.size(), "confirmed problem"),
          report::cards_table("", {"Problem", "What happens", "Status"}, rows, "problem")};
}

SectionContent unconfirmed_section(const Heading& heading, const Planner& planner, const Folder& folder) {
  Html html;
  std::size_t count = 0;
  for (const Problem& problem : planner.problems()) {
    if (problem.is_confirmed()) continue;
    ++count;
    html += markup(
        R"(<section id="problem-{0}"><details><summary>Problem {0}{1}: {2}</summary>{3}</details></section>)",
        problem.number, problem.main().known ? " (known)" : "", problem.main().title(),
        problem_html(planner, folder, problem, heading.flags));
  }
  if (count == 0) return {};
  return {"Not confirmed",
          markup("<p>Each is a real failure of a run, but its cause is not certain yet.</p>"
                 "<details{}><summary>{}</summary>{}</details>",
                 count == planner.problems().size() ? " open" : "", plural(count, "failure"), html)};
}

SectionContent rechecks_section(const Planner& planner) {
  constexpr std::array<std::string_view, 3> kColours = {"valid", "unknown", "invalid"};
  std::vector<report::Cells> rows;
  for (const Recheck& recheck : planner.rechecks()) {
    rows.push_back({std::to_string(recheck.number()), recheck.plan->origin->title,
                    tag_html(kColours.at(static_cast<std::size_t>(recheck.result)), to_text(recheck.result),
                             recheck.why)});
  }
  if (rows.empty()) return {};
  return {"Problems of the earlier search",
          report::cards_table("", {"Problem", "What happened", "Now"}, rows, "recheck")};
}

/// As the verdict of a report, with the first problem that is not known as its headline.
Html search_verdict_html(const Planner& planner) {
  const Summary summary = summarise(planner);
  const std::vector<Problem>& problems = planner.problems();
  const auto first = std::ranges::find_if(problems, [](const Problem& each) { return !each.main().known; });
  const std::string conclusion = summary.conclusion();
  const auto sure = static_cast<std::uint64_t>(std::ranges::count_if(
      problems, [](const Problem& each) { return each.is_confirmed() && !each.main().known; }));
  if (first != problems.end())
    return report::verdict_banner(
        "invalid", "✗",
        sure > 0 ? plural(sure, "confirmed problem")
                 : plural(summary.problems - summary.known, "unconfirmed failure"),
        markup(R"(<p class="says">{}</p><p class="why">{}</p>)", first->main().title(), conclusion));
  const Html says = markup(R"(<p class="says">{}</p>)", conclusion);
  if (!summary.shortfall().empty())
    return report::verdict_banner("vacuous", "∅",
                                  summary.rechecked.empty() ? "Too little tested" : "Undecided", says);
  return report::verdict_banner("valid", "✓", problems.empty() ? "No problem" : "Nothing new", says);
}

std::string unsearched_html(const Heading& heading, const Planner& planner, const Folder& folder) {
  std::string items;
  for (const Doubt& doubt : planner.doubts())
    items +=
        fmt::format("<li>Unclear: {} {}</li>", escape_html(doubt.text()), run_links(folder, *doubt.record));
  for (const std::vector<std::string>& notes : {heading.notes, unseen_writes(planner.catalogue())}) {
    for (const std::string& note : notes) items += fmt::format("<li>{}</li>", escape_html(note));
  }
  return items.empty() ? "" : R"(<ul class="reasons">)" + items + "</ul>";
}

std::string stops_html(const Planner& planner) {
  std::map<std::pair<std::string, std::string>, std::pair<std::uint64_t, const Symptom*>> stops;
  for (const Record& record : planner.records()) {
    for (const Symptom& symptom : record.symptoms) {
      if (symptom.kind != Symptom::Kind::kStop) continue;
      auto& [count, latest] = stops[{symptom.name, shape_of_words(symptom)}];
      ++count;
      latest = &symptom;
    }
  }
  std::string html;
  for (const auto& [key, each] : stops)
    html += fmt::format("<li>{} under the shape {}: <code>{}</code></li>", plural(each.first, "exit"),
                        escape_html(key.first),
                        escape_html(each.second->words.empty() ? key.second : each.second->words));
  return html.empty() ? ""
                      : "<p>A node may exit when a file call fails, so these are not problems.</p><ul>" +
                            html + "</ul>";
}

std::string points_html(const Planner& planner) {
  struct Row {
    std::uint64_t calls = 0;
    std::map<Action, Catalogue::Tries> tries;
  };
  std::map<std::string, Row> rows;
  std::set<Action> used;
  for (const auto& [point, entry] : planner.catalogue().entries()) {
    if (!planner.is_in_shard(point) || entry.is_inherited) continue;
    Row& row = rows[point.name()];
    row.calls += entry.calls;
    for (const auto& [kind, tries] : entry.tries) {
      Catalogue::Tries& sum = row.tries[*used.insert(kind.first).first];
      sum.passed += tries.passed;
      sum.failed += tries.failed;
      sum.unclear += tries.unclear;
    }
  }
  std::string html = R"(<div class="scroll tall"><table><thead><tr><th>Point</th><th>Times seen</th>)";
  for (const Action action : used)
    html += fmt::format("<th>{}</th>", actions()[static_cast<std::size_t>(action)].title);
  html += "</tr></thead><tbody>";
  for (auto& [name, row] : rows) {
    html += fmt::format("<tr><td>{}</td><td>{}</td>", escape_html(name), row.calls);
    for (const Action action : used) {
      const Catalogue::Tries& tries = row.tries[action];
      html += tries.failed > 0   ? fmt::format(R"(<td class="bad">failed {} of {}</td>)", tries.failed,
                                               tries.failed + tries.passed)
              : tries.passed > 0 ? fmt::format("<td>passed {}</td>", tries.passed)
                                 : fmt::format("<td>{}</td>", tries.unclear > 0 ? "no result" : "");
    }
    html += "</tr>";
  }
  return html + R"(</tbody></table></div><p class="caption">A cell is empty if that fault was not tried. )"
                "Without a result, the fault had no effect, or the run proved nothing about it.</p>";
}

std::string methods_html(const Planner& planner) {
  std::string html = "<table><thead><tr><th>Method</th><th>Trials</th><th>Time</th></tr></thead><tbody>";
  for (int method = 0; method <= static_cast<int>(Method::kReplay); ++method) {
    if (const auto& effort = planner.experience().effort(static_cast<Method>(method)); effort.trials > 0)
      html += fmt::format("<tr><td>{}</td><td>{}</td><td>{}</td></tr>", to_text(static_cast<Method>(method)),
                          effort.trials, time_words(effort.time));
  }
  const Summary summary = summarise(planner);
  return html + fmt::format(
                    "<tr><td>shrinking and confirming</td><td></td><td>{}</td></tr>"
                    "<tr><td>starts, final reads and outages</td><td></td><td>{}</td></tr></tbody></table>",
                    time_words(summary.of_shrinking),
                    time_words(summary.of_runs - summary.of_shrinking - summary.of_trials));
}

std::string curve_html(const Planner& planner) {
  const Duration total = summarise(planner).of_runs + milliseconds(1);
  std::map<std::string, Duration> found;
  for (const auto& [point, entry] : planner.catalogue().entries()) {
    Duration& first = found.try_emplace(point.name(), entry.found_after).first->second;
    first = std::min(first, entry.found_after);
  }
  std::vector<Duration> times;
  times.reserve(found.size());
  for (const auto& [name, first] : found) times.push_back(first);
  std::ranges::sort(times);
  std::string path = "M40 110";
  for (std::size_t i = 0; i < times.size(); ++i) {
    path += fmt::format("H{:.1f}V{:.1f}", 40 + 550 * times[i].seconds() / total.seconds(),
                        110 - 100 * static_cast<double>(i + 1) / static_cast<double>(times.size()));
  }
  const svg::Look label{.fill = "currentColor", .more = R"(font-size="10" text-anchor="end")"};
  const std::string chart =
      svg::path(path + "H590", {.fill = "none", .stroke = "currentColor"}) +
      svg::path("M40 5V110H595", {.fill = "none", .stroke = "gray"}) + svg::text(35, 122, "0", label) +
      svg::text(35, 14, std::to_string(times.size()), label) + svg::text(35, 60, "points", label) +
      svg::text(590, 122, time_words(total) + " of runs", label);
  return svg::picture(600, 126, "Points over time", chart, {}, /*scales=*/true) +
         R"(<p class="caption">The known points. If the line still rises at its end, search longer.</p>)";
}

std::string unproven_html(const Planner& planner, const Folder& folder) {
  std::map<std::string, std::pair<std::uint64_t, const Record*>> reasons;
  for (const Record& record : planner.records()) {
    if (record.says.empty() || record.failed()) continue;
    auto& [count, latest] = reasons[file_pattern(record.says)];
    ++count;
    latest = &record;
  }
  std::string html;
  for (const auto& [pattern, each] : reasons)
    html += fmt::format("<li>{}: {} {}</li>", plural(each.first, "run"), escape_html(each.second->says),
                        run_links(folder, *each.second));
  return html.empty() ? "" : "<ul>" + html + "</ul>";
}

}  // namespace

std::string replay_command(const fs::path& plan, const std::string& flags) {
  return fmt::format("ordeal run --plan {}{}", shell_word(plan.string()), flags);
}

std::string render_search_page(const Heading& heading, const Planner& planner, const Folder& folder) {
  report::Page page{"Search of " + heading.system, "Search of " + heading.system};
  page.summary = search_verdict_html(planner);
  page.sections.push_back({"rechecked", "Rechecked", rechecks_section(planner)});
  page.sections.push_back({"problems", "Problems", confirmed_section(planner)});
  for (const Problem& problem : planner.problems() | std::views::filter(&Problem::is_confirmed)) {
    const std::string name = fmt::format("Problem {}", problem.number);
    page.sections.push_back({fmt::format("problem-{}", problem.number),
                             name,
                             {name, problem_html(planner, folder, problem, heading.flags)}});
  }
  page.sections.push_back({"unconfirmed", "Not confirmed", unconfirmed_section(heading, planner, folder)});
  if (const std::string html = unsearched_html(heading, planner, folder); !html.empty())
    page.sections.push_back({"unchecked", "Not checked", {"Not checked", Html::trusted(html)}});
  if (const std::string html = stops_html(planner); !html.empty())
    page.sections.push_back({"stops", "Stops on purpose", {"Stops on purpose", Html::trusted(html)}});
  if (!planner.catalogue().entries().empty())
    page.sections.push_back(
        {"points", "Points", {"Points", Html::trusted(points_html(planner) + curve_html(planner))}});
  page.sections.push_back({"methods", "Methods", {"Methods", Html::trusted(methods_html(planner))}});
  if (const std::string html = unproven_html(planner, folder); !html.empty())
    page.sections.push_back(
        {"unproven", "Without a verdict", {"Runs and faults that proved nothing", Html::trusted(html)}});
  return report::render_page(page);
}

}  // namespace ordeal::search
