// The top of a report: the verdict in words, the figures, how to run it again, and what the verdict does not
// say.

#include "controller/report/encode.h"
#include "controller/report/health/health_section.h"
#include "controller/report/sections.h"
#include "controller/report/violation.h"
#include "controller/report/wording.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::report {
namespace {

struct Words {
  std::string_view mark;
  std::string_view name;
  std::string_view says;
};

Words words_of(RunVerdict verdict) {
  switch (verdict) {
    case RunVerdict::kValid:
      return {"✓", "Valid", "Every answer of this run can be explained: the system kept its promise."};
    case RunVerdict::kInvalid:
      return {"✗", "Invalid", "The system broke its promise in this run."};
    case RunVerdict::kUnknown:
      return {"?", "Unknown", "The check did not come to an end, so nothing is shown either way."};
    case RunVerdict::kVacuous:
      return {"∅", "Vacuous", "No rule is broken, but the run proves nothing:"};
  }
  return {};
}

/// Of an unknown verdict: why. What an invalid one rests on is the headline, and the violation below.
std::string deciding_why(const ReportFacts& facts) {
  if (!facts.verdict.headline.text.empty()) return "";
  for (const Finding& finding : facts.input.findings) {
    const bool decides =
        (facts.verdict.verdict == RunVerdict::kInvalid && finding.verdict == Verdict::kInvalid) ||
        (facts.verdict.verdict == RunVerdict::kUnknown && finding.verdict == Verdict::kUnknown);
    if (decides) return fmt::format(R"(<p class="why">{}</p>)", escape_html(finding.why));
  }
  if (facts.input.findings.empty()) return "<p class=\"why\">No checker looked at this history.</p>";
  return "";
}

/// What happened, first of all; without a violation what the verdict means.
std::string says(const ReportFacts& facts, std::string_view meaning) {
  const std::string& headline = facts.verdict.headline.text;
  if (headline.empty()) return fmt::format(R"(<p class="says">{}</p>)", meaning);
  return fmt::format(R"(<p class="says" data-testid="headline">{}</p><p class="why">{}</p>)",
                     escape_html(headline), meaning);
}

std::string vacuous_reasons(const ReportFacts& facts) {
  const std::vector<std::string>& reasons = facts.input.summary.vacuous;
  if (reasons.empty()) return "";
  std::string items;
  for (const std::string& reason : reasons)
    items += fmt::format("<li data-testid=\"vacuous\">{}</li>", escape_html(reason));
  const std::string lead = facts.verdict.verdict == RunVerdict::kVacuous
                               ? ""
                               : "<p>The run also falls short of what its plan expects:</p>";
  return lead + "<ul class=\"reasons\">" + items + "</ul>";
}

std::string figure(std::string_view id, std::string_view label, std::string_view number,
                   std::string_view note) {
  return fmt::format(
      R"(<div class="figure"><dt>{}</dt><dd><span class="number" data-testid="{}">{}</span>{}</dd></div>)",
      label, id, number, note.empty() ? "" : fmt::format(R"( <small>{}</small>)", note));
}

std::string figures(const ReportFacts& facts) {
  const OutcomeCounts& ops = facts.verdict.operations;
  const FaultCounts& faults = facts.verdict.faults;
  const double length = facts.input.timed ? facts.digest.end.seconds() : 0;
  std::string html = "<dl class=\"figures\">";
  html += figure("operations", "Operations", count_words(ops.invoked),
                 length > 0 ? fmt::format("{} a second", count_words(static_cast<std::uint64_t>(
                                                             static_cast<double>(ops.invoked) / length)))
                            : "");
  html += figure("ok", "ok", count_words(ops.ok), "happened");
  html += figure("fail", "fail", count_words(ops.fail), "did not happen");
  html += figure("info", "info", count_words(ops.info + ops.open), "nobody knows");
  html += figure("faults-asked", "Faults", count_words(faults.asked), "asked for");
  html += figure("faults-verified", "in force", count_words(faults.verified), "seen by probe");
  html += figure("faults-healed", "healed", count_words(faults.healed), "seen gone by probe");
  if (facts.input.timed) html += figure("duration", "Duration", length_words(facts.digest.end), "");
  return html + "</dl>";
}

std::string command_words(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) line += (line.empty() ? "" : " ") + shell_word(word);
  return line;
}

std::string identity(const ReportFacts& facts) {
  const RunInfo& info = facts.input.info;
  const auto fact = [](std::string_view term, std::string_view id, const std::string& words) {
    return words.empty()
               ? ""
               : fmt::format(R"(<div><dt>{}</dt><dd data-testid="{}">{}</dd></div>)", term, id, words);
  };
  const bool ours = !info.environment.empty();
  std::string html = "<dl class=\"identity\">";
  html += fact(ours ? "Plan" : "History", "plan-name", escape_html(info.name));
  html += fact("Seed", "seed", ours ? fmt::format("{}", info.seed) : "");
  html += fact("Protocol", "protocol", escape_html(info.protocol));
  html += fact("Nodes", "nodes", info.nodes == 0 ? "" : fmt::format("{}", info.nodes));
  html += fact("Environment", "environment", escape_html(info.environment));
  html += fact("Started", "started", ours ? to_iso_text(info.started) : "") + "</dl>";
  if (!info.repeat.empty()) {
    html +=
        fmt::format(R"(<p class="repeat"><span>Run it again</span><code data-testid="repeat">{}</code></p>)",
                    escape_html(command_words(info.repeat)));
  }
  return html;
}

std::string plants(const ReportFacts& facts) {
  if (facts.input.info.plants.empty()) return "";
  std::string names;
  for (const std::string& plant : facts.input.info.plants)
    names += (names.empty() ? "" : ", ") + escape_html(plant);
  return fmt::format(
      R"(<p class="notice" data-testid="plants"><strong>Planted bug on: {}.</strong> The nodes of this run )"
      R"(deviate from their algorithm on purpose, to see whether the check finds it.</p>)",
      names);
}

std::string time_note(const ReportFacts& facts) {
  if (facts.input.time_note.empty()) return "";
  return fmt::format(R"(<p class="notice" data-testid="time-note">{}</p>)",
                     escape_html(facts.input.time_note));
}

std::string limits(const ReportFacts& facts) {
  std::string items =
      "<li><strong>Valid</strong> says that these operations, with these faults, contradict nothing. It is "
      "no proof "
      "for other runs: another seed takes another path.</li>"
      "<li><strong>Invalid</strong> says that no order of the operations explains the answers. One such run "
      "is enough."
      "</li><li><strong>ok</strong> happened, <strong>fail</strong> did not; <strong>info</strong> (a "
      "time-out, a lost "
      "connection) may have happened or may happen yet, and the check allows for both.</li>";
  bool killed = false;
  for (const FaultRecord& fault : facts.faults) killed = killed || fault.traits().kind == FaultKind::kKill;
  if (killed) {
    items +=
        "<li data-testid=\"not-durability\"><strong>Recovery, not durability.</strong> <code>kill -9</code> "
        "ends a "
        "process; the operating system keeps what the process had written and writes it to the disk later. "
        "Loss of "
        "power, which takes that with it, is not tested here.</li>";
  }
  return "<details class=\"limits\"><summary>What this verdict means, and what it does not</summary><ul>" +
         items + "</ul></details>";
}

}  // namespace

std::string verdict_section(const ReportFacts& facts) {
  Words words = words_of(facts.verdict.verdict);
  if (facts.verdict.verdict == RunVerdict::kInvalid && facts.input.beyond_promise)
    words.says = "The plan asked for more than the system promises to survive, and it did not survive it.";
  return fmt::format(
      R"(<section class="verdict {0}" aria-labelledby="verdict-word"><p class="stamp"><span class="mark" aria-hidden="true">{1}</span>)"
      R"(<span id="verdict-word" class="word" data-testid="verdict">{2}</span></p>)"
      R"({3}{4}{5}{6}{7}</section>{8})",
      to_text(facts.verdict.verdict), words.mark, words.name, says(facts, words.says), deciding_why(facts),
      vacuous_reasons(facts), plants(facts) + time_note(facts) + gray_notice(facts), figures(facts),
      identity(facts) + limits(facts));
}

SectionContent violation_section(const ReportFacts& facts) {
  const std::vector<Finding>& findings = facts.input.findings;
  const auto told =
      std::count_if(findings.begin(), findings.end(), [](const Finding& f) { return !f.witnesses.empty(); });
  std::string articles;
  std::size_t id = 0;
  for (const Finding& finding : findings) {
    if (told > 1 && !finding.witnesses.empty()) {
      articles += fmt::format(R"(<h3 class="checker">{}</h3>)", escape_html(finding.checker));
      const std::string& next = finding.witnesses.front().why;  // often the same sentence
      if (next.empty() || !finding.why.ends_with(next))
        articles += fmt::format("<p>{}</p>", escape_html(finding.why));
    }
    for (const Witness& witness : finding.witnesses) {
      articles += violation_html(facts.input.history, witness, facts.faults, facts.input.info.nodes, id++,
                                 facts.input.timed);
    }
  }
  if (articles.empty()) return {};
  return {"The violation", how_to_read(facts.input.history, findings) + articles};
}

}  // namespace ordeal::report
