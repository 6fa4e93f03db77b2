#pragma once
// Runs `prepare` while the copy of an application starts. A component's container stays up when its program
// exits, so a migration can run there although the component cannot start without it.

#include "controller/env/application/application.h"
#include "controller/systems/commands/command_settings.h"

namespace ordeal::commands {

struct Preparation {
  std::vector<Command> steps;        ///< each has a component
  std::vector<std::string> secrets;  ///< NAME=VALUE
  Duration limit;                    ///< for each step, from its first try on
};

/// A step is repeated until it succeeds, because its database may still be starting.
[[nodiscard]] Status prepare_copy(const Preparation& preparation, const env::TendStart& tend);

}  // namespace ordeal::commands
