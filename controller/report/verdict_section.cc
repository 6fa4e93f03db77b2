// The top of a report: the verdict, the model and the system that it is about, and the summary of the run.

#include "controller/report/encode.h"
#include "controller/report/headline/situation.h"
#include "controller/report/health/health_section.h"
#include "controller/report/known_text.h"
#include "controller/report/sections.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <utility>

namespace ordeal::report {
namespace {

struct Words {
  std::string_view mark;
  std::string_view name;
  std::string says;  ///< HTML
};

/// The property that a checker tests, as a noun.
std::string model_words(const std::string& checker) {
  using Noun = std::pair<std::string_view, std::string_view>;
  static constexpr std::array kNouns = {
      Noun{"linearizable", "linearizability"},
      Noun{"sequential", "sequential consistency"},
      Noun{"serializable", "serializability"},
      Noun{"strict-serializable", "strict serializability"},
      Noun{"strong-session-serializable", "strong session serializability"},
      Noun{"snapshot-isolation", "snapshot isolation"},
      Noun{"strong-snapshot-isolation", "strong snapshot isolation"},
      Noun{"strong-session-snapshot-isolation", "strong session snapshot isolation"},
      Noun{"read-committed", "read committed"},
      Noun{"read-uncommitted", "read uncommitted"},
      Noun{"repeatable-read", "repeatable read"},
      Noun{"monotonic-atomic-view", "monotonic atomic view"},
      Noun{"read-atomic", "read atomicity"},
      Noun{"causal", "causal consistency"},
      Noun{"causal-convergence", "causal convergence"},
      Noun{"causal-memory", "causal memory"},
      Noun{"read-your-writes", "read your writes"},
      Noun{"monotonic-reads", "monotonic reads"},
      Noun{"monotonic-writes", "monotonic writes"},
      Noun{"writes-follow-reads", "writes follow reads"},
      Noun{"convergence", "convergence"},
      Noun{"replicas", "replica convergence"},
      Noun{"lock-overlap", "mutual exclusion"},
      Noun{"availability", "the availability limits"},
      Noun{"liveness", "liveness"},
  };
  const auto* const known = std::ranges::find(kNouns, std::string_view(checker), &Noun::first);
  if (known != kNouns.end()) return fmt::format("<strong>{}</strong>", known->second);
  return fmt::format("the <strong>{}</strong> check", escape_html(checker));
}

/// The models of the findings with this verdict.
std::vector<std::string> models_with(const ReportFacts& facts, Verdict verdict) {
  std::vector<std::string> models;
  for (const Finding& finding : facts.input.findings) {
    // The monitor of the load has no model of its own.
    if (finding.verdict != verdict || finding.checker == "live") continue;
    std::string model = model_words(finding.checker);
    if (std::ranges::find(models, model) == models.end()) models.push_back(std::move(model));
  }
  return models;
}

std::string valid_words(const ReportFacts& facts) {
  const std::vector<std::string> models = models_with(facts, Verdict::kValid);
  if (models.empty()) return "No violation was found.";
  return fmt::format("No violation was found. This run satisfies {}.", join_words(models));
}

std::string invalid_words(const ReportFacts& facts) {
  const std::vector<std::string> models = models_with(facts, Verdict::kInvalid);
  const std::string violated =
      models.empty() ? "This run has a violation." : fmt::format("This run violates {}.", join_words(models));
  if (!facts.input.beyond_promise) return violated;
  return violated + " The system does not guarantee that under this plan.";
}

Words words_of(const ReportFacts& facts) {
  switch (facts.verdict.verdict) {
    case RunVerdict::kValid:
      return {"✓", "Valid", valid_words(facts)};
    case RunVerdict::kInvalid:
      return {"✗", "Invalid", invalid_words(facts)};
    case RunVerdict::kUnknown:
      if (std::ranges::count(facts.input.findings, std::string("lesson"), &Finding::checker) != 0)
        return {"?", "Hidden", "This run is an exercise."};
      return {"?", "Unknown", "The check could not decide whether this run is valid."};
    case RunVerdict::kVacuous:
      return {"∅", "Vacuous", "No violation was found, but the run proves nothing:"};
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
  if (facts.input.findings.empty()) return "<p class=\"why\">No checker ran on this history.</p>";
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
  const std::vector<std::string> reasons = texts_of(facts.input.summary.vacuous);
  if (reasons.empty()) return "";
  std::string items;
  for (const std::string& reason : reasons)
    items += fmt::format("<li data-testid=\"vacuous\">{}</li>", escape_html(reason));
  const std::string lead = facts.verdict.verdict == RunVerdict::kVacuous
                               ? ""
                               : "<p>The run also missed these expectations of its plan:</p>";
  return lead + "<ul class=\"reasons\">" + items + "</ul>";
}

std::string log_quotes(const ReportFacts& facts) {
  std::string items;
  for (const auto& [node, text] : facts.verdict.log_lines)
    items += fmt::format(R"(<li data-testid="log-line">{}: <code>{}</code></li>)", node_name(node),
                         escape_html(text));
  return items.empty() ? ""
                       : R"(<p class="why">Unusual lines in the nodes' logs:</p><ul class="reasons why">)" +
                             items + "</ul>";
}

std::string excused_list(const ReportFacts& facts) {
  std::string items;
  for (const Excused& entry : facts.verdict.excused)
    items += fmt::format("<li>{}. That does not count, because {}.</li>", escape_html(entry.what),
                         escape_html(entry.why));
  return items.empty() ? "" : R"(<p class="why">Excused:</p><ul class="reasons why">)" + items + "</ul>";
}

std::string unchecked_list(const ReportFacts& facts) {
  std::string items;
  for (const Unchecked& entry : facts.verdict.unchecked)
    items += fmt::format("<li data-testid=\"unchecked\">{}</li>", escape_html(entry.text));
  return items.empty() ? "" : R"(<p class="why">Not checked:</p><ul class="reasons why">)" + items + "</ul>";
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
  const auto of_load = std::ranges::count(facts.digest.operations, true, &DigestOperation::of_load);
  std::string html = "<dl class=\"figures\">";
  html += figure(
      "operations", "Operations", count_words(ops.invoked),
      length > 0 ? fmt::format("{} a second",
                               count_words(static_cast<std::uint64_t>(static_cast<double>(of_load) / length)))
                 : "");
  html += figure("ok", "ok", count_words(ops.ok), "succeeded");
  html += figure("fail", "fail", count_words(ops.fail),
                 ops.mismatch == 0 ? "had no effect" : failure_words(ops.fail, ops.mismatch));
  html += figure("info", "info", count_words(ops.info + ops.open), "outcome unknown");
  html += figure("faults-asked", "Faults", count_words(faults.asked), "requested");
  html += figure("faults-verified", "took effect", count_words(faults.took_effect()), "verified by a probe");
  html += figure("faults-healed", "healed", count_words(faults.healed), "verified by a probe");
  if (facts.input.timed) html += figure("duration", "Duration", length_words(facts.digest.end), "");
  return html + "</dl>";
}

std::string version_html(const RunInfo& info, const std::string& program) {
  const auto version = info.versions.find(program);
  return version == info.versions.end() ? "" : escape_html(version->second);
}

/// A random plan sets dozens of options, and would push the picture off the first screen.
std::string options_html(const ReportFacts& facts) {
  constexpr std::size_t kCharactersMax = 110;
  std::vector<std::string> settings;
  for (const auto& [name, value] : facts.input.options) settings.push_back(name + "=" + value);
  const std::string all = printable(fmt::format("{}", fmt::join(settings, ", ")));
  const std::string shown = clip(all, kCharactersMax);
  if (shown == all || facts.input.plan_text.empty()) return escape_html(all);
  return fmt::format(R"({} <a href="#plan">all {}</a>)", escape_html(shown), settings.size());
}

std::string player_link(const ReportFacts& facts) {
  if (std::ranges::count(facts.input.files, kPlayerFile) == 0) return "";
  return fmt::format(R"(<a href="./{}{}"><strong>▶ Watch step by step</strong></a>)", kPlayerFile,
                     facts.verdict.verdict == RunVerdict::kInvalid ? "#violation" : "");
}

/// What was tested. Nothing for the history of another tool.
std::string system_html(const ReportFacts& facts) {
  const RunInfo& info = facts.input.info;
  if (info.environment.empty()) return "";
  return R"(<dl class="system">)" + definition_html("Player", player_link(facts), "player") +
         definition_html("System", escape_html(info.protocol), "protocol") +
         definition_html("Version", version_html(info, info.protocol), "version") +
         definition_html("Nodes", info.nodes == 0 ? "" : fmt::format("{}", info.nodes), "nodes") +
         definition_html("Workload", escape_html(info.workload), "workload") +
         definition_html("Environment", escape_html(info.environment), "environment") +
         definition_html("Ordeal", version_html(info, "ordeal"), "ordeal-version") +
         definition_html("Options", options_html(facts), "options") + "</dl>";
}

std::string identity(const ReportFacts& facts) {
  const RunInfo& info = facts.input.info;
  const bool ours = !info.environment.empty();
  std::string html = "<dl class=\"identity\">";
  html += definition_html(ours ? "Plan" : "History", escape_html(info.name), "plan-name");
  html += definition_html("Seed", ours ? fmt::format("{}", info.seed) : "", "seed");
  html += definition_html("Nodes", ours || info.nodes == 0 ? "" : fmt::format("{}", info.nodes), "nodes");
  html += definition_html("Started", ours ? to_iso_text(info.started) : "", "started") + "</dl>";
  const auto command = [](std::string_view label, std::string_view id,
                          const std::vector<std::string>& words) {
    if (words.empty()) return std::string();
    return fmt::format(R"(<p class="repeat"><span>{}</span><code data-testid="{}">{}</code></p>)", label, id,
                       escape_html(command_words(words)));
  };
  return html + command("Run it again", "repeat", info.repeat) +
         command("Open a shell before it", "inspect", info.inspect);
}

std::string plants(const ReportFacts& facts) {
  std::string html;
  for (const std::string& plant : facts.input.info.plants) {
    const auto known = facts.input.plant_texts.find(plant);
    const std::string text = known == facts.input.plant_texts.end()
                                 ? "<code>ordeal list bugs</code> describes it"
                                 : escape_html(known->second);
    html += fmt::format(
        R"(<p class="notice" data-testid="plants"><strong>Planted bug {} is switched on:</strong> {}{}</p>)",
        escape_html(plant), text, text.ends_with('.') ? "" : ".");
  }
  return html;
}

std::string known_notice(const ReportFacts& facts) {
  const std::string words = known_words(facts.verdict);
  return words.empty() ? ""
                       : fmt::format(R"(<p class="notice" data-testid="known">{}</p>)", escape_html(words));
}

std::string time_note(const ReportFacts& facts) {
  if (facts.input.time_note.empty()) return "";
  return fmt::format(R"(<p class="notice" data-testid="time-note">{}</p>)",
                     escape_html(facts.input.time_note));
}

std::string limits(const ReportFacts& facts) {
  std::string items =
      "<li><strong>Valid</strong> means that the checks found no violation in these operations under "
      "these faults. Another seed may find one.</li>"
      "<li><strong>Invalid</strong> means that at least one check found a violation. One such run is "
      "enough to refute a guarantee.</li>"
      "<li>An <strong>ok</strong> operation took effect, and a <strong>fail</strong> operation did "
      "not. An <strong>info</strong> operation, such as one that timed out, may take effect at any "
      "time after it was sent, or never. The checks allow both.</li>";
  bool killed = false;
  for (const FaultRecord& fault : facts.faults) killed = killed || fault.traits().kind == FaultKind::kKill;
  if (killed) {
    items +=
        R"(<li data-testid="not-durability"><strong>A kill tests recovery, not durability.</strong> The )"
        "operating system keeps the unsynced writes of a killed process. To discard them, use the "
        "<code>power</code> fault.</li>";
  }
  return "<details class=\"limits\"><summary>What the verdict means</summary><ul>" + items +
         "</ul></details>";
}

}  // namespace

std::string verdict_section(const ReportFacts& facts) {
  const Words words = words_of(facts);
  const bool is_invalid = facts.verdict.verdict == RunVerdict::kInvalid;
  return verdict_banner(
      to_text(facts.verdict.verdict), words.mark, words.name,
      says(facts, words.says) + deciding_why(facts) + vacuous_reasons(facts) +
          (is_invalid ? "" : unchecked_list(facts)),
      known_notice(facts) + plants(facts) + time_note(facts) + gray_notice(facts) + system_html(facts));
}

SectionContent summary_section(const ReportFacts& facts) {
  // Under the headline, the list would push the picture of the violation off the first screen.
  const std::string unchecked =
      facts.verdict.verdict == RunVerdict::kInvalid ? log_quotes(facts) + unchecked_list(facts) : "";
  return {"Summary", figures(facts) + identity(facts) + excused_list(facts) + unchecked + limits(facts)};
}

}  // namespace ordeal::report
