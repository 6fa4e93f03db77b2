#pragma once
// The part of the command client that serves the plays of races. It remembers the rows from the beginning of
// a play, so the examiner always asks the same program.

#include "controller/systems/commands/command_shell.h"
#include "controller/systems/commands/databases.h"

namespace ordeal::commands {

class RaceCommands {
 public:
  /// Both must outlive this.
  RaceCommands(const Settings& settings, Databases& databases) : settings_(settings), databases_(databases) {}

  /// The value of the answer to kBeginPlay or kReadChange.
  [[nodiscard]] Value::Map answer(const CommandShell& shell, const Value& request, MonotonicTime deadline);

 private:
  [[nodiscard]] Result<Value::Map> begin_play(const CommandShell& shell, const Value& request,
                                              MonotonicTime deadline);
  [[nodiscard]] Result<Value::Map> read_change(const CommandShell& shell, const Value& request,
                                               MonotonicTime deadline);
  [[nodiscard]] Result<Dump> dump(const CommandShell& shell, MonotonicTime deadline);

  const Settings& settings_;
  Databases& databases_;
  std::vector<std::string> marks_;  ///< of the play
  std::optional<Dump> before_;
  std::optional<Dump> latest_;  ///< the next play may begin with it
};

}  // namespace ordeal::commands
