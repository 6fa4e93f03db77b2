#include "nemesis/agent/api.h"

#include "nemesis/agent/json.h"
#include "nemesis/agent/mechanisms.h"

#include <fmt/format.h>
#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>
#include <limits>

namespace ordeal::agent {
namespace {

namespace json = boost::json;

constexpr std::int64_t kNonceMax = std::numeric_limits<std::int64_t>::max();

std::uint64_t read_nonce(JsonObject& object) {
  return static_cast<std::uint64_t>(object.integer("nonce", 0, kNonceMax));
}

std::uint32_t read_count(JsonObject& object, std::int64_t most) {
  return static_cast<std::uint32_t>(object.integer_or("count", 1, most, 20));
}

ProbeRequest read_probe(JsonObject& object, const std::set<NodeId>& others) {
  const std::string kind = object.text("kind");
  if (kind == "emit")
    return EmitProbe{read_nonce(object), read_count(object, kProbeCountMax),
                     static_cast<std::uint32_t>(object.integer_or("padding", 0, kPaddingMax, 0))};
  if (kind == "reach")
    return ReachProbe{read_count(object, kReachCountMax),
                      milliseconds(object.integer_or("timeout_ms", 1, kProbeTimeoutMsMax, 400))};
  if (kind == "collect") {
    CollectProbe probe{read_nonce(object),
                       {others, read_count(object, kProbeCountMax),
                        milliseconds(object.integer_or("timeout_ms", 0, kProbeTimeoutMsMax, 0)),
                        milliseconds(object.integer_or("settle_ms", 0, kProbeTimeoutMsMax, 0))}};
    if (object.has("expect_from")) probe.expectation.from = read_nodes(object, "expect_from", others);
    return probe;
  }
  if (kind != "process")
    object.refuse(fmt::format("kind must be reach, emit, collect or process, not {}", kind));
  return ProcessProbe{};
}

Duration read_lease(JsonObject& object) {
  return milliseconds(object.integer("ttl_ms", kLeaseMsMin, kLeaseMsMax));
}

json::object to_json(const FaultAnswer& answer) {
  json::object object{{"fault", answer.fault}};
  if (!answer.kind.empty()) object["kind"] = answer.kind;
  object["state"] = to_text(answer.state);
  object["asked_ns"] = answer.asked.ns();
  object["done_ns"] = answer.done.ns();
  return object;
}

json::object to_json(const FaultView& fault) {
  json::object object = to_json(fault.answer);
  if (!fault.reason.empty()) object["reason"] = fault.reason;
  object["expires_in_ms"] = fault.expires_in.ms();
  for (const auto& member : fault.members) object[member.key()] = member.value();
  return object;
}

}  // namespace

bool is_fault_id(std::string_view text) {
  const auto allowed = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '_' || c == '-';
  };
  return !text.empty() && text.size() <= 64 && std::all_of(text.begin(), text.end(), allowed);
}

Result<PutRequest> parse_put(std::string_view body, const Mechanisms& mechanisms) {
  JsonObject object = JsonObject::parse(body);
  const std::string kind = object.text("kind");
  if (!object.status()) return object.status().error();
  const Mechanism* mechanism = find_mechanism(mechanisms, kind);
  if (mechanism == nullptr) return check_kind(mechanisms, kind).error();
  const Duration lease = read_lease(object);
  return object.finish(PutRequest{{kind, mechanism->read(kind, object)}, lease});
}

Result<Duration> parse_lease(std::string_view body) {
  JsonObject object = JsonObject::parse(body);
  return object.finish(read_lease(object));
}

Result<ProbeRequest> parse_probe(std::string_view body, const std::set<NodeId>& others) {
  JsonObject object = JsonObject::parse(body);
  return object.finish(read_probe(object, others));
}

std::string answer_body(const FaultAnswer& answer) {
  return json::serialize(to_json(answer));
}

std::string answers_body(const std::vector<FaultAnswer>& answers) {
  json::array array;
  for (const FaultAnswer& answer : answers) array.emplace_back(to_json(answer));
  return json::serialize(json::object{{"faults", std::move(array)}});
}

std::string list_body(const std::vector<FaultView>& views, MonotonicTime now) {
  json::array array;
  for (const FaultView& fault : views) array.emplace_back(to_json(fault));
  return json::serialize(json::object{{"now_ns", now.ns()}, {"faults", std::move(array)}});
}

std::string replica_body(const ReplicaObservation& observed) {
  return json::serialize(json::object{{"replica", observed.replica},
                                      {"alive", observed.alive},
                                      {"state", std::string(1, observed.state)},
                                      {"threads_stopped", observed.threads_stopped},
                                      {"incarnation", observed.incarnation},
                                      {"cpu_ns", observed.cpu_ns},
                                      {"start_ticks", observed.start_ticks},
                                      {"exited", observed.exited}});
}

std::string arrivals_body(std::string_view kind, const Arrivals& arrivals, std::optional<std::uint32_t> sent,
                          bool complete, json::object timings) {
  json::object peers;
  for (const auto& [node, counts] : arrivals) {
    json::object peer = by_family(counts);
    if (sent) peer["sent"] = *sent;
    peers[member_name(node)] = std::move(peer);
  }
  json::object body{{kind, std::move(peers)}, {"complete", complete}};
  if (!timings.empty()) body["timings"] = std::move(timings);
  return json::serialize(body);
}

std::string error_body(std::string_view code, std::string_view message) {
  return json::serialize(json::object{{"error", json::object{{"code", code}, {"message", message}}}});
}

}  // namespace ordeal::agent
