#pragma once
// Packet faults by tc. What a peer sends is redirected to a device of its own, whose queues are netem and
// tbf. They outlive the agent, so the network namespace must end with the run. The faults that tc cannot
// inject go to the packet engine.

#include "nemesis/agent/links/links.h"

#include <map>
#include <memory>
#include <set>

namespace ordeal::agent {

class NetemLinks : public Mechanism {
 public:
  NetemLinks(std::unique_ptr<Links> engine, Peers peers, std::uint16_t probe_port)
      : engine_(std::move(engine)), peers_(std::move(peers)), probe_port_(probe_port) {}

  [[nodiscard]] std::string_view name() const override { return engine_->name(); }
  [[nodiscard]] std::vector<FaultKind> kinds() const override;
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  void set_peers(const Peers& peers) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override;

 private:
  struct Counts {
    std::int64_t of_system = 0;  ///< all packets but the probes
    std::int64_t dropped = 0;    ///< also probes
  };

  [[nodiscard]] Status shape(const std::map<NodeId, Weather>& links);
  [[nodiscard]] std::string filters_of(NodeId peer) const;
  /// Since the agent started, of the peers whose packets are redirected now.
  [[nodiscard]] Result<std::map<NodeId, Counts>> count() const;

  std::unique_ptr<Links> engine_;
  Peers peers_;
  std::uint16_t probe_port_;
  std::vector<WantedFault> wanted_;                           ///< of tc, since the last set()
  std::map<std::string, std::map<NodeId, Counts>> at_start_;  ///< by the id of each of those
  std::map<NodeId, Weather> shaped_;
  std::set<NodeId> devices_;  ///< only grows, because a queue that is removed loses its packets
  bool is_known_ = true;      ///< false: the filters may not be those of `shaped_`
};

}  // namespace ordeal::agent
