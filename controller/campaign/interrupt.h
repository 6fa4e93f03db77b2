#pragma once
// Ctrl-C in a command that has something to say before it ends.

namespace ordeal::campaign {

/// From now on the first SIGINT, SIGTERM or SIGHUP only makes interrupted() true; the second ends the
/// process.
void end_at_next_chance();

/// For signal handlers.
void set_interrupted();

/// True once after a signal that end_at_next_chance has caught, which no run has heard of.
[[nodiscard]] bool take_unheard_signal();

/// May be asked from any thread. Only becomes true.
[[nodiscard]] bool interrupted();

}  // namespace ordeal::campaign
