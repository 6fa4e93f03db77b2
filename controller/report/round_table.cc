#include "controller/report/round_table.h"

#include "common/user_text.h"
#include "controller/report/encode.h"
#include "controller/run/commands/command_terms.h"
#include "controller/timeline/anomaly_kinds.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <ranges>
#include <set>
#include <tuple>

namespace ordeal::report {
namespace {

/// Only none is 0%, and only all is 100%.
std::string served_cell(const RoundResult& round) {
  const std::optional<double> share = share_of_round(round);
  if (!share) return "-";
  const long percent = std::min(std::lround(*share * 1000) / 10, round.served < round.requests ? 99L : 100L);
  return percent == 0 && *share > 0 ? "<1%" : fmt::format("{}%", percent);
}

std::string recovery_cell(const RoundResult& round) {
  if (round.never_recovered) return "never";
  if (round.data_checked && !round.recovered_in) return "-";  // A race leaves nothing to recover from.
  return round.recovered_in ? fmt::format("{:.1f} s", round.recovered_in->seconds()) : "not seen";
}

std::string data_cell(const RoundResult& round) {
  std::vector<std::string> parts;
  for (const RoundAnomaly& anomaly : round.anomalies) {
    if (!anomaly.of_data) continue;
    parts.push_back(fmt::format("{}: {}{}", terminal_text(symptom_of(anomaly.code)),
                                anomaly.exact ? "" : "at least ", count_words(anomaly.count)));
    if (anomaly.first_round != anomaly.last_round)
      parts.back() += fmt::format(" (from any of rounds {0}{1}-{0}{2})",
                                  round.copy == 0 ? "" : fmt::format("{}.", round.copy), anomaly.first_round,
                                  anomaly.last_round);
  }
  if (parts.empty()) return round.data_checked ? "ok" : "not checked";
  return fmt::to_string(fmt::join(parts, ", "));
}

std::string exits_cell(const RoundResult& round) {
  std::string words = round.forced_stop ? "killed after its grace period" : "";
  for (const RoundExit& exit : round.exits) {
    words +=
        fmt::format("{}{} {}", words.empty() ? "" : ", ", terminal_text(exit.node), terminal_text(exit.fate));
    if (exit.count > 1) words += fmt::format(" {} times", exit.count);
  }
  return words.empty() ? "-" : words;
}

/// The words of `ordeal run` as typed, without the flags that choose rounds, seeds or files for results.
std::vector<std::string> words_for_one_round(const std::vector<std::string>& typed) {
  static const std::set<std::string_view> with_value = {"--only",  "--skip",  "--seeds",   "--test-count",
                                                        "--shard", "--junit", "--summary", "--parallel",
                                                        "--tries", "--copies"};
  static const std::set<std::string_view> without_value = {"--json", "--junit-names", "--inspect"};
  std::vector<std::string> words = {"ordeal"};
  for (std::size_t i = 1; i < typed.size(); ++i) {
    const std::string_view flag = std::string_view(typed[i]).substr(0, typed[i].find('='));
    if (with_value.contains(flag) && flag == typed[i]) ++i;
    if (!with_value.contains(flag) && !without_value.contains(flag)) words.push_back(typed[i]);
  }
  return words;
}

}  // namespace

bool has_only_known(const RoundResult& round) {
  // One that may come from several rounds is told where those are.
  const auto is_new = [](const RoundAnomaly& each) {
    return each.known.empty() && each.code != kDiffers && each.first_round == each.last_round;
  };
  const auto is_known = [](const RoundAnomaly& each) { return !each.known.empty(); };
  return round.outcome == RoundOutcome::kFailed && std::ranges::any_of(round.anomalies, is_known) &&
         std::ranges::none_of(round.anomalies, is_new);
}

std::vector<RoundResult> first_failures(const std::vector<RoundResult>& rounds) {
  std::vector<RoundResult> failed = worst_first(rounds);
  std::set<std::string> names;
  std::erase_if(failed, [&](const RoundResult& round) {
    return round.outcome != RoundOutcome::kFailed || has_only_known(round) ||
           !names.insert(round.name).second;
  });
  return failed;
}

std::string replay_command(const RunInfo& info, const RoundResult& round) {
  const auto is_run = [](const std::vector<std::string>& words) {
    return words.size() > 1 && (words[1] == "run" || words[1] == "races");
  };
  const std::vector<std::string>& typed = is_run(info.command) ? info.command : info.repeat;
  // What a change of members does depends on the changes of all earlier rounds.
  if (round.name.empty() || !is_run(typed) || round.name.find("members ") != std::string::npos) return "";
  std::vector<std::string> words = words_for_one_round(typed);
  words.insert(words.end(), {"--only", round.name});
  // Most failures of an application depend on timing. A long outage takes about five times as long as a
  // fault.
  if (words[1] == "run" && !info.node_names.empty() && !info.components.empty())
    words.insert(words.end(), {"--tries", round.healed - round.began > seconds(20) ? "5" : "20"});
  return command_words(words);
}

std::string unsettled_words(const RoundResult& round) {
  std::uint64_t writes = 0;
  for (const RoundAnomaly& anomaly : round.anomalies)
    writes += anomaly.last_round == round.number && anomaly.code != kDiffers ? anomaly.count : 0;
  return writes == 0 ? "" : plural(writes, "write") + " still in doubt";
}

std::optional<double> share_of_round(const RoundResult& round) {
  if (round.served_share || round.requests == 0) return round.served_share;
  return static_cast<double>(round.served) / static_cast<double>(round.requests);
}

RoundCells round_cells(const RoundResult& round) {
  return {round_label(round),
          round.fault.empty() ? "-" : terminal_text(round.fault),
          served_cell(round),
          recovery_cell(round),
          data_cell(round),
          exits_cell(round),
          has_only_known(round) ? "known" : std::string(round_outcome_name(round.outcome))};
}

std::vector<std::string> shown_cells(const RoundCells& cells, bool is_race) {
  std::vector<std::string> shown;
  for (const auto& [column, cell] : std::views::zip(kRoundColumns, cells)) {
    if (!is_race || (column != "served" && column != "recovered in")) shown.push_back(cell);
  }
  return shown;
}

std::vector<std::string> shown_columns(bool is_race) {
  RoundCells names;
  std::ranges::copy(kRoundColumns, names.begin());
  if (is_race) names[1] = "trial";
  return shown_cells(names, is_race);
}

std::string round_cell(const RoundResult& round, std::string_view column) {
  return round_cells(round).at(std::ranges::find(kRoundColumns, column) - kRoundColumns.begin());
}

std::vector<RoundResult> worst_first(std::vector<RoundResult> rounds) {
  std::ranges::stable_sort(rounds, std::greater(), [](const RoundResult& round) {
    std::uint64_t own = 0;
    for (const RoundAnomaly& anomaly : round.anomalies)
      own += anomaly.first_round == anomaly.last_round ? anomaly.count : 0;
    return std::tuple(round.outcome, !has_only_known(round), round.never_recovered, own,
                      round.anomalies.size(), round.exits.size(),
                      (round.recovered_in.value_or(Duration()).ms() + 50) / 100);
  });
  return rounds;
}

std::string round_counts_words(const std::vector<RoundResult>& rounds) {
  std::vector<std::string> parts;
  for (const auto outcome : {RoundOutcome::kFailed, RoundOutcome::kInconclusive, RoundOutcome::kPassed}) {
    if (const auto count = std::ranges::count(rounds, outcome, &RoundResult::outcome); count > 0)
      parts.push_back(fmt::format("{} {}", count, round_outcome_name(outcome)));
    if (const auto known = std::ranges::count_if(rounds, has_only_known);
        known > 0 && outcome == RoundOutcome::kFailed)
      parts.back() += fmt::format(" ({} known)", known);
  }
  return fmt::format("{}: {}", plural(rounds.size(), "round"), fmt::join(parts, ", "));
}

}  // namespace ordeal::report
