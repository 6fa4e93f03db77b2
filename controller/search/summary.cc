#include "controller/search/summary.h"

#include "common/user_text.h"
#include "controller/campaign/exit_code.h"
#include "controller/report/encode.h"
#include "controller/report/page.h"
#include "controller/svg/svg.h"
#include "os/files.h"
#include "os/process.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>

namespace ordeal::search {
namespace {

namespace fs = std::filesystem;
using report::escape_html;

constexpr std::uint64_t kDecidedMin = 3;

std::string time_words(Duration time) {
  if (time < seconds(120)) return fmt::format("{:.0f} s", time.seconds());
  return time < seconds(7200) ? fmt::format("{:.0f} min", time.seconds() / 60)
                              : fmt::format("{:.1f} h", time.seconds() / 3600);
}

std::string run_links(const Folder& folder, const Record& record) {
  std::vector<std::string> links;
  for (const auto& [file, words] :
       {std::pair("report.html", "report"), {"nodes", "logs"}, {"saved-data", "saved data"}}) {
    if (std::error_code ignored;
        !record.run.empty() && fs::exists(folder.path() / record.run / file, ignored))
      links.push_back(fmt::format(R"(<a href="./{}/{}">{}</a>)", escape_html(record.run), file, words));
  }
  return links.empty() ? "" : fmt::format("{}", fmt::join(links, ", "));
}

/// Of the node that showed the symptom. Its own program's log has the most to say.
std::string log_end(const Folder& folder, const Record& record) {
  if (record.node == kNoNode || record.run.empty()) return "";
  std::string html;
  for (const fs::path& log : os::list_folder(folder.path() / record.run / "nodes")) {
    const std::string name = log.filename();
    std::error_code ignored;
    if (!name.ends_with(fmt::format("-{}.log", record.node)) || name.starts_with("agent-") ||
        name.starts_with("client-") || fs::file_size(log, ignored) == 0)
      continue;
    html += fmt::format("<details><summary>The end of {}</summary><pre>{}</pre></details>", escape_html(name),
                        escape_html(os::tail(log)));
  }
  return html;
}

std::string problem_html(const Folder& folder, const Problem& problem, const std::string& command) {
  const Record& example = *problem.shrunk.example;
  std::string html = fmt::format(
      R"(<p class="says">{}</p><p>{}</p><p>Status: {}. The search met it in {}, as: {}.{}</p><pre>{}</pre>)",
      escape_html(problem.sentence()), escape_html(example.says), problem.repeat_text(),
      plural(problem.failures, "run"), escape_html(fmt::format("{}", fmt::join(problem.symptoms, "; "))),
      problem.known ? " system.yaml lists it as known." : "", escape_html(command));
  if (!example.hits.empty() && problem.cause.aim) {
    html += fmt::format("<p>The node's last file calls:</p><pre>{}\n{} (held)</pre>",
                        escape_html(fmt::format("{}", fmt::join(example.hits.back().before, "\n"))),
                        escape_html(problem.cause.aim->point.name()));
  }
  const std::string links = run_links(folder, example);
  return html + log_end(folder, example) +
         fmt::format(
             R"(<p>{}</p><p class="caption">Its name for <code>search.known</code> is <code>{}</code>.</p>)",
             links.empty() ? "Its run was removed to save space." : "One such run: " + links + ".",
             escape_html(problem.cause.name()));
}

std::string points_html(const Planner& planner) {
  std::string html =
      R"(<div class="scroll tall"><table><thead><tr><th>Call</th><th>Follows</th><th>Calls seen</th>)"
      "<th>Kill</th><th>Power loss of all</th><th>Power loss</th><th>Kill of all</th></tr></thead><tbody>";
  for (const auto& [point, entry] : planner.catalogue().entries()) {
    if (!planner.is_in_shard(point)) continue;
    html += fmt::format("<tr><td>{}</td><td>{}</td><td>{}</td>", escape_html(point.name()),
                        escape_html(point.follows), entry.calls);
    for (const Crash crash : kCrashes) {
      const Catalogue::Tries tries = entry.tries.contains(crash) ? entry.tries.at(crash) : Catalogue::Tries();
      html += tries.failed > 0 ? fmt::format(R"(<td class="bad">failed {} of {}</td>)", tries.failed,
                                             tries.failed + tries.passed)
              : tries.passed > 0
                  ? fmt::format("<td>passed {}</td>", tries.passed)
                  : fmt::format("<td>{}</td>", tries.missed + tries.unclear > 0 ? "no result" : "");
    }
    html += "</tr>";
  }
  return html + R"(</tbody></table></div><p class="caption">A cell is empty if that crash was not tried. )"
                "Without a result, no node reached the point, or the run proved nothing about it.</p>";
}

std::string curve_html(const Planner& planner) {
  Duration total = milliseconds(1);
  for (const Record& record : planner.records()) total = total + record.took;
  std::vector<Duration> times;
  for (const auto& [point, entry] : planner.catalogue().entries()) times.push_back(entry.found_after);
  std::ranges::sort(times);
  std::string path = "M0 100";
  for (std::size_t i = 0; i < times.size(); ++i) {
    path += fmt::format("H{:.1f}V{:.1f}", 600 * times[i].seconds() / total.seconds(),
                        100 - 98 * static_cast<double>(i + 1) / static_cast<double>(times.size()));
  }
  const std::string curve = svg::path(path + "H600", {.fill = "none", .stroke = "currentColor"});
  return fmt::format(R"({}<p class="caption">The known points grew to {} )"
                     "during {} of runs. If the line still rises at its end, search longer.</p>",
                     svg::picture(600, 101, "Crash points over time", curve, {}, /*scales=*/true),
                     times.size(), time_words(total));
}

std::string unproven_html(const Planner& planner, const Folder& folder) {
  std::map<std::string, std::pair<std::uint64_t, const Record*>> reasons;
  for (const Record& record : planner.records()) {
    if (record.is_decided()) continue;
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

std::string Summary::text() const {
  return fmt::format("{}{} in {}. {}{}{}.", problems == 0 ? "No problem" : plural(problems, "problem"),
                     known == 0 ? "" : fmt::format(" ({} known)", known), time_words(time),
                     plural(runs, "run"),
                     decided == runs ? "" : fmt::format(" ({} proved nothing)", runs - decided),
                     points == 0 ? "" : fmt::format(", {} of {} crash points tried", points_tried, points));
}

int Summary::exit_code() const {
  if (problems > known) return kExitInvalid;
  return shortfall().empty() ? kExitValid : kExitUnknown;
}

std::string Summary::conclusion() const {
  return exit_code() == kExitUnknown ? text() + " " + shortfall() : text();
}

std::string Summary::shortfall() const {
  if (decided * 2 < runs) return "Too few runs had a verdict. The page lists the reasons.";
  if (decided < kDecidedMin) return "Too few runs took place. Search longer.";
  return points > 0 && points_tried == 0 ? "No crash point was tried. Search longer." : "";
}

Summary summarise(const Planner& planner) {
  Summary summary;
  std::optional<WallTime> covered_from;
  for (auto record = planner.records().rbegin(); record != planner.records().rend(); ++record) {
    ++summary.runs;
    if (record->is_decided()) ++summary.decided;
    const WallTime end = std::min(record->ended, covered_from.value_or(record->ended));
    covered_from = std::min(end, record->ended - record->took);
    summary.time = summary.time + (end - *covered_from);
  }
  for (const auto& [point, entry] : planner.catalogue().entries()) {
    if (!planner.is_in_shard(point)) continue;
    ++summary.points;
    const auto has_result = [](const auto& each) { return each.second.passed + each.second.failed > 0; };
    if (std::ranges::any_of(entry.tries, has_result)) ++summary.points_tried;
  }
  summary.problems = planner.problems().size();
  summary.known = static_cast<std::uint64_t>(std::ranges::count_if(planner.problems(), &Problem::known));
  return summary;
}

std::string replay_command(const Folder& folder, std::size_t problem, const std::string& flags) {
  return fmt::format("ordeal run --plan {}{}", report::shell_word(folder.plan_of_problem(problem).string()),
                     flags);
}

std::string render_search_page(const std::string& system, const Planner& planner, const Folder& folder,
                               const std::vector<std::string>& notes, const std::string& flags) {
  report::Page page{"Search of " + system, "Search of " + system};
  page.summary =
      fmt::format(R"(<section aria-label="Summary"><p class="says">{}</p>)", summarise(planner).conclusion());
  for (const std::string& note : notes)
    page.summary += fmt::format(R"(<p class="lead">Not checked: {}.</p>)", escape_html(note));
  page.summary += "</section>";
  for (std::size_t i = 0; i < planner.problems().size(); ++i) {
    const std::string name = fmt::format("Problem {}", i + 1);
    page.sections.push_back(
        {fmt::format("problem-{}", i + 1),
         name,
         {name, problem_html(folder, planner.problems()[i], replay_command(folder, i, flags))}});
  }
  if (!planner.catalogue().entries().empty())
    page.sections.push_back(
        {"points", "Crash points", {"Crash points", points_html(planner) + curve_html(planner)}});
  if (const std::string html = unproven_html(planner, folder); !html.empty())
    page.sections.push_back({"unproven", "Without a verdict", {"Runs that proved nothing", html}});
  return report::render_page(page);
}

}  // namespace ordeal::search
