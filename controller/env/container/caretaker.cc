#include "controller/env/container/caretaker.h"

#include "os/close_from.h"
#include "os/pipe.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>

namespace ordeal::env::docker {

Caretaker::Caretaker(const std::function<void()>& duty) {
  auto pipe = os::make_pipe();
  // Without a caretaker the two other lines are left.
  if (!pipe.ok()) return;
  const os::Fd watched = std::move(pipe->read);
  lifeline_ = std::move(pipe->write);
  pid_ = ::fork();
  if (pid_ != 0) return;
  ::prctl(PR_SET_NAME, "ordeal-care");
  ::setsid();  // whoever ends the controller's group does not mean this one
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGPIPE}) ::signal(signal, SIG_IGN);
  // Who reads what the controller prints must not wait for us.
  const int null = ::open("/dev/null", O_RDWR | O_CLOEXEC);
  if (null >= 0) {
    for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) ::dup2(null, standard);
  }
  constexpr int kWatched = 3;
  if (watched.get() != kWatched) ::dup3(watched.get(), kWatched, O_CLOEXEC);
  os::close_from(kWatched + 1);
  char dismissed = 0;
  ssize_t got = 0;
  while ((got = ::read(kWatched, &dismissed, 1)) < 0 && errno == EINTR) {
  }
  if (got == 0) duty();
  ::_exit(0);
}

void Caretaker::dismiss() {
  if (!lifeline_.open()) return;
  const char dismissed = 1;
  // Ignored: then it does its duty, which finds nothing to do.
  [[maybe_unused]] const ssize_t sent = ::write(lifeline_.get(), &dismissed, 1);
  lifeline_.close();
  if (pid_ > 0) ::waitpid(pid_, nullptr, 0);
  pid_ = -1;
}

}  // namespace ordeal::env::docker
