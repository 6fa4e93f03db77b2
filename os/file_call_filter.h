#pragma once
// A seccomp filter that reports a program's file calls to another process, and makes each call wait for an
// answer. It needs no change to the program, and its children inherit it. Once the listener is closed, those
// calls fail.

#include "common/result.h"
#include "os/fd.h"

#include <sys/types.h>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace ordeal::os {

/// kUnsupported: this kernel or sandbox has no such filter. Requires: no other thread.
[[nodiscard]] Status check_file_call_filter();

/// Filters the calling process, and sends the listener through a Unix socket. Async-signal-safe.
[[nodiscard]] bool install_file_call_filter(int socket);

struct TrappedCall {
  std::uint64_t id = 0;
  pid_t thread = 0;
  std::string_view call;  ///< write, sync, resize, create, rename, unlink or mkdir
  std::string path;       ///< absolute; of a rename, the new one. Empty: the call changes no named file
};

class FileCallListener {
 public:
  /// Waits for what install_file_call_filter has sent through the socket's other end.
  [[nodiscard]] static Result<FileCallListener> receive(int socket);

  /// Readable when a call waits, and hung up when no filtered process is left.
  [[nodiscard]] int descriptor() const { return listener_.get(); }
  /// None: the caller was interrupted or has died. Otherwise only SIGKILL frees it before `resume`.
  [[nodiscard]] std::optional<TrappedCall> next() const;
  /// Lets the call go on. Safe from any thread, and also when the caller has died.
  void resume(std::uint64_t id) const;

 private:
  explicit FileCallListener(Fd listener) : listener_(std::move(listener)) {}

  Fd listener_;
};

}  // namespace ordeal::os
