#include "nemesis/faults/describe.h"

#include "common/ring_words.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>

namespace ordeal {
namespace {

constexpr std::size_t kPairsShownMax = 6;

template <class Range>
std::string names(const Range& nodes) {
  std::vector<std::string> list;
  for (const NodeId node : nodes) list.push_back(node_name(node));
  return fmt::format("{}", fmt::join(list, ","));
}

/// The two sides, when the cuts are exactly all pairs between them in both directions.
std::optional<std::string> two_sides(const std::vector<Cut>& cuts) {
  if (cuts.empty()) return std::nullopt;
  std::set<NodeId> left;
  std::set<NodeId> right;
  for (const Cut& cut : cuts) {
    if (cut.from == cuts.front().from) right.insert(cut.to);
  }
  for (const Cut& cut : cuts) {
    if (!right.contains(cut.from)) left.insert(cut.from);
  }
  for (const NodeId a : left) {
    for (const NodeId b : right) {
      if (!std::binary_search(cuts.begin(), cuts.end(), Cut{a, b})) return std::nullopt;
      if (!std::binary_search(cuts.begin(), cuts.end(), Cut{b, a})) return std::nullopt;
    }
  }
  if (cuts.size() != 2 * left.size() * right.size()) return std::nullopt;
  return fmt::format("{} | {}", names(left), names(right));
}

std::string cuts_text(const std::vector<Cut>& cuts) {
  if (auto sides = two_sides(cuts)) return *std::move(sides);
  if (std::string ring = ring_words(cuts); !ring.empty()) return ring;
  std::vector<std::string> pairs;
  for (const Cut& cut : cuts) {
    if (pairs.size() == kPairsShownMax) {
      pairs.push_back(fmt::format("and {} more", cuts.size() - kPairsShownMax));
      break;
    }
    pairs.push_back(node_name(cut.from) + ">" + node_name(cut.to));
  }
  return fmt::format("{}", fmt::join(pairs, " "));
}

std::string impairments(const PacketFault& fault) {
  std::string what;
  if (fault.delay > Duration()) what += " delayed";
  if (fault.loss > 0) what += fmt::format(" {}% lost", fault.loss);
  if (fault.duplicates > 0) what += fmt::format(" {}% duplicated", fault.duplicates);
  if (fault.corrupt > 0) what += fmt::format(" {}% corrupt", fault.corrupt);
  if (fault.overtaking) what += " reordered";
  if (fault.bytes_per_second > 0) what += fmt::format(" at {} bytes/s", fault.bytes_per_second);
  if (fault.size_max > 0) what += fmt::format(" above {} bytes lost", fault.size_max);
  if (fault.clogged) what += " clogged";
  if (!fault.message_kinds.empty()) what += fmt::format(" (only {})", fmt::join(fault.message_kinds, ", "));
  return what;
}

struct Describe {
  std::string operator()(const PartitionFault& fault) const {
    const std::string hosts = fault.hosts.empty() ? ""
                                                  : fmt::format(", and {} | {}", names(fault.isolated),
                                                                fmt::join(fault.hosts, ", "));
    return "partition " + cuts_text(fault.cuts) + hosts + (fault.reject ? " with reject" : "");
  }
  std::string operator()(const KillFault& fault) const {
    if (fault.deletes_pod) return "delete-pod " + names(fault.nodes);
    return (fault.clean ? "shutdown " : "kill ") + names(fault.nodes);
  }
  std::string operator()(const PauseFault& fault) const { return "pause " + names(fault.nodes); }
  std::string operator()(const PowerFault& fault) const {
    return "power " + names(fault.nodes) + (fault.shape == PowerShape::kPlain ? "" : " ") +
           std::string(to_text(fault.shape));
  }
  std::string operator()(const ClockFault& fault) const {
    if (fault.strobe > Duration())
      return fmt::format("clock {} by {} every other {}", names(fault.nodes), to_text(fault.wall_jump),
                         to_text(fault.strobe));
    if (fault.rate_ppm == 0)
      return fmt::format("clock {} by {}", names(fault.nodes), to_text(fault.wall_jump));
    return fmt::format("clock {} at {:+} ppm", names(fault.nodes), fault.rate_ppm);
  }
  std::string operator()(const PacketFault& fault) const {
    return fmt::format("packets on {} links:{}", fault.links.size(), impairments(fault));
  }
  std::string operator()(const RemoteFault& fault) const {
    if (fault.messages)
      return fmt::format("{} {} between {} and {}", fault.messages->kind(), fault.messages->shape,
                         names(fault.nodes), fault.to);
    if (fault.packets)
      return fmt::format("packets from {} to {}:{}", fault.to, names(fault.nodes),
                         impairments(*fault.packets));
    return fmt::format("partition {} | {}{}", names(fault.nodes), fault.to,
                       fault.reject ? " with reject" : "");
  }
  std::string operator()(const DiskFault& fault) const {
    return fmt::format("disk {} {}", names(fault.nodes),
                       fault.full            ? "full"
                       : fault.failing_sync  ? "fails a sync"
                       : fault.flipped_bit   ? "has flipped bits"
                       : fault.truncated     ? "has truncated files"
                       : fault.restored      ? "goes back to a copy"
                       : fault.deleted       ? "has lost files"
                       : fault.failing_calls ? "fails calls"
                       : fault.failing_reads ? "fails reads"
                       : fault.short_writes  ? "cuts writes short"
                       : fault.lies          ? "lies"
                       : fault.unreadable    ? "unreadable"
                                             : "slow");
  }
  std::string operator()(const CpuFault& fault) const {
    return fmt::format("cpu {} at {}%", names(fault.nodes), fault.share);
  }
  std::string operator()(const MemoryFault& fault) const {
    return fmt::format("memory {} with {} MiB left", names(fault.nodes), fault.headroom_bytes >> 20U);
  }
  std::string operator()(const RequestFault& fault) const {
    return fmt::format("requests to {}: {}% reset", names(fault.nodes), fault.share);
  }
  std::string operator()(const CommandFault& fault) const { return fault.name + " " + names(fault.nodes); }
  std::string operator()(const ChangeFault& fault) const {
    if (fault.action == ChangeFault::Action::kUpgrade) return "upgrade";
    return fmt::format("{} {}{}", fault_kind(fault), names(fault.nodes),
                       fault.replicas == 0 ? "" : fmt::format(" to {}", fault.replicas));
  }
  std::string operator()(const TransferFault& fault) const {
    return "transfer to " + node_name(fault.target);
  }
  std::string operator()(const MembersFault& fault) const {
    if (!fault.added.empty() && fault.removed.empty()) return "add " + names(fault.added);
    if (!fault.added.empty())
      return fmt::format("replace {} by {}", names(fault.removed), names(fault.added));
    return fault.learners.empty() ? "remove " + names(fault.removed) : "demote " + names(fault.learners);
  }
};

}  // namespace

std::string describe(const FaultSpec& spec) {
  return std::visit(Describe{}, spec);
}

}  // namespace ordeal
