#pragma once
// What a replica's file calls say about its exit: whether it had got over the last disk fault, and whether
// the wait for the listener may have ended it. The controller asks for that when the replica has exited.

#include "common/time.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace ordeal::agent {

class ExitEvidence {
 public:
  void set_disk_fault(bool is_active);
  /// Whether `count_sync` matters now.
  [[nodiscard]] bool awaits_syncs() const { return stage_ == Stage::kHealed; }
  void count_sync(const std::string& path);
  /// An orderly stop may flush each file once more. So one file must have been synced several times since the
  /// heal.
  [[nodiscard]] bool has_synced_again() const { return stage_ == Stage::kSyncedAgain; }

  void node_started();
  /// `id` is the kernel's number of the call that the listener has taken.
  void count_call(std::uint64_t id, MonotonicTime now);
  /// The calls that a signal ended before the listener took them.
  [[nodiscard]] std::uint64_t interrupted() const { return interrupted_; }
  /// The kernel restarts most interrupted calls, and does not say which. But a program that has survived many
  /// of them, or has gone on working after the last one, has not ended because of them.
  [[nodiscard]] bool was_just_interrupted() const;

 private:
  enum class Stage : std::uint8_t { kNoFault, kFault, kHealed, kSyncedAgain };

  Stage stage_ = Stage::kNoFault;
  std::map<std::string, int> syncs_;  ///< since the heal
  std::optional<std::uint64_t> last_id_;
  std::uint64_t interrupted_ = 0;
  MonotonicTime last_call_;
  MonotonicTime last_interruption_;
};

}  // namespace ordeal::agent
