#include "nemesis/agent/remotes/remote_cuts.h"

#include "nemesis/agent/chain.h"
#include "os/clocks.h"

#include <boost/json/value.hpp>

#include <algorithm>

namespace ordeal::agent {

RemoteCuts::RemoteCuts(Peers peers, NodeId self, std::vector<Family> families, RemoteRuleSettings settings,
                       bool kernel_expiry, Status possible)
    : peers_(std::move(peers)),
      chains_({"filter", {{"ORDEAL_REMOTE_IN", "INPUT"}, {"ORDEAL_REMOTE_OUT", "OUTPUT"}}},
              std::move(families), std::move(settings)),
      kernel_expiry_(kernel_expiry),
      possible_(std::move(possible)) {
  for (const auto& [node, addresses] : peers_) {
    if (node != self) others_.insert(node);
  }
}

Result<boost::json::object> RemoteCuts::read(std::string_view kind, JsonObject& body) const {
  boost::json::object members;
  if (kind == "dependency") {
    if (Status remotes = read_remotes(body, members); !remotes) return remotes.error();
    const auto reject = body.flag_or("reject", false);
    if (!reject) return reject.error();
    members["reject"] = *reject;
    return members;
  }
  const auto from = read_nodes(body, "from", others_);
  if (!from) return from.error();
  if (from->empty()) return invalid_argument("from must name at least one member");
  boost::json::array& names = members["from"].emplace_array();
  for (const NodeId node : *from) names.emplace_back(member_name(node));
  return members;
}

RemoteRule RemoteCuts::rule_of(const WantedFault& fault) const {
  using enum RemoteRule::Action;
  const boost::json::object& members = fault.body.members;
  if (fault.body.kind == "dependency")
    return remote_rule(fault.id, members, members.at("reject").as_bool() ? kReject : kDrop);
  RemoteRule rule{fault.id, {}, RemoteRule::Scope::kPeers, kReject};
  for (const auto& name : members.at("from").as_array()) {
    for (const Family family : kFamilies) {
      for (const std::string& address : peers_.at(member_id(std::string_view(name.as_string()))).of(family)) {
        // Ignored: an address that cannot be read gets no rule, and the probe then finds the link open.
        if (Result<Remote> remote = parse_remote(address)) rule.remotes.push_back(*std::move(remote));
      }
    }
  }
  return rule;
}

Status RemoteCuts::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  wanted_ = faults;
  const Now now = os::now();
  UndoNote note{"rules", {}, /*lasting=*/true};
  std::vector<RemoteRule> rules;
  for (const WantedFault& fault : faults) {
    note.deadline = std::max(note.deadline, fault.deadline);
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
