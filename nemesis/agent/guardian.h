#pragma once
// The guardian is a process forked from the agent before it has threads. It holds the list of what must be
// undone and undoes it when the agent dies in any way (end of file on their socket) or lets a deadline pass
// (it hangs). The agent sends the list *before* it strikes, so there is no moment in which a fault is in
// force and the guardian does not know.
//
// It leads a session of its own, so a signal to the agent's process group does not reach it; it dies with the
// PID namespace; and it ends as soon as the agent has ended and nothing is left to undo.

#include "common/result.h"
#include "common/time.h"
#include "nemesis/agent/mechanism.h"
#include "os/fd.h"

#include <sys/types.h>

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::agent {

/// What must be undone, by mechanism. Without empty notes.
using UndoList = std::map<std::string, UndoNote>;

/// How long after a deadline the guardian waits for the agent to have acted itself.
inline constexpr Duration kGuardianGrace = milliseconds(1500);

class Guardian {
 public:
  /// Forks it, with a copy of the mechanisms to undo with. Requires: no thread exists yet.
  [[nodiscard]] static Result<Guardian> start(const Mechanisms& mechanisms);

  /// Replaces its list. An error means that the guardian is gone or does not listen: then nothing may be
  /// struck.
  [[nodiscard]] Status arm(const UndoList& list);
  /// It did not take the last list.
  [[nodiscard]] bool is_gone() const { return gone_; }

 private:
  Guardian(pid_t pid, os::Fd socket) : pid_(pid), socket_(std::move(socket)) {}

  pid_t pid_;
  os::Fd socket_;
  bool gone_ = false;
};

/// Undoes what is due by `now`, all of it when `now` is none, and takes what was undone off the list. What
/// fails stays. `say` is told why.
void undo(const Mechanisms& mechanisms, UndoList& list, std::optional<MonotonicTime> now,
          const std::function<void(const std::string&)>& say);

/// As sent to the guardian.
[[nodiscard]] std::string encode_undo(const UndoList& list);
[[nodiscard]] UndoList decode_undo(std::string_view text);

}  // namespace ordeal::agent
