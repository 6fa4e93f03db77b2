#include "nemesis/agent/helper_process.h"

#include "nemesis/agent/wait.h"
#include "os/spawn.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <utility>

namespace ordeal::agent {
namespace {

constexpr Duration kHelperDeathLimit = seconds(10);

bool is_init_foreign = false;

}  // namespace

bool has_foreign_init() {
  return is_init_foreign;
}

void look_for_foreign_init() {
  // A parent outside the namespace has no id in it.
  is_init_foreign = getppid() == 0 && getpid() != 1;
}

Status HelperProcess::start(const std::string& name, std::vector<std::string> arguments, int channel) {
  arguments.insert(arguments.begin(), "ordeal-agent");
  const auto pid = os::spawn({.name = name,
                              .program = "/proc/self/exe",
                              .command = std::move(arguments),
                              .channel = channel,
                              // The agent's connections must close when the agent closes them.
                              .close_others = true,
                              .signals = os::Signals::kUnblock,
                              .is_sibling = has_foreign_init()});
  if (!pid) return pid.error();
  process_ = {*pid, read_stat(*pid).value_or(ProcessStat()).start_ticks};
  return {};
}

bool HelperProcess::runs() {
  if (process_.pid == 0) return false;
  if (has_foreign_init() ? is_alive(process_) : waitpid(process_.pid, nullptr, WNOHANG) == 0) return true;
  process_ = {};
  return false;
}

void HelperProcess::stop(Duration patience) {
  const auto has_ended = [this] { return !runs(); };
  if (wait_until(has_ended, patience)) return;
  // Ignored, both: it may have ended meanwhile, and nothing more can be done if it outlasts SIGKILL.
  static_cast<void>(send_signal(process_, SIGKILL).ok());
  static_cast<void>(wait_until(has_ended, kHelperDeathLimit));
  process_ = {};
}

}  // namespace ordeal::agent
