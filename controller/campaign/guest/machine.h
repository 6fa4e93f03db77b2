#pragma once
// The host's side of a guest: it takes the guest through its snapshots, and then through one run.

#include "controller/campaign/guest/recording.h"
#include "controller/campaign/observer.h"
#include "controller/campaign/result.h"
#include "controller/env/vm/image.h"

#include <functional>
#include <optional>

namespace ordeal::campaign {

struct GuestShell {
  NodeId node;
  std::optional<std::string> commands;  ///< none: it is interactive
  std::uint32_t rows = 24;
  std::uint32_t columns = 80;
  /// Shows the output, and gives what was typed. No virtual time passes during the call. `waits`: a program
  /// waits for a key, so the call should too. None: the terminal has gone.
  std::function<std::optional<std::string>(std::string_view output, bool waits)> converse;
};

struct GuestStop {
  Duration at;                      ///< on the history's clock
  std::uint64_t history_bytes = 0;  ///< that the lines before that time are expected to have
  std::function<Status()> reached;  ///< an error keeps the shell from opening
  std::optional<GuestShell> shell;
};

struct GuestPlay {
  const env::vm::Image& image;
  std::filesystem::path system;  ///< has the recording's files
  std::filesystem::path output;  ///< gets the files of the guest's run
  bool is_replay = false;        ///< Ctrl-C ends it at once
  std::optional<GuestStop> stop = {};
};

struct GuestEnding {
  std::optional<RunResult> result;  ///< as ChildChannel has it. None: it was stopped
  std::uint64_t events = 0;
  int shell_exit_code = 0;
};

/// Sets the recording's `interrupted_at` and `ended_at`. kUnsupported: this QEMU does not repeat.
[[nodiscard]] Result<GuestEnding> play_guest(Recording& recording, const GuestPlay& play, Observer& observer);

}  // namespace ordeal::campaign
