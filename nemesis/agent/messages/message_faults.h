#pragma once
// The kinds `request` and `dns`. Rules send the packets that they may concern to the MessageEngine.

#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/messages/message_engine.h"
#include "nemesis/agent/remotes/remote_chains.h"

namespace ordeal::agent {

class MessageFaults : public Mechanism {
 public:
  /// On a whole machine, other programs look up names too. A pod may have a sidecar proxy.
  enum class Site : std::uint8_t { kOwnNetwork, kWholeMachine, kPod };

  /// `possible`: why this machine cannot, if it cannot.
  MessageFaults(std::vector<Family> families, RemoteRuleSettings settings, Status possible, Site site);

  [[nodiscard]] std::string_view name() const override { return "messages"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override {
    return {{"request", {}, possible_}, {"dns", {}, lookups_possible_}};
  }
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override {
    return read_message_fault(kind == "dns", body);
  }
  [[nodiscard]] Status check(const WantedFault& fault, const std::vector<WantedFault>&) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override {
    return what.empty() ? Status() : chains_.remove();
  }

 private:
  RemoteChains chains_;
  Site site_;
  Status possible_;
  Status lookups_possible_;
  std::unique_ptr<MessageEngine> engine_;  ///< from the first fault on
  std::vector<WantedFault> wanted_;        ///< since the last set()
  bool guarded_ = false;                   ///< the guardian has a note
};

}  // namespace ordeal::agent
