#include "controller/env/wire/agent_wire.h"

#include "controller/env/wire/node_wire.h"
#include "os/json.h"

#include <fmt/format.h>
#include <boost/json.hpp>

#include <algorithm>
#include <cmath>

namespace ordeal::env {
namespace {

namespace json = boost::json;

json::value names_of(const std::vector<NodeId>& nodes) {
  return json::value_from(node_names(nodes));
}

/// Of every fault in a list, whatever its kind.
bool is_general(json::string_view member) {
  return member == "asked_ns" || member == "done_ns" || member == "expires_in_ms" || member == "seed";
}

Error not_understood(const HttpAnswer& answer, NodeId node) {
  return {ErrorCode::kInternal,
          fmt::format("the response of {}'s agent does not match docs/internals/agent-api.md: {}",
                      node_name(node), answer.body.substr(0, 200))};
}

ErrorCode code_of(int status) {
  switch (status) {
    case 401:
      return ErrorCode::kPermissionDenied;
    case 422:
      return ErrorCode::kUnsupported;
    default:
      return ErrorCode::kInternal;
  }
}

std::uint32_t count_of(const json::value& counts, std::string_view pointer) {
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(os::number_at(counts, pointer), 0, UINT32_MAX));
}

/// A figure that is zero is as usual.
void put_figure(json::object& body, const char* name, std::int64_t figure) {
  if (figure != 0) body[name] = figure;
}

std::int64_t ppm_of(double percent) {
  return std::llround(percent * 10'000);
}

json::object share_body(const char* kind, double percent) {
  return {{"kind", kind}, {"share_ppm", ppm_of(percent)}};
}

/// At the node to which the packets go. The caller adds where they come from.
json::object packets_body(const PacketFault& fault, Duration lease) {
  json::object body{{"kind", "packets"}, {"ttl_ms", lease.ms()}};
  put_figure(body, "delay_us", fault.delay.us());
  put_figure(body, "jitter_us", fault.jitter.us());
  put_figure(body, "loss_ppm", ppm_of(fault.loss));
  put_figure(body, "duplicates_ppm", ppm_of(fault.duplicates));
  put_figure(body, "corrupt_ppm", ppm_of(fault.corrupt));
  put_figure(body, "size_max", fault.size_max);
  put_figure(body, "bytes_per_second", static_cast<std::int64_t>(fault.bytes_per_second));
  if (fault.overtaking) body["overtaking"] = true;
  if (fault.clogged) body["clogged"] = true;
  return body;
}

json::object damage_body(const DiskFault& fault) {
  json::object body{{"kind", "damage"},
                    {"shape", fault.truncated  ? "truncate"
                              : fault.restored ? "restore"
                                               : "delete"}};
  if (fault.flipped_bit) body = {{"kind", "flip"}, {"bits", fault.bits}, {"lasting", fault.lasting}};
  put_figure(body, "bytes", static_cast<std::int64_t>(fault.bytes));
  if (!fault.files.empty()) body["files"] = json::array(fault.files.begin(), fault.files.end());
  return body;
}

json::object messages_body(const MessageFault& fault) {
  const MessageKeys& keys = fault.keys;
  json::object body{{"kind", fault.kind()}, {"shape", fault.shape}, {"share_ppm", ppm_of(fault.share)}};
  put_figure(body, "calls_max", static_cast<std::int64_t>(fault.calls_max));
  put_figure(body, "delay_us", fault.delay.us());
  put_figure(body, "status", fault.status);
  if (!keys.method.empty()) body["method"] = keys.method;
  if (!keys.path.empty()) body["path"] = keys.path;
  if (!keys.names.empty()) body["names"] = json::array(keys.names.begin(), keys.names.end());
  if (keys.silent) body["silent"] = true;
  if (keys.reply) body["reply"] = true;
  if (fault.call) {
    body["call"] = fault.call->text;
    body["call_number"] = fault.call->number;
  }
  return body;
}

std::string reject_body(const std::vector<NodeId>& from, Duration lease) {
  return json::serialize(json::object{{"kind", "reject"}, {"from", names_of(from)}, {"ttl_ms", lease.ms()}});
}

/// A kind of fault that is missing here does not compile: it must be said how agents are asked for it, or
/// that they cannot be.
struct BodiesOf {
  using Bodies = std::map<NodeId, std::string>;

  Duration lease;

  Result<Bodies> operator()(const PartitionFault& fault) const {
    std::map<NodeId, std::vector<NodeId>> drops;
    for (const Cut& cut : fault.cuts) drops[cut.to].push_back(cut.from);
    Bodies bodies;
    for (const auto& [node, from] : drops)
      bodies[node] = fault.reject ? reject_body(from, lease) : partition_body(from, lease);
    return bodies;
  }
  Result<Bodies> operator()(const KillFault& fault) const {
    // An agent refuses this kind, so a deletion that reaches one cannot pass as a kill.
    if (fault.deletes_pod) return for_nodes(fault.nodes, {{"kind", "delete-pod"}});
    if (!fault.clean) return for_nodes(fault.nodes, {{"kind", "kill"}});
    json::object body{{"kind", "kill"}, {"clean", true}, {"grace_ms", fault.grace().ms()}};
    if (fault.drops_failed_syncs) body["drops_failed_syncs"] = true;
    return for_nodes(fault.nodes, std::move(body));
  }
  Result<Bodies> operator()(const PauseFault& fault) const {
    return for_nodes(fault.nodes, {{"kind", "pause"}});
  }
  Result<Bodies> operator()(const PowerFault& fault) const {
    if (fault.shape == PowerShape::kPlain) return for_nodes(fault.nodes, {{"kind", "power"}});
    return for_nodes(fault.nodes, {{"kind", "power"}, {"shape", to_text(fault.shape)}}, fault.seed);
  }
  Result<Bodies> operator()(const ClockFault& fault) const {
    json::object body{{"kind", "clock"}};
    put_figure(body, "wall_jump_us", fault.wall_jump.us());
    put_figure(body, "rate_ppm", fault.rate_ppm);
    put_figure(body, "strobe_us", fault.strobe.us());
    return for_nodes(fault.nodes, std::move(body));
  }
  Result<Bodies> operator()(const PacketFault& fault) const {
    std::map<NodeId, std::vector<NodeId>> sources;
    for (const Cut& link : fault.links) sources[link.to].push_back(link.from);
    Bodies bodies;
    for (const auto& [node, from] : sources) {
      json::object body = packets_body(fault, lease);
      body["from"] = names_of(from);
      bodies[node] = json::serialize(body);
    }
    return bodies;
  }
  Result<Bodies> operator()(const DiskFault& fault) const {
    if (fault.lies) return no_mechanism("disk, shape lie");
    if (fault.unreadable) return no_mechanism("disk, shape unreadable");
    if (fault.damages_files()) return for_nodes(fault.nodes, damage_body(fault));
    json::object body{{"kind", "disk"}};
    put_figure(body, "sync_delay_us", fault.delay.us());
    if (fault.full) body["full"] = true;
    if (fault.failing_sync) body["sync_fails"] = true;
    if (fault.failing_calls) body["calls_fail"] = true;
    if (fault.failing_reads) body["reads_fail"] = true;
    if (fault.short_writes) body["cuts_writes"] = true;
    if (!fault.files.empty()) body["files"] = json::array(fault.files.begin(), fault.files.end());
    put_figure(body, "share_ppm", ppm_of(fault.share));
    put_figure(body, "calls_max", static_cast<std::int64_t>(fault.calls_max));
    return for_nodes(fault.nodes, std::move(body), fault.seed);
  }
  Result<Bodies> operator()(const CpuFault& fault) const {
    return for_nodes(fault.nodes, share_body("cpu", fault.share));
  }
  Result<Bodies> operator()(const MemoryFault& fault) const {
    return for_nodes(fault.nodes, {{"kind", "memory"}, {"headroom_bytes", fault.headroom_bytes}});
  }
  Result<Bodies> operator()(const RequestFault& fault) const {
    return for_nodes(fault.nodes, share_body("requests", fault.share));
  }
  Result<Bodies> operator()(const RemoteFault& fault) const {
    if (fault.messages && fault.messages->of_lookups)
      return for_nodes(fault.nodes, messages_body(*fault.messages), fault.messages->seed);
    return no_mechanism("dependency, without addresses");
  }
  Result<Bodies> operator()(const CommandFault& fault) const { return no_mechanism(fault.name); }
  Result<Bodies> operator()(const ChangeFault& fault) const {
    return no_mechanism(std::string(fault_kind(fault)));
  }
  Result<Bodies> operator()(const TransferFault&) const { return no_mechanism("transfer"); }
  Result<Bodies> operator()(const MembersFault&) const { return no_mechanism("members"); }

  /// Each node gets a seed of its own, unless there is none.
  [[nodiscard]] Bodies for_nodes(const std::vector<NodeId>& nodes, json::object body,
                                 std::uint32_t seed = 0) const {
    body["ttl_ms"] = lease.ms();
    Bodies bodies;
    for (const NodeId node : nodes) {
      if (seed != 0) body["seed"] = std::uint64_t{seed} + node.value();
      bodies[node] = json::serialize(body);
    }
    return bodies;
  }
  static Error no_mechanism(std::string_view kind) {
    return {ErrorCode::kUnsupported, fmt::format("the agents do not support faults of kind {}", kind)};
  }
};

}  // namespace

std::string fault_name(FaultId fault) {
  return fmt::format("f{}", fault);
}

std::string fault_path(FaultId fault) {
  return "/faults/" + fault_name(fault);
}

std::string peers_body(const std::vector<Endpoint>& endpoints) {
  json::object body;
  for (const Endpoint& endpoint : endpoints)
    body[node_name(endpoint.node)] = json::value_from(endpoint.addresses());
  return json::serialize(body);
}

std::string partition_body(const std::vector<NodeId>& drop_from, Duration lease) {
  return json::serialize(
      json::object{{"kind", "partition"}, {"drop_from", names_of(drop_from)}, {"ttl_ms", lease.ms()}});
}

std::string process_fault_body(std::string_view kind, Duration lease) {
  return json::serialize(
      json::object{{"kind", json::string_view(kind.data(), kind.size())}, {"ttl_ms", lease.ms()}});
}

std::string lease_body(Duration lease) {
  return json::serialize(json::object{{"ttl_ms", lease.ms()}});
}

std::string restart_body(const std::string& task, bool wipes) {
  return json::serialize(json::object{{"task", task}, {"wipe", wipes}});
}

std::string process_probe_body() {
  return R"({"kind":"process"})";
}

std::string emit_body(std::uint64_t nonce, std::uint32_t count, std::uint32_t padding) {
  json::object body{{"kind", "emit"}, {"nonce", nonce}, {"count", count}};
  if (padding > 0) body["padding"] = padding;
  return json::serialize(body);
}

std::string collect_body(std::uint64_t nonce) {
  return json::serialize(json::object{{"kind", "collect"}, {"nonce", nonce}});
}

Result<std::map<NodeId, std::string>> fault_bodies(const FaultSpec& spec, Duration lease) {
  return std::visit(BodiesOf{lease}, spec);
}

std::map<NodeId, std::string> remote_bodies(const RemoteFault& fault, const std::set<std::string>& addresses,
                                            bool clients, Duration lease) {
  json::object body = fault.packets    ? packets_body(*fault.packets, lease)
                      : fault.messages ? messages_body(*fault.messages)
                                       : json::object{{"kind", "dependency"}, {"reject", fault.reject}};
  body["addresses"] = json::array(addresses.begin(), addresses.end());
  body["clients"] = clients;
  return BodiesOf{lease}.for_nodes(fault.nodes, std::move(body), fault.messages ? fault.messages->seed : 0);
}

Error answer_error(const HttpAnswer& answer, NodeId node) {
  if (!answer.answered)
    return {ErrorCode::kUnavailable,
            fmt::format("{}'s agent does not answer: {}", node_name(node), answer.reason)};
  const json::value root = os::read_json(answer.body);
  const std::string code = os::text_at(root, "/error/code");
  const std::string message = os::text_at(root, "/error/message");
  return {code_of(answer.status),
          fmt::format("{}'s agent: {} {}: {}", node_name(node), answer.status, code, message)};
}

Status judge_fault_answer(const HttpAnswer& answer, NodeId node, std::string_view expected_state) {
  if (!answer.answered || answer.status != 200) return answer_error(answer, node);
  const json::value root = os::read_json(answer.body);
  if (!root.is_object()) return not_understood(answer, node);
  const std::string state = os::text_at(root, "/state");
  if (state == expected_state) return {};
  return Error{ErrorCode::kInternal, fmt::format("{}'s agent reports {} instead of {}: {}", node_name(node),
                                                 state, expected_state, os::text_at(root, "/reason"))};
}

Status judge_node_answer(const HttpAnswer& answer, NodeId node) {
  if (!answer.answered || answer.status != 200) return answer_error(answer, node);
  const json::value root = os::read_json(answer.body);
  if (!root.is_object()) return not_understood(answer, node);
  const std::string name = os::text_at(root, "/node");
  if (name == node_name(node)) return {};
  return Error{ErrorCode::kUnavailable,
               fmt::format("the agent at {}'s address belongs to {}", node_name(node), name)};
}

Result<std::map<std::string, FaultState>> parse_fault_states(const HttpAnswer& answer, NodeId node) {
  if (!answer.answered || answer.status != 200) return answer_error(answer, node);
  const json::value root = os::read_json(answer.body);
  const json::array* all = os::part_at(root, "/faults").if_array();
  if (all == nullptr) return not_understood(answer, node);
  std::map<std::string, FaultState> states;
  for (const json::value& fault : *all) {
    if (!fault.is_object()) return not_understood(answer, node);
    FaultState& state = states[os::text_at(fault, "/fault")] = {
        os::text_at(fault, "/state"), os::text_at(fault, "/reason"), {}, os::text_at(fault, "/kept_file")};
    for (const auto& member : fault.get_object()) {
      if (member.value().is_int64() && !is_general(member.key()))
        state.counters[std::string(member.key())] = member.value().get_int64();
    }
    for (const std::string name : {"damaged", "survived", "outside", "calls", "reads"}) {
      for (const json::value& item : os::list_at(fault, "/" + name))
        state.lists[name].push_back(os::text_at(item, ""));
    }
    const json::value& lateness = os::part_at(fault, "/lateness_us");
    if (!lateness.is_object()) continue;
    for (const char* quantile : {"p50", "p99", "max"})
      state.counters[fmt::format("lateness_{}_us", quantile)] =
          os::number_at(lateness, fmt::format("/{}", quantile));
  }
  return states;
}

std::optional<std::int64_t> parse_connections(const HttpAnswer& answer, Duration within) {
  const json::value root = os::read_json(answer.body);
  if (!answer.answered || answer.status != 200 || !os::part_at(root, "/connections").is_int64())
    return std::nullopt;
  const bool recent =
      os::part_at(root, "/last_closed_ms").is_int64() && os::number_at(root, "/last_closed_ms") < within.ms();
  return os::number_at(root, "/connections") + (recent ? 1 : 0);
}

Result<ProcessState> parse_process_state(const HttpAnswer& answer, NodeId node) {
  if (!answer.answered || answer.status != 200) return answer_error(answer, node);
  const json::value root = os::read_json(answer.body);
  if (!os::object_at(root, "").contains("alive")) return not_understood(answer, node);
  ProcessState state;
  state.pid = os::number_at(root, "/replica");
  state.alive = os::flag_at(root, "/alive");
  state.state = os::text_at(root, "/state");
  state.threads_stopped = os::flag_at(root, "/threads_stopped");
  state.incarnation = os::count_at(root, "/incarnation");
  state.exited = os::flag_at(root, "/exited");
  return state;
}

Status judge_emitted(const HttpAnswer& answer, NodeId node, const std::map<Cut, Families>& pairs,
                     std::uint32_t count) {
  if (!answer.answered || answer.status != 200) return answer_error(answer, node);
  const json::value root = os::read_json(answer.body);
  const json::object* sent = os::part_at(root, "/emit").if_object();
  if (sent == nullptr) return not_understood(answer, node);
  for (const auto& [pair, families] : pairs) {
    if (pair.from != node) continue;
    const json::value* peer = sent->if_contains(node_name(pair.to));
    if (peer == nullptr || !peer->is_object()) return not_understood(answer, node);
    const std::uint32_t ipv4 = count_of(*peer, "/ipv4");
    const std::uint32_t ipv6 = count_of(*peer, "/ipv6");
    if (ipv4 != (families.ipv4 ? count : 0) || ipv6 != (families.ipv6 ? count : 0))
      return Error{
          ErrorCode::kInternal,
          fmt::format(
              "{} sent {} IPv4 and {} IPv6 datagrams to {} instead of {}, so the link was not measured",
              node_name(node), ipv4, ipv6, node_name(pair.to), count)};
  }
  return {};
}

Status parse_collected(const HttpAnswer& answer, NodeId node, ReachMatrix& matrix) {
  if (!answer.answered || answer.status != 200) return answer_error(answer, node);
  const json::value root = os::read_json(answer.body);
  const json::object* arrived = os::part_at(root, "/collect").if_object();
  if (arrived == nullptr) return not_understood(answer, node);
  for (const auto& peer : *arrived) {
    const NodeId from = parse_node_name({peer.key().data(), peer.key().size()});
    if (from == kNoNode || !peer.value().is_object()) return not_understood(answer, node);
    matrix[Cut{from, node}] = {count_of(peer.value(), "/ipv4"), count_of(peer.value(), "/ipv6")};
  }
  return {};
}

Result<std::vector<Capability>> parse_capabilities(std::string_view body) {
  const json::value root = os::read_json(body);
  const json::object* all = os::part_at(root, "/capabilities").if_object();
  const Error wrong{ErrorCode::kInvalidArgument,
                    "the agent's capabilities do not match docs/internals/agent-api.md"};
  if (all == nullptr) return wrong;
  std::vector<Capability> found;
  for (const auto& entry : *all) {
    const json::value& capability = entry.value();
    if (!os::object_at(capability, "").contains("available")) return wrong;
    found.push_back({std::string(entry.key()), os::flag_at(capability, "/available"),
                     os::text_at(capability, "/detail"), os::text_at(capability, "/install")});
  }
  return found;
}

}  // namespace ordeal::env
