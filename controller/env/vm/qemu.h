#pragma once
// One QEMU process, whose guest repeats exactly. It has one emulated processor, a clock that counts
// instructions, and no network device. layout.h has the guest's only ways to the host.

#include "controller/env/vm/image.h"
#include "os/fd.h"

#include <sys/types.h>

namespace ordeal::env::vm {

inline constexpr const char* kQemuProgram = "qemu-system-x86_64";

/// The version and a hash of the program. Another build may count instructions differently.
[[nodiscard]] Result<std::string> describe_qemu();

[[nodiscard]] Error out_of_memory(std::uint32_t memory_mib);

struct QemuOptions {
  std::filesystem::path image;
  std::uint32_t memory_mib = 0;
  std::filesystem::path restore;  ///< a snapshot's folder; empty: it boots
  std::filesystem::path save;     ///< an empty folder for a snapshot; empty: none is made
};

class Qemu {
 public:
  /// Gets what the guest has left in the mailbox, and gives the answer. None: the guest has done its work.
  using Gate = std::function<Result<std::optional<std::string>>(std::string_view mail)>;

  /// Runs the guest until it is saved, or `gate` ends it. kUnavailable: `gives_up` became true. Other errors
  /// tell of a guest that hangs, panics or is killed. No process is left, even if this one is killed.
  [[nodiscard]] static Status run(const QemuOptions& options, const Gate& gate,
                                  const std::function<bool()>& gives_up);

  Qemu(const Qemu&) = delete;
  Qemu& operator=(const Qemu&) = delete;
  ~Qemu();

 private:
  Qemu(const QemuOptions& options, const std::function<bool()>& gives_up)
      : options_(options), gives_up_(gives_up) {}

  Status start();
  /// Gives the first of the descriptors that can be read.
  Result<int> wait_for(const std::vector<int>& descriptors);
  /// Reads one message of the QEMU Machine Protocol. Gives the name of an event, a migration's status, or
  /// "return".
  Result<std::string> read_monitor();
  Status ask(const std::string& command, const std::string& arguments = "{}",
             std::string_view until = "return");
  Status set_breakpoint();
  Status converse(const Gate& gate);
  Error ended();

  const QemuOptions& options_;
  const std::function<bool()>& gives_up_;
  pid_t pid_ = -1;
  os::Fd monitor_;
  os::Fd debugger_;
  os::Fd gate_;
  os::Fd mailbox_;
  os::Fd console_;  ///< has QEMU's own messages too
};

}  // namespace ordeal::env::vm
