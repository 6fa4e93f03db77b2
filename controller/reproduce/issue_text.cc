#include "controller/reproduce/issue_text.h"

#include "checkers/driver/models.h"
#include "common/text_parts.h"
#include "common/user_text.h"
#include "controller/report/encode.h"
#include "controller/report/node_names.h"
#include "controller/reproduce/redactor.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace ordeal::reproduce {
namespace {

constexpr std::size_t kListedMax = 30;

/// A tracker then shows it as it is, and notifies nobody.
std::string escaped(std::string_view text) {
  std::string plain;
  for (const char c : terminal_text(text, 2000)) {
    if (std::string_view("\\`*_[]<>|&~").find(c) != std::string_view::npos) plain += '\\';
    plain += c == '@' ? "@<!---->" : std::string(1, c);
  }
  return plain;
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
  for (const auto& [name, value] : run.plan.system.options)
    options.push_back(fmt::format("{}={}", name, value));
  const std::string rate =
      !issue.shrunk
          ? "Not measured. This is one run"
          : fmt::format(
                "The plan {}. Each run plays the faults {}", issue.shrunk->rate_text(),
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
  std::string text = "\n## Start the nodes\n\n";
  if (scenario.has_processes()) {
    text += fmt::format(
        "Save this block and the next as `steps.sh`, beside the folder `system`. Run `sudo unshare --net "
        "--mount --pid --fork --mount-proc bash -v steps.sh`.\n"
        "All its processes and addresses end with it. It needs iproute2, and may use curl, jq, iptables and "
        "strace. The data and the logs stay in a new folder in `/var/tmp`, which it sees as `{}`.\n",
        kRunRoot);
  } else if (scenario.system == nullptr) {
    text += "Only Ordeal can start these nodes.\n";
  } else {
    text += run.info.environment == "docker" && !issue.images.empty()
                ? "Start the application with `docker compose up --build --wait`."
                : "Start the system as usual.";
    text += " In the commands below, replace the name of a node with its address.\n";
  }
  if (const std::string start = start_script(scenario); !start.empty()) text += "\n" + block("sh", start);
  const auto earlier =
      static_cast<std::size_t>(std::ranges::count_if(
          run.faults, [&](const report::FaultRecord& fault) { return fault.asked <= run.shown_at(); })) -
      scenario.faults().size();
  return text +
         fmt::format(
             "\n## Steps\n\nThese are the faults, and the requests that show the violation, with their times "
             "in the run. Replies follow `->`.\n"
             "All the while, {} sent further requests{}.{}{}\n\n{}",
             plural(run.plan.load.concurrency, "client"),
             run.plan.load.rate == 0 ? "" : fmt::format(", up to {} a second in all", run.plan.load.rate),
             earlier == 0 ? ""
                          : fmt::format(" The steps leave out {} of the run.",
                                        plural(earlier, issue.shrunk ? "repeated fault" : "other fault")),
             run.info.leaders.empty()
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

}  // namespace

std::string issue_text(const Issue& issue) {
  const FailedRun& run = issue.scenario.run;
  const report::Headline& headline = run.verdict.headline;
  const std::vector<const report::FaultRecord*> faults = issue.scenario.faults();
  std::vector<std::string> kinds;
  for (const report::FaultRecord* fault : faults) {
    const std::string kind = fault->traits().kind == FaultKind::kDisk ? "disk " + fault->shape : fault->kind;
    if (std::ranges::count(kinds, kind) == 0) kinds.push_back(kind);
  }
  const Contents& contents = issue.contents;
  return fmt::format(
      "# {}: {} {}\n\n{}\n\n{}{}{}\n## Repeat it with Ordeal\n\n{}\n{}`report.html` has the whole run, with "
      "a picture of the violation.\n\n"
      "The attached folder has these files:\n\n{}{}{}",
      escaped(run.info.protocol), escaped(headline.kind),
      kinds.empty() ? "without a fault" : "after " + escaped(report::join_words(kinds)),
      escaped(headline.text), facts_of(issue), steps_of(issue), logs_of(issue),
      block("", report::command_words(run.info.repeat) + "\n"),
      issue.scenario.system == nullptr ? "" : "That runs the programs in `system`, so read them first. ",
      list_of(contents.included), contents.missing.empty() ? "" : "\nYou must supply these:\n\n",
      list_of(contents.missing));
}

}  // namespace ordeal::reproduce
