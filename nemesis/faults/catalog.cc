#include "nemesis/faults/catalog.h"

#include "nemesis/faults/change.h"
#include "nemesis/faults/client.h"
#include "nemesis/faults/disk.h"
#include "nemesis/faults/members.h"
#include "nemesis/faults/messages.h"
#include "nemesis/faults/node_fault.h"
#include "nemesis/faults/packets.h"
#include "nemesis/faults/partition.h"
#include "nemesis/faults/remote_fault.h"
#include "nemesis/faults/transfer.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>

namespace ordeal {
namespace {

const std::array<const Fault*, kFaultKindCount>& all_faults() {
  static const Partition partition;
  static const NodeFault kill = kill_policy();
  static const NodeFault pause = pause_policy();
  static const NodeFault power = power_policy();
  static const NodeFault clock = clock_policy();
  static const Packets packets;
  static const Disk disk;
  static const NodeFault cpu = cpu_policy();
  static const NodeFault gray = gray_policy();
  static const Transfer transfer;
  static const Members members;
  static const NodeFault shutdown = shutdown_policy();
  static const NodeFault memory = memory_policy();
  static const NodeFault delete_pod = delete_pod_policy();
  static const Messages request(FaultKind::kRequest);
  static const Messages dns(FaultKind::kDns);
  static const Change rollout(FaultKind::kRollout, ChangeFault::Action::kRollout);
  static const Change evict(FaultKind::kEvict, ChangeFault::Action::kEvict);
  static const Change scale(FaultKind::kScale, ChangeFault::Action::kScale);
  static const Change upgrade(FaultKind::kUpgrade, ChangeFault::Action::kUpgrade);
  // The size is deduced, so a kind without a policy does not match the return type.
  static const auto all = std::to_array<const Fault*>(
      {&partition, &kill,     &pause,  &power,      &clock,   &packets, &disk,    &cpu,   &gray,  &transfer,
       &members,   &shutdown, &memory, &delete_pod, &request, &dns,     &rollout, &evict, &scale, &upgrade});
  return all;
}

}  // namespace

std::vector<std::string_view> fault_names() {
  std::vector<std::string_view> names;
  for (const FaultTraits& row : fault_table()) names.push_back(row.name);
  return names;
}

const Fault* find_fault(std::string_view name) {
  for (const Fault* fault : all_faults()) {
    if (fault->name() == name) return fault;
  }
  return nullptr;
}

const Fault* find_fault(std::string_view name, std::string_view shape) {
  const FaultTraits& traits = fault_traits(name);
  return shape.empty() && traits.shares_its_name() && !traits.is_change() ? nullptr : find_fault(name);
}

std::vector<std::string_view> shapes_drawn(FaultKind kind) {
  std::vector<std::string_view> names;
  for (const ShapeTraits& shape : fault_traits(kind).shapes) {
    if (shape.draw == FaultDraw::kRandom) names.push_back(shape.name);
  }
  return names;
}

std::vector<Figure> all_figures() {
  std::vector<Figure> all;
  for (const Fault* fault : all_faults()) {
    for (Figure& figure : fault->figures()) {
      const bool known = std::ranges::count(all, figure.key, &Figure::key) > 0;
      if (!known) all.push_back(std::move(figure));
    }
  }
  return all;
}

Status check_fault(const FaultRequest& request, std::uint32_t nodes) {
  const Fault* fault = find_fault(request.fault);
  if (fault != nullptr) {
    Status figures = check_figures(request.figures, fault->figures(), request.fault, request.shape);
    if (!figures.ok()) return figures;
    if (Status remote = check_to_and_reject(request, nodes); !remote.ok()) return remote;
    if (Status files = check_files_and_lasting(request); !files.ok()) return files;
    if (Status keys = check_message_keys(request); !keys.ok()) return keys;
    if (request.next != NextRelease() && fault->kind() != FaultKind::kUpgrade)
      return invalid_argument("only upgrade takes `chart`, `manifests`, `values` and `set`");
    if (!targets_clients(request.target)) return fault->check(request, nodes);
    const auto of_client = make_client_fault(request, nodes);
    return of_client.ok() ? Status() : of_client.error();
  }
  return invalid_argument(
      fmt::format("unknown fault '{}'; allowed: {}", request.fault, fmt::join(fault_names(), ", ")));
}

}  // namespace ordeal
