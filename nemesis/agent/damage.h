#pragma once
// Damaged files: the replica is killed, its files are damaged, and it is started again. A replica that is
// down stays down. It may refuse to start, repair the files, or serve wrong data, which the checkers then
// find.
//
// Healing puts flipped bits back unless they are to last, again with the replica stopped. `restore` only
// takes its copies when it strikes, and does its damage in the heal.

#include "nemesis/agent/data_files.h"
#include "nemesis/agent/mechanism.h"
#include "nemesis/agent/replica.h"

#include <optional>

namespace ordeal::agent {

class Damage : public Mechanism {
 public:
  Damage(Replica replica, DataFolder folder, Status possible)
      : replica_(std::move(replica)), folder_(std::move(folder)), possible_(std::move(possible)) {}

  [[nodiscard]] std::string_view name() const override { return "flip"; }
  [[nodiscard]] std::vector<FaultKind> kinds() const override {
    return {{"flip", {}, possible_}, {"damage", {}, possible_}};
  }
  [[nodiscard]] boost::json::object read(std::string_view kind, JsonObject& body) const override;
  [[nodiscard]] Status check(const WantedFault&, const std::vector<WantedFault>&) const override;
  [[nodiscard]] Status set(const std::vector<WantedFault>& faults, const Guard& guard) override;
  [[nodiscard]] Result<std::map<std::string, FaultSeen>> observe() override;
  [[nodiscard]] Status undo(std::string_view what) const override;
  [[nodiscard]] bool may_strike_late(std::string_view) const override { return false; }

 private:
  /// What the fault that is active has done.
  struct Struck {
    WantedFault fault;
    std::vector<std::string> files = {};
    std::vector<BitPlace> bits = {};
    std::vector<FileCopy> copies = {};
    bool holds_down = false;      ///< we have killed the replica and not started it yet
    std::int64_t found_down = 0;  ///< the incarnation that had ended before the fault; 0: it ran
  };

  [[nodiscard]] Status strike(const Guard& guard);
  /// Kills the replica if it runs, and then starts it again.
  [[nodiscard]] Status while_down(const Guard& guard, const std::function<Status()>& damage);
  [[nodiscard]] Status choose();
  [[nodiscard]] Status flip(const Guard& guard);
  [[nodiscard]] Status cut_or_delete() const;
  [[nodiscard]] bool is_undone_by_heal() const;
  [[nodiscard]] UndoNote note() const;

  Replica replica_;
  DataFolder folder_;
  Status possible_;
  std::optional<Struck> struck_;  ///< none: there is nothing to undo
};

}  // namespace ordeal::agent
