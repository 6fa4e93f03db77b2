// Servers with a fixed capacity, for experiments on queueing and overload.

#include "node/protocols/rows.h"
#include "node/service/message.h"
#include "node/service/service.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace ordeal {
namespace {

using Kind = CoreSetting::Kind;

constexpr std::array<CoreSetting, 12> kServiceSettings = {{
    {"workers", Kind::kCount, "16", "serve this many requests at a time on each node", "workers", 1, 100'000},
    {"service-time", Kind::kWord, "5ms", "hold a worker for this mean time, such as 5ms or 5ms,n1=10ms"},
    {"service-law", Kind::kWord, "exponential", "take service times from this distribution",
     "exponential, fixed"},
    {"drop-expired", Kind::kSwitch, "false", "drop a queued request when its sender's timeout has passed"},
    {"calls", Kind::kWord, "all>n1",
     "list the calls between nodes, such as n1>n3,n2>n3, or none. A call that ends in ? is optional"},
    {"call-timeout", Kind::kWord, "1s", "wait this long for a call, such as 1s or 1s,n2=100ms"},
    {"cache-ttl", Kind::kWord, "0ms",
     "cache reads for this long, such as 1s or n2=1s,n3=1s (0ms turns the cache off)"},
    {"single-flight", Kind::kSwitch, "false", "let concurrent reads of a key share one call"},
    {"rate-limit", Kind::kCount, "0",
     "refuse clients beyond this many requests a second on each node (0 turns the limit off)", "requests", 0,
     1'000'000},
    {"scale-every", Kind::kDuration, "0ms",
     "adjust the number of workers at this interval (0ms turns the autoscaler off)"},
    {"scale-target", Kind::kCount, "50", "scale so that the workers are busy for this share of the time",
     "percent", 1, 100},
    {"start-delay", Kind::kDuration, "1s", "let a new worker take this long to start"},
}};

constexpr std::array<CoveragePoint, 1> kServicePoints = {
    {{"request-repeated", "write arrived twice or late"}}};
constexpr std::array<std::string_view, 2> kServiceMessages = {"call", "response"};

/// The settings that are written once for all nodes.
struct Cluster {
  service::CallGraph calls;
  service::NodeDurations service_time;
  service::NodeDurations call_timeout;
  service::NodeDurations cache_ttl;
};

std::optional<RefusedSetting> read_cluster(const SettingValues& values, std::span<const NodeId> nodes,
                                           Cluster& cluster) {
  const SettingReader settings(kServiceSettings, values);
  auto calls = service::parse_calls(settings.text("calls"), nodes);
  if (!calls.ok()) return RefusedSetting{"calls", calls.error().message};
  cluster.calls = *std::move(calls);
  for (const auto& [name, target] : {std::pair{"service-time", &cluster.service_time},
                                     {"call-timeout", &cluster.call_timeout},
                                     {"cache-ttl", &cluster.cache_ttl}}) {
    const Duration usual = *parse_node_duration(find_setting(kServiceSettings, name)->usual);
    auto durations = service::parse_node_durations(settings.text(name), usual, nodes);
    if (!durations.ok()) return RefusedSetting{name, durations.error().message};
    *target = *std::move(durations);
  }
  for (const NodeId node : nodes) {
    if (cluster.call_timeout.of(node) == Duration())
      return RefusedSetting{"call-timeout", "is zero, so every call would fail; give a longer time"};
  }
  if (const Duration period = settings.duration("scale-every");
      period != Duration() && period < milliseconds(1))
    return RefusedSetting{"scale-every", "must be 0ms, or at least 1ms"};
  for (const auto& [node, ttl] : cluster.cache_ttl.named) {
    if (ttl == Duration() || service::upstream_of(cluster.calls.at(node)) != kNoNode) continue;
    return RefusedSetting{"cache-ttl",
                          fmt::format("names {}, which has no required call to cache; add one to "
                                      "`calls`",
                                      node_name(node))};
  }
  return std::nullopt;
}

Result<std::unique_ptr<Protocol>> make_service_core(const CoreConfig& core, const StoreView& store,
                                                    LogIndex /*applied*/, Now /*now*/, Rng& rng) {
  if (std::find(core.voters.begin(), core.voters.end(), core.self) == core.voters.end())
    return invalid_argument("service has a fixed membership, and this node is not a member");
  if (!core.plants.empty())
    return invalid_argument(fmt::format("service has no planted bugs; remove {}", core.plants.front()));
  Cluster cluster;
  if (const auto refused = read_cluster(core.settings, core.voters, cluster))
    return invalid_argument(fmt::format("{}: {}", refused->name, refused->why));
  const SettingReader settings(kServiceSettings, core.settings);
  const bool fixed = settings.text("service-law") == "fixed";
  return service::make_service({.self = core.self,
                                .workers = settings.count("workers"),
                                .service_time = cluster.service_time.of(core.self),
                                .law = fixed ? service::Law::kFixed : service::Law::kExponential,
                                .drop_expired = settings.on("drop-expired"),
                                .dependencies = cluster.calls.at(core.self),
                                .call_timeout = cluster.call_timeout.of(core.self),
                                .cache_ttl = cluster.cache_ttl.of(core.self),
                                .single_flight = settings.on("single-flight"),
                                .rate_limit = settings.count("rate-limit"),
                                .scaling = {settings.duration("scale-every"), settings.count("scale-target"),
                                            settings.duration("start-delay")}},
                               store, rng);
}

Endurance endurance_of_service(const CoreConfig& core) {
  Cluster cluster;
  // The simulator asks before it makes a core, which then refuses bad settings.
  if (read_cluster(core.settings, core.voters, cluster)) return {.patience = core.request_timeout};
  Duration longest;
  for (const NodeId node : core.voters) longest = std::max(longest, cluster.call_timeout.of(node));
  return {.patience = longest};
}

std::optional<MessageWords> read_service_message(std::string_view payload) {
  const auto message = service::decode_message(payload);
  if (!message) return std::nullopt;
  if (const auto* call = std::get_if<service::Call>(&*message)) {
    return MessageWords{"call", fmt::format("call {}", call->number),
                        fmt::format("number {}, timeout {}, {} bytes", call->number, to_text(call->timeout),
                                    call->command.size())};
  }
  const auto& response = std::get<service::Response>(*message);
  const std::string_view outcome = response.ok ? "ok" : "failed";
  return MessageWords{
      "response", fmt::format("{} {}", outcome, response.number),
      fmt::format("number {}, {}, {} bytes", response.number, outcome, response.reply.size())};
}

std::optional<RefusedSetting> refuse_settings(const CoreConfig& core) {
  Cluster cluster;
  return read_cluster(core.settings, core.voters, cluster);
}

std::optional<std::string> waives_promise(const CoreConfig& core, std::string_view /*checker*/) {
  Cluster cluster;
  if (read_cluster(core.settings, core.voters, cluster)) return std::nullopt;
  const bool shares = SettingReader(kServiceSettings, core.settings).on("single-flight");
  std::uint32_t stores = 0;
  for (const auto& [node, dependencies] : cluster.calls) {
    if (service::upstream_of(dependencies) == kNoNode) {
      ++stores;
    } else if (shares || cluster.cache_ttl.of(node) > Duration()) {
      return fmt::format("{} {}, so it can miss a write that goes through another node", node_name(node),
                         shares ? "shares reads" : "caches reads");
    }
  }
  if (stores == 1) return std::nullopt;
  return fmt::format("{} nodes each keep a store of their own, and service does not replicate", stores);
}

/// A cache and shared reads would give up the guarantee.
RandomSetup random_service_setup(Rng& rng, std::uint32_t nodes, std::string_view workload) {
  RandomSetup setup;
  if (rng.chance(1, 2)) return setup;
  SettingValues& settings = setup.settings;
  settings["workers"] = fmt::format("{}", rng.between(2, 16));
  settings["service-time"] = fmt::format("{}ms", rng.between(1, 5));
  settings["service-law"] = rng.chance(1, 2) ? "fixed" : "exponential";
  const bool drops = rng.chance(1, 2);
  settings["drop-expired"] = drops ? "true" : "false";
  // A slow or lost call holds its worker. With few, a queue of expired requests outlasts the liveness phase.
  if (!drops) settings["workers"] = "16";
  settings["call-timeout"] = fmt::format("{}ms", rng.between(500, 1500));
  const std::int64_t rate_limit = rng.between(20, 200);
  // The final dequeues come as fast as they can, and would starve each other.
  if (workload != "queue") settings["rate-limit"] = fmt::format("{}", rate_limit);
  if (nodes == 3) {
    settings["calls"] = "n3>n2,n2>n1";
    return setup;
  }
  if (rng.chance(1, 2)) return setup;
  settings["scale-every"] = fmt::format("{}ms", rng.between(100, 1000));
  settings["scale-target"] = fmt::format("{}", rng.between(20, 80));
  settings["start-delay"] = fmt::format("{}ms", rng.between(0, 1000));
  return setup;
}

}  // namespace

const ProtocolRow& service_row() {
  static const ProtocolRow row = {
      .name = "service",
      .text = "servers with workers, a queue, calls to other nodes and a cache, without replication",
      .promise =
          "each key is linearizable if all requests reach one store and no node caches or shares reads; no "
          "guarantee of availability or latency",
      .workload = "register",
      .model = "linearizable",
      .settings = kServiceSettings,
      .coverage = kServicePoints,
      .message_kinds = kServiceMessages,
      .make = make_service_core,
      .endurance = endurance_of_service,
      .read_message = read_service_message,
      .refuse_settings = refuse_settings,
      .waives_promise = waives_promise,
      .random_setup = random_service_setup,
  };
  return row;
}

}  // namespace ordeal
