#include "controller/run/holder_faults.h"

#include <algorithm>
#include <utility>

namespace ordeal {
namespace {

/// Of a SYN-ACK over IPv4. A plain cut towards the client would stop its requests too, because TCP could not
/// connect. So a deaf client loses only larger packets.
constexpr std::uint32_t kHandshakeBytes = 60;

}  // namespace

NodeId HolderFaults::holder_of(ProcessId process) const {
  return NodeId(nodes_ + 1 + static_cast<std::uint32_t>(process.value() % holders_));
}

void HolderFaults::apply(EnvironmentRequestId request, FaultId id, const ClientFault& fault,
                         std::optional<ProcessId> process) {
  applying_.emplace(id, Applying{request, spec_of(fault, process), process});
}

void HolderFaults::remove(EnvironmentRequestId request, FaultId id) {
  applying_.erase(id);
  removals_.push_back({request, RemoveFault{id}});
}

bool HolderFaults::has_requests() const {
  return !removals_.empty() ||
         std::ranges::any_of(applying_, [this](const auto& each) { return is_due(each.second); });
}

std::vector<EnvironmentRequest> HolderFaults::take_requests() {
  std::vector<EnvironmentRequest> requests = std::exchange(removals_, {});
  for (auto& [id, fault] : applying_) {
    if (!is_due(fault)) continue;
    fault.asked = true;
    requests.push_back({fault.request, ApplyFault{id, fault.spec}});
  }
  return requests;
}

void HolderFaults::settle(EnvironmentResult& result) {
  const auto fault =
      std::ranges::find_if(applying_, [&](const auto& each) { return each.second.request == result.id; });
  if (fault == applying_.end()) return;
  if (Value::Map* measured = result.measured.as_map(); measured != nullptr && fault->second.process)
    measured->emplace("process", fault->second.process->value());
  if (const auto* partition = std::get_if<PartitionFault>(&fault->second.spec);
      partition != nullptr && partition->cuts.empty()) {
    result.outcome = EnvironmentOutcome::kDeclined;
    result.reason = "the partition cuts no link, because a majority needs all nodes. Use at least 3 nodes";
  }
  applying_.erase(fault);
}

bool HolderFaults::applying(std::optional<ProcessId> process) const {
  return std::ranges::any_of(applying_, [&](const auto& each) { return each.second.process == process; });
}

FaultSpec HolderFaults::spec_of(const ClientFault& fault, std::optional<ProcessId> process) const {
  std::vector<NodeId> struck;
  for (NodeId holder(nodes_ + 1); holder.value() <= nodes_ + holders_; ++holder) {
    if (!process || holder == holder_of(*process)) struck.push_back(holder);
  }
  if (fault.paused) return PauseFault{struck};
  if (fault.rate_ppm != 0 || fault.wall_jump != Duration())
    return ClockFault{struck, fault.wall_jump, fault.rate_ppm};
  PacketFault replies;
  replies.size_max = kHandshakeBytes;
  PartitionFault partition;
  for (NodeId node(1); node.value() <= nodes_; ++node) {
    for (const NodeId holder : struck) {
      replies.links.push_back({node, holder});
      if (node.value() > fault.reaches)
        partition.cuts.insert(partition.cuts.end(), {{node, holder}, {holder, node}});
    }
  }
  if (fault.deaf) return replies;
  std::ranges::sort(partition.cuts);
  return partition;
}

// A wrong clock is verified when the holder has read it, which a stopped one does not. So a pause goes last.
bool HolderFaults::is_due(const Applying& fault) const {
  if (fault.asked) return false;
  return traits_of(fault.spec).fate != NodeFate::kPaused ||
         std::ranges::none_of(applying_, [&](const auto& other) {
           return other.second.process == fault.process &&
                  std::holds_alternative<ClockFault>(other.second.spec);
         });
}

}  // namespace ordeal
