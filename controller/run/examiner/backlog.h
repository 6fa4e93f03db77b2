#pragma once
// Whether work in the background has caught up after a heal. With the workload `set`, that shows when a read
// returns an element that was added since. Until then, the next fault would also hit this round's writes.

#include "controller/run/recorder.h"

#include <map>
#include <set>

namespace ordeal {

/// The `f` of the nemesis's line about a backlog that took a while to clear.
inline constexpr std::string_view kCaughtUp = "caught-up";

class Backlog {
 public:
  Backlog(const Plan& plan, Recorder& recorder)
      : is_active_(plan.workload.name == "set" && !plan.system.replaces_workload && plan.random_faults &&
                   plan.random_faults->in_rounds),
        recorder_(recorder) {}

  void recorded(const Op& event);
  void healed(MonotonicTime now);
  /// Also true if no read has ever returned an element.
  [[nodiscard]] bool is_cleared(MonotonicTime now, RunOutput& output);
  /// The sets that nobody has read since their latest addition. The load never comes back to a full one.
  [[nodiscard]] const std::set<Value>& unread() const { return unread_; }

 private:
  const bool is_active_;
  Recorder& recorder_;
  std::map<Value, std::set<Value>> added_;  ///< since the heal, by key
  std::set<Value> unread_;
  bool is_open_ = true;                  ///< none of those has been read
  bool has_cleared_ = false;             ///< at any time
  std::optional<MonotonicTime> healed_;  ///< until the history has its line
};

}  // namespace ordeal
