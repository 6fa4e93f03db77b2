#include "tools/reproduce/issue_text.h"

#include "checkers/driver/models.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/report/encode.h"
#include "controller/report/headline/situation.h"
#include "controller/report/node_names.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::reproduce {
namespace {

constexpr std::size_t kListedMax = 30;
/// Trackers limit the length of a text.
constexpr std::size_t kShownScriptBytesMax = 20'000;

std::string escaped(std::string_view text) {
  return report::escape_markdown(terminal_text(text, 2000));
}

std::string block(std::string_view language, const std::string& text) {
  std::string fence = "```";
  while (text.find(fence) != std::string::npos) fence += '`';
  return fmt::format("{0}{1}\n{2}{0}\n", fence, language, text);
}

std::string list_of(std::vector<std::string> items) {
  if (items.size() > kListedMax) {
    items[kListedMax - 1] = fmt::format("and {} more", items.size() - kListedMax + 1);
    items.resize(kListedMax);
  }
  std::string text;
  for (const std::string& item : items) text += fmt::format("- {}\n", escaped(item));
  return text;
}

std::string guarantee_of(const FailedRun& run) {
  static const std::map<std::string_view, std::string_view> by_anomaly = {
      {"lost", "Durability: an acknowledged write is never lost"},
      {"lost-write", "Durability: an acknowledged write is never lost"},
      {"stale", "A read sees every write that was acknowledged before it began"},
      {"duplicated", "A request that is sent once takes effect at most once"},
      {"duplicate-elements", "A request that is sent once takes effect at most once"},
      {"unexpected", "A read returns only what was written, and a refused write has no effect"},
      {"broken-invariant", "The invariant of `check` holds again once a fault is over"},
      {"wrong-value", "An acknowledged write ends with the stated values"},
      {"leftover", "An acknowledged write leaves no row where none may stay"},
      {"half-done", "Atomicity: an acknowledged write takes effect wholly"},
      {"diverged", "All replicas have the same data in the end"},
      {"out-of-bounds", "A counter counts each acknowledged addition exactly once"},
      {"wrong-total", "A transfer between two accounts never changes their total"},
      {"crashed", "A node does not exit by itself, and can start again after a fault"},
      {"recovery-too-long", "The system serves again once a fault is over"},
      {"node-not-recovered", "Every node serves again once a fault is over"},
      {"kind-not-recovered", "Every kind of request is served again once a fault is over"},
      {"test-not-recovered", "The system's tests pass again once a fault is over"},
      {"broken-assertion", "The program's own assertions hold"},
      {"forbidden-line", "No node logs a line that stands for a bug"},
      {"system-invariant", "The system's own invariant holds"}};
  const std::string anomaly = run.anomaly();
  if (run.info.workload == "unique-ids" && anomaly == "duplicated") return "No ID is given out twice";
  if (by_anomaly.contains(anomaly)) return std::string(by_anomaly.at(anomaly));
  static const std::map<std::string_view, std::string_view> known = {
      {"linearizable",
       "Linearizability: a read returns the value of the latest write that was acknowledged before it began, "
       "or a newer one"},
      {"footprints", "An acknowledged write takes effect wholly and once"},
      {"background-work", "Work in the background goes on after a fault"},
      {"availability", "No node crashes, and the system serves again after a fault"},
      {"health", "Every component is healthy again after a fault"}};
  const std::string& checker =
      run.verdict.headline.checker == "live" ? "linearizable" : run.verdict.headline.checker;
  if (known.contains(checker)) return std::string(known.at(checker));
  const auto model = std::ranges::find(list_models(), checker, &ModelInfo::name);
  return model == list_models().end() ? fmt::format("The check {}", checker)
                                      : fmt::format("{}: {}", checker, model->text);
}

std::string facts_of(const Issue& issue) {
  const FailedRun& run = issue.scenario.run;
  const auto version = [&](const std::string& name) {
    return run.info.versions.contains(name) ? run.info.versions.at(name) : "";
  };
  std::vector<std::string> options;
  options.reserve(run.plan.system.options.size());
  for (const auto& [name, value] : run.plan.system.options)
    options.push_back(fmt::format("{}={}", name, value));
  const std::string rate =
      !issue.shrunk
          ? "Not measured. This is one run"
          : fmt::format(
                "The plan {}. Each run injects the faults {}", issue.shrunk->rate_text(),
                issue.shrunk->repeat == 1 ? "once" : fmt::format("up to {} times", issue.shrunk->repeat));
  std::string text = "| | |\n|---|---|\n";
  for (const auto& [name, value] : std::vector<std::pair<std::string_view, std::string>>{
           {"Version", !issue.images.empty() ? fmt::to_string(fmt::join(issue.images, ", "))
                                             : version(run.info.protocol)},
           {"Setup", fmt::format("{}, {}", plural(run.info.nodes, "node"),
                                 run.info.environment == "local" ? "each in a network namespace"
                                                                 : "environment " + run.info.environment)},
           {"Options", fmt::to_string(fmt::join(options, ", "))},
           {"Machine", fmt::format("{}, {}", run.info.machine.distribution, run.info.machine.kernel)},
           {"Guarantee", guarantee_of(run)},
           {"Failure rate", rate},
           {"Found with", "Ordeal " + version("ordeal")}}) {
    if (!value.empty()) text += fmt::format("| {} | {} |\n", name, escaped(value));
  }
  return text;
}

std::string steps_of(const Issue& issue) {
  const Scenario& scenario = issue.scenario;
  const FailedRun& run = scenario.run;
  std::string text = scenario.has_script() ? "\n## Run it\n\n" : "\n## Start the nodes\n\n";
  if (scenario.has_script()) {
    text += fmt::format(
        "Run `sudo bash {}` in the attached folder. It does not need Ordeal. It runs the programs in "
        "`system`, so read them first.\n"
        "It starts the nodes, sends the run's operations through the client, and injects the faults. Its "
        "last line says whether the bug showed.\n"
        "Its processes, addresses and mounts are in namespaces that end with it. `--no-faults` leaves the "
        "faults out.\n",
        kScriptFile);
    if (const std::string& script = issue.script.files.at(kScriptFile); script.size() <= kShownScriptBytesMax)
      text += fmt::format("\n<details><summary>{}</summary>\n\n{}\n</details>\n", kScriptFile,
                          block("bash", printable(script)));
  } else if (scenario.has_processes()) {
    text += "`system/system.yaml` has the command of each node.\n";
  } else if (scenario.system == nullptr) {
    text += "Only Ordeal can start these nodes.\n";
  } else {
    text += run.info.environment == "docker" && !issue.images.empty()
                ? "Start the application with `docker compose up --build --wait`."
                : "Start the system as usual.";
    text += " In the commands below, replace the name of a node with its address.\n";
  }
  const auto earlier =
      static_cast<std::size_t>(std::ranges::count_if(
          run.faults, [&](const report::FaultRecord& fault) { return fault.asked <= run.shown_at(); })) -
      scenario.faults().size();
  return text +
         fmt::format(
             "\n## Steps\n\nThese are the faults, and the requests that show the violation, with their times "
             "in the run. Replies, if they are included, follow `->`.\n"
             "All the while, {} sent further requests{}.{}{}\n\n{}",
             plural(run.plan.load.concurrency, "client"),
             run.plan.load.rate == 0 ? "" : fmt::format(", up to {} a second in all", run.plan.load.rate),
             earlier == 0 ? ""
                          : fmt::format(" The steps leave out {} of the run.",
                                        plural(earlier, issue.shrunk ? "repeated fault" : "other fault")),
             run.info.leaders.empty() || scenario.has_script()
                 ? ""
                 : "\nIf another node leads in your run, swap the two nodes in the steps.",
             block("sh", steps_script(scenario)));
}

std::string logs_of(const Issue& issue) {
  std::string lines;
  for (const campaign::LogLine& line : issue.log_lines) {
    lines +=
        fmt::format("{:>7}  {}  {}\n",
                    line.at && *line.at <= issue.scenario.run.verdict.length + seconds(1)
                        ? fmt::format("{:.1f} s", line.at->seconds())
                        : "",
                    report::with_node_names(node_name(line.quote.node), issue.scenario.run.info.node_names),
                    line.quote.text);
  }
  if (!issue.has_logs) return "";
  if (lines.empty()) return "\n## Logs\n\nNo node logged an unusual line during these steps.\n";
  return "\n## Logs\n\nThe nodes logged these lines during the steps, and none like them before the first "
         "fault. Each kind of line is shown once.\n\n" +
         block("", lines);
}

/// The faults of the rounds that have the headline's anomaly. A run without that table has only the steps.
std::vector<const report::FaultRecord*> blamed_faults(const Scenario& scenario) {
  const FailedRun& run = scenario.run;
  if (run.verdict.rounds.empty()) return scenario.faults();
  const auto has_anomaly = [anomaly = run.anomaly()](const report::RoundResult& round) {
    return std::ranges::count(round.anomalies, anomaly, &report::RoundAnomaly::code) > 0;
  };
  const bool is_listed = std::ranges::any_of(run.verdict.rounds, has_anomaly);
  std::vector<const report::FaultRecord*> blamed;
  for (const report::RoundResult& round : run.verdict.rounds) {
    if (is_listed ? !has_anomaly(round) : round.outcome != report::RoundOutcome::kFailed) continue;
    for (const report::FaultRecord& fault : run.faults) {
      if (fault.asked >= round.began && fault.asked < round.ended) blamed.push_back(&fault);
    }
  }
  return blamed;
}

std::string title_of(const Scenario& scenario) {
  std::vector<std::string> kinds;
  for (const report::FaultRecord* fault : blamed_faults(scenario)) {
    const FaultKind kind = fault->traits().kind;
    const std::string name = kind == FaultKind::kPower ? "power loss"
                             : kind == FaultKind::kDisk || kind == FaultKind::kPackets
                                 ? fault->kind + " " + fault->shape
                                 : fault->kind;
    if (std::ranges::count(kinds, name) == 0) kinds.push_back(name);
  }
  return fmt::format("{}: {}{}", scenario.run.info.protocol, scenario.run.verdict.headline.kind,
                     scenario.faults().empty() ? " without a fault"
                     : kinds.empty()           ? ""
                                               : " after " + report::join_words(kinds));
}

/// What a reader must know before trying it.
std::string result_of_script(const Issue& issue) {
  if (!issue.scenario.has_script())
    return "> **This report has no script.** Its steps have not been tried. They say which faults they "
           "cannot inject.\n";
  std::string text = fmt::format("> **{}**\n", issue.contents.verification.text);
  for (const std::string& limit : issue.script.limits) text += fmt::format("> {}\n", escaped(limit));
  return text;
}

}  // namespace

std::string issue_text(const Issue& issue) {
  const FailedRun& run = issue.scenario.run;
  const Contents& contents = issue.contents;
  return fmt::format(
      "# {}\n\n{}\n{}\n\n{}{}{}\n## Repeat it with Ordeal\n\n{}\n{}`report.html` has the whole run, with "
      "a picture of the violation.\n\n"
      "The attached folder has these files:\n\n{}{}{}{}{}",
      escaped(title_of(issue.scenario)), result_of_script(issue), escaped(run.verdict.headline.text),
      facts_of(issue), steps_of(issue), logs_of(issue),
      block("", report::command_words(run.info.repeat) + "\n"),
      issue.scenario.system == nullptr ? "" : "That runs the programs in `system`, so read them first. ",
      list_of(contents.included), contents.left_out.empty() ? "" : "\nThe sender left these out:\n\n",
      list_of(contents.left_out), contents.missing.empty() ? "" : "\nYou must supply these:\n\n",
      list_of(contents.missing));
}

}  // namespace ordeal::reproduce
