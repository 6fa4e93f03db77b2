#include "controller/verdict/damaged_nodes.h"

#include "checkers/detail_members.h"
#include "checkers/final_reads.h"
#include "checkers/simple/fault_times.h"
#include "checkers/simple/finding_builder.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/round_terms.h"
#include "checkers/simple/service.h"
#include "checkers/simple/stall_times.h"
#include "common/byte_text.h"
#include "common/op_errors.h"
#include "common/user_text.h"
#include "controller/plan/protocol_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/run/examiner/entry_nodes.h"
#include "controller/run/examiner/served_share.h"
#include "controller/run/parts.h"
#include "controller/timeline/events.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

namespace ordeal::verdict {
namespace {

constexpr std::string_view kDamageControl = "damage-control";
constexpr const char* kDamageUnserved = "damage-unserved";
/// Fewer requests show neither an outage nor service.
constexpr std::int64_t kDamageRequestsMin = 5;

using RequestsByKind = std::map<std::string, std::vector<OperationRow>>;

/// The completed ones. A single kind of a system's own workload may be refused for good, so those count as
/// one.
RequestsByKind requests_by_kind(const RoundFacts& facts) {
  RequestsByKind kinds;
  for (const OperationRow& row : facts.operations) {
    const Op invoke = facts.history.op(row.invoke);
    if (!row.completed() || facts.history.op(row.complete).error == kErrorRunEnded) continue;
    kinds[has_own_workload(facts.plan) ? "request" : operation_kind(invoke.f, invoke.key, invoke.value)]
        .push_back(row);
  }
  return kinds;
}

bool is_at_target(const HistoryTable& history, const OperationRow& row, const FaultRecord& fault) {
  return std::ranges::count(fault.nodes, history.node(row.invoke)) > 0;
}

/// Those whose heal may not bring their nodes back.
std::vector<FaultRecord> damage_faults(const RoundFacts& facts) {
  const std::vector<std::size_t> stops = nemesis_lines(facts.history, kNodeStopped);
  std::vector<FaultRecord> faults = facts.faults;
  std::erase_if(faults, [&](const FaultRecord& fault) {
    const auto is_its_stop = [&](std::size_t line) {
      return facts.history.time(line) >= fault.asked && !describe_damage(fault).empty() &&
             std::ranges::count(fault.nodes,
                                parse_node_name(detail_text(facts.history.op(line).value, "node"))) > 0;
    };
    return !fault.began || (!fault.lasting && std::ranges::none_of(stops, is_its_stop));
  });
  return faults;
}

/// The longest time that any recovery of this run gets.
Duration longest_recovery(const RoundFacts& facts) {
  Duration extra;
  for (const std::size_t line : nemesis_lines(facts.history, kLongOutage))
    extra = std::max(extra, Duration(detail_number(facts.history.op(line).value, "extra_ns")));
  const SystemPlan& system = facts.plan.system;
  return facts.plan.expect_recovery + extra +
         (system.declares_start_timeout ? system.start_timeout : Duration());
}

/// The times from the heal of `first` on in which no fault was active. Here, damage ends with its heal.
std::vector<Window> calms_after(const RoundFacts& facts, const FaultRecord& first) {
  const Duration end = report::last_time(facts.history);
  const auto position = [&](Duration time) {
    return static_cast<std::uint32_t>(report::first_event_from(facts.history, time));
  };
  std::vector<Window> windows;
  Duration healed = first.to(end);
  for (const FaultRecord& fault : report::faults_of(facts.history, /*with_restarts=*/true)) {
    if (fault.asked > healed) windows.push_back({position(healed), position(fault.asked)});
    healed = std::max(healed, fault.to(end));
  }
  if (healed < end) windows.push_back({position(healed), static_cast<std::uint32_t>(facts.history.size())});
  return windows;
}

/// A time in which no node served one kind of operation, although the undamaged ones had done so.
struct DamageOutage {
  std::string kind;
  Unserved time;
  bool is_refused_for_good = false;  ///< It has not ended, and its last request was refused at once.
};

/// The earliest one.
std::optional<DamageOutage> find_damage_outage(const RoundFacts& facts, const FaultRecord& damage) {
  const HistoryTable& history = facts.history;
  std::optional<DamageOutage> first;
  for (const auto& [kind, rows] : requests_by_kind(facts)) {
    const auto served_before = [&](const OperationRow& row) {
      return history.time(row.complete) < damage.asked && is_served(history, row.complete);
    };
    if (std::ranges::none_of(rows, served_before)) continue;
    const Service service(history, rows);
    const bool is_last_fast =
        !is_served(history, rows.back().complete) &&
        history.time(rows.back().complete) < history.time(rows.back().invoke) + kSlowRefusal;
    for (const Window calm : calms_after(facts, damage)) {
      for (const Unserved& time : service.longer_than(longest_recovery(facts), calm)) {
        const auto is_refused_by_other = [&](const OperationRow& row) {
          return row.invoke >= time.first && history.time(row.complete) <= time.to &&
                 !is_at_target(history, row, damage);
        };
        if (std::ranges::count_if(rows, is_refused_by_other) >= kDamageRequestsMin &&
            (!first || time.from < first->time.from))
          first = DamageOutage{kind, time, !time.answered && is_last_fast};
      }
    }
  }
  return first;
}

/// Its nodes are killed at the moment of the damage, and stay down until the outage was over its limit.
Result<Plan> plan_damage_control(const RoundFacts& facts, const FaultRecord& damage, Duration overdue) {
  constexpr Duration kSpareTime = seconds(3);
  // A correct system may survive each of two faults, and not both.
  const auto may_have_helped = [&](const FaultRecord& other) {
    return other.id != damage.id && other.may_have_begun() && other.asked < overdue &&
           other.to(overdue) + facts.plan.expect_recovery > damage.asked;
  };
  if (std::ranges::any_of(facts.faults, may_have_helped))
    return Error{ErrorCode::kUnsupported,
                 "another fault may have added to the damage. Inject the damage alone"};
  std::vector<std::string> names(damage.nodes.size());
  std::ranges::transform(damage.nodes, names.begin(), node_name);
  const Duration at = milliseconds(std::max(damage.asked - load_phase(facts.info)->from, Duration()).ms());
  const Duration length = milliseconds((overdue - damage.asked + kSpareTime).ms());
  Plan plan = facts.plan;
  plan.fault_events = {{at, length, {"kill", "", fmt::to_string(fmt::join(names, ","))}}};
  plan.time_limit = at + length + seconds(1);
  plan.control.emplace().length = plan.time_limit;
  plan.random_faults.reset();
  plan.standing_faults.clear();
  plan.rounds_repeat = 1;
  plan.stop_at_violation = plan.expect_drain = false;
  plan.expect_served = 0;
  plan.expect_limits = {};
  return plan;
}

/// Counts this kind at the other nodes, once they have had the recovery limit to do without the killed ones.
Status count_control(const RoundFacts& control, const std::string& kind, Value::Map& value) {
  const HistoryTable& history = control.history;
  if (control.faults.empty() || !control.faults.front().began || !control.faults.front().downtimes.empty())
    return Error{ErrorCode::kUnavailable, "the control could not hold the node down"};
  const FaultRecord& kill = control.faults.front();
  std::int64_t requests = 0;
  std::int64_t served = 0;
  RequestsByKind kinds = requests_by_kind(control);
  for (const OperationRow& row : kinds[kind]) {
    if (history.time(row.complete) < kill.proven_from() + control.plan.expect_recovery ||
        history.time(row.complete) > kill.proven_to(report::last_time(history)) ||
        is_at_target(history, row, kill))
      continue;
    const bool is_answered = is_served(history, row.complete);
    served += is_answered ? 1 : 0;
    requests += is_answered || !is_redirect(history.op(row.complete)) ? 1 : 0;
  }
  if (served > 0 && requests < kDamageRequestsMin)
    return Error{ErrorCode::kUnavailable, "the control had too few requests. Raise the rate"};
  value["requests"] = requests;
  value["served"] = served;
  return {};
}

/// "n2 still refused read". Empty: each of the fault's nodes has exited, or serves what it served before.
std::string unserved_words(const RoundFacts& facts, const FaultRecord& damage) {
  const HistoryTable& history = facts.history;
  const std::vector<Window> windows = calms_after(facts, damage);
  std::set<NodeId> running(damage.nodes.begin(), damage.nodes.end());
  for (const FaultLines& fault : read_nemesis(history).faults) {
    if (!fault.end) running.erase(parse_node_name(fault.stopped_node));
  }
  for (const auto& [kind, rows] : windows.empty() ? RequestsByKind() : requests_by_kind(facts)) {
    std::map<NodeId, Duration> last_served;
    std::map<NodeId, Duration> last_refused;
    for (const OperationRow& row : rows) {
      if (!running.contains(history.node(row.invoke)) || is_redirect(history.op(row.complete))) continue;
      (is_served(history, row.complete) ? last_served : last_refused)[history.node(row.invoke)] =
          history.time(row.complete);
    }
    for (const auto& [node, served] : last_served) {
      if (last_refused[node] >
          std::max(served, history.time(windows.back().begin)) + facts.plan.expect_recovery)
        return fmt::format("{} ran on with damaged files, but served no {} in the end", node_name(node),
                           printable(kind));
    }
  }
  return {};
}

/// Whether the fault's nodes must heal by themselves. That needs peers that serve.
bool must_repair(const RoundFacts& facts, const FaultRecord& damage) {
  if (!powers_of(facts.plan).repairs) return false;
  // A folder that was rolled back keeps its id, and nobody repairs a node that is no longer a member.
  const auto prevents_repair = [](const FaultRecord& fault) {
    return fault.is(FaultShape::kDiskRestore) || fault.traits().kind == FaultKind::kMembers;
  };
  return std::ranges::none_of(facts.faults, prevents_repair) && !find_damage_outage(facts, damage);
}

}  // namespace

std::optional<Op> control_damage(const RoundFacts& facts, const PlayControl& play) {
  if (facts.plan.control || load_phase(facts.info) == nullptr || !examiner_watches_load(facts.plan))
    return std::nullopt;
  const std::vector<FaultRecord> faults = damage_faults(facts);
  const auto outage = faults.empty() ? std::nullopt : find_damage_outage(facts, faults.front());
  if (!outage) return std::nullopt;
  const FaultRecord& damage = faults.front();
  Value::Map value{{"damaged", name_nodes(damage.nodes)},
                   {"f", outage->kind},
                   {"from", outage->time.from.ns()},
                   {"to", outage->time.to.ns()}};
  if (outage->is_refused_for_good) value["fast"] = true;
  const Result<Plan> plan = plan_damage_control(facts, damage, outage->time.from + longest_recovery(facts));
  const Result<HistoryTable> control = plan.ok() ? play(*plan) : plan.error();
  const Status counted =
      control.ok() ? count_control({*plan, *control, facts.info}, outage->kind, value) : control.error();
  Op line = make_op(kNemesisProcess, kDamageControl, {}, std::move(value));
  line.index = std::ssize(facts.history);
  line.time = report::last_time(facts.history);
  if (!counted.ok()) line.error = counted.error().message;
  return line;
}

void name_damaged_nodes(const RoundFacts& facts, std::vector<Unchecked>& unchecked) {
  std::set<NodeId> nodes;
  for (const FaultRecord& fault : damage_faults(facts)) {
    if (fault.lasting) nodes.insert(fault.nodes.begin(), fault.nodes.end());
    const Unchecked entry{kDamageUnserved, "the recovery, because " + unserved_words(facts, fault)};
    if (!entry.text.ends_with(' ') && std::ranges::count(unchecked, entry) == 0) unchecked.push_back(entry);
  }
  if (!nodes.empty())
    unchecked.push_back(
        {"recovery-time",
         fmt::format("the time to recover of {}, because a node with damaged files may refuse to serve",
                     name_nodes({nodes.begin(), nodes.end()}))});
}

void judge_damage(const RoundFacts& facts, Decision& decision) {
  // A run that an older release has stored lacks the entry, and keeps its rounds.
  if (std::ranges::count(decision.unchecked, kDamageUnserved, &Unchecked::code) > 0) {
    for (const FaultRecord& fault : damage_faults(facts)) {
      std::string why = unserved_words(facts, fault);
      if (why.empty()) continue;
      if (!must_repair(facts, fault)) {
        decision.doubts.push_back({fault.asked, std::move(why)});
      } else if (std::ranges::count(decision.findings, "damage", &Finding::checker) == 0) {
        why += ". Its peers served, so it had to repair itself";
        FindingBuilder builder("damage");
        const Duration overdue = fault.to(report::last_time(facts.history));
        accuse(builder, "kind-not-recovered",
               {{std::min(report::first_event_from(facts.history, overdue), facts.history.size() - 1),
                 std::nullopt, why}},
               why);
        decision.findings.push_back(std::move(builder).finish(""));
      }
    }
  }
  for (const std::size_t position : nemesis_lines(facts.history, kDamageControl)) {
    const Op line = facts.history.op(position);
    const Duration from(detail_number(line.value, "from"));
    const std::string damaged = printable(detail_text(line.value, "damaged"));
    const Duration to(detail_number(line.value, "to"));
    const std::string kind = detail_text(line.value, "f");
    const std::string told = Service(facts.history, requests_by_kind(facts)[kind]).told(from, to);
    const std::string what =
        fmt::format("after the damage to {}, no node served {} for {:.1f} s from {:.1f} s on ({})", damaged,
                    printable(kind), (to - from).seconds(), from.seconds(), terminal_text(told));
    const std::int64_t requests = detail_number(line.value, "requests");
    const std::int64_t served = detail_number(line.value, "served");
    if (!line.error.empty()) {
      const VacuousReason reason(
          "damage-outage", fmt::format("{}. No control shows whether the others need {}: {}", what, damaged,
                                       terminal_text(line.error)));
      if (std::ranges::count(decision.vacuous, reason.code, &VacuousReason::code) == 0)
        decision.vacuous.push_back(reason);
    } else if (served == 0 || served * 10 < requests * 9) {
      decision.doubts.push_back(
          {from, fmt::format("the other nodes also fail while {} is merely down", damaged)});
    } else if (std::ranges::count(decision.findings, "damage", &Finding::checker) == 0) {
      const std::string why = fmt::format(
          "{}. In a control with {} merely down, the other nodes served {} of {}. The limit is "
          "expect.recovery",
          what, damaged, served, requests);
      FindingBuilder builder("damage");
      // A busy machine delays a recovery, but the control ran on it too, and had no such error.
      if (line.value.find("fast") != nullptr) builder.note(kBeyondStalls, true);
      accuse(builder, "kind-not-recovered",
             {{std::min(report::first_event_from(facts.history, from), position), std::nullopt, why}}, why);
      decision.findings.push_back(std::move(builder).finish(""));
    }
  }
}

}  // namespace ordeal::verdict
