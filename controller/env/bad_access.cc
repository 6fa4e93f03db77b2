#include "controller/env/bad_access.h"

#include "controller/env/replica_end.h"
#include "node/supervisor/assertion.h"

#include <csignal>
#include <fstream>

namespace ordeal::env {
namespace {

/// The log also has the program's earlier lives, with lines of the supervisor between them.
bool last_panic_was_bad_access(const std::string& log) {
  std::ifstream stream(log);
  bool has_signal = false;
  bool is_new_life = false;
  for (std::string line; std::getline(stream, line);) {
    if (supervisor::is_assertion_record(line)) continue;
    is_new_life = is_new_life || is_supervisor_line(line);
    if (line.empty() || is_supervisor_line(line)) continue;
    if (is_new_life || line.starts_with("panic: ")) has_signal = false;
    is_new_life = false;
    has_signal = has_signal || line.starts_with("[signal SIGSEGV") || line.starts_with("[signal SIGBUS");
  }
  return has_signal;
}

}  // namespace

bool exit_shows_bad_access(std::int64_t exit_code, const std::string& log) {
  if (exit_code == supervisor::kGoPanicExitCode) return last_panic_was_bad_access(log);
  return exit_code == 128 + SIGSEGV || exit_code == 128 + SIGBUS;
}

}  // namespace ordeal::env
