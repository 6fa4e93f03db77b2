#include "controller/report/sections.h"

#include "checkers/simple/outages.h"
#include "controller/report/encode.h"
#include "controller/report/reasons.h"
#include "controller/store/store.h"
#include "controller/svg/svg.h"
#include "controller/timeline/effects.h"
#include "controller/timeline/wording.h"
#include "os/percent.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace ordeal::report {
namespace {

Html bounds_html(const TimeBounds& bounds) {
  if (bounds.earliest == bounds.latest) return Content(moment_words(bounds.earliest));
  return markup(R"(<span class="bounds">{:.3f} – {}</span>)", bounds.earliest.seconds(),
                moment_words(bounds.latest));
}

Html not_seen(std::string_view error) {
  return markup(R"(<span class="bad">not verified</span>{}{})", error.empty() ? "" : ": ", error);
}

// --- Timeline ---------------------------------------------------------------------------------------------

/// Empty if the run has no such file.
Html file_link(const ReportFacts& facts, std::string_view name) {
  return std::ranges::count(facts.input.files, name) == 0 ? Html()
                                                          : markup(R"(<a href="./{0}">{0}</a>)", name);
}

// --- Latency ----------------------------------------------------------------------------------------------

Html slices_table(const Slices& slices) {
  const auto latency = [](std::int64_t ns) { return ns < 0 ? "" : length_words(Duration(ns)); };
  std::vector<Cells> rows;
  for (std::size_t i = 0; i < slices.ok.size(); ++i) {
    rows.push_back({moment_words(slices.width * static_cast<std::int64_t>(i)), count_words(slices.ok[i]),
                    count_words(slices.fail[i]), count_words(slices.info[i]), latency(slices.p50[i]),
                    latency(slices.p95[i]), latency(slices.p99[i]), latency(slices.longest[i])});
  }
  return markup(
      R"(<details><summary>Show as a table</summary><div class="scroll tall" tabindex="0" role="group" aria-label="Table of rates and latencies">{}</div></details>)",
      cards_table("Completed operations and the latency of the ok ones, in intervals of " +
                      length_words(slices.width),
                  {"From", "ok", "fail", "info", "p50", "p95", "p99", "longest"}, rows, "", /*classes=*/""));
}

// --- Faults -----------------------------------------------------------------------------------------------

/// One square per ordered pair: row sends, column receives.
Html matrix_svg(const FaultRecord& fault, const MeasuredCuts& measured, std::uint32_t nodes) {
  constexpr int kCell = 12;
  const std::set<Cut> asked(fault.cuts.begin(), fault.cuts.end());
  std::string cells;
  for (std::uint32_t from = 0; from < nodes; ++from) {
    for (std::uint32_t to = 0; to < nodes; ++to) {
      const Cut pair{NodeId(from + 1), NodeId(to + 1)};
      if (from == to) continue;
      const bool cut = measured.cuts.contains(pair);
      const std::string title =
          fmt::format("{} to {}: {}", node_name(pair.from), node_name(pair.to), cut ? "blocked" : "open");
      const std::string classes =
          std::string(cut ? "cut" : "open") + (cut == asked.contains(pair) ? "" : " differs");
      cells +=
          svg::rect(to * kCell, from * kCell, kCell - 2, kCell - 2, {.classes = classes, .title = title});
    }
  }
  const std::string label = fmt::format("{} of {} directions blocked{}", measured.cuts.size(), measured.pairs,
                                        measured.cuts == asked ? ", as requested" : "");
  return Html::trusted(svg::picture(nodes * kCell, nodes * kCell, label, cells, {"matrix"})) +
         markup(R"(<span class="matrix-words">{}</span>)", label);
}

Html probed_html(const FaultRecord& fault, std::uint32_t nodes) {
  // A picture of a hundred nodes would be no picture.
  constexpr std::uint32_t kMatrixNodesMax = 16;
  const std::optional<MeasuredCuts> cuts = measured_cuts(fault.measured);
  if (cuts && (!fault.clients.empty() || nodes > kMatrixNodesMax))  // The matrix has nodes only.
    return markup("{} of {} directions blocked", cuts->cuts.size(), cuts->pairs);
  if (cuts) return matrix_svg(fault, *cuts, nodes);
  std::string words = describe_measured(fault.measured);
  if (const Value* totals = fault.measured_after.find("totals"))
    words = (fault.links.empty() ? "" : words + "; at ") + describe_measured(*totals);
  constexpr std::size_t kUnfoldedMax = 300;
  if (words.size() > kUnfoldedMax)
    return markup("<details><summary>Counters of each node</summary>{}</details>", words);
  return Content(words.empty() ? "–" : words);
}

/// The effect on the system comes first. The probe's figures follow.
Html measured_html(const FaultRecord& fault, std::uint32_t nodes) {
  const std::string effect = describe_effect(fault);
  if (effect.empty()) return probed_html(fault, nodes);
  return markup(R"(<div><div data-testid="fault-effect">Effect: {}.</div>{}</div>)", effect,
                probed_html(fault, nodes));
}

/// What the fault did to clients, from when it was asked for until the next one was.
std::string unserved_html(const FaultRecord& fault, const Outages& outages) {
  const auto outage = std::ranges::find_if(outages.faults, [&](const FaultOutage& each) {
    return each.in_force.from == fault.asked && each.kind == fault.kind;
  });
  if (outage == outages.faults.end()) return "–";
  std::string words = outage->nobody ? "all clients for " + length_words(outage->nobody->length()) : "";
  if (outage->some) {
    words += fmt::format("{}clients of {} for {}", words.empty() ? "" : "; ", node_name(outage->node),
                         length_words(outage->some->length()));
  }
  return words.empty() ? "none" : words;
}

Html details_html(const Value& details) {
  const Value::Map* map = details.as_map();
  if (map == nullptr) return Content(details.is_nil() ? "" : value_words(details));
  Html html;
  for (const auto& [name, value] : *map) {
    // Lists are for programs, which find them in verdict.json.
    if (value.as_map() != nullptr || value.as_list() != nullptr) continue;
    const std::string words = value.as_int() != nullptr && *value.as_int() >= 0
                                  ? count_words(static_cast<std::uint64_t>(*value.as_int()))
                              : value.as_double() != nullptr ? fmt::format("{:.3g}", *value.as_double())
                                                             : value_words(value);
    html += markup(R"(<span class="fact">{} <b>{}</b></span> )", name, words);
  }
  return html;
}

}  // namespace

SectionContent timeline_section(const ReportFacts& facts) {
  const std::size_t total = facts.digest.operations.size();
  const Html history = file_link(facts, file_names::kHistory);
  const Html note =
      facts.shown < total
          ? markup(
                R"(<p class="notice" data-testid="sampled">To keep this page small, the timeline shows {} of {} )"
                "operations. It prefers the offending ones and those that did not succeed. "
                "The rest is in {}. The counts, quantiles and rates include every operation.</p>",
                count_words(facts.shown), count_words(total),
                history.empty() ? markup("the history") : history)
          : Html();
  return {
      "Timeline",
      markup(
          R"({}<div id="timeline-parts" data-scripted>)"
          R"(<div id="timeline-view" class="view" tabindex="0" role="group" aria-label="Timeline of operations, leaders and faults" )"
          R"(aria-describedby="timeline-detail"><p class="noscript">The timeline needs JavaScript. The tables below work without it.</p></div>)"
          R"(<p id="timeline-detail" class="detail" role="status" aria-live="polite"></p></div>)"
          R"(<p class="caption">The upper rows show the leaders and the faults of each node. The lower rows )"
          "show the operations of each client. After an <em>info</em> outcome, a client continues as a new "
          R"(process.{}</p><p class="caption">To move, drag or use the arrow keys. To zoom, use Ctrl and the )"
          "wheel, two fingers, or <kbd>+</kbd> and <kbd>−</kbd>. Press <kbd>0</kbd> for the whole run. "
          "Press <kbd>n</kbd> or <kbd>p</kbd> for the next or the previous operation that did not "
          "succeed.</p>{}",
          note,
          facts.input.logs.logs.empty() ? ""
                                        : " A small tick in a node's row is a line of its log. Select an "
                                          "operation to read the lines around it.",
          reasons_table(facts))};
}

SectionContent messages_section(const ReportFacts& facts) {
  if (facts.input.diagram.empty()) return {};
  const Html log = file_link(facts, file_names::kMessages);
  // The simulator's diagram ends with the violation, so its frame opens at the end.
  const bool from_end = facts.input.diagram.find(" data-violation=") != std::string::npos;
  const bool framed = from_end || facts.verdict.verdict != RunVerdict::kInvalid;
  return {
      from_end ? "Messages before the violation" : "Messages",
      markup(
          R"(<div class="scroll{}{}" tabindex="0" role="group" aria-label="Messages between the nodes">{}</div>)"
          R"(<p class="caption">In this Lamport diagram, time runs downwards and each arrow is a message. {})"
          R"(Hover over a label to see its full text.{}</p>)",
          framed ? " diagram" : "", from_end ? " from-end" : "", Html::trusted(facts.input.diagram),
          from_end ? "The red line marks the violation. Scroll up for earlier events and the legend. " : "",
          log.empty() ? Html() : markup(" {} lists every message, event and fault.", log))};
}

SectionContent latency_section(const ReportFacts& facts) {
  if (!facts.input.timed) return {};
  const LatencyFigures& latency = facts.digest.latency;
  const Html figures = latency.count == 0
                           ? markup("<p>No operation succeeded, so there is no latency to show.</p>")
                           : markup(R"(<dl class="identity">{}{}{}{}</dl>)",
                                    definition_html("p50", length_words(latency.p50), "p50"),
                                    definition_html("p95", length_words(latency.p95)),
                                    definition_html("p99", length_words(latency.p99), "p99"),
                                    definition_html("longest", length_words(latency.longest)));
  return {"Rate and latency", markup(R"({}<div id="rate-view" class="view" data-scripted></div>)"
                                     R"(<div id="latency-view" class="view" data-scripted></div>{})",
                                     figures, slices_table(facts.digest.slices))};
}

SectionContent leaders_section(const ReportFacts& facts) {
  const std::vector<LeaderInterval>& leaders = facts.input.info.leaders;
  if (leaders.empty()) return {};
  std::vector<Cells> rows;
  for (const LeaderInterval& leader : leaders)
    rows.push_back({fmt::to_string(leader.term), node_name(leader.node), moment_words(leader.from),
                    moment_words(leader.to), length_words(leader.to - leader.from)});
  return {
      "Leaders",
      markup(R"(<p class="lead">Each node reported its own role. Two leaders at once are not a violation by )"
             "themselves, because an isolated leader may not know yet that it was "
             "replaced.</p><details><summary>{}</summary>{}</details>",
             count_words(leaders.size(), "period of leadership", "periods of leadership"),
             cards_table("Leaders by term", {"Term or ballot", "Leader", "From", "To", "Duration"}, rows))};
}

SectionContent faults_section(const ReportFacts& facts, bool is_over) {
  if (facts.faults.empty()) return {"Faults", markup("<p>No fault was injected.</p>")};
  const std::vector<Finding>& findings = facts.input.findings;
  const auto measured = std::ranges::find(findings, "availability", &Finding::checker);
  const Outages outages = measured == findings.end() ? Outages() : read_outages(measured->details);
  std::vector<Cells> rows;
  const std::uint32_t nodes = facts.input.info.nodes;
  for (const FaultRecord& fault : facts.faults) {
    rows.push_back({fault.kind, describe_targets(fault, nodes), moment_words(fault.asked),
                    fault.began ? bounds_html(*fault.began) : not_seen(fault.apply_error),
                    measured_html(fault, nodes), fault.stop_asked ? moment_words(*fault.stop_asked) : "",
                    fault.ended ? bounds_html(*fault.ended) : not_seen(fault.heal_error),
                    unserved_html(fault, outages)});
  }
  const Html heal = facts.input.info.environment.empty() || !is_over ? Html()
                    : facts.input.summary.healed
                        ? markup(
                              "<p>After the load, all faults were healed. A probe of every node and "
                              "link verified this.</p>")
                        : markup(R"(<p class="bad">The final heal could not be verified.</p>)");
  return {
      "Faults",
      markup(
          R"(<p class="lead">A probe verifies that each fault took effect, and later that it was healed. A )"
          "range of times gives the earliest and the latest possible moment. In a grid, rows are senders, "
          "columns are receivers, and a filled square is a blocked direction. Outage is the longest time "
          "without an answer before the next fault.</p>") +
          cards_table("Faults in order of injection",
                      {"Fault", "Targets", "Requested", "Took effect", "Measured", "Heal requested", "Healed",
                       "Outage"},
                      rows, "fault-row", "cards faults") +
          heal};
}

SectionContent checks_section(const ReportFacts& facts) {
  std::vector<Cells> rows;
  for (const Finding& finding : facts.input.findings) {
    rows.push_back({finding.checker, markup(R"(<span class="tag {0}">{0}</span>)", to_text(finding.verdict)),
                    markup(R"({}<div class="facts">{}</div>)", finding.why, details_html(finding.details))});
  }
  if (rows.empty()) return {"Checks", markup("<p>No checker ran on this history.</p>")};
  return {"Checks",
          cards_table("The result of each checker", {"Checker", "Verdict", "Finding"}, rows, "finding")};
}

SectionContent machine_section(const ReportFacts& facts) {
  const RunInfo& info = facts.input.info;
  const MachineInfo& machine = info.machine;
  Html html = definition_html("Cores", machine.cores == 0 ? "" : fmt::format("{}", machine.cores));
  html += definition_html("Memory", machine.memory_bytes == 0 ? "" : bytes_words(machine.memory_bytes));
  html += definition_html("Kernel", machine.kernel);
  html += definition_html("Operating system", machine.distribution);
  html += definition_html(
      "fdatasync", machine.fdatasync_per_second
                       ? count_words(static_cast<std::uint64_t>(*machine.fdatasync_per_second)) + " a second"
                       : "");
  for (const auto& [what, version] : info.versions) html += definition_html(what, version);
  html = markup(R"(<dl class="identity">{}</dl>)", html);
  std::vector<Cells> phases;
  for (const PhaseSpan& phase : info.phases)
    phases.push_back({phase.name, moment_words(phase.from), moment_words(phase.to)});
  if (!phases.empty()) html += cards_table("Phases of the run", {"Phase", "From", "To"}, phases);
  return {"Machine and versions", html};
}

SectionContent plan_section(const ReportFacts& facts) {
  Html files;
  for (const std::string& file : facts.input.files)
    files += markup(R"(<li><a href="./{}">{}</a></li>)", os::percent_encode(file, os::Slash::kKeep), file);
  if (facts.input.plan_text.empty() && files.empty()) return {};
  const std::string command = command_words(facts.input.info.command);
  return {"Plan as executed",
          markup(R"({}<pre tabindex="0" data-testid="plan">{}</pre>{})",
                 command.empty() ? Html() : markup("<p>Command: <code>{}</code></p>", command),
                 facts.input.plan_text,
                 files.empty() ? Html()
                               : markup(R"(<h3>Files of this run</h3><ul class="files">{}</ul>)", files))};
}

}  // namespace ordeal::report
