#include "common/environment.h"
#include "common/json_fields.h"

#include <array>

namespace ordeal {
namespace {

Value pairs(const std::vector<Cut>& links) {
  Value::List list;
  for (const Cut& link : links) list.emplace_back(Value::List{node_name(link.from), node_name(link.to)});
  return list;
}

/// Figures that are zero say nothing.
void add(Value::Map& map, const char* name, std::int64_t figure) {
  if (figure != 0) map.emplace(name, figure);
}

/// A whole percentage is an integer, as in older histories.
void add_percent(Value::Map& map, const char* name, double percent) {
  const auto whole = static_cast<std::int64_t>(percent);
  if (percent > 0) map.emplace(name, percent > static_cast<double>(whole) ? Value(percent) : Value(whole));
}

struct Describe {
  Value::Map operator()(const PartitionFault& fault) const {
    Value::Map map{{"cuts", pairs(fault.cuts)}};
    if (fault.reject) map.emplace("reject", true);
    if (fault.hosts.empty()) return map;
    map.emplace("isolated", JsonFields::value_of(fault.isolated));
    map.emplace("hosts", JsonFields::value_of(fault.hosts));
    return map;
  }
  Value::Map operator()(const KillFault& fault) const {
    Value::Map map{{"nodes", JsonFields::value_of(fault.nodes)}};
    if (fault.clean) map.emplace("clean", true);
    // A node that got less than it declared is not to blame for a kill.
    add(map, "grace-ns", fault.declared_grace == fault.grace() ? fault.grace().ns() : 0);
    return map;
  }
  Value::Map operator()(const PauseFault& fault) const {
    return {{"nodes", JsonFields::value_of(fault.nodes)}};
  }
  Value::Map operator()(const PowerFault& fault) const {
    return {{"nodes", JsonFields::value_of(fault.nodes)}};
  }
  Value::Map operator()(const ClockFault& fault) const {
    Value::Map map{{"nodes", JsonFields::value_of(fault.nodes)}};
    add(map, "wall-jump-ns", fault.wall_jump.ns());
    add(map, "rate-ppm", fault.rate_ppm);
    add(map, "strobe-ns", fault.strobe.ns());
    return map;
  }
  Value::Map operator()(const PacketFault& fault) const {
    Value::Map map{{"links", pairs(fault.links)}};
    add(map, "delay-ns", fault.delay.ns());
    add(map, "jitter-ns", fault.jitter.ns());
    add_percent(map, "loss-percent", fault.loss);
    add_percent(map, "duplicates-percent", fault.duplicates);
    add_percent(map, "corrupt-percent", fault.corrupt);
    if (fault.overtaking) map.emplace("overtaking", true);
    add(map, "bytes-per-second", static_cast<std::int64_t>(fault.bytes_per_second));
    add(map, "size-max", fault.size_max);
    if (fault.clogged) map.emplace("clogged", true);
    if (!fault.message_kinds.empty())
      map.emplace("messages", Value::List(fault.message_kinds.begin(), fault.message_kinds.end()));
    return map;
  }
  Value::Map operator()(const MessageFault& fault) const {
    Value::Map map;
    add_percent(map, "share-percent", fault.share);
    add(map, "calls", static_cast<std::int64_t>(fault.calls_max));
    add(map, "delay-ns", fault.delay.ns());
    add(map, "status", fault.status);
    const MessageKeys& keys = fault.keys;
    if (!keys.method.empty()) map.emplace("method", keys.method);
    if (!keys.path.empty()) map.emplace("path", keys.path);
    if (!keys.names.empty()) map.emplace("names", Value::List(keys.names.begin(), keys.names.end()));
    if (keys.silent) map.emplace("silent", true);
    if (keys.reply) map.emplace("reply", true);
    return map;
  }
  Value::Map operator()(const RemoteFault& fault) const {
    Value::Map map = fault.packets    ? (*this)(*fault.packets)
                     : fault.messages ? (*this)(*fault.messages)
                                      : Value::Map();
    map.erase("links");
    map.emplace("nodes", JsonFields::value_of(fault.nodes));
    map.emplace("to", fault.to);
    if (fault.reject) map.emplace("reject", true);
    return map;
  }
  Value::Map operator()(const DiskFault& fault) const {
    Value::Map map{{"nodes", JsonFields::value_of(fault.nodes)}};
    add(map, "delay-ns", fault.delay.ns());
    if (fault.full) map.emplace("full", true);
    if (fault.failing_sync) map.emplace("failing-sync", true);
    if (fault.lies) map.emplace("lies", true);
    if (fault.unreadable) map.emplace("unreadable", true);
    if (fault.flipped_bit) map.emplace("flipped-bit", true);
    add_percent(map, "share-percent", fault.share);
    add(map, "calls", static_cast<std::int64_t>(fault.calls_max));
    if (fault.lasting) map.emplace("lasting", true);
    if (!fault.files.empty()) map.emplace("files", Value::List(fault.files.begin(), fault.files.end()));
    return map;
  }
  Value::Map operator()(const CpuFault& fault) const {
    Value::Map map{{"nodes", JsonFields::value_of(fault.nodes)}};
    add_percent(map, "share-percent", fault.share);
    return map;
  }
  Value::Map operator()(const MemoryFault& fault) const {
    return {{"nodes", JsonFields::value_of(fault.nodes)},
            {"headroom-bytes", static_cast<std::int64_t>(fault.headroom_bytes)}};
  }
  Value::Map operator()(const RequestFault& fault) const {
    Value::Map map{{"nodes", JsonFields::value_of(fault.nodes)}};
    add_percent(map, "share-percent", fault.share);
    return map;
  }
  Value::Map operator()(const CommandFault& fault) const {
    return {{"nodes", JsonFields::value_of(fault.nodes)}};
  }
  Value::Map operator()(const ChangeFault& fault) const {
    Value::Map map{{"nodes", JsonFields::value_of(fault.nodes)}};
    add(map, "replicas", fault.replicas);
    return map;
  }
  Value::Map operator()(const TransferFault& fault) const { return {{"node", node_name(fault.target)}}; }
  Value::Map operator()(const MembersFault& fault) const {
    if (fault.lasting) {
      std::vector<NodeId> nodes = fault.removed;
      nodes.insert(nodes.end(), fault.added.begin(), fault.added.end());
      return {{"shape", fault.added.empty()     ? "remove"
                        : fault.removed.empty() ? "add"
                                                : "replace"},
              {"nodes", JsonFields::value_of(nodes)},
              {"added", JsonFields::value_of(fault.added)},
              {"voters", JsonFields::value_of(fault.voters)}};
    }
    const bool demotes = !fault.learners.empty();
    return {{"shape", demotes ? "demote" : "remove"},
            {"nodes", JsonFields::value_of(demotes ? fault.learners : fault.removed)},
            {"voters", JsonFields::value_of(fault.voters)},
            {"learners", JsonFields::value_of(fault.learners)}};
  }
};

struct TraitsOf {
  using enum FaultLayer;
  using enum NodeFate;

  SpecTraits operator()(const PartitionFault&) const { return {"partition", kNetwork, kRuns}; }
  SpecTraits operator()(const KillFault& fault) const {
    return {fault.deletes_pod ? "delete-pod" : "kill", kProcess, kStopped};
  }
  SpecTraits operator()(const PauseFault&) const { return {"pause", kProcess, kPaused}; }
  SpecTraits operator()(const PowerFault&) const { return {"power", kMachine, kStopped}; }
  SpecTraits operator()(const ClockFault&) const { return {"clock", kMachine, kRuns}; }
  SpecTraits operator()(const PacketFault&) const { return {"packets", kNetwork, kRuns}; }
  SpecTraits operator()(const RemoteFault& fault) const {
    return {fault.messages  ? fault.messages->kind()
            : fault.packets ? "packets"
                            : "partition",
            kNetwork, kRuns};
  }
  SpecTraits operator()(const DiskFault& fault) const {
    const bool breaks = fault.failing_sync || fault.unreadable || fault.full || fault.failing_calls ||
                        fault.failing_reads || fault.short_writes ||
                        (fault.damages_files() && !fault.lasting);
    return {"disk", kMachine, breaks ? kMayCrash : kRuns};
  }
  SpecTraits operator()(const CpuFault&) const { return {"cpu", kMachine, kRuns}; }
  SpecTraits operator()(const TransferFault&) const { return {"transfer", kCluster, kRuns}; }
  SpecTraits operator()(const MembersFault&) const { return {"members", kCluster, kRuns}; }
  SpecTraits operator()(const MemoryFault&) const { return {"memory", kMachine, kMayCrash}; }
  SpecTraits operator()(const RequestFault&) const { return {"requests", kMachine, kRuns}; }
  SpecTraits operator()(const CommandFault& fault) const {
    return {"command", kCommands, fault.stops ? kStopped : kRuns};
  }
  SpecTraits operator()(const ChangeFault& fault) const {
    constexpr std::array kNames = {"rollout", "evict", "scale", "upgrade"};
    return {kNames.at(static_cast<std::size_t>(fault.action)), kPlatform, kRuns};
  }
};

std::vector<NodeId> ends_of(const std::vector<Cut>& links) {
  std::vector<NodeId> ends;
  for (const Cut& link : links) ends.insert(ends.end(), {link.from, link.to});
  return ends;
}

}  // namespace

SpecTraits traits_of(const FaultSpec& spec) {
  return std::visit(TraitsOf{}, spec);
}

std::vector<NodeId> nodes_concerned(const FaultSpec& spec) {
  return match(
      spec, [](const PartitionFault& fault) { return ends_of(fault.cuts); },
      [](const PacketFault& fault) { return ends_of(fault.links); },
      [](const TransferFault& fault) { return std::vector{fault.target}; },
      [](const MembersFault& fault) {
        std::vector<NodeId> all = fault.voters;
        all.insert(all.end(), fault.learners.begin(), fault.learners.end());
        all.insert(all.end(), fault.removed.begin(), fault.removed.end());
        return all;
      },
      // Any other kind has `nodes`, or else this does not compile.
      [](const auto& fault) { return fault.nodes; });
}

std::vector<NodeId> nodes_down(const FaultSpec& spec) {
  const NodeFate fate = traits_of(spec).fate;
  return fate == NodeFate::kPaused || fate == NodeFate::kStopped ? nodes_concerned(spec)
                                                                 : std::vector<NodeId>();
}

std::vector<NodeId> nodes_broken(const FaultSpec& spec) {
  return traits_of(spec).fate == NodeFate::kMayCrash ? nodes_concerned(spec) : std::vector<NodeId>();
}

const DiskFault* as_damage(const FaultSpec& spec) {
  const auto* disk = std::get_if<DiskFault>(&spec);
  return disk != nullptr && disk->damages_files() ? disk : nullptr;
}

Value to_value(const FaultSpec& spec) {
  Value::Map map = std::visit(Describe{}, spec);
  map.emplace("kind", fault_kind(spec));
  return map;
}

}  // namespace ordeal
