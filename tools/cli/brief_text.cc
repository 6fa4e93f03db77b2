#include "tools/cli/brief_text.h"

#include "checkers/anomaly_table.h"
#include "checkers/detail_members.h"
#include "checkers/lost_writes.h"
#include "common/user_text.h"
#include "controller/report/anomaly_words.h"
#include "controller/report/headline/subject.h"
#include "controller/report/known_text.h"
#include "controller/report/node_names.h"
#include "controller/report/round_table.h"
#include "controller/results/verdict_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/commands/same_error.h"
#include "controller/timeline/anomaly_kinds.h"
#include "controller/timeline/wording.h"
#include "tools/cli/rounds_text.h"
#include "tools/cli/terminal.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <vector>

namespace ordeal::cli {
namespace {

constexpr std::size_t kBriefStepsMax = 5;
constexpr std::size_t kBriefSentenceMax = 300;
constexpr std::string_view kOffendingMark = "✗";

std::string brief_sentence(std::string_view text) {
  return report::clip(terminal_text(text, text.size()), kBriefSentenceMax);
}

/// A long list by the elements in question. If none is known, by its end, because the newest usually are.
std::optional<std::string> long_list_words(const Value& value, const Value::List& added) {
  constexpr std::size_t kElementsShown = 8;
  const Value::List* list = value.as_list();
  if (list == nullptr || list->size() <= 2 * kElementsShown) return std::nullopt;
  std::string words = report::count_words(list->size()) + " elements";
  for (const Value& element : added) {
    const auto count = std::ranges::count(*list, element);
    words += fmt::format(", {} {}{}", count == 0 ? "without" : "with", to_text(element),
                         count > 1 ? fmt::format(" {} times", count) : "");
  }
  const Value::List last(list->end() - kElementsShown, list->end());
  return added.empty() ? fmt::format("{}, ending in {}", words, to_text(Value(last))) : words;
}

/// What the headline's operations add to the key.
Value::List added_to(const Value& key, const report::Headline& headline, const HistoryTable& history) {
  Value::List added;
  for (const std::size_t position : headline.operations) {
    const Op invoke = history.op(position);
    if (invoke.f == "add" && invoke.key == key) added.push_back(invoke.value);
  }
  return added;
}

/// "key r9: write 3-7".
std::string action_words(const Op& invoke, const std::optional<Op>& complete, const Value::List& added) {
  std::string words = report::operation_words(invoke, complete ? &*complete : nullptr);
  if (complete && complete->type == OpType::kOk) {
    const std::optional<std::string> elements = long_list_words(complete->value, added);
    if (invoke.f == "read" && elements) words = "read → " + *elements;
  }
  return invoke.key.is_nil() ? words : fmt::format("key {}: {}", report::value_words(invoke.key), words);
}

/// A table, whose last column is the action.
std::string operation_rows(const report::Headline& headline, const HistoryTable& history,
                           const report::RunInfo& info) {
  std::vector<std::vector<std::string>> rows;
  for (const std::size_t position : headline.operations) {
    const Op invoke = history.op(position);
    const std::optional<std::size_t> end = report::completion_of(history, position);
    const std::optional<Op> complete = end ? std::optional(history.op(*end)) : std::nullopt;
    const NodeId node = complete && complete->node != kNoNode ? complete->node : invoke.node;
    const std::string until = complete ? report::moment_words(complete->time) : "the end";
    rows.push_back({fmt::format("[{}]", history.number(position)),
                    history.has_times() ? fmt::format("{:.3f} to {}", invoke.time.seconds(), until) : "",
                    fmt::format("process {}", invoke.process.value()),
                    node == kNoNode ? "" : "at " + report::with_node_names(node_name(node), info.node_names),
                    action_words(invoke, complete, added_to(invoke.key, headline, history))});
  }
  std::string out;
  for (std::size_t row = 0; row < rows.size(); ++row) {
    std::string cells;
    for (std::size_t column = 0; column + 1 < rows[row].size(); ++column) {
      std::size_t width = 0;
      for (const auto& each : rows) width = std::max(width, each[column].size());
      if (width > 0) cells += fmt::format("{:<{}}  ", rows[row][column], width);
    }
    const bool offends = headline.operations[row] == headline.offending;
    const std::string line = brief_sentence(cells + rows[row].back());
    out += fit_output(fmt::format("{} {}\n", offends ? kOffendingMark : " ", line), cells.size() + 2);
  }
  return out;
}

std::string omission_row(std::size_t count) {
  return count == 0 ? "" : fmt::format("  and {} more, which --verbose and the report show\n", count);
}

/// The steps of a crash are not operations, and have no number.
std::string step_rows(const Witness& witness, bool numbered) {
  const std::size_t shown = std::min(witness.stuck.size(), kBriefStepsMax);
  std::string out;
  for (std::size_t i = 0; i < shown; ++i) {
    const WitnessStep& step = witness.stuck[i];
    out +=
        fmt::format("  {}{}\n", numbered ? fmt::format("[{}] ", step.invoke) : "", brief_sentence(step.text));
  }
  return fit_output(out, 4) + omission_row(witness.stuck.size() - shown);
}

/// What `write` printed for a right write, and for the first wrong one of each kind, unless they differ
/// only in ids.
std::string reply_rows(const Finding& finding) {
  const auto& examples = detail_list(finding.details, "examples");
  const auto is_like_first = [&](const Value& each) {
    return is_same_error(detail_text(each, "reply"), detail_text(examples.front(), "reply"));
  };
  if (examples.size() > 1 && std::ranges::all_of(examples, is_like_first)) return "";
  std::string out;
  for (const Value& example : examples) {
    if (const std::string reply = detail_text(example, "reply"); !reply.empty())
      out += fmt::format("  the reply to a {} write: {}\n", terminal_text(detail_text(example, "state")),
                         brief_sentence(reply));
  }
  return fit_output(out, 4);
}

bool repeats_headline(const Witness& witness, const report::Headline& headline) {
  return witness.stuck.size() == 1 && headline.checker == "availability" &&
         headline.text.find(printable(witness.stuck.front().text)) != std::string::npos;
}

std::size_t count_untold(const Witness& witness, const report::Headline& headline,
                         const HistoryTable& history) {
  if (headline.operations.size() < report::kHeadlineOperationsMax) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(witness.stuck, [&](const WitnessStep& step) {
    // `ordeal check` has given the steps the numbers of their file.
    const auto is_step = [&](std::size_t position) {
      return position == step.invoke || history.number(position) == step.invoke;
    };
    return std::ranges::none_of(headline.operations, is_step);
  }));
}

/// How much went wrong, where the checker counted it.
std::string extent_words(const Finding& finding) {
  std::vector<std::string> parts;
  if (const std::optional<LostWrites> writes = lost_writes(finding); writes && writes->lost > 0)
    parts.push_back("lost acknowledged writes: " + report::share_words(writes->lost, writes->acknowledged));
  for (const AnomalyRow& row : anomaly_table(finding))
    parts.push_back(fmt::format("{}: {}", report::anomaly_words(row), report::occurrence_words(row)));
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string races_text(const report::VerdictRecord& verdict, const report::RunInfo& info) {
  const auto races = std::ranges::find(verdict.findings, kRaces, &Finding::checker);
  if (races == verdict.findings.end()) return "";
  std::string out;
  for (const Value& each : detail_list(races->details, "races")) {
    report::RoundResult round;
    round.name = detail_text(each, "round");
    const std::string code = detail_text(each, "code");
    const std::string command = report::replay_command(info, round);
    out += fit_output(fmt::format("{}: {}\n", terminal_text(report::symptom_of(code)),
                                  terminal_text(detail_text(each, "text"), 2000)));
    // Not wrapped, because somebody copies it.
    if (code != kDiffers && !command.empty())
      out += fmt::format("  {}\n", terminal_text(command, command.size()));
  }
  return out.empty() ? "" : out + "\n";
}

}  // namespace

std::string plan_line(const Plan& plan, std::uint64_t seed, std::string_view system) {
  if (plays_races(plan))
    return fit_output(
        fmt::format("races of {}: {}\n", terminal_text(system), fmt::join(plan.system.requests, ", ")));
  std::string out =
      fmt::format("seed {}  plan {}  {} {}  {} {}, {} clients, {}  {:.0f}s\n", seed, terminal_text(plan.name),
                  plural(plan.nodes, "node"), terminal_text(system), terminal_text(plan.workload.name),
                  plan.load.open ? "open loop" : "closed loop", plan.load.concurrency,
                  plan.load.rate == 0 ? std::string("no rate limit") : fmt::format("{}/s", plan.load.rate),
                  plan.time_limit.seconds());
  out = fit_output(out);
  if (!plan.plants.empty()) out += fmt::format("PLANTED BUGS ARE ON: {}\n", fmt::join(plan.plants, ", "));
  return out;
}

std::string violation_text(const report::VerdictRecord& verdict, const HistoryTable& history,
                           const report::RunInfo& info) {
  const report::Headline& headline = verdict.headline;
  const std::string races = races_text(verdict, info);
  if (headline.text.empty() || headline.checker == kRaces) return races.empty() ? "" : "\n" + races;
  std::string out = "\n" + fit_output(printable(headline.text), 0) + "\n";
  const auto is_recorded = [&](std::size_t position) { return position < history.size(); };
  const Witness* witness = report::subject_of(verdict).witness;
  if (!headline.operations.empty() && std::ranges::all_of(headline.operations, is_recorded)) {
    out += operation_rows(headline, history, info);
    if (witness != nullptr) out += omission_row(count_untold(*witness, headline, history));
  } else if (witness != nullptr && (history.empty() || !repeats_headline(*witness, headline))) {
    out += step_rows(*witness, /*numbered=*/history.empty());
  }
  const Finding* finding = report::subject_of(verdict).finding;
  if (finding != nullptr) out += reply_rows(*finding);
  for (const report::CopyResult& copy : copies_with_news(verdict))
    out += "\n" + fit_output(fmt::format("In copy {}: {}", copy.number, printable(copy.headline)), 0) + "\n";
  return out + "\n" + races;
}

std::string checks_text(const report::VerdictRecord& verdict) {
  const report::Subject subject = report::subject_of(verdict);
  std::string out;
  for (const Finding& finding : verdict.findings) {
    const bool is_subject = &finding == subject.finding;
    // The live checker only says when the load ended. Another checker tells the same violation.
    // Beside an outage or a crash, it matters that the answers were right.
    const bool adds_nothing = finding.checker == "live" ||
                              (finding.verdict == Verdict::kValid && finding.checker != kControlResult &&
                               verdict.headline.checker != "availability");
    if (verdict.verdict == report::RunVerdict::kInvalid && adds_nothing && !is_subject) continue;
    // Races have no load whose gaps would mean something.
    if (finding.checker == "availability" && finding.verdict == Verdict::kValid &&
        std::ranges::count(verdict.findings, kRaces, &Finding::checker) > 0)
      continue;
    const std::string extent = extent_words(finding);
    const bool told = is_subject && (subject.witness != nullptr ||
                                     verdict.headline.text.find(finding.why) != std::string::npos);
    const std::string& detail = told ? extent : finding.why;
    // The headline and the table have said all of it.
    if (finding.checker == kFootprintsChecker && told && detail.empty()) continue;
    // Why a checker gave up is what the user must act on, so it stays whole.
    const bool is_whole = finding.verdict == Verdict::kUnknown;
    out += fmt::format("{}: {}{}{}\n", terminal_text(finding.checker), to_text(finding.verdict),
                       detail.empty() ? "" : " - ",
                       is_whole ? terminal_text(detail, detail.size()) : brief_sentence(detail));
    for (const std::string& event : detail_texts(finding.details, "events"))
      out += fmt::format("  event: {}\n", terminal_text(event, event.size()));
    for (const std::string& hint : detail_texts(finding.details, "hints"))
      out += fmt::format("  hint: {}\n", terminal_text(hint, hint.size()));
    if (finding.verdict == Verdict::kValid && !extent.empty())
      out += fmt::format("  anomalies that this level allows: {}\n", brief_sentence(extent));
  }
  return fit_output(out);
}

std::string operations_text(const report::OutcomeCounts& counts) {
  return fit_output(fmt::format("operations: {} ({} ok, {}, {} with unknown outcome)\n",
                                report::count_words(counts.invoked), report::count_words(counts.ok),
                                report::failure_words(counts.fail, counts.mismatch),
                                report::count_words(counts.info + counts.open)));
}

std::string reservations_text(const report::VerdictRecord& verdict) {
  std::string out;
  for (const std::string& reason : texts_of(verdict.vacuous))
    out += fmt::format("vacuous: {}\n", terminal_text(reason, 2000));
  // Any other run has a line that matters more, and often says the same.
  if (verdict.verdict == report::RunVerdict::kValid) {
    for (const report::Excused& entry : verdict.excused)
      out += fmt::format("excused: {}. That is not a violation, because {}\n", terminal_text(entry.what, 500),
                         terminal_text(entry.why, 500));
  }
  std::vector<Unchecked> unchecked = verdict.unchecked;
  // Beside a violation, a list of columns would only push it off the screen. The report has that list.
  if (verdict.exit_code == report::exit_code(report::RunVerdict::kInvalid) && !is_verbose())
    std::erase_if(unchecked, [](const Unchecked& entry) { return entry.code == "values"; });
  out += report::unchecked_text(unchecked);
  if (verdict.without_known) out += report::known_words(verdict) + "\n";
  // Not wrapped, because its lines are copied into system.yaml.
  return report::differences_text(verdict.findings) + fit_output(out);
}

}  // namespace ordeal::cli
