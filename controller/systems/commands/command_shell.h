#pragma once
// Runs a system's own commands, each with only the variables that docs/formats/commands.md lists.

#include "controller/systems/commands/component_command.h"

namespace ordeal::commands {

/// Removes all variables of this process but PATH and HOME, and returns what it had, for Docker and kubectl.
[[nodiscard]] std::vector<std::string> take_environment();

/// Calls `found` with the number of each mark in the text, in whichever case its letters are.
void find_marks(std::string_view text, std::string_view prefix,
                const std::function<void(std::int64_t)>& found);

class CommandShell {
 public:
  /// For the node and the addresses of this request of the client protocol. `environment` is what
  /// take_environment gave. All must outlive this.
  CommandShell(const Settings& settings, const Value& request, const std::vector<std::string>& environment)
      : settings_(settings), request_(request), environment_(environment) {}

  [[nodiscard]] bool has(const std::string& name) const { return settings_.commands.contains(name); }
  /// Whether the command's own text has $MARK.
  [[nodiscard]] bool names_mark(const std::string& name) const;
  /// `mark` empty: one that nobody counts.
  [[nodiscard]] CommandResult run(const std::string& name, std::string mark, MonotonicTime deadline) const {
    return run(name, settings_.commands.at(name), std::move(mark), deadline);
  }
  [[nodiscard]] CommandResult run(const std::string& name, const Command& command, std::string mark,
                                  MonotonicTime deadline) const;
  /// Of the request's node.
  [[nodiscard]] std::string address() const;

 private:
  [[nodiscard]] std::string address_of(const std::string& node) const;
  [[nodiscard]] std::vector<std::string> variables() const;
  /// The request's node if that is one of its replicas, and otherwise its first. Null: it has none.
  [[nodiscard]] const Container* container_of(const std::string& component) const;

  const Settings& settings_;
  const Value& request_;
  const std::vector<std::string>& environment_;
};

}  // namespace ordeal::commands
