#pragma once
// The client program of a system with `commands`. It speaks the protocol of docs/formats/system.md, with the
// requests of controller/run/commands/command_terms.h. It keeps nothing that it could not find out again,
// because a run has many copies of it, and may replace any.

#include "controller/systems/commands/command_settings.h"

namespace ordeal::commands {

/// Reads standard input and writes standard output. `file` has the Settings.
[[nodiscard]] Status run_client(const std::string& file);

}  // namespace ordeal::commands
