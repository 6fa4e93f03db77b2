#include "nemesis/agent/remotes/remote_rules.h"

#include "nemesis/agent/chain.h"
#include "nemesis/agent/links/packet_queue.h"

#include <fmt/format.h>
#include <boost/json/value.hpp>
#include <boost/json/value_from.hpp>

namespace ordeal::agent {
namespace {

/// The agents of a pod's other containers listen on the TCP ports that follow the probe port.
constexpr int kExtraAgentsMax = 32;
/// Nobody listens on it, so the kernel discards what goes there. DROP would fail a UDP sender with EPERM.
constexpr int kQueueWithoutReader = kQueueNumber + 1;

class RemoteRuleWriter {
 public:
  RemoteRuleWriter(Family family, Direction direction, const RemoteRuleSettings& settings)
      : family_(family), incoming_(direction == Direction::kIncoming), settings_(settings) {}

  std::vector<std::string> write(const std::vector<RemoteRule>& rules) && {
    const int probe_port = settings_.probe_port;
    if (std::ranges::count(rules, RemoteRule::Action::kInspect, &RemoteRule::action) > 0)
      lines_.push_back(fmt::format("-m mark --mark {:#x} -j RETURN", kCopyMark));
    for (const RemoteRule& rule : rules) {
      if (rule.scope != RemoteRule::Scope::kLookups || incoming_) continue;
      matches_ = true;
      lines_.push_back(fmt::format("-p udp --dport 53 -m comment --comment {}{} -j {}", kCommentPrefix,
                                   rule.fault, target(rule.action, false)));
    }
    lines_.emplace_back(incoming_ ? "-i lo -j RETURN" : "-o lo -j RETURN");
    for (const std::string& ports : ports_of_agents(settings_.agent_port, settings_.probe_port))
      spare_own_ports(ports);
    // A partition between nodes acts at the receiver, whether it drops or rejects.
    if (incoming_) add_scope(rules, RemoteRule::Scope::kPeers);
    lines_.push_back(fmt::format("-p udp --dport {} -j RETURN", probe_port));
    add_scope(rules, RemoteRule::Scope::kClients);
    // These cover a server that has not begun to listen yet.
    spare_own_ports(fmt::format("0:{}", settings_.first_ephemeral_port - 1));
    for (const std::uint16_t port : settings_.listening) {
      if (port >= settings_.first_ephemeral_port) spare_own_ports(std::to_string(port));
    }
    add_scope(rules, RemoteRule::Scope::kDependency);
    return matches_ ? std::move(lines_) : std::vector<std::string>();
  }

 private:
  void spare_own_ports(std::string_view ports) {
    lines_.push_back(fmt::format("-p tcp {} {} -j RETURN", incoming_ ? "--dport" : "--sport", ports));
  }

  void add_scope(const std::vector<RemoteRule>& rules, RemoteRule::Scope scope) {
    for (const RemoteRule& rule : rules) {
      for (const Remote& remote : rule.remotes) {
        if (rule.scope == scope && (remote.bytes.size() == 4) == (family_ == Family::kIpv4))
          add(rule, remote);
      }
    }
  }

  void add(const RemoteRule& rule, const Remote& remote) {
    matches_ = true;
    const std::string address = fmt::format("{} {}", incoming_ ? "-s" : "-d", remote.name);
    const std::string port =
        remote.port == 0 ? "" : fmt::format(" {} {}", incoming_ ? "--sport" : "--dport", remote.port);
    const std::string expiry = expiry_match(rule.stop);
    if (rule.scope == RemoteRule::Scope::kPeers)
      lines_.push_back(fmt::format("{} -p udp --dport {}{} -j DROP", address, settings_.probe_port, expiry));
    for (const bool tcp : {true, false}) {
      // The resets that a rejection sends have to pass, here and at a peer that rejects us too.
      const bool passes_resets = tcp && rule.action == RemoteRule::Action::kReject;
      lines_.push_back(fmt::format("{} -p {}{}{}{} -m comment --comment {}{} -j {}", address,
                                   tcp ? "tcp" : "udp", port, passes_resets ? " --tcp-flags RST NONE" : "",
                                   expiry, kCommentPrefix, rule.fault, target(rule.action, tcp)));
    }
  }

  [[nodiscard]] std::string target(RemoteRule::Action action, bool tcp) const {
    if (action == RemoteRule::Action::kReject) return tcp ? "REJECT --reject-with tcp-reset" : "REJECT";
    if (action == RemoteRule::Action::kQueue)
      return fmt::format("NFQUEUE --queue-num {} --queue-bypass", kQueueNumber);
    if (action == RemoteRule::Action::kInspect)
      return fmt::format("NFQUEUE --queue-num {} --queue-bypass",
                         incoming_ ? kIncomingMessagesQueue : kOutgoingMessagesQueue);
    if (incoming_ || !settings_.has_queues) return "DROP";
    return fmt::format("NFQUEUE --queue-num {}", kQueueWithoutReader);
  }

  const Family family_;
  const bool incoming_;
  const RemoteRuleSettings& settings_;
  std::vector<std::string> lines_;
  bool matches_ = false;
};

}  // namespace

std::array<std::string, 2> ports_of_agents(std::string_view agent_port, std::uint16_t probe_port) {
  return {std::string(agent_port), fmt::format("{}:{}", std::min(probe_port + 1, UINT16_MAX),
                                               std::min(probe_port + kExtraAgentsMax, UINT16_MAX))};
}

std::vector<std::string> remote_rules_text(Family family, Direction direction,
                                           const RemoteRuleSettings& settings,
                                           const std::vector<RemoteRule>& rules) {
  return RemoteRuleWriter(family, direction, settings).write(rules);
}

void read_remotes(JsonObject& body, boost::json::object& members) {
  const std::vector<std::string> texts = body.texts("addresses");
  if (texts.empty()) body.refuse("addresses must have at least one entry");
  for (const std::string& text : texts) {
    if (const Result<Remote> remote = parse_remote(text); !remote)
      body.refuse("addresses: " + remote.error().message);
    else if (remote->kind != Remote::Kind::kAddress)
      body.refuse(fmt::format("addresses: '{}' is a name. Look it up with POST /resolve", text));
  }
  members["addresses"] = boost::json::value_from(texts);
  members["clients"] = body.flag("clients");
}

RemoteRule remote_rule(const std::string& fault, const boost::json::object& members,
                       RemoteRule::Action action) {
  const bool clients = members.at("clients").as_bool();
  RemoteRule rule{fault, {}, clients ? RemoteRule::Scope::kClients : RemoteRule::Scope::kDependency, action};
  for (const auto& text : members.at("addresses").as_array())
    rule.remotes.push_back(parse_remote(std::string_view(text.as_string())).value());
  return rule;
}

}  // namespace ordeal::agent
