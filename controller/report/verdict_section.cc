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
  Html says;
};

/// The property that a checker tests, as a noun.
Html model_words(const std::string& checker) {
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
  if (known != kNouns.end()) return markup("<strong>{}</strong>", known->second);
  return markup("the <strong>{}</strong> check", checker);
}

/// The models of the findings with this verdict, as a list in words.
Html models_with(const ReportFacts& facts, Verdict verdict) {
  std::vector<std::string> models;
  for (const Finding& finding : facts.input.findings) {
    // The monitor of the load has no model of its own.
    if (finding.verdict != verdict || finding.checker == "live") continue;
    std::string model = model_words(finding.checker).source();
    if (std::ranges::find(models, model) == models.end()) models.push_back(std::move(model));
  }
  return Html::trusted(join_words(models));
}

Html valid_words(const ReportFacts& facts) {
  const Html models = models_with(facts, Verdict::kValid);
  if (models.empty()) return markup("No violation was found.");
  return markup("No violation was found. This run satisfies {}.", models);
}

Html invalid_words(const ReportFacts& facts) {
  const Html models = models_with(facts, Verdict::kInvalid);
  Html violated =
      models.empty() ? markup("This run has a violation.") : markup("This run violates {}.", models);
  if (!facts.input.beyond_promise) return violated;
  return violated + markup(" The system does not guarantee that under this plan.");
}

Words words_of(const ReportFacts& facts) {
  switch (facts.verdict.verdict) {
    case RunVerdict::kValid:
      return {"✓", "Valid", valid_words(facts)};
    case RunVerdict::kInvalid:
      return {"✗", "Invalid", invalid_words(facts)};
    case RunVerdict::kUnknown:
      if (std::ranges::count(facts.input.findings, std::string("lesson"), &Finding::checker) != 0)
        return {"?", "Hidden", markup("This run is an exercise.")};
      return {"?", "Unknown", markup("The check could not decide whether this run is valid.")};
    case RunVerdict::kVacuous:
      return {"∅", "Vacuous", markup("No violation was found, but the run proves nothing:")};
  }
  return {};
}

/// Of an unknown verdict: why. What an invalid one rests on is the headline, and the violation below.
Html deciding_why(const ReportFacts& facts) {
  if (!facts.verdict.headline.text.empty()) return {};
  for (const Finding& finding : facts.input.findings) {
    const bool decides =
        (facts.verdict.verdict == RunVerdict::kInvalid && finding.verdict == Verdict::kInvalid) ||
        (facts.verdict.verdict == RunVerdict::kUnknown && finding.verdict == Verdict::kUnknown);
    if (decides) return markup(R"(<p class="why">{}</p>)", finding.why);
  }
  if (facts.input.findings.empty()) return markup("<p class=\"why\">No checker ran on this history.</p>");
  return {};
}

/// What happened, first of all; without a violation what the verdict means.
Html says(const ReportFacts& facts, const Html& meaning) {
  const std::string& headline = facts.verdict.headline.text;
  if (headline.empty()) return markup(R"(<p class="says">{}</p>)", meaning);
  return markup(R"(<p class="says" data-testid="headline">{}</p><p class="why">{}</p>)", headline, meaning);
}

Html vacuous_reasons(const ReportFacts& facts) {
  const std::vector<std::string> reasons = texts_of(facts.verdict.vacuous);
  if (reasons.empty()) return {};
  Html items;
  for (const std::string& reason : reasons) items += markup("<li data-testid=\"vacuous\">{}</li>", reason);
  const Html lead = facts.verdict.verdict == RunVerdict::kVacuous
                        ? Html()
                        : markup("<p>The run also missed these expectations of its plan:</p>");
  return markup(R"({}<ul class="reasons">{}</ul>)", lead, items);
}

Html titled_list(const Html& title, const Html& items) {
  if (items.empty()) return {};
  return markup(R"(<p class="why">{}:</p><ul class="reasons why">{}</ul>)", title, items);
}

Html log_quotes(const ReportFacts& facts) {
  Html items;
  for (const auto& [node, text] : facts.verdict.log_lines)
    items += markup(R"(<li data-testid="log-line">{}: <code>{}</code></li>)", node_name(node), text);
  return titled_list(markup("Unusual lines in the nodes' logs"), items);
}

Html excused_list(const ReportFacts& facts) {
  Html items;
  for (const Excused& entry : facts.verdict.excused)
    items += markup("<li>{}. That is not a violation, because {}.</li>", entry.what, entry.why);
  return titled_list(markup("Excused"), items);
}

Html unchecked_list(const ReportFacts& facts) {
  Html items;
  for (const Unchecked& entry : facts.verdict.unchecked)
    items += markup("<li data-testid=\"unchecked\">{}</li>", entry.text);
  return titled_list(markup("Not checked"), items);
}

Html figure(std::string_view id, std::string_view label, std::string_view number, std::string_view note) {
  return markup(
      R"(<div class="figure"><dt>{}</dt><dd><span class="number" data-testid="{}">{}</span>{}</dd></div>)",
      label, id, number, note.empty() ? Html() : markup(R"( <small>{}</small>)", note));
}

Html figures(const ReportFacts& facts) {
  const OutcomeCounts& ops = facts.verdict.operations;
  const FaultCounts& faults = facts.verdict.faults;
  const double length = facts.input.timed ? facts.digest.end.seconds() : 0;
  const auto of_load = std::ranges::count(facts.digest.operations, true, &DigestOperation::of_load);
  Html html = figure(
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
  return markup(R"(<dl class="figures">{}</dl>)", html);
}

std::string version_words(const RunInfo& info, const std::string& program) {
  const auto version = info.versions.find(program);
  return version == info.versions.end() ? "" : version->second;
}

/// A random plan sets dozens of options, and would push the picture off the first screen.
Html options_html(const ReportFacts& facts) {
  constexpr std::size_t kCharactersMax = 110;
  std::vector<std::string> settings;
  settings.reserve(facts.input.options.size());
  for (const auto& [name, value] : facts.input.options) settings.push_back(fmt::format("{}={}", name, value));
  const std::string all = printable(fmt::format("{}", fmt::join(settings, ", ")));
  const std::string shown = clip(all, kCharactersMax);
  if (shown == all || facts.input.plan_text.empty()) return Content(all);
  return markup(R"({} <a href="#plan">all {}</a>)", shown, settings.size());
}

Html player_link(const ReportFacts& facts) {
  if (std::ranges::count(facts.input.files, kPlayerFile) == 0) return {};
  return markup(R"(<a href="./{}{}"><strong>▶ Watch step by step</strong></a>)", kPlayerFile,
                facts.verdict.verdict == RunVerdict::kInvalid ? "#violation" : "");
}

/// What was tested. Nothing for the history of another tool.
Html system_html(const ReportFacts& facts) {
  const RunInfo& info = facts.input.info;
  if (info.environment.empty()) return {};
  return markup(R"(<dl class="system">{}</dl>)",
                definition_html("Player", player_link(facts), "player") +
                    definition_html("System", info.protocol, "protocol") +
                    definition_html("Version", version_words(info, info.protocol), "version") +
                    definition_html("Nodes", info.nodes == 0 ? "" : fmt::format("{}", info.nodes), "nodes") +
                    definition_html("Workload", info.workload, "workload") +
                    definition_html("Environment", info.environment, "environment") +
                    definition_html("Ordeal", version_words(info, "ordeal"), "ordeal-version") +
                    definition_html("Options", options_html(facts), "options"));
}

/// As logs write a time: "2026-11-25T06:22:55.120Z".
std::string millisecond_text(WallTime time) {
  std::string text = to_iso_text(time);
  return text.insert(text.size() - 1, fmt::format(".{:03}", time.ns() / 1'000'000 % 1000));
}

Html identity(const ReportFacts& facts) {
  const RunInfo& info = facts.input.info;
  const bool ours = !info.environment.empty();
  Html html = definition_html(ours ? "Plan" : "History", info.name, "plan-name");
  html += definition_html("Seed", ours ? fmt::format("{}", info.seed) : "", "seed");
  html += definition_html("Nodes", ours || info.nodes == 0 ? "" : fmt::format("{}", info.nodes), "nodes");
  html += definition_html("Started", ours ? to_iso_text(info.started) : "", "started");
  if (const std::optional<WallTime>& zero = facts.input.logs.zero)
    html += definition_html("Second 0 of this report", millisecond_text(*zero), "time-zero");
  const bool is_of_search = info.command.size() > 1 && info.command[1] == "search";
  const auto command = [](std::string_view label, std::string_view id,
                          const std::vector<std::string>& words) {
    if (words.empty()) return Html();
    return markup(R"(<p class="repeat"><span>{}</span><code data-testid="{}">{}</code></p>)", label, id,
                  command_words(words));
  };
  return markup(R"(<dl class="identity">{}</dl>)", html) +
         command(is_of_search ? "Run it again from the search's folder" : "Run it again", "repeat",
                 info.repeat) +
         command("Open a shell before it", "inspect", info.inspect);
}

Html plants(const ReportFacts& facts) {
  Html html;
  for (const std::string& plant : facts.input.info.plants) {
    const auto known = facts.input.plant_texts.find(plant);
    const Html text = known == facts.input.plant_texts.end()
                          ? markup("<code>ordeal list bugs</code> describes it")
                          : Content(known->second);
    html += markup(
        R"(<p class="notice" data-testid="plants"><strong>Planted bug {} is switched on:</strong> {}{}</p>)",
        plant, text, text.source().ends_with('.') ? "" : ".");
  }
  return html;
}

Html known_notice(const ReportFacts& facts) {
  const std::string words = known_words(facts.verdict);
  return words.empty() ? Html() : markup(R"(<p class="notice" data-testid="known">{}</p>)", words);
}

Html time_note(const ReportFacts& facts) {
  if (facts.input.time_note.empty()) return {};
  return markup(R"(<p class="notice" data-testid="time-note">{}</p>)", facts.input.time_note);
}

Html limits(const ReportFacts& facts) {
  Html items = markup(
      "<li><strong>Valid</strong> means that the checks found no violation in these operations under "
      "these faults. Another seed may find one.</li>"
      "<li><strong>Invalid</strong> means that at least one check found a violation. One such run is "
      "enough to refute a guarantee.</li>"
      "<li>An <strong>ok</strong> operation took effect, and a <strong>fail</strong> operation did "
      "not. An <strong>info</strong> operation, such as one that timed out, may take effect at any "
      "time after it was sent, or never. The checks allow both.</li>");
  bool killed = false;
  for (const FaultRecord& fault : facts.faults) killed = killed || fault.traits().kind == FaultKind::kKill;
  if (killed) {
    items += markup(
        R"(<li data-testid="not-durability"><strong>A kill tests recovery, not durability.</strong> The )"
        "operating system keeps the unsynced writes of a killed process. To discard them, use the "
        "<code>power</code> fault.</li>");
  }
  return markup(R"(<details class="limits"><summary>What the verdict means</summary><ul>{}</ul></details>)",
                items);
}

}  // namespace

Html verdict_section(const ReportFacts& facts) {
  const Words words = words_of(facts);
  const bool is_invalid = facts.verdict.verdict == RunVerdict::kInvalid;
  return verdict_banner(
      to_text(facts.verdict.verdict), words.mark, words.name,
      says(facts, words.says) + deciding_why(facts) + vacuous_reasons(facts) +
          (is_invalid ? Html() : unchecked_list(facts)),
      known_notice(facts) + plants(facts) + time_note(facts) + gray_notice(facts) + system_html(facts));
}

SectionContent summary_section(const ReportFacts& facts) {
  // Under the headline, the list would push the picture of the violation off the first screen.
  const Html unchecked =
      facts.verdict.verdict == RunVerdict::kInvalid ? log_quotes(facts) + unchecked_list(facts) : Html();
  return {"Summary", figures(facts) + identity(facts) + excused_list(facts) + unchecked + limits(facts)};
}

}  // namespace ordeal::report
