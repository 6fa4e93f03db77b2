#pragma once
// Disk faults as the listener carries them out: which calls fail, write only a part, or take long.

#include "common/prng.h"
#include "nemesis/agent/calls/file_call.h"
#include "nemesis/agent/mechanism.h"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::agent {

/// The flags of a disk fault that is not merely slow.
inline constexpr std::array kDiskEffects = {"full", "sync_fails", "calls_fail", "reads_fail", "cuts_writes"};

/// The members of a fault of the kind `disk`.
[[nodiscard]] boost::json::object read_disk_fault(JsonObject& body);
/// Whether the preloaded library and the tracer cannot carry it out.
[[nodiscard]] bool needs_listener(const WantedFault& fault);

/// How many bytes a write stores if it is cut short. It never leaves a sector half new and half old.
/// 0: a real disk would store all of them or none.
[[nodiscard]] std::int64_t short_write_bytes(ByteRange write, std::int64_t file_size, bool is_full);

/// What happens to a call. By default it goes on at once.
struct CallFate {
  Duration delay = {};
  int error = 0;
  std::int64_t part = 0;  ///< of a write: only so many bytes are written
  bool finds_no_space = false;
};

class CallFaults {
 public:
  /// True: one of them is new.
  bool set(const std::vector<WantedFault>& faults);
  /// `is_held`: the call is the one that a plan has waited for. Only new faults judge it, and they strike it
  /// even if they would spare another such call. None: no fault strikes.
  [[nodiscard]] std::optional<CallFate> judge(const FileCall& call, MonotonicTime now, bool is_held);
  [[nodiscard]] FaultSeen observe(const std::string& fault) const;

 private:
  struct Active {
    WantedFault wanted;
    Rng rng;
    bool is_new = true;  ///< since the last `set`
    std::uint64_t struck = 0;
    std::uint64_t short_writes = 0;
    std::uint64_t refusals_of_space = 0;  ///< answers that nothing is free
    Duration delays = {};
    std::optional<MonotonicTime> full_from = {};
  };

  /// False: the fault does not apply to such a call.
  [[nodiscard]] static bool strike(Active& fault, const FileCall& call, bool is_held, CallFate& fate);
  [[nodiscard]] static bool is_chosen(Active& fault, const FileCall& call);

  std::map<std::string, Active> faults_;
};

}  // namespace ordeal::agent
