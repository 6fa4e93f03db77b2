#include "checkers/simple/availability.h"

#include "checkers/final_reads.h"
#include "checkers/simple/convergence.h"
#include "checkers/simple/downtimes.h"
#include "checkers/simple/fault_times.h"
#include "checkers/simple/judging.h"
#include "checkers/simple/outages.h"
#include "checkers/simple/probe_times.h"
#include "checkers/simple/service.h"
#include "common/op_errors.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace ordeal {
namespace {

struct OutcomeCounts {
  std::int64_t ok = 0;
  std::int64_t fail = 0;
  std::int64_t info = 0;

  void add(OpType outcome) {
    std::int64_t& count = outcome == OpType::kOk ? ok : (outcome == OpType::kFail ? fail : info);
    ++count;
  }
  [[nodiscard]] std::int64_t all() const { return ok + fail + info; }
  [[nodiscard]] double ok_fraction() const {
    return all() == 0 ? 0.0 : static_cast<double>(ok) / static_cast<double>(all());
  }
};

/// A moment on the history's clock, and on one that stands still while no client asks, and while a
/// restart is overdue.
struct AskingTime {
  Duration real;
  Duration asked;
};

/// The longest time between one ok and the next.
struct OkGap {
  AskingTime last;  ///< the last ok, or the beginning
  Duration from;
  Duration length;
  std::optional<OperationRow> before;  ///< the operation whose ok came at `from`
  std::optional<OperationRow> after;   ///< the one that ended it
  std::optional<OperationRow> last_ok;
  std::optional<Duration> last_success = {};

  void end_at(AskingTime now, const std::optional<OperationRow>& ok) {
    if (now.asked - last.asked > length) {
      from = last.real;
      length = now.asked - last.asked;
      before = last_ok;
      after = ok;
    }
    last = now;
    last_ok = ok;
    if (ok) last_success = now.real;
  }
};

OkGap begin_at(AskingTime now) {
  return {.last = now, .from = now.real, .length = {}, .before = {}, .after = {}, .last_ok = {}};
}

class AvailabilityRun {
 public:
  AvailabilityRun(const HistoryTable& history, const AvailabilityLimits& limits, FindingBuilder& builder)
      : history_(history),
        limits_(limits),
        operations_(history.operations()),
        waits_(downtimes_of(history)),
        builder_(builder) {}

  std::string judge() && {
    if (operations_.empty()) {
      if (limits_.recovery_seconds) note_crashes();
      if (!limits_.nothing_is_valid) builder_.give_up(kNobodyAsked);
      return kNobodyAsked;
    }
    for (const OperationRow& operation : operations_) {
      if (!is_marked_examiner(history_, operation.invoke)) load_.push_back(operation);
    }
    for (const OperationRow& operation : load_) count(operation);
    replay();
    builder_.note("by-f", by_f_text());
    builder_.note("ok-fraction", all_.ok_fraction());
    if (waits_.total() > Duration())
      builder_.note("restart-wait", Value::Map{{"ns", waits_.total().ns()}, {"operations", in_waits_}});
    note_gap("gap", gap_, {});
    note_longest("gap-node", nodes_, [](NodeId node) { return Value(node_name(node)); });
    note_longest("gap-process", processes_, [](std::int64_t process) { return Value(process); });
    judge_fraction();
    judge_gap();
    judge_recovery();
    if (!history_.has_times()) return ok_text();
    return fmt::format("{}; the longest gap between successes was {:.3f} s{}{}", ok_text(),
                       gap_.length.seconds(), waits_text(), silent_nodes_);
  }

 private:
  /// A total without the examiner's operations would contradict that of the run.
  [[nodiscard]] std::string ok_text() const {
    if (load_.size() == operations_.size() || all_.all() == 0)
      return fmt::format("{} of {} operations were ok", all_.ok, all_.all());
    return fmt::format("{}% of the load's operations were ok", 100 * all_.ok / all_.all());
  }

  [[nodiscard]] std::string waits_text() const {
    if (waits_.total() == Duration()) return {};
    return fmt::format(
        "; this leaves out {:.3f} s of waiting for the orchestrator to restart a node, with {} operations",
        waits_.total().seconds(), in_waits_);
  }

  void count(const OperationRow& operation) {
    if (waits_.contains(history_.time(operation.invoke))) {
      ++in_waits_;
      return;
    }
    const OpType outcome = outcome_of(history_, operation);
    all_.add(outcome);
    by_f_[history_.f_text(operation.invoke)].add(outcome);
    if (outcome != OpType::kOk && not_ok_.size() < kNamedMax) not_ok_.push_back(operation);
  }

  // Event by event: every event of a client is time that it had, every ok ends what was without one.
  void replay() {
    const auto events = events_in_order(operations_);
    const AskingTime begin{history_.time(events.front().first), Duration()};
    end_ = history_.time(events.back().first);
    gap_ = begin_at(begin);
    std::map<std::int64_t, AskingTime> last_event;
    AskingTime now = begin;
    std::int64_t open = 0;
    std::uint32_t load_end = 0;
    for (const OperationRow& each : load_)
      load_end = std::max(load_end, each.completed() ? each.complete : each.invoke);
    NodeId server = kNoNode;  // It gave the latest answer.
    bool is_server_asked = true;
    for (const auto& [position, operation] : events) {
      const Duration passed = history_.time(position) - now.real;
      now.real += passed;
      // After the load, the examiner may wait long for standbys alone, whose refusals show no outage.
      const bool is_asked = is_server_asked || position <= load_end;
      if (is_asked && (open > 0 || passed <= kPauseMax))
        now.asked += passed - waits_.within(now.real - passed, now.real);
      open += position == operation->invoke ? 1 : -1;
      const std::int64_t process = history_.process(position).value();
      processes_.try_emplace(process, begin_at(now));
      last_event[process] = now;
      const NodeId node = node_of(history_, *operation);
      if (node != kNoNode) nodes_.try_emplace(node, begin_at(begin));
      if (is_served(history_, position)) {
        server = node;
        is_server_asked = server == kNoNode;
      } else if (node == server || node == kNoNode) {
        is_server_asked = true;
      }
      if (history_.type(position) == OpType::kOk) succeed(position, *operation, now);
    }
    gap_.end_at(now, std::nullopt);
    for (auto& [node, gap] : nodes_) gap.end_at(now, std::nullopt);
    for (auto& [process, gap] : processes_) gap.end_at(last_event[process], std::nullopt);
  }

  void succeed(std::uint32_t position, const OperationRow& operation, AskingTime now) {
    gap_.end_at(now, operation);
    processes_.at(history_.process(position).value()).end_at(now, operation);
    const NodeId node = node_of(history_, operation);
    if (node != kNoNode) nodes_.at(node).end_at(now, operation);
    if (heal_ && !recovery_ && position > *heal_) recovery_ = now.real - history_.time(*heal_);
  }

  [[nodiscard]] Value by_f_text() const {
    Value::Map out;
    for (const auto& [f, counts] : by_f_) {
      out[f] = Value::Map{{"ok", counts.ok},
                          {"fail", counts.fail},
                          {"info", counts.info},
                          {"ok-fraction", counts.ok_fraction()}};
    }
    return out;
  }

  void note_gap(std::string_view name, const OkGap& gap, const Value& whose) {
    Value::Map map{{"ns", gap.length.ns()}, {"from", gap.from.ns()}};
    if (!whose.is_nil()) map["name"] = whose;
    builder_.note(name, std::move(map));
  }
  template <class Key, class Text>
  void note_longest(std::string_view name, const std::map<Key, OkGap>& gaps, Text text) {
    const auto longest = std::max_element(gaps.begin(), gaps.end(), [](const auto& a, const auto& b) {
      return a.second.length < b.second.length;
    });
    if (longest != gaps.end()) note_gap(name, longest->second, text(longest->first));
  }

  [[nodiscard]] WitnessStep step(const OperationRow& operation, std::string_view what) const {
    return step_by(history_, operation, fmt::format("{} {}", history_.f_text(operation.invoke), what));
  }

  void judge_fraction() {
    if (!limits_.ok_fraction || all_.ok_fraction() >= *limits_.ok_fraction) return;
    if (all_.all() == 0)
      return builder_.give_up("all operations ran while the orchestrator delayed a restart");
    std::vector<WitnessStep> steps;
    for (const OperationRow& operation : not_ok_)
      steps.push_back(step(
          operation, outcome_of(history_, operation) == OpType::kFail ? "failed" : "had an unknown outcome"));
    accuse(builder_, "too-few-ok", std::move(steps),
           fmt::format("{} of {} operations were ok, a fraction of {:.6f}; the required fraction is {}",
                       all_.ok, all_.all(), all_.ok_fraction(), *limits_.ok_fraction));
  }

  void judge_gap() {
    if (!limits_.gap_seconds) return;
    if (!history_.has_times()) return builder_.give_up(kNoTimes);
    if (gap_.length.seconds() <= *limits_.gap_seconds) return;
    std::vector<WitnessStep> steps;
    if (gap_.before) steps.push_back(step(*gap_.before, "was the last success before the gap"));
    if (gap_.after) steps.push_back(step(*gap_.after, "was the first success after the gap"));
    accuse(builder_, "gap-too-long", std::move(steps),
           fmt::format("no operation succeeded for {:.3f} s, starting at {:.3f} s; the limit is {} s",
                       gap_.length.seconds(), gap_.from.seconds(), *limits_.gap_seconds));
  }

  void judge_recovery() {
    if (recovery_) builder_.count("recovery", recovery_->ns());
    if (!history_.has_times()) {
      if (limits_.recovery_seconds) builder_.give_up(kNoTimes);
      return;
    }
    const std::vector<FaultTime> faults = fault_times(history_);
    if (faults.empty() && !limits_.recovery_seconds) return;
    const std::vector<RecoveryProbe> probes = recovery_probes(history_);
    std::vector<OperationRow> requests = operations_;
    for (const RecoveryProbe& probe : probes) {
      if (probe.kind.empty() && probe.node.empty()) requests.push_back(probe.row);
    }
    const Service service(history_, requests);
    std::optional<Service> of_load;
    if (load_.size() < requests.size()) of_load.emplace(history_, load_);
    Outages outages;
    for (const FaultTime& fault : faults)
      outages.faults.push_back(measure(fault, faults, of_load ? *of_load : service));
    if (limits_.recovery_seconds) {
      judge_crashes(faults, outages);
      const std::vector<Calm> periods = calms(history_, faults);
      judge_calms(periods, probes, service, outages);
      // The examiner's clients may be served while those of the load hang.
      for (const Calm& calm : of_load ? periods : std::vector<Calm>()) {
        for (const Unserved& time : of_load->longer_than(recovery_limit(), {calm.begin, calm.end}))
          blames_clients(load_, time);
      }
      if (!limits_.nothing_is_valid && !heal_)
        builder_.give_up("no fault was healed, so recovery could not be checked");
      if (!limits_.nothing_is_valid && !recovery_)
        builder_.give_up("the history ends too soon after the last fault was healed");
    }
    note(outages);
  }

  /// Until the next fault comes after this one is over.
  [[nodiscard]] FaultOutage measure(const FaultTime& fault, const std::vector<FaultTime>& faults,
                                    const Service& service) const {
    const auto size = static_cast<std::uint32_t>(history_.size());
    Window window{fault.start, size};
    for (const FaultTime& next : faults) {
      if (next.start > fault.end.value_or(size)) window.end = std::min(window.end, next.start);
    }
    FaultOutage outage;
    outage.fault = fault.id;
    outage.kind = fault.kind;
    outage.in_force = {history_.time(fault.start), fault.end ? history_.time(*fault.end) : end_};
    const Neglected neglected = service.neglected(window);
    if (neglected.nobody) outage.nobody = {neglected.nobody->from, neglected.nobody->to};
    if (neglected.some) outage.some = {neglected.some->from, neglected.some->to};
    outage.node = neglected.node;
    return outage;
  }

  /// For a run that never came to its load.
  void note_crashes() {
    Outages outages;
    judge_crashes(fault_times(history_), outages);
    note(outages);
  }
  void note(const Outages& outages) {
    Value::Map details;
    note_outages(outages, details);
    for (auto& [name, value] : details) builder_.note(name, std::move(value));
  }

  /// What the last fault before a crash was, as the end of a sentence.
  [[nodiscard]] std::string fault_before(const std::vector<FaultTime>& faults, std::uint32_t crash) const {
    const FaultTime* last = nullptr;
    for (const FaultTime& fault : faults) {
      if (fault.start < crash && (last == nullptr || fault.end.value_or(crash) >= last->end.value_or(crash)))
        last = &fault;
    }
    if (last == nullptr) return "before any fault was injected";
    if (last->end.value_or(crash) >= crash) return fmt::format("during a fault ({})", last->kind);
    return fmt::format("{:.3f} s after the last fault ({})",
                       (history_.time(crash) - history_.time(*last->end)).seconds(), last->kind);
  }

  void judge_crashes(const std::vector<FaultTime>& faults, Outages& outages) {
    for (const NodeEnd& crash : crashes(history_)) {
      outages.crashes.push_back({parse_node_name(crash.node), history_.time(crash.position), crash.how});
      const std::string why = fmt::format(
          "{} crashed at {:.3f} s with {}, {}{}{}", crash.node, history_.time(crash.position).seconds(),
          crash.how, fault_before(faults, crash.position), crash.words.empty() ? "" : ": ", crash.words);
      accuse(builder_, "crashed", {{.invoke = crash.position, .complete = std::nullopt, .text = why}}, why);
    }
  }

  void judge_calms(const std::vector<Calm>& periods, const std::vector<RecoveryProbe>& probes,
                   const Service& service, Outages& outages) {
    const bool has_examiner =
        load_.size() < operations_.size() || std::ranges::any_of(probes, &RecoveryProbe::of_examiner);
    const bool examined = has_examiner && limits_.examiner_decides;
    const bool by_load = limits_.load_proves_outages && !examined;
    if (!examined && !by_load) {
      builder_.leave_unchecked("recovery-time",
                               "expect.recovery during the load, because this plan's clients can go "
                               "unserved although the system is correct");
    }
    for (const Calm& calm : periods) judge_calm(calm, by_load ? nullptr : &probes, service, outages);
    if (by_load && limits_.each_kind && outages.outages.empty()) judge_kinds(periods);
    for (const RecoveryProbe& probe : probes) {
      if (probe.kind.empty() && probe.node.empty()) continue;
      for (const Calm& calm : periods) judge_probe(probe, calm, outages);
    }
    if (!periods.empty() && periods.back().end == history_.size()) note_silent_nodes(periods.back());
  }

  /// For how much of the time from `from` to `to` the probe was open.
  [[nodiscard]] Duration open_within(const RecoveryProbe& probe, Duration from, Duration to) const {
    const std::size_t last = probe.row.completed() ? probe.row.complete : history_.size() - 1;
    return std::min(history_.time(last), to) - std::max(history_.time(probe.row.invoke), from);
  }

  /// `proof`: one of these probes must show the outage too. Null: the load's word is enough.
  void judge_calm(const Calm& calm, const std::vector<RecoveryProbe>* proof, const Service& service,
                  Outages& outages) {
    for (const Unserved& time : service.longer_than(recovery_limit(), {calm.begin, calm.end})) {
      const auto proves = [&](const RecoveryProbe& probe) {
        return probe.kind.empty() && probe.node.empty() &&
               open_within(probe, time.from, time.to) > recovery_limit();
      };
      if (proof != nullptr && std::ranges::none_of(*proof, proves)) continue;
      const Outage outage{{time.from, time.to}, service.told(time.from, time.to), time.answered.has_value()};
      if (outage.told == kDiskFull || blames_clients(operations_, time)) continue;
      outages.outages.push_back(outage);
      std::vector<WitnessStep> steps;
      if (calm.healed)
        steps.push_back(
            {*calm.healed, std::nullopt,
             fmt::format("the last fault was healed at {:.3f} s", history_.time(*calm.healed).seconds())});
      steps.push_back({time.first, std::nullopt,
                       history_.when(time.first) + " was the first request that was not served"});
      accuse(builder_, "recovery-too-long", std::move(steps),
             fmt::format("no request was served for {:.3f} s, from {:.3f} s until {}, though no fault was "
                         "active{}; the limit is {} s",
                         time.length().seconds(), time.from.seconds(), end_text(calm, time),
                         told_text(outage.told), *limits_.recovery_seconds));
    }
  }

  [[nodiscard]] Duration recovery_limit() const {
    return Duration(static_cast<std::int64_t>(*limits_.recovery_seconds * 1e9));
  }
  [[nodiscard]] std::string error_of(const OperationRow& operation) const {
    if (!operation.completed()) return {};
    return std::string(history_.pool().as_string(history_.error(operation.complete)).value_or(""));
  }
  [[nodiscard]] bool ends_within(const OperationRow& operation, const Unserved& time) const {
    return operation.completed() && operation.complete > time.first &&
           history_.time(operation.complete) <= time.to;
  }
  [[nodiscard]] bool was_served(const OperationRow& operation) const {
    return operation.completed() && is_served(history_, operation.complete);
  }

  /// Whether most requests of that time failed in the client programs. The system may have been fine then.
  bool blames_clients(const std::vector<OperationRow>& operations, const Unserved& time) {
    std::set<std::int64_t> hung;
    std::int64_t lead = 0;
    for (const OperationRow& operation : operations) {
      if (!ends_within(operation, time) || was_served(operation)) continue;
      const std::string error = error_of(operation);
      if (error.starts_with(kErrorClientProgram)) hung.insert(history_.process(operation.invoke).value());
      if (error != kErrorRunEnded) lead += error.starts_with(kErrorClientProgram) ? 1 : -1;
    }
    if (lead <= 0) return false;
    builder_.note("hung-clients", Value::List(hung.begin(), hung.end()));
    return true;
  }

  /// A store that stays read-only serves somebody all the time.
  void judge_kinds(std::vector<Calm> periods) {
    std::erase_if(periods, [&](const Calm& calm) {
      return calm.begin == calm.end ||
             history_.time(calm.end - 1) - history_.time(calm.begin) <= recovery_limit();
    });
    if (periods.empty()) return;
    std::map<std::string, std::vector<OperationRow>> kinds;
    for (const OperationRow& operation : operations_) {
      const bool keyless = history_.key(operation.invoke).is_nil();
      const std::string& f = history_.f_text(operation.invoke);
      kinds[keyless ? operation_kind(f, {}, argument_of(history_, operation)) : f].push_back(operation);
    }
    for (const auto& kind : kinds) {
      const std::vector<OperationRow>& asked = kind.second;
      const auto first =
          std::ranges::find_if(asked, [&](const OperationRow& each) { return was_served(each); });
      if (first == asked.end()) continue;
      const Service service(history_, asked);
      for (const Calm& calm : periods) {
        for (const Unserved& time : service.longer_than(recovery_limit(), {calm.begin, calm.end})) {
          if (first->complete < time.first)
            judge_kind(kind.first, asked, time, service.told(time.from, time.to));
        }
      }
    }
  }

  void judge_kind(const std::string& kind, const std::vector<OperationRow>& asked, const Unserved& time,
                  const std::string& told) {
    // Where few clients reach a node that serves, chance decides which kinds they ask it for.
    std::set<NodeId> serving;
    for (const OperationRow& operation : operations_) {
      if (ends_within(operation, time) && was_served(operation))
        serving.insert(history_.node(operation.invoke));
    }
    const auto refusals = std::ranges::count_if(asked, [&](const OperationRow& operation) {
      return ends_within(operation, time) && !was_served(operation) &&
             serving.contains(history_.node(operation.invoke)) &&
             !error_of(operation).starts_with(kNotLeader);
    });
    if (refusals < kRefusalsMin || told == kDiskFull || blames_clients(asked, time)) return;
    const std::string why = fmt::format(
        "no {} was served for {:.3f} s from {:.3f} s on, though no fault was active and this kind of "
        "operation "
        "had worked before{}; the limit is {} s",
        kind, time.length().seconds(), time.from.seconds(), told_text(told), *limits_.recovery_seconds);
    accuse(builder_, "kind-not-recovered", {{.invoke = time.first, .complete = std::nullopt, .text = why}},
           why);
  }

  /// Of a probe for a kind of operation or for a node.
  void judge_probe(const RecoveryProbe& probe, const Calm& calm, const Outages& outages) {
    const Duration from = std::max(history_.time(calm.begin), history_.time(probe.row.invoke));
    const Duration length =
        open_within(probe, from, history_.time(std::min<std::size_t>(calm.end, history_.size() - 1)));
    const std::string told = probe.told.empty() ? error_of(probe.row) : probe.told;
    if (length < recovery_limit() || !outages.outages.empty() || told == kDiskFull) return;
    const std::string kind = probe.kind.empty() ? "request" : probe.kind;
    const std::string what = probe.node.empty() ? fmt::format("no {}{}{} was served", kind,
                                                              probe.key.empty() ? "" : " of ", probe.key)
                                                : fmt::format("{} served no {}", probe.node, kind);
    if (told.starts_with(kErrorClientProgram)) {
      return builder_.leave_unchecked(
          "recovery-time", fmt::format("why {} for {:.3f} s, because the {}", what, length.seconds(), told));
    }
    const std::string before = probe.nodes > 0
                                   ? fmt::format("{} nodes had done so before the first fault", probe.nodes)
                               : probe.node.empty() ? "this kind of operation had worked before"
                                                    : "the plan expects every node to serve";
    const std::string why = fmt::format(
        "{} for {:.3f} s from {:.3f} s on, though no fault was active and {}{}; the limit is {} s{}", what,
        length.seconds(), from.seconds(), before, told_text(told), *limits_.recovery_seconds,
        probe.nodes > 0 ? last_service_text(probe) + ". If a node may stay away, set expect.every_node: false"
                        : "");
    accuse(builder_, probe.node.empty() ? "kind-not-recovered" : "node-not-recovered",
           {{.invoke = probe.row.invoke, .complete = std::nullopt, .text = why}}, why);
  }

  /// The examiner counts the nodes only at the end, long after the cause.
  [[nodiscard]] std::string last_service_text(const RecoveryProbe& probe) const {
    const auto node = nodes_.find(parse_node_name(probe.node));
    if (node == nodes_.end() || !node->second.last_success) return {};
    return fmt::format(". Its last success of any kind was at {:.3f} s",
                       node->second.last_success->seconds());
  }

  [[nodiscard]] static std::string told_text(const std::string& told) {
    return told.empty() ? "" : fmt::format(" (client errors: {})", told);
  }

  /// The others may hide a node that never rejoins.
  void note_silent_nodes(const Calm& calm) {
    if (!calm.healed) return;
    std::map<NodeId, std::uint32_t> last_served;
    std::map<NodeId, std::int64_t> refusals;
    for (const OperationRow& operation : operations_) {
      const NodeId node = history_.node(operation.invoke);
      if (node == kNoNode || !operation.completed()) continue;
      if (was_served(operation)) {
        last_served[node] = std::max(last_served[node], operation.complete);
      } else if (operation.invoke > calm.begin && !error_of(operation).starts_with(kNotLeader)) {
        ++refusals[node];
      }
    }
    Value::List names;
    for (const auto& [node, served] : last_served) {
      if (served > calm.begin || refusals[node] < kSilentRefusalsMin) continue;
      names.emplace_back(node_name(node));
      silent_nodes_ += fmt::format(
          "; {} last served at {:.3f} s, and failed all {} requests in the {:.3f} s after the last fault",
          node_name(node), history_.time(served).seconds(), refusals[node],
          (end_ - history_.time(calm.begin)).seconds());
    }
    if (!names.empty()) builder_.note("silent-nodes", std::move(names));
  }

  [[nodiscard]] std::string end_text(const Calm& calm, const Unserved& time) const {
    const std::string at = fmt::format("{:.3f} s", time.to.seconds());
    if (time.answered) return at;
    return calm.end < history_.size() ? "the next fault at " + at : "the end at " + at;
  }

  static constexpr std::size_t kNamedMax = 5;
  static constexpr Duration kPauseMax = seconds(1);
  /// Below these, that none was served may be chance.
  static constexpr std::int64_t kRefusalsMin = 10;
  static constexpr std::int64_t kSilentRefusalsMin = 3;
  /// How errors begin that say nothing of a node's health.
  static constexpr std::string_view kNotLeader = "not_leader";
  /// What a node answers when the machine gives it no room: none of its own failures.
  static constexpr std::string_view kDiskFull = "disk_full";
  static constexpr const char* kNobodyAsked = "the history has no client operations";
  static constexpr const char* kNoTimes = "the history has no timestamps, so durations cannot be checked";

  const HistoryTable& history_;
  const AvailabilityLimits limits_;
  const std::vector<OperationRow> operations_;
  std::vector<OperationRow> load_;  ///< those that are not the examiner's
  const RestartWaits waits_;
  std::int64_t in_waits_ = 0;  ///< operations that began in them, and are not counted
  FindingBuilder& builder_;
  OutcomeCounts all_;
  std::map<std::string, OutcomeCounts> by_f_;
  std::vector<OperationRow> not_ok_;  ///< the first few
  Duration end_;
  OkGap gap_;
  std::map<NodeId, OkGap> nodes_;
  std::map<std::int64_t, OkGap> processes_;
  const std::optional<std::uint32_t> heal_ = read_nemesis(history_).last_heal;  ///< position
  std::optional<Duration> recovery_;
  std::string silent_nodes_;  ///< the end of the valid finding's sentence
};

}  // namespace

std::unique_ptr<Checker> make_availability_checker(const AvailabilityLimits& limits) {
  return make_judging_checker("availability",
                              [limits](const HistoryTable& history, const Budget&, FindingBuilder& builder) {
                                return AvailabilityRun(history, limits, builder).judge();
                              });
}

}  // namespace ordeal
