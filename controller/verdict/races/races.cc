// The verdict on the workload `races`. A difference counts once it has repeated, and further plays in turn do
// not have it. Trials with the same difference are one finding.

#include "checkers/simple/judging.h"
#include "checkers/simple/stall_times.h"
#include "common/byte_text.h"
#include "common/text_parts.h"
#include "common/unread_calls.h"
#include "common/user_text.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/races/race_evidence.h"
#include "controller/verdict/races/race_words.h"
#include "controller/verdict/rounds.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <array>

namespace ordeal::verdict {
namespace {

using report::RoundOutcome;

constexpr std::string_view kSharedConnection =
    "the second request waited behind the held call, on the same connection";

struct PlayedRound {
  std::string name;
  const RaceEvidence* evidence = nullptr;
  std::vector<std::size_t> plays = {};  ///< These are indexes into its evidence.
  std::vector<std::size_t> lines = {};  ///< Each play has its line in the history.
};

/// A difference in one play.
struct Showing {
  const PlayedRound* round = nullptr;
  std::size_t play = 0;
  std::size_t line = 0;
  RaceDifference difference;
  bool is_confirmed = false;
  std::vector<RaceDifference> further = {};  ///< Each other table that differs with it has one.

  [[nodiscard]] const RacePlay& played() const { return round->evidence->plays()[play]; }
  [[nodiscard]] bool counts() const { return is_confirmed && difference.is_violation; }
  [[nodiscard]] std::string code() const { return counts() ? race_code(played(), difference) : kDiffers; }
  [[nodiscard]] std::vector<RaceDifference> differences() const {
    std::vector<RaceDifference> all = {difference};
    all.append_range(further);
    return all;
  }
  /// Returns a key that is equal for the showings of one finding.
  [[nodiscard]] auto finding() const {
    return std::tuple(played().request, played().timing == Timing::kLostReply, difference.fact.table, code());
  }
};

class PlayedRaces {
 public:
  explicit PlayedRaces(const HistoryTable& history) {
    for (const std::size_t line : nemesis_lines(history, kRacePlay)) {
      const Op op = history.op(line);
      Result<RacePlay> play =
          JsonFields::read<RacePlay>(op.value.as_map() != nullptr ? *op.value.as_map() : Value::Map());
      is_damaged = is_damaged || !play.ok();
      if (!play.ok()) continue;
      RaceEvidence& own = requests[play->request];
      if (rounds.empty() || rounds.back().name != play->round) rounds.push_back({play->round, &own});
      rounds.back().plays.push_back(own.plays().size());
      rounds.back().lines.push_back(line);
      own.add(*std::move(play));
    }
  }
  PlayedRaces(const PlayedRaces&) = delete;
  PlayedRaces& operator=(const PlayedRaces&) = delete;
  ~PlayedRaces() = default;

  std::map<std::string, RaceEvidence> requests;
  std::vector<PlayedRound> rounds;
  bool is_damaged = false;
};

std::vector<RaceDifference> further_tables(const Showing& showing) {
  const RaceEvidence& evidence = *showing.round->evidence;
  std::set<std::string> tables = {showing.difference.fact.table};
  std::vector<RaceDifference> further;
  for (const RaceDifference& each : evidence.differences(showing.play)) {
    if (evidence.is_confirmed(each, showing.played().senders) == showing.is_confirmed &&
        each.is_violation == showing.difference.is_violation && tables.insert(each.fact.table).second)
      further.push_back(each);
  }
  return further;
}

/// Returns one showing for each finding of the round.
std::vector<Showing> showings_of(const PlayedRound& round) {
  std::vector<Showing> all;
  const RaceEvidence& evidence = *round.evidence;
  for (std::size_t i = 0; i < round.plays.size() && evidence.why_untestable().empty(); ++i) {
    const auto add = [&](const Showing& showing) {
      if (std::ranges::count(all, showing.finding(), &Showing::finding) == 0) all.push_back(showing);
    };
    // The error speaks for itself, so it need not repeat.
    if (const std::optional<RaceDifference> error = evidence.new_error(evidence.plays()[round.plays[i]]))
      add({&round, round.plays[i], round.lines[i], *error, /*is_confirmed=*/true});
    for (const RaceDifference& difference : evidence.differences(round.plays[i])) {
      Showing showing{&round, round.plays[i], round.lines[i], difference,
                      evidence.is_confirmed(difference, evidence.plays()[round.plays[i]].senders)};
      // If a play has too many rows or too few, all else that differs is part of the same finding.
      const bool covers_rest =
          difference.fact.aspect == RowFact::Aspect::kAdded && (showing.counts() || !difference.is_violation);
      if (covers_rest) showing.further = further_tables(showing);
      add(showing);
      if (covers_rest) break;
    }
  }
  // Beside a violation, a mere difference would only distract.
  if (std::ranges::any_of(all, &Showing::counts))
    std::erase_if(all, [](const auto& each) { return !each.counts(); });
  return all;
}

/// Whether the play's call writes to the table in which this difference is.
bool is_written_by_call(const RacePlay& play, const RaceDifference& difference) {
  const std::string table = ascii_lower(difference.fact.table);
  return play.call && play.call->may_write &&
         std::ranges::contains(split_at(ascii_lower(play.call->text), " (),;.\"`"),
                               table.substr(table.find_last_of("./") + 1));
}

/// A held call can be repeated at will. A race shows at each call between its check and its write, and the
/// write tells most.
auto telling_rank(const Showing& showing) {
  const RacePlay& play = showing.played();
  const auto is_written = [&](const RaceDifference& each) { return is_written_by_call(play, each); };
  return std::tuple(std::ranges::any_of(showing.differences(), is_written), play.call && play.call->may_write,
                    play.call.has_value());
}

Value finding_value(const std::vector<Showing>& showings) {
  const Showing& shown = *std::ranges::max_element(showings, {}, telling_rank);
  // The table of that write leads, because a log or a history usually only follows it.
  std::vector<RaceDifference> differences = shown.differences();
  std::ranges::stable_partition(differences, [&](const RaceDifference& each) {
    return is_written_by_call(shown.played(), each) &&
           race_code(shown.played(), each) == race_code(shown.played(), shown.difference);
  });
  Value::List rounds;
  for (const Showing& each : showings) rounds.emplace_back(each.round->name);
  std::string text = race_sentence(shown.played(), differences);
  if (!shown.is_confirmed) text += ". That did not repeat";
  return Value::Map{{"code", shown.code()},
                    {"text", text},
                    {"round", shown.round->name},
                    {"rounds", std::move(rounds)},
                    {"line", static_cast<std::int64_t>(shown.line)},
                    {"table", differences.front().fact.table},
                    {"play", JsonFields::write(shown.played())},
                    {"right", JsonFields::value_of(
                                  shown.round->evidence->plays()[shown.difference.sample].reading.change)}};
}

Value::List race_findings(const PlayedRaces& races) {
  std::vector<std::vector<Showing>> findings;
  for (const PlayedRound& round : races.rounds) {
    for (Showing& showing : showings_of(round)) {
      auto same = std::ranges::find(findings, showing.finding(),
                                    [](const auto& each) { return each.front().finding(); });
      if (same == findings.end()) same = findings.emplace(findings.end());
      same->push_back(std::move(showing));
    }
  }
  std::stable_partition(findings.begin(), findings.end(),
                        [](const auto& each) { return each.front().counts(); });
  Value::List values;
  std::ranges::transform(findings, std::back_inserter(values), finding_value);
  return values;
}

void name_unread_calls(const std::string& request, const RaceEvidence& evidence, FindingBuilder& builder) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 3> kReasons = {
      {{kEncryptedCall,
        "they are encrypted. They were held only by their position. Turn TLS off in the copy, as with "
        "`sslmode=disable` for PostgreSQL, `--ssl-mode=DISABLED` for MySQL or `tls=false` for MongoDB"},
       {kCompressedCall,
        "they are compressed. They were held only by their position. Turn off the driver's option `compress` "
        "or `compressors` in the copy"},
       {kUnreadableCall, "they fit no protocol that Ordeal reads. They were not held"}}};
  for (const auto& [text, why] : kReasons) {
    const auto listings = std::ranges::count_if(evidence.plays(), [&](const RacePlay& play) {
      return play.is_sample && std::ranges::contains(play.calls, text, &DatabaseCall::text);
    });
    // A single listing may have begun in the middle of somebody else's call.
    if (listings > 1)
      builder.leave_unchecked("calls-unheld",
                              fmt::format("the statements in some calls of `{}`, because {}", request, why));
  }
}

void name_unchecked(const std::string& request, const RaceEvidence& evidence, FindingBuilder& builder) {
  const auto leave = [&](const std::set<std::string>& tables, std::string_view cause) {
    if (tables.empty()) return;
    builder.leave_unchecked("places",
                            fmt::format("what `{}` does to {}, because {}", request,
                                        terminal_text(fmt::to_string(fmt::join(tables, ", ")), 1000), cause));
  };
  std::set<std::string> caches;
  std::set<std::string> set_aside;
  std::size_t calls = 0;
  for (const RacePlay& play : evidence.plays()) {
    if (play.is_sample && play.senders != Senders::kNobody) {
      caches.insert(play.reading.caches.begin(), play.reading.caches.end());
      set_aside.insert(play.reading.set_aside.begin(), play.reading.set_aside.end());
    }
    if (play.is_sample) calls = std::max(calls, play.calls.size());
  }
  leave(evidence.uneven_tables(), "the number of rows varies also without a race");
  leave(evidence.uneven_columns(), "the amount varies also without a race. A `check` can test it");
  leave(set_aside, "that looks like a time or an id. A `check` can test it");
  leave(caches, "that may be a cache. If it is data, name it in `footprint`");
  name_unread_calls(request, evidence, builder);
  if (calls == 0)
    builder.leave_unchecked(
        "calls-unheld",
        fmt::format(
            "races of `{}` that need a held call, because it made no call to a database in another component",
            request));
  if (calls >= kCallsListedMax)
    builder.leave_unchecked("calls-unheld",
                            fmt::format("the calls of `{}` after its first {}", request, kCallsListedMax));
}

std::string doubt_of_trial(const RaceEvidence& evidence, std::size_t index) {
  const RacePlay& play = evidence.plays()[index];
  if (!play.problem.empty()) return play.problem;
  if (play.call && play.held == Duration()) return "the request did not make this call";
  if (play.acknowledged() == 0 && play.senders != Senders::kOne) return "both requests were refused";
  // The requests run side by side after the release, so they may still race.
  if (play.shared_connection && evidence.differences(index).empty()) return std::string(kSharedConnection);
  return "";
}

/// Returns why the round proves nothing, or an empty text if one of its trials took effect.
std::string doubt_of(const PlayedRound& round) {
  const std::vector<RacePlay>& plays = round.evidence->plays();
  if (!round.evidence->why_untestable().empty()) return "the request cannot be tested";
  std::string why;
  for (const std::size_t index : round.plays) {
    if (!plays[index].is_trial()) continue;
    why = doubt_of_trial(*round.evidence, index);
    if (why.empty()) break;
  }
  return why;
}

void name_shared_connections(const PlayedRaces& races, FindingBuilder& builder) {
  std::vector<std::string> names;
  for (const PlayedRound& round : races.rounds) {
    if (doubt_of(round) == kSharedConnection) names.push_back(fmt::format("`{}`", round.name));
  }
  if (names.empty()) return;
  builder.leave_unchecked(
      "calls-unheld",
      fmt::format("{}, because {}. Run two replicas of the component that makes the call",
                  terminal_text(fmt::to_string(fmt::join(names, ", ")), 1000), kSharedConnection));
}

}  // namespace

void judge_races(const RoundFacts& facts, Decision& decision) {
  const PlayedRaces races(facts.history);
  FindingBuilder builder(kRaces);
  if (races.is_damaged) builder.give_up("the history has an attempt that this release cannot read");
  std::map<std::string, std::string> left_out;
  for (const auto& [request, evidence] : races.requests) {
    for (const RacePlay& play : evidence.plays())
      left_out.insert(play.reading.left_out.begin(), play.reading.left_out.end());
    const std::string why = evidence.why_untestable();
    const auto is_tested = [&, own = &evidence](const PlayedRound& round) {
      return round.evidence == own && own->plays()[round.plays.front()].is_trial() && doubt_of(round).empty();
    };
    if (why.empty()) name_unchecked(request, evidence, builder);
    if (!why.empty())
      builder.leave_unchecked("request-untested", fmt::format("the races of `{}`, because {}", request, why));
    const bool has_trials = std::ranges::any_of(evidence.plays(), &RacePlay::is_trial);
    if (!why.empty() || (has_trials && std::ranges::none_of(races.rounds, is_tested)))
      decision.vacuous.emplace_back(
          "request-untested",
          fmt::format("the request `{}` was not tested{}", request,
                      why.empty() ? ", because no trial took effect" : ". The line `not checked` says why"));
  }
  name_shared_connections(races, builder);
  for (const auto& [name, why] : left_out)
    builder.leave_unchecked("stores", fmt::format("{}, because {}", terminal_text(name), why));
  Value::List findings = race_findings(races);
  std::int64_t violations = 0;
  for (const Value& finding : findings) {
    if (detail_text(finding, "code") == kDiffers) continue;
    ++violations;
    const auto line = static_cast<std::size_t>(detail_number(finding, "line"));
    accuse(builder, detail_text(finding, "code"),
           {{line, std::nullopt, "round: " + detail_text(finding, "round")}}, detail_text(finding, "text"));
  }
  builder.note("races", std::move(findings));
  const auto trials = std::ranges::count_if(races.rounds, [](const PlayedRound& round) {
    return round.evidence->plays()[round.plays.front()].is_trial() && doubt_of(round).empty();
  });
  builder.count("trials", trials);
  if (trials == 0 && decision.vacuous.empty())
    decision.vacuous.emplace_back("request-untested", "no trial was run");
  const auto tested = std::ranges::count_if(
      races.requests, [](const auto& each) { return each.second.why_untestable().empty(); });
  Finding finding =
      std::move(builder).finish(fmt::format("{} of {} left what the same requests leave one after the other",
                                            plural(trials, "trial"), plural(tested, "request")));
  if (violations > 0)
    finding.why = fmt::format("{} in {}", plural(violations, "violation"), plural(trials, "trial"));
  if (trials > 0 || races.is_damaged) return decision.findings.push_back(std::move(finding));
  decision.unchecked.insert(decision.unchecked.end(), finding.unchecked.begin(), finding.unchecked.end());
}

std::vector<report::RoundResult> race_rounds(const HistoryTable& history) {
  const PlayedRaces races(history);
  std::vector<report::RoundResult> rounds;
  for (const PlayedRound& played : races.rounds) {
    report::RoundResult round;
    round.number = static_cast<std::uint32_t>(rounds.size() + 1);
    round.name = round.fault = printable(played.name);
    round.began = played.evidence->plays()[played.plays.front()].began;
    round.healed = round.ended = history.time(played.lines.back());
    round.why = doubt_of(played);
    round.data_checked = round.why.empty();
    round.outcome = round.why.empty() ? RoundOutcome::kPassed : RoundOutcome::kInconclusive;
    for (const std::size_t index : played.plays) {
      const RacePlay& play = played.evidence->plays()[index];
      // The resets and controls of a round of trials are not part of its requests.
      if (!play.is_trial() && played.evidence->plays()[played.plays.front()].is_trial()) continue;
      round.requests += play.errors.size();
      round.served += static_cast<std::uint64_t>(play.acknowledged());
    }
    if (!rounds.empty()) rounds.back().ended = round.began;
    rounds.push_back(std::move(round));
  }
  return rounds;
}

std::vector<TimedAnomaly> time_races(const HistoryTable& history, bool are_violations) {
  const PlayedRaces races(history);
  std::vector<TimedAnomaly> all;
  for (const PlayedRound& round : races.rounds) {
    for (const Showing& showing : showings_of(round)) {
      const Duration time = showing.played().began;
      if (showing.counts() != are_violations) continue;
      all.push_back({showing.code(), time, time});
      for (const RaceDifference& each : showing.differences()) all.back().places.insert(each.fact.table);
    }
  }
  return all;
}

}  // namespace ordeal::verdict
