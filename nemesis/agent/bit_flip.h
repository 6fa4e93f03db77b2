#pragma once
// Silent corruption: the replica is killed, one bit of its data is flipped, and it is started again. It may
// refuse to start, repair the file, or serve wrong data, which the checkers then find. Healing puts the bit
// back if the damage is still there, again with the replica stopped.

#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/replica.h"

#include <optional>

namespace ordeal::agent {

/// The lowest bit of one byte.
struct BitPlace {
  std::string file;
  std::int64_t offset = 0;
  std::int64_t fingerprint = 0;  ///< of the bytes up to and with this one, once it is flipped
};

/// The middle one of the bytes that are not zero, in the fullest of the binary files below `folder` that were
/// written lately: as a rule a record of the write-ahead log, and neither a text log nor preallocated room.
/// Never in the file `spared`.
[[nodiscard]] Result<BitPlace> choose_bit(const std::string& folder, const std::string& spared);
/// Makes the bit flipped or as it was. Doing it twice does no harm: a guardian and the next agent may both
/// undo.
[[nodiscard]] Status set_flipped(const BitPlace& place, bool flipped);
/// False also when the file has been removed, cut or written over since.
[[nodiscard]] bool is_flipped(const BitPlace& place);

class BitFlip : public Mechanism {
 public:
  BitFlip(Replica replica, std::string folder, std::string spared, Status possible)
      : replica_(std::move(replica)),
        folder_(std::move(folder)),
        spared_(std::move(spared)),
        possible_(std::move(possible)) {}

  [[nodiscard]] std::string_view name() const override { return "flip"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override { return {{"flip", {}, possible_}}; }
  [[nodiscard]] Result<boost::json::object> read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status check(const WantedFault&, const std::vector<WantedFault>&) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override;
  [[nodiscard]] bool may_strike_late(std::string_view) const override { return false; }

 private:
  [[nodiscard]] Status strike(const Guard& guard);
  [[nodiscard]] UndoNote note() const;

  Replica replica_;
  std::string folder_;
  std::string spared_;
  Status possible_;
  std::optional<WantedFault> struck_;  ///< none: there is nothing to undo
  BitPlace place_;
  bool holds_down_ = false;  ///< we have killed the replica and not started it yet
};

}  // namespace ordeal::agent
