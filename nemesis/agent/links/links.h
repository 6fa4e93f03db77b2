#pragma once
// Links: packets from the named peers are late, lost, doubled, out of order, damaged, share a narrow line or
// are stuck. All faults that name a peer are put together (weather.h). A fault with `addresses` in
// place of `from` does the same to the packets of a dependency or of the clients.

#include "nemesis/agent/links/engine_process.h"
#include "nemesis/agent/links/engine_wire.h"
#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/peers.h"
#include "nemesis/agent/remotes/remote_chains.h"

#include <set>
#include <string>
#include <vector>

namespace ordeal::agent {

/// What Links::read has put into the fault.
[[nodiscard]] Weather weather_of(const WantedFault& fault);

class Links : public Mechanism {
 public:
  /// `possible`: why this machine cannot, if it cannot.
  Links(Peers peers, NodeId self, std::vector<Family> families, Status possible, std::uint16_t probe_port,
        RemoteChains remotes);

  [[nodiscard]] std::string_view name() const override { return "links"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override { return {{"packets", {}, possible_}}; }
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  void set_peers(const Peers& peers) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override;

 private:
  [[nodiscard]] Status strike(const std::vector<LinkFault>& links);
  [[nodiscard]] Status let_go(const Guard& guard);
  /// Makes the packets of exactly these peers go to the engine.
  [[nodiscard]] Status write_rules(const std::set<NodeId>& peers);
  [[nodiscard]] Status check_rules() const;
  [[nodiscard]] std::vector<std::string> addresses(const std::set<NodeId>& peers, Family family) const;

  Peers peers_;  ///< without this node itself
  std::vector<Family> families_;
  Status possible_;
  std::uint16_t probe_port_;
  RemoteChains remotes_;  ///< send the packets of other addresses to the engine
  EngineProcess engine_;
  std::vector<WantedFault> wanted_;  ///< since the last set()
  std::set<NodeId> queued_;          ///< whose packets go to the engine
  bool rules_known_ = true;          ///< false: writing them failed half-way
};

}  // namespace ordeal::agent
