#pragma once
// Runs a command in a container of the private copy. The supervisor there starts it, so the image needs no
// shell, and ends it when the caller gives up. The copy's agents confine it like the container's own program.

#include "controller/systems/commands/command_settings.h"
#include "controller/systems/external/batch_program.h"

namespace ordeal::commands {

inline constexpr std::uint64_t kCommandBytesMax = std::uint64_t{64} << 20U;

struct CommandResult {
  env::BatchOutput batch;
  std::string command = {};  ///< for a shell, with the variables that it names

  [[nodiscard]] bool ok() const { return batch.problem.empty(); }
  /// False: it was killed, for its time or for its output.
  [[nodiscard]] bool is_bounded() const { return ok() || batch.bad_exit_code || batch.is_missing; }
  /// One line. Empty if it succeeded.
  [[nodiscard]] std::string error() const;
};

/// Adds the flag for standard input to a Cluster::exec_prefix. Empty: that leads to no container.
[[nodiscard]] std::vector<std::string> exec_with_input(std::vector<std::string> prefix);

/// `program` has the command, and the folder and variables for the words of `exec`. The command gets those of
/// `variables` that the container lacks, and MARK in any case. It is ended at the deadline, or if `stop` says
/// so.
[[nodiscard]] CommandResult run_in_container(const std::vector<std::string>& exec, env::BatchProgram program,
                                             const std::vector<std::string>& variables,
                                             MonotonicTime deadline, const std::function<bool()>& stop = {});

/// What to do about a command that is_missing.
[[nodiscard]] std::string missing_advice(const Command& command);
/// "`check` in db".
[[nodiscard]] std::string command_name(std::string_view name, const Command& command);

}  // namespace ordeal::commands
