#pragma once
// Runs a system's own commands, each with only the variables that docs/formats/commands.md lists.

#include "controller/systems/commands/command_settings.h"
#include "controller/systems/external/batch_program.h"

namespace ordeal::commands {

/// Removes all variables of this process but PATH and HOME, and returns what it had, for Docker and kubectl.
[[nodiscard]] std::vector<std::string> take_environment();

/// Calls `found` with the number of each mark in the text, in whichever case its letters are.
void find_marks(std::string_view text, std::string_view prefix,
                const std::function<void(std::int64_t)>& found);

struct CommandResult {
  env::BatchOutput batch;
  bool is_bounded = true;    ///< false: it was killed, for its time or for its output
  std::string command = {};  ///< for a shell, with the variables that it names

  [[nodiscard]] bool ok() const { return batch.problem.empty(); }
  /// One line. Empty if it succeeded.
  [[nodiscard]] std::string error() const;
};

class CommandShell {
 public:
  /// For the node and the addresses of this request of the client protocol. Both must outlive this.
  CommandShell(const Settings& settings, const Value& request) : settings_(settings), request_(request) {}

  [[nodiscard]] bool has(const std::string& name) const { return settings_.lines.contains(name); }
  /// Whether the command's own text has $MARK.
  [[nodiscard]] bool names_mark(const std::string& name) const;
  /// `mark` empty: one that nobody counts.
  [[nodiscard]] CommandResult run(const std::string& name, std::string mark, MonotonicTime deadline) const;
  /// Of the request's node.
  [[nodiscard]] std::string address() const;

 private:
  [[nodiscard]] std::string address_of(const std::string& node) const;
  [[nodiscard]] std::vector<std::string> variables() const;

  const Settings& settings_;
  const Value& request_;
};

}  // namespace ordeal::commands
