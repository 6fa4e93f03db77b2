#include "controller/campaign/interrupt.h"

#include "os/end_signals.h"

#include <atomic>
#include <csignal>

namespace ordeal::campaign {
namespace {

std::atomic<bool> asked = false;
std::atomic<bool> is_unheard = false;
static_assert(std::atomic<bool>::is_always_lock_free, "a signal handler may not wait");

}  // namespace

void end_at_next_chance() {
  struct sigaction action = {};
  action.sa_handler = [](int /*signal*/) { asked = is_unheard = true; };
  action.sa_flags = static_cast<int>(SA_RESETHAND);  // Who asks twice does not want to wait.
  sigemptyset(&action.sa_mask);
  for (const int signal : os::end_signals()) sigaction(signal, &action, nullptr);
}

void set_interrupted() {
  asked = true;
}

bool take_unheard_signal() {
  return is_unheard.exchange(false);
}

bool interrupted() {
  return asked;
}

}  // namespace ordeal::campaign
