#pragma once
// A memory quota: each process of the replica may allocate so much more than it has, and then mmap and brk
// fail. It is the soft RLIMIT_DATA, which needs no control group and works on programs in any language.

#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/replica.h"

namespace ordeal::agent {

class MemoryLimit : public Mechanism {
 public:
  explicit MemoryLimit(Replica replica) : replica_(std::move(replica)) {}

  [[nodiscard]] std::string_view name() const override { return "memory"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override { return {{"memory"}}; }
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override;

 private:
  [[nodiscard]] Status limit(const ProcessRef& replica, std::uint64_t headroom);

  Replica replica_;
  std::vector<WantedFault> wanted_;
  ProcessRef limited_;          ///< none: there is nothing to undo
  std::uint64_t headroom_ = 0;  ///< that it was given
};

}  // namespace ordeal::agent
