#pragma once
// Partitions that partitions.h cannot express. The kind `dependency` drops or rejects the packets to and from
// addresses that need not be peers. The kind `reject` refuses the packets that come from the named peers.

#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/remotes/remote_chains.h"

namespace ordeal::agent {

class RemoteCuts : public Mechanism {
 public:
  /// `possible`: why this machine cannot, if it cannot. Without `kernel_expiry`, rules stay until removed.
  RemoteCuts(Peers peers, NodeId self, std::vector<Family> families, RemoteRuleSettings settings,
             bool kernel_expiry, Status possible);

  [[nodiscard]] std::string_view name() const override { return "remotes"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override {
    return {{"dependency", {}, possible_}, {"reject", {}, possible_}};
  }
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  void set_peers(const Peers& peers) override { peers_ = peers; }
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override;

 private:
  [[nodiscard]] RemoteRule rule_of(const WantedFault& fault) const;

  Peers peers_;
  std::set<NodeId> others_;
  RemoteChains chains_;
  bool kernel_expiry_;
  Status possible_;
  std::vector<WantedFault> wanted_;  ///< since the last set()
  bool guarded_ = false;             ///< the watchdog has a note
};

}  // namespace ordeal::agent
