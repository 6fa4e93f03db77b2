#pragma once
// What a power loss does to the node's data once its processes are dead, and the evidence of it. With a disk
// of its own, the kernel does a plain loss (os/loop_disk.h). The listener does all others
// (calls/unsynced_changes.h). Where it cannot, the preloaded library does a plain one (unsynced_writes.h).

#include "nemesis/agent/calls/listener.h"
#include "nemesis/agent/unsynced_writes.h"
#include "nemesis/agent/write_watch.h"
#include "os/loop_disk.h"

#include <boost/json/object.hpp>

#include <cstdint>
#include <memory>
#include <optional>

namespace ordeal::agent {

class PowerLoss {
 public:
  PowerLoss(UnsyncedWrites writes, std::shared_ptr<FileCallListener> calls,
            std::optional<os::LoopDisk> disk = {})
      : writes_(std::move(writes)), calls_(std::move(calls)), disk_(std::move(disk)) {}

  [[nodiscard]] Status possible() const { return disk_ ? Status() : writes_.possible(); }
  /// At the controller's first request.
  void begin();
  /// Before the node is killed. kUnsupported: nothing can be taken from it.
  [[nodiscard]] Status prepare(PowerShape shape, const Replica& replica) const;
  /// The load begins. No later loss takes what has been written so far.
  [[nodiscard]] Status make_durable(const Replica& replica);
  /// Before the node is ended by any fault.
  void note_end();
  /// Gives the fault's counters. Requires: the node's processes are dead.
  [[nodiscard]] Result<boost::json::object> strike(PowerShape shape, const Rng& rng) const;
  /// Takes only the bytes of failed syncs, and returns their number. Requires: the node's processes are dead.
  [[nodiscard]] Result<std::uint64_t> drop_failed_syncs() const {
    return calls_->with_changes([](UnsyncedChanges& changes) { return changes.lose_dropped(); });
  }
  /// Completes a strike that broke off. The node must not start before this has succeeded.
  [[nodiscard]] Status restore() const { return disk_ ? disk_->restore() : Status(); }

 private:
  [[nodiscard]] Result<Loss> cut_power() const;
  [[nodiscard]] Result<Loss> emulate(PowerShape shape, const Rng& rng) const;
  [[nodiscard]] bool is_blind() const;

  UnsyncedWrites writes_;
  std::shared_ptr<FileCallListener> calls_;
  std::optional<os::LoopDisk> disk_;
  std::int64_t durable_until_ns_ = 0;  ///< by the clock of the files' time stamps
  std::unique_ptr<WriteWatch> watch_;  ///< since make_durable()
};

}  // namespace ordeal::agent
