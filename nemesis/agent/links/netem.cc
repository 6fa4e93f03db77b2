#include "nemesis/agent/links/netem.h"

#include "nemesis/agent/command.h"
#include "nemesis/agent/links/line.h"
#include "os/json.h"

#include <fmt/format.h>

#include <algorithm>

namespace ordeal::agent {
namespace {

/// The only device of a network namespace that Ordeal has made.
constexpr const char* kIngressDevice = "eth0";
/// In bytes a second. netem keeps the order of packets only if it has a rate.
constexpr std::uint64_t kNoLimit = 100'000'000'000;

bool suits_netem(const boost::json::object& members) {
  return std::ranges::none_of(std::array{"addresses", "corrupt_ppm", "early_ppm", "size_max", "clogged"},
                              [&](const char* member) { return members.contains(member); });
}

std::string device_of(NodeId peer) {
  return fmt::format("ordeal{}", peer.value());
}

std::string queues_of(NodeId peer, const Weather& weather) {
  const auto percent = [](std::uint32_t share) { return 100.0 * share / kWhole; };
  const std::uint64_t rate = weather.bytes_per_second;
  // netem's jitter goes both ways. Each setting is named, or it would keep its earlier value.
  return fmt::format(
      "qdisc replace dev {0} root handle 1: netem limit 100000 delay {1}us {2}us loss {3:f}% duplicate "
      "{4:f}% "
      "rate {5}bps\n"
      "qdisc replace dev {0} parent 1:1 handle 2: tbf rate {6}bps burst {7} limit {8}\n",
      device_of(peer), (weather.delay + weather.jitter / 2).us(), weather.jitter.us() / 2,
      percent(weather.loss), percent(weather.duplicates), weather.overtaking ? 0 : kNoLimit,
      rate > 0 ? rate : kNoLimit, rate > 0 ? 1600 + rate / 1000 : 1U << 30U,
      rate > 0 ? std::clamp<std::uint64_t>(rate * Line::kBacklogMax.ms() / 1000, 6000, 1U << 30U)
               : 1U << 30U);
}

Status remove_filters() {
  // Adding it first makes the removal succeed whether it was there or not.
  const auto removed = run_command(
      {"tc", "-batch", "-"},
      fmt::format("qdisc replace dev {0} ingress\nqdisc delete dev {0} ingress\n", kIngressDevice));
  return removed ? Status() : removed.error();
}

}  // namespace

std::vector<FaultKind> NetemLinks::kinds() const {
  if (engine_->kinds().front().possible) return engine_->kinds();
  return {{"packets", {"delay", "loss", "duplicate", "reorder", "throttle"}}};
}

boost::json::object NetemLinks::read(std::string_view kind, JsonObject& body) const {
  boost::json::object members = engine_->read(kind, body);
  const Status possible = engine_->kinds().front().possible;
  if (!possible && !suits_netem(members)) body.refuse(possible.error().message, possible.error().code);
  return members;
}

Status NetemLinks::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  std::vector<WantedFault> others;
  std::map<NodeId, Weather> links;
  wanted_.clear();
  for (const WantedFault& fault : faults)
    (suits_netem(fault.body.members) ? wanted_ : others).push_back(fault);
  for (const WantedFault& fault : wanted_) {
    for (const NodeId peer : named_peers(fault.body.members.at("from")))
      links[peer] = combine(links[peer], weather_of(fault));
  }
  // One note stands for both mechanisms.
  Status status = faults.empty() ? Status() : guard({"queues", last_deadline(faults)});
  if (status) status = engine_->set(others, [](const UndoNote&) { return Status(); });
  if (status && (!is_known_ || links != shaped_)) status = shape(links);
  if (!status) return status;
  std::erase_if(at_start_, [&](const auto& known) {
    return std::ranges::count(wanted_, known.first, &WantedFault::id) == 0;
  });
  for (const WantedFault& fault : wanted_) {
    if (at_start_.contains(fault.id)) continue;
    const auto counts = count();
    if (!counts) return counts.error();
    at_start_[fault.id] = *counts;
  }
  return faults.empty() ? guard({}) : Status();
}

void NetemLinks::set_peers(const Peers& peers) {
  engine_->set_peers(peers);
  peers_ = peers;
  is_known_ = is_known_ && shaped_.empty();
}

/// Action 2N redirects the system's packets from node N, and action 2N + 1 the probes.
std::string NetemLinks::filters_of(NodeId peer) const {
  std::string filters;
  for (const Family family : kFamilies) {
    const bool is_ipv4 = family == Family::kIpv4;
    const std::string probe = fmt::format("match {0} protocol 17 0xff match {0} dport {1} 0xffff",
                                          is_ipv4 ? "ip" : "ip6", probe_port_);
    for (const std::string& address : peers_.at(peer).of(family)) {
      for (const unsigned is_probe : {1U, 0U})
        filters += fmt::format(
            "filter add dev {} ingress protocol {} prio {} u32 match {} src {} {} action mirred index {}\n",
            kIngressDevice, is_ipv4 ? "ip" : "ipv6", (is_ipv4 ? 2 : 4) - is_probe, is_ipv4 ? "ip" : "ip6",
            address, is_probe != 0 ? probe : "", 2 * peer.value() + is_probe);
    }
  }
  return filters;
}

Status NetemLinks::shape(const std::map<NodeId, Weather>& links) {
  is_known_ = false;
  std::string commands;
  std::string filters;
  for (const auto& [peer, weather] : links) {
    if (!devices_.contains(peer)) {
      // Ignored: an earlier agent may have made it, and tc says so if it is missing.
      static_cast<void>(run_command({"ip", "link", "add", device_of(peer), "up", "type", "ifb"}).ok());
      for (const unsigned is_probe : {0U, 1U})
        commands += fmt::format("actions replace action mirred egress redirect index {} dev {}\n",
                                2 * peer.value() + is_probe, device_of(peer));
    }
    commands += queues_of(peer, weather);
    filters += filters_of(peer);
  }
  if (links.empty()) {
    if (Status removed = remove_filters(); !removed) return removed;
  } else if (const auto done = run_command(
                 {"tc", "-batch", "-"},
                 fmt::format("{1}qdisc replace dev {0} ingress\nfilter delete dev {0} ingress\n{2}",
                             kIngressDevice, commands, filters));
             !done) {
    return done.error();
  }
  for (const auto& [peer, weather] : links) devices_.insert(peer);
  shaped_ = links;
  is_known_ = true;
  return {};
}

Result<std::map<NodeId, NetemLinks::Counts>> NetemLinks::count() const {
  const auto filters = run_command({"tc", "-s", "-j", "filter", "show", "dev", kIngressDevice, "ingress"});
  const auto queues = filters ? run_command({"tc", "-s", "-j", "qdisc", "show"}) : filters;
  if (!queues) return queues.error();
  const boost::json::value listed_filters = os::read_json(filters->out);
  const boost::json::value listed_queues = os::read_json(queues->out);
  std::map<NodeId, Counts> counts;
  for (const auto& filter : os::list_at(listed_filters, "")) {
    const auto action = static_cast<std::uint32_t>(os::count_at(filter, "/options/actions/0/index"));
    if (action == 0 || action % 2 != 0) continue;
    for (const auto& queue : os::list_at(listed_queues, "")) {
      if (os::text_at(queue, "/kind") == "netem" &&
          os::text_at(queue, "/dev") == device_of(NodeId(action / 2)))
        counts[NodeId(action / 2)] = {os::number_at(filter, "/options/actions/0/stats/packets"),
                                      os::number_at(queue, "/drops")};
    }
  }
  return counts;
}

Result<std::map<std::string, FaultSeen>> NetemLinks::observe() {
  Result<std::map<std::string, FaultSeen>> seen = engine_->observe();
  if (!seen || wanted_.empty()) return seen;
  const auto counts = count();
  if (!counts) return counts.error();
  for (const WantedFault& fault : wanted_) {
    const Weather weather = weather_of(fault);
    const bool only_loses = weather == Weather{.delay = {}, .jitter = {}, .loss = weather.loss};
    Status in_force;
    Counts all;
    for (const NodeId peer : named_peers(fault.body.members.at("from"))) {
      if (!counts->contains(peer)) {
        in_force = Error{ErrorCode::kInternal, "the queues of tc are gone"};
        continue;
      }
      const Counts before = at_start_[fault.id][peer];
      const std::int64_t packets = counts->at(peer).of_system - before.of_system;
      all.of_system += packets;
      all.dropped += std::min(packets, counts->at(peer).dropped - before.dropped);
    }
    (*seen)[fault.id] = {in_force,
                         {{"by_tc", 1},
                          {"system_packets", only_loses ? all.dropped : all.of_system},
                          {"system_packets_seen", all.of_system}}};
  }
  return seen;
}

Status NetemLinks::undo(std::string_view what) const {
  const Status removed = remove_filters();
  const Status undone = engine_->undo(what);
  return removed ? undone : removed;
}

}  // namespace ordeal::agent
