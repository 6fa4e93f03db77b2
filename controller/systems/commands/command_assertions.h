#pragma once
// The assertions of one command. All programs of a command get the same file name, and an SDK empties that
// file when it starts. So the file has a lease (see fcntl(2)): a program that opens it waits until a new file
// has taken its name. Without leases, a file is replaced once something is written to it.

#include "os/fd.h"

#include <filesystem>
#include <string>

namespace ordeal::commands {

class CommandAssertions {
 public:
  /// Creates the folder. From now on, SIGIO only interrupts this process's waits.
  explicit CommandAssertions(std::filesystem::path folder);

  [[nodiscard]] std::string file() const { return folder_ / "next.jsonl"; }
  /// Call it often while the command runs, and after each signal.
  void follow();
  /// Appends the lines of all files in the folder to `log`, and removes the folder.
  void collect(const std::filesystem::path& log);

 private:
  void replace_file();

  std::filesystem::path folder_;
  os::Fd next_;  ///< of `file()`
  bool has_lease_ = false;
  int taken_ = 0;
};

}  // namespace ordeal::commands
