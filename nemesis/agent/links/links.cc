#include "nemesis/agent/links/links.h"

#include "nemesis/agent/links/queue_rules.h"
#include "os/json.h"

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include <algorithm>

namespace ordeal::agent {
namespace {

constexpr std::string_view kQueueNote = "rules";  ///< of an undo note

/// Other addresses get a number that no member has, and faults with the same addresses share it.
std::set<NodeId> struck_peers(const WantedFault& fault) {
  if (fault.has("addresses")) {
    const std::size_t hash = std::hash<std::string>()(serialize(fault.body.members.at("addresses")));
    return {NodeId((static_cast<std::uint32_t>(hash) >> 2U) | 0x4000'0000U)};
  }
  return named_peers(fault.body.members.at("from"));
}

/// The same faults, whatever their deadlines: only the lease was renewed.
bool is_renewal(const std::vector<WantedFault>& before, const std::vector<WantedFault>& after) {
  return std::equal(
      before.begin(), before.end(), after.begin(), after.end(),
      [](const WantedFault& a, const WantedFault& b) { return a.id == b.id && a.body == b.body; });
}

}  // namespace

Weather weather_of(const WantedFault& fault) {
  JsonObject object(fault.body.members);
  const Weather weather = read_weather(object);
  ORDEAL_CHECK(object.status().ok());
  return weather;
}

Links::Links(Peers peers, NodeId self, std::vector<Family> families, Status possible,
             std::uint16_t probe_port, RemoteChains remotes)
    : peers_(std::move(peers)),
      families_(std::move(families)),
      possible_(std::move(possible)),
      probe_port_(probe_port),
      remotes_(std::move(remotes)) {
  peers_.erase(self);
}

boost::json::object Links::read(std::string_view, JsonObject& body) const {
  if (body.has("addresses")) {
    boost::json::object members = to_json(read_weather(body));
    read_remotes(body, members);
    return members;
  }
  boost::json::array from = read_peer_names(body, "from", others_than(kNoNode, peers_));
  boost::json::object members = to_json(read_weather(body));
  members["from"] = std::move(from);
  return members;
}

Status Links::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  const bool renewal = is_renewal(wanted_, faults);
  wanted_ = faults;
  if (faults.empty()) return let_go(guard);
  std::vector<LinkFault> links;
  std::vector<RemoteRule> remotes;
  for (const WantedFault& fault : faults) {
    if (fault.has("addresses")) {
      remotes.push_back(remote_rule(fault.id, fault.body.members, RemoteRule::Action::kQueue));
      links.push_back({*struck_peers(fault).begin(),
                       {},
                       weather_of(fault),
                       fault.deadline,
                       probe_port_,
                       fault.id,
                       remotes.back().remotes});
      continue;
    }
    for (const NodeId peer : struck_peers(fault))
      links.push_back(
          {peer, peers_.at(peer).all(), weather_of(fault), fault.deadline, probe_port_, fault.id});
  }
  if (Status guarded = guard({std::string(kQueueNote), last_deadline(faults)}); !guarded) return guarded;
  // An engine that ended took its faults with it. A renewal does not bring them back in silence: observe()
  // says that they are gone.
  if (renewal && !engine_.runs()) return {};
  if (Status struck = strike(links); !struck) return struck;
  return remotes_.write(remotes);
}

void Links::set_peers(const Peers& peers) {
  // Addresses only: read() goes through the members on another thread.
  for (auto& [node, addresses] : peers_) addresses = peers.at(node);
  if (!queued_.empty()) rules_known_ = false;
}

Status Links::strike(const std::vector<LinkFault>& links) {
  if (!engine_.runs()) {
    if (Status started = engine_.start(); !started) return started;
  }
  const auto done = engine_.ask(print_links(links));
  if (!done) return done.error();
  std::set<NodeId> peers;
  for (const LinkFault& link : links) {
    if (link.remotes.empty()) peers.insert(link.peer);
  }
  return write_rules(peers);
}

Status Links::let_go(const Guard& guard) {
  // The engine first: it lets packets go at once, while iptables takes its time.
  engine_.stop();
  if (Status removed = write_rules({}); !removed) return removed;
  if (Status removed = remotes_.write({}); !removed) return removed;
  return guard({});
}

Status Links::write_rules(const std::set<NodeId>& peers) {
  if (rules_known_ && peers == queued_) return {};
  rules_known_ = false;
  for (const Family family : families_) {
    if (Status written = write_queue_rules(family, addresses(peers, family)); !written) return written;
  }
  queued_ = peers;
  rules_known_ = true;
  return {};
}

std::vector<std::string> Links::addresses(const std::set<NodeId>& peers, Family family) const {
  std::vector<std::string> all;
  for (const NodeId peer : peers) {
    const auto& list = peers_.at(peer).of(family);
    all.insert(all.end(), list.begin(), list.end());
  }
  return all;
}

Status Links::check_rules() const {
  for (const Family family : families_) {
    const auto rules = queue_chains().read(family);
    if (!rules) return rules.error();
    const std::vector<std::string> wanted = addresses(queued_, family);
    if (!wanted.empty() && queued_addresses(*rules) != wanted)
      return Error{ErrorCode::kInternal, "the rules that send packets to the packet engine are gone"};
  }
  const auto remotes = remotes_.observe();
  return remotes ? remotes->in_force : remotes.error();
}

Result<std::map<std::string, FaultSeen>> Links::observe() {
  std::map<std::string, FaultSeen> seen;
  if (wanted_.empty()) return seen;
  Status in_force = check_rules();
  boost::json::value report;
  if (!engine_.runs()) {
    in_force = Error{ErrorCode::kInternal, "the packet engine has exited, so packets pass unchanged"};
  } else if (auto answer = engine_.ask("{}"); answer) {
    report = *std::move(answer);
  } else {
    in_force = answer.error();
  }
  for (const WantedFault& fault : wanted_) {
    boost::json::object counters;
    std::int64_t of_system = 0;
    for (const NodeId peer : struck_peers(fault)) {
      const auto* counts = os::object_at(report, "/links").if_contains(node_name(peer));
      if (counts == nullptr) continue;
      counters[fault.has("addresses") ? "addresses" : member_name(peer)] = *counts;
      of_system += os::number_at(*counts, "/of_system");
    }
    seen[fault.id] = {in_force,
                      {{"packets", std::move(counters)},
                       {"system_packets", os::number_at(report, "/changed/" + fault.id)},
                       {"system_packets_seen", of_system}}};
    if (const auto& late = os::part_at(report, "/lateness_us"); late.is_object())
      seen[fault.id].counters["lateness_us"] = late;
  }
  return seen;
}

Status Links::undo(std::string_view) const {
  Status all = remotes_.remove();  // One part that fails must not leave the others struck.
  if (Status removed = queue_chains().remove(families_); all) all = removed;
  return all;
}

}  // namespace ordeal::agent
