#include "controller/report/fault_effects.h"

#include "checkers/detail_members.h"
#include "checkers/shown_at.h"
#include "common/byte_text.h"
#include "controller/report/wording.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>

namespace ordeal::report {
namespace {

/// ". On n1, log kept 512 of 5012 appended bytes". The report has the full lists among the counters.
std::string survival_words(const FaultRecord& fault) {
  constexpr std::size_t kLinesMax = 3;
  std::string text;
  std::size_t told = 0;
  for (const auto& [node, counters] : totals_of(fault)) {
    const std::span<const Value> lines = detail_list(counters, "survived");
    for (std::size_t i = 0; i < lines.size() && told < kLinesMax && lines[i].as_string() != nullptr;
         ++i, ++told)
      text += (i == 0 ? fmt::format(". On {}, ", printable(node)) : "; ") + printable(*lines[i].as_string());
  }
  const std::uint64_t all = total_of(fault, "unsynced_files").value_or(0);
  return all > told ? fmt::format("{}; and {} more", text, all - told) : text;
}

std::string power_effect(const FaultRecord& fault, std::uint64_t lost) {
  const std::uint64_t kept = total_of(fault, "kept_bytes").value_or(0);
  const bool real = total_of(fault, "own_disk") == totals_of(fault).size();
  const auto size = total_of(fault, "written_file_bytes");
  const bool closed = total_of(fault, "silent").value_or(totals_of(fault).size()) < totals_of(fault).size();
  return fmt::format("{} and lost {}{}. The load had written to {}{}{}{}",
                     real ? "shut down the data file system" : "emulated the loss",
                     count_words(lost, "unsynced byte", "unsynced bytes"),
                     kept == 0 ? "" : fmt::format(", but up to {} more survived", count_words(kept)),
                     count_words(total_of(fault, "written_files").value_or(0), "file", "files"),
                     size.value_or(0) == 0 ? "" : " of " + count_words(*size, "byte", "bytes"),
                     closed ? ". Peers saw the connections close, because there is no packet filter" : "",
                     survival_words(fault));
}

std::string downtime_effect(const FaultRecord& fault) {
  std::string text;
  for (const NodeDowntime& down : fault.downtimes) {
    const bool late = down.to > down.due;
    text +=
        fmt::format("{}{} was down for {:.1f} s, and the orchestrator started it {:.1f} s {} the heal",
                    text.empty() ? "" : "; ", node_name(down.node), (down.to - down.from).seconds(),
                    (late ? down.to - down.due : down.due - down.to).seconds(), late ? "after" : "before");
  }
  return text;
}

std::string message_effect(const FaultRecord& fault) {
  const std::uint64_t met = total_of(fault, "messages").value_or(0);
  return fmt::format("affected {} of {}", count_words(total_of(fault, "struck_messages").value_or(0)),
                     fault.traits().kind == FaultKind::kDns ? count_words(met, "query", "queries")
                                                            : count_words(met, "request", "requests"));
}

/// Completes "the fault ...". None: it had an effect during the load, or nothing was counted.
std::optional<std::string> why_without_effect(const FaultRecord& fault, Duration load_end) {
  // The probe of these waits until the system meets them, which may be long after the injection.
  const bool awaited = total_of(fault, "reads") || total_of(fault, "syncs") || total_of(fault, "refused") ||
                       total_of(fault, "reset") || total_of(fault, "struck_calls");
  if (const Duration seen = awaited ? fault.probed : fault.began->latest; seen > load_end)
    return fmt::format("was first seen at {}, after the load had ended", moment_words(seen));
  if (total_of(fault, "struck_messages") == std::uint64_t{0}) return message_effect(fault);
  if (is_idle_on_links(fault)) return "changed none of the system's packets";
  if (times_throttled(fault) == std::uint64_t{0})
    return "never throttled the system, which used less than its share";
  return std::nullopt;
}

bool was_forced_to_stop(const FaultRecord& fault) {
  return std::ranges::any_of(totals_of(fault), [](const auto& node) {
    return counter_in(node.second, "obeyed") == std::uint64_t{0};
  });
}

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

std::vector<std::string> always_declined(const std::vector<FaultRecord>& faults) {
  std::map<std::string, std::string> last_error;
  for (const FaultRecord& fault : faults) {
    if (fault.declined) last_error[fault.kind] = fault.apply_error;
  }
  for (const FaultRecord& fault : faults) {
    if (fault.began) last_error.erase(fault.kind);
  }
  std::vector<std::string> texts;
  texts.reserve(last_error.size());
  for (const auto& [kind, error] : last_error)
    texts.push_back(fmt::format("the fault {}, which was declined each time ({})", kind, error));
  return texts;
}

std::optional<std::string> missing_traffic(const std::vector<FaultRecord>& faults) {
  std::uint64_t idle = 0;
  for (const FaultRecord& fault : faults) {
    const auto connections = counter_in(fault.measured_after, "peer_connections");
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
      count_words(idle, "network fault", "network faults"));
}

std::optional<std::string> surviving_writes(const std::vector<FaultRecord>& faults) {
  for (const FaultRecord& fault : faults) {
    for (const auto& [node, counters] : totals_of(fault)) {
      if (const auto bytes = counter_in(counters, "unflushed_bytes"))
        return fmt::format(
            "before the power loss at {}, {} wrote {} to its disk without a flush, as with O_DIRECT or "
            "sync_file_range alone. A real disk can lose such writes, but Ordeal's cannot. Make the system "
            "call fdatasync or use O_DSYNC. If it need not flush, use `fault: kill`",
            moment_words(fault.asked), value_words(Value(node)), count_words(*bytes, "byte", "bytes"));
      const Value* file = counters.find("kept_file");
      if (file == nullptr) continue;
      return fmt::format(
          "the power loss at {} was emulated, and could not discard the unsynced writes to {} on {}. "
          "Emulation does not see io_uring, a mapped file above 4 MiB, or a process that the node did not "
          "start. For a real power loss, run as root with --env local, and without a shape",
          moment_words(fault.asked), value_words(*file), value_words(Value(node)));
    }
  }
  return std::nullopt;
}

std::optional<std::string> missing_files(const std::vector<FaultRecord>& faults) {
  std::uint64_t losses = 0;
  for (const FaultRecord& fault : faults) {
    const auto written = total_of(fault, "written_files");
    if (written.value_or(0) > 0) return std::nullopt;
    if (written) ++losses;
  }
  if (losses == 0) return std::nullopt;
  return fmt::format(
      "{} found no file in {{{{data}}}} that was written during the load, so durability was not tested. What "
      "a node writes while it starts does not count. Keep the system's files in {{{{data}}}}. If it has "
      "none, "
      "use `fault: kill`",
      count_words(losses, "power loss", "power losses"));
}

}  // namespace

bool had_effect(const FaultRecord& fault, Duration load_end) {
  return fault.began && !why_without_effect(fault, load_end);
}

std::string describe_effect(const FaultRecord& fault) {
  if (std::string damage = describe_damage(fault); !damage.empty()) return damage;
  if (fault.came_back) return "came back after its heal";
  if (was_forced_to_stop(fault)) return "killed a node that did not stop within its grace period";
  if (!fault.downtimes.empty()) return downtime_effect(fault);
  if (total_of(fault, "struck_messages"))
    return message_effect(fault) +
           (fault.shape == "repeat"
                ? ". A system that does not promise to recognise a repeated write may apply it twice"
                : "");
  if (const auto packets = total_of(fault, "system_packets"))
    return fmt::format("{} {} of the system's packets",
                       fault.reject                ? "rejected"
                       : fault.traits().cuts_links ? "dropped"
                                                   : "affected",
                       count_words(*packets));
  if (const auto lost = total_of(fault, "lost_bytes"); lost && total_of(fault, "own_disk"))
    return power_effect(fault, *lost);
  if (const auto reads = total_of(fault, "reads"))
    return fmt::format("the system read the skewed clock at least {}", count_words(*reads, "time", "times"));
  if (const auto syncs = total_of(fault, "syncs"))
    return fmt::format("{} {}", fault.shape == "sync-error" ? "failed" : "delayed",
                       count_words(*syncs, "sync", "syncs"));
  const std::uint64_t short_writes = total_of(fault, "short_writes").value_or(0);
  const std::string cut = fmt::format("cut {} short", count_words(short_writes, "write", "writes"));
  if (const auto calls = total_of(fault, "struck_calls"))
    return short_writes > 0 ? cut : "failed " + count_words(*calls, "call", "calls");
  if (const auto refused = total_of(fault, "refused"))
    return fmt::format("{}refused {} for disk space", short_writes > 0 ? cut + ", and " : "",
                       count_words(*refused - std::min(*refused, short_writes), "request", "requests"));
  if (const auto reset = total_of(fault, "reset"))
    return fmt::format("reset {}", count_words(*reset, "request", "requests"));
  if (const auto held = times_throttled(fault))
    return fmt::format("throttled the system {}", count_words(*held, "time", "times"));
  return {};
}

std::string effects_text(const std::vector<FaultRecord>& faults, std::uint32_t nodes) {
  constexpr std::size_t kLinesMax = 12;
  std::string text;
  std::size_t lines = 0;
  for (const FaultRecord& fault : faults) {
    const std::string effect = describe_effect(fault);
    if (effect.empty() || ++lines > kLinesMax) continue;
    text += fmt::format("  {:.1f} s, {} {}: {}\n", fault.asked.seconds(), fault.kind,
                        describe_targets(fault, nodes), effect);
  }
  if (lines > kLinesMax) text += fmt::format("  and {} more in the report\n", lines - kLinesMax);
  return text;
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

void excuse_forced_stops(const HistoryTable& history, std::vector<Finding>& findings,
                         std::vector<VacuousReason>& vacuous) {
  if (std::ranges::count(findings, Verdict::kInvalid, &Finding::verdict) == 0) return;
  const std::vector<FaultRecord> faults = faults_of(history);
  const auto forced = std::ranges::find_if(
      faults, [](const FaultRecord& fault) { return was_forced_to_stop(fault) && !fault.declares_grace; });
  if (forced == faults.end()) return;
  const auto is_earlier = [&](const Witness& witness) {
    // A loss shows in a read, which such a witness does not name.
    if (witness.anomaly == "lost" && witness.stuck.size() < 2) return false;
    return shown_at(witness) < history.size() && history.time(shown_at(witness)) < forced->asked;
  };
  std::erase_if(findings, [&](const Finding& finding) {
    if (finding.verdict != Verdict::kInvalid || std::ranges::any_of(finding.witnesses, is_earlier))
      return false;
    vacuous.emplace_back(
        "killed-after-grace",
        fmt::format(
            "a node did not stop within {} at {}, so Ordeal killed it. That may be the cause of this "
            "violation: {}. Set node.stop_timeout in system.yaml to the time that a clean stop may take",
            to_text(KillFault::kDefaultGrace), moment_words(forced->asked), finding.why));
    return true;
  });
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
    if (!fault.began) continue;
    if (fault.came_back) {
      came_back.push_back(fmt::format("recovery from {} on, while {} may have been back after its heal",
                                      moment_words(fault.from()), fault_words(fault, nodes)));
      continue;
    }
    const bool standing = fault.asked < expected.load_start;
    const std::optional<std::string> why = why_without_effect(fault, expected.load_end);
    if (why)
      without_effect.push_back(
          fmt::format("{} at {} {}", fault_words(fault, nodes), moment_words(fault.asked), *why));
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

}  // namespace ordeal::report
