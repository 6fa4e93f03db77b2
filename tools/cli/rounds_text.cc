#include "tools/cli/rounds_text.h"

#include "common/user_text.h"
#include "controller/report/known_text.h"
#include "controller/report/round_table.h"
#include "controller/run/commands/command_terms.h"
#include "controller/timeline/wording.h"
#include "tools/cli/terminal.h"
#include "tools/cli/text_table.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

namespace ordeal::cli {
namespace {

constexpr std::size_t kRoundsShownMax = 20;
constexpr std::size_t kRoundsBesideFailure = 5;
constexpr std::size_t kRoundReasonMax = 200;

/// Its column `data` says why it failed.
bool has_only_wrong_data(const report::RoundResult& round) {
  return round.outcome == report::RoundOutcome::kFailed && !round.never_recovered &&
         !round.anomalies.empty() && std::ranges::all_of(round.anomalies, &report::RoundAnomaly::of_data);
}

/// Each reason once, with its rounds.
std::vector<std::string> reason_lines(const std::vector<report::RoundResult>& shown, bool clips) {
  std::vector<std::pair<std::string, std::vector<report::RoundResult>>> reasons;
  for (const report::RoundResult& round : shown) {
    if (round.why.empty() || report::has_only_known(round) || (clips && has_only_wrong_data(round))) continue;
    auto same = std::ranges::find_if(reasons, [&](const auto& each) { return each.first == round.why; });
    if (same == reasons.end()) same = reasons.insert(same, {round.why, {}});
    same->second.push_back(round);
  }
  std::vector<std::string> lines;
  for (auto& [why, rounds] : reasons) {
    std::ranges::sort(rounds, {}, [](const auto& round) { return std::pair(round.copy, round.number); });
    const auto numbers = rounds | std::views::transform(report::round_label) | std::ranges::to<std::vector>();
    const std::string text = terminal_text(why, why.size());
    lines.push_back(fmt::format("{}: {}", report::round_list_words(numbers),
                                clips ? report::clip(text, kRoundReasonMax) : text));
  }
  return lines;
}

}  // namespace

std::string rounds_text(const std::vector<report::RoundResult>& rounds, std::optional<std::size_t> columns,
                        bool is_race) {
  if (rounds.empty()) return "";
  std::vector<report::RoundResult> shown = report::worst_first(rounds);
  // Beside failures, the rounds that passed only fill the screen.
  const auto unpassed =
      static_cast<std::size_t>(std::ranges::count_if(rounds, [](const report::RoundResult& round) {
        return round.outcome != report::RoundOutcome::kPassed;
      }));
  const bool has_failure = shown.front().outcome == report::RoundOutcome::kFailed;
  const std::size_t most =
      is_race ? kRoundsBesideFailure
      : has_failure
          ? std::min(rounds.size() > kRoundsBesideFailure ? unpassed : rounds.size(), kRoundsShownMax)
          : kRoundsShownMax;
  if (columns && shown.size() > most) shown.resize(most);
  const std::size_t width = columns.value_or(std::string::npos);
  std::vector<TextRow> rows = {report::shown_columns(is_race)};
  for (const report::RoundResult& round : shown)
    rows.push_back(report::shown_cells(report::round_cells(round), is_race));
  std::string out = text_table(rows, width);
  std::string counts = report::round_counts_words(rounds);
  if (shown.size() < rounds.size())
    counts += fmt::format(
        ". {}. --verbose and the report show all",
        shown.size() == 1 ? "This is the worst" : fmt::format("These are the worst {}", shown.size()));
  out += wrap_line(counts, width, 2) + '\n';
  for (const std::string& line : reason_lines(shown, columns.has_value()))
    out += wrap_line("  " + line, width, 4) + '\n';
  for (const std::string& line : report::known_lines(rounds))
    out += wrap_line("  known: " + terminal_text(line, line.size()), width, 4) + '\n';
  return out + '\n';
}

std::string rounds_text(const campaign::RunResult& result) {
  return rounds_text(report::all_rounds(result.verdict),
                     is_verbose() ? std::nullopt : std::optional(output_columns()),
                     /*is_race=*/std::ranges::count(result.verdict.findings, kRaces, &Finding::checker) > 0);
}

std::string replay_text(const campaign::RunResult& result) {
  std::string out;
  const auto add = [&](const std::vector<report::RoundResult>& rounds) {
    std::vector<report::RoundResult> failed = report::first_failures(rounds);
    // The table begins with the worst round, and the finding above it is usually of the earliest.
    const auto earliest = std::ranges::min_element(failed, {}, &report::RoundResult::number);
    for (const report::RoundResult& round : failed) {
      const bool is_worst = &round == &failed.front() && out.empty();
      if (!is_worst && !is_verbose() && round.number != earliest->number) continue;
      // Not wrapped, because somebody copies it.
      if (const std::string command = report::replay_command(result.info, round); !command.empty())
        out += fmt::format("round {} alone: {}\n", report::round_label(round),
                           terminal_text(command, command.size()));
    }
  };
  add(result.verdict.rounds);
  for (const report::CopyResult& copy :
       is_verbose() ? result.verdict.copies : copies_with_news(result.verdict))
    add(copy.rounds);
  return out;
}

std::vector<report::CopyResult> copies_with_news(const report::VerdictRecord& verdict) {
  std::set<std::string> kinds = {verdict.headline.kind};
  std::vector<report::CopyResult> copies = verdict.copies;
  std::erase_if(copies, [&](const report::CopyResult& copy) {
    return copy.headline.empty() || !kinds.insert(copy.kind).second;
  });
  return copies;
}

}  // namespace ordeal::cli
