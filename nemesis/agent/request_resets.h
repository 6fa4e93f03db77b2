#pragma once
// Requests that fail in part: a share of the TCP segments that carry data from anybody but a peer is answered
// with a reset, as by a proxy that has lost its state. The agent's own port and the usual paths of health
// checks are spared. The rule has a chain of its own and expires in the kernel.

#include "nemesis/agent/iptables.h"
#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/peers.h"
#include "nemesis/agent/replica.h"

#include <optional>
#include <set>

namespace ordeal::agent {

class RequestResets : public Mechanism {
 public:
  RequestResets(Peers peers, std::set<NodeId> clients, std::string agent_port, std::vector<Family> families,
                Status possible)
      : peers_(std::move(peers)),
        clients_(std::move(clients)),
        agent_port_(std::move(agent_port)),
        families_(std::move(families)),
        possible_(std::move(possible)) {}

  /// Resets only requests to the ports on which this node listens, for a machine that has other servers too.
  void limit_to_ports_of(Replica node) { node_ = std::move(node); }

  [[nodiscard]] std::string_view name() const override { return "requests"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override { return {{"requests", {}, possible_}}; }
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  void set_peers(const Peers& peers) override { peers_ = peers; }
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override;

 private:
  struct Counts {
    void add(const ListedChain& chain);

    std::uint64_t passed = 0;
    std::uint64_t reset = 0;
  };

  [[nodiscard]] std::vector<std::string> rules(Family family, MonotonicTime deadline) const;
  /// One match for each port that is reset.
  [[nodiscard]] std::vector<std::string> request_matches() const;

  std::optional<Replica> node_;  ///< none: every port is the node's
  Peers peers_;
  std::set<NodeId> clients_;  ///< peers that are not spared
  std::string agent_port_;
  std::vector<Family> families_;
  Status possible_;
  std::vector<WantedFault> wanted_;  ///< empty: there are no rules
  Counts counted_before_;            ///< by the rules that renewals have replaced
};

}  // namespace ordeal::agent
