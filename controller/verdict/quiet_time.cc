// Rule 2 of the verdict: the quiet time after a round's limit must look like the time without faults. The
// baseline is too short to show rare errors or exits, so a clear excess over it only asks for a control. The
// system is accused if the excess is also far above the control's rate.

#include "checkers/final_reads.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/round_terms.h"
#include "checkers/simple/service.h"
#include "checkers/simple/stall_times.h"
#include "common/op_errors.h"
#include "common/user_text.h"
#include "controller/plan/system_kind.h"
#include "controller/run/commands/command_terms.h"
#include "controller/run/commands/same_error.h"
#include "controller/run/examiner/health_watch.h"
#include "controller/run/examiner/served_share.h"
#include "controller/timeline/events.h"
#include "controller/verdict/commands/control.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>
#include <span>

namespace ordeal::verdict {
namespace {

/// A single burst of errors is a short outage, which the limit allows.
constexpr std::int64_t kBurstsMin = 3;
constexpr Duration kBurstGap = milliseconds(500);
/// A rate is far above another one from this factor on.
constexpr double kFarAbove = 3;
constexpr std::size_t kControlErrorsMax = 8;

struct Answer {
  std::size_t position = 0;
  Duration time;
  Duration latency;
  std::optional<std::string> error;
};
using Answers = std::map<NodeService, std::vector<Answer>>;

/// From a heal until the next fault.
struct QuietTime {
  Duration healed;
  Duration limit;
  Duration to;
};

/// Errors or exits that went on after the limit.
struct Excess {
  std::size_t position = 0;  ///< of the last one
  std::string node;
  std::string f;  ///< empty: they are exits, and `count.refused` counts them
  ServedCount count;
  Duration length;
  std::string error = {};
};

/// The kinds of request at one node whose errors are each too few to tell from chance, but may not be
/// together.
struct UnclearKinds {
  ServedCount before;
  ServedCount after;
  Excess worst;

  void add(const Excess& excess, std::int64_t baseline_requests) {
    before.served += baseline_requests;
    after.served += excess.count.served;
    after.refused += excess.count.refused;
    if (excess.count.refused > worst.count.refused) worst = excess;
  }
};

double refused_share(const ServedCount& count) {
  return static_cast<double>(count.refused) / static_cast<double>(std::max<std::int64_t>(count.all(), 1));
}

/// Without the answers that say nothing against a node's health. With `counts_retries`, a request that needed
/// a retry counts as refused, as the examiner's single attempt would have been.
Answers answers_of(const HistoryTable& history, bool counts_retries) {
  Answers all;
  for (const OperationRow& row : history.operations()) {
    if (!row.completed() || is_marked_final(history, row.invoke)) continue;
    const Op invoke = history.op(row.invoke);
    Answer answer{row.complete, invoke.time, history.time(row.complete) - invoke.time, std::nullopt};
    const Op end = history.op(row.complete);
    if (!is_served(history, row.complete)) {
      if (is_redirect(end) || end.error.starts_with(kErrorClientProgram) || end.error == kErrorRunEnded ||
          end.error == "disk_full")
        continue;
      answer.error = end.error;
    } else if (counts_retries && end.attempt > 1U) {
      answer.error.emplace();
    }
    // After a redirect, the answer is not that of the node which was asked.
    all[{kind_of(invoke), end.node == kNoNode ? invoke.node : end.node}].push_back(std::move(answer));
  }
  return all;
}

ServedCount count_answers(std::span<const Answer> answers) {
  const std::int64_t refused =
      std::ranges::count_if(answers, [](const Answer& each) { return each.error.has_value(); });
  return {std::ssize(answers) - refused, refused};
}

std::span<const Answer> answers_between(std::span<const Answer> answers, Duration from, Duration to) {
  const auto first = std::ranges::lower_bound(answers, from, {}, &Answer::time);
  return {first, std::max(first, std::ranges::lower_bound(answers, to, {}, &Answer::time))};
}

/// Only those that outlast their limit. No control can imitate a fault that has changed the cluster for good.
std::vector<QuietTime> quiet_times(const RoundFacts& facts) {
  const report::PhaseSpan* load = load_phase(facts.info);
  if (load == nullptr || facts.faults.empty()) return {};
  const std::vector<FaultRecord> faults = report::faults_of(facts.history, /*with_restarts=*/true);
  std::vector<QuietTime> times;
  Duration healed;
  for (auto fault = faults.begin(); fault != faults.end(); ++fault) {
    if (fault->lasting || std::ranges::count(facts.plan.system.permanent_faults, fault->kind) > 0) break;
    healed = std::max(healed, fault->to(load->to));
    QuietTime time{healed, facts.plan.expect_recovery,
                   std::min(load->to, fault + 1 == faults.end() ? load->to : (fault + 1)->asked)};
    if (facts.plan.system.declares_start_timeout) time.limit += facts.plan.system.start_timeout;
    for (const std::size_t line : nemesis_lines(facts.history, kLongOutage)) {
      if (const Op event = facts.history.op(line); event.time >= fault->asked && event.time < time.to)
        time.limit += Duration(detail_number(event.value, "extra_ns"));
    }
    if (time.healed + time.limit < time.to) times.push_back(time);
  }
  return times;
}

/// `usual` has the errors of the baseline, such as conflicts, whose rate may change with the timing.
std::optional<Excess> errors_within(const RoundFacts& facts, const NodeService& service,
                                    std::span<const Answer> answers, const QuietTime& time,
                                    const std::set<std::string>& usual) {
  answers = answers_between(answers, time.healed, time.to);
  // The time that a node needs to start is judged by its first answer.
  const auto back = std::ranges::find_if(answers, [](const Answer& each) { return !each.error; });
  if (back == answers.end()) return std::nullopt;
  const Duration from = back->time + time.limit;
  const bool is_stalled = StallTimes(facts.history).disturb(from, time.to);
  Excess excess{0, node_name(service.second), service.first, {}, time.to - from};
  std::int64_t bursts = 0;
  std::optional<Duration> last_refused;
  bool has_served = false;
  for (const Answer& answer : answers_between(answers, from, time.to)) {
    // The next fault may have caught it.
    if (answer.time + answer.latency >= time.to) continue;
    if (!answer.error) {
      has_served = true;
      ++excess.count.served;
    } else if (!usual.contains(error_pattern(*answer.error)) &&
               (!is_stalled || answer.latency < kSlowRefusal)) {
      const bool is_new =
          std::exchange(has_served, false) && (!last_refused || answer.time > *last_refused + kBurstGap);
      if (is_new) last_refused = answer.time;
      bursts += is_new ? 1 : 0;
      ++excess.count.refused;
      excess.position = answer.position;
      excess.error = *answer.error;
    }
  }
  // One burst of many errors must not count as a high rate.
  return bursts >= kBurstsMin && bursts * 5 >= excess.length.ms() / 1000 ? std::optional(excess)
                                                                         : std::nullopt;
}

void add_errors(const RoundFacts& facts, const std::vector<QuietTime>& times, std::vector<Excess>& all) {
  // An operation of a system's own workload may be refused for good, as a booking is when all is sold.
  if (has_own_workload(facts.plan) && !uses_commands(facts.plan)) return;
  const Answers answers = answers_of(facts.history, /*counts_retries=*/false);
  std::map<std::string, std::pair<std::int64_t, std::set<std::string>>> baseline;
  for (const auto& [service, its] : answers) {
    const std::span<const Answer> before = answers_between(its, Duration(), facts.faults.front().asked);
    if (count_answers(before).served == 0) continue;
    auto& [requests, errors] = baseline[service.first];
    requests += std::ssize(before);
    for (const Answer& answer : before) {
      if (answer.error && answer.time + answer.latency < facts.faults.front().asked)
        errors.insert(error_pattern(*answer.error));
    }
  }
  std::map<std::pair<NodeId, Duration>, UnclearKinds> unclear;
  for (const auto& [service, its] : answers) {
    const auto& [requests, errors] = baseline[service.first];
    for (const QuietTime& time : times) {
      const std::optional<Excess> excess = errors_within(facts, service, its, time, errors);
      if (!excess) continue;
      if (refuses_clearly_more({requests, 0}, excess->count)) {
        all.push_back(*excess);
      } else if (requests > 0) {
        unclear[{service.second, time.healed}].add(*excess, requests);
      }
    }
  }
  for (const UnclearKinds& kinds : unclear | std::views::values) {
    if (refuses_clearly_more(kinds.before, kinds.after)) all.push_back(kinds.worst);
  }
}

/// By node. The position is that of its last one.
std::map<std::string, Excess> exits_between(const HistoryTable& history, Duration from, Duration to) {
  std::map<std::string, Excess> exits;
  for (const std::size_t line : nemesis_lines(history, kNodeRestarted)) {
    const Op event = history.op(line);
    if (event.time < from || event.time > to) continue;
    const std::string node = detail_text(event.value, "node");
    Excess& excess = exits.try_emplace(node, Excess{line, node, "", {}, to - from}).first->second;
    excess.position = line;
    excess.count.refused += detail_number(event.value, "times");
  }
  return exits;
}

bool exits_far_more(const Excess& excess, std::int64_t usual, Duration usual_length) {
  return static_cast<double>(excess.count.refused) * usual_length.seconds() >
         kFarAbove * static_cast<double>(usual) * excess.length.seconds();
}

/// From when on a noted exit is certainly later than `limit`. Those during a stall are noted only after it.
Duration noted_after(const HistoryTable& history, Duration limit) {
  constexpr Duration kNotedWithin = seconds(1);
  Duration from = limit;
  for (const std::size_t line : nemesis_lines(history, kStalled)) {
    const Op stall = history.op(line);
    if (stall.time - Duration(detail_number(stall.value, "ns")) < limit)
      from = std::max(from, stall.time + kNotedWithin);
  }
  return from;
}

void add_exits(const RoundFacts& facts, const std::vector<QuietTime>& times, std::vector<Excess>& all) {
  const Duration began = load_phase(facts.info)->from;
  const Duration first_fault = std::max(facts.faults.front().asked, began + nanoseconds(1));
  std::map<std::string, Excess> usual = exits_between(facts.history, began, first_fault);
  for (const QuietTime& time : times) {
    std::map<std::string, Excess> late =
        exits_between(facts.history, noted_after(facts.history, time.healed + time.limit), time.to);
    for (const auto& [node, excess] : exits_between(facts.history, time.healed, time.to)) {
      if (late[node].count.refused >= kLateExitsMin &&
          exits_far_more(excess, usual[node].count.refused, first_fault - began))
        all.push_back(excess);
    }
  }
}

/// Those that shares.cc cannot decide from the baseline alone.
void add_share_probes(const RoundFacts& facts, std::vector<Excess>& all) {
  for (const std::size_t line : nemesis_lines(facts.history, kShareProbe)) {
    const Op probe = facts.history.op(line);
    const auto [before, after] = counts_of_share_probe(probe.value);
    const Duration limit = facts.plan.expect_recovery;
    const bool is_open = StallTimes(facts.history).disturb(probe.time - limit, probe.time)
                             ? probe.value.find("fast") != nullptr
                             : !refuses_more(before, after);
    if (is_open && after.served > 0)
      all.push_back(
          {line, detail_text(probe.value, "node"), detail_text(probe.value, "f"), after, limit, probe.error});
  }
}

std::vector<Excess> excesses_of(const RoundFacts& facts) {
  std::vector<Excess> all;
  if (!system_kind(facts.plan).has_client_programs || plays_races(facts.plan)) return all;
  if (const std::vector<QuietTime> times = quiet_times(facts); !times.empty()) {
    if (examiner_watches_load(facts.plan)) add_errors(facts, times, all);
    add_exits(facts, times, all);
  }
  add_share_probes(facts, all);
  return all;
}

/// How an excess compares with the control.
struct Comparison {
  bool is_explained = false;
  bool is_proven = false;
  std::string words;
};

Comparison compare_exits(const Excess& excess, const Value& control) {
  const std::int64_t usual = detail_number(control.member("quiet").member("exits"), excess.node);
  const Duration length(detail_number(control, "length_ns"));
  return {!exits_far_more(excess, usual, length), excess.count.refused >= kAccusedExitsMin,
          fmt::format("exited {} in {:.0f} s", plural(usual, "time"), length.seconds())};
}

Comparison compare_errors(const Excess& excess, const Value& control) {
  const Value& kinds = control.member("quiet").member("kinds");
  const Value& own = kinds.member(excess.f);
  const ServedCount usual{detail_number(own, "served"), detail_number(own, "refused")};
  const auto is_as_often = [&](const Value& kind) {
    return static_cast<double>(detail_number(kind, "worst_ppm")) * kFarAbove >=
           refused_share(excess.count) * 1e6;
  };
  // Which kind of request meets a broken connection of a pool may be chance.
  const auto has_same = [&](const auto& kind) {
    const auto is_same = [&](const std::string& error) { return is_same_error(error, excess.error); };
    return is_as_often(kind.second) && std::ranges::any_of(detail_texts(kind.second, "errors"), is_same);
  };
  // A retry hides which kind of request met an error, and what the error was.
  const bool has_retries =
      kinds.as_map() != nullptr && std::ranges::any_of(*kinds.as_map(), [&](const auto& kind) {
        return is_as_often(kind.second) && std::ranges::count(detail_texts(kind.second, "errors"), "") > 0;
      });
  const bool is_usual = kinds.as_map() != nullptr && std::ranges::any_of(*kinds.as_map(), has_same);
  return {is_usual && has_error_text(excess.error),
          !is_usual && !is_as_often(own) && !has_retries &&
              refuses_more(usual, excess.count, /*usual_deviations=*/2),
          fmt::format("refused {} of {}", usual.refused, usual.all())};
}

std::string excess_words(const RoundFacts& facts, const Excess& excess) {
  const std::string late = fmt::format("although the limit of {} after the heal had passed",
                                       print_duration(facts.plan.expect_recovery));
  if (excess.f.empty())
    return fmt::format("{} kept exiting {}. It exited {} in {:.0f} s", terminal_text(excess.node), late,
                       plural(excess.count.refused, "time"), excess.length.seconds());
  return fmt::format("{} refused {} of {} {} requests {} ({})", terminal_text(excess.node),
                     excess.count.refused, excess.count.all(), terminal_text(excess.f), late,
                     terminal_text(excess.error, 300));
}

}  // namespace

std::vector<Duration> excess_times(const RoundFacts& facts) {
  std::vector<Duration> times;
  std::set<std::pair<std::string, std::string>> seen;
  for (const Excess& excess : excesses_of(facts)) {
    if (seen.emplace(excess.node, excess.f).second) times.push_back(facts.history.time(excess.position));
  }
  return times;
}

Value summarize_quiet_time(const HistoryTable& control) {
  Value::Map kinds;
  for (const auto& [service, answers] : answers_of(control, /*counts_retries=*/true)) {
    const ServedCount count = count_answers(answers);
    if (count.served == 0) continue;  // It is a standby.
    Value& kind = kinds[service.first];
    set_detail(kind, "served", detail_number(kind, "served") + count.served);
    set_detail(kind, "refused", detail_number(kind, "refused") + count.refused);
    // A quota or a leak may begin late, and the rate of the whole load would hide that.
    std::int64_t worst = detail_number(kind, "worst_ppm");
    for (const std::size_t part : {1U, 2U, 4U}) {
      const ServedCount last = count_answers(std::span(answers).last(answers.size() / part));
      if (last.refused > 1) worst = std::max(worst, last.refused * 1'000'000 / last.all());
    }
    set_detail(kind, "worst_ppm", worst);
    std::vector<std::string> errors = detail_texts(kind, "errors");
    for (const Answer& answer : answers) {
      const auto is_same = [&](const std::string& error) {
        return is_same_error(error, answer.error.value());
      };
      if (answer.error && errors.size() < kControlErrorsMax && std::ranges::none_of(errors, is_same))
        errors.push_back(*answer.error);
    }
    set_detail(kind, "errors", Value::List(errors.begin(), errors.end()));
  }
  Value::Map exits;
  for (const auto& [node, excess] : exits_between(control, Duration(), report::last_time(control)))
    exits[node] = excess.count.refused;
  return Value::Map{{"kinds", std::move(kinds)}, {"exits", std::move(exits)}};
}

void judge_quiet_time(const RoundFacts& facts, Decision& decision) {
  const std::optional<Op> control = control_of(facts.history);
  const bool can_compare = control && control->value.find("quiet") != nullptr;
  FindingBuilder builder(kQuietTimeChecker);
  builder.note(kBeyondStalls, true);
  std::vector<std::string> explained;
  for (const Excess& excess : excesses_of(facts)) {
    const std::string what = excess_words(facts, excess);
    if (!can_compare) {
      decision.vacuous.emplace_back(
          "excess-unexplained", fmt::format("{}. Only a control could show whether that also happens without "
                                            "faults, but {}",
                                            what, why_control_failed(facts.history)));
      break;
    }
    const Comparison found = (excess.f.empty() ? compare_exits : compare_errors)(excess, control->value);
    const std::string both = fmt::format("{}. Without faults, a fresh copy {}", what, found.words);
    if (found.is_explained) {
      explained.push_back(both);
    } else if (found.is_proven) {
      accuse(builder, excess.f.empty() ? "unhealthy" : "share-not-recovered",
             {{excess.position, std::nullopt, fmt::format("see event {} of the history", excess.position)}},
             both);
    } else {
      decision.vacuous.emplace_back("excess-unexplained",
                                    both + ". That neither explains it nor proves a bug. Raise --time-limit");
    }
  }
  Finding finding =
      std::move(builder).finish(explained.empty() ? "" : explained.front() + ", which explains it");
  if (!finding.why.empty()) decision.findings.push_back(std::move(finding));
}

}  // namespace ordeal::verdict
