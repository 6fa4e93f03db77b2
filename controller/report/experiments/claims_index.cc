#include "controller/report/experiments/claims_index.h"

#include "controller/experiments/words.h"
#include "controller/report/experiments/experiment_page.h"
#include "controller/report/experiments/plots.h"
#include "controller/report/page.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>

namespace ordeal::experiments {
namespace {

constexpr const char* kVerdictsExplained =
    "Each claim is a statement that an experiment can prove wrong. Supported means that it held in every "
    "case "
    "that was tested, refuted that it failed in every case, and depends that it held in some. Many "
    "statements are "
    "beliefs that an episode argues against, so a refuted claim does not mean that the episode is wrong.";

std::map<Answer, std::size_t> tally_of(const std::vector<MeasuredClaim>& claims) {
  std::map<Answer, std::size_t> tally;
  for (const MeasuredClaim& claim : claims) {
    if (const Judgement* leading = claim.results.leading()) ++tally[leading->answer];
  }
  return tally;
}

std::string coverage_sentences(const std::vector<MeasuredClaim>& claims) {
  std::size_t real = 0;
  std::size_t simulated = 0;
  std::size_t reduced = 0;
  for (const MeasuredClaim& claim : claims) {
    const Judgement* leading = claim.results.leading();
    if (leading == nullptr) continue;
    ++(claim.results.real() != nullptr ? real : simulated);
    if (leading->rounds < claim.experiment.rounds_in(leading->environment)) ++reduced;
  }
  std::string words = fmt::format(
      "Claims: {}. Measured in a real environment: {}. Measured in the simulator only: {}. Not measured yet: "
      "{}.",
      claims.size(), real, simulated, claims.size() - real - simulated);
  if (reduced > 0) words += fmt::format(" Verdicts from fewer runs than planned: {}.", reduced);
  if (simulated > 0)
    words +=
        " The simulator runs the same protocol code, but models the network and the disks and has no "
        "processor cost. "
        "Treat a verdict from the simulator alone as provisional.";
  return words;
}

/// Each sentence is escaped, and follows a `separator`.
std::string findings_of(const MeasuredClaim& claim, std::string (*escape)(std::string_view),
                        std::string_view separator) {
  std::vector<std::string> sentences = finding_sentences(claim.experiment, *claim.results.leading());
  if (std::string disagreement = disagreement_sentence(claim.results); !disagreement.empty())
    sentences.insert(sentences.begin(), std::move(disagreement));
  std::string text;
  for (const std::string& sentence : sentences) text.append(separator).append(escape(sentence));
  return text;
}

std::string claim_html(const MeasuredClaim& claim) {
  const Experiment& experiment = claim.experiment;
  const std::string statement = report::escape_html(experiment.statement);
  const Judgement* leading = claim.results.leading();
  if (leading == nullptr) {
    return fmt::format("<p>{}<br><small>Not measured yet. Run <code>ordeal claims run {}</code>.</small></p>",
                       statement, experiment.name);
  }
  return fmt::format(R"(<p><a href="{}/{}/report.html">{}</a> {}<small>{}</small></p>)", experiment.name,
                     experiment.hash, statement, answer_tag(leading->answer, status_words(claim.results)),
                     findings_of(claim, report::escape_html, "<br>"));
}

/// Text that stays text, on one line.
std::string markdown(std::string_view text) {
  std::string escaped;
  for (const char c : printable(text)) {
    if (std::string_view("\\`*_[]<>|#&~$").find(c) != std::string_view::npos) escaped += '\\';
    escaped += c == '\n' ? ' ' : c;
  }
  return escaped;
}

std::string episodes_markdown(const Series& series, const std::vector<MeasuredClaim>& claims) {
  std::string text = "| episode | topic | claim | verdict |\n|---|---|---|---|\n";
  for (const Episode& episode : series.episodes) {
    std::string head = markdown(episode.id) + " | " + markdown(episode.topic);
    for (const MeasuredClaim* claim : claims_of(episode, claims)) {
      text += fmt::format("| {} | [{}](#{}) | {} |\n", head, markdown(claim->experiment.statement),
                          claim->experiment.name, status_words(claim->results));
      head = " | ";
    }
    const std::string untested = untested_words(episode, claims);
    if (!untested.empty()) text += fmt::format("| {} | {} | no experiment |\n", head, markdown(untested));
  }
  return text;
}

std::string claim_markdown(const MeasuredClaim& measured, const std::string& plots) {
  const Experiment& experiment = measured.experiment;
  const Claim& claim = *experiment.claim;
  std::string text = fmt::format("\n### {}\n\n> {}\n\n", experiment.name, markdown(experiment.statement));
  const Judgement* leading = measured.results.leading();
  if (leading != nullptr)
    text += fmt::format("**{}.**\n{}\n\n", as_title(status_words(measured.results)),
                        findings_of(measured, markdown, "\n- "));
  if (!checks_plot(experiment, measured.results).empty())
    text += fmt::format("![The result of each run]({}/{}.svg)\n\n", plots, experiment.name);
  const auto item = [&](std::string_view name, const std::string& words) {
    if (!words.empty()) text += fmt::format("- **{}:** {}\n", name, markdown(words));
  };
  item("Setup", experiment.setup);
  item(markdown(fmt::format("The series ({})", fmt::join(claim.episodes, ", "))), claim.context);
  const bool surprise = leading != nullptr && claim.expect && *claim.expect != leading->answer;
  item("Theory",
       claim.theory + (surprise ? fmt::format(" The measured verdict differs from the predicted “{}”.",
                                              to_text(*claim.expect))
                                : ""));
  std::vector<std::string> evidence = caveat_sentences(experiment, measured.results);
  evidence.insert(evidence.begin(), evidence_sentences(experiment, measured.results));
  item("Evidence", fmt::format("{}", fmt::join(evidence, " ")));
  return text;
}

}  // namespace

std::vector<const MeasuredClaim*> claims_of(const Episode& episode,
                                            const std::vector<MeasuredClaim>& claims) {
  std::vector<const MeasuredClaim*> found;
  for (const MeasuredClaim& claim : claims) {
    const std::vector<std::string>& ids = claim.experiment.claim->episodes;
    if (std::find(ids.begin(), ids.end(), episode.id) != ids.end()) found.push_back(&claim);
  }
  return found;
}

std::string untested_words(const Episode& episode, const std::vector<MeasuredClaim>& claims) {
  const bool bare = episode.untested.empty() && claims_of(episode, claims).empty();
  return bare ? "No experiment has been written for it yet." : episode.untested;
}

std::string status_words(const Results& results) {
  const Judgement* leading = results.leading();
  if (leading == nullptr) return "not measured";
  std::string where = environment_words(leading->environment);
  if (results.environments.size() == 1) {
    where += " only";
  } else if (!disagreement_sentence(results).empty()) {
    where += ", but the environments disagree";
  } else if (results.simulated() != nullptr) {
    where += " and simulator";
  }
  return fmt::format("{} ({})", to_text(leading->answer), where);
}

std::string render_claims_index(const Series& series, const std::vector<MeasuredClaim>& claims) {
  report::Page page{"Claims", "The series' claims, tested"};
  page.extra_styles = {&report::assets::experiment_css};
  page.summary = R"(<section aria-label="Tally"><p class="tally">)";
  for (const auto& [answer, count] : tally_of(claims))
    page.summary += answer_tag(answer, fmt::format("{} {}", count, to_text(answer)));
  page.summary += fmt::format(R"(</p><p>{}</p><p class="lead">{}</p></section>)", kVerdictsExplained,
                              coverage_sentences(claims));
  std::string html = fmt::format(R"(<p class="lead">{}</p><table class="episodes"><tbody>)",
                                 report::escape_html(series.about));
  for (const Episode& episode : series.episodes) {
    html += fmt::format(R"(<tr><th scope="row">{}<br><small>{}</small></th><td>)",
                        report::escape_html(episode.id), report::escape_html(episode.topic));
    for (const MeasuredClaim* claim : claims_of(episode, claims)) html += claim_html(*claim);
    const std::string untested = untested_words(episode, claims);
    if (!untested.empty()) html += fmt::format(R"(<p class="lead">{}</p>)", report::escape_html(untested));
    html += "</td></tr>";
  }
  page.sections = {{"episodes", "Episodes", {"By episode", html + "</tbody></table>"}}};
  return report::render_page(page);
}

std::string render_claims_markdown(const Series& series, const std::vector<MeasuredClaim>& claims,
                                   const std::string& plots) {
  std::vector<std::string> tally;
  for (const auto& [answer, count] : tally_of(claims))
    tally.push_back(fmt::format("{} {}", count, to_text(answer)));
  std::string text =
      "# The series' claims, tested\n\n<!-- Generated by `ordeal claims report --markdown`. Edit claims/ "
      "instead. -->\n\n";
  if (!tally.empty()) text += fmt::format("**{}.**\n\n", fmt::join(tally, ", "));
  text += fmt::format("{}\n\n{}\n\n", kVerdictsExplained, coverage_sentences(claims));
  text +=
      "To repeat one, run `ordeal claims run NAME`. [Experiments](guides/experiments.md) explains the "
      "method. "
      "In the plots, a dot is a run and the vertical line is the median.\n\n";
  std::set<std::string> machines;
  for (const MeasuredClaim& claim : claims) {
    if (const Judgement* real = claim.results.real())
      machines.insert(markdown(real->records.begin()->second.machine));
  }
  if (!machines.empty())
    text += fmt::format("Hardware of the real runs: {}.\n\n", fmt::join(machines, " and "));
  text += fmt::format("## By episode\n\n{}\n\n{}\n## The claims\n", markdown(series.about),
                      episodes_markdown(series, claims));
  std::set<const MeasuredClaim*> shown;
  for (const Episode& episode : series.episodes) {
    for (const MeasuredClaim* claim : claims_of(episode, claims)) {
      if (shown.insert(claim).second) text += claim_markdown(*claim, plots);
    }
  }
  return text;
}

}  // namespace ordeal::experiments
