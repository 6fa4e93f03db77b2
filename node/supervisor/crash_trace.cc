#include "node/supervisor/crash_trace.h"

#include <string>
#include <string_view>

namespace ordeal::supervisor {

void CrashTrace::read(std::string_view line) {
  // Go begins with the name of the signal if code in C has failed.
  if (line.starts_with("panic: ") || line.starts_with("fatal error: ") || line.starts_with("SIGSEGV: ") ||
      line.starts_with("SIGBUS: "))
    go_message_ = line;
  if (line.starts_with("goroutine ") && line.ends_with("]:")) go_ = go_message_;
  // Rust has the message on a line of its own.
  if (rust_.ends_with(':')) rust_.append(" ").append(line);
  if (line.starts_with("thread '") && line.find(" panicked at ") != std::string_view::npos) rust_ = line;
  if (line.starts_with("Exception in thread \"main\" ")) uncaught_ = line;
  // Node.js names its version only below an error that nobody has caught.
  if (!line.starts_with(' ') && line.find("Error") != std::string_view::npos) node_error_ = line;
  if (line.starts_with("Node.js v")) uncaught_ = node_error_.empty() ? line : node_error_;
  read_python(line);
}

/// The trace of an exception that a program logs begins at the function that caught it.
void CrashTrace::read_python(std::string_view line) {
  if (line == "Traceback (most recent call last):") {
    python_ = Python::kFirstFrame;
  } else if (python_ == Python::kFirstFrame) {
    const bool is_outermost = line.ends_with(", in <module>") || line.ends_with(", in _run_module_as_main");
    python_ = is_outermost ? Python::kUncaught : Python::kNone;
  } else if (python_ == Python::kUncaught && !line.starts_with(' ')) {
    python_ = Python::kNone;
    // These two are how a Python program is told to stop.
    if (line != "KeyboardInterrupt" && !line.starts_with("asyncio.exceptions.CancelledError"))
      uncaught_ = line;
  }
}

std::string CrashTrace::message_for(int exit_code) const {
  constexpr int kRustPanicExitCode = 101;
  if (exit_code == kGoPanicExitCode) return go_;
  if (exit_code == kRustPanicExitCode) return rust_;
  return exit_code == 1 ? uncaught_ : std::string();
}

}  // namespace ordeal::supervisor
