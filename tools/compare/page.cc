#include "tools/compare/page.h"

#include "controller/report/page.h"
#include "controller/store/store.h"
#include "controller/svg/svg.h"
#include "os/percent.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace ordeal::compare {
namespace {

using report::Cells;
using report::Content;
using report::Html;
using report::markup;

Html entry_html(const Entry& entry, double bar_max) {
  constexpr double kWidth = 100;
  constexpr double kHeight = 6;
  Html html =
      markup("<span{}>{}</span>", entry.is_violation ? markup(R"( class="bad")") : Html(), entry.text);
  if (!entry.bar) return html;
  const std::string bars = svg::rect(0, 0, kWidth, kHeight, {.classes = "track"}) +
                           svg::rect(0, 0, kWidth * *entry.bar / bar_max, kHeight);
  return html + Html::trusted(svg::picture(kWidth, kHeight, "", bars, {.more = R"(aria-hidden="true")"},
                                           /*scales=*/true));
}

Html table_html(const Table& table, const std::vector<MeasuredRun>& runs) {
  Cells heads = {""};
  for (const MeasuredRun& run : runs) heads.emplace_back(run.label);
  double bar_max = 1;  // All of a share, or one unit of a time.
  for (const Row& row : table.rows) {
    for (const Entry& entry : row.entries) bar_max = std::max(bar_max, entry.bar.value_or(0));
  }
  std::vector<Cells> rows;
  for (const Row& row : table.rows) {
    Cells& cells = rows.emplace_back();
    cells.emplace_back(row.differs ? markup("<mark>* {}</mark>", row.label) : Content(row.label));
    for (const Entry& entry : row.entries) cells.emplace_back(entry_html(entry, bar_max));
  }
  return report::cards_table(table.caption, heads, rows, table.id, "cards comparison");
}

double peak_rate(const MeasuredRun& run) {
  return run.slices.ok.empty() ? 0 : std::ranges::max(run.slices.ok) / run.slices.width.seconds();
}

/// Successful requests a second, in front of a numbered band for each round.
Html throughput_chart(const MeasuredRun& run, double rate_max) {
  constexpr double kLeft = 48;
  constexpr double kRight = 396;
  constexpr double kTop = 16;
  constexpr double kBottom = 104;
  constexpr double kNumberWidth = 16;
  const double step = run.slices.width.seconds();
  const double length = step * static_cast<double>(std::max<std::size_t>(run.slices.ok.size(), 1));
  const auto x_of = [&](double time) { return kLeft + (kRight - kLeft) * time / length; };
  std::string content;
  double free_from = 0;
  for (const report::RoundResult& round : run.rounds) {
    const double x = x_of(round.began.seconds());
    content += svg::rect(x, kTop, std::max(1.0, x_of(round.healed.seconds()) - x), kBottom - kTop,
                         {.title = round.name});
    if (x < free_from || x + kNumberWidth > kRight) continue;
    content += svg::text(x, kTop - 4, std::to_string(round.number));
    free_from = x + kNumberWidth;
  }
  std::string steps = fmt::format("M{} {}", kLeft, kBottom);
  for (std::size_t i = 0; i < run.slices.ok.size(); ++i)
    steps += fmt::format("V{:.1f}H{:.1f}", kBottom - (kBottom - kTop) * run.slices.ok[i] / step / rate_max,
                         x_of(step * static_cast<double>(i + 1)));
  const svg::Look right{.more = svg::kEnd};
  content += svg::line(kLeft, kBottom, kRight, kBottom) + svg::path(steps, {});
  content += svg::text(kLeft - 4, kTop + 8, fmt::format("{:.0f}/s", rate_max), right);
  content += svg::text(kLeft - 4, kBottom, "0", right) + svg::text(kLeft, kBottom + 14, "0 s");
  content += svg::text(kRight, kBottom + 14, fmt::format("{:.0f} s", length), right);
  return Html::trusted(svg::picture(kRight + 4, kBottom + 18, "Successful requests a second of " + run.label,
                                    content, {},
                                    /*scales=*/true));
}

/// Empty: the run has no report. The link leads to the run itself, because `latest` moves on.
Html report_link(const MeasuredRun& run, const std::filesystem::path& page) {
  std::error_code error;
  const std::filesystem::path report =
      std::filesystem::canonical(run.folder / report::file_names::kReport, error);
  if (error) return {};
  const std::filesystem::path path =
      std::filesystem::relative(report, std::filesystem::absolute(page, error).parent_path(), error);
  return error ? Html()
               : markup(R"( <a href="./{}">Report</a>)", os::percent_encode(path.string(), os::Slash::kKeep));
}

Html runs_html(const std::vector<MeasuredRun>& runs, const std::filesystem::path& page) {
  double rate_max = 1;
  for (const MeasuredRun& run : runs) rate_max = std::max(rate_max, peak_rate(run));
  Html html;
  for (const MeasuredRun& run : runs) {
    Html rounds;
    for (const report::RoundResult& round : run.rounds) rounds += markup("<li>{}</li>", round.name);
    const report::RunInfo& info = run.info;
    const std::string facts =
        fmt::format("{}, workload {}, environment {}, seed {}: {}. {}", info.protocol, info.workload,
                    info.environment, info.seed, to_text(run.stored.verdict), run.stored.headline.text);
    html += markup(R"(<div class="compared-run"><h3>{}</h3>{}<p class="caption">{}{}</p>)"
                   "<details><summary>Rounds</summary><ol>{}</ol></details></div>",
                   run.label, throughput_chart(run, rate_max), facts, report_link(run, page), rounds);
  }
  return markup(R"(<p class="caption">Successful requests a second. Each band is the fault of a round.</p>)"
                R"(<div class="columns">{}</div>)",
                html);
}

}  // namespace

std::string comparison_page(const Comparison& comparison, const std::filesystem::path& file) {
  std::vector<std::string> labels(comparison.runs.size());
  std::ranges::transform(comparison.runs, labels.begin(), &MeasuredRun::label);
  report::Page page{.title = "Comparison",
                    .heading = fmt::format("Comparison of {}", fmt::join(labels, ", "))};
  page.summary = markup(R"(<p class="caption why">{}</p>)", fmt::to_string(fmt::join(comparison.notes, " ")));
  for (const Table& table : comparison.tables) {
    const std::string heading(table.heading);
    page.sections.push_back({std::string(table.id), heading, {heading, table_html(table, comparison.runs)}});
  }
  // The properties matter most. A terminal shows the end of the output, and a browser the top of the page.
  std::rotate(page.sections.begin(), page.sections.end() - 1, page.sections.end());
  page.sections.push_back({"runs", "Runs", {"Runs", runs_html(comparison.runs, file)}});
  return report::render_page(page);
}

}  // namespace ordeal::compare
