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
}

std::string CrashTrace::message_for(int exit_code) const {
  constexpr int kRustPanicExitCode = 101;
  return exit_code == kGoPanicExitCode ? go_ : exit_code == kRustPanicExitCode ? rust_ : std::string();
}

}  // namespace ordeal::supervisor
