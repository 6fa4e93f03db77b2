#include "nemesis/agent/messages/message_faults.h"

#include "nemesis/agent/proxy_bypass.h"
#include "os/files.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace ordeal::agent {

MessageFaults::MessageFaults(std::vector<Family> families, RemoteRuleSettings settings, Status possible,
                             Site site)
    : chains_({"mangle", {{"ORDEAL_MESSAGES_IN", "INPUT"}, {"ORDEAL_MESSAGES_OUT", "OUTPUT"}}},
              std::move(families), std::move(settings)),
      site_(site),
      possible_(std::move(possible)),
      lookups_possible_(site == Site::kWholeMachine
                            ? Error{ErrorCode::kUnsupported, "it would fail the lookups of the whole machine"}
                            : possible_) {}

Status MessageFaults::check(const WantedFault& fault, const std::vector<WantedFault>&) const {
  if (const auto active = std::ranges::find(wanted_, fault.id, &WantedFault::id); active != wanted_.end()) {
    // An active rule follows only one change: its held call passes, and the reply is held instead.
    FaultBody followed = active->body;
    if (const MessageRule rule(followed.members); rule.call && rule.shape == MessageShape::kHold)
      followed.members["reply"] = true;
    if (fault.body != active->body && fault.body != followed)
      return Error{ErrorCode::kUnavailable,
                   fmt::format("fault {} cannot change while it is active. Remove it first", fault.id)};
  }
  const bool is_outgoing = fault.body.kind == "request" && !MessageRule(fault.body.members).of_clients;
  if (site_ != Site::kPod || !is_outgoing || !has_proxy_rules()) return {};
  return Error{
      ErrorCode::kUnsupported,
      "a sidecar proxy takes this pod's outgoing connections, so the fault would meet each request twice. "
      "Aim it at the server instead, with `to: clients`"};
}

Status MessageFaults::set(const std::vector<WantedFault>& faults, const Guard& guard) {
  wanted_ = faults;
  const UndoNote note{"rules", last_deadline(faults), /*lasting=*/true};
  std::vector<RemoteRule> diverted;
  std::map<std::string, MessageRule> rules;
  for (const WantedFault& fault : faults) {
    MessageRule& rule = rules.try_emplace(fault.id, fault.body.members).first->second;
    const bool of_lookups = rule.of_lookups;
    // Containers that share a network also share this file.
    if (const auto resolver = os::read_file("/etc/resolv.conf")) rule.add_search_domains(*resolver);
    diverted.push_back(
        of_lookups ? RemoteRule{fault.id, {}, RemoteRule::Scope::kLookups, RemoteRule::Action::kInspect}
                   : remote_rule(fault.id, fault.body.members, RemoteRule::Action::kInspect));
  }
  if (!faults.empty()) {
    guarded_ = true;
    if (Status guarded = guard(note); !guarded) return guarded;
    auto started = engine_ ? std::move(engine_) : MessageEngine::start();
    if (!started) return started.error();
    engine_ = *std::move(started);
  }
  // First, so that what was held leaves before the packets that no longer come to the engine.
  if (engine_) engine_->set_rules(std::move(rules), chains_.served_ports());
  if (Status written = chains_.write(diverted); !written) return written;
  return faults.empty() && std::exchange(guarded_, false) ? guard({}) : Status();
}

Result<std::map<std::string, FaultSeen>> MessageFaults::observe() {
  const auto chains = chains_.observe();
  if (!chains) return chains.error();
  std::map<std::string, FaultSeen> seen;
  for (const WantedFault& fault : wanted_) {
    seen[fault.id] = engine_ ? FaultSeen{chains->in_force, engine_->counters(fault.id)}
                             : FaultSeen{Error{ErrorCode::kInternal, "its packet queues are not open"}, {}};
  }
  return seen;
}

}  // namespace ordeal::agent
