#pragma once
// What a power loss does to the node's data once its processes are dead, and the evidence of it. With a disk
// of its own the kernel does it (os/loop_disk.h). Without one it is emulated (unsynced_writes.h).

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
  explicit PowerLoss(UnsyncedWrites writes, std::optional<os::LoopDisk> disk = {})
      : writes_(std::move(writes)), disk_(std::move(disk)) {}

  [[nodiscard]] Status possible() const { return disk_ ? Status() : writes_.possible(); }
  [[nodiscard]] bool has_own_disk() const { return disk_.has_value(); }
  /// At the controller's first request.
  void begin();
  /// Before the node is killed. kUnsupported: nothing can be taken from it.
  [[nodiscard]] Status prepare() const { return disk_ ? Status() : writes_.watch(); }
  /// The load begins. No later loss takes what has been written so far.
  [[nodiscard]] Status make_durable(const Replica& replica);
  /// Before the node is ended by any fault.
  void note_end();
  /// Gives the fault's counters. Requires: the node's processes are dead.
  [[nodiscard]] Result<boost::json::object> strike() const;
  /// Completes a strike that broke off. The node must not start before this has succeeded.
  [[nodiscard]] Status restore() const { return disk_ ? disk_->restore() : Status(); }

 private:
  [[nodiscard]] Result<Loss> cut_power() const;

  UnsyncedWrites writes_;
  std::optional<os::LoopDisk> disk_;
  std::int64_t durable_until_ns_ = 0;  ///< by the clock of the files' time stamps
  std::unique_ptr<WriteWatch> watch_;  ///< since make_durable()
};

}  // namespace ordeal::agent
