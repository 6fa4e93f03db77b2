// Rule 7 of the verdict: a fault that did nothing is not counted.

#include "checkers/detail_members.h"
#include "common/byte_text.h"
#include "controller/plan/expectations.h"
#include "controller/plan/listed_faults.h"
#include "controller/plan/lock_rules.h"
#include "controller/plan/system_kind.h"
#include "controller/timeline/effects.h"
#include "controller/timeline/wording.h"
#include "controller/verdict/rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace ordeal::verdict {
namespace {

std::string fault_words(const FaultRecord& fault, std::uint32_t nodes) {
  return fmt::format("the fault {} {}", printable(fault.kind), describe_targets(fault, nodes));
}

/// One entry for all, so that a long run does not bury its verdict.
void add_unchecked(std::string code, const std::vector<std::string>& texts,
                   std::vector<Unchecked>& unchecked) {
  constexpr std::size_t kNamedMax = 3;
  if (texts.empty()) return;
  std::string text;
  for (std::size_t i = 0; i < std::min(texts.size(), kNamedMax); ++i) text += (i == 0 ? "" : "; ") + texts[i];
  if (texts.size() > kNamedMax) text += fmt::format("; and {} more", texts.size() - kNamedMax);
  unchecked.push_back({std::move(code), std::move(text)});
}

/// By kind, the error of the last fault that `is_meant`, unless a fault of that kind began.
std::map<std::string, std::string> errors_of_never_begun(
    const std::vector<FaultRecord>& faults, const std::function<bool(const FaultRecord&)>& is_meant) {
  std::map<std::string, std::string> last_error;
  for (const FaultRecord& fault : faults) {
    if (is_meant(fault)) last_error[fault.kind] = fault.apply_error;
  }
  for (const FaultRecord& fault : faults) {
    if (fault.began) last_error.erase(fault.kind);
  }
  return last_error;
}

std::vector<std::string> always_declined(const std::vector<FaultRecord>& faults) {
  const auto last_error = errors_of_never_begun(
      faults, [](const FaultRecord& fault) { return fault.declined && fault.members.empty(); });
  std::vector<std::string> texts;
  texts.reserve(last_error.size());
  for (const auto& [kind, error] : last_error)
    texts.push_back(fmt::format("the fault {}, which was declined each time ({})", kind, error));
  return texts;
}

std::optional<std::string> missing_traffic(const std::vector<FaultRecord>& faults) {
  std::uint64_t idle = 0;
  for (const FaultRecord& fault : faults) {
    const auto connections = report::counter_in(fault.measured_after, "peer_connections");
    if (!fault.clients.empty() || !fault.remote.empty()) continue;
    if (total_of(fault, "system_packets").value_or(0) > 0 ||
        total_of(fault, "system_packets_seen").value_or(0) > 0 || connections.value_or(0) > 0)
      return std::nullopt;
    if (connections) ++idle;
  }
  if (idle == 0) return std::nullopt;
  return fmt::format(
      "{} hit none of the system's packets, and no node was connected to another through the addresses that "
      "Ordeal cuts. If the nodes talk through published ports, a NodePort, a proxy or other addresses, let "
      "them use "
      "their own addresses. If they need not talk, set `independent_nodes: true` in system.yaml",
      report::count_words(idle, "network fault", "network faults"));
}

bool kept_writes(const FaultRecord& fault) {
  return std::ranges::any_of(totals_of(fault),
                             [](const auto& node) { return node.second.find("kept_file") != nullptr; });
}

/// A loss with a shape is always emulated, and not every system can be. If random faults have picked it, a
/// whole loss without a shape is evidence enough.
std::vector<FaultRecord> without_missed_shapes(const Plan& plan, std::vector<FaultRecord> faults,
                                               std::vector<Unchecked>& unchecked) {
  const auto is_whole = [](const FaultRecord& fault) {
    return fault.traits().loses_unsynced && fault.began && fault.shape.empty() && !kept_writes(fault);
  };
  const auto is_asked = [](const ListedFault& listed) { return listed.request.is(FaultKind::kPower); };
  if (std::ranges::any_of(listed_faults(plan), is_asked) || std::ranges::none_of(faults, is_whole))
    return faults;
  const auto is_missed = [](const FaultRecord& fault) { return !fault.shape.empty() && kept_writes(fault); };
  if (std::erase_if(faults, is_missed) > 0)
    unchecked.push_back(
        {"fault-without-effect",
         "the power losses torn and strict, because their emulation could not discard all unsynced writes"});
  return faults;
}

std::optional<std::string> surviving_writes(const std::vector<FaultRecord>& faults) {
  for (const FaultRecord& fault : faults) {
    for (const auto& [node, counters] : totals_of(fault)) {
      if (const auto bytes = report::counter_in(counters, "unflushed_bytes"))
        return fmt::format(
            "before the power loss at {}, {} wrote {} to its disk without a flush, as with O_DIRECT or "
            "sync_file_range alone. A real disk can lose such writes, but Ordeal's cannot. Make the system "
            "call fdatasync or use O_DSYNC. If it need not flush, use `fault: kill`",
            report::moment_words(fault.asked), report::value_words(Value(node)),
            report::count_words(*bytes, "byte", "bytes"));
      const Value* file = counters.find("kept_file");
      if (file == nullptr) continue;
      return fmt::format(
          "the power loss at {} was emulated, and could not discard the unsynced writes to {} on {}. "
          "Emulation does not see io_uring, mapped data above 64 MiB, or a process that the node did not "
          "start. For a real power loss, run as root with --env local, and without a shape. For random "
          "faults, that is `shapes: {{power: [plain]}}`",
          report::moment_words(fault.asked), report::value_words(*file), report::value_words(Value(node)));
    }
  }
  return std::nullopt;
}

/// By node, "/srv/notes, which n1 wrote outside {{data}}". `marked`: only from losses that have this counter.
std::map<std::string, std::string> outside_files(const std::vector<FaultRecord>& faults,
                                                 std::string_view marked) {
  std::map<std::string, std::string> words;
  for (const FaultRecord& fault : faults) {
    for (const auto& [node, counters] : totals_of(fault)) {
      const std::vector<std::string> files = detail_texts(counters, "outside");
      if (!files.empty() && counters.find(marked) != nullptr)
        words.try_emplace(node, fmt::format("{}, which {} wrote outside {{{{data}}}}",
                                            printable(files.front()), printable(node)));
    }
  }
  return words;
}

std::optional<std::string> missing_files(const std::vector<FaultRecord>& faults) {
  const std::map<std::string, std::string> with_only_logs = outside_files(faults, "only_logs");
  std::uint64_t losses = 0;
  for (const FaultRecord& fault : faults) {
    for (const auto& [node, counters] : totals_of(fault)) {
      if (report::counter_in(counters, "written_files").value_or(0) > 0 && !with_only_logs.contains(node))
        return std::nullopt;
    }
    if (total_of(fault, "written_files")) ++losses;
  }
  if (!with_only_logs.empty())
    return fmt::format(
        "no power loss reached {}, so durability was not tested. The files in {{{{data}}}} look like logs, "
        "because they were only appended to, and not synced. Keep all of the system's files in {{{{data}}}}",
        with_only_logs.begin()->second);
  if (losses == 0) return std::nullopt;
  return fmt::format(
      "{} found no file in {{{{data}}}} that was written during the load, so durability was not tested. What "
      "a node writes while it starts does not count. Keep the system's files in {{{{data}}}}. If it has "
      "none, "
      "use `fault: kill`",
      report::count_words(losses, "power loss", "power losses"));
}

/// Only the faults that had an effect during the load count.
void count_effects(const Plan& plan, bool needs_peer_traffic, const std::vector<FaultRecord>& faults,
                   RunSummary& summary) {
  const auto load = std::ranges::find(summary.phases, RunPhase::kLoad, &PhaseTime::phase);
  if (load == summary.phases.end()) return;
  // A random fault may well pick an idle link, so one with an effect is enough, however many the plan
  // expects.
  const FaultsExpected expected{load->from, load->to,
                                std::min<std::uint64_t>(plan.expect_faults, faults_expected(plan)),
                                needs_peer_traffic};
  const EffectsJudged judged = judge_effects(faults, plan.nodes, expected);
  summary.vacuous.insert(summary.vacuous.end(), judged.vacuous.begin(), judged.vacuous.end());
  summary.unchecked.insert(summary.unchecked.end(), judged.unchecked.begin(), judged.unchecked.end());
}

/// A system's own fault may be declined each time, for example because its verify command always succeeds.
void require_own_faults(const Plan& plan, const std::vector<FaultRecord>& faults,
                        std::vector<VacuousReason>& vacuous) {
  const auto is_own = [&](const FaultRecord& fault) {
    return is_own_fault(plan, fault.kind) ||
           (plan.system.members && fault.traits().kind == FaultKind::kMembers);
  };
  for (const auto& [kind, error] : errors_of_never_begun(faults, is_own))
    vacuous.emplace_back("fault-unverified", fmt::format("the fault {} was never verified: {}", kind, error));
}

}  // namespace

bool lost_only_logs(const std::vector<FaultRecord>& faults) {
  bool has_logs = false;
  for (const FaultRecord& fault : faults) {
    for (const auto& [node, counters] : totals_of(fault)) {
      if (report::counter_in(counters, "written_files").value_or(0) == 0) continue;
      if (counters.find("like_logs") == nullptr) return false;
      has_logs = true;
    }
  }
  return has_logs;
}

EffectsNeeded effects_needed(const Plan& plan, bool has_peer_traffic) {
  // Lock servers answer their clients independently.
  return {.peer_traffic = has_peer_traffic && plan.nodes > 1 && !uses_locks(plan),
          .data_files = !system_kind(plan).takes_node_settings};
}

std::vector<VacuousReason> missing_effects(const std::vector<FaultRecord>& faults, EffectsNeeded needed) {
  std::vector<VacuousReason> reasons;
  const auto add = [&](std::string_view code, std::optional<std::string> reason) {
    if (reason) reasons.emplace_back(code, *std::move(reason));
  };
  if (needed.peer_traffic) add("no-peer-traffic", missing_traffic(faults));
  if (needed.data_files) {
    add("unsynced-writes-kept", surviving_writes(faults));
    add("no-data-files", missing_files(faults));
  }
  return reasons;
}

EffectsJudged judge_effects(const std::vector<FaultRecord>& faults, std::uint32_t nodes,
                            const FaultsExpected& expected) {
  // If no traffic was found at all, missing_effects gives the better advice.
  const bool links_must_hit = expected.peer_traffic && !missing_traffic(faults);
  std::vector<std::string> without_effect;
  std::vector<std::string> came_back;
  std::string discounted;  // the first that does not count
  std::uint64_t counted = 0;
  bool any_effect = false;
  for (const FaultRecord& fault : faults) {
    if (!fault.began && !fault.declined && !fault.skipped)
      without_effect.push_back(fmt::format("{} at {} was not verified", fault_words(fault, nodes),
                                           report::moment_words(fault.asked)));
    if (!fault.began) continue;
    if (fault.came_back) {
      came_back.push_back(fmt::format("recovery from {} on, while {} may have been back after its heal",
                                      report::moment_words(fault.from()), fault_words(fault, nodes)));
      continue;
    }
    const bool standing = fault.asked < expected.load_start;
    const std::optional<std::string> why = why_without_effect(fault, expected.load_end);
    if (why)
      without_effect.push_back(
          fmt::format("{} at {} {}", fault_words(fault, nodes), report::moment_words(fault.asked), *why));
    // A standing CPU limit describes the machine, which the system need not exhaust.
    const bool must_hit = links_must_hit || !fault.remote.empty();
    const bool excused =
        is_idle_on_links(fault) && fault.began->latest <= expected.load_end ? !must_hit : standing;
    if (why && !excused) {
      if (discounted.empty()) discounted = without_effect.back();
      continue;
    }
    any_effect = true;
    if (!standing) ++counted;
  }
  EffectsJudged judged;
  add_unchecked("fault-without-effect", without_effect, judged.unchecked);
  add_unchecked("fault-declined", always_declined(faults), judged.unchecked);
  add_unchecked("fault-came-back", came_back, judged.unchecked);
  if (discounted.empty()) return judged;
  if (counted < expected.count) {
    judged.vacuous.emplace_back(
        "fault-without-effect",
        fmt::format("{}, so it does not count. Change the fault or the load. To accept such a run, add "
                    "`expect: {{faults: {}}}` to the plan",
                    discounted, counted));
  } else if (!any_effect && std::ranges::all_of(faults, [&](const FaultRecord& fault) {
               return fault.asked < expected.load_start;
             })) {
    judged.vacuous.emplace_back("fault-without-effect",
                                discounted + ". Change it, or remove it from the plan");
  }
  return judged;
}

void judge_faults(const Plan& plan, bool has_peer_traffic, const std::vector<FaultRecord>& faults,
                  RunSummary& summary) {
  const EffectsNeeded needed = effects_needed(plan, has_peer_traffic);
  const std::vector<FaultRecord> whole =
      needed.data_files ? without_missed_shapes(plan, faults, summary.unchecked) : faults;
  for (VacuousReason& reason : missing_effects(whole, needed)) summary.vacuous.push_back(std::move(reason));
  std::vector<std::string> unreached;
  for (const auto& [node, words] : outside_files(faults, "written_files"))
    unreached.push_back("the durability of " + words);
  if (std::ranges::count(summary.vacuous, "no-data-files", &VacuousReason::code) == 0)
    add_unchecked("durability", unreached, summary.unchecked);
  count_effects(plan, needed.peer_traffic, faults, summary);
  require_own_faults(plan, faults, summary.vacuous);
}

}  // namespace ordeal::verdict
