#include "controller/timeline/effects.h"

#include "checkers/detail_members.h"
#include "common/byte_text.h"
#include "controller/timeline/wording.h"

#include <fmt/format.h>

#include <algorithm>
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

bool has_any_of(const ComponentInfo& component, const std::vector<NodeId>& nodes) {
  return std::ranges::find_first_of(component.nodes, nodes) != component.nodes.end();
}

/// `remote` is as in a plan: "db", "db:5432" or "n1".
bool is_named_by(const ComponentInfo& component, const std::string& remote) {
  const std::string host = remote.substr(0, remote.find(':'));
  return component.name == host || has_any_of(component, {parse_node_name(host)});
}

bool has_met(const RunInfo& info, const ApplicationPart& part, const FaultRecord& fault) {
  if (!fault.began || is_idle_on_links(fault) || !has_any_of(*part.component, fault.nodes)) return false;
  const auto called = std::ranges::find(info.components, part.to, &ComponentInfo::name);
  const auto is_of_connection = [&](const Cut& link) {
    const auto leads = [&](NodeId from, NodeId to) {
      return has_any_of(*part.component, {from}) && has_any_of(*called, {to});
    };
    return leads(link.from, link.to) || leads(link.to, link.from);
  };
  if (called != info.components.end() &&
      std::ranges::any_of(fault.cuts.empty() ? fault.links : fault.cuts, is_of_connection))
    return true;
  const auto far_end = std::ranges::find_if(
      info.components, [&](const ComponentInfo& other) { return is_named_by(other, fault.remote); });
  // A stand-in is not among the components.
  if (far_end == info.components.end() && !part.to.empty())
    return part.to == fault.remote.substr(0, fault.remote.find(':'));
  return part.to == (far_end == info.components.end() ? "" : far_end->name);
}

std::string fault_word(const FaultRecord& fault) {
  if (fault.remote.empty()) return fault.kind;
  return fault.reject ? "reject" : fault.traits().cuts_links ? "cut" : fault.shape;
}

}  // namespace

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

std::optional<std::string> small_share_words(const FaultRecord& fault) {
  const std::uint64_t dropped = total_of(fault, "system_packets").value_or(0);
  const std::uint64_t received = total_of(fault, "received_packets").value_or(0);
  if (dropped == 0 || dropped * 10 >= received) return std::nullopt;
  return fmt::format("{:.1f}% of the {} packets that reached its nodes",
                     std::max(0.1, 100.0 * static_cast<double>(dropped) / static_cast<double>(received)),
                     count_words(received));
}

bool was_forced_to_stop(const FaultRecord& fault) {
  return std::ranges::any_of(totals_of(fault), [](const auto& node) {
    return counter_in(node.second, "obeyed") == std::uint64_t{0};
  });
}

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
           (fault.is(FaultShape::kRequestRepeat)
                ? ". A system that does not promise to recognise a repeated write may apply it twice"
                : "");
  const std::optional<std::string> share = small_share_words(fault);
  if (const auto packets = total_of(fault, "system_packets"))
    return fmt::format("{} {} of the system's packets{}",
                       fault.reject                ? "rejected"
                       : fault.traits().cuts_links ? "dropped"
                                                   : "affected",
                       count_words(*packets), share ? ", only " + *share : "");
  if (const auto lost = total_of(fault, "lost_bytes"); lost && total_of(fault, "own_disk"))
    return power_effect(fault, *lost);
  if (const auto reads = total_of(fault, "reads"))
    return fmt::format("the system read the skewed clock at least {}", count_words(*reads, "time", "times"));
  if (const auto syncs = total_of(fault, "syncs"))
    return fmt::format("{} {}", fault.is(FaultShape::kDiskSyncError) ? "failed" : "delayed",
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

std::string ApplicationPart::name() const {
  return to.empty() ? component->name : fmt::format("{}→{}", component->name, to);
}

std::vector<ApplicationPart> application_parts(const RunInfo& info, const std::vector<FaultRecord>& faults) {
  std::vector<ApplicationPart> parts;
  for (const ComponentInfo& component : info.components) {
    parts.push_back({&component, "", {}});
    for (const std::string& to : component.connects_to) parts.push_back({&component, to, {}});
  }
  for (ApplicationPart& part : parts) {
    for (const FaultRecord& fault : faults) {
      if (has_met(info, part, fault) && std::ranges::count(part.faults, fault_word(fault)) == 0)
        part.faults.push_back(fault_word(fault));
    }
    std::ranges::sort(part.faults);
  }
  return parts;
}

}  // namespace ordeal::report
