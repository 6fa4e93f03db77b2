#pragma once
// Which flags of `ordeal sim` go together. A flag that would mean nothing is refused: whoever gives it
// believes that it does something.

#include "common/result.h"
#include "controller/cli/sim_command.h"

#include <string>
#include <vector>

namespace ordeal::cli {

/// kInvalidArgument names the flag that would mean nothing, why, and what to do.
[[nodiscard]] Status check_sim_flags(const SimCommandOptions& options);

/// kInvalidArgument: the history of this plan would not fit into the memory that this process may use. The
/// message gives a time limit that fits.
[[nodiscard]] Status check_sim_memory(const Plan& plan, bool with_report);

/// The command as it was typed, quoted for a shell, without the flags that choose seeds or redirect results.
[[nodiscard]] std::string sim_command_without_seeds(const std::vector<std::string>& argv);

}  // namespace ordeal::cli
