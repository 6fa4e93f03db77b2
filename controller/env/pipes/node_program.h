#pragma once
// One life of a Maelstrom node's program: a process group with pipes for its three standard streams. No
// process of the group outlives this object or this process, however this process ends.

#include "common/result.h"
#include "os/fd.h"

#include <sys/types.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace ordeal::env::pipes {

/// The absolute path of the program that `bin` names, as a path or else in PATH. kInvalidArgument says why it
/// cannot be executed, and what to do.
[[nodiscard]] Result<std::string> find_node_program(const std::string& bin);

/// Whether this is a text file without #!. Java runs such a file with /bin/sh, and so does NodeProgram.
[[nodiscard]] bool needs_shell(const std::string& path);

class NodeProgram {
 public:
  /// It works in the temporary folder, and finds `data_folder` in the variable ORDEAL_DATA. Each of
  /// `defaults` is NAME=VALUE, and counts unless this process has that variable. It gets no credentials of
  /// this process.
  [[nodiscard]] static Result<std::unique_ptr<NodeProgram>> start(const std::vector<std::string>& command,
                                                                  const std::string& data_folder,
                                                                  std::vector<std::string> defaults = {});
  NodeProgram() = default;
  NodeProgram(const NodeProgram&) = delete;
  NodeProgram& operator=(const NodeProgram&) = delete;
  ~NodeProgram();

  [[nodiscard]] pid_t pid() const { return pid_; }
  /// Goes to the whole group.
  void signal(int number) const;
  [[nodiscard]] bool stopped() const;
  /// "exited with code 1", "was killed by signal 11 (Segmentation fault)". None while it runs.
  [[nodiscard]] std::optional<std::string> ended() const;
  [[nodiscard]] bool exited_with_zero() const;

  // Our ends. None of them blocks.
  os::Fd input;
  os::Fd output;
  os::Fd errors;

 private:
  pid_t pid_ = -1;  ///< not reaped before the destructor, so that no other group can get its number
  os::Fd lifeline_;
};

}  // namespace ordeal::env::pipes
