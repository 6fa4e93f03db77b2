#pragma once
// Runs the scripts of the readers in a container of the private copy. A server is asked by the container's
// own client program, with the login that its variables hold, so no password leaves it.

#include "controller/systems/commands/command_settings.h"
#include "controller/systems/external/line_program.h"

#include <set>

namespace ordeal::commands {

/// What a container shows of its servers.
struct Sighting {
  std::set<std::string> processes;  ///< their names
  std::set<std::string> sockets;    ///< the paths of those that listen
  std::set<std::string> ports;      ///< that listen at the loopback address, without those of Ordeal's agent
};

/// A script is for `sh`, and gets its arguments from $1 on. It may call `first NAME...`, which prints the
/// first of these variables that is set, directly or as NAME_FILE. kNotFound: a program is missing.
class ContainerShell {
 public:
  /// `environment`: the controller's variables, as NAME=VALUE.
  ContainerShell(std::vector<std::string> environment, std::string scratch)
      : environment_(std::move(environment)), scratch_(std::move(scratch)) {}

  /// For all that follows.
  void set_deadline(MonotonicTime deadline) { deadline_ = deadline; }
  [[nodiscard]] bool is_late() const;
  [[nodiscard]] const std::string& scratch() const { return scratch_; }

  /// kNotFound: the container has no shell.
  [[nodiscard]] Result<Sighting> look_at(const Container& container) const;
  /// Gives its standard output.
  [[nodiscard]] Result<std::string> run(const Container& container, std::string_view script,
                                        const std::vector<std::string>& arguments,
                                        const std::string& input = "") const;
  /// The same for a few seconds at most, because a server of another kind may never answer. It has no input.
  [[nodiscard]] Result<std::string> probe(const Container& container, std::string_view script,
                                          const std::vector<std::string>& arguments) const;
  /// For a client that is slow to start.
  [[nodiscard]] Result<std::unique_ptr<env::LineProgram>> start(
      const Container& container, std::string_view script, const std::vector<std::string>& arguments) const;
  /// Runs Ordeal's supervisor in the container, which needs no shell. Gives its standard output.
  [[nodiscard]] Result<std::string> ask_supervisor(const Container& container,
                                                   const std::vector<std::string>& arguments) const;
  /// On the controller's machine.
  [[nodiscard]] Result<std::string> run_here(std::vector<std::string> command,
                                             const std::string& input) const;

 private:
  [[nodiscard]] Result<std::string> supervise(const Container& container, std::vector<std::string> command,
                                              MonotonicTime deadline) const;

  std::vector<std::string> environment_;
  std::string scratch_;
  MonotonicTime deadline_;
};

}  // namespace ordeal::commands
