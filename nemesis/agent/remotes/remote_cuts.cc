#include "nemesis/agent/remotes/remote_cuts.h"

#include "nemesis/agent/chain.h"
#include "os/clocks.h"

#include <boost/json/value.hpp>

#include <algorithm>

namespace ordeal::agent {

RemoteCuts::RemoteCuts(Peers peers, NodeId self, std::vector<Family> families, RemoteRuleSettings settings,
                       bool kernel_expiry, Status possible)
    : peers_(std::move(peers)),
      others_(others_than(self, peers_)),
      chains_({"filter", {{"ORDEAL_REMOTE_IN", "INPUT"}, {"ORDEAL_REMOTE_OUT", "OUTPUT"}}},
              std::move(families), std::move(settings)),
      kernel_expiry_(kernel_expiry),
      possible_(std::move(possible)) {}

boost::json::object RemoteCuts::read(std::string_view kind, JsonObject& body) const {
  if (kind != "dependency") return {{"from", read_peer_names(body, "from", others_)}};
  boost::json::object members;
  read_remotes(body, members);
  members["reject"] = body.flag("reject");
  return members;
}

RemoteRule RemoteCuts::rule_of(const WantedFault& fault) const {
  using enum RemoteRule::Action;
  const boost::json::object& members = fault.body.members;
  if (fault.body.kind == "dependency")
    return remote_rule(fault.id, members, members.at("reject").as_bool() ? kReject : kDrop);
  RemoteRule rule{fault.id, {}, RemoteRule::Scope::kPeers, kReject};
  for (const NodeId peer : named_peers(members.at("from"))) {
    for (const std::string& address : peers_.at(peer).all()) {
      // Ignored: an address that cannot be read gets no rule, and the probe then finds the link open.
      if (Result<Remote> remote = parse_remote(address)) rule.remotes.push_back(*std::move(remote));
    }
  }
  return rule;
}

Status RemoteCuts::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  wanted_ = faults;
  const Now now = os::now();
  const UndoNote note{"rules", last_deadline(faults), /*lasting=*/true};
  std::vector<RemoteRule> rules;
  for (const WantedFault& fault : faults) {
    rules.push_back(rule_of(fault));
    if (kernel_expiry_) rules.back().stop = stop_second(fault.deadline, now);
  }
  if (!faults.empty()) {
    guarded_ = true;
    if (Status guarded = guard(note); !guarded) return guarded;
  }
  if (Status written = chains_.write(rules); !written) return written;
  return faults.empty() && std::exchange(guarded_, false) ? guard({}) : Status();
}

Result<std::map<std::string, FaultSeen>> RemoteCuts::observe() {
  auto chains = chains_.observe();
  if (!chains) return chains.error();
  std::map<std::string, FaultSeen> seen;
  for (const WantedFault& fault : wanted_)
    seen[fault.id] = {chains->in_force, {{"system_packets", chains->packets[fault.id]}}};
  return seen;
}

Status RemoteCuts::undo(std::string_view what) const {
  return what.empty() ? Status() : chains_.remove();
}

}  // namespace ordeal::agent
